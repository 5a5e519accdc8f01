/**
 * Consumers with the names and signatures of the Java client of RocketMQ.
 * <p>
 * Each consumer is an agent on a shared I/O thread, which owns the subscribers and hands messages to a dispatcher.
 * {@link io.perigee.client.consumer.DefaultMQPushConsumer} runs a listener in a pool of threads,
 * {@link io.perigee.client.consumer.DefaultLitePullConsumer} waits for the application to poll. Applications that read
 * in their own thread, without allocation, use {@code io.perigee.client.Subscriber}.
 */
package io.perigee.client.consumer;
