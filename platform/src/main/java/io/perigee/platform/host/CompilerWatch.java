package io.perigee.platform.host;

import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.util.concurrent.TimeUnit;

/**
 * Finds out whether the compilers of the JVM still have work. Belongs to one thread.
 */
public final class CompilerWatch
{
    private static final long INTERVAL_MS = 500;
    /** The JVM counts the time of a compilation only at its end, so one quiet interval can hide a long one. */
    private static final int QUIET_INTERVALS = 3;
    private static final long QUIET_DIVISOR = 16;

    /** Null in a JVM that only interprets. */
    private final CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
    private final boolean isKnown = null != compilers && compilers.isCompilationTimeMonitoringSupported();
    private long startNs = System.nanoTime();
    private long compiledMs = isKnown ? compilers.getTotalCompilationTime() : 0;
    private int quietCount;

    /** As of the last complete interval. Call it often. */
    public boolean areBusy()
    {
        final long elapsedMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
        if (isKnown && elapsedMs >= INTERVAL_MS)
        {
            final long totalMs = compilers.getTotalCompilationTime();
            quietCount = totalMs - compiledMs > elapsedMs / QUIET_DIVISOR ? 0 : quietCount + 1;
            compiledMs = totalMs;
            startNs = System.nanoTime();
        }

        return isKnown && quietCount < QUIET_INTERVALS;
    }
}
