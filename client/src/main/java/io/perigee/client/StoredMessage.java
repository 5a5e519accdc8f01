package io.perigee.client;

import io.perigee.client.internal.shared.CompressedRecords;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A copy of a stored message.
 */
public final class StoredMessage
{
    private static final String UNIQUE_ID = "UNIQ_KEY";

    private final String topic;
    private final BrokerInfo broker;
    private final RecordView record;

    /**
     * Copy a message.
     *
     * @param source valid during the call only.
     */
    public StoredMessage(final String topic, final BrokerInfo broker, final RecordView source)
    {
        final byte[] bytes = new byte[source.length()];
        source.buffer().getBytes(source.offset(), bytes);
        this.topic = topic;
        this.broker = broker;
        this.record = new RecordView().wrap(new UnsafeBuffer(bytes), 0);
    }

    /**
     * Topic of the message.
     *
     * @return its name.
     */
    public String topic()
    {
        return topic;
    }

    /**
     * The broker that has stored the message.
     */
    public BrokerInfo broker()
    {
        return broker;
    }

    /**
     * A copy of the message body, decompressed if its producer has compressed it.
     *
     * @throws PerigeeException if it cannot be restored.
     */
    public byte[] body()
    {
        final RecordView original = CompressedRecords.restore(record);
        final byte[] body = new byte[original.bodyLength()];
        original.buffer().getBytes(original.bodyOffset(), body);
        return body;
    }

    /**
     * The record of the message as it is stored, which may have a compressed {@link #body()}.
     *
     * @return a view of the stored record. Every call returns the same object.
     */
    public RecordView record()
    {
        return record;
    }

    /**
     * Keys that the producer gave.
     *
     * @return separated by blanks; empty if there are none.
     */
    public String keys()
    {
        return record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength());
    }

    /**
     * The unique id that the producer's client has given the message.
     *
     * @return null if there is none.
     */
    public String uniqueId()
    {
        return record.property(UNIQUE_ID);
    }

    /**
     * Whether the message has a given key among its keys.
     *
     * @param key without blanks.
     * @return true if the message has the key.
     */
    public boolean hasKey(final String key)
    {
        for (final String candidate : keys().split(" "))
        {
            if (candidate.equals(key))
            {
                return true;
            }
        }
        return false;
    }

    @Override
    public String toString()
    {
        return "StoredMessage{topic=" + topic + ", " + record + "}";
    }
}
