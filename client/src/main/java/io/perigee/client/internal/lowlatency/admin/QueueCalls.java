package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.Admin;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.journal.record.RecordTimes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetResetEncoder;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoField;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** The calls about the offsets and messages of queues. */
public final class QueueCalls
{
    private static final int NS_PER_US = 1_000;
    private static final int MAX_KEY_LENGTH = 1024;

    /**
     * An offset of a queue, or of a group in it.
     *
     * @param queueOffset -1 for none.
     * @param resetEpoch  rises at each reset of the group.
     * @param isAfterLoss whether a member has waited there, because unread messages are lost.
     */
    public record Offset(long queueOffset, int resetEpoch, boolean isAfterLoss)
    {
    }

    /**
     * The result of a search.
     *
     * @param locations the newest first.
     * @param isCut     whether the search has stopped early.
     * @param backlog   from a queue offset on, or the payload of the message at a position.
     */
    public record Found(List<MessageLocation> locations, boolean isCut, Admin.Backlog backlog)
    {
        public MessageLocation first()
        {
            if (locations.isEmpty())
            {
                throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, "");
            }
            return locations.get(0);
        }
    }

    private QueueCalls()
    {
    }

    /** A query, commit or send-back. */
    public static Call<Offset> offset(final ToLongFunction<RequestProxy> writer)
    {
        return Call.of(writer, (answer) ->
            new Offset(answer.queueOffset(), answer.offsets().resetEpoch(), 1 == answer.offsets().afterLoss()));
    }

    public static Call<Offset> committed(final int topicId, final int queueId, final int groupId)
    {
        return query(topicId, queueId, groupId, RequestProxy.OFFSET_COMMITTED);
    }

    /** As {@link RequestProxy#offsetQuery}. */
    static Call<Offset> query(final int topicId, final int queueId, final int groupId, final int kind)
    {
        return offset((out) -> out.offsetQuery(topicId, queueId, groupId, kind));
    }

    public static Call<QueueOffsets> range(final String topic, final int topicId, final int queueId)
    {
        return query(topicId, queueId, 0, RequestProxy.OFFSET_MIN)
            .then((min) -> query(topicId, queueId, 0, RequestProxy.OFFSET_MAX)
            .map((max) -> new QueueOffsets(topic, queueId, min.queueOffset, max.queueOffset)));
    }

    /** @param isLast whether this is the last queue of the reset, after which the members rejoin. */
    public static Call<Offset> reset(
        final int topicId, final int queueId, final int groupId, final long queueOffset, final boolean isLast)
    {
        return offset((out) -> out.write(out.frame(new OffsetResetEncoder()::wrapAndApplyHeader).topicId(topicId)
            .queueId(queueId).groupId(groupId).queueOffset(queueOffset).last(isLast ? 1 : 0).encodedLength()));
    }

    public static Call<Found> byTime(final int topicId, final int queueId, final long timestampMs)
    {
        return search((out) -> out.offsetByTime(topicId, queueId, timestampMs));
    }

    /** Store times have whole microseconds, so a time between two counts as the later one. */
    static Call<Found> byTime(final int topicId, final int queueId, final Instant time)
    {
        final Instant whole = time.plusNanos(NS_PER_US - 1);
        final int laterUs = whole.get(ChronoField.MICRO_OF_SECOND) % (int)RecordTimes.US_PER_MS;
        return search((out) -> out.offsetByTime(topicId, queueId, whole.toEpochMilli(), laterUs));
    }

    public static Call<Found> byPosition(final long position)
    {
        return search((out) -> out.messageAt(position));
    }

    static Call<Found> byKey(
        final int kind, final int topicId, final String key, final int maxCount, final long beginMs, final long endMs)
    {
        checkKey(key);
        final int count = Math.min(maxCount, Admin.MAX_FOUND);
        return search((out) -> out.search(kind, topicId, 0, key, beginMs, endMs, 0, count));
    }

    static void checkKey(final String key)
    {
        final int length = key.getBytes(StandardCharsets.UTF_8).length;
        if (0 == length || length > MAX_KEY_LENGTH)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID,
                "a key to search for must have 1 to " + MAX_KEY_LENGTH + " bytes, and this one has " + length);
        }
    }

    static Call<Found> search(final ToLongFunction<RequestProxy> writer)
    {
        return Call.reading(writer, (answer) -> collect(answer, new ArrayList<>()));
    }

    private static Call<Found> collect(final Answer answer, final List<MessageLocation> locations)
    {
        final MessageQueryReplyDecoder reply = answer.found();
        reply.messages().forEach((row) -> locations.add(new MessageLocation(
            row.topicId(), row.queueId(), row.queueOffset(), row.position(), row.storeTimestampUs() * NS_PER_US)));

        return reply.remaining() > 0 ? Call.nextFrame((next) -> collect(next, locations)) : Call.done(answer.result(
            new Found(locations, 0 != reply.cut(), new Admin.Backlog(reply.backlogBytes(), reply.ageMs()))));
    }
}
