package io.perigee.client;

/** The brokers to which a sender may address a key, in a topic that has several. */
public enum KeyBroker
{
    /**
     * Only the broker that has the key's queue, for a last value and for a message that is
     * {@linkplain OutgoingMessage#queueByKey() placed by its key}. Another broker would give the key a second queue.
     */
    KEY,
    /**
     * Any broker. All senders of the topic must then choose the same broker for a key. Without last values,
     * {@code queueByKey()} chooses among the queues of that broker. Clients that look up last values need this
     * value too: with {@link #KEY} they can get an older value, or none while the broker with the value is away.
     */
    NAMED
}
