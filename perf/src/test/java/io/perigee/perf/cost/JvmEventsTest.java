package io.perigee.perf.cost;

import io.perigee.process.JavaCommand;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JvmEventsTest
{
    private static final String LOG = """
        [90ns]   11       4       a.B::early (7 bytes)
        [100ns]   12       3       a.B::first (7 bytes)
        [110ns]   13 %     4       a.B::loop @ 4 (70 bytes)
        [120ns]   13 %     4       a.B::loop @ 4 (70 bytes)   made not entrant: uncommon trap
        [130ns]   14   !   4       a.B::second (7 bytes)
        [140ns]    4       1       a.B::trivial (4 bytes)
        [150ns] Safepoint "SerialGCCollect", Time since last: 5 ns, At safepoint: 900 ns, Total: 1000 ns, Threads: 3
        """;

    /** Compiles a loop, collects, and prints its process id. */
    static final class Child
    {
        private Child()
        {
        }

        public static void main(final String[] args)
        {
            long sum = 0;
            for (int i = 0; i < 1_000_000; i++)
            {
                sum += Integer.toString(i).hashCode();
            }
            System.gc();
            System.out.println(0 == sum ? 0 : ProcessHandle.current().pid());
        }
    }

    @Test
    void shouldCountOnlyNewCompilationsOfTheSecondCompilerAtTheMeasuredTimes()
    {
        assertEquals(new JvmEvents(2, 1000), JvmEvents.parse(LOG, (timeNs) -> timeNs >= 100));
    }

    @Test
    void shouldCountNoMoreInALogThatIsCutAnywhere()
    {
        final SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 1000; i++)
        {
            final int start = random.nextInt(LOG.length());
            final String part = LOG.substring(start, random.nextInt(start, LOG.length() + 1));
            final JvmEvents events = JvmEvents.parse(part, (timeNs) -> true);
            assertTrue(events.compilations() <= 3 && events.pausedNs() <= 1000, part);
        }
    }

    @Test
    void shouldReadTheLogOfARealJvm(@TempDir final Path parent) throws Exception
    {
        final Path directory = Files.createDirectory(parent.resolve("a b,c"));
        final long startNs = System.nanoTime();
        final long pid = Long.parseLong(Shell.run(JavaCommand.of(System.getProperty("java.class.path"),
            List.of(JvmEvents.flag(directory), "-Xbatch"), Child.class.getName(), List.of())).strip());

        final JvmEvents events = JvmEvents.read(directory, List.of(pid), (timeNs) -> timeNs >= startNs);
        assertTrue(events.compilations() > 0 && events.pausedNs() > 0, events::toString);
        assertNull(JvmEvents.read(directory, List.of(pid + 1), (timeNs) -> true));
    }
}
