/**
 * The pull of a queue: its start and cursor, live and old messages, long polls, and direct read.
 */
package io.perigee.broker.delivery.queue;
