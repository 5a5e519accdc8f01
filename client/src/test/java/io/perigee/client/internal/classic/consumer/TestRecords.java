package io.perigee.client.internal.classic.consumer;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * Makes records as a broker would deliver them.
 */
public final class TestRecords
{
    static final int TOPIC_ID = 5;

    private TestRecords()
    {
    }

    public static RecordView record(final int queueId, final long queueOffset, final String body)
    {
        return record(queueId, queueOffset, bytes(body), "", Map.of(), 0);
    }

    public static RecordView record(
        final int queueId,
        final long queueOffset,
        final byte[] body,
        final String keys,
        final Map<String, String> properties,
        final long tagHash)
    {
        final byte[] keyBytes = bytes(keys);
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[4096]);
        int offset = RecordLayout.HEADER_LENGTH;
        buffer.putBytes(offset, keyBytes);
        offset += keyBytes.length;
        final int propertiesLength = PropertiesCodec.encode(properties, buffer, offset);
        offset += propertiesLength;
        buffer.putBytes(offset, body);

        final int payloadLength = keyBytes.length + propertiesLength + body.length;
        final int length = RecordLayout.recordLength(payloadLength);
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(buffer);
        header.moveTo(0, length - RecordLayout.HEADER_LENGTH - payloadLength, 0);
        header.type(RecordType.MESSAGE)
            .termAndTopic(0, TOPIC_ID)
            .queueOffset(queueOffset)
            .storeTimestampAndQueue(2000, queueId)
            .tagHashAndUserFlag(tagHash, 7)
            .bornDelayAndLengths(1, keyBytes.length, propertiesLength);
        header.publish(length, 0, 1000 + queueOffset);
        return new RecordView().wrap(buffer, 0);
    }

    static byte[] bytes(final String text)
    {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
