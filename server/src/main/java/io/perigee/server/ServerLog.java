package io.perigee.server;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Failures;
import io.perigee.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.errors.DistinctErrorLog;
import org.agrona.concurrent.errors.ErrorLogReader;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Writes {@code DATA/logs/server.log}: version and settings at the start, errors, and a line at the end. Each distinct
 * error is recorded once with a count. Only the agent of the log writes the file, so that no other thread waits for it.
 * A full file is renamed to {@code server.log.1}, and the next one starts with the same first line.
 */
final class ServerLog implements ErrorHandler
{
    static final String FILE_NAME = "server.log";
    static final long MAX_FILE_LENGTH = 16L * 1024 * 1024;
    private static final String OLD_SUFFIX = ".1";
    private static final int MAX_EARLY_LINES = 100;
    private static final int ERROR_BUFFER_LENGTH = 256 * 1024;
    private static final long SCAN_INTERVAL_MS = TimeUnit.SECONDS.toMillis(1);
    private static final long REPEAT_INTERVAL_MS = TimeUnit.MINUTES.toMillis(1);

    private record Written(int count, long atMs)
    {
    }

    private final UnsafeBuffer errorBuffer = new UnsafeBuffer(ByteBuffer.allocateDirect(ERROR_BUFFER_LENGTH));
    private final Map<Long, Written> written = new HashMap<>();
    private final String fileName;
    private final EpochClock epochClock;
    private final DistinctErrorLog errors;
    /** Lines from before the file is open. */
    private final List<String> earlyLines = new ArrayList<>();
    /** Null if the log is not written to a file. */
    private Path dataDirectory;
    private String firstLine;
    private Writer writer;
    private long nextScanMs;
    private volatile Throwable lastError;

    ServerLog(final EpochClock epochClock)
    {
        this(epochClock, FILE_NAME);
    }

    /** Another file of the same directory. */
    ServerLog(final EpochClock epochClock, final String fileName)
    {
        this.fileName = fileName;
        this.epochClock = epochClock;
        this.errors = new DistinctErrorLog(errorBuffer, epochClock);
    }

    @Override
    public void onError(final Throwable throwable)
    {
        lastError = throwable;
        errors.record(throwable);
    }

    /** Opens the file. Closing the result writes the remaining errors. */
    synchronized AutoCloseable open(final Path dataDirectory, final String firstLine)
    {
        this.dataDirectory = dataDirectory;
        this.firstLine = firstLine;
        try
        {
            return open(openFile(), firstLine);
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Writes to something else. Closing the result writes the remaining errors. */
    synchronized AutoCloseable open(final Writer target, final String firstLine)
    {
        writer = target;
        line(firstLine);
        earlyLines.forEach(this::line);

        return this::close;
    }

    synchronized void line(final String text)
    {
        if (null == writer && earlyLines.size() < MAX_EARLY_LINES)
        {
            earlyLines.add(text);
        }
        if (null != writer)
        {
            rotate();
            write(text);
        }
    }

    /** The last error, if it has this code and a sentence of its own; otherwise null. */
    TransportException lastError(final ErrorCode code)
    {
        return lastError instanceof TransportException error && code == error.code() ? error : null;
    }

    /** The last error, as the end of a sentence. */
    String lastErrorInBrackets()
    {
        final Throwable error = lastError;
        return null == error ? "" : " (" + Failures.firstLine(String.valueOf(error.getMessage())) + ")";
    }

    Agent agent()
    {
        return new Agent()
        {
            @Override
            public int doWork()
            {
                return scan(epochClock.time());
            }

            @Override
            public String roleName()
            {
                return "perigee-log";
            }
        };
    }

    private void write(final String text)
    {
        try
        {
            writer.write(Instant.ofEpochMilli(epochClock.time()) + " " + text + System.lineSeparator());
            writer.flush();
        }
        catch (final IOException ignore)
        {
            // The disk is full or failed. The broker detects that, too, and reports it.
            lastError = ignore;
        }
    }

    /** Starts a new file if the current one is full, or was removed. */
    private void rotate()
    {
        if (null != dataDirectory && (isFull() || !Files.exists(file())))
        {
            try
            {
                final Writer previous = writer;
                writer = openFile();
                CloseHelper.quietClose(previous);
                write("continued: " + firstLine);
            }
            catch (final IOException | CommandException ignore)
            {
                // The line goes to the old file, and the next line tries again.
            }
        }
    }

    private Writer openFile() throws IOException
    {
        final Path file = file();
        if (isFull())
        {
            Files.move(file, file.resolveSibling(fileName + OLD_SUFFIX), StandardCopyOption.REPLACE_EXISTING);
        }
        DataDirectory.createLog(dataDirectory, file);
        return Files.newBufferedWriter(file, StandardOpenOption.APPEND);
    }

    private boolean isFull()
    {
        return file().toFile().length() >= MAX_FILE_LENGTH;
    }

    private Path file()
    {
        return DataDirectory.logs(dataDirectory).resolve(fileName);
    }

    private int scan(final long nowMs)
    {
        if (nowMs < nextScanMs)
        {
            return 0;
        }

        nextScanMs = nowMs + SCAN_INTERVAL_MS;
        return ErrorLogReader.hasErrors(errorBuffer) ? writeErrors(nowMs, REPEAT_INTERVAL_MS) : 0;
    }

    private int writeErrors(final long nowMs, final long repeatIntervalMs)
    {
        return ErrorLogReader.read(errorBuffer, (count, firstMs, lastMs, text) ->
        {
            final long key = 31L * firstMs + text.hashCode();
            final Written before = written.get(key);
            if (null == before)
            {
                line("error " + text.stripTrailing());
                written.put(key, new Written(count, nowMs));
            }
            else if (count != before.count && nowMs - before.atMs >= repeatIntervalMs)
            {
                line("error again, " + (count - before.count) + " times since " + Instant.ofEpochMilli(before.atMs) +
                    ": " + Failures.firstLine(text));
                written.put(key, new Written(count, nowMs));
            }
        });
    }

    private synchronized void close() throws IOException
    {
        writeErrors(epochClock.time(), 0);
        line("stopped");
        writer.close();
        writer = null;
    }
}
