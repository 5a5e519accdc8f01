package io.perigee.faultlab.experiment;

import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.PerfCommand;
import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.JavaCommand;
import io.perigee.process.Shutdown;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Interrupts a real process in the middle of a run, which then tries to start another process.
 */
@Timeout(60)
class ShutdownTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(40);

    @TempDir
    private Path directory;

    @Test
    void shouldNotCountAnInterruptedRun() throws Exception
    {
        final String text = textWhenEnded("run 1 waits");
        assertTrue(text.contains("interrupted: 1 passed, 0 failed"), text);
        assertFalse(text.contains("FAILED"), text);
        assertTrue(text.contains("cleaned up"), text);
        assertFalse(Files.exists(directory.resolve(Interrupted.STARTED)), "a process without an owner");
        assertTrue(Files.readString(directory.resolve("toy.progress")).contains("left=1"), text);
    }

    @Test
    void shouldEndSilentlyBeforeTheFirstRun() throws Exception
    {
        final String text = textWhenEnded(Interrupted.PREPARATION_WAITS);
        assertFalse(text.contains("Exception"), text);
        assertTrue(text.contains("interrupted: 0 passed, 0 failed"), text);
        assertTrue(text.contains("cleaned up"), text);
    }

    private String textWhenEnded(final String waiting)
    {
        try (ChildProcess command = new ChildProcess("the command",
            JavaCommand.of(List.of(), Interrupted.class.getName(), List.of(directory.toString(), waiting)),
            directory.resolve("output")))
        {
            command.awaitLine(waiting, TIMEOUT);
            command.terminate();
            assertFalse(command.isAlive());
            return command.errors();
        }
    }

    /** The interrupted command: its second run waits for the signal. */
    @Command(name = "toy")
    static final class Interrupted extends ExperimentCommand implements Experiment
    {
        private static final String STARTED = "started";
        private static final String PREPARATION_WAITS = "preparation waits";

        private final Path directory;
        private final String waiting;

        private Interrupted(final Path directory, final String waiting)
        {
            this.directory = directory;
            this.waiting = waiting;
        }

        public static void main(final String[] args)
        {
            final Path directory = Path.of(args[0]);
            PerfCommand.runAndExit(new CommandLine(new Interrupted(directory, args[1])), "--state", args[0]);
        }

        @Override
        protected long count()
        {
            return 3;
        }

        @Override
        protected Experiment prepare(final long seed)
        {
            if (PREPARATION_WAITS.equals(waiting))
            {
                await();
            }
            return this;
        }

        @Override
        public void run(final ExperimentRun run)
        {
            if (0 == run.number())
            {
                return;
            }
            await();
            final BrokerSettings settings = new BrokerSettings(directory.resolve("data"))
                .prefix(List.of("sh", "-c", "touch " + directory.resolve(STARTED), "sh"));
            new BrokerProcess(settings, directory.resolve("work"), List.of()).close();
        }

        @Override
        public void close()
        {
            System.out.println("cleaned up");
        }

        private void await()
        {
            System.out.println(waiting);
            Deadline.after(TIMEOUT).await(Shutdown::isRequested);
        }
    }
}
