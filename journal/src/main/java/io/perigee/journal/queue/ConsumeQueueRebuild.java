package io.perigee.journal.queue;

import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogScanner;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.storage.JournalException;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Rebuilds blocks of consume queues from the log: damaged and missing ones that an agent wants to read, and those after
 * them. All queues share a walk through the log; a queue that needs earlier records waits for the next walk. A walk
 * passes a record that waits for a repair, so only the queues that lack entries there wait. Owned by housekeeping.
 */
final class ConsumeQueueRebuild
{
    /** Bytes of the log that one duty cycle reads, except for a last record that is longer. */
    private static final int BYTES_PER_CYCLE = 256 * 1024;
    private static final long NO_DAMAGE = -1;

    private final Long2ObjectHashMap<Run> waiting = new Long2ObjectHashMap<>();
    private final Long2ObjectHashMap<Run> walking = new Long2ObjectHashMap<>();
    /** By queue, the first offset that cannot be rebuilt before the next result of a repair. */
    private final Long2LongHashMap blocked = new Long2LongHashMap(Long.MAX_VALUE);
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private CommitLog log;
    private LogScanner scanner;
    private long seenResultCount;
    /** Start of the damage at the current position of the walk, or {@link #NO_DAMAGE}. */
    private long damagePosition;
    /** Position up to which the end of the damage was searched. */
    private long searchedPosition;
    /** Start of the last damage of the walk that waits for a repair, or {@link #NO_DAMAGE}. */
    private long repairPosition = NO_DAMAGE;
    private long rebuiltBlocks;
    private long completedRuns;

    /** Set the log. Nothing is rebuilt before. */
    void log(final CommitLog newLog)
    {
        log = newLog;
        scanner = newLog.newScanner();
    }

    /** Blocks that were rebuilt since the start. */
    long rebuiltBlocks()
    {
        return rebuiltBlocks;
    }

    /** Changes when more entries or records become readable. */
    long progress()
    {
        return rebuiltBlocks + completedRuns + seenResultCount;
    }

    /** Rebuild the block of an entry. Does nothing if a block of the queue is being rebuilt: the reader retries. */
    void add(final ConsumeQueue queue, final long queueOffset)
    {
        final long key = keyOf(queue.topicId(), queue.queueId());
        if (null != log && !waiting.containsKey(key) && !walking.containsKey(key) && queueOffset < blocked.get(key))
        {
            final Run run = new Run(queue, queueOffset);
            (walking.isEmpty() || run.position < scanner.cursor() ? waiting : walking).put(key, run);
        }
    }

    /** Rebuild nothing more of a queue. */
    void remove(final ConsumeQueue queue)
    {
        final long key = keyOf(queue.topicId(), queue.queueId());
        waiting.remove(key);
        walking.remove(key);
        blocked.remove(key);
    }

    /**
     * Do a bounded part of the work.
     *
     * @return 0 if there is nothing to do.
     * @throws JournalException of kind FULL if there is no space for a block; then readers must retry.
     */
    int doWork()
    {
        if (null != log && seenResultCount != log.repairs().resultCount())
        {
            seenResultCount = log.repairs().resultCount();
            blocked.clear();
            if (NO_DAMAGE != repairPosition)
            {
                // The walk may have passed the record of this result. The readers retry.
                walking.clear();
            }
            return 1;
        }
        if (null == log || walking.isEmpty() && waiting.isEmpty())
        {
            return 0;
        }
        try
        {
            walk();
        }
        catch (final JournalException ex)
        {
            walking.clear();
            throw ex;
        }
        return 1;
    }

    private void walk()
    {
        if (walking.isEmpty())
        {
            walking.putAll(waiting);
            waiting.clear();
            scanner.seek(walking.values().stream().mapToLong((run) -> run.position).min().orElseThrow());
            damagePosition = NO_DAMAGE;
            searchedPosition = NO_DAMAGE;
            repairPosition = NO_DAMAGE;
        }
        // Since the last cycle, segments may have been removed, and a cut may have replaced what was read ahead.
        scanner.refresh();
        scanner.seek(Math.max(scanner.cursor(), log.minPosition()));
        final long end = log.appendPosition();
        final long limit = Math.min(end, scanner.cursor() + BYTES_PER_CYCLE);
        while (!walking.isEmpty() && scanner.cursor() < limit)
        {
            step(limit);
        }
        if (scanner.cursor() >= end)
        {
            walking.values().forEach((run) -> run.skipTo(run.queue.files().endOffset()));
            completedRuns += walking.size();
            walking.clear();
        }
    }

    private void step(final long limit)
    {
        final RecordDefect defect = scanner.next();
        if (RecordDefect.NONE == defect)
        {
            addMessages(scanner.messages());
        }
        else if (RecordDefect.CHAIN == defect)
        {
            scanner.seek(scanner.cursor());
        }
        else if (scanner.position() >= limit)
        {
            scanner.seek(scanner.position());
        }
        else
        {
            if (scanner.position() != searchedPosition && log.repairs().request(scanner.position()))
            {
                repairPosition = scanner.position();
            }
            damagePosition = scanner.position() == searchedPosition ? damagePosition : scanner.position();
            final long next = scanner.search(scanner.position() + RecordLayout.ALIGNMENT, limit);
            searchedPosition = LogScanner.NOT_FOUND == next ? limit : next;
            scanner.seek(searchedPosition);
        }
    }

    private void addMessages(final MessageCursor message)
    {
        while (message.next())
        {
            final long key = keyOf(message.topicId(), message.queueId());
            final Run run = walking.get(key);
            if (null != run && run.add(message))
            {
                walking.remove(key);
                completedRuns++;
            }
        }
    }

    private static long keyOf(final int topicId, final int queueId)
    {
        return (long)topicId << Integer.SIZE | queueId;
    }

    /** Blocks of one queue that follow each other, from the first that must be rebuilt to the last. */
    private final class Run
    {
        private final ConsumeQueue queue;
        private final ByteBuffer view = ByteBuffer.allocateDirect(ConsumeQueuePage.LENGTH);
        private final UnsafeBuffer block = new UnsafeBuffer(view);
        /** End of the record before the next entry, or start of a batch record that may hold that entry, too. */
        private long position;
        private long nextOffset;

        Run(final ConsumeQueue queue, final long queueOffset)
        {
            this.queue = queue;
            final long minOffset = queue.minOffset();
            long first = queueOffset - queueOffset % ConsumeQueuePage.ENTRIES;
            while (first > minOffset && !queue.files().openAndRead(first - 1, entry))
            {
                first = queue.files().startOfMissing(first - 1);
            }
            nextOffset = Math.max(first, minOffset);
            position = first <= minOffset ? 0 :
                entry.recordPosition() + (entry.distance() > 0 ? 0 : Math.max(0, entry.length()));
        }

        /** Add a message; true if the next block is good, or there is none. */
        boolean add(final MessageCursor message)
        {
            final long queueOffset = message.queueOffset();
            if (queueOffset < nextOffset)
            {
                return false;
            }
            final boolean isDone = skipTo(queueOffset);
            position = scanner.cursor();
            return isDone || add(message.position(), message.length(), message.tagHash(), message.distance());
        }

        /** The log has no record for entries before an offset: they have left it, or are lost in damage. */
        boolean skipTo(final long queueOffset)
        {
            if (nextOffset < queueOffset && repairPosition >= position)
            {
                blocked.put(
                    keyOf(queue.topicId(), queue.queueId()), nextOffset - nextOffset % ConsumeQueuePage.ENTRIES);
                return true;
            }

            boolean isDone = false;
            if (nextOffset < queueOffset && position < log.minPosition() && NO_DAMAGE == damagePosition)
            {
                queue.trim(queueOffset, scanner.cursor());
                nextOffset = queueOffset;
                isDone = isGood(nextOffset);
            }
            while (nextOffset < queueOffset && !isDone)
            {
                isDone = add(Math.max(damagePosition, position), ConsumeQueueEntry.LOST, 0, 0);
            }
            return isDone;
        }

        private boolean add(final long messagePosition, final int length, final int tagHash, final int distance)
        {
            ConsumeQueueEntry.write(
                block, ConsumeQueuePage.offsetOf(nextOffset), messagePosition, length, tagHash, distance);
            nextOffset++;
            final long endOffset = queue.files().endOffset();
            final boolean isWhole = 0 == nextOffset % ConsumeQueuePage.ENTRIES;
            if (!isWhole && nextOffset != endOffset)
            {
                return false;
            }
            final long last = nextOffset - 1;
            if (queue.files().isNeeded(last))
            {
                queue.files().rewrite(last, view.clear().limit(
                    ConsumeQueuePage.offsetOf(last) + ConsumeQueueEntry.LENGTH));
                rebuiltBlocks++;
            }
            block.setMemory(0, ConsumeQueuePage.LENGTH, (byte)0);
            return isGood(nextOffset);
        }

        /** Whether the block of an offset need not be rebuilt. */
        private boolean isGood(final long queueOffset)
        {
            return queueOffset >= queue.files().endOffset() || queue.files().openAndRead(queueOffset, entry);
        }
    }
}
