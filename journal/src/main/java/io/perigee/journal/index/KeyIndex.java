package io.perigee.journal.index;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.LogSegment;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.log.SegmentTable;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordVerifier;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.OpenFiles;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageIo;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.KEY_INDEX_MEMORY;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;

/**
 * The positions of the messages of a key. It follows the log by itself: what the files
 * {@code index/<20-digit position>} do not cover is read from the log, in bounded slices, whether it was just appended
 * or its file is missing or damaged. Owned by the housekeeping agent.
 * <pre>
 *     files                                     memory
 *   ├────────────┼───────────────┼────────────┼────────────┤
 *  min        segment         segment    memory bound   indexed
 * </pre>
 */
public final class KeyIndex implements AutoCloseable
{
    /** Files that one duty cycle opens. */
    static final int FILES_PER_CYCLE = 16;
    /** Records that one duty cycle reads. */
    static final int RECORDS_PER_CYCLE = 2048;
    /** Bytes of the log that one duty cycle passes. */
    static final int BYTES_PER_CYCLE = 1024 * 1024;

    private static final int INITIAL_CAPACITY = 1024;
    /** Each entry needs memory in the run and twice to sort it. */
    private static final int BYTES_PER_ENTRY = 3 * KeyIndexEntry.LENGTH;
    /** A run is full without room for these. Its last record may have more. */
    private static final int ENTRIES_PER_MESSAGE = 129;

    private final StorageIo storageIo;
    private final OpenFiles files;
    private final Path directory;
    private final SegmentTable segments;
    private final int segmentLength;
    private final int maxEntries;
    private final long recoveredPosition;
    private final KeyHash keyHash;
    private final KeyIndexBlock block = new KeyIndexBlock();
    private final KeyIndexWriter writer;
    private final CommitLog log;
    private final LogReader reader;
    /** In the order of the log. Two at most are in memory. */
    private final ArrayList<KeyIndexRun> runs = new ArrayList<>();
    private final MessageKeys keys = new MessageKeys();
    private final MessageKeys.Visitor visitor = this::onKey;
    private MemoryRun memory;
    /** A sealed run that is written once its records are durable. The next one fills during that wait. */
    private MemoryRun unwritten;
    /** Memory of a run before, for the next one; or null. */
    private long[] spareEntries;
    private List<String> names;
    private int nextName;
    /** Start of the record at hand in its segment. */
    private int recordOffset;
    private volatile long indexedPosition;
    private long damagePosition = -1;
    private long damagedStretches;
    private long discardedFiles;
    private long seenRepairCount;

    /** Create for a log. Its files are opened by the first call of {@link #doWork(long, long, long)}. */
    public KeyIndex(final CommitLog log)
    {
        this(log, KeyHash.STANDARD);
    }

    KeyIndex(final CommitLog log, final KeyHash keyHash)
    {
        final JournalContext context = log.context();
        this.log = log;
        this.keyHash = keyHash;
        segments = log.segments();
        recoveredPosition = log.recoveredPosition();
        storageIo = context.storageIo();
        files = new OpenFiles(storageIo, storageIo::openForReading);
        directory = context.get(DIRECTORY).resolve(DirectoryLayout.KEY_INDEX);
        segmentLength = context.get(SEGMENT_LENGTH);
        maxEntries = (int)(context.get(KEY_INDEX_MEMORY) / BYTES_PER_ENTRY);
        writer = new KeyIndexWriter(storageIo, files, directory, segmentLength, block);
        reader = log.newReader();
        indexedPosition = segments.minPosition();
    }

    /**
     * Do a bounded part of the work: open files, follow the log, write the run in memory to a file when it
     * is full, delete files of removed segments.
     *
     * @param limitPosition   up to which messages may be found.
     * @param plainPosition   from which on there are only plain messages up to the limit, which have nothing to index.
     * @param durablePosition up to which the log is durable: files contain nothing else.
     * @return 0 if there is nothing to do.
     * @throws JournalException of kind FULL if the file system is full; the next call tries again.
     */
    public int doWork(final long limitPosition, final long plainPosition, final long durablePosition)
    {
        if (null == names || nextName < names.size())
        {
            openFiles();
            reader.release();
            return 1;
        }
        removeRepaired();
        int workCount = trim();
        if (null == unwritten && null != memory && memory.isSealed())
        {
            unwritten = memory;
            memory = null;
        }
        if (null != unwritten && unwritten.endPosition <= durablePosition)
        {
            workCount += write();
        }
        else if (hasRoom())
        {
            workCount += follow(limitPosition, plainPosition);
        }
        indexedPosition = firstGap();
        reader.release();
        return workCount;
    }

    /**
     * Index the record at which another reader of this agent is, if it continues the run in memory. This saves
     * {@link #doWork} from reading it.
     */
    public void offer(final LogReader other)
    {
        final long position = other.position();
        final boolean isNext = null != memory && position == memory.endPosition && memory == runs.get(runs.size() - 1);
        // Records from before the start need a check of their CRC, and the last one of a segment seals the run.
        if (isNext && !memory.isSealed() && memory.hasRoom(ENTRIES_PER_MESSAGE) && position >= recoveredPosition &&
            other.endPosition() < segmentStart(memory) + segmentLength && hasValidEntries(other))
        {
            add(other);
            memory.endPosition = other.endPosition();
            if (position == indexedPosition)
            {
                indexedPosition = memory.endPosition;
            }
        }
    }

    /** Position before which every message can be found. Any agent. */
    public long indexedPosition()
    {
        return indexedPosition;
    }

    /** Damaged stretches of the log that were left out, since the start. */
    public long damagedStretches()
    {
        return damagedStretches;
    }

    /** Files that were deleted as they were damaged or belonged to another log, since the start. */
    public long discardedFiles()
    {
        return discardedFiles;
    }

    /** A lookup for the housekeeping agent, to be used again and again. */
    public KeyLookup newLookup()
    {
        final LogReader records = log.newReader();
        return new KeyLookup(this, new MessageReader(records), new RepairingReader(log, records));
    }

    /** Close the files. The next start rebuilds the part in memory from the log. */
    @Override
    public void close()
    {
        writer.close();
        reader.close();
        files.close();
        runs.clear();
    }

    KeyHash keyHash()
    {
        return keyHash;
    }

    /** Whether a run lacks records that a repair may bring back. */
    boolean awaitsRepair(final KeyIndexRun run)
    {
        return run.gapPosition >= 0 && log.repairs().request(run.gapPosition);
    }

    /** Whether the records that a run lacks may still come from a backup, because they were not given up. */
    boolean awaitsRestore(final KeyIndexRun run)
    {
        return log.repairs().awaitRestore(run.gapPosition);
    }

    /** The last run that starts before a position, or null. */
    KeyIndexRun runBefore(final long position)
    {
        final int count = runsUpTo(position - 1);
        return 0 == count ? null : runs.get(count - 1);
    }

    long segmentStart(final KeyIndexRun run)
    {
        return run.beginPosition & -segmentLength;
    }

    /** Delete a damaged file. The log is read again instead. */
    void discard(final KeyIndexRun run)
    {
        discardedFiles++;
        remove(run);
        indexedPosition = Math.min(indexedPosition, run.beginPosition);
    }

    private void openFiles()
    {
        if (null == names)
        {
            storageIo.createDirectories(directory, true);
            names = storageIo.list(directory);
        }
        final int end = Math.min(names.size(), nextName + FILES_PER_CYCLE);
        for (; nextName < end; nextName++)
        {
            if (PositionName.parse(names.get(nextName)) >= 0)
            {
                openFile(directory.resolve(names.get(nextName)));
            }
        }
    }

    private void openFile(final Path path)
    {
        final SortedRun run = SortedRun.open(files, path, segmentLength, block);
        if (null == run)
        {
            discardedFiles += SortedRun.isUnfinished(storageIo, path) ? 0 : 1;
            storageIo.delete(path);
        }
        else
        {
            runs.add(run);
            if (!isOfThisLog(run))
            {
                discard(run);
            }
        }
    }

    private boolean isOfThisLog(final SortedRun run)
    {
        final int before = runs.size() - 2;
        final long covered = before < 0 ? segments.minPosition() : runs.get(before).endPosition;
        if (run.beginPosition < covered || run.endPosition > recoveredPosition)
        {
            return false;
        }
        final long position = run.lastRecordPosition;
        return position < 0 || position < run.endPosition && reader.verifiedAt(position) > 0 &&
            run.lastRecordCrc == RecordLayout.crc(reader.buffer(), reader.offset());
    }

    private int trim()
    {
        int workCount = 0;
        while (!runs.isEmpty() && runs.get(0).beginPosition < segments.minPosition())
        {
            remove(runs.get(0));
            workCount++;
        }
        return workCount;
    }

    /** After a repair, the runs that have left out damage are read again. */
    private void removeRepaired()
    {
        final long repairCount = log.repairs().repairCount();
        if (repairCount != seenRepairCount)
        {
            seenRepairCount = repairCount;
            for (final KeyIndexRun run : runs.stream().filter((candidate) -> candidate.gapPosition >= 0).toList())
            {
                remove(run);
                indexedPosition = Math.min(indexedPosition, run.beginPosition);
            }
        }
    }

    private void remove(final KeyIndexRun run)
    {
        runs.remove(run);
        if (run == memory)
        {
            memory = null;
        }
        else if (run == unwritten)
        {
            writer.close();
            unwritten = null;
        }
        else
        {
            final SortedRun sorted = (SortedRun)run;
            sorted.close();
            storageIo.delete(sorted.path());
        }
    }

    /** The memory has room for a second run only beside a small one. */
    private boolean hasRoom()
    {
        return null != memory ? !memory.isSealed() : null == unwritten || isSmall(unwritten.entries().length);
    }

    private boolean isSmall(final long entryCount)
    {
        return entryCount <= maxEntries / 2;
    }

    private int write()
    {
        final SortedRun sorted = writer.write(unwritten);
        if (null != sorted)
        {
            sorted.gapPosition = unwritten.gapPosition;
            sorted.gapFromMs = unwritten.gapFromMs;
            sorted.gapToMs = unwritten.gapToMs;
            runs.set(runs.indexOf(unwritten), sorted);
            final boolean isOversized = !isSmall(unwritten.entries().length) && isSmall(2 * unwritten.entryCount);
            spareEntries = isOversized ? null : unwritten.entries();
            unwritten = null;
        }
        return 1;
    }

    /** Number of runs that start at or before a position. */
    private int runsUpTo(final long position)
    {
        int low = 0;
        int high = runs.size();
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (runs.get(middle).beginPosition <= position)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        return low;
    }

    /** End of the runs that follow each other from the start of the log on. */
    private long firstGap()
    {
        long end = Math.max(segments.minPosition(), indexedPosition);
        for (int i = Math.max(0, runsUpTo(end) - 1); i < runs.size() && runs.get(i).beginPosition <= end; i++)
        {
            end = Math.max(end, runs.get(i).endPosition);
        }
        return end;
    }

    /** Index the log after the first gap between files. */
    private int follow(final long limitPosition, final long plainPosition)
    {
        final long position = firstGap();
        final LogSegment segment = position < limitPosition ? segments.segmentAt(position) : null;
        if (null == segment)
        {
            return 0;
        }
        if (null != memory && position != memory.endPosition)
        {
            // A file before it was damaged: first things first, the log has the rest.
            remove(memory);
        }
        int index = runsUpTo(position);
        if (null == memory)
        {
            memory = new MemoryRun(
                position, null == spareEntries ? new long[INITIAL_CAPACITY] : spareEntries, maxEntries);
            spareEntries = null;
            runs.add(index, memory);
            index++;
        }
        final long end = index == runs.size() ?
            segment.endPosition() : Math.min(segment.endPosition(), runs.get(index).beginPosition);
        final int workCount = read(segment, Math.min(limitPosition, end), plainPosition);
        final boolean isFull = memory.endPosition == end || !memory.hasRoom(ENTRIES_PER_MESSAGE);
        if (isFull)
        {
            memory.seal();
        }
        return workCount + (isFull ? 1 : 0);
    }

    private int read(final LogSegment segment, final long limit, final long plainPosition)
    {
        final long sliceEnd = Math.min(limit, memory.endPosition + BYTES_PER_CYCLE);
        int records = 0;
        while (memory.endPosition < sliceEnd && records < RECORDS_PER_CYCLE && memory.hasRoom(ENTRIES_PER_MESSAGE))
        {
            final long position = memory.endPosition;
            final int length = lengthOf(segment, position);
            if (position + length > limit)
            {
                break;
            }
            if (0 == length)
            {
                memory.endPosition = afterDamage(segment, position, limit);
            }
            else
            {
                if (segment.endPosition() - position >= RecordLayout.HEADER_LENGTH)
                {
                    add(reader);
                }
                memory.endPosition = position >= plainPosition ? limit : position + length;
            }
            records++;
        }
        return records;
    }

    /** Length of a record or of the unused end of a segment, 0 if there is something else. */
    private int lengthOf(final LogSegment segment, final long position)
    {
        final int offset = (int)(position - segment.startPosition());
        final int available = segmentLength - offset;
        if (available < RecordLayout.HEADER_LENGTH)
        {
            return available;
        }
        if (position < recoveredPosition || !reader.isInWindow(position))
        {
            return Math.max(0, reader.verifiedAt(position));
        }
        // This process has appended it.
        final int length = reader.at(position);
        return length > 0 && hasValidEntries(reader) ? length : 0;
    }

    private static boolean hasValidEntries(final LogReader source)
    {
        return RecordDefect.NONE == RecordVerifier.verifyEntries(source.buffer(), source.offset(), source.length());
    }

    /** Find the next record after damage, in this slice. */
    private long afterDamage(final LogSegment segment, final long position, final long limit)
    {
        if (position != damagePosition)
        {
            damagedStretches++;
            log.repairs().request(position);
            memory.addGap(position);
        }
        final long end = Math.min(limit, position + BYTES_PER_CYCLE / RecordLayout.ALIGNMENT);
        long next = position + RecordLayout.ALIGNMENT;
        while (next < end && segment.endPosition() - next >= RecordLayout.HEADER_LENGTH && reader.verifiedAt(next) <= 0)
        {
            next += RecordLayout.ALIGNMENT;
        }
        if (next < end && segment.endPosition() - next < RecordLayout.HEADER_LENGTH)
        {
            next = Math.min(end, segment.endPosition());
        }
        damagePosition = Math.min(next, end);
        return damagePosition;
    }

    /** Index the record that a reader is at. */
    private void add(final LogReader source)
    {
        final UnsafeBuffer buffer = source.buffer();
        final int offset = source.offset();
        final long position = source.position();
        if (!RecordType.isOfQueues(RecordLayout.type(buffer, offset)))
        {
            return;
        }
        memory.addRecord(position, RecordLayout.crc(buffer, offset), RecordLayout.storeTimestampMs(buffer, offset));
        recordOffset = (int)(position - segmentStart(memory));
        keys.visit(buffer, offset, visitor);
    }

    private void onKey(
        final int kind,
        final int topicId,
        final int distance,
        final DirectBuffer buffer,
        final int offset,
        final int length)
    {
        memory.addEntry(KeyIndexEntry.of(keyHash.hash(kind, topicId, buffer, offset, length), recordOffset + distance));
    }
}
