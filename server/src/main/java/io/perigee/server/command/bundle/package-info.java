/**
 * How a support bundle is collected and written.
 */
package io.perigee.server.command.bundle;
