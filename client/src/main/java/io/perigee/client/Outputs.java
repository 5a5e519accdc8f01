package io.perigee.client;

import org.agrona.DirectBuffer;

/**
 * The interface through which a {@link Service} sends messages and sets timers. It is valid only during a call of the
 * service. It hides back-pressure, and whether the service instance is active or a standby, so that all instances
 * compute the same outputs.
 */
public interface Outputs
{
    /**
     * The service's deterministic clock: the highest store timestamp among its input messages so far, in milliseconds
     * since the epoch. It never goes back.
     */
    long timeMs();

    /** The topic of the current message; null in {@link Service#onTime}. */
    String inputTopic();

    /** Send a message body to a queue at the broker that the service reads from. The body is copied. */
    void send(String topic, int queueId, DirectBuffer buffer, int offset, int length);

    /**
     * Send a message with keys, properties or a flag. It is copied; its own topic and queue are ignored.
     *
     * @throws IllegalArgumentException if it is delayed.
     */
    void send(String topic, int queueId, OutgoingMessage message);

    /**
     * Have {@link Service#onTime} called once {@link #timeMs()} reaches a time, also if no input arrives. Snapshots
     * include these timers.
     *
     * @param timeMs in milliseconds since the epoch. A time that is reached already counts as the next millisecond.
     */
    void wakeAt(long timeMs);
}
