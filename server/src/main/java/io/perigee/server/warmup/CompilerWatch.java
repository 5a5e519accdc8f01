package io.perigee.server.warmup;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the compilers of the JVM still have much work.
 */
final class CompilerWatch
{
    /** The JVM counts the time of a compilation only at its end, and one can take a large part of this. */
    private static final long INTERVAL_MS = 1_000;
    private static final long IDLE_DIVISOR = 8;

    /** Null in a JVM that only interprets. */
    private final CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    private long startNs = System.nanoTime();
    private long compiledMs;
    private boolean areBusy = null != compilers && compilers.isCompilationTimeMonitoringSupported();
    private final boolean isKnown = areBusy;

    /** As of the last complete interval. Call it often. */
    boolean areBusy()
    {
        final long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        if (isKnown && elapsedMs >= INTERVAL_MS)
        {
            final long totalMs = compilers.getTotalCompilationTime();
            areBusy = totalMs - compiledMs > elapsedMs / IDLE_DIVISOR;
            compiledMs = totalMs;
            startNs = System.nanoTime();
        }

        return areBusy;
    }
}
