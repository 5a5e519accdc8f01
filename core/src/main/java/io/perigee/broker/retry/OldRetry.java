package io.perigee.broker.retry;

/**
 * A retry that waits in a record of type DELAYED. Sorted by time.
 *
 * @param position       of its record.
 * @param lengthBytes    of its record.
 * @param timeMs         when it is due, in milliseconds since 1970.
 * @param topicId        of the topic that gets it.
 * @param sourcePosition of the message that it is a copy of.
 */
public record OldRetry(long position, int lengthBytes, long timeMs, int topicId, long sourcePosition)
    implements Comparable<OldRetry>
{
    @Override
    public int compareTo(final OldRetry other)
    {
        return timeMs == other.timeMs ? Long.compare(position, other.position) : Long.compare(timeMs, other.timeMs);
    }
}
