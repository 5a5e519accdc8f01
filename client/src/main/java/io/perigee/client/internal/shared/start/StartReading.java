package io.perigee.client.internal.shared.start;

import io.perigee.protocol.GroupStartReplyDecoder;

/**
 * What one broker has stored about a group in a topic.
 *
 * @param id             of its start; {@link StartPoint#NONE} without one.
 * @param startMs        that start as a store time of the broker.
 * @param nowMs          of the broker's clock.
 * @param isDated        whether the broker has measured all the time since the start.
 * @param offsetsAgeMs   since the group's first offset in any queue of the topic; 0 without one.
 * @param removedUntilMs retention has removed no message with a later store time; 0 if it has removed none.
 */
public record StartReading(int id, long startMs, long nowMs, boolean isDated, long offsetsAgeMs, long removedUntilMs)
{
    /** Of a broker without the group or the topic. */
    public static final StartReading NONE = new StartReading(StartPoint.NONE, 0, 0, true, 0, 0);

    public static StartReading of(final GroupStartReplyDecoder reply)
    {
        return new StartReading(reply.startId(), reply.startMs(), reply.nowMs(), 1 != reply.isUndated(),
            reply.offsetsAgeMs(), reply.removedUntilMs());
    }

    /** Whether the group has read the topic before. */
    public boolean isOfKnownGroup()
    {
        return offsetsAgeMs > 0 || StartPoint.NONE != id;
    }

    /** Whether a group whose first offset has this age may have missed messages that this broker has removed. */
    public boolean hasRemovedWithin(final long ageMs)
    {
        return 0 != removedUntilMs && ageMs > nowMs - removedUntilMs;
    }
}
