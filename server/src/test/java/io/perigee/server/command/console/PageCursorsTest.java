package io.perigee.server.command.console;

import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;

import java.net.URLEncoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PageCursorsTest
{
    private static final List<String> BROKERS = List.of("a", "b:1,2", "zürich %.");

    @Test
    void shouldPageThroughEachRowOnceWhereverBrokersStop()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            final Random random = new Random(seed);
            final List<TimeCursor> all = IntStream.range(0, random.nextInt(60)).mapToObj((position) ->
                new TimeCursor(random.nextInt(5) - 2, BROKERS.get(random.nextInt(3)), position)).sorted().toList();
            final List<TimeCursor> seen = new ArrayList<>();
            for (TimeCursor after = TimeCursor.before(-2); null != after;)
            {
                final TimeCursor start = TimeCursor.of(query("after", after), 0);
                final TreeMap<TimeCursor, TimeCursor> rows = new TreeMap<>();
                final List<TimeCursor> stops = new ArrayList<>();
                for (final String broker : BROKERS)
                {
                    final List<TimeCursor> rest =
                        all.stream().filter((it) -> broker.equals(it.broker()) && it.compareTo(start) > 0).toList();
                    final int count = 1 + random.nextInt(8);
                    rest.stream().limit(count).forEach((row) -> rows.put(row, row));
                    stops.addAll(rest.size() > count ? List.of(rest.get(count - 1)) : List.of());
                }
                final TimeCursor.Page<TimeCursor> page = start.page(rows, stops, 1 + random.nextInt(10));
                seen.addAll(page.rows());
                after = page.next();
            }
            assertEquals(all, seen, "seed " + seed);
        }
    }

    @Test
    void shouldLeaveAMillisecondInWhichABrokerMakesNoProgress()
    {
        final TimeCursor after = new TimeCursor(7, "a", 64);
        assertEquals(new TimeCursor.Page<>(List.of(), TimeCursor.before(8), true),
            after.page(new TreeMap<>(), List.of(after), 10));
    }

    @Test
    void shouldReadItsOwnMarksAndRefuseOthersWithASentence()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 2_000; i++)
        {
            final QueueMarks marks = new QueueMarks();
            IntStream.range(0, random.nextInt(8)).forEach((n) -> marks.put(
                BROKERS.get(random.nextInt(3)), random.nextInt(70), random.nextLong(1L << random.nextInt(59))));
            final QueueMarks read = QueueMarks.of(query("older", marks), "older");
            BROKERS.forEach((broker) -> assertEquals(marks.at(broker), read.at(broker)));

            final StringBuilder damaged = new StringBuilder(marks.toString());
            damaged.insert(random.nextInt(damaged.length() + 1), ":,.%-x9".charAt(random.nextInt(7)));
            try
            {
                QueueMarks.of(query("older", damaged), "older");
            }
            catch (final CommandException ex)
            {
                assertTrue(ex.getMessage().startsWith("the parameter 'older'"), ex.getMessage());
            }
        }
    }

    private static Query query(final String name, final Object value)
    {
        return new Query(name + "=" + URLEncoder.encode(value.toString(), UTF_8));
    }
}
