package io.perigee.broker.retry;

import io.perigee.broker.append.RecordFields;
import io.perigee.journal.Names;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.OffsetMessageId;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Encodes the {@linkplain RecordView#originLength() origin} of a retry or dead letter: the topic and the id of the
 * message that has failed first. Part of the sequencer.
 */
final class RetryOrigin
{
    private static final String TOPIC = "RETRY_TOPIC";
    private static final String MESSAGE_ID = "ORIGIN_MESSAGE_ID";
    private static final String UNIQUE_ID = "UNIQ_KEY";
    /** In characters of up to three bytes. */
    private static final int MAX_ID_LENGTH = 96;

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[RecordView.MAX_ORIGIN_LENGTH]);
    private final String brokerName;
    private int topicLength;

    RetryOrigin(final String brokerName)
    {
        this.brokerName = brokerName;
    }

    /**
     * Set the fields for the retry of the message at a position.
     *
     * @param length of the part of the last origin that replaces that of the message; 0 to keep that.
     */
    void retry(final RecordFields fields, final RecordView message, final long position, final int length)
    {
        fields.copyOf(message).reconsumeCount++;
        fields.producerSequence = position;
        if (length > 0)
        {
            fields.addProperties(buffer, length, message.originLength());
            fields.producerEpoch = length;
        }
    }

    /** Length of the first part of the last origin, which names the topic. */
    int topicLength()
    {
        return topicLength;
    }

    /**
     * Encode the origin for a copy of a message. Properties of the application with the same names count only in a
     * retry topic, where a dead letter is sent again.
     *
     * @param topic that the message was read from.
     * @return its length.
     */
    int encode(final RecordView message, final long position, final String topic, final boolean isRetryTopic)
    {
        final String firstTopic = isRetryTopic ? message.property(TOPIC) : null;
        String id = isRetryTopic || message.originLength() > 0 ? message.property(MESSAGE_ID) : null;
        id = isId(id) ? id : message.property(UNIQUE_ID);
        id = isId(id) ? id : OffsetMessageId.of(brokerName, message.bornTimestampMs(), position);

        topicLength = PropertiesCodec.append(
            buffer, 0, 0, TOPIC, null != firstTopic && Names.isTopic(firstTopic) ? firstTopic : topic);

        return PropertiesCodec.append(buffer, 0, topicLength, MESSAGE_ID, id);
    }

    private static boolean isId(final String id)
    {
        return null != id && !id.isBlank() && id.length() <= MAX_ID_LENGTH;
    }
}
