package io.perigee.journal.checkpoint;

import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/**
 * The snapshots of a data directory, {@code snapshot/<20-digit log position>}: what its owner has derived from all
 * records before that position. A snapshot is complete as soon as it has its name:
 * <pre>
 *   create  20-digit.tmp      write, in slices      force      rename      force the directory
 * </pre>
 * A second snapshot of the same position is its <i>spare</i>, which is used if the first is damaged or missing.
 * The content is rows with a checksum here, and is never in memory as a whole. One owner: the thread that opens the
 * log, then the housekeeping agent, then the thread that closes the log.
 */
public final class SnapshotStore
{
    /** End of the name of a file that is being written. */
    public static final String TEMPORARY_SUFFIX = ".tmp";
    /** End of the name of a spare. */
    public static final String SPARE_SUFFIX = ".spare";
    private static final long[] NONE = new long[0];
    private static final int SLICE_LENGTH = 64 * 1024;

    private final StorageIo storageIo;
    private final Path directory;

    /**
     * Create for a data directory. Touches no file.
     *
     * @param storageIo     to read and write with.
     * @param dataDirectory of the journal.
     */
    public SnapshotStore(final StorageIo storageIo, final Path dataDirectory)
    {
        this.storageIo = storageIo;
        this.directory = dataDirectory.resolve(DirectoryLayout.SNAPSHOTS);
    }

    /** Log positions of the snapshots, ascending. They may be damaged. */
    public long[] positions()
    {
        final List<String> names = storageIo.list(directory);
        return names.isEmpty() ? NONE :
            names.stream().mapToLong(PositionName::parse).filter((position) -> position >= 0).toArray();
    }

    /**
     * Name of a snapshot's file.
     *
     * @param position of the snapshot.
     * @return the path, whether it exists or not.
     */
    public Path file(final long position)
    {
        return directory.resolve(PositionName.of(position));
    }

    /**
     * Read a snapshot and check it.
     *
     * @param position one of {@link #positions()}.
     * @return its header.
     * @throws JournalException of kind INVALID if it is damaged or of a newer format; the message has the reason.
     */
    public Snapshot read(final long position)
    {
        try (StorageFile file = storageIo.openForReading(file(position)))
        {
            return verify(file, position);
        }
    }

    /**
     * Pass on the content of a snapshot that was checked, in slices of whole rows. A slice is valid during the call.
     *
     * @throws JournalException if the file was deleted or damaged since.
     */
    public void readRows(final Snapshot snapshot, final Consumer<DirectBuffer> handler)
    {
        try (StorageFile file = storageIo.openForReading(file(snapshot.position())))
        {
            readContent(file, snapshot, new RowSlices(snapshot.contentLength(), handler));
        }
    }

    /**
     * Begin to write a snapshot. One that has the same position is replaced when the new one is complete.
     *
     * @param position         that it is exact at.
     * @param crc              of the record before the position.
     * @param term             of the record before the position.
     * @param storeTimestampMs of the record before the position.
     * @return to be written to.
     */
    public SnapshotWriter begin(
        final long position, final int crc, final long term, final long storeTimestampMs)
    {
        storageIo.createDirectories(directory, true);
        return new SnapshotWriter(storageIo, file(position), position, crc, term, storeTimestampMs);
    }

    /** Begin to write the spare of a snapshot, with the arguments of {@link #begin}. */
    public SnapshotWriter beginSpare(final long position, final int crc, final long term, final long storeTimestampMs)
    {
        return new SnapshotWriter(storageIo, spare(position), position, crc, term, storeTimestampMs);
    }

    /** Replace a damaged snapshot by its spare; false if it has none. */
    public boolean restoreSpare(final long position)
    {
        final boolean hasSpare = storageIo.exists(spare(position));
        if (hasSpare)
        {
            storageIo.rename(spare(position), file(position));
            storageIo.forceDirectory(directory);
        }
        return hasSpare;
    }

    /** Let each spare whose snapshot is missing take its place. */
    public void restoreLoneSpares()
    {
        storageIo.list(directory).stream().filter((name) -> name.endsWith(SPARE_SUFFIX))
            .mapToLong((name) -> PositionName.parse(name.substring(0, name.length() - SPARE_SUFFIX.length())))
            .filter((position) -> position >= 0 && !storageIo.exists(file(position))).forEach(this::restoreSpare);
    }

    /** Begin to write a snapshot of another directory. */
    public SnapshotWriter beginCopy(final Snapshot original)
    {
        return begin(original.position(), original.crc(), original.term(), original.storeTimestampMs());
    }

    /**
     * Check the header of a snapshot of another replica.
     *
     * @param length of the whole snapshot.
     * @throws JournalException of kind INVALID if it is damaged or of a newer format.
     */
    public static Snapshot decodeHeader(final byte[] header, final long length)
    {
        final byte[] bytes = Arrays.copyOf(header, Snapshot.HEADER_LENGTH);
        return verifyHeader(Path.of(DirectoryLayout.SNAPSHOTS),
            new Snapshot(new UnsafeBuffer(bytes)).position(), ByteBuffer.wrap(bytes), length);
    }

    /** Copy a snapshot of a running broker; false if it is damaged or a newer one has replaced it. */
    public boolean tryCopy(final long position, final SnapshotStore target)
    {
        try (StorageFile file = tryOpen(position))
        {
            if (null != file)
            {
                final Snapshot snapshot = readHeader(file, position);
                final SnapshotWriter writer = target.beginCopy(snapshot);
                readContent(file, snapshot, writer::write);
                writer.complete();
            }
            return null != file;
        }
    }

    /** Read a snapshot of a running broker; null if it is damaged or a newer one has replaced it. */
    public Snapshot tryRead(final long position)
    {
        try
        {
            return read(position);
        }
        catch (final JournalException ignore)
        {
            return null;
        }
    }

    /**
     * Open a snapshot of a running broker or its spare, and verify it in slices. The file stays readable when it is
     * replaced.
     *
     * @return the file, which the caller closes; null if it is damaged or a newer one has replaced it.
     */
    public StorageFile tryOpen(final long position)
    {
        final StorageFile file = tryOpen(file(position), position);
        return null == file && storageIo.exists(spare(position)) ? tryOpen(spare(position), position) : file;
    }

    /**
     * Delete incomplete snapshots and all others except those of two positions. Only a sole snapshot keeps its spare.
     *
     * @param position      of the newest snapshot.
     * @param olderPosition of the one before it; the same if there is none.
     */
    public void keepOnly(final long position, final long olderPosition)
    {
        boolean isChanged = false;
        for (final String name : storageIo.list(directory))
        {
            final long namedPosition = PositionName.parse(name);
            final boolean isKeptSpare = position == olderPosition && spare(position).endsWith(name);
            if (name.endsWith(TEMPORARY_SUFFIX) || name.endsWith(SPARE_SUFFIX) && !isKeptSpare ||
                namedPosition >= 0 && namedPosition != position && namedPosition != olderPosition)
            {
                storageIo.delete(directory.resolve(name));
                isChanged = true;
            }
        }
        if (isChanged)
        {
            storageIo.forceDirectory(directory);
        }
    }

    /** Delete snapshots after a position: the log may have been cut off before them. */
    public void deleteAbove(final long position)
    {
        boolean isChanged = false;
        for (final long snapshotPosition : positions())
        {
            if (snapshotPosition > position)
            {
                storageIo.delete(spare(snapshotPosition));
                storageIo.delete(file(snapshotPosition));
                isChanged = true;
            }
        }
        if (isChanged)
        {
            storageIo.forceDirectory(directory);
        }
    }

    static void verifyContent(final Path path, final Snapshot snapshot, final CRC32C crc32c)
    {
        if ((int)crc32c.getValue() != snapshot.contentCrc())
        {
            throw invalid(path, "has content with a wrong checksum");
        }
    }

    private Path spare(final long position)
    {
        return directory.resolve(PositionName.of(position) + SPARE_SUFFIX);
    }

    private StorageFile tryOpen(final Path path, final long position)
    {
        StorageFile file = null;
        try
        {
            file = storageIo.openForReading(path);
            verify(file, position);
            return file;
        }
        catch (final JournalException ignore)
        {
            CloseHelper.close(file);
            return null;
        }
    }

    private static Snapshot verify(final StorageFile file, final long position)
    {
        final Snapshot snapshot = readHeader(file, position);
        readContent(file, snapshot, (slice) -> {});
        return snapshot;
    }

    /**
     * Read the header of an open snapshot, without its content.
     *
     * @throws JournalException of kind INVALID if the header is damaged.
     */
    public static Snapshot readHeader(final StorageFile file, final long position)
    {
        final ByteBuffer header = ByteBuffer.allocate(Snapshot.HEADER_LENGTH);
        file.read(0, header);
        return verifyHeader(file.path(), position, header, file.lengthBytes());
    }

    private static void readContent(final StorageFile file, final Snapshot snapshot, final Consumer<ByteBuffer> handler)
    {
        final ByteBuffer slice = ByteBuffer.allocate((int)Math.min(SLICE_LENGTH, snapshot.contentLength()));
        final CRC32C crc32c = new CRC32C();
        for (long offset = 0; offset < snapshot.contentLength(); offset += slice.capacity())
        {
            final int length = (int)Math.min(slice.capacity(), snapshot.contentLength() - offset);
            if (length != file.read(Snapshot.HEADER_LENGTH + offset, slice.clear().limit(length)))
            {
                throw invalid(file.path(), "could not be read completely");
            }
            crc32c.update(slice.array(), 0, length);
            handler.accept(slice.flip());
        }
        verifyContent(file.path(), snapshot, crc32c);
    }

    /** @param length of the whole snapshot. */
    private static Snapshot verifyHeader(
        final Path path, final long position, final ByteBuffer bytes, final long length)
    {
        if (length < Snapshot.HEADER_LENGTH || length > Integer.MAX_VALUE)
        {
            throw invalid(path, "has an impossible length of " + length + " bytes");
        }

        final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
        final CRC32C crc32c = new CRC32C();
        crc32c.update(bytes.array(), 0, Snapshot.HEADER_CRC_OFFSET);
        final Snapshot snapshot = new Snapshot(buffer);
        if (Snapshot.MAGIC != snapshot.magic())
        {
            throw invalid(path, "is not a snapshot");
        }
        if ((int)crc32c.getValue() != snapshot.headerCrc())
        {
            throw invalid(path, "has a header with a wrong checksum");
        }
        if (Snapshot.VERSION != snapshot.version())
        {
            throw invalid(path, "has the format " + snapshot.version() + ", this version of Perigee supports " +
                Snapshot.VERSION);
        }
        if (position != snapshot.position())
        {
            throw invalid(path, "is the snapshot of position " + snapshot.position());
        }
        if (snapshot.contentLength() != length - Snapshot.HEADER_LENGTH)
        {
            throw invalid(path, "has " + length + " bytes where its header says " +
                (snapshot.contentLength() + Snapshot.HEADER_LENGTH));
        }

        return snapshot;
    }

    private static JournalException invalid(final Path path, final String reason)
    {
        return new JournalException(JournalException.Kind.INVALID, path + " " + reason);
    }
}
