package io.perigee.perf.gate;

import io.perigee.perf.process.CoreSpeed;
import io.perigee.process.RunException;
import io.perigee.process.Shell;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The speed of one core over time. A thread on that core measures it while a run lasts.
 */
final class SpeedLog implements AutoCloseable
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(2);

    private final List<Point> points = new ArrayList<>();
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    private volatile boolean isClosed;

    private record Point(long timeMs, double speed)
    {
    }

    SpeedLog(final String core)
    {
        final Thread thread = new Thread(() -> run(core), "gate-core-speed");
        thread.setUncaughtExceptionHandler((ended, cause) -> end.completeExceptionally(cause));
        thread.setDaemon(true);
        thread.start();
    }

    /** The last core that this process may use, because the first one usually takes the interrupts. */
    static String lastCore()
    {
        return Shell.run(List.of("taskset", "-c", "-p", Long.toString(ProcessHandle.current().pid())))
            .strip().replaceFirst("(?s).*\\D", "");
    }

    /** The mean within some wall-clock times; that of the whole run if none of its timings lies there. */
    double mean(final long fromMs, final long toMs)
    {
        close();
        return points.stream().filter((point) -> fromMs <= point.timeMs && point.timeMs <= toMs)
            .mapToDouble(Point::speed).average()
            .orElseGet(() -> points.stream().mapToDouble(Point::speed).average().orElse(1));
    }

    @Override
    public void close()
    {
        isClosed = true;
        try
        {
            end.join();
        }
        catch (final CompletionException ex)
        {
            throw new RunException("the speed of the core cannot be measured: " + ex.getCause().getMessage(), ex);
        }
    }

    private void run(final String core)
    {
        final CoreSpeed speed = new CoreSpeed(System::nanoTime);
        try
        {
            final String threadId = Files.readSymbolicLink(Path.of("/proc/thread-self")).getFileName().toString();
            Shell.run(List.of("taskset", "-p", "-c", core, threadId));
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
        do
        {
            points.add(new Point(System.currentTimeMillis(), speed.measure()));
            LockSupport.parkNanos(PAUSE_NS);
        }
        while (!isClosed);
        end.complete(null);
    }
}
