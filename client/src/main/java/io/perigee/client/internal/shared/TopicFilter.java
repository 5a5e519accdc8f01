package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import io.perigee.protocol.watch.KeyPattern;
import org.agrona.collections.IntArrayList;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The part of a topic that a {@link Subscription} selects.
 */
public final class TopicFilter
{
    /** Start at the first message that is stored. */
    public static final long EARLIEST = -1;
    /** Start at the next message. */
    public static final long LATEST = -2;
    /** Start at the first message that was stored at {@link #startTimestampMs()} or later. */
    public static final long BY_TIME = -3;

    private static final int MAX_DESCRIPTION_LENGTH = 150;

    private final String name;
    private final IntArrayList queueIds = new IntArrayList();
    private final Set<String> tags = new LinkedHashSet<>();
    private final Set<KeyPattern> keys = new LinkedHashSet<>();
    private boolean hasKeys;
    private String sql = "";
    private BooleanSupplier isRefusedAlone = () -> false;
    private long startOffset = EARLIEST;
    private LongSupplier startTimestampMs;
    private long startNs;
    /** By queue id; null if all queues have one start. */
    private long[] startOffsets;
    private boolean hasOwnStart;
    private long endOffset = -1;
    private Predicate<RecordView> condition;
    private boolean hasAllTags;
    private boolean isOptional;
    private boolean readsLastValues;
    private int conflationCreditBytes;

    public TopicFilter(final String name)
    {
        this.name = name;
    }

    /**
     * Name of the topic.
     */
    public String name()
    {
        return name;
    }

    /**
     * Whether all queues are selected.
     */
    public boolean hasAllQueues()
    {
        return queueIds.isEmpty();
    }

    public boolean hasQueue(final int queueId)
    {
        return queueIds.isEmpty() || queueIds.containsInt(queueId);
    }

    /**
     * The selected queues, empty for all.
     */
    public int[] queueIds()
    {
        return queueIds.toIntArray();
    }

    /**
     * Hashes of the selected tags, empty for all.
     */
    public long[] tagHashes()
    {
        return tags.stream().mapToLong(String::hashCode).distinct().toArray();
    }

    /**
     * The selected tags, empty for all.
     */
    public Set<String> tags()
    {
        return Collections.unmodifiableSet(tags);
    }

    /**
     * The condition on the properties, empty for none.
     */
    public String sql()
    {
        return sql;
    }

    /**
     * Whether a refusal of the SQL filter now refuses only the queues of this topic, and not the whole subscription.
     */
    public boolean isRefusedAlone()
    {
        return isRefusedAlone.getAsBoolean();
    }

    public void isRefusedAlone(final BooleanSupplier condition)
    {
        isRefusedAlone = condition;
    }

    /**
     * Where to start in a queue that is new to the subscriber and its group: an offset, or one of the constants.
     */
    public long startOffset()
    {
        return readsLastValues ? 0 : startOffset;
    }

    /**
     * Store time of the first message to read, in milliseconds since the epoch; 0 if the start has no time.
     */
    public long startTimestampMs()
    {
        return hasStartTimestamp() ? startTimestampMs.getAsLong() : 0;
    }

    /**
     * Whether the application names the time of the start, now or later.
     */
    public boolean hasStartTimestamp()
    {
        return null != startTimestampMs;
    }

    /**
     * Whether the other topics are read while the broker does not have this one.
     */
    public boolean isOptional()
    {
        return isOptional;
    }

    /**
     * Whether each queue starts with a snapshot, in the place of any other start.
     */
    public boolean readsLastValues()
    {
        return readsLastValues;
    }

    /**
     * Credit of all its queues together; 0 without conflation.
     */
    public int conflationCreditBytes()
    {
        return conflationCreditBytes;
    }

    public void fromLastValues()
    {
        readsLastValues = true;
    }

    public void conflate(final int creditBytes)
    {
        readsLastValues = true;
        conflationCreditBytes = creditBytes;
    }

    public void optional()
    {
        isOptional = true;
    }

    public void queue(final int queueId)
    {
        if (!queueIds.containsInt(queueId))
        {
            queueIds.addInt(queueId);
        }
    }

    /** Select the same messages as another filter, whatever its start is. */
    public void selectLike(final TopicFilter other)
    {
        queueIds.addAll(other.queueIds);
        tags.addAll(other.tags);
        keys.addAll(other.keys);
        hasKeys = other.hasKeys;
        sql = other.sql;
        isOptional = other.isOptional;
    }

    public void allQueues()
    {
        queueIds.clear();
    }

    public void tag(final String tag)
    {
        if (!hasAllTags)
        {
            tags.add(Objects.requireNonNull(tag));
        }
    }

    /** Also select a tag, several that are separated by {@code ||}, or with {@code *} all messages. */
    public void tagExpression(final String expression)
    {
        final Set<String> named = TagFilter.parse(expression);
        if (named.isEmpty())
        {
            hasAllTags = true;
            tags.clear();
        }
        named.forEach(this::tag);
    }

    /** Whether only the messages of {@link #keys()} are selected, which may be none. */
    public boolean hasKeys()
    {
        return hasKeys;
    }

    /** The watch list with which a subscriber starts. */
    public Set<KeyPattern> keys()
    {
        return Collections.unmodifiableSet(keys);
    }

    public void addKeys(final String... patterns)
    {
        keys.addAll(KeyPatterns.parseAdded(patterns, keys.size(), keys::contains));
        hasKeys = true;
    }

    /** Equal for equal watch lists, in any order; empty without one. */
    public String keySelection()
    {
        return hasKeys ? keys.stream().map((key) -> key.lengthBytes() + " " + key).sorted().toList().toString() : "";
    }

    public void sql(final String condition)
    {
        sql = checkSql(condition);
    }

    /** Check what needs no parser, and return the condition. */
    public static String checkSql(final String condition)
    {
        if (null == condition || condition.isBlank())
        {
            throw new PerigeeException(ErrorCode.FILTER_INVALID, "it is empty");
        }

        final int length = condition.getBytes(StandardCharsets.UTF_8).length;
        if (length > FilterLimits.MAX_LENGTH_BYTES)
        {
            throw new PerigeeException(ErrorCode.FILTER_TOO_COMPLEX,
                "it may have " + FilterLimits.MAX_LENGTH_BYTES + " bytes, and has " + length);
        }
        return condition;
    }

    public void startAt(final long newStartOffset, final LongSupplier newStartTimestampMs)
    {
        startOffset = newStartOffset;
        startTimestampMs = newStartTimestampMs;
        startNs = 0;
        startOffsets = null;
        hasOwnStart = true;
    }

    public void startAtTime(final long timeNs)
    {
        startAt(BY_TIME, () -> TimeUnit.NANOSECONDS.toMillis(timeNs));
        startNs = timeNs;
    }

    /** @param offsets by queue id. Further queues start at their earliest message. */
    public void startAtOffsets(final long... offsets)
    {
        startAt(EARLIEST, null);
        startOffsets = offsets.clone();
    }

    /** Start at the time of another topic, unless the application has chosen a start for this one. */
    public void followStart(final TopicFilter other)
    {
        if (!hasOwnStart)
        {
            startAtTime(other.startNs);
            hasOwnStart = false;
        }
    }

    public boolean hasOwnStart()
    {
        return hasOwnStart;
    }

    /** As {@link #startOffset()}, for one queue. */
    public long startOffset(final int queueId)
    {
        return hasStartOffsets() && queueId < startOffsets.length ? startOffsets[queueId] : startOffset();
    }

    /** Whether its queues start at different offsets. */
    public boolean hasStartOffsets()
    {
        return null != startOffsets && !readsLastValues;
    }

    /** The time of a start {@link #BY_TIME}, in nanoseconds since the epoch; otherwise 0. */
    public long startNs()
    {
        return startNs;
    }

    /** Of the first message after the end in each queue; negative without such an end. */
    public long endOffset()
    {
        return endOffset;
    }

    public void endOffset(final long queueOffset)
    {
        endOffset = queueOffset;
    }

    /** A further filter, which only log order applies; null for none. */
    public Predicate<RecordView> condition()
    {
        return condition;
    }

    public void condition(final Predicate<RecordView> test)
    {
        condition = test;
    }

    /** The topics that the application has named, each with what it selects, such as {@code orders (tags a, b)}. */
    public static String describe(final List<TopicFilter> topics)
    {
        final String text = topics.stream().filter((topic) -> !topic.isOptional).map(TopicFilter::describe)
            .collect(Collectors.joining("; "));
        return text.length() <= MAX_DESCRIPTION_LENGTH ? text : text.substring(0, MAX_DESCRIPTION_LENGTH - 3) + "...";
    }

    private String describe()
    {
        final String parts = Stream.of(part("queues", queueIds), part("tags", tags()), part("keys", keys), sql)
            .filter((part) -> !part.isEmpty()).collect(Collectors.joining("; "));
        return parts.isEmpty() ? name : name + " (" + parts + ")";
    }

    private static String part(final String kind, final Collection<?> values)
    {
        return values.isEmpty() ? "" : values.stream().limit(MAX_DESCRIPTION_LENGTH).map(Object::toString)
            .collect(Collectors.joining(", ", kind + " ", ""));
    }
}
