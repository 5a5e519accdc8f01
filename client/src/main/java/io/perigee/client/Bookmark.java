package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The position in a broker's log at which a subscriber can resume, if it reads its topics
 * {@linkplain Subscription#inLogOrder() in the order of the log} instead of queue by queue. A bookmark is valid at
 * every replica of the broker, also after restarts and elections, at least until retention deletes that part of the
 * log.
 *
 * @param logId       of the broker's log.
 * @param term        the leadership term in which the record at the bookmark's position was written; 0 at the start of
 *                    the log, before any record was read.
 * @param position    of the last message that was read or skipped. Reading continues after it.
 * @param lastTopicId the highest id among the topics that were subscribed when the bookmark was taken. A topic with a
 *                    higher id was created later, perhaps as the replacement of a deleted topic, so a subscriber
 *                    refuses to resume in it. 0 turns this check off.
 */
public record Bookmark(long logId, long term, long position, int lastTopicId)
{
    /** Bytes of the binary form: the four fields in their order, little-endian. */
    public static final int LENGTH = 3 * Long.BYTES + Integer.BYTES;

    private static final int TERM_OFFSET = Long.BYTES;
    private static final int POSITION_OFFSET = 2 * Long.BYTES;
    private static final int TOPIC_OFFSET = 3 * Long.BYTES;
    private static final Pattern TEXT = Pattern.compile("(\\d+):(\\d+):(\\d+):(\\d+)");

    /**
     * Create a bookmark, and check its fields.
     *
     * @throws PerigeeException with BOOKMARK_INVALID if a number is negative, or the log id is 0.
     */
    public Bookmark
    {
        if (logId <= 0 || term < 0 || position < 0 || lastTopicId < 0)
        {
            throw invalid(logId + ":" + term + ":" + position + ":" + lastTopicId);
        }
    }

    /**
     * Read the text of {@link #toString()}.
     *
     * @throws PerigeeException with BOOKMARK_INVALID for any other text.
     */
    public static Bookmark parse(final String text)
    {
        final Matcher fields = TEXT.matcher(text.strip());
        if (!fields.matches())
        {
            throw invalid(text);
        }

        try
        {
            return new Bookmark(Long.parseLong(fields.group(1)), Long.parseLong(fields.group(2)),
                Long.parseLong(fields.group(3)), Integer.parseInt(fields.group(4)));
        }
        catch (final NumberFormatException ex)
        {
            throw invalid(text);
        }
    }

    /** Read a bookmark in the binary form that {@link Subscriber#putBookmark} writes. */
    public static Bookmark decode(final DirectBuffer buffer, final int offset)
    {
        return new Bookmark(
            buffer.getLong(offset, LITTLE_ENDIAN),
            buffer.getLong(offset + TERM_OFFSET, LITTLE_ENDIAN),
            buffer.getLong(offset + POSITION_OFFSET, LITTLE_ENDIAN),
            buffer.getInt(offset + TOPIC_OFFSET, LITTLE_ENDIAN));
    }

    /** Write the {@link #LENGTH} bytes of the binary form. */
    public void encode(final MutableDirectBuffer buffer, final int offset)
    {
        encode(buffer, offset, logId, term, position, lastTopicId);
    }

    /** Write the binary form of a bookmark from its four fields, without allocating a bookmark. */
    @Internal
    public static void encode(
        final MutableDirectBuffer buffer,
        final int offset,
        final long logId,
        final long term,
        final long position,
        final int lastTopicId)
    {
        buffer.putLong(offset, logId, LITTLE_ENDIAN);
        buffer.putLong(offset + TERM_OFFSET, term, LITTLE_ENDIAN);
        buffer.putLong(offset + POSITION_OFFSET, position, LITTLE_ENDIAN);
        buffer.putInt(offset + TOPIC_OFFSET, lastTopicId, LITTLE_ENDIAN);
    }

    /**
     * Create a copy of this saved reading position that skips the check for newer topics. Normally a subscriber refuses
     * to resume if one of its topics was created after the topics that it had read. Use the copy after adding a new
     * topic to the subscription, or if a subscribed topic was deleted and recreated.
     */
    public Bookmark forAnyTopics()
    {
        return new Bookmark(logId, term, position, 0);
    }

    /** The four fields in decimal, separated by colons. */
    @Override
    public String toString()
    {
        return logId + ":" + term + ":" + position + ":" + lastTopicId;
    }

    private static PerigeeException invalid(final String text)
    {
        return new PerigeeException(ErrorCode.BOOKMARK_INVALID, "'" + text + "'");
    }
}
