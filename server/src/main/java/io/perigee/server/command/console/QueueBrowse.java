package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.PlaceCheck;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Place;
import io.perigee.server.terminal.PlaceParser;
import org.agrona.concurrent.IdleStrategy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.ToLongFunction;
import java.util.stream.IntStream;

/**
 * Reads one page from the queues of a topic: forwards from a start, or else backwards. It reads without a group, so no
 * offset, lag or rate of a group changes. The pages before and after it start at an offset for each queue.
 */
final class QueueBrowse
{
    static final int MAX_QUEUES = 64;
    /** Messages of a queue that are searched for a tag. */
    static final int MAX_SCANNED = 100_000;

    /** Each step of a search for the newest messages with a tag goes so many times as far back. */
    private static final int SCAN_FACTOR = 32;
    private static final int CREDIT_BYTES = 64 * 1024;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final Comparator<Entry> OLDEST_FIRST = Comparator.comparingLong(Entry::storeTimestampMs)
        .thenComparing((entry) -> entry.scan.broker).thenComparingLong(Entry::position);

    private final PerigeeClient client;
    private final Query query;
    private final MessagePage page;
    /** Null for a page without an offset and a time. */
    private final Place start;
    private final long endOffset;
    private final boolean isForwards;
    /** Where the page starts, if it follows another. */
    private final QueueMarks marks;
    private final List<QueueScan> scans = new ArrayList<>();
    private final TreeSet<Entry> entries;

    QueueBrowse(final PerigeeClient client, final Query query, final MessagePage page)
    {
        query.checkApart("offset", "time", "older", "newer");
        query.checkApart("time", "older", "newer");
        query.checkApart("older", "newer");
        this.client = client;
        this.query = query;
        this.page = page;
        if (query.has("time"))
        {
            start = PlaceParser.named(query.text("time")).orElseGet(() -> Place.at(query.time("time")));
        }
        else
        {
            start = query.has("offset") ? query.place("offset") : null;
        }
        endOffset = query.has("before") ? query.offset("before") : Long.MAX_VALUE;
        isForwards = null != start || query.has("newer");
        marks = marks();
        entries = new TreeSet<>(isForwards ? OLDEST_FIRST : OLDEST_FIRST.reversed());
    }

    /** Returns the JSON of each message, and adds the fields about the other pages. */
    List<String> read(final BrokerAdmins brokers, final JsonText json)
    {
        final Map<String, List<QueueScan>> byBroker = brokers.requestNamed(this::scans);
        byBroker.values().forEach(scans::addAll);
        if (scans.isEmpty())
        {
            throw new CommandException(
                ErrorCode.QUEUE_NOT_FOUND, "topic '" + page.topic + "' has no queue " + page.queueId, "");
        }
        if (null != start)
        {
            new PlaceCheck(brokers, page.topic, page.queueId < 0 ? List.of() : List.of(page.queueId)).check(start);
        }
        brokers.requestNamed((broker, admin) -> read(broker,
            byBroker.getOrDefault(broker, List.of()).stream().filter((scan) -> scan.low < scan.high).toList()));

        json.field("stored", scans.stream().mapToLong((scan) -> scan.queue.maxOffset() - scan.queue.minOffset()).sum())
            .field("hasMore", scans.stream().mapToInt((scan) -> scan.found).sum() > entries.size())
            .field("older", neighbour(isForwards ? (scan) -> scan.low : QueueScan::next, QueueOffsets::minOffset))
            .field("newer", neighbour(isForwards ? QueueScan::next : (scan) -> scan.high, QueueOffsets::maxOffset));
        return entries.stream().map(Entry::json).toList();
    }

    private QueueMarks marks()
    {
        return QueueMarks.of(query, isForwards ? "newer" : "older");
    }

    /** Null if each queue is at its limit. A broker that is silent keeps its marks. */
    private String neighbour(final ToLongFunction<QueueScan> mark, final ToLongFunction<QueueOffsets> limit)
    {
        final QueueMarks next = marks();
        scans.forEach((scan) -> next.put(scan.broker, scan.queue.queueId(), mark.applyAsLong(scan)));
        return scans.stream().allMatch((scan) -> mark.applyAsLong(scan) == limit.applyAsLong(scan.queue)) ?
            null : next.toString();
    }

    private boolean isFiltered()
    {
        return query.has("tag") || query.has("sql");
    }

    private List<QueueScan> scans(final String broker, final Admin admin)
    {
        final int queueCount = admin.describeTopic(page.topic).readQueueCount();
        if (page.queueId < 0 && queueCount > MAX_QUEUES)
        {
            page.bound("Only the first " + MAX_QUEUES + " of " + queueCount + " queues were read: choose a queue.");
        }

        return IntStream.range(0, queueCount).filter((id) -> page.queueId < 0 ? id < MAX_QUEUES : id == page.queueId)
            .mapToObj((id) -> scan(broker, admin, admin.queueOffsets(page.topic, id))).toList();
    }

    private QueueScan scan(final String broker, final Admin admin, final QueueOffsets queue)
    {
        // One more than the page shows, to detect further messages.
        final int length = isFiltered() ? MAX_SCANNED : page.count + 1;
        final long last = queue.nearest(endOffset);
        final Map<Integer, Long> offsets = marks.at(broker);
        if (!isForwards)
        {
            final long high = queue.nearest(offsets.getOrDefault(queue.queueId(), last));
            return new QueueScan(broker, queue, queue.nearest(high - length), high, high - length > queue.minOffset());
        }

        if (null != start && null == start.time() && start.offset() >= 0 && start.offset() < queue.minOffset())
        {
            page.bound("Retention has removed offset " + start.offset() + ": the page starts at later messages.");
        }
        final long low = null != start ?
            ResetPreview.offset(admin, queue, start) : queue.nearest(offsets.getOrDefault(queue.queueId(), 0L));
        return new QueueScan(broker, queue, low, Math.max(low, Math.min(last, low + length)), low + length < last);
    }

    /** Returns whether there was anything to read. */
    private boolean read(final String broker, final List<QueueScan> ofBroker)
    {
        if (ofBroker.isEmpty())
        {
            return false;
        }

        // Credit is returned for wanted messages only, so the broker stops soon after the end of a range.
        final Subscription subscription = new Subscription().broker(broker).decompress(false).topic(page.topic)
            .fromLatest().creditBytes(CREDIT_BYTES).returnsCredit(true).skipGaps(true);
        if (query.has("tag"))
        {
            subscription.tags(query.text("tag"));
        }
        if (query.has("sql"))
        {
            subscription.sql(query.text("sql"));
        }
        ofBroker.forEach((scan) -> subscription.queue(scan.queue.queueId()));
        try (Subscriber subscriber = client.addSubscriber(subscription))
        {
            subscriber.awaitConnected(Admin.TIMEOUT_DEFAULT);
            read(subscriber, ofBroker);
        }

        return true;
    }

    private void read(final Subscriber subscriber, final List<QueueScan> ofBroker)
    {
        final int topicId = subscriber.topicId(page.topic);
        final Map<Integer, QueueScan> open = new HashMap<>();
        ofBroker.forEach((scan) -> open.put(scan.queue.queueId(), scan.begin(subscriber, topicId)));

        final IdleStrategy idleStrategy = client.context().idleStrategy().get();
        final long startNs = System.nanoTime();
        while (!open.isEmpty())
        {
            final PerigeeException refusal = subscriber.refusal(page.topic);
            if (null != refusal)
            {
                throw refusal;
            }
            if (System.nanoTime() - startNs > READ_TIMEOUT.toNanos())
            {
                page.bound("Messages are missing: reading stopped after " + READ_TIMEOUT.toSeconds() + " s" +
                    (ErrorCode.OK == subscriber.fault() ? "." : ", because " + subscriber.fault().sentence() + "."));
                break;
            }
            idleStrategy.idle(subscriber.poll((message) ->
            {
                if (open.containsKey(message.queueId()))
                {
                    open.get(message.queueId()).onMessage(message);
                }
            }, page.count));
            open.values().removeIf(QueueScan::isDone);
        }

        final long missed =
            ofBroker.stream().mapToLong((scan) -> subscriber.missedMessages(topicId, scan.queue.queueId())).sum();
        if (missed > 0)
        {
            page.bound(missed + " messages were removed during the read, or are damaged.");
        }
    }

    /** Only the JSON of the first messages in the order of the page is kept, so large bodies do not add up. */
    private void add(final QueueScan scan, final RecordView record)
    {
        // A page must have consecutive messages of each queue, also where the broker's clock went back.
        scan.latestMs = Math.max(scan.latestMs, record.storeTimestampMs());
        final Entry key = new Entry(scan.latestMs, record.position(), record.queueOffset(), scan, null);
        if (entries.size() < page.count || entries.comparator().compare(key, entries.last()) < 0)
        {
            entries.add(new Entry(key.storeTimestampMs, key.position, key.offset, scan,
                page.json(new StoredMessage(page.topic, scan.subscriber.broker(), record))));
        }
        if (entries.size() > page.count)
        {
            entries.pollLast();
        }
    }

    /** Reads a range of a queue until it has more messages than the page: from its start, or in parts from its end. */
    private final class QueueScan
    {
        private final String broker;
        private final QueueOffsets queue;
        private final long low;
        private final long high;
        /** Whether the queue has further messages in the direction of the page. */
        private final boolean isCut;
        private Subscriber subscriber;
        private int topicId;
        private long partStart;
        private long partEnd;
        /** The scan has seen all messages between its start and this offset. */
        private long reached;
        private int found;
        /** Of the store times in the present part. */
        private long latestMs;

        private QueueScan(
            final String broker, final QueueOffsets queue, final long low, final long high, final boolean isCut)
        {
            this.broker = broker;
            this.queue = queue;
            this.low = low;
            this.high = high;
            this.isCut = isCut;
            reached = isForwards ? low : high;
        }

        private QueueScan begin(final Subscriber reader, final int id)
        {
            subscriber = reader;
            topicId = id;
            beginPart(isForwards ? low : high - page.count - 1, high);
            return this;
        }

        private void onMessage(final RecordView record)
        {
            if (record.queueOffset() < partEnd && !(isForwards && found > page.count))
            {
                subscriber.returnCredit(topicId, queue.queueId(), record.length());
                found++;
                add(this, record);
            }
        }

        /** Starts the next part if one is needed. */
        private boolean isDone()
        {
            final long nextOffset = Math.min(subscriber.nextOffset(topicId, queue.queueId()), partEnd);
            final boolean isPartRead = nextOffset == partEnd;
            if (isForwards || isPartRead)
            {
                reached = isForwards ? Math.max(low, nextOffset) : partStart;
            }
            if (found > page.count || !isPartRead)
            {
                return isPartRead || isForwards && found > page.count;
            }
            if (partStart > low)
            {
                beginPart(high - SCAN_FACTOR * (high - partStart), partStart);
                return false;
            }
            if (isFiltered() && isCut)
            {
                page.bound("Only " + MAX_SCANNED + " messages of each queue were searched: the next page goes on.");
            }
            return true;
        }

        private void beginPart(final long from, final long to)
        {
            partStart = Math.max(low, from);
            partEnd = to;
            latestMs = 0;
            subscriber.seek(topicId, queue.queueId(), partStart);
        }

        /** Where the next page in the same direction starts. */
        private long next()
        {
            final LongSummaryStatistics shown =
                entries.stream().filter((entry) -> this == entry.scan).mapToLong(Entry::offset).summaryStatistics();
            if (found == shown.getCount())
            {
                return reached;
            }
            return isForwards ? Math.max(low - 1, shown.getMax()) + 1 : Math.min(high, shown.getMin());
        }
    }

    private record Entry(long storeTimestampMs, long position, long offset, QueueScan scan, String json)
    {
    }
}
