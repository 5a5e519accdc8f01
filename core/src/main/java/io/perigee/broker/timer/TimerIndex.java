package io.perigee.broker.timer;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.storage.JournalException;
import org.agrona.ErrorHandler;
import org.agrona.collections.LongHashSet;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The keys of all committed timers that may wait, as sorted runs. It reads only those parts of the log that the table
 * names. Part of the {@link TimerLoader}.
 */
final class TimerIndex
{
    private final TreeMap<Long, TimerRun> runs = new TreeMap<>();
    /** Runs that take no further keys and have no file yet. Only a full disk lets them gather. */
    private final ArrayDeque<TimerRun> unwritten = new ArrayDeque<>();
    private final TimerTable table;
    private final CommitLog log;
    private final TimerScanner scanner;
    private final TimerRunFiles files;
    private final ErrorHandler errorHandler;
    private final TimerKey key = new TimerKey();
    private final int maxRunSize;
    private final long segmentLength;
    /** Start positions of the files of an earlier run of the broker that are not checked yet; null at first. */
    private ArrayDeque<Long> unchecked;
    /** The run that takes keys; null if there is none. */
    private TimerRun open;
    /** The runs have all timers before this position. */
    private long indexedPosition;
    private TimerSpan[] sweptSpans;
    private long sweptMinPosition;
    private long seenRepairCount;
    private long seenResultCount;

    TimerIndex(
        final TimerTable table,
        final CommitLog log,
        final TimerScanner scanner,
        final int maxRunSize,
        final ErrorHandler errorHandler)
    {
        this.table = table;
        this.log = log;
        this.scanner = scanner;
        this.maxRunSize = maxRunSize;
        this.errorHandler = errorHandler;
        files = new TimerRunFiles(log.context());
        segmentLength = log.context().get(JournalContext.SEGMENT_LENGTH);
    }

    /** Do a step towards a position that is committed; returns false if it has all timers before that. */
    boolean follow(final long commitPosition, final long limitPosition)
    {
        unchecked = null == unchecked ? new ArrayDeque<>(files.list()) : unchecked;
        if (!unchecked.isEmpty())
        {
            adopt(unchecked.remove(), commitPosition);
            return true;
        }

        final long repairCount = log.repairs().repairCount();
        if (repairCount != seenRepairCount)
        {
            seenRepairCount = repairCount;
            runs.values().stream().filter((run) -> run.hasGap).toList().forEach(this::rewind);
        }
        final long resultCount = log.repairs().resultCount();
        if (resultCount != seenResultCount)
        {
            seenResultCount = resultCount;
            runs.values().stream().filter((run) -> TimerScanner.NOTHING_HIDDEN != run.hiddenPosition).toList()
                .forEach(this::rewind);
        }

        final TimerSpan[] spans = table.spans();
        if (spans != sweptSpans || log.minPosition() != sweptMinPosition)
        {
            sweep(spans);
        }

        int next = spans.length;
        while (next > 0 && spans[next - 1].endPosition > indexedPosition)
        {
            next--;
        }
        return next < spans.length && follow(spans[next], limitPosition);
    }

    /** Write the next file, if one is due; returns whether it has. */
    boolean write()
    {
        final TimerRun run = unwritten.peek();
        if (null != run)
        {
            files.write(run);
            unwritten.remove().keys = null;
        }
        return null != run;
    }

    /** The first run that starts after a position; null if there is none. */
    TimerRun after(final long position)
    {
        final Map.Entry<Long, TimerRun> entry = runs.higherEntry(position);
        return null == entry ? null : entry.getValue();
    }

    /** Offer the keys of a run to a load; returns false if the run was damaged, so that the index lacks timers. */
    boolean search(final TimerRun run, final TimerLoad load)
    {
        load.hiddenPosition = Math.max(load.hiddenPosition, run.hiddenPosition);
        if (null != run.keys)
        {
            for (int i = 0; i < run.keys.size(); i++)
            {
                load.offer(run.keys.get(i, key));
            }
        }
        else if (!files.search(run, load))
        {
            errorHandler.onError(new JournalException(JournalException.Kind.INVALID, files.path(run.startPosition) +
                " was damaged and is rebuilt from the log, nothing is lost: check the device"));
            rewind(run);
            return false;
        }
        return true;
    }

    /** Read the part of the log of a run again. */
    private void rewind(final TimerRun run)
    {
        remove(run);
        closeRun();
        indexedPosition = Math.min(indexedPosition, run.startPosition);
    }

    private boolean follow(final TimerSpan span, final long limitPosition)
    {
        final long endPosition = Math.min(span.endPosition, limitPosition);
        final long position = Math.max(indexedPosition, span.startPosition);
        if (position >= endPosition)
        {
            return false;
        }

        final Map.Entry<Long, TimerRun> entry = runs.floorEntry(position);
        final TimerRun before = null == entry ? null : entry.getValue();
        if (null != before && before.endPosition > position)
        {
            indexedPosition = before.endPosition;
            return true;
        }

        if (null == open || open != before || open.startPosition / segmentLength != position / segmentLength)
        {
            closeRun();
            open = new TimerRun(position);
            open.keys = new TimerHeap(maxRunSize);
            runs.put(position, open);
        }
        final TimerRun next = after(position);
        scan(position, null == next ? endPosition : Math.min(endPosition, next.startPosition));
        return true;
    }

    private void scan(final long position, final long endPosition)
    {
        scanner.begin(position, endPosition);
        while (!open.keys.isFull() && scanner.next())
        {
            open.keys.add(scanner.key);
        }

        if (scanner.awaitsRepair())
        {
            scanner.skipAwaited();
        }
        open.hiddenPosition = Math.max(open.hiddenPosition, scanner.hiddenPosition());
        open.hasGap |= scanner.hasSkipped();
        indexedPosition = scanner.cursor();
        open.endPosition = indexedPosition;
        if (scanner.lastPosition() >= position && scanner.lastPosition() < indexedPosition)
        {
            open.lastPosition = scanner.lastPosition();
            open.lastCrc = scanner.lastCrc();
        }
        if (open.keys.isFull())
        {
            closeRun();
        }
    }

    private void closeRun()
    {
        if (null != open && open.startPosition == open.endPosition)
        {
            remove(open);
        }
        else if (null != open)
        {
            unwritten.add(open);
            open = null;
        }
    }

    /** Files come in the order of their positions. */
    private void adopt(final long startPosition, final long commitPosition)
    {
        final TimerRun run = files.open(startPosition);
        if (null != run && run.endPosition <= commitPosition && run.lastPosition >= startPosition &&
            (runs.isEmpty() || runs.lastEntry().getValue().endPosition <= startPosition) &&
            scanner.hasRecord(run.lastPosition, run.lastCrc))
        {
            runs.put(startPosition, run);
        }
        else
        {
            files.delete(startPosition);
        }
    }

    /** Remove the runs of segments in which no timer waits. */
    private void sweep(final TimerSpan[] spans)
    {
        sweptSpans = spans;
        sweptMinPosition = log.minPosition();
        final LongHashSet segments = new LongHashSet();
        Stream.of(spans).forEach((span) -> segments.add(span.startPosition / segmentLength));
        List.copyOf(runs.values()).stream()
            .filter((run) -> run.startPosition < sweptMinPosition ||
                !segments.contains(run.startPosition / segmentLength))
            .forEach(this::remove);
    }

    private void remove(final TimerRun run)
    {
        runs.remove(run.startPosition);
        unwritten.remove(run);
        open = run == open ? null : open;
        files.delete(run.startPosition);
    }
}
