package io.perigee.broker.feed;

import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.FeedState;
import org.agrona.MutableDirectBuffer;

/**
 * The last status of a feed, as {@link FeedLayout} describes it. The body of its message is the label of the state, or
 * empty for a deletion, so that it is a tombstone. The last three components are decimal properties.
 *
 * @param state      of the instance.
 * @param epoch      of the instance, unique among all feeds of the broker.
 * @param sinceMs    the store time of the message.
 * @param instanceId lets an instance resume, and repeat its start.
 * @param ownerId    of the user who has started the feed first; 0 for a client that no policy limits.
 * @param timeoutMs  of the instance's sessions.
 */
record Status(FeedState state, int epoch, long sinceMs, long instanceId, long ownerId, long timeoutMs)
{
    private static final String INSTANCE = "instance";
    private static final String OWNER = "owner";
    private static final String TIMEOUT = "timeoutMs";

    static Status of(final RecordView record)
    {
        return new Status(FeedState.of(record.userFlag()), record.producerEpoch(), record.storeTimestampMs(),
            Long.parseLong(record.property(INSTANCE)), Long.parseLong(record.property(OWNER)),
            Long.parseLong(record.property(TIMEOUT)));
    }

    Status to(final FeedState next, final long nowMs)
    {
        return new Status(next, epoch, nowMs, instanceId, ownerId, timeoutMs);
    }

    /** Returns their length. */
    int putProperties(final MutableDirectBuffer buffer, final int offset)
    {
        int length = PropertiesCodec.append(buffer, offset, 0, INSTANCE, Long.toString(instanceId));
        length = PropertiesCodec.append(buffer, offset, length, OWNER, Long.toString(ownerId));
        return PropertiesCodec.append(buffer, offset, length, TIMEOUT, Long.toString(timeoutMs));
    }
}
