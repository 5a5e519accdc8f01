package io.perigee.gateway.pop;

import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.gateway.consume.GroupQueue;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReader;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The next message of a group in one queue, and the messages that were delivered but not acknowledged.
 */
final class PopQueue
{
    /** Of a message in memory, beside its record. */
    private static final int OVERHEAD_BYTES = 256;
    private static final int DEAD_LETTER = -1;
    /** Until the next attempt to store a dead letter. */
    private static final long DEAD_LETTER_RETRY_MS = 5000;

    private final PopTopic topic;
    private final QueueName name;
    private final GroupQueue group;
    private final TreeMap<Long, Delivered> byOffset = new TreeMap<>();
    private final TreeSet<Delivered> byTime = new TreeSet<>((a, b) ->
        a.visibleNs == b.visibleNs ? Long.compare(a.offset(), b.offset()) : Long.signum(a.visibleNs - b.visibleNs));
    /** Joins the group and finds its start; null unless that is under way. */
    private CompletableFuture<Long> joining;
    private QueueReader reader;
    private Filter filter;
    /** Where the next reader starts. */
    private long startOffset = GroupOffset.NONE;

    PopQueue(final PopTopic topic, final QueueName name, final GroupQueue group)
    {
        this.topic = topic;
        this.name = name;
        this.group = group;
        group.hold();
    }

    /** Deliver the messages whose time is over, then new ones. In order, new ones wait for all earlier ones. */
    void fill(final Pop pop, final Filter newFilter)
    {
        if (group.isClosed() || !hasJoined(pop))
        {
            return;
        }
        followReset();
        redeliver(pop);
        if (pop.isOrderly && !byOffset.isEmpty())
        {
            return;
        }

        StoredMessage message = peek(pop.owner, newFilter);
        while (null != message && pop.batch.hasRoom() && topic.invisibleBytes.hasRoom(topic))
        {
            final Delivered delivered = new Delivered(message, topic.loop.epochMs());
            deliver(delivered, pop);
            byOffset.put(delivered.offset(), delivered);
            topic.invisibleBytes.take(topic, delivered.lengthBytes());
            message = reader.advance();
        }
    }

    /** Whether the group is done with a message, so that this gateway does not deliver it again. */
    boolean isDone(final long offset)
    {
        return offset < nextOffset() && !byOffset.containsKey(offset);
    }

    /** The receipt of any delivery counts, unless it is from before a reset. */
    void acknowledge(final long offset, final long popTimeMs)
    {
        final Delivered delivered = byOffset.get(offset);
        if (null != delivered && popTimeMs >= delivered.firstPopTimeMs)
        {
            remove(delivered);
            if (byOffset.isEmpty())
            {
                topic.serve();
            }
        }
    }

    /** Returns false unless the receipt is of the last delivery. */
    boolean hide(final long offset, final long popTimeMs, final long invisibleMs)
    {
        final Delivered delivered = byOffset.get(offset);
        final boolean isValid = null != delivered && popTimeMs >= delivered.lastPopTimeMs;
        if (isValid)
        {
            hide(delivered, invisibleMs);
        }
        return isValid;
    }

    void scan()
    {
        if (group.isCurrent())
        {
            followReset();
            group.advance(firstOpenOffset());
        }
    }

    /** Returns true if the broker has the offset. */
    boolean flush()
    {
        scan();
        return group.flush();
    }

    long remainingCount()
    {
        return null == reader ? 0 : Math.max(0, reader.maxOffset() - reader.offset());
    }

    boolean hidesAfter(final long timeNs)
    {
        return !byTime.isEmpty() && byTime.last().visibleNs - timeNs > 0;
    }

    /** Whether the gateway has left the group, so that it can be deleted. */
    boolean isReleased()
    {
        return group.isClosed();
    }

    void close()
    {
        restartAt(GroupOffset.NONE);
        removeFrom(0);
        group.letGo();
    }

    /** Throws the reason if the broker refuses the group. */
    private boolean hasJoined(final Pop pop)
    {
        if (null == joining && (startOffset < 0 || !group.isCurrent()))
        {
            joining = group.load().thenCompose((stored) -> stored >= 0 ?
                CompletableFuture.completedFuture(stored) : firstOffset(pop.startsAtFirst).thenCompose(group::startAt));
        }
        if (null != joining && joining.isDone())
        {
            final CompletableFuture<Long> joined = joining;
            joining = null;
            final long offset = joined.join();
            startOffset = startOffset < 0 ? offset : startOffset;
        }
        return null == joining;
    }

    private CompletableFuture<Long> firstOffset(final boolean startsAtFirst)
    {
        return topic.groups.session().range(name).thenCombine(topic.groups.isYoung(name),
            (range, isYoung) -> startsAtFirst || isYoung ? range.minOffset() : range.maxOffset());
    }

    private void followReset()
    {
        final long resetOffset = group.takeReset();
        if (resetOffset >= 0)
        {
            restartAt(resetOffset);
            removeFrom(0);
        }
    }

    private StoredMessage peek(final Object owner, final Filter newFilter)
    {
        if (null != reader && reader.movedOffset() >= 0)
        {
            if (reader.isCut())
            {
                group.onCut(reader.movedOffset());
            }
            else if (reader.movedOffset() > reader.offset())
            {
                topic.groups.reportLoss(topic.group + ' ' + name, "group '" + topic.group + "' skips the offsets " +
                    reader.offset() + " to " + (reader.movedOffset() - 1) + " in " + name + ", which were deleted (" +
                    ErrorCode.OFFSET_TOO_SMALL.label() + "): consume faster, or retain messages for longer");
            }
            restartAt(reader.movedOffset());
            removeFrom(startOffset);
        }
        if (null == reader || !newFilter.equals(filter))
        {
            restartAt(nextOffset());
            filter = newFilter;
            reader = topic.groups.readers().open(owner, name, filter, startOffset);
            reader.listen(topic::serve);
        }

        try
        {
            return reader.peek();
        }
        catch (final PerigeeException ex)
        {
            restartAt(nextOffset());
            group.reload();
            throw ex;
        }
    }

    private void redeliver(final Pop pop)
    {
        Delivered due = byTime.isEmpty() ? null : pop.isOrderly ? byOffset.firstEntry().getValue() : byTime.first();
        final long nowNs = topic.loop.nowNs();
        while (null != due && nowNs - due.visibleNs > 0 && pop.batch.hasRoom())
        {
            if (due.count > topic.maxRetries.getAsInt() && !due.isUnreadable)
            {
                giveUp(due);
            }
            else
            {
                deliver(due, pop);
            }
            final Map.Entry<Long, Delivered> next = byOffset.higherEntry(due.offset());
            due = !pop.isOrderly ? byTime.first() : null == next ? null : next.getValue();
        }
    }

    private void deliver(final Delivered delivered, final Pop pop)
    {
        pop.batch.addPopped(delivered.message, delivered.count, delivered.firstPopTimeMs);
        delivered.count++;
        delivered.lastPopTimeMs = topic.loop.epochMs();
        hide(delivered, pop.invisibleMs);
    }

    private void giveUp(final Delivered delivered)
    {
        final RecordView record = delivered.message.record();
        final MessageLocation location = new MessageLocation(
            record.topicId(), record.queueId(), record.queueOffset(), record.position(), record.storeTimestampMs());
        hide(delivered, DEAD_LETTER_RETRY_MS);
        group.sendBack(location, DEAD_LETTER, 0).whenComplete((ignored, failure) ->
        {
            if (null == failure)
            {
                remove(delivered);
            }
            else if (ErrorCode.MESSAGE_NOT_FOUND == Futures.code(failure) || ErrorCode.CORRUPT == Futures.code(failure))
            {
                delivered.isUnreadable = true;
            }
        });
    }

    private void hide(final Delivered delivered, final long invisibleMs)
    {
        byTime.remove(delivered);
        delivered.visibleNs = topic.loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(invisibleMs);
        byTime.add(delivered);
    }

    private void remove(final Delivered delivered)
    {
        if (byOffset.remove(delivered.offset(), delivered))
        {
            byTime.remove(delivered);
            topic.invisibleBytes.take(topic, -delivered.lengthBytes());
        }
    }

    private void removeFrom(final long offset)
    {
        List.copyOf(byOffset.tailMap(offset).values()).forEach(this::remove);
    }

    private long firstOpenOffset()
    {
        return byOffset.isEmpty() ? nextOffset() : byOffset.firstKey();
    }

    private long nextOffset()
    {
        return null == reader ? startOffset : reader.offset();
    }

    private void restartAt(final long offset)
    {
        startOffset = offset;
        if (null != reader)
        {
            reader.close();
            reader = null;
        }
    }

    private static final class Delivered
    {
        final StoredMessage message;
        final long firstPopTimeMs;
        long lastPopTimeMs;
        long visibleNs;
        int count;
        /** It is deleted or damaged, so it cannot become a dead letter, and is delivered until it is acknowledged. */
        boolean isUnreadable;

        Delivered(final StoredMessage message, final long firstPopTimeMs)
        {
            this.message = message;
            this.firstPopTimeMs = firstPopTimeMs;
        }

        long offset()
        {
            return message.record().queueOffset();
        }

        int lengthBytes()
        {
            return message.record().length() + OVERHEAD_BYTES;
        }
    }
}
