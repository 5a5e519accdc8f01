/**
 * The pull of a queue: its start and cursor, live and old messages, long polls, and the pass for many pulls.
 */
package io.perigee.broker.delivery.queue;
