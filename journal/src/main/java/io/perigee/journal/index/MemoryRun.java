package io.perigee.journal.index;

import java.util.Arrays;

/**
 * A run that is not in a file yet: the newest part of the index, or one that replaces a missing file. Its entries stand
 * in the order of the log.
 */
final class MemoryRun extends KeyIndexRun
{
    private static final int EXCESS_ENTRIES = 32 * 1024;

    private final int maxEntries;
    private long[] entries;
    private boolean isSealed;

    /**
     * Create an empty run.
     *
     * @param beginPosition in the log.
     * @param entries       memory to use; replaced when it is full.
     * @param maxEntries    that the run may have.
     */
    MemoryRun(final long beginPosition, final long[] entries, final int maxEntries)
    {
        super(beginPosition);
        this.entries = entries;
        this.maxEntries = maxEntries;
    }

    boolean hasRoom(final int count)
    {
        return entryCount + count <= maxEntries;
    }

    void addRecord(final long position, final int crc, final long storeTimestampMs)
    {
        lastRecordPosition = position;
        lastRecordCrc = crc;
        gapToMs = Long.MAX_VALUE == gapToMs ? storeTimestampMs : gapToMs;
        firstStoreTimestampMs = Math.min(firstStoreTimestampMs, storeTimestampMs);
        lastStoreTimestampMs = Math.max(lastStoreTimestampMs, storeTimestampMs);
    }

    void addGap(final long position)
    {
        if (gapPosition < 0)
        {
            gapPosition = position;
            gapFromMs = lastStoreTimestampMs;
        }
        gapToMs = Long.MAX_VALUE;
    }

    void addEntry(final long entry)
    {
        final int count = (int)entryCount;
        if (count == entries.length)
        {
            // The last record may exceed the limit.
            entries = Arrays.copyOf(entries, Math.min(2 * count, Math.max(count, maxEntries) + EXCESS_ENTRIES));
        }
        entries[count] = entry;
        entryCount++;
    }

    long[] entries()
    {
        return entries;
    }

    boolean isSealed()
    {
        return isSealed;
    }

    /** Nothing is added from now on: the run can be written. */
    void seal()
    {
        isSealed = true;
    }

    @Override
    long floor(final long hash, final long bound)
    {
        final int maxOffset = KeyIndexEntry.segmentOffset(bound);
        int low = 0;
        int high = (int)entryCount;
        while (low < high)
        {
            final int middle = low + high >>> 1;
            if (KeyIndexEntry.segmentOffset(entries[middle]) <= maxOffset)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }
        int index = low - 1;
        while (index >= 0 && !KeyIndexEntry.isOf(entries[index], hash))
        {
            index--;
        }
        return index < 0 ? KeyIndexEntry.NONE : entries[index];
    }
}
