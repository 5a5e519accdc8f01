package io.perigee.journal.storage;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.ReadOnlyFileSystemException;
import java.nio.file.StandardOpenOption;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates errors of the operating system into sentences for the user.
 */
public final class StorageErrors
{
    /** A file that is always full, where there is one. */
    private static final Path FULL_DEVICE = Path.of("/dev/full");
    /** Message of the operating system for a full device in the language of the user, or null. */
    private static final String LOCAL_FULL_TEXT = localFullText();
    private static final Path LIMITS = Path.of("/proc/self/limits");
    private static final Pattern OPEN_FILES = Pattern.compile("^Max open files +(\\d{1,18}) ", Pattern.MULTILINE);

    private StorageErrors()
    {
    }

    public static JournalException translate(final String action, final Path path, final Throwable cause)
    {
        final String text = String.valueOf(cause.getMessage()).toLowerCase(Locale.ROOT);
        if (isFull(text, LOCAL_FULL_TEXT))
        {
            return new JournalException(JournalException.Kind.FULL,
                "cannot " + action + " " + path + ", the file system is full: free some space", cause);
        }
        if (text.contains("too many open files"))
        {
            return new JournalException(JournalException.Kind.FAILED,
                "cannot " + action + " " + path + ", too many files are open: raise ulimit -n and start again", cause);
        }
        if (text.contains("map failed"))
        {
            return new JournalException(JournalException.Kind.FAILED, "cannot " + action + " " + path +
                ", the process has too many mappings: raise vm.max_map_count and start again", cause);
        }
        if (cause instanceof AccessDeniedException || cause instanceof ReadOnlyFileSystemException ||
            text.contains("read-only file system") || text.contains("permission denied") ||
            text.contains("operation not permitted"))
        {
            return new JournalException(JournalException.Kind.NOT_WRITABLE,
                "cannot " + action + " " + path + ", it is not writable for this user: " +
                "change its owner or name another directory", cause);
        }
        if (cause instanceof NoSuchFileException)
        {
            return new JournalException(JournalException.Kind.FAILED,
                "cannot " + action + " " + path + ", it does not exist: the data directory was changed",
                cause);
        }
        if (cause instanceof ClosedByInterruptException)
        {
            return new JournalException(JournalException.Kind.FAILED,
                "cannot " + action + " " + path + ", the thread was interrupted: start again", cause);
        }

        return new JournalException(JournalException.Kind.FAILED,
            "cannot " + action + " " + path + " (" + reason(cause) + "): check the device and start again", cause);
    }

    /**
     * Whether a message means that there is no space.
     *
     * @param text      of the operating system, in lower case.
     * @param localText of the same error, in lower case, or null.
     */
    static boolean isFull(final String text, final String localText)
    {
        return text.contains("no space left") || text.contains("quota exceeded") ||
            null != localText && text.contains(localText);
    }

    /** Whether a file was closed, for example by an interrupt: then the device is not the cause. */
    public static boolean isClosed(final JournalException ex)
    {
        return ex.getCause() instanceof ClosedChannelException;
    }

    /** The limit beyond which the process gets "too many open files"; {@link Long#MAX_VALUE} if unknown. */
    static long openFileLimit()
    {
        try
        {
            final Matcher limit = OPEN_FILES.matcher(Files.readString(LIMITS));
            return limit.find() ? Long.parseLong(limit.group(1)) : Long.MAX_VALUE;
        }
        catch (final IOException ignore)
        {
            return Long.MAX_VALUE;
        }
    }

    static void closeQuietly(final Closeable closeable)
    {
        if (null != closeable)
        {
            try
            {
                closeable.close();
            }
            catch (final IOException ignore)
            {
                // the error that led here is the one to report
            }
        }
    }

    private static String localFullText()
    {
        try (FileChannel channel = FileChannel.open(FULL_DEVICE, StandardOpenOption.WRITE))
        {
            channel.write(ByteBuffer.allocate(1));
            return null;
        }
        catch (final FileSystemException ignore)
        {
            // It could not be opened, which is not about space.
            return null;
        }
        catch (final IOException ex)
        {
            return null == ex.getMessage() ? null : ex.getMessage().toLowerCase(Locale.ROOT);
        }
    }

    private static String reason(final Throwable cause)
    {
        return null == cause.getMessage() ? cause.getClass().getSimpleName() : cause.getMessage();
    }
}
