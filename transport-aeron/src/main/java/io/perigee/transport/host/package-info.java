/**
 * Reads the processors and quotas that the host grants this process.
 */
package io.perigee.transport.host;
