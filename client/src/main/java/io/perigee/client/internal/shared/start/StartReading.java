package io.perigee.client.internal.shared.start;

import io.perigee.protocol.GroupStartReplyDecoder;

/**
 * What one broker has stored about a group in a topic.
 *
 * @param id             of its start; {@link StartPoint#NONE} without one.
 * @param startMs        that start as a store time of the broker.
 * @param nowMs          of the broker's clock.
 * @param isDated        whether the broker has measured all the time since the start.
 * @param hasOffsets     whether the group has an offset in any queue of the topic.
 * @param offsetsAgeMs   since the group has first stored an offset or a start in the topic; 0 without either.
 * @param removedUntilMs retention has removed no message with a later store time; 0 if it has removed none.
 */
public record StartReading(
    int id, long startMs, long nowMs, boolean isDated, boolean hasOffsets, long offsetsAgeMs, long removedUntilMs)
{
    /** Of a broker without the group or the topic. */
    public static final StartReading NONE = new StartReading(StartPoint.NONE, 0, 0, true, false, 0, 0);

    public static StartReading of(final GroupStartReplyDecoder reply)
    {
        return new StartReading(reply.startId(), reply.startMs(), reply.nowMs(), 1 != reply.isUndated(),
            0 != reply.hasOffsets(), reply.offsetsAgeMs(), reply.removedUntilMs());
    }

    /** Whether the group has read the topic before. */
    public boolean isOfKnownGroup()
    {
        return hasOffsets || StartPoint.NONE != id;
    }

    /** Whether a group of this age may have missed messages that this broker has removed. */
    public boolean hasRemovedWithin(final long ageMs)
    {
        return 0 != removedUntilMs && ageMs > nowMs - removedUntilMs;
    }
}
