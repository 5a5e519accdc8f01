package io.perigee.server.command;

import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Option;

import java.time.Duration;
import java.util.function.IntSupplier;

/**
 * Options of verbs that show rates, once or again and again.
 */
final class WatchOptions
{
    @Option(
        names = "--interval", paramLabel = "T", defaultValue = "1s", converter = DurationConverter.class,
        description = "Period of the rates, and of --watch. Default: ${DEFAULT-VALUE}.")
    private Duration interval = Duration.ofSeconds(1);

    @Option(names = "--watch", description = "Repeat this until interrupted.")
    private boolean isWatching;

    Duration interval()
    {
        return interval;
    }

    boolean isWatching()
    {
        return isWatching;
    }

    /** Waits for the interval if there is a next time; for verbs that do not wait to measure rates. */
    void pause(final Terminal terminal)
    {
        if (isWatching)
        {
            terminal.shutdownSignal().await(interval);
        }
    }

    /** Shows something as often as the user wants. Returns the exit code of the last time, or that of an interrupt. */
    int repeat(final Terminal terminal, final boolean isJson, final IntSupplier show)
    {
        int exitCode = show.getAsInt();
        while (isWatching && !terminal.shutdownSignal().isRequested() && !terminal.out().checkError())
        {
            if (!isJson)
            {
                terminal.out().println();
            }
            exitCode = show.getAsInt();
        }

        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED : exitCode;
    }
}
