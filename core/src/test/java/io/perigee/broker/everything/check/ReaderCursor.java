package io.perigee.broker.everything.check;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;

/** One life of a reader or of a member of a group, and the rules for the sequence of its messages. */
public final class ReaderCursor
{
    /** The promise of a kind of reader. */
    public enum Order
    {
        /** Each message at least once. */
        ANY,
        /** No message before the earlier ones of its queue. */
        ASCENDING,
        /** In addition, no message twice. */
        ONCE,
        /** Like {@link #ASCENDING}, and no message after a removed or damaged one. */
        GAPLESS
    }

    private final Checker checker;
    private final Reading reading;
    private final String name;
    private final Order order;
    private final Map<Place, Stored> last = new HashMap<>();
    private Set<Place> reportedQueues = new HashSet<>();
    private final Set<Place> calls = new HashSet<>();

    public ReaderCursor(final Reading reading, final String name, final Order order)
    {
        this.reading = reading;
        this.name = name;
        this.order = order;
        checker = reading.checker;
        reading.onQueuesAtRisk();
    }

    public void onMessage(final Sent sent, final Place place, final long offset)
    {
        final Stored record = checker.delivered(name, sent, place, offset);
        checker.require(reading.filter.test(sent), Verdict.UNSELECTED, () -> name + " has got " + sent);
        final Stored previous = last.put(place, record);
        if (Order.ANY != order && reading.topic.equals(place.topic()) && !record.isTakenBack)
        {
            final boolean isContinued = null != previous && previous.topic == record.topic && !previous.isTakenBack &&
                !(previous.isRevived && reportedQueues.contains(place));
            checker.require(Order.ONCE != order || !isContinued || offset > previous.offset,
                Verdict.DOUBLED, () -> name + " has got " + record + " after " + previous);
            checkGap(record, isContinued ? previous.offset + 1 : 0, isContinued && Order.ONCE == order);
        }
        if (Order.GAPLESS == order)
        {
            reading.requireNoGapBefore(record, name);
        }
        reading.onSeen(sent);
    }

    /** The client has reported that it leaves messages of a queue out. */
    public void onGapReported(final Place place)
    {
        reportedQueues.add(place);
        reading.onGapReported(place);
    }

    /** The client has reported the end of a queue. Only a deletion lets it forget its place there. */
    public void onEndReported(final Place place)
    {
        last.computeIfPresent(place, (key, record) -> record.topic.exists() && !record.isRevived ? record : null);
    }

    public void onOrderlyCall(final Place place, final BooleanSupplier isExclusive)
    {
        checker.require(calls.add(place), Verdict.OVERLAPPED, () -> name + " has two calls for " + place);
        final BooleanSupplier other = reading.calls.put(place, isExclusive);
        checker.require(null == other || !other.getAsBoolean(),
            Verdict.OVERLAPPED, () -> name + " and another member have calls for " + place);
    }

    public void onOrderlyReturn(final Place place)
    {
        calls.remove(place);
        reading.calls.remove(place);
    }

    private void checkGap(final Stored record, final long from, final boolean needsReport)
    {
        final boolean isReported = reportedQueues.remove(record.place);
        for (long offset = from; offset < record.offset; offset++)
        {
            final Stored passed = record.topic.queue(record.place.queueId()).get((int)offset);
            checker.require(!reading.lacks(passed) || passed.isGone() && (isReported || !needsReport), Verdict.SKIPPED,
                () -> name + " has got " + record + (isReported ? " with a report" : "") + " before " + passed.sent);
        }
    }
}
