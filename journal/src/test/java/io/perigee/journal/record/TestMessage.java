package io.perigee.journal.record;

import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** What a producer has sent, and where it stands in its queue. The fields of its batch are left out. */
public record TestMessage(
    int topicId,
    int queueId,
    long queueOffset,
    int tagHash,
    int userFlag,
    long bornTimestampMs,
    String keys,
    String properties,
    String body)
{
    /** A message with a body only. */
    public static TestMessage plain(final int topicId, final int queueId, final long queueOffset, final byte[] body)
    {
        return new TestMessage(topicId, queueId, queueOffset, 0, 0, 0, "", "", HexFormat.of().formatHex(body));
    }

    public static TestMessage of(final RecordView view)
    {
        final DirectBuffer buffer = view.buffer();
        return new TestMessage(view.topicId(), view.queueId(), view.queueOffset(), (int)view.tagHash(), view.userFlag(),
            view.bornTimestampMs(), buffer.getStringWithoutLengthUtf8(view.keysOffset(), view.keysLength()),
            hex(buffer, view.propertiesOffset(), view.propertiesLength()),
            hex(buffer, view.bodyOffset(), view.bodyLength()));
    }

    public static String hex(final DirectBuffer buffer, final int offset, final int length)
    {
        final byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return HexFormat.of().formatHex(bytes);
    }

    /** Keys, properties and body. */
    byte[] payload()
    {
        return HexFormat.of().parseHex(
            HexFormat.of().formatHex(keys.getBytes(StandardCharsets.US_ASCII)) + properties + body);
    }

    int propertiesLength()
    {
        return properties.length() / 2;
    }
}
