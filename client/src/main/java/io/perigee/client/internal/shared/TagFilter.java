package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2ObjectHashMap;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Selects messages by their tag, without allocation. Different tags can have the same hash, so it compares the property
 * {@code TAGS}; the hash alone decides only for a message whose publisher has set nothing else. Any thread.
 */
public final class TagFilter
{
    /** The expression that selects all messages. */
    public static final String ALL = "*";
    /** Between the tags of an expression. */
    public static final String OR = "||";

    private static final byte[][] NO_TAGS = {};

    private final Long2ObjectHashMap<byte[][]> tagsByHash = new Long2ObjectHashMap<>();
    private final boolean acceptsAll;
    private final boolean acceptsUntagged;

    /**
     * @param tags to accept; none for all messages. The empty tag stands for messages without one.
     */
    public TagFilter(final Collection<String> tags)
    {
        acceptsAll = tags.isEmpty();
        acceptsUntagged = tags.contains("");
        for (final String tag : tags)
        {
            final byte[][] others = tagsByHash.getOrDefault(tag.hashCode(), NO_TAGS);
            final byte[][] ofHash = Arrays.copyOf(others, others.length + 1);
            ofHash[others.length] = tag.getBytes(StandardCharsets.UTF_8);
            tagsByHash.put(tag.hashCode(), ofHash);
        }
    }

    /** The filter that {@code Subscription.tags} applies for the same arguments. */
    public static TagFilter ofExpressions(final Collection<String> expressions)
    {
        final List<Set<String>> named = expressions.stream().map(TagFilter::parse).toList();
        return new TagFilter(named.contains(Set.of()) ? Set.of() : named.stream().flatMap(Set::stream).toList());
    }

    /** One tag, several that are separated by {@link #OR}, or none for {@link #ALL}. */
    static Set<String> parse(final String expression)
    {
        if (ALL.equals(expression.trim()))
        {
            return Set.of();
        }

        final Set<String> named = expression.contains(OR) ? split(expression) : Set.of(expression);
        if (named.isEmpty())
        {
            throw new PerigeeException(
                ErrorCode.CONFIGURATION_INVALID, "the expression '" + expression + "' has no tag: write A || B, or *");
        }
        return named;
    }

    /** The tags of an expression such as {@code A || B}. */
    public static Set<String> split(final String expression)
    {
        return Stream.of(expression.split(Pattern.quote(OR))).map(String::trim).filter((tag) -> !tag.isEmpty())
            .collect(Collectors.toCollection(LinkedHashSet::new));
    }

    /** The distinct hashes of the tags, in rising order; none for all messages. */
    public long[] hashes()
    {
        return tagsByHash.keySet().stream().mapToLong(Long::longValue).sorted().toArray();
    }

    public boolean acceptsAll()
    {
        return acceptsAll;
    }

    /** Whether a message has one of the tags. */
    public boolean accepts(final RecordView message)
    {
        return acceptsAll || hasTag(message);
    }

    private boolean hasTag(final RecordView message)
    {
        final byte[][] candidates = tagsByHash.get(message.tagHash());
        if (null == candidates)
        {
            return false;
        }
        final DirectBuffer buffer = message.buffer();
        final int offset = TagProperty.find(buffer, message.propertiesOffset(), message.propertiesLength());
        if (PropertiesCodec.NOT_FOUND == offset)
        {
            return 0 != message.tagHash() || acceptsUntagged;
        }

        final int length = PropertiesCodec.valueLength(buffer, offset);
        for (final byte[] tag : candidates)
        {
            if (tag.length == length && isAt(buffer, offset, tag))
            {
                return true;
            }
        }

        return false;
    }

    private static boolean isAt(final DirectBuffer buffer, final int offset, final byte[] tag)
    {
        for (int i = 0; i < tag.length; i++)
        {
            if (buffer.getByte(offset + i) != tag[i])
            {
                return false;
            }
        }

        return true;
    }
}
