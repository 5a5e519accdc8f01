package io.perigee.journal.queue;

import io.perigee.journal.JournalContext;
import io.perigee.journal.Names;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import org.agrona.concurrent.ManyToOneConcurrentArrayQueue;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import static io.perigee.journal.JournalContext.DIRECTORY;
import static io.perigee.journal.JournalContext.IS_SYNC;
import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;

/**
 * The consume queues of all topics, in {@code consumequeue/{topic}/{queueId}/}, derived from the log. A checkpoint
 * writes and forces them; a start restores them as of the checkpoint and replays the records after it. Without a
 * checkpoint all records are replayed. Methods are for housekeeping unless documented otherwise.
 */
public final class ConsumeQueueStore implements AutoCloseable
{
    /** Returned by {@link #offsetAt(ConsumeQueue, long, long)}: a block must be rebuilt first. */
    public static final long NOT_READY = -1;
    /** Stands before the id in the name of a directory. No topic name has it. */
    private static final char LATER = '.';
    /** Pages that one duty cycle of housekeeping writes. */
    private static final int PAGES_PER_CYCLE = 4096;
    /** Requests of readers that can wait. Others are repeated. */
    private static final int REQUESTS = 1024;
    /** Requests that one duty cycle of housekeeping serves. */
    private static final int REQUESTS_PER_CYCLE = 8;
    /** Queues that one call trims. */
    private static final int TRIMS_PER_CYCLE = 64;

    private final Path directory;
    private final ConsumeQueuePagePool pool;
    private final ConsumeQueuePageWriter pageWriter;
    private final ConsumeQueueStorage storage;
    private final ConsumeQueueRebuild rebuild = new ConsumeQueueRebuild();
    private final ConcurrentHashMap<String, ConsumeQueue> queues = new ConcurrentHashMap<>();
    private final ManyToOneConcurrentArrayQueue<ConsumeQueue> requests = new ManyToOneConcurrentArrayQueue<>(REQUESTS);
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    /** New queues, on their way from any agent into the list of housekeeping. */
    private final Queue<ConsumeQueue> added = new ConcurrentLinkedQueue<>();
    private final List<ConsumeQueue> list = new ArrayList<>();
    /** Deleted queues that are still in the list. */
    private final Set<ConsumeQueue> dropped = new HashSet<>();
    private volatile long readiness;
    private volatile long rebuiltBlocks;
    private int nextToWrite;
    private int nextToTrim;
    private long trimPosition;
    /** Position of the message that {@link #offsetAt(ConsumeQueue, long, long)} has found last. */
    private long foundPosition;
    private boolean isClosed;

    private ConsumeQueueStore(final JournalContext context)
    {
        directory = context.get(DIRECTORY).resolve(DirectoryLayout.CONSUME_QUEUES);
        pool = new ConsumeQueuePagePool(context.get(QUEUE_PAGE_POOL));
        pageWriter = new ConsumeQueuePageWriter(pool);
        storage = new ConsumeQueueStorage(
            context.storageIo(), context.get(DIRECTORY), context.get(QUEUE_FILE_ENTRIES), context.get(IS_SYNC));
    }

    /**
     * Open the store of a data directory. Touches no file: to be opened before the {@link CommitLog}, whose records are
     * appended while it is recovered.
     *
     * @param context of the journal; concluded here if it is not yet.
     * @return the store, in which all queues are empty.
     */
    public static ConsumeQueueStore open(final JournalContext context)
    {
        if (!context.isConcluded())
        {
            context.conclude();
        }
        return new ConsumeQueueStore(context);
    }

    /** Before any agent runs: set what wakes housekeeping when a reader waits for it, or pages become short. */
    public void onRequest(final Runnable signal)
    {
        pool.signal(signal);
    }

    /** Whether so few pages are free that the dispatcher may soon wait for housekeeping. */
    public boolean isShortOfPages()
    {
        return pool.isShort();
    }

    /** Most files that a store keeps open in a process with this limit. */
    public static int maxOpenFiles(final long openFileLimit)
    {
        return ConsumeQueueStorage.capacity(openFileLimit);
    }

    /**
     * Find or create a queue, for any agent. Allocates: callers keep the queue.
     *
     * @param topic   name of the topic: letters, digits, {@code - _ % |}.
     * @param topicId number of the topic in the records of the log.
     * @param queueId number of the queue within the topic.
     * @return the queue.
     * @throws IllegalArgumentException if the name or the number is not allowed.
     */
    public ConsumeQueue queue(final String topic, final int topicId, final int queueId)
    {
        checkName(topic);
        if (queueId < 0)
        {
            throw new IllegalArgumentException("queue " + queueId + " of topic " + topic + " is negative");
        }
        final ConsumeQueue known = queues.get(topic + '/' + queueId);
        return null == known ? findOrAdd(topic, topicId, queueId, queueId + 1)[0] : known;
    }

    /**
     * Find or create all queues of a topic.
     *
     * @param topic      name of the topic, as for {@link #queue(String, int, int)}, or its
     *                   {@link #laterDirectory(String, int)}.
     * @param topicId    number of the topic in the records of the log.
     * @param queueCount how many queues the topic has.
     * @return the queues by their numbers.
     * @throws IllegalArgumentException if the name is not allowed.
     */
    public ConsumeQueue[] queues(final String topic, final int topicId, final int queueCount)
    {
        checkName(topic);
        return findOrAdd(topic, topicId, 0, queueCount);
    }

    /**
     * Name of a topic's directory, if an earlier topic of the same name was deleted: the new one must not find its
     * files, even if a crash has left them.
     *
     * @return a name that no topic has.
     */
    public static String laterDirectory(final String topic, final int topicId)
    {
        return topic + LATER + topicId;
    }

    private static void checkName(final String topic)
    {
        final int end = topic.lastIndexOf(LATER);
        if (!Names.isTopic(end < 0 ? topic : topic.substring(0, end)))
        {
            throw new IllegalArgumentException("topic name " + topic + " must have 1 to " +
                Names.MAX_TOPIC_LENGTH + " characters of a-z A-Z 0-9 - _ % |");
        }
    }

    /**
     * Restore the offsets of a queue as of a checkpoint, instead of replaying it. Touches no file: they are opened and
     * checked when they are read. To be called before the first entry is appended, while no agent runs.
     *
     * @param queue      without entries.
     * @param minOffset  of its first entry.
     * @param nextOffset of the next message; equal to the min offset if there are no entries.
     */
    public void restore(final ConsumeQueue queue, final long minOffset, final long nextOffset)
    {
        queue.restore(minOffset, nextOffset);
    }

    /**
     * Set the log that damaged blocks are rebuilt from. Until then they cannot be read. To be called once, by the
     * thread that opens the log, before any agent runs.
     */
    public void log(final CommitLog log)
    {
        rebuild.log(log);
    }

    /**
     * Append an entry and do housekeeping's part in between as needed. For recovery only, while no agent runs.
     *
     * @param queue       to append to.
     * @param queueOffset of the message.
     * @param position    of its record in the log.
     * @param length      of its record in bytes.
     * @param tagHash     of the message.
     */
    public void replay(
        final ConsumeQueue queue, final long queueOffset, final long position, final int length, final long tagHash)
    {
        while (!queue.append(queueOffset, position, length, tagHash))
        {
            doWork();
        }
    }

    /**
     * Do a bounded part of the work: write pages that are full, keep pages ready, open files and rebuild blocks that
     * readers wait for.
     *
     * @return 0 if there is nothing more to do.
     * @throws JournalException of kind FULL if something found no room in the file system; all else was done, and the
     *                          next call tries again.
     */
    public int doWork()
    {
        return doWork(true);
    }

    /** Like {@link #doWork()}, but full pages collect for some milliseconds, so that fewer writes take them. */
    public int doWork(final long nowNs)
    {
        return doWork(pageWriter.isDue(nowNs));
    }

    private int doWork(final boolean isWriteDue)
    {
        JournalException noRoom = null;
        int workCount = serveRequests() + trimSome() + pool.replenish();
        try
        {
            workCount += rebuildSome();
        }
        catch (final JournalException ex)
        {
            noRoom = full(ex);
            // Nothing is ready, but readers must retry.
            readiness = readiness + 1;
        }
        try
        {
            // Only a backlog counts: otherwise the thread would wake for each page, and take a core from messages.
            workCount += isWriteDue ? pageWriter.write(PAGES_PER_CYCLE) / PAGES_PER_CYCLE : 0;
        }
        catch (final JournalException ex)
        {
            noRoom = full(ex);
        }
        if (null != noRoom)
        {
            throw noRoom;
        }
        return workCount;
    }

    /** Changes when entries may have become readable that were {@link ConsumeQueue#NOT_READY}. Any agent. */
    public long readiness()
    {
        return readiness;
    }

    /** Blocks that were found damaged since the start; those that are missing do not count. Any agent. */
    public long damagedBlocks()
    {
        return storage.damagedBlocks().get();
    }

    /** Blocks that were rebuilt from the log since the start. Any agent. */
    public long repairedBlocks()
    {
        return rebuiltBlocks;
    }

    /**
     * Write entries that are in memory only, also those of pages that are not full, which stay open. Once it has
     * returned true, all entries are in files that could be read when the first call of the round was made; the next
     * call starts another round.
     *
     * @param queueLimit how many queues to look at, at most.
     * @return true when the round is complete.
     * @throws JournalException of kind FULL if the file system is full; the next call tries again.
     */
    public boolean writeOpenPages(final int queueLimit)
    {
        final List<ConsumeQueue> all = list();
        final int end = Math.min(all.size(), nextToWrite + queueLimit);
        while (nextToWrite < end)
        {
            if (!dropped.contains(all.get(nextToWrite)))
            {
                all.get(nextToWrite).writeOpen();
            }
            nextToWrite++;
        }
        final boolean isDone = end == all.size();
        nextToWrite = isDone ? 0 : end;
        return isDone;
    }

    /**
     * Make durable what was written before the first call of the round: entries, checks of blocks, names of files. Each
     * call forces one file or directory; the one after that which has returned true starts another round.
     *
     * @return true when the round is complete.
     * @throws JournalException of kind FAILED if a force fails, or FULL if the file system is full; after the latter
     *                          the next call tries again.
     */
    public boolean force()
    {
        return storage.force();
    }

    /**
     * Remove entries that point before a position of the log, and delete files without others. The min offset of each
     * queue becomes that of its first entry at or after the position. {@link #doWork()} goes on with it. A queue whose
     * entries must be rebuilt follows later.
     *
     * @param minPosition where the log starts.
     * @return true when all queues are done.
     */
    public boolean trim(final long minPosition)
    {
        if (minPosition > trimPosition)
        {
            trimPosition = minPosition;
            nextToTrim = 0;
        }
        trimSome();
        return list().size() == nextToTrim;
    }

    /**
     * Delete the queues of a deleted topic with their files. Waits for the disk. The dispatcher has passed the deletion
     * and appends no more entries; readers find the queues empty.
     *
     * @param deleted all queues of the topic.
     */
    public void delete(final List<ConsumeQueue> deleted)
    {
        for (final ConsumeQueue queue : deleted)
        {
            rebuild.remove(queue);
            queue.delete();
            queues.remove(queue.name());
        }
        dropped.addAll(deleted);
        if (dropped.size() > list().size() / 8)
        {
            // Rounds go on where they are: frequent deletions would keep them from ending.
            nextToWrite -= droppedBefore(nextToWrite);
            nextToTrim -= droppedBefore(nextToTrim);
            list.removeIf(dropped::contains);
            dropped.clear();
        }

        final Path topic = directory.resolve(deleted.get(0).name()).getParent();
        if (storage.storageIo().list(topic).isEmpty())
        {
            storage.deleteDirectory(topic);
        }
    }

    /**
     * Find the first message of a queue at or after a position of the log.
     *
     * @param queue      to search.
     * @param fromOffset of a message that may be the one; those before it are not.
     * @param position   in the log.
     * @return its queue offset, the max offset if there is none, or {@link #NOT_READY}: call {@link #doWork()} first.
     */
    public long offsetAt(final ConsumeQueue queue, final long fromOffset, final long position)
    {
        long low = Math.max(fromOffset, queue.minOffset());
        long high = queue.maxOffset();
        // The first entry is often the one.
        for (long middle = low; low < high; middle = low + high >>> 1)
        {
            if (!isReadable(queue, middle))
            {
                return NOT_READY;
            }
            if (entry.position() < position)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
                foundPosition = entry.position();
            }
        }
        return low;
    }

    /** Write all entries and close all files. No agent may use a queue after this. */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            try
            {
                queues.values().forEach(ConsumeQueue::closePage);
                pageWriter.write(Integer.MAX_VALUE);
            }
            finally
            {
                storage.close();
            }
        }
    }

    private ConsumeQueue[] findOrAdd(final String topic, final int topicId, final int fromId, final int toId)
    {
        final ConsumeQueue[] found = new ConsumeQueue[toId - fromId];
        for (int i = 0; i < found.length; i++)
        {
            final int queueId = fromId + i;
            found[i] = queues.computeIfAbsent(topic + '/' + queueId, (name) ->
            {
                final ConsumeQueue queue = new ConsumeQueue(name, topicId, queueId, pool,
                    new ConsumeQueueFiles(storage, directory.resolve(name), name), requests);
                added.add(queue);
                return queue;
            });
        }
        return found;
    }

    private List<ConsumeQueue> list()
    {
        for (ConsumeQueue queue = added.poll(); null != queue; queue = added.poll())
        {
            list.add(queue);
        }
        return list;
    }

    private int droppedBefore(final int index)
    {
        return (int)list.subList(0, index).stream().filter(dropped::contains).count();
    }

    private int serveRequests()
    {
        // The size includes a slot that a reader has claimed but not filled, for which a poll returns null.
        final int limit = Math.min(REQUESTS_PER_CYCLE, requests.size());
        int count = 0;
        for (ConsumeQueue queue; count < limit && null != (queue = requests.poll()); count++)
        {
            final long queueOffset = queue.wantedOffset();
            if (queueOffset < queue.minOffset() || isReadable(queue, queueOffset))
            {
                readiness = readiness + 1;
            }
            queue.served();
        }
        return count;
    }

    /** Read an entry; if that is not possible, have its block rebuilt. */
    private boolean isReadable(final ConsumeQueue queue, final long queueOffset)
    {
        final boolean isRead = queueOffset >= queue.files().endOffset() ?
            ConsumeQueue.FOUND == queue.read(queueOffset, entry) : queue.files().openAndRead(queueOffset, entry);
        if (!isRead)
        {
            rebuild.add(queue, queueOffset);
        }
        return isRead;
    }

    private int rebuildSome()
    {
        final long before = rebuild.progress();
        final int workCount = rebuild.doWork();
        if (workCount > 0)
        {
            rebuiltBlocks = rebuild.rebuiltBlocks();
            if (before < rebuild.progress())
            {
                readiness = readiness + 1;
                // They may point to records that were removed from the log.
                nextToTrim = 0;
            }
        }
        return workCount;
    }

    private int trimSome()
    {
        final List<ConsumeQueue> all = list();
        final int from = nextToTrim;
        nextToTrim = Math.min(all.size(), from + TRIMS_PER_CYCLE);
        for (int i = from; i < nextToTrim; i++)
        {
            trim(all.get(i));
            all.get(i).onTrimmed(trimPosition);
        }
        return nextToTrim - from;
    }

    private void trim(final ConsumeQueue queue)
    {
        if (queue.minOffset() >= queue.maxOffset() || queue.minPosition() >= trimPosition || dropped.contains(queue))
        {
            return;
        }
        foundPosition = trimPosition;
        final long offset = offsetAt(queue, queue.minOffset(), trimPosition);
        if (offset != queue.minOffset())
        {
            final boolean isKnown = NOT_READY != offset && isReadable(queue, offset - 1) && !entry.isLost();
            queue.onRemoval(isKnown ? entry.position() + 1 : trimPosition);
        }
        if (NOT_READY != offset)
        {
            queue.trim(offset, foundPosition);
        }
    }

    private static JournalException full(final JournalException ex)
    {
        if (JournalException.Kind.FULL != ex.kind())
        {
            throw ex;
        }
        return ex;
    }
}
