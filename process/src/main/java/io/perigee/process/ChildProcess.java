package io.perigee.process;

import java.io.BufferedWriter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * A process that this one has started. Its standard input stays open as long as this process lives, and its output goes
 * to a file. The owner closes it; the end of this process kills the rest.
 * <p>
 * Processes that are measured together must share a session: Linux divides the cores between sessions first, which
 * delays messages by up to a quarter of a second.
 */
public class ChildProcess implements AutoCloseable
{
    private static final Set<ChildProcess> RUNNING = ConcurrentHashMap.newKeySet();
    /** Longer than {@link Shutdown} waits for the command. */
    private static final Duration OWNER_TIMEOUT = Duration.ofSeconds(11);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(15);
    private static final long EXIT_CHECK_MS = 500;
    private static final int TAIL_LINES = 20;

    private final Thread starter = Thread.currentThread();
    private final String name;
    private final Path output;
    private final Path errors;
    private final Process process;

    static
    {
        Runtime.getRuntime().addShutdownHook(new Thread(ChildProcess::killAll, "kill-children"));
    }

    /**
     * Start a process.
     *
     * @param name    for messages, such as {@code the broker}.
     * @param command with its arguments.
     * @param output  file for all that it prints.
     */
    public ChildProcess(final String name, final List<String> command, final Path output)
    {
        this(name, command, output, output);
    }

    /** Start a process whose standard error has a file of its own. */
    @SuppressWarnings("this-escape")
    public ChildProcess(final String name, final List<String> command, final Path output, final Path errors)
    {
        this.name = name;
        this.output = output;
        this.errors = errors;
        Shutdown.check();
        try
        {
            process = new ProcessBuilder(command).redirectErrorStream(output.equals(errors))
                .redirectOutput(output.toFile()).redirectError(errors.toFile()).start();
        }
        catch (final IOException exception)
        {
            throw new RunException(name + " cannot be started: " + exception.getMessage(), exception);
        }
        RUNNING.add(this);
    }

    /** The living processes that a thread has started. */
    public static List<ChildProcess> startedBy(final Thread thread)
    {
        return RUNNING.stream().filter((child) -> thread == child.starter && child.isAlive()).toList();
    }

    /** For a program that does not watch its standard input: kill it when this process ends, even by SIGKILL. */
    public ChildProcess guarded()
    {
        try
        {
            process.onExit().thenRun(new Guard(name, "kill -KILL $0", Long.toString(pid()))::dismiss);
            return this;
        }
        catch (final RunException exception)
        {
            kill();
            throw exception;
        }
    }

    public long pid()
    {
        return process.pid();
    }

    public boolean isAlive()
    {
        return process.isAlive();
    }

    /**
     * Wait for a line.
     *
     * @param prefix  of the line.
     * @param timeout after which the process has failed.
     */
    public void awaitLine(final String prefix, final Duration timeout)
    {
        await(() -> hasLine(prefix) || !isAlive(), timeout);
        if (!hasLine(prefix))
        {
            throw new RunException(name + " ended with " + process.exitValue() + " before it was ready" + tail());
        }
    }

    /**
     * Wait until it ends. This thread sleeps for long: each time it wakes it delays a process that is measured.
     *
     * @param timeout after which it has failed.
     * @return its exit code.
     */
    public int awaitExit(final Duration timeout)
    {
        return awaitExit(timeout, () -> {});
    }

    /** The same with something to do twice a second, and after the end. */
    public int awaitExit(final Duration timeout, final Runnable meanwhile)
    {
        await(() ->
        {
            final boolean hasEnded = hasEndedSoon();
            meanwhile.run();
            return hasEnded;
        }, timeout);
        return process.exitValue();
    }

    public void checkAlive()
    {
        if (!isAlive())
        {
            throw new RunException(name + " ended by itself with " + process.exitValue() + tail());
        }
    }

    public boolean hasLine(final String prefix)
    {
        return lines().stream().anyMatch((line) -> line.startsWith(prefix));
    }

    /** Lines that it has printed so far, without one that it is still writing. */
    public List<String> lines()
    {
        final boolean isWriting = isAlive();
        final String text = textOf(output);
        return (isWriting ? text.substring(0, text.lastIndexOf('\n') + 1) : text).lines().toList();
    }

    /** The text in the file of its standard error. */
    public String errors()
    {
        return textOf(errors);
    }

    /** The last lines of {@link #errors()}, to be added to a message; empty if it has printed nothing. */
    public String tail()
    {
        final List<String> lines = errors().lines().toList();
        return lines.isEmpty() ? "" : "; it printed:" + System.lineSeparator() +
            String.join(System.lineSeparator(), lines.subList(Math.max(0, lines.size() - TAIL_LINES), lines.size()));
    }

    /** Write a line to its standard input; has no effect after its end. */
    public void send(final String line)
    {
        try
        {
            final BufferedWriter input = process.outputWriter();
            input.write(line);
            input.newLine();
            input.flush();
        }
        catch (final IOException ignored)
        {
            // Whether it is alive is checked elsewhere.
        }
    }

    /** End its standard input. */
    public void closeInput() throws IOException
    {
        process.outputWriter().close();
    }

    /** Stop it without a signal that it could handle, or continue it. */
    public void suspend(final boolean isSuspended)
    {
        Shell.run(List.of("kill", isSuspended ? "-STOP" : "-CONT", Long.toString(pid())));
    }

    /** End it as a power button would, and wait until it is gone. */
    public void kill()
    {
        process.destroyForcibly();
        Deadline.after(CLOSE_TIMEOUT).await(() -> !isAlive());
        RUNNING.remove(this);
    }

    /** Ask it to end, and wait until it has. */
    public void terminate()
    {
        process.destroy();
        Deadline.after(CLOSE_TIMEOUT).await(() -> !isAlive());
    }

    /** Ask it to end, and kill it if it does not. */
    @Override
    public void close()
    {
        terminate();
        kill();
    }

    /** Wait for a condition; without it in time, this process has failed. */
    public void await(final BooleanSupplier condition, final Duration timeout)
    {
        final boolean isOver = Deadline.after(timeout).await(() -> condition.getAsBoolean() || Shutdown.isRequested());
        Shutdown.check();
        if (!isOver)
        {
            throw new RunException(name + " was not finished after " + timeout.toSeconds() + " s" + tail());
        }
    }

    private boolean hasEndedSoon()
    {
        try
        {
            return process.waitFor(EXIT_CHECK_MS, TimeUnit.MILLISECONDS);
        }
        catch (final InterruptedException ignored)
        {
            Thread.currentThread().interrupt();
            return !isAlive();
        }
    }

    /** Decoded leniently, because the output of a user's command can hold any bytes. */
    private static String textOf(final Path file)
    {
        try
        {
            return new String(Files.readAllBytes(file), StandardCharsets.UTF_8);
        }
        catch (final IOException ignored)
        {
            return "";
        }
    }

    private static void killAll()
    {
        Deadline.after(OWNER_TIMEOUT).await(RUNNING::isEmpty);
        RUNNING.forEach((child) -> child.process.destroyForcibly());
    }
}
