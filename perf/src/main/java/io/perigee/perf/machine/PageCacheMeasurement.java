package io.perigee.perf.machine;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.DELETE_ON_CLOSE;
import static java.nio.file.StandardOpenOption.WRITE;

/**
 * How fast a new file gets page cache, without a force. It bounds a log that is written without direct I/O.
 */
public final class PageCacheMeasurement
{
    private static final int WRITE_LENGTH = 64 * 1024;
    private static final long MAX_DURATION_NS = TimeUnit.SECONDS.toNanos(4);
    private static final long MAX_LENGTH = 4L * 1024 * 1024 * 1024;
    private static final double BYTES_PER_MB = 1_000_000;

    private final LoadSettings settings;

    public PageCacheMeasurement(final LoadSettings settings)
    {
        this.settings = settings;
    }

    public LoadResult run()
    {
        final ByteBuffer zeros = ByteBuffer.allocateDirect(WRITE_LENGTH);
        final long durationNs = Math.min(MAX_DURATION_NS, settings.get(LoadKey.DURATION_NS));
        final long maxLength = Math.min(MAX_LENGTH, settings.get(LoadKey.DATA_DIRECTORY).toFile().getUsableSpace() / 2);
        final long startNs = System.nanoTime();
        long length = 0;
        long elapsedNs;
        final Path file = settings.get(LoadKey.DATA_DIRECTORY).resolve("page-cache");
        try (FileChannel channel = FileChannel.open(file, CREATE_NEW, WRITE, DELETE_ON_CLOSE))
        {
            do
            {
                length += channel.write(zeros.clear());
                elapsedNs = System.nanoTime() - startNs;
            }
            while (length < maxLength && elapsedNs < durationNs);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException(exception);
        }

        final double bytesPerSecond = (double)length * TimeUnit.SECONDS.toNanos(1) / elapsedNs;
        final LoadResult result = new LoadResult(settings);
        result.json().put("recordBytes", settings.get(LoadKey.FORCE_BYTES));
        result.json().put("megabytesPerSecond", Math.round(bytesPerSecond / BYTES_PER_MB));
        return result.throughput(bytesPerSecond / settings.get(LoadKey.FORCE_BYTES)).judge();
    }
}
