package io.perigee.broker.append;

import io.perigee.broker.config.RowCost;

import java.util.function.ToLongFunction;

/**
 * Admits a new row only while all tables together fit the heap, so that the broker can load what it has accepted.
 * Stored rows are never checked. Part of the sequencer.
 */
public final class TableSpace
{
    /** Each table may always have this fraction of the space, so that a large one does not stop the others. */
    private static final int GUARANTEED_DIVISOR = 128;
    private static final RowCost[] TABLES = RowCost.values();

    private final long maxBytes;
    private ToLongFunction<RowCost> rowCounts = (table) -> 0;

    TableSpace(final long maxBytes)
    {
        this.maxBytes = maxBytes;
    }

    /** Set the source of the number of rows in each table. */
    public void rowCounts(final ToLongFunction<RowCost> source)
    {
        rowCounts = source;
    }

    public int maxMib()
    {
        return (int)(maxBytes >> 20);
    }

    public boolean hasRoom(final RowCost table, final long newRows)
    {
        if (newRows <= 0 || table.bytesOf(rowCounts.applyAsLong(table) + newRows) <= maxBytes / GUARANTEED_DIVISOR)
        {
            return true;
        }

        long bytes = table.bytesOf(newRows);
        for (final RowCost each : TABLES)
        {
            bytes += each.bytesOf(rowCounts.applyAsLong(each));
        }
        return bytes <= maxBytes;
    }
}
