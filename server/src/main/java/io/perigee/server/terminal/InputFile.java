package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Opens the files that a user names. Such a file can be a pipe or a device, which can block without end.
 */
public final class InputFile
{
    private static final Duration OPEN_TIMEOUT = Duration.ofSeconds(2);

    /**
     * A call that can block.
     *
     * @param <T> its result.
     */
    public interface Access<T>
    {
        T run() throws IOException;
    }

    private InputFile()
    {
    }

    /** @throws CommandException if the file cannot be read, or is a pipe without a writer. */
    public static InputStream open(final Path file)
    {
        return open(file, () -> within(file, OPEN_TIMEOUT, () -> Files.newInputStream(file),
            "no program writes to this pipe; start the writer first"));
    }

    /** Open a stream of messages, which can start at any time: a pipe is awaited, with a notice. */
    public static InputStream openStream(final Path file, final PrintStream err)
    {
        return open(file, () ->
        {
            final CompletableFuture<Void> notice = CompletableFuture.runAsync(
                () -> err.println("waiting for a program to write to " + file),
                CompletableFuture.delayedExecutor(OPEN_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS));
            try
            {
                return Files.newInputStream(file);
            }
            finally
            {
                notice.cancel(false);
            }
        });
    }

    /**
     * Access a file, with a timeout if it is a pipe or a device. Java cannot interrupt such a call, so a daemon thread
     * stays blocked after a timeout.
     *
     * @param reason message of the exception after a timeout.
     */
    public static <T> T within(final Path file, final Duration timeout, final Access<T> access, final String reason)
        throws IOException
    {
        if (!Files.readAttributes(file, BasicFileAttributes.class).isOther())
        {
            return access.run();
        }

        final FutureTask<T> task = new FutureTask<>(access::run);
        final Thread thread = new Thread(task, "perigee-input");
        thread.setDaemon(true);
        thread.start();
        try
        {
            return task.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        }
        catch (final TimeoutException ex)
        {
            throw new IOException(reason, ex);
        }
        catch (final ExecutionException ex)
        {
            throw ex.getCause() instanceof IOException cause ? cause : new IOException(ex.getCause());
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw new CommandException(ErrorCode.INTERRUPTED, ErrorCode.INTERRUPTED.sentence(), ex);
        }
    }

    private static InputStream open(final Path file, final Access<InputStream> opening)
    {
        try
        {
            if (Files.isDirectory(file))
            {
                throw unreadable(file, "it is a directory", null);
            }
            return opening.run();
        }
        catch (final NoSuchFileException ex)
        {
            throw unreadable(file, "there is no such file", ex);
        }
        catch (final AccessDeniedException ex)
        {
            throw unreadable(file, "permission denied", ex);
        }
        catch (final IOException ex)
        {
            throw unreadable(file, ex.getMessage(), ex);
        }
    }

    private static CommandException unreadable(final Path file, final String why, final Throwable cause)
    {
        return new CommandException(ErrorCode.FILE_UNREADABLE, "the file " + file + " cannot be read: " + why, cause);
    }
}
