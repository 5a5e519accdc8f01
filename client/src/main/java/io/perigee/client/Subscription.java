package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.TagFilter;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.client.internal.shared.Pace;
import io.perigee.client.internal.shared.Period;
import io.perigee.common.message.MessageConst;
import io.perigee.protocol.ErrorCode;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Selects the messages of a {@link Subscriber}: topics, and for each of them queues, filters and a start. Methods
 * that follow a {@link #topic(String)} apply to that topic. A subscription with an end reads a <i>period</i>.
 * <pre>{@code
 * new Subscription().topic("orders").queue(0).fromEarliest()
 * new Subscription().group("billing").topic("orders").tags("new", "changed").topic("refunds").fromLatest()
 * new Subscription().topic("ticks").topic("orders").inLogOrder().fromTime(open).untilTime(open.plusSeconds(60))
 * }</pre>
 */
public final class Subscription implements Cloneable
{
    /** Start of the name of a group's retry topic, which has the messages that the group gets again. */
    public static final String RETRY_TOPIC_PREFIX = MessageConst.RETRY_TOPIC_PREFIX;

    private static final int CONFLATION_CREDIT_BYTES = 4 * 1024;

    private final List<TopicFilter> topics = new ArrayList<>();
    private String group = "";
    private String broker = "";
    private boolean commitsDelivered;
    private boolean returnsCredit;
    private boolean tracksMinOffsets;
    /** Null leaves the choice to the broker. */
    private Boolean directRead;
    /**
     * Whether compressed bodies are decompressed for the handler. Null if the application has not chosen.
     */
    private Boolean decompress;
    /** Null leaves the choice to the listener and the client's setting. */
    private Set<Gap> skippedGaps;
    private Function<String, HeldKeys> heldKeys;
    private boolean isInLogOrder;
    private Bookmark bookmark;
    private Period period = Period.OPEN;
    /** Null for no pauses. */
    private Supplier<Pace> pace;
    private WindowMapper windowMapper;
    private int creditBytes;
    private SubscriptionListener listener = SubscriptionListener.NONE;
    private GroupAssignment assignment;

    /**
     * Read a topic: all its queues, unless {@link #queue(int)} names some, from the earliest message.
     *
     * @param name of the topic.
     * @return this.
     */
    public Subscription topic(final String name)
    {
        for (final TopicFilter topic : topics)
        {
            if (topic.name().equals(name))
            {
                throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "topic '" + name + "' is named twice");
            }
        }
        topics.add(new TopicFilter(NameChecks.checkTopic(name)));
        return this;
    }

    /**
     * Read this queue of the topic that was named last; can be called several times.
     *
     * @param queueId within the topic.
     * @return this.
     */
    public Subscription queue(final int queueId)
    {
        last().queue(queueId);
        return this;
    }

    /**
     * Read all queues of the topic that was named last; that is the default.
     *
     * @return this.
     */
    public Subscription allQueues()
    {
        last().allQueues();
        return this;
    }

    /**
     * Start at the first stored message, unless the group has committed an offset; that is the default.
     *
     * @return this.
     */
    public Subscription fromEarliest()
    {
        last().startAt(TopicFilter.EARLIEST, null);
        return this;
    }

    /**
     * Start at the first message that is stored after the subscriber has connected, unless its consumer group has
     * committed an offset. For a group, the start is the moment when its first member first connects. The brokers store
     * that moment. If a member connects to further brokers later, it passes the moment on to them, provided that its
     * subscribers share one {@link #assignment(GroupAssignment) assignment}.
     *
     * @return this.
     */
    public Subscription fromLatest()
    {
        last().startAt(TopicFilter.LATEST, null);
        return this;
    }

    /**
     * Start with new messages like {@link #fromLatest()}, but treat all messages as new that were stored since a time
     * that the application supplies. Those messages are delivered even if the subscriber begins to read their queue
     * only later.
     *
     * @param sinceMs supplies the time since which the application expects messages, in milliseconds since the epoch; 0
     *                while it expects none yet.
     * @return this.
     */
    public Subscription fromLatest(final LongSupplier sinceMs)
    {
        last().startAt(TopicFilter.LATEST, sinceMs);
        return this;
    }

    /**
     * Start at this offset in all queues of the topic, whatever the group has committed.
     *
     * @param queueOffset 0 or more.
     * @return this.
     */
    public Subscription fromOffset(final long queueOffset)
    {
        last().startAt(checkOffset(queueOffset), null);
        return this;
    }

    /**
     * Start at the first message that was stored at a time or later, unless the group has committed an offset.
     *
     * @param timestampMs in milliseconds since the epoch.
     * @return this.
     */
    public Subscription fromTime(final long timestampMs)
    {
        return fromTime(Instant.ofEpochMilli(timestampMs));
    }

    /**
     * Start at the first message that was stored at a time or later, unless the group has committed an offset. A group
     * starts at the whole millisecond. In log order, and with an end, the time also applies to the topics that have no
     * start of their own.
     * <p>
     * If retention may have removed such messages, a subscriber in log order or with an end stops with
     * PERIOD_INCOMPLETE. Any other one reports that to {@link SubscriptionListener#onOffsetMoved}.
     *
     * @return this.
     */
    public Subscription fromTime(final Instant time)
    {
        last().startAtTime(Period.nanos(time));
        return this;
    }

    /**
     * End before the first message that was stored at a time or later, in all topics. The subscriber waits for a time
     * in the future.
     *
     * @return this.
     * @see Subscriber#isAtEnd()
     */
    public Subscription untilTime(final Instant time)
    {
        period = new Period(Period.End.TIME, Period.nanos(time), null);
        return this;
    }

    /**
     * End after the messages that are stored when the subscriber first connects, in all topics. A topic that starts
     * {@linkplain #fromLastValues() with its last values} ends after them.
     *
     * @return this.
     */
    public Subscription untilLatest()
    {
        period = new Period(Period.End.LATEST, 0, null);
        return this;
    }

    /**
     * End before this offset in each selected queue of the topic that was named last. The subscriber waits for a queue
     * that is shorter. Each other topic needs such an end too.
     *
     * @param queueOffset 0 or more.
     * @return this.
     */
    public Subscription untilOffset(final long queueOffset)
    {
        last().endOffset(checkOffset(queueOffset));
        period = new Period(Period.End.OFFSET, 0, null);
        return this;
    }

    /**
     * Read {@linkplain #inLogOrder() in log order}, and end after the message of a bookmark.
     *
     * @param end from {@link Subscriber#bookmark()} of any subscriber at this broker.
     * @return this.
     */
    public Subscription until(final Bookmark end)
    {
        period = new Period(Period.End.BOOKMARK, 0, Objects.requireNonNull(end, "the bookmark is null"));
        return inLogOrder();
    }

    /**
     * Read {@linkplain #inLogOrder() in log order}, and deliver the messages with the spacing of their store times. The
     * first one is due at once. A poll hands out only messages that are due; see {@link Subscriber#dueInNs()}.
     *
     * @param factor 1 for the stored spacing, 10 for a tenth of it, or infinity for no pauses.
     * @return this.
     */
    public Subscription speed(final double factor)
    {
        if (Double.isNaN(factor) || factor <= 0)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "the speed is more than 0, not " + factor);
        }

        return pace(() -> new Pace(factor));
    }

    /**
     * The same with a pace that subscribers can share.
     *
     * @return this.
     */
    @Internal
    public Subscription pace(final Supplier<Pace> ofSubscriber)
    {
        pace = ofSubscriber;
        return inLogOrder();
    }

    /** Null if the messages are delivered without pauses. */
    @Internal
    public Supplier<Pace> pace()
    {
        return pace;
    }

    /** The end of the subscription. */
    @Internal
    public Period period()
    {
        return period;
    }

    /**
     * Deliver the messages of all subscribed topics and queues in one sequence, in the order in which they are stored
     * in the broker's log. That order is the same for every subscriber and every replay. The subscriber never skips a
     * message: if it cannot continue without a gap, every further poll throws a {@link PerigeeException}.
     * <p>
     * It starts once all topics exist: {@linkplain #from(Bookmark) at a bookmark}, at the end of the log if any topic
     * has {@link #fromLatest()}, and otherwise at the start of each topic. Queues, tags and a fixed watch list can be
     * selected; groups, SQL filters and last values are refused. Topics at several brokers need
     * {@link #broker(String)}.
     *
     * @return this.
     */
    public Subscription inLogOrder()
    {
        isInLogOrder = true;
        return this;
    }

    /**
     * Read all topics {@linkplain #inLogOrder() in the order of the broker's log}, and resume after a bookmark, which
     * is a reading position that was saved earlier. This overrides any other start position.
     *
     * @param start from {@link Subscriber#bookmark()}; null for none.
     * @return this.
     */
    public Subscription from(final Bookmark start)
    {
        bookmark = start;
        return inLogOrder();
    }

    /**
     * Whether the topics are read in the order of the log.
     */
    public boolean isInLogOrder()
    {
        return isInLogOrder;
    }

    /** The saved position in the broker's log after which reading resumes; null if none was set. */
    public Bookmark bookmark()
    {
        return bookmark;
    }

    /**
     * Start each queue with a snapshot, which consists of the newest stored message of each key, and then deliver every
     * later message, without a gap or a duplicate. The topic must
     * {@linkplain Admin#keepLastValues keep the last message of each key}. This overrides any other start position, and
     * the committed offsets of the group. A message with an empty body means that its key was deleted.
     *
     * @return this.
     * @see SubscriptionListener#onSnapshotStart
     * @see Subscriber#isSnapshotComplete()
     */
    public Subscription fromLastValues()
    {
        last().fromLastValues();
        return this;
    }

    /**
     * Start with the newest stored message of each key, like {@link #fromLastValues()}, and conflate later updates: a
     * subscriber that falls behind gets only the newest message of each changed key, instead of the whole backlog. The
     * messages of one key arrive in order; those of different keys may not. At most 4 KiB of records are in flight from
     * the broker, and less if the subscriber is slow.
     *
     * @return this.
     */
    public Subscription conflate()
    {
        return conflate(CONFLATION_CREDIT_BYTES);
    }

    /**
     * Deliver only the newest message of each changed key to a slow subscriber, like {@link #conflate()}, with a given
     * limit for the bytes in flight from the broker. A higher limit gives more throughput when the network latency is
     * high. A message that is already in flight can no longer be replaced by a newer one, so the limit is lowered
     * automatically while messages wait for a slow subscriber.
     *
     * @param creditBytes the largest number of bytes that the broker may have in flight to the subscriber, for all
     *                    queues of the topic together; 1 or more. Regardless of this limit, each queue may have one
     *                    record in flight.
     * @return this.
     */
    public Subscription conflate(final int creditBytes)
    {
        if (creditBytes < 1)
        {
            throw new PerigeeException(
                ErrorCode.CONFIGURATION_INVALID, "the credit of conflation is at least 1 byte, not " + creditBytes);
        }
        last().conflate(creditBytes);
        return this;
    }

    /**
     * Read only messages whose key matches one of these patterns; the broker does the filtering. The patterns form the
     * topic's watch list, which {@link Subscriber#watch} can extend later unless the subscriber belongs to a consumer
     * group or reads in log order. A message must also pass any tag or SQL filter.
     *
     * @param patterns to add, or none for an empty list. Each is a whole key such as {@code fx.EURUSD}, a prefix that
     *                 ends at a dot such as {@code eq.XNAS.>}, or {@code >} for all messages. A {@code *} stands for
     *                 one part, as in {@code fx.*.USD}, or for the rest of the last part, as in {@code fx.EUR*}.
     * @return this.
     * @throws PerigeeException if a pattern is malformed, or the list would have more than 200,000.
     */
    public Subscription keys(final String... patterns)
    {
        last().addKeys(patterns);
        return this;
    }

    /**
     * Read only messages with one of these tags, as {@link TagFilter} compares them. The broker selects them.
     *
     * @param tags the tags to read. Each may also be a RocketMQ-style expression: {@code A || B}, or {@code *} for all
     *             messages. An empty string selects the messages that have no tag.
     * @return this.
     */
    public Subscription tags(final String... tags)
    {
        for (final String tag : tags)
        {
            last().tagExpression(tag);
        }
        return this;
    }

    /**
     * Read only messages whose properties meet an SQL condition, such as {@code region = 'EU' AND qty > 100}. The
     * broker validates and evaluates the condition. If it is invalid, the subscriber does not connect, and reports an
     * error that points to the faulty part. {@link Subscriber#nextOffset} advances past the messages that are filtered
     * out; with {@link #commitsDelivered(boolean)}, so does the group's committed offset. A topic with an SQL filter is
     * never read directly from the broker's memory-mapped log.
     *
     * @param condition of at most 16 KiB; it replaces an earlier one, and applies together with tags.
     * @return this.
     */
    public Subscription sql(final String condition)
    {
        last().sql(condition);
        return this;
    }

    /**
     * Read as a member of a consumer group: start at its committed offsets, and commit new ones. The members share the
     * queues of the broker; each queue has one reader at a time.
     *
     * @param name of the group.
     * @return this.
     */
    public Subscription group(final String name)
    {
        group = NameChecks.checkGroup(name);
        return this;
    }

    /**
     * Also read the messages that members of the group have {@linkplain Subscriber#sendBack sent back} for a retry. The
     * group must be set first. Their topic is {@code %RETRY%GROUP}; the property {@code RETRY_TOPIC} has the topic that
     * they were sent to.
     *
     * @return this.
     */
    public Subscription retries()
    {
        topic(RETRY_TOPIC_PREFIX + group);
        last().optional();
        return this;
    }

    /**
     * Read at this broker. Otherwise the subscriber reads at one of the brokers of the first topic, and stays there.
     *
     * @param name of the broker.
     * @return this.
     */
    public Subscription broker(final String name)
    {
        broker = name;
        return this;
    }

    /**
     * Commit the offset of every message after the handler has returned. Otherwise only
     * {@link Subscriber#commit(int, int, long)} commits; that is the default.
     *
     * @param commitsDelivered true to commit what was delivered.
     * @return this.
     */
    public Subscription commitsDelivered(final boolean commitsDelivered)
    {
        this.commitsDelivered = commitsDelivered;
        return this;
    }

    /**
     * Set when a delivered message stops counting against the flow control limit (the credit), so that the broker may
     * send more bytes. By default this happens as soon as the handler returns. If this option is on, it happens only
     * when the application calls {@link Subscriber#returnCredit(int, int, int)}, so the limit also bounds the messages
     * that the application still holds.
     *
     * @param returnsCredit true if the broker may send more bytes only after the application has called
     *                      {@code Subscriber.returnCredit} for earlier messages.
     * @return this.
     */
    public Subscription returnsCredit(final boolean returnsCredit)
    {
        this.returnsCredit = returnsCredit;
        return this;
    }

    /**
     * Set whether {@link Subscriber#minOffset(int, int)} is kept current. That takes a query for each queue at the
     * start of each session, and then once per {@link ClientContext#ROUTE_INTERVAL}. It is off by default.
     *
     * @return this.
     */
    public Subscription tracksMinOffsets(final boolean tracksMinOffsets)
    {
        this.tracksMinOffsets = tracksMinOffsets;
        return this;
    }

    /**
     * Set whether the subscriber reads new messages directly from the broker's memory-mapped log. This works only if
     * the process runs on the broker's host, as the same operating system user. Otherwise, and while the subscriber is
     * lagging, the broker sends the messages as usual: see {@link Subscriber#directReadState()}.
     * <p>
     * By default a subscriber in shared memory reads directly while it takes a large share of a busy log. With true it
     * does so whatever its share is, also for topics with tags or a watch list. With false it never maps the log.
     *
     * @return this.
     */
    public Subscription directRead(final boolean directRead)
    {
        this.directRead = directRead;
        return this;
    }

    /**
     * Whether the subscriber asks to read messages directly from the broker's memory-mapped log whenever that is
     * possible. False by default, when the broker decides.
     */
    public boolean directRead()
    {
        return Boolean.TRUE.equals(directRead);
    }

    /** Whether the subscriber may map the broker's log: true unless {@link #directRead(boolean)} forbids it. */
    @Internal
    public boolean allowsDirectRead()
    {
        return !Boolean.FALSE.equals(directRead);
    }

    /**
     * Set whether compressed bodies are decompressed before the handler gets them. Decompression allocates memory.
     * <p>
     * The default is on. With {@link #returnsCredit(boolean)} a poll throws at a compressed body unless it is off.
     * <p>
     * A poll throws MESSAGE_UNDECODABLE if a compression library is missing. A body that cannot be decompressed is a
     * failed input for a processor; other readers log a warning, and get the body as it is stored.
     *
     * @return this.
     */
    public Subscription decompress(final boolean isOn)
    {
        decompress = isOn;
        return this;
    }

    /**
     * Whether compressed bodies are decompressed: the value set by {@link #decompress}, or the given default if none
     * was set.
     */
    @Internal
    public boolean decompressesOr(final boolean byDefault)
    {
        return null == decompress ? byDefault : decompress;
    }

    /**
     * Replace the way in which the broker's log is memory-mapped for {@linkplain #directRead(boolean) direct read}.
     * Simulations use this to avoid the file system.
     *
     * @return this.
     */
    @Internal
    public Subscription windowMapper(final WindowMapper windowMapper)
    {
        this.windowMapper = windowMapper;
        return this;
    }

    /**
     * The substitute that simulation tests use for memory-mapping the broker's log when the subscriber
     * {@linkplain #directRead(boolean) reads that log directly}; null if the real log file is mapped.
     */
    @Internal
    public WindowMapper windowMapper()
    {
        return windowMapper;
    }

    /**
     * Set an assignment that divides the queues of all brokers together among the members of the group. Without one,
     * the queues of each broker are divided separately.
     *
     * @param assignment of this member, shared by its subscribers at all brokers.
     * @return this.
     */
    public Subscription assignment(final GroupAssignment assignment)
    {
        this.assignment = assignment;
        return this;
    }

    /**
     * Set whether a queue continues after messages that cannot be delivered: damaged ones, those that retention has
     * removed, and unread ones that a restore or the deletion of the topic has taken.
     * <p>
     * By default the queue waits, and {@link Subscriber#fault()} has the reason. The other queues continue. The wait
     * ends with a repair, a seek, a reset of the group, or {@code perigee groups skip}. A subscriber does not wait if
     * its listener overrides the method of that event; a processor does. Log order never skips.
     *
     * @param skipsGaps true to continue, false to wait; both override the listener and {@link ClientContext#GAPS}.
     * @return this.
     */
    public Subscription skipGaps(final boolean skipsGaps)
    {
        return skipGaps(skipsGaps ? Set.of(Gap.values()) : Set.of());
    }

    /**
     * Continue after these kinds of gaps, and wait at the others.
     *
     * @return this.
     */
    @Internal
    public Subscription skipGaps(final Set<Gap> gaps)
    {
        skippedGaps = gaps;
        return this;
    }

    /** The kinds of gaps after which a queue continues; null if none were set. */
    @Internal
    public Set<Gap> skippedGaps()
    {
        return skippedGaps;
    }

    /**
     * Track the keys of last values beyond the life of one subscriber, whatever the listener overrides.
     *
     * @param ofTopic returns null if the application discards its values at the start of a snapshot.
     * @return this.
     */
    @Internal
    public Subscription heldKeys(final Function<String, HeldKeys> ofTopic)
    {
        heldKeys = ofTopic;
        return this;
    }

    /** The keys that the application holds, by topic; null if none were set. */
    @Internal
    public Function<String, HeldKeys> heldKeys()
    {
        return heldKeys;
    }

    /**
     * Set the listener for events besides messages.
     *
     * @return this.
     */
    public Subscription listener(final SubscriptionListener listener)
    {
        this.listener = listener;
        return this;
    }

    /**
     * Set the flow control limit of this subscription: how many bytes of each queue the broker may have in flight to
     * the subscriber. It overrides the client's setting.
     *
     * @param bytes 0 for the client's setting.
     * @return this.
     */
    public Subscription creditBytes(final int bytes)
    {
        creditBytes = bytes;
        return this;
    }

    /**
     * The flow control limit: how many bytes of each queue the broker may have in flight to the subscriber; 0 if the
     * client's setting applies.
     */
    public int creditBytes()
    {
        return creditBytes;
    }

    /**
     * The selected topics.
     */
    @Internal
    public List<TopicFilter> topics()
    {
        return topics;
    }

    /**
     * Name of the group, empty for none.
     */
    public String group()
    {
        return group;
    }

    /**
     * The assignment that divides the queues of all brokers together among the group's members; null if the queues of
     * each broker are divided separately.
     */
    public GroupAssignment assignment()
    {
        return assignment;
    }

    /**
     * Name of the broker, empty for any.
     */
    public String broker()
    {
        return broker;
    }

    /**
     * Whether the subscriber is a member of a group.
     */
    public boolean hasGroup()
    {
        return !group.isEmpty();
    }

    /**
     * Whether the offset is committed after every message.
     */
    public boolean commitsDelivered()
    {
        return commitsDelivered;
    }

    /**
     * Whether the application must call {@link Subscriber#returnCredit(int, int, int)} for its messages before the
     * broker sends more.
     */
    public boolean returnsCredit()
    {
        return returnsCredit;
    }

    /**
     * Whether {@link Subscriber#minOffset(int, int)} is kept current.
     */
    public boolean tracksMinOffsets()
    {
        return tracksMinOffsets;
    }

    /**
     * The listener for events besides messages.
     */
    public SubscriptionListener listener()
    {
        return listener;
    }

    /**
     * A canonical text of what this subscription reads. It is equal for subscriptions with equal topics, queues, tag
     * hashes, SQL filters and key patterns, in any order.
     */
    String selection()
    {
        return topics.stream()
            .sorted(Comparator.comparing(TopicFilter::name))
            .map((topic) -> topic.name() + sorted(Arrays.stream(topic.queueIds()).asLongStream().toArray()) +
                sorted(topic.tagHashes()) + topic.sql() + topic.keySelection())
            .collect(Collectors.joining(" "));
    }

    /**
     * A canonical text of the subscribed tags. It is equal for subscriptions with the same tags for the same topics, in
     * any order.
     */
    String tagSelection()
    {
        return topics.stream()
            .flatMap((topic) -> topic.tags().stream().map((tag) -> topic.name() + ' ' + tag.length() + ' ' + tag))
            .sorted()
            .collect(Collectors.joining());
    }

    private static String sorted(final long[] numbers)
    {
        return Arrays.toString(Arrays.stream(numbers).sorted().toArray());
    }

    void check()
    {
        if (returnsCredit() && decompressesOr(false))
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
                "credit counts stored bytes: remove decompress(true) or returnsCredit(true)");
        }
        last();
        if (topics.stream().anyMatch((topic) -> topic.readsLastValues() && !topic.sql().isEmpty()))
        {
            throw new PerigeeException(
                ErrorCode.CONFIGURATION_INVALID, "last values cannot be selected by SQL: select them by tag or key");
        }
        if (commitsDelivered && !hasGroup())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "commitsDelivered needs a group");
        }
        if (isInLogOrder || period.hasEnd())
        {
            topics.stream().filter((topic) -> topic.hasOwnStart() && TopicFilter.BY_TIME == topic.startOffset())
                .min(Comparator.comparingLong(TopicFilter::startNs))
                .ifPresent((timed) -> topics.forEach((topic) -> topic.followStart(timed)));
        }
        period.check(topics, bookmark);
    }

    /** Create a shallow copy of this subscription, which shares the topic filters with the original. */
    @Internal
    public Subscription copy()
    {
        try
        {
            return (Subscription)clone();
        }
        catch (final CloneNotSupportedException ex)
        {
            throw new IllegalStateException(ex);
        }
    }

    private static long checkOffset(final long queueOffset)
    {
        if (queueOffset < 0)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "offset " + queueOffset + " is negative");
        }

        return queueOffset;
    }

    private TopicFilter last()
    {
        if (topics.isEmpty())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "name a topic first: topic(NAME)");
        }
        return topics.get(topics.size() - 1);
    }
}
