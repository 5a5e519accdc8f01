package io.perigee.server.terminal;

import java.io.FileDescriptor;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The standard output of this process, where that is a pipe. A write to a pipe succeeds before the program at its other
 * end has read the bytes, and that program may end without them.
 */
public final class OutputPipe
{
    private static final int TYPE_MASK = 0xF000;
    private static final int FIFO_TYPE = 0x1000;
    private static final long CHECK_NS = TimeUnit.MILLISECONDS.toNanos(500);
    /** A program of another user cannot be seen, so it counts as ended when it has read nothing for this time. */
    private static final long SILENCE_NS = TimeUnit.MINUTES.toNanos(1);

    /** The number of unread bytes is available at both ends of a pipe. It is never read or closed. */
    private final InputStream unread = new FileInputStream(FileDescriptor.out);
    private final Path name;
    private final boolean isReaderVisible;
    /** The descriptor of a reader in /proc; null if none was found. */
    private Path reader;
    private int unreadBytes;
    private long progressNs = System.nanoTime();
    private long checkedNs = progressNs;

    private OutputPipe(final Path name)
    {
        this.name = name;
        isReaderVisible = findReader();
    }

    /** Null unless the output of the terminal is a pipe. */
    public static OutputPipe of(final Terminal terminal)
    {
        try
        {
            final Path out = terminal.outFile();
            return null != out && FIFO_TYPE == (TYPE_MASK & (int)Files.getAttribute(out, "unix:mode")) ?
                new OutputPipe(Files.readSymbolicLink(out)) : null;
        }
        catch (final IOException | UnsupportedOperationException ignored)
        {
            // The system has no /proc.
            return null;
        }
    }

    /** Whether the program has read all bytes that were flushed. */
    public boolean isEmpty()
    {
        try
        {
            final int lengthBytes = unread.available();
            progressNs = lengthBytes == unreadBytes ? progressNs : System.nanoTime();
            unreadBytes = lengthBytes;
            return 0 == lengthBytes;
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    /** Whether the program has not read for a moment. */
    public boolean isStalled()
    {
        return System.nanoTime() - progressNs >= CHECK_NS;
    }

    /** Whether no program will read the bytes that {@link #isEmpty()} has found. */
    public boolean isAbandoned()
    {
        final long nowNs = System.nanoTime();
        if (!isStalled() || nowNs - checkedNs < CHECK_NS)
        {
            return false;
        }
        checkedNs = nowNs;
        return isReaderVisible ? !findReader() : nowNs - progressNs >= SILENCE_NS;
    }

    private boolean findReader()
    {
        if (null == reader || !isReadEnd(reader))
        {
            reader = ProcessHandle.allProcesses().map(this::readEndOf).filter((end) -> null != end).findAny()
                .orElse(null);
        }
        return null != reader;
    }

    private Path readEndOf(final ProcessHandle process)
    {
        try (Stream<Path> descriptors = Files.list(Path.of("/proc", Long.toString(process.pid()), "fd")))
        {
            return descriptors.filter(this::isReadEnd).findAny().orElse(null);
        }
        catch (final IOException | UncheckedIOException ignored)
        {
            // The process has ended, or is that of another user.
            return null;
        }
    }

    private boolean isReadEnd(final Path descriptor)
    {
        try
        {
            return name.equals(Files.readSymbolicLink(descriptor)) &&
                Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                    .contains(PosixFilePermission.OWNER_READ);
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }
}
