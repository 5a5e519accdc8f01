/**
 * A subscriber's topics and queues: start, position, lease and commits, and the frames that change them.
 */
package io.perigee.client.internal.lowlatency.subscribe.queue;
