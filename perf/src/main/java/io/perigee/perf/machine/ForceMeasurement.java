package io.perigee.perf.machine;

import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.StorageFile;
import io.perigee.perf.scenario.IdleStrategies;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.perf.scenario.LatencySummary;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import org.HdrHistogram.Histogram;
import org.agrona.BitUtil;
import org.agrona.IoUtil;
import org.agrona.concurrent.IdleStrategy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;

/**
 * Measures append and force into a file that was filled with zeros before, as segments are. It measures without a pause
 * between two forces, and at the rate of the load if that leaves time for pauses: a disk and a core answer later after
 * a pause.
 */
public final class ForceMeasurement
{
    private static final int FILE_LENGTH = 64 * 1024 * 1024;
    /** A file that is filled in larger writes gets large folios, and a force writes whole folios. */
    private static final int PAGE_LENGTH = 4096;
    private static final int WARMUP_FORCES = 200;
    private static final int MAX_FORCES = 20_000;
    private static final double NANOS_PER_MICRO = 1_000;
    /** A lower rate would give too few forces. */
    private static final long MAX_PERIOD_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long WAY_DURATION_NS = TimeUnit.SECONDS.toNanos(3);

    private final LoadSettings settings;
    private final byte[] record;
    private final ByteBuffer recordBuffer;
    /** The record and the rest of its first and last page. */
    private final ByteBuffer pages;

    public ForceMeasurement(final LoadSettings settings)
    {
        this.settings = settings;
        this.record = new byte[settings.get(LoadKey.FORCE_BYTES)];
        this.recordBuffer = ByteBuffer.allocateDirect(record.length);
        this.pages = ByteBuffer.allocateDirect(record.length + 3 * PAGE_LENGTH).alignedSlice(PAGE_LENGTH);
    }

    public LoadResult run()
    {
        final LoadResult result = new LoadResult(settings);
        result.json().put("bytes", record.length);
        final double bestMicros = measureWays(result, "best", "", 0);
        result.json().put("bestP50Us", bestMicros);
        final long periodNs = TimeUnit.SECONDS.toNanos(1) / Math.max(1, settings.get(LoadKey.RATE));
        if (periodNs >= 2 * bestMicros * NANOS_PER_MICRO && periodNs <= MAX_PERIOD_NS)
        {
            result.json().put("bestAtRateP50Us", measureWays(result, "bestAtRate", "AtRate", periodNs));
        }
        return result.judge();
    }

    /**
     * Measure all ways.
     *
     * @param result   to add to.
     * @param bestName key of the best way.
     * @param suffix   of the keys of all ways.
     * @param periodNs between two forces; 0 for no pause.
     * @return p50 of the best way in microseconds.
     */
    private double measureWays(
        final LoadResult result, final String bestName, final String suffix, final long periodNs)
    {
        double bestMicros = Double.MAX_VALUE;
        String best = "";
        for (final Way way : Way.values())
        {
            final LatencySummary summary = LatencySummary.of(measure(way, periodNs));
            result.json().set(way.label + suffix, summary.toJson());
            if (summary.micros("p50") < bestMicros)
            {
                bestMicros = summary.micros("p50");
                best = way.label;
            }
        }
        result.json().put(bestName, best);
        return bestMicros;
    }

    private Histogram measure(final Way way, final long periodNs)
    {
        final Path file = settings.get(LoadKey.DATA_DIRECTORY).resolve("force-" + way.label);
        try
        {
            fill(file);
            try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
                StorageFile pageFile = new FileStorageIo().openForPages(file))
            {
                final MappedByteBuffer mapping = channel.map(FileChannel.MapMode.READ_WRITE, 0, FILE_LENGTH);
                try
                {
                    for (int offset = 0; offset < FILE_LENGTH; offset += PAGE_LENGTH)
                    {
                        mapping.get(offset);
                    }
                    return measure(way, pageFile, channel, mapping, periodNs);
                }
                finally
                {
                    IoUtil.unmap(mapping);
                }
            }
            finally
            {
                Files.delete(file);
            }
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException(exception);
        }
    }

    private Histogram measure(
        final Way way,
        final StorageFile pageFile,
        final FileChannel channel,
        final MappedByteBuffer mapping,
        final long periodNs) throws IOException
    {
        final Histogram histogram = LatencyRecorder.newHistogram();
        final IdleStrategy idleStrategy = IdleStrategies.of(settings);
        final long endNs = System.nanoTime() + WAY_DURATION_NS;
        long nextNs = System.nanoTime();
        int offset = 0;
        for (int i = 0; i < WARMUP_FORCES + MAX_FORCES; i++)
        {
            idleStrategy.reset();
            long beginNs = System.nanoTime();
            for (; beginNs - nextNs < 0; beginNs = System.nanoTime())
            {
                idleStrategy.idle();
            }
            nextNs = beginNs + periodNs;
            if (beginNs - endNs >= 0)
            {
                break;
            }

            append(way, pageFile, channel, mapping, offset);
            final long tookNs = System.nanoTime() - beginNs;
            if (i >= WARMUP_FORCES)
            {
                histogram.recordValue(tookNs);
            }
            offset += record.length;
            if (offset + record.length > FILE_LENGTH)
            {
                offset = 0;
            }
        }
        return histogram;
    }

    private void append(
        final Way way,
        final StorageFile pageFile,
        final FileChannel channel,
        final MappedByteBuffer mapping,
        final int offset) throws IOException
    {
        switch (way)
        {
            case STORE_FORCE_RANGE ->
            {
                mapping.put(offset, record);
                mapping.force(offset, record.length);
            }
            case WRITE_PAGES ->
            {
                final int begin = offset & -PAGE_LENGTH;
                final int length = BitUtil.align(offset + record.length, PAGE_LENGTH) - begin;
                pageFile.write(begin, pages.limit(length).position(0));
                pageFile.force(begin, length);
            }
            case WRITE_FORCE_CHANNEL ->
            {
                recordBuffer.clear();
                channel.write(recordBuffer, offset);
                channel.force(false);
            }
        }
    }

    private static void fill(final Path file) throws IOException
    {
        final ByteBuffer zeros = ByteBuffer.allocateDirect(PAGE_LENGTH);
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE))
        {
            for (long offset = 0; offset < FILE_LENGTH; offset += PAGE_LENGTH)
            {
                zeros.clear();
                channel.write(zeros, offset);
            }
            channel.force(true);
        }
    }

    private enum Way
    {
        STORE_FORCE_RANGE("mappedStoreMappedForce"),
        /** As the flusher does: past the page cache where the file system allows it. */
        WRITE_PAGES("directWriteOfPagesForce"),
        WRITE_FORCE_CHANNEL("positionalWriteChannelForce");

        private final String label;

        Way(final String label)
        {
            this.label = label;
        }
    }
}
