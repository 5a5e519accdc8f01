package io.perigee.server.command.console;

import java.net.URLEncoder;
import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * An offset for some queues of a topic, which an answer gives to the page and the page sends back. Its text is short,
 * because it is a part of a URL: {@code b0:12.7,b1:.30} has queues 0 and 1 of b0, and queue 1 of b1.
 */
final class QueueMarks
{
    private final Map<String, SortedMap<Integer, Long>> offsets = new TreeMap<>();

    /** Empty without the parameter. */
    static QueueMarks of(final Query query, final String name)
    {
        final QueueMarks marks = new QueueMarks();
        for (final String ofBroker : query.has(name) ? query.text(name).split(",", -1) : new String[0])
        {
            final String[] parts = ofBroker.split(":", -1);
            if (2 != parts.length || !parts[1].matches("[\\d.]*\\d") || parts[1].matches(".*\\d{19}.*"))
            {
                throw Query.invalid("the parameter '" + name + "' is not from an earlier answer: start again");
            }
            final String broker = Query.decode(name, parts[0]);
            final String[] numbers = parts[1].split("\\.");
            IntStream.range(0, numbers.length).filter((id) -> !numbers[id].isEmpty())
                .forEach((id) -> marks.put(broker, id, Long.parseLong(numbers[id])));
        }
        return marks;
    }

    void put(final String broker, final int queueId, final long offset)
    {
        offsets.computeIfAbsent(broker, (name) -> new TreeMap<>()).put(queueId, offset);
    }

    Set<String> brokers()
    {
        return offsets.keySet();
    }

    /** By the id of the queue. */
    SortedMap<Integer, Long> at(final String broker)
    {
        return offsets.getOrDefault(broker, Collections.emptySortedMap());
    }

    @Override
    public String toString()
    {
        return offsets.keySet().stream().map((broker) -> URLEncoder.encode(broker, UTF_8) + ":" +
            IntStream.rangeClosed(0, at(broker).lastKey()).mapToObj((id) -> Objects.toString(at(broker).get(id), ""))
                .collect(Collectors.joining("."))).collect(Collectors.joining(","));
    }
}
