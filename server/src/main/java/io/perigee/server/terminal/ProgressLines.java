package io.perigee.server.terminal;

import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Prints the progress of a long operation on standard error, every two seconds.
 */
public final class ProgressLines
{
    private static final long INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);

    private final Terminal terminal;
    private long nextNs = System.nanoTime() + INTERVAL_NS;

    public ProgressLines(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    public void printIfDue(final Supplier<String> line)
    {
        final long nowNs = System.nanoTime();
        if (nowNs - nextNs >= 0)
        {
            nextNs = nowNs + INTERVAL_NS;
            terminal.err().println(line.get());
        }
    }
}
