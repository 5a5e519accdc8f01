package io.perigee.broker.replication;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.stream.Collectors;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Keeps the damaged records that an operator has given up, also over a restart, after which indexes meet them again.
 * The file has rows of first position i64 and last position i64: one for each record, or one for each segment if a
 * command gives up very many. Part of the {@link DamageRepairs}.
 */
final class GivenUpRecords
{
    private static final String FILE_NAME = "given-up";
    private static final int MAGIC = 0x55474750;
    private static final int FILE_VERSION = 1;
    private static final int ROW_LENGTH = 2 * Long.BYTES;
    private static final int MAX_ROWS = TwoSlotFile.MAX_PAYLOAD_LENGTH / ROW_LENGTH;

    private final JournalContext journal;
    private final Path path;
    private volatile List<Stretch> stretches = List.of();

    private record Stretch(long firstPosition, long lastPosition)
    {
    }

    /** Waits for the disk. Without a valid file, the records are awaited again. */
    GivenUpRecords(final JournalContext journal)
    {
        this.journal = journal;
        path = journal.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ASIDE).resolve(FILE_NAME);
        if (journal.storageIo().exists(path))
        {
            read();
        }
    }

    /** Any agent. */
    boolean contains(final long position)
    {
        return stretches.stream().anyMatch((each) -> each.firstPosition <= position && position <= each.lastPosition);
    }

    /** Waits for the disk. If that is full, the records are given up only until the next start. */
    void add(final Collection<Long> positions)
    {
        final int stretchLength = positions.size() <= MAX_ROWS ? 1 : journal.get(JournalContext.SEGMENT_LENGTH);
        final List<Stretch> all = new ArrayList<>(stretches);
        for (final LongSummaryStatistics stretch : positions.stream().collect(Collectors.groupingBy(
            (position) -> position / stretchLength, Collectors.summarizingLong(Long::longValue))).values())
        {
            all.add(new Stretch(stretch.getMin(), stretch.getMax()));
        }
        stretches = all;

        try
        {
            write(all.subList(Math.max(0, all.size() - MAX_ROWS), all.size()));
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
        }
    }

    private void read()
    {
        try (TwoSlotFile file = TwoSlotFile.openForReading(journal.storageIo(), path, MAGIC))
        {
            final List<Stretch> stored = new ArrayList<>();
            for (int row = 0; FILE_VERSION == file.version() && row < file.payloadLength(); row += ROW_LENGTH)
            {
                stored.add(new Stretch(file.payload().getLong(row, LITTLE_ENDIAN),
                    file.payload().getLong(row + Long.BYTES, LITTLE_ENDIAN)));
            }
            stretches = stored;
        }
    }

    private void write(final List<Stretch> latest)
    {
        final UnsafeBuffer rows = new UnsafeBuffer(new byte[latest.size() * ROW_LENGTH]);
        for (int i = 0; i < latest.size(); i++)
        {
            rows.putLong(i * ROW_LENGTH, latest.get(i).firstPosition, LITTLE_ENDIAN);
            rows.putLong(i * ROW_LENGTH + Long.BYTES, latest.get(i).lastPosition, LITTLE_ENDIAN);
        }

        journal.storageIo().createDirectories(path.getParent(), true);
        try (TwoSlotFile file = journal.storageIo().exists(path) ?
            TwoSlotFile.open(journal.storageIo(), path, MAGIC, FILE_VERSION) :
            TwoSlotFile.create(journal.storageIo(), path, MAGIC, FILE_VERSION))
        {
            file.write(rows, 0, rows.capacity());
        }
    }
}
