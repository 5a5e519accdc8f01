/**
 * Consumers that pull: pulls, offsets, members, locks and retries. The gateway is the only member of each group at the
 * broker, and RocketMQ's clients divide the queues among themselves.
 */
package io.perigee.gateway.consume;
