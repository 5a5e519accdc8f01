/**
 * The threads and transports that the producers and consumers of a process share.
 */
package io.perigee.client.internal.shared.thread;
