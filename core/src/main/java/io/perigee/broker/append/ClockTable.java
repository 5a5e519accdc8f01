package io.perigee.broker.append;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;

import java.util.List;

/**
 * The clock that has stamped the log, and its steps.
 * <pre>
 *   header of TERM   queueOffset: skew and AFTER_GAP, 0 if unknown; tagHash and userFlag: low and high half of the step
 *   row MEMBERS      id 1: skew i64; for each step forward: end i64, size i64; end of the last gap i64, if any
 * </pre>
 * A version without this table takes the row for the members, which an empty row after it replaces.
 */
public final class ClockTable implements ReplicatedTable
{
    /** Added to the skew of a term whose predecessor had another one. */
    static final long AFTER_GAP = 1L << 62;

    private static final int ROW_ID = 1;

    private ClockSteps steps = ClockSteps.NONE;
    private long skewMs;

    /** The step of the store times at a TERM record; negative for a step back. */
    public static long stepMs(final RecordView term)
    {
        return 0 == term.queueOffset() ?
            0 : (long)term.userFlag() << Integer.SIZE | Integer.toUnsignedLong((int)term.tagHash());
    }

    ClockSteps steps()
    {
        return steps;
    }

    long skewMs()
    {
        return skewMs;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        if (RecordType.TERM == record.type())
        {
            skewMs = record.queueOffset() & ~AFTER_GAP;
            steps = steps.with(record.storeTimestampMs(), stepMs(record));
            if (0 != (record.queueOffset() & AFTER_GAP))
            {
                steps = steps.withGap(record.storeTimestampMs());
            }
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (0 != skewMs || !steps.forward().isEmpty())
        {
            rows.add(List.of(steps), (all) ->
            {
                rows.row(RowType.MEMBERS, ROW_ID).putLong(skewMs);
                all.forward().forEach((step) -> rows.putLong(step.endMs()).putLong(step.sizeMs()));
                if (all.gapEndMs() > 0)
                {
                    rows.putLong(all.gapEndMs());
                }
                rows.row(RowType.MEMBERS, 0);
            });
        }
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.MEMBERS != row.type() || ROW_ID != row.id())
        {
            return false;
        }

        skewMs = row.getLong();
        while (row.hasMore())
        {
            final long endMs = row.getLong();
            steps = row.hasMore() ? steps.with(endMs, row.getLong()) : steps.withGap(endMs);
        }

        return true;
    }
}
