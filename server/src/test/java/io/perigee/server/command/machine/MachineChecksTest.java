package io.perigee.server.command.machine;

import io.perigee.broker.config.BrokerContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.host.CpuTimes;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.machine.Finding.Result;
import org.junit.jupiter.api.Test;

import java.time.Duration;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MachineChecksTest
{
    private static final long MIB = 1024 * 1024;
    private final PerigeeServerContext context = new PerigeeServerContext();
    private final MachineChecks checks = new MachineChecks(context);

    @Test
    void shouldCompareCoresWithSpinningThreads()
    {
        assertEquals(Result.WARNING, checks.cores(1).result());
        assertEquals(Result.OK, checks.cores(2).result());

        context.set(BrokerContext.IDLE_STRATEGY, IdleStrategyKind.SPIN);
        assertEquals("3 threads would spin on 3 cores", checks.cores(3).text());
        assertEquals(Result.FAILED, checks.cores(3).result());
        assertEquals(Result.OK, checks.cores(4).result());
        context.set(BrokerContext.THREADING, ThreadingMode.DEDICATED);
        assertEquals(Result.FAILED, checks.cores(8).result());
        assertEquals(Result.OK, checks.cores(10).result());
    }

    @Test
    void shouldCompareLimitsWithNeeds()
    {
        assertEquals(Result.FAILED, checks.sharedMemory(47 * MIB).result());
        assertEquals(Result.WARNING, checks.sharedMemory(64 * MIB).result());
        assertEquals(Result.OK, checks.sharedMemory(1024 * MIB).result());

        assertEquals("sysctl -w net.core.rmem_max=2097152",
            MachineChecks.socketBuffer("rmem_max", 212_992, 2_097_152).fix());
        assertEquals(Result.OK, MachineChecks.socketBuffer("rmem_max", 2_097_152, 2_097_152).result());

        assertEquals("1024 open files are enough for any log and 132 clients", checks.openFiles(1_024).text());
        assertEquals(Result.FAILED, checks.openFiles(128).result());
        assertEquals(Result.WARNING, checks.openFiles(1_024).result());
        assertEquals(Result.OK, checks.openFiles(20_000).result());

        assertEquals(Result.WARNING, MachineChecks.scheduler(2, true).result());
        assertEquals(Result.OK, MachineChecks.scheduler(2, false).result());
        assertEquals(Result.OK, MachineChecks.scheduler(8, true).result());
    }

    @Test
    void shouldCompareTheHeapWithTheMemoryLimit()
    {
        assertEquals(
            new Finding("container", Result.FAILED, "a broker's heap of 2 GiB does not fit the memory limit of 1 GiB",
            "raise the limit to 2.5 GiB, or lower -Xmx"), MachineChecks.memoryLimit(1024 * MIB, 2048 * MIB));
        assertEquals(Result.FAILED, MachineChecks.memoryLimit(1024 * MIB, 1024 * MIB).result());
        assertEquals(Result.WARNING, MachineChecks.memoryLimit(512 * MIB, 256 * MIB).result());
        assertEquals(Result.OK, MachineChecks.memoryLimit(1536 * MIB, 1024 * MIB).result());
        assertEquals(Result.OK, MachineChecks.memoryLimit(0, 1024 * MIB).result());
        assertEquals(Result.OK, MachineChecks.memoryLimit(512 * MIB, 0).result());
    }

    @Test
    void shouldJudgeForces()
    {
        assertEquals(Result.OK, DiskChecks.force(Duration.ofMillis(1).toNanos(), true, true).result());
        assertEquals(Result.WARNING, DiskChecks.force(Duration.ofMillis(1).toNanos(), false, true).result());
        assertEquals(Result.OK, DiskChecks.force(Duration.ofMillis(1).toNanos(), false, false).result());
        final Finding slow = DiskChecks.force(Duration.ofMillis(8).toNanos(), true, true);
        assertEquals("8.00 ms to write and force a page, with direct I/O", slow.text());
        assertTrue(slow.fix().contains("--flush async"), slow.fix());
    }

    @Test
    void shouldWarnOfStolenAndThrottledTime()
    {
        final CpuTimes unknown = new CpuTimes(Double.NaN, Double.NaN, Double.NaN, Double.NaN);
        for (final CpuTimes times : new CpuTimes[]{unknown, new CpuTimes(99, 1, 4, 0)})
        {
            assertEquals(Result.OK, MachineChecks.stolenTime(times).result());
            assertEquals(Result.OK, MachineChecks.throttledTime(times).result());
        }

        final CpuTimes bad = new CpuTimes(85, 15, 2, 1.5);
        assertEquals(Result.WARNING, MachineChecks.stolenTime(bad).result());
        assertEquals(Result.WARNING, MachineChecks.throttledTime(bad).result());
        assertEquals(
            "a CPU quota of 2.00 cores has paused this cgroup for 1.500 s", MachineChecks.throttledTime(bad).text());
        assertEquals(Result.WARNING, MachineChecks.throttledTime(new CpuTimes(1, 0, 0.5, 0)).result());
    }
}
