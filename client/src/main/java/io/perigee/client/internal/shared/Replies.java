package io.perigee.client.internal.shared;

import io.perigee.client.ClientContext;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.access.ReplyTags;
import org.agrona.DirectBuffer;

import java.nio.charset.StandardCharsets;

/**
 * The form of requests and replies. A request has the properties REPLY_TO_CLIENT, CORRELATION_ID and TTL. Its reply is
 * an ordinary message in queue 0 of {@link #TOPIC} at the broker of the request, with the first of them as its tag, and
 * with the second. Each of several replies also has {@link #PART_PROPERTY}.
 */
public final class Replies
{
    public static final String TOPIC = "%REPLY%";
    public static final int QUEUE_ID = 0;
    /** In a reply of the classic API, this property names the broker of the request. */
    public static final String BROKER_PROPERTY = "__REPLY_BROKER";

    public static final String PART_PROPERTY = "REPLY_PART";
    public static final byte[] PART = PART_PROPERTY.getBytes(StandardCharsets.US_ASCII);
    public static final byte[] REPLY_TO =
        MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT.getBytes(StandardCharsets.US_ASCII);
    public static final byte[] CORRELATION_ID =
        MessageConst.PROPERTY_CORRELATION_ID.getBytes(StandardCharsets.US_ASCII);

    /** Fewer than those of the largest long. */
    private static final int MAX_DIGITS = 18;

    private Replies()
    {
    }

    /** A new tag for a requester, whose replies no other user can read. */
    public static String tag(final ClientContext context)
    {
        return ReplyTags.tag(context.transport().identity(), context.random().nextLong());
    }

    /** The value of {@link #PART_PROPERTY}. */
    public static String part(final boolean isFirst, final boolean isLast)
    {
        if (isFirst)
        {
            return isLast ? "only" : "first";
        }

        return isLast ? "last" : "next";
    }

    public static boolean isFirst(final RecordView reply)
    {
        final int part = partInitial(reply);
        return 'n' != part && 'l' != part;
    }

    public static boolean isLast(final RecordView reply)
    {
        final int part = partInitial(reply);
        return 'f' != part && 'n' != part;
    }

    /** The id of the request that a reply names; 0 if it names none. Safe for any message. */
    public static long requestId(final RecordView reply)
    {
        final DirectBuffer buffer = reply.buffer();
        final int offset =
            PropertiesCodec.find(buffer, reply.propertiesOffset(), reply.propertiesLength(), CORRELATION_ID);
        final int length = PropertiesCodec.NOT_FOUND == offset ? 0 : PropertiesCodec.valueLength(buffer, offset);
        long id = 0;
        for (int i = 0; i < length; i++)
        {
            final int digit = buffer.getByte(offset + i) - '0';
            if (digit < 0 || digit > 9 || i >= MAX_DIGITS)
            {
                return 0;
            }
            id = id * 10 + digit;
        }
        return id;
    }

    private static int partInitial(final RecordView reply)
    {
        final DirectBuffer buffer = reply.buffer();
        final int value = PropertiesCodec.find(buffer, reply.propertiesOffset(), reply.propertiesLength(), PART);

        return PropertiesCodec.NOT_FOUND == value || 0 == PropertiesCodec.valueLength(buffer, value) ?
            0 : buffer.getByte(value);
    }
}
