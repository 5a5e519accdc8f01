package io.perigee.client.internal.shared.start;

import io.perigee.protocol.GroupStartReplyDecoder;

/**
 * What one broker has stored about a group in a topic.
 *
 * @param id         of its start; {@link StartPoint#NONE} without one.
 * @param startMs    that start as a store time of the broker.
 * @param nowMs      of the broker's clock.
 * @param isDated    whether the broker has measured all the time since the start.
 * @param hasOffsets in any queue of the topic.
 */
public record StartReading(int id, long startMs, long nowMs, boolean isDated, boolean hasOffsets)
{
    /** Of a broker without the group or the topic. */
    public static final StartReading NONE = new StartReading(StartPoint.NONE, 0, 0, true, false);

    public static StartReading of(final GroupStartReplyDecoder reply)
    {
        return new StartReading(
            reply.startId(), reply.startMs(), reply.nowMs(), 1 != reply.isUndated(), 0 != reply.hasOffsets());
    }

    /** Whether the group has read the topic before. */
    public boolean isOfKnownGroup()
    {
        return hasOffsets || StartPoint.NONE != id;
    }
}
