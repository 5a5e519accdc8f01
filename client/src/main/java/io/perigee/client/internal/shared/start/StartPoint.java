package io.perigee.client.internal.shared.start;

/**
 * The moment from which a group gets the messages of a topic, on the monotonic clock of this process. A start that was
 * read at a broker is known to within the round trip of that request.
 *
 * @param id         the same at all brokers and members.
 * @param earliestNs used to find messages, so that an error never skips one.
 * @param latestNs   used to compare starts.
 * @param isDated    false if its broker has not measured all the time since: it may then precede any message.
 */
public record StartPoint(int id, long earliestNs, long latestNs, boolean isDated)
{
    /** In the place of an id: a broker has no start. */
    public static final int NONE = 0;
    /** Of a group that has offsets and no start: it may be older than any message. Its times mean nothing. */
    public static final StartPoint UNKNOWN = new StartPoint(1, 0, 0, false);

    /** The id of the starts of a member. */
    static int idOf(final long memberId)
    {
        return UNKNOWN.id + 1 + (int)(memberId % (Integer.MAX_VALUE - UNKNOWN.id));
    }

    /** Whether it is another start, and certainly the earlier one. */
    public boolean isBefore(final StartPoint other)
    {
        return id != other.id && latestNs - other.earliestNs < 0;
    }

    /** Whether all members are to use it instead of the other one. The id decides if the times do not. */
    public boolean supersedes(final StartPoint other)
    {
        return isBefore(other) || id < other.id && !other.isBefore(this);
    }
}
