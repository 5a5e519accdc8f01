package io.perigee.journal.storage;

import org.agrona.IoUtil;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Set;

/**
 * A file of the operating system. An interrupt neither ends a call nor closes the file.
 */
final class MappedStorageFile implements StorageFile
{
    private static final long NO_FIELD = -1;

    private final Path path;
    private final FileChannel channel;
    private final boolean isChannelOurs;

    MappedStorageFile(final Path path, final FileChannel channel)
    {
        this(path, channel, true);
    }

    private MappedStorageFile(final Path path, final FileChannel channel, final boolean isChannelOurs)
    {
        this.path = path;
        this.channel = channel;
        this.isChannelOurs = isChannelOurs;
    }

    /**
     * Open a channel that ignores interrupts. By default an interrupt closes a channel under all threads that share it,
     * releases its lock, and replaces the result of a force. The JDK turns that off for its own streams, with a field
     * that has no public setter.
     */
    static FileChannel openChannel(
        final Path file, final Set<? extends OpenOption> options, final FileAttribute<?>... attributes)
        throws IOException
    {
        final FileChannel channel = FileChannel.open(file, options, attributes);
        final long offset = uninterruptibleOffset(channel.getClass());
        if (NO_FIELD != offset)
        {
            UnsafeApi.putBooleanVolatile(channel, offset, true);
        }
        return channel;
    }

    private static long uninterruptibleOffset(final Class<?> channelClass)
    {
        try
        {
            final Field field = channelClass.getDeclaredField("uninterruptible");
            return boolean.class == field.getType() ? UnsafeApi.objectFieldOffset(field) : NO_FIELD;
        }
        catch (final NoSuchFieldException ignore)
        {
            return NO_FIELD;
        }
    }

    /** A file that is read and written through the channel of its lock, which stays open. */
    static MappedStorageFile ofLocked(final Path path, final FileChannel channel)
    {
        return new MappedStorageFile(path, channel, false);
    }

    @Override
    public Path path()
    {
        return path;
    }

    @Override
    public long lengthBytes()
    {
        try
        {
            return channel.size();
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("read the length of", path, ex);
        }
    }

    @Override
    public void write(final long position, final ByteBuffer source)
    {
        try
        {
            long writePosition = position;
            while (source.hasRemaining())
            {
                writePosition += channel.write(source, writePosition);
            }
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("write", path, ex);
        }
    }

    @Override
    public int read(final long position, final ByteBuffer target)
    {
        try
        {
            int length = 0;
            while (target.hasRemaining())
            {
                final int bytesRead = channel.read(target, position + length);
                if (bytesRead <= 0)
                {
                    checkOpen();
                    break;
                }
                length += bytesRead;
            }
            return length;
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("read", path, ex);
        }
    }

    @Override
    public MappedRegion map(final long position, final int length)
    {
        try
        {
            return new FileRegion(channel.map(FileChannel.MapMode.READ_WRITE, position, length));
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("map", path, ex);
        }
    }

    @Override
    public void force(final long position, final long length)
    {
        try
        {
            channel.force(false);
            checkOpen();
        }
        catch (final IOException ex)
        {
            throw new JournalException(JournalException.Kind.FAILED,
                "cannot force " + path + " from " + position + " to " + (position + length) + " (" + ex.getMessage() +
                "): nothing after this point is durable, check the device and start again", ex);
        }
    }

    @Override
    public void close()
    {
        try
        {
            if (isChannelOurs)
            {
                channel.close();
            }
        }
        catch (final IOException ex)
        {
            throw StorageErrors.translate("close", path, ex);
        }
    }

    /** Such a channel returns as if it were done when another thread closes it during a call. */
    private void checkOpen() throws ClosedChannelException
    {
        if (!channel.isOpen())
        {
            throw new ClosedChannelException();
        }
    }

    private static final class FileRegion implements MappedRegion
    {
        private final UnsafeBuffer buffer;
        private MappedByteBuffer mapped;

        FileRegion(final MappedByteBuffer mapped)
        {
            this.mapped = mapped;
            buffer = new UnsafeBuffer(mapped);
        }

        @Override
        public UnsafeBuffer buffer()
        {
            return buffer;
        }

        @Override
        public ByteBuffer newView()
        {
            return mapped.duplicate();
        }

        @Override
        public void close()
        {
            final MappedByteBuffer buffers = mapped;
            mapped = null;
            if (null != buffers)
            {
                // An empty buffer makes a late access an exception instead of a fault, at least through this buffer.
                buffer.wrap(0, 0);
                IoUtil.unmap(buffers);
            }
        }
    }
}
