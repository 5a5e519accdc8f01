package io.perigee.client;

import org.agrona.DirectBuffer;

/**
 * The interface through which a {@link Service} (a deterministic state machine that runs in several instances) sends
 * messages and sets timers. It may be used only during the service callback that received it. The service sees neither
 * back-pressure nor whether its instance is the active one or a backup, so all instances compute the same outputs.
 */
public interface Outputs
{
    /**
     * The service's deterministic clock: the highest store timestamp among its input messages so far, in milliseconds
     * since the epoch. While a timer waits, it ignores steps of the broker's clock. Afterwards it follows that clock
     * again, and goes back if it is more than 10 s ahead of it.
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
     * Reply to a request among the inputs, now or during a later input. The reply is an output like any other, so it is
     * stored exactly once. To reply later, keep the address in the state of the service.
     *
     * @param isLast whether no further reply follows. The address is then no longer open.
     * @return false if the address is not open; nothing is sent then.
     */
    default boolean reply(
        final ReplyAddress to, final DirectBuffer buffer, final int offset, final int length, final boolean isLast)
    {
        return reply(to, new OutgoingMessage().body(buffer, offset, length), isLast);
    }

    /**
     * The same with keys, properties or a flag. The topic, queue and tag of the message are ignored.
     *
     * @return false if the address is not open.
     */
    default boolean reply(final ReplyAddress to, final OutgoingMessage message, final boolean isLast)
    {
        return to.send(this, new OutgoingMessage(), message, isLast);
    }

    /**
     * Set a timer: {@link Service#onTime} is called once the service's clock, {@link #timeMs()}, reaches the given
     * time, even if no input message arrives. Pending timers are saved in the service's state snapshots.
     *
     * @param timeMs when the timer fires, in milliseconds since the epoch. If the service's clock has already reached
     *               that time, the timer is set to {@link #timeMs()} plus one millisecond.
     */
    void wakeAt(long timeMs);
}
