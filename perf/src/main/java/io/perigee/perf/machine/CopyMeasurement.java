package io.perigee.perf.machine;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import org.agrona.BufferUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Measures copies within memory, between two buffers that are larger than the caches.
 */
public final class CopyMeasurement
{
    private static final int BUFFER_LENGTH = 64 * 1024 * 1024;
    private static final int ROUNDS = 5;
    private static final int ALIGNMENT = 64;

    private final LoadSettings settings;

    public CopyMeasurement(final LoadSettings settings)
    {
        this.settings = settings;
    }

    public LoadResult run()
    {
        final UnsafeBuffer from = new UnsafeBuffer(BufferUtil.allocateDirectAligned(BUFFER_LENGTH, ALIGNMENT));
        final UnsafeBuffer to = new UnsafeBuffer(BufferUtil.allocateDirectAligned(BUFFER_LENGTH, ALIGNMENT));
        from.setMemory(0, BUFFER_LENGTH, (byte)1);
        to.setMemory(0, BUFFER_LENGTH, (byte)2);

        final int length = settings.get(LoadKey.SIZE_BYTES);
        final int stride = (length + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
        final int count = BUFFER_LENGTH / stride;
        long bestNs = Long.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++)
        {
            final long beginNs = System.nanoTime();
            for (int i = 0; i < count; i++)
            {
                to.putBytes(i * stride, from, i * stride, length);
            }
            bestNs = Math.min(bestNs, System.nanoTime() - beginNs);
        }

        final LoadResult result = new LoadResult(settings);
        result.json().put("bytes", length);
        result.json().put("nanosPerCopy", Math.round(10.0 * bestNs / count) / 10.0);
        return result.throughput((double)count * TimeUnit.SECONDS.toNanos(1) / bestNs).judge();
    }
}
