package io.perigee.journal.storage;

import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;

/**
 * A {@link TwoSlotFile} without which a broker can run: it may be missing or damaged, and a full disk may have no room
 * for it. For one thread at a time.
 */
public final class HintFile implements AutoCloseable
{
    private static final int VERSION = 1;
    /** "PGCL" in the order of the bytes. */
    private static final int CLOCK_MAGIC = 0x4C43_4750;

    private final StorageIo storageIo;
    private final Path path;
    private final int magic;
    private TwoSlotFile file;

    public HintFile(final StorageIo storageIo, final Path path, final int magic)
    {
        this.storageIo = storageIo;
        this.path = path;
        this.magic = magic;
    }

    /** The {@link DirectoryLayout#CLOCK_FILE} of a data directory. */
    public static HintFile clock(final StorageIo storageIo, final Path directory)
    {
        return new HintFile(storageIo, directory.resolve(DirectoryLayout.CLOCK_FILE), CLOCK_MAGIC);
    }

    /** The last payload; null if the file is missing or damaged. */
    public DirectBuffer read()
    {
        if (!storageIo.exists(path))
        {
            return null;
        }
        try (TwoSlotFile stored = TwoSlotFile.openForReading(storageIo, path, magic))
        {
            stored.checkVersion(VERSION);
            return stored.isPresent() ? new UnsafeBuffer(stored.payload(), 0, stored.payloadLength()) : null;
        }
    }

    /** Replace the payload durably; false if the disk has no room for the file. */
    public boolean tryWrite(final DirectBuffer payload, final int length)
    {
        try
        {
            if (null == file)
            {
                file = storageIo.exists(path) ? TwoSlotFile.open(storageIo, path, magic, VERSION) :
                    TwoSlotFile.create(storageIo, path, magic, VERSION);
            }
            file.write(payload, 0, length);
            return true;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            close();
            return false;
        }
    }

    /** The same in both slots, so that damage to one does not bring an earlier payload back. */
    public boolean tryWriteBoth(final DirectBuffer payload, final int length)
    {
        return tryWrite(payload, length) && tryWrite(payload, length);
    }

    /** The next write opens the file again. */
    @Override
    public void close()
    {
        CloseHelper.close(file);
        file = null;
    }
}
