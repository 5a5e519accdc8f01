/**
 * Scratch messages that make the JVM compile the code of real ones. The warm-ups of clients and of brokers use them.
 */
package io.perigee.client.internal.shared.warmup;
