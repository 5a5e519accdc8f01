package io.perigee.client.internal.shared.start;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * What one member of a group has learned about the start of the group in a topic, at all brokers. The earliest start
 * counts. Shared by the subscribers of the member.
 */
public final class TopicStart
{
    /** How long a new group waits for a broker that may have its start. A later answer can move the group back. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /**
     * A start lies at least this long after the member's first attempt to connect, or twice as long with several
     * brokers. A time becomes a few milliseconds earlier when it is stored, and again when it is carried to another
     * broker. It must still lie within the member's connect.
     */
    private static final long MARGIN_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final int ownId;
    private final Set<String> expectedBrokers = new HashSet<>();
    private final Set<String> answeredBrokers = new HashSet<>();
    private final Map<Integer, StartPoint> storedById = new HashMap<>();
    private final Map<String, Set<Integer>> coveredIds = new HashMap<>();
    private StartPoint own;
    private StartPoint stored;
    private boolean isGroupOlder;
    private boolean isConnecting;
    private long connectingNs;
    private long firstAnswerNs;

    /** For a member that has not expected messages yet. */
    public TopicStart(final long memberId)
    {
        ownId = StartPoint.idOf(memberId);
    }

    /** The member begins to connect to a broker of the topic. Only the first call counts. */
    public void onConnecting(final long nowNs)
    {
        connectingNs = isConnecting ? connectingNs : nowNs;
        isConnecting = true;
    }

    /** These brokers have the topic. */
    public void expect(final Collection<String> brokers)
    {
        expectedBrokers.addAll(brokers);
    }

    /**
     * The application expects messages. Only the first call counts.
     *
     * @param sinceNs from when.
     * @param nowNs   a stored start that is older than this stays: an application must not move its group back by
     *                naming an earlier time.
     */
    public void onExpected(final long sinceNs, final long nowNs)
    {
        own = null == own ? new StartPoint(ownId, sinceNs, nowNs, true) : own;
    }

    /** The start of this member; null as long as it has none. */
    public StartPoint own()
    {
        return own;
    }

    /** A broker has a start. Its first dated reading counts, so that a later step of a clock has no effect. */
    public void onStored(final StartPoint start)
    {
        final StartPoint first = storedById.merge(start.id(), null != own && ownId == start.id() ? own : start,
            (known, read) -> known.isDated() || !read.isDated() ? known : read);
        stored = null == stored || first.id() == stored.id() || first.supersedes(stored) ? first : stored;
    }

    /** The starts that brokers have had, one for each id. */
    public Collection<StartPoint> allStored()
    {
        return storedById.values();
    }

    /** Of the starts that were found not to precede the one at a broker. Later gaps would distort a new comparison. */
    public Set<Integer> coveredIds(final String broker)
    {
        return coveredIds.computeIfAbsent(broker, (name) -> new HashSet<>());
    }

    /** A broker has offsets of the group, and no start. */
    public void onOlderGroup()
    {
        isGroupOlder = true;
    }

    /** A broker has reported all that it has. */
    public void onAnswered(final String broker, final long nowNs)
    {
        firstAnswerNs = answeredBrokers.isEmpty() ? nowNs : firstAnswerNs;
        answeredBrokers.add(broker);
    }

    /** Whether to choose now; only after an answer. */
    public boolean isDecided(final long nowNs)
    {
        final long marginNs = Math.min(2, answeredBrokers.size()) * MARGIN_NS;
        return null != stored && stored.isDated() || nowNs - firstAnswerNs >= WAIT_NS ||
            nowNs - connectingNs >= marginNs && answeredBrokers.containsAll(expectedBrokers);
    }

    /** Whether a broker has shown that the group is not new. */
    public boolean isKnown()
    {
        return null != stored || isGroupOlder;
    }

    /** The start of the group; null as long as neither the group nor this member has one. */
    public StartPoint chosen()
    {
        if (null == stored)
        {
            return isGroupOlder ? StartPoint.UNKNOWN : own;
        }

        return null != own && (ownId == stored.id() || own.isBefore(stored)) ? own : stored;
    }
}
