package io.perigee.broker.counts;

import org.junit.jupiter.api.Test;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;

import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the counts of {@link FixedLoad} with those in the repository. */
class CountsTest
{
    private static final String FILE = "src/test/resources/counts.txt";
    private static final String WRITE_PROPERTY = "counts.write";
    private static final String HEAD =
        "# The work for 1,000 messages in the simulator. CountsTest compares it; see docs/internals/testing.md.\n";

    @Test
    void shouldDoExactlyTheRecordedWork() throws Exception
    {
        final String counted = text(count());
        if (Boolean.getBoolean(WRITE_PROPERTY))
        {
            Files.writeString(Path.of(FILE), counted);
            return;
        }

        final Map<String, String> recorded;
        try (InputStream in = CountsTest.class.getResourceAsStream("/counts.txt"))
        {
            recorded = cells(new String(in.readAllBytes(), StandardCharsets.UTF_8));
        }
        final Map<String, String> actual = cells(counted);
        final TreeSet<String> names = new TreeSet<>(recorded.keySet());
        names.addAll(actual.keySet());
        final List<String> changes = new ArrayList<>();
        for (final String name : names)
        {
            final String before = recorded.getOrDefault(name, "0");
            final String after = actual.getOrDefault(name, "0");
            if (!before.equals(after))
            {
                changes.add("  " + name + ": " + before + " -> " + after);
            }
        }

        assertTrue(changes.isEmpty(), "The work for 1,000 messages differs from core/" + FILE + ":\n" +
            String.join("\n", changes) + "\nIf that is meant, rewrite the file, and give the reason in the commit:\n" +
            "  mvn -q -pl core -am test -Dtest=CountsTest -Dsurefire.failIfNoSpecifiedTests=false -D" +
            WRITE_PROPERTY + "\n");
    }

    @SuppressWarnings("unchecked")
    private static Map<String, Map<String, Long>> count() throws Exception
    {
        final Class<?> load = new CountingClassLoader().loadClass(FixedLoad.class.getName());
        return ((Callable<Map<String, Map<String, Long>>>)load.getConstructor().newInstance()).call();
    }

    /** A column for each scenario, and a line for each count that is not always 0. */
    private static String text(final Map<String, Map<String, Long>> scenarios)
    {
        final TreeSet<String> names = new TreeSet<>();
        scenarios.values().forEach(
            (counts) -> counts.keySet().stream().filter((name) -> counts.get(name) > 0).forEach(names::add));

        final StringBuilder text = new StringBuilder(HEAD).append(line("count", List.copyOf(scenarios.keySet())));
        names.forEach((name) -> text.append(
            line(name, scenarios.values().stream().map((counts) -> counts.getOrDefault(name, 0L)).toList())));
        return text.toString();
    }

    private static String line(final String name, final List<?> cells)
    {
        final StringBuilder line = new StringBuilder(String.format(Locale.ROOT, "%-40s", name));
        cells.forEach((cell) -> line.append(String.format(Locale.ROOT, "  %10s", cell)));
        return line.append('\n').toString();
    }

    private static Map<String, String> cells(final String text)
    {
        final List<String[]> lines =
            text.lines().filter((line) -> !line.startsWith("#")).map((line) -> line.split(" {2,}")).toList();
        final Map<String, String> cells = new TreeMap<>();
        for (final String[] line : lines.subList(1, lines.size()))
        {
            for (int column = 1; column < line.length; column++)
            {
                cells.put(line[0] + ", " + lines.get(0)[column], line[column]);
            }
        }
        return cells;
    }
}
