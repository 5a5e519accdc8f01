/**
 * The cached messages of a queue, and their way to a listener or a poll.
 */
package io.perigee.client.internal.classic.consumer.dispatch;
