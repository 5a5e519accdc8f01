package io.perigee.broker.replication;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.TwoSlotFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Keeps the damaged records that an operator has given up, also over a restart, after which indexes meet them again.
 * The file has rows of first position i64 and last position i64 of stretches that have no valid record. Stretches that
 * do not fit the file, the oldest first, are awaited again after a restart. Part of the {@link DamageRepairs}.
 */
final class GivenUpRecords
{
    private static final String FILE_NAME = "given-up";
    private static final int MAGIC = 0x55474750;
    private static final int FILE_VERSION = 1;
    private static final int ROW_LENGTH = 2 * Long.BYTES;
    private static final int MAX_ROWS = TwoSlotFile.MAX_PAYLOAD_LENGTH / ROW_LENGTH;

    private final JournalContext journal;
    private final CommitLog log;
    private final Path path;
    /** The last position by the first. The map is replaced, and never changed. */
    private volatile NavigableMap<Long, Long> stretches = new TreeMap<>();

    /** Waits for the disk. Without a valid file, the records are awaited again. */
    GivenUpRecords(final JournalContext journal, final CommitLog log)
    {
        this.journal = journal;
        this.log = log;
        path = journal.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ASIDE).resolve(FILE_NAME);
        if (journal.storageIo().exists(path))
        {
            read();
        }
    }

    /** Any agent. */
    boolean contains(final long position)
    {
        final Map.Entry<Long, Long> stretch = stretches.floorEntry(position);
        return null != stretch && position <= stretch.getValue();
    }

    /** Waits for the disk. If that is full, the records are given up only until the next start. */
    void add(final Collection<Long> positions)
    {
        final NavigableMap<Long, Long> all = new TreeMap<>(stretches);
        final NavigableSet<Long> added = new TreeSet<>(positions);
        added.removeIf(this::contains);
        try (LogReader reader = log.newReader())
        {
            while (!added.isEmpty())
            {
                final long last = added.last();
                final NavigableSet<Long> adjacent = added.tailSet(Math.min(last, reader.startAround(last)), true);
                all.subMap(adjacent.first(), last).clear();
                all.put(adjacent.first(), last);
                adjacent.clear();
            }
        }
        all.values().removeIf((last) -> last < log.minPosition());
        stretches = all;

        try
        {
            write(all.entrySet().stream().skip(Math.max(0, all.size() - MAX_ROWS)).toList());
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
            final NavigableMap<Long, Long> stored = new TreeMap<>();
            for (int row = 0; FILE_VERSION == file.version() && row < file.payloadLength(); row += ROW_LENGTH)
            {
                stored.put(file.payload().getLong(row, LITTLE_ENDIAN),
                    file.payload().getLong(row + Long.BYTES, LITTLE_ENDIAN));
            }
            stretches = stored;
        }
    }

    private void write(final List<Map.Entry<Long, Long>> latest)
    {
        final UnsafeBuffer rows = new UnsafeBuffer(new byte[latest.size() * ROW_LENGTH]);
        for (int i = 0; i < latest.size(); i++)
        {
            rows.putLong(i * ROW_LENGTH, latest.get(i).getKey(), LITTLE_ENDIAN);
            rows.putLong(i * ROW_LENGTH + Long.BYTES, latest.get(i).getValue(), LITTLE_ENDIAN);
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
