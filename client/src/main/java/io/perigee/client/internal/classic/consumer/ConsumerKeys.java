package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.internal.shared.KeyPatterns;
import io.perigee.common.message.MessageExt;
import io.perigee.protocol.watch.KeyPattern;
import io.perigee.protocol.watch.WatchList;
import io.perigee.protocol.watch.WatchedPattern;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * The watch list of a consumer in one topic, with which each of its subscribers starts. Belongs to the I/O thread once
 * the consumer runs.
 */
final class ConsumerKeys
{
    /** Added patterns that a broker has yet to apply. */
    final Set<String> awaited = new LinkedHashSet<>();
    /** Those whose values have arrived from all brokers, and for each queue the condition that they are consumed. */
    final Set<String> arrived = new LinkedHashSet<>();
    final List<BooleanSupplier> unconsumed = new ArrayList<>();
    /** Patterns that one broker has refused, and that the others still have. */
    final Map<String, PerigeeException> refusals = new LinkedHashMap<>();

    private final WatchList<WatchedPattern> list = new WatchList<>();

    ConsumerKeys(final String... patterns)
    {
        add(patterns);
    }

    String[] patterns()
    {
        return Stream.iterate(list.after(null), Objects::nonNull, list::after)
            .map(KeyPattern::toString).toArray(String[]::new);
    }

    /** Returns the patterns that were not on the list. */
    String[] watch(final String... patterns)
    {
        final String[] added = add(patterns);
        awaited.addAll(List.of(patterns));
        return added;
    }

    void unwatch(final String... patterns)
    {
        KeyPatterns.parse(patterns).forEach(list::remove);
        Stream.of(patterns).forEach(awaited::remove);
        Stream.of(patterns).forEach(arrived::remove);
    }

    boolean accepts(final MessageExt message)
    {
        final byte[] key = Objects.requireNonNullElse(message.getKeys(), "").getBytes(StandardCharsets.UTF_8);
        return WatchList.NEVER != list.since(new UnsafeBuffer(key), 0, key.length);
    }

    private String[] add(final String... patterns)
    {
        return KeyPatterns.parseAdded(patterns, list.size(), (pattern) -> null != list.get(pattern)).stream()
            .filter((pattern) -> list.add(new WatchedPattern(pattern, 1)))
            .map(KeyPattern::toString).toArray(String[]::new);
    }
}
