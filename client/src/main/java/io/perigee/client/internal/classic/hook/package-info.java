/**
 * Runs hooks, and writes the message trace.
 */
package io.perigee.client.internal.classic.hook;
