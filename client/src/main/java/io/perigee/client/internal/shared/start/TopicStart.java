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
    /** How long a member waits for other brokers before it chooses a start. A later answer can replace it. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /**
     * A start lies at least this long after the member's first attempt to connect, or twice as long with several
     * brokers. A time becomes a few milliseconds earlier when it is stored, and again when it is carried to another
     * broker. It must still lie within the member's connect.
     */
    private static final long MARGIN_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** So that differences of times do not overflow. */
    private static final long MAX_AGE_MS = TimeUnit.DAYS.toMillis(36_500);

    private final int ownId;
    private final Set<String> expectedBrokers = new HashSet<>();
    private final Set<String> answeredBrokers = new HashSet<>();
    private final Map<Integer, StartPoint> storedById = new HashMap<>();
    private final Map<String, Set<Integer>> coveredIds = new HashMap<>();
    /** By id, the store times of the starts; empty unless the application has named one. */
    private final Map<Integer, Long> namedTimes = new HashMap<>();
    private StartPoint own;
    private StartPoint stored;
    private boolean isGroupOlder;
    /** Whether the start of this member was stored before a broker with older offsets had answered. */
    private boolean isOwnTooLate;
    /** Whether the group has begun to read at its stored start, or no broker has had older offsets. */
    private boolean isConfirmed;
    private long offsetsAgeMs;
    private boolean hasRoute;
    private boolean awaitsRoute;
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

    /** The NameServers name these brokers for the topic, registered or away. */
    public void onRoute(final Collection<String> brokers)
    {
        hasRoute = true;
        expectedBrokers.retainAll(brokers);
        expect(brokers);
        confirmIfAllAnswered();
    }

    /** Whether the member follows the route of the topic. */
    public boolean hasRoute()
    {
        return hasRoute;
    }

    /** The member has begun to query the route. */
    public void awaitRoute()
    {
        awaitsRoute = true;
    }

    public boolean expects(final String broker)
    {
        return expectedBrokers.contains(broker);
    }

    /** A broker of the topic that has not answered yet, the first by name; null if all have. */
    public String silentBroker()
    {
        return expectedBrokers.stream().filter((name) -> !answeredBrokers.contains(name)).sorted().findFirst()
            .orElse(null);
    }

    /**
     * The broker that must answer before a queue is read from the start; null if none must. A stored start without
     * offsets proves nothing: its member may have waited for the same broker.
     */
    public String awaitedBroker()
    {
        return isConfirmed || isGroupOlder ? null : silentBroker();
    }

    /** The highest age of the group's offsets or start that a broker has reported; 0 if none has any. */
    public long offsetsAgeMs()
    {
        return offsetsAgeMs;
    }

    /**
     * The application has named a store time. That is the same number at all brokers, so starts are compared by their
     * store times from now on. The own one replaces none that is stored. Only the first call counts.
     */
    public void onNamed(final long timeMs)
    {
        if (null == own)
        {
            namedTimes.put(ownId, Math.max(0, timeMs));
            own = new StartPoint(ownId, toNs(Math.max(0, timeMs)), toNs(MAX_AGE_MS), true);
        }
    }

    /** The store time of a start; null unless the application has named one. */
    public Long namedTimeMs(final StartPoint start)
    {
        return namedTimes.get(start.id());
    }

    /**
     * A broker has reported what it has, between two times of this process.
     *
     * @return its start; null if it has none.
     */
    public StartPoint onReading(
        final String broker, final StartReading reading, final long sentNs, final long answeredNs)
    {
        final int id = reading.id();
        offsetsAgeMs = Math.max(offsetsAgeMs, reading.offsetsAgeMs());
        isConfirmed |= id > StartPoint.UNKNOWN.id() && reading.hasOffsets();
        if (id <= StartPoint.UNKNOWN.id())
        {
            isGroupOlder |= reading.isOfKnownGroup();
            isOwnTooLate |=
                reading.isOfKnownGroup() && !answeredBrokers.contains(broker) && storedById.containsKey(ownId);
            return null;
        }

        final long ageMs = reading.nowMs() - reading.startMs();
        final StartPoint start = namedTimes.isEmpty() ?
            new StartPoint(id, sentNs - toNs(ageMs + 1), answeredNs - toNs(ageMs - 1), reading.isDated()) :
            new StartPoint(id, toNs(reading.startMs()), toNs(reading.startMs()), true);
        if (!namedTimes.isEmpty())
        {
            namedTimes.merge(id, reading.startMs(), Math::min);
        }
        onStored(start);

        return start;
    }

    /** A duration or time as nanoseconds that do not overflow. */
    public static long toNs(final long timeMs)
    {
        return TimeUnit.MILLISECONDS.toNanos(Math.max(-MAX_AGE_MS, Math.min(timeMs, MAX_AGE_MS)));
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
    private void onStored(final StartPoint start)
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

    /** A broker has reported all that it has. */
    public void onAnswered(final String broker, final long nowNs)
    {
        firstAnswerNs = answeredBrokers.isEmpty() ? nowNs : firstAnswerNs;
        answeredBrokers.add(broker);
        confirmIfAllAnswered();
    }

    private void confirmIfAllAnswered()
    {
        isConfirmed |= !isGroupOlder && (hasRoute || !awaitsRoute) && !answeredBrokers.isEmpty() &&
            answeredBrokers.containsAll(expectedBrokers);
    }

    /** Whether to choose now; only after an answer. */
    public boolean isDecided(final long nowNs)
    {
        final long marginNs = Math.min(2, answeredBrokers.size()) * MARGIN_NS;
        return null != stored && stored.isDated() || nowNs - firstAnswerNs >= WAIT_NS ||
            nowNs - connectingNs >= marginNs && (hasRoute || !awaitsRoute) &&
            answeredBrokers.containsAll(expectedBrokers);
    }

    /** Whether a broker has shown that the group is not new. */
    public boolean isKnown()
    {
        return null != stored || isGroupOlder;
    }

    /** The start of the group; null as long as neither the group nor this member has one. */
    public StartPoint chosen()
    {
        if (null == stored || isOwnTooLate || isGroupOlder && !isConfirmed)
        {
            return isGroupOlder ? StartPoint.UNKNOWN : own;
        }

        return null != own && (ownId == stored.id() || own.isBefore(stored)) ? own : stored;
    }
}
