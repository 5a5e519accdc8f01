package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.FoundMessages;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.admin.MessageSearch;
import io.perigee.server.command.print.MessageText;
import io.perigee.server.command.print.QueryResultTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.TimeConverter;
import org.agrona.concurrent.IdleStrategy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * One request for messages of a topic: the newest, those from an offset or a time on, or those with a key or an id;
 * all of them, or those with a tag. It reads without a group, so no offset, lag or rate of a group changes. A result
 * that a bound has cut says so.
 */
final class MessagePage
{
    static final int MAX_QUEUES = 64;
    /** Messages of a queue that are searched for a tag. */
    static final int MAX_SCANNED = 100_000;

    private static final int COUNT_DEFAULT = 25;
    private static final int MAX_COUNT = 200;
    /** Each step of a search for the newest messages with a tag goes so many times as far back. */
    private static final int SCAN_FACTOR = 32;
    /** For the bodies of all messages of a page together, and again for their keys and properties. */
    private static final int BODY_BYTES = 256 * 1024;
    /** The console may share its heap with a broker. */
    private static final int MAX_RESTORED_BYTES = 4 * 1024 * 1024;
    private static final int DECODED_CHARACTERS_PER_BYTE = 4;
    private static final int CREDIT_BYTES = 64 * 1024;
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(3);
    private static final Comparator<Entry> OLDEST_FIRST = Comparator.comparingLong(Entry::storeTimestampMs)
        .thenComparing(Entry::broker).thenComparingLong(Entry::position);

    private final PerigeeClient client;
    private final SbeSchemas schemas;
    private final Query query;
    private final String topic;
    private final int count;
    private final long queueId;
    private final long offset;
    private final long endOffset;
    private final long timeMs;
    /** Null for all messages. */
    private final String tag;
    /** Null for all messages. */
    private final String sql;
    private final TreeSet<Entry> entries;
    private final Set<String> bounds = new LinkedHashSet<>();
    /** In the queues that were read. */
    private long storedCount;

    MessagePage(final PerigeeClient client, final SbeSchemas schemas, final Query query)
    {
        this.client = client;
        this.schemas = schemas;
        this.query = query;
        topic = query.text("topic");
        count = (int)query.number("count", COUNT_DEFAULT, 1, MAX_COUNT);
        queueId = query.number("queue", -1, 0, Integer.MAX_VALUE);
        offset = query.number("offset", -1, 0, Long.MAX_VALUE);
        endOffset = query.number("before", Long.MAX_VALUE, 0, Long.MAX_VALUE);
        tag = query.text("tag", null);
        sql = query.text("sql", null);
        timeMs = query.has("time") ? query.parse("time", new TimeConverter()::convert).toEpochMilli() : Long.MAX_VALUE;
        entries = new TreeSet<>(isSearch() || !hasStart() ? OLDEST_FIRST.reversed() : OLDEST_FIRST);
    }

    String json(final BrokerAdmins brokers)
    {
        if (null != sql && isSearch())
        {
            throw new CommandException(
                ErrorCode.REQUEST_INVALID, "a SQL filter goes with neither a key nor an id", "Leave one of them out.");
        }

        if (query.has("id"))
        {
            MessageSearch.byId(brokers, topic, query.text("id")).stream().filter(this::hasTag).forEach(this::add);
        }
        else if (query.has("key"))
        {
            // One more than the page shows, to detect that it is cut.
            final int limit = null == tag ? Math.min(count + 1, Admin.MAX_FOUND) : Admin.MAX_FOUND;
            final FoundMessages found =
                MessageSearch.byKey(brokers, topic, query.text("key"), limit, Long.MIN_VALUE, timeMs);
            final List<StoredMessage> tagged = found.messages().stream().filter(this::hasTag).toList();
            tagged.forEach(this::add);
            if (found.isCut() || limit == found.messages().size() || tagged.size() > count)
            {
                bounds.add("There may be older messages with this key: search up to an earlier time.");
            }
        }
        else
        {
            browse(brokers);
        }

        final JsonText json = new JsonText().beginObject().field("stored", isSearch() ? null : storedCount)
            .field("bounds", bounds).name("messages").beginArray();
        entries.forEach((entry) -> json.raw(entry.json));

        return json.endArray().endObject().toString();
    }

    private boolean isSearch()
    {
        return query.has("id") || query.has("key");
    }

    private boolean isFiltered()
    {
        return null != tag || null != sql;
    }

    private boolean hasStart()
    {
        return offset >= 0 || query.has("time");
    }

    private boolean hasTag(final StoredMessage message)
    {
        return null == tag || TagFilter.ofExpressions(List.of(tag)).accepts(message.record());
    }

    private void browse(final BrokerAdmins brokers)
    {
        if (query.has("broker"))
        {
            brokers.retain(query.text("broker"));
        }
        final Map<String, List<Range>> ranges = brokers.request(this::ranges);
        if (ranges.values().stream().allMatch(List::isEmpty))
        {
            throw new CommandException(ErrorCode.QUEUE_NOT_FOUND, "topic '" + topic + "' has no queue " + queueId, "");
        }
        brokers.requestNamed((broker, admin) -> read(broker,
            ranges.getOrDefault(broker, List.of()).stream().filter((range) -> range.start < range.end).toList()));
    }

    private List<Range> ranges(final Admin admin)
    {
        final int queueCount = admin.describeTopic(topic).readQueueCount();
        if (queueId < 0 && queueCount > MAX_QUEUES)
        {
            bounds.add("Only the first " + MAX_QUEUES + " of " + queueCount + " queues were read: choose a queue.");
        }

        final List<Range> ranges = new ArrayList<>();
        for (int id = 0; id < queueCount; id++)
        {
            if (queueId < 0 ? id < MAX_QUEUES : id == queueId)
            {
                final QueueOffsets queue = admin.queueOffsets(topic, id);
                ranges.add(range(admin, queue));
                storedCount += queue.maxOffset() - queue.minOffset();
            }
        }

        return ranges;
    }

    private Range range(final Admin admin, final QueueOffsets queue)
    {
        final int length = isFiltered() ? MAX_SCANNED : count;
        final long last = queue.nearest(endOffset);
        if (!hasStart())
        {
            final long start = queue.nearest(last - length);
            return new Range(queue.queueId(), start, last, start > queue.minOffset());
        }

        final long start =
            queue.nearest(offset >= 0 ? offset : admin.searchOffset(topic, queue.queueId(), timeMs).queueOffset());
        return new Range(queue.queueId(), start, Math.min(last, start + length), start + length < last);
    }

    /** Returns whether there was anything to read. */
    private boolean read(final String broker, final List<Range> ranges)
    {
        if (ranges.isEmpty())
        {
            return false;
        }

        // Credit is returned for wanted messages only, so the broker stops soon after the end of a range.
        final Subscription subscription = new Subscription().broker(broker).decompress(false).topic(topic).fromLatest()
            .creditBytes(CREDIT_BYTES).returnsCredit(true).skipGaps(true);
        if (null != tag)
        {
            subscription.tags(tag);
        }
        if (null != sql)
        {
            subscription.sql(sql);
        }
        ranges.forEach((range) -> subscription.queue(range.queueId));
        try (Subscriber subscriber = client.addSubscriber(subscription))
        {
            subscriber.awaitConnected(Admin.TIMEOUT_DEFAULT);
            read(subscriber, ranges);
        }

        return true;
    }

    private void read(final Subscriber subscriber, final List<Range> ranges)
    {
        final int topicId = subscriber.topicId(topic);
        final Map<Integer, QueueScan> scans = new HashMap<>();
        ranges.forEach((range) -> scans.put(range.queueId, new QueueScan(subscriber, topicId, range)));

        final IdleStrategy idleStrategy = client.context().idleStrategy().get();
        final long startNs = System.nanoTime();
        while (!scans.isEmpty())
        {
            final PerigeeException refusal = subscriber.refusal(topic);
            if (null != refusal)
            {
                throw refusal;
            }
            if (System.nanoTime() - startNs > READ_TIMEOUT.toNanos())
            {
                bounds.add("Messages are missing: reading stopped after " + READ_TIMEOUT.toSeconds() + " s" +
                    (ErrorCode.OK == subscriber.fault() ? "." : ", because " + subscriber.fault().sentence() + "."));
                break;
            }
            idleStrategy.idle(subscriber.poll((message) ->
            {
                if (scans.containsKey(message.queueId()))
                {
                    scans.get(message.queueId()).onMessage(message);
                }
            }, count));
            scans.values().removeIf(QueueScan::isDone);
        }

        final long missed = ranges.stream().mapToLong((range) -> subscriber.missedMessages(topicId, range.queueId))
            .sum();
        if (missed > 0)
        {
            bounds.add(missed + " messages were removed during the read, or are damaged.");
        }
    }

    /** Only the JSON of the first messages in the order of the page is kept, so large bodies do not add up. */
    private void add(final StoredMessage message)
    {
        final RecordView record = message.record();
        final Entry key = new Entry(record.storeTimestampMs(), message.broker().name(), record.position(), null);
        if (entries.size() < count || entries.comparator().compare(key, entries.last()) < 0)
        {
            entries.add(new Entry(key.storeTimestampMs, key.broker, key.position, json(message)));
        }
        if (entries.size() > count)
        {
            entries.pollLast();
        }
    }

    private String json(final StoredMessage message)
    {
        final RecordView record = message.record();
        final byte[] body = MessageText.bodyBytes(record, MAX_RESTORED_BYTES);
        final int maxLength = BODY_BYTES / count;
        final JsonText json =
            MessageText.addOrigin(new JsonText().beginObject(), topic, message.broker().name(), record);
        if (record.keysLength() + record.propertiesLength() <= maxLength)
        {
            MessageText.addAttributes(json, record);
        }
        else
        {
            json.field("key", "").field("tag", "");
            bounds.add("Keys and properties of more than " + maxLength + " bytes are left out: show fewer messages.");
        }

        return json.field("position", record.position())
            .field("id", QueryResultTable.id(message))
            .field("length", body.length)
            .field("bodyBase64",
                Base64.getEncoder().encodeToString(Arrays.copyOf(body, Math.min(body.length, maxLength))))
            .field("sbe", schemas.decode(body, DECODED_CHARACTERS_PER_BYTE * maxLength))
            .endObject().toString();
    }

    /** Reads a range until it has enough messages: from its start, or in growing parts from its end. */
    private final class QueueScan
    {
        private final Subscriber subscriber;
        private final int topicId;
        private final Range range;
        private long partStart;
        private long partEnd;
        private int found;

        private QueueScan(final Subscriber subscriber, final int topicId, final Range range)
        {
            this.subscriber = subscriber;
            this.topicId = topicId;
            this.range = range;
            beginPart(hasStart() ? range.start : range.end - count, range.end);
        }

        private void onMessage(final RecordView record)
        {
            if (record.queueOffset() < partEnd && !(hasStart() && found >= count))
            {
                subscriber.returnCredit(topicId, range.queueId, record.length());
                found++;
                add(new StoredMessage(topic, subscriber.broker(), record));
            }
        }

        /** Starts the next part if one is needed. */
        private boolean isDone()
        {
            final boolean isPartRead = subscriber.nextOffset(topicId, range.queueId) >= partEnd;
            if (found >= count || !isPartRead)
            {
                return isPartRead || hasStart() && found >= count;
            }
            if (partStart > range.start)
            {
                beginPart(range.end - SCAN_FACTOR * (range.end - partStart), partStart);
                return false;
            }
            if (isFiltered() && range.isCut)
            {
                bounds.add("Only " + MAX_SCANNED + " messages of each queue were searched: " +
                    "choose another time or offset.");
            }
            return true;
        }

        private void beginPart(final long start, final long end)
        {
            partStart = Math.max(range.start, start);
            partEnd = end;
            subscriber.seek(topicId, range.queueId, partStart);
        }
    }

    // It is cut if the queue has further messages in the direction of the page.
    private record Range(int queueId, long start, long end, boolean isCut)
    {
    }

    private record Entry(long storeTimestampMs, String broker, long position, String json)
    {
    }
}
