package io.perigee.gateway.pop;

import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.gateway.consume.GroupQueue;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReadAhead;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The next message of a group in one queue, and the messages that were delivered but not acknowledged.
 * An orderly batch is repeated from its first open message, so it keeps the acknowledged ones after that.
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
    /** Without the acknowledged ones. */
    private final TreeSet<Delivered> byTime = new TreeSet<>((a, b) ->
        a.visibleNs == b.visibleNs ? Long.compare(a.offset(), b.offset()) : Long.signum(a.visibleNs - b.visibleNs));
    /** Joins the group and finds its start; null unless that is under way. */
    private CompletableFuture<Long> joining;
    /** Whether the group is new and the queue has messages; null unless a notification waits for that. */
    private CompletableFuture<Boolean> backlog;
    private QueueReadAhead reader;
    private Filter filter;
    /** Where the next reader starts. */
    private long startOffset = GroupOffset.NONE;

    PopQueue(final PopTopic topic, final QueueName name, final GroupQueue group)
    {
        this.topic = topic;
        this.name = name;
        this.group = group;
        group.hold();
        group.onPulledReset(this::resetTo);
    }

    /** Deliver the messages whose time is over, then new ones. In order, new ones wait for all earlier ones. */
    void fill(final Pop pop, final Filter newFilter)
    {
        if (group.isClosed() || pop.isNotification() && !mayJoinFor(pop) || !hasJoined(pop))
        {
            return;
        }
        followReset();
        final long nowNs = topic.loop.nowNs();
        if (pop.isOrderly && hidesAfter(nowNs) && !isRepeatedBy(pop))
        {
            return;
        }

        if (pop.isNotification())
        {
            pop.notifyIf(hasMessage(pop, newFilter, nowNs));
        }
        else if (pop.isOrderly && !byOffset.isEmpty() && isExhausted(byOffset.firstEntry().getValue(), pop))
        {
            giveUp(byOffset.firstEntry().getValue());
        }
        else
        {
            redeliver(pop, nowNs);
            deliverNew(pop, newFilter);
        }
    }

    boolean isRepeatedBy(final Pop pop)
    {
        return !byTime.isEmpty() && pop.repeats(byTime.last().attemptId);
    }

    /** Whether the group is done with a message, so that this gateway does not deliver it again. */
    boolean isDone(final long offset)
    {
        return offset < nextOffset() && (!byOffset.containsKey(offset) || byOffset.get(offset).isAcknowledged);
    }

    /** The receipt of any delivery counts, unless it is from before a reset. */
    void acknowledge(final long offset, final long popTimeMs)
    {
        final Delivered delivered = byOffset.get(offset);
        if (null != delivered && popTimeMs >= delivered.firstPopTimeMs)
        {
            finish(delivered);
            if (!hidesAfter(topic.loop.nowNs()))
            {
                topic.serve();
            }
        }
    }

    /** Returns false unless the receipt is of the last delivery. */
    boolean hide(final long offset, final long popTimeMs, final long invisibleMs)
    {
        final Delivered delivered = byOffset.get(offset);
        final boolean isValid = null != delivered && !delivered.isAcknowledged && popTimeMs >= delivered.lastPopTimeMs;
        if (isValid)
        {
            hide(delivered, invisibleMs);
        }
        return isValid;
    }

    /** A reset is left to the next pop or pull, because the group may have changed its mode. */
    void scan()
    {
        if (group.isCurrent())
        {
            group.advance(firstOpenOffset());
        }
    }

    /** Returns true if the broker has the offset. */
    boolean flush()
    {
        scan();
        return group.flush();
    }

    /** Whether an answer of the broker may still bring a stored message. */
    boolean awaitsBroker()
    {
        return null != joining && !joining.isDone() || null != backlog && !backlog.isDone() ||
            null != reader && reader.isLoading();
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
        group.onPulledReset(null);
        group.letGo();
    }

    /** A notification does not name the start of a new group, so it leaves a queue with messages to the first pop. */
    private boolean mayJoinFor(final Pop notification)
    {
        if (startOffset >= 0 || null != joining)
        {
            return true;
        }
        final CompletableFuture<Boolean> query = null != backlog ? backlog : group.load().thenCombine(
            topic.groups.session().range(name), (stored, range) -> stored < 0 && range.maxOffset() > range.minOffset());
        backlog = query.isDone() ? null : query;
        notification.notifyIf(query.getNow(false));
        return query.isDone() && !query.join();
    }

    /** Throws the reason if the broker refuses the group. */
    private boolean hasJoined(final Pop pop)
    {
        if (null == joining && (startOffset < 0 || !group.isCurrent()))
        {
            joining = group.load().thenCompose((stored) -> stored >= 0 ?
                CompletableFuture.completedFuture(stored) : firstOffset(pop).thenCompose(group::startAt));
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

    private CompletableFuture<Long> firstOffset(final Pop pop)
    {
        return topic.groups.session().range(name).thenCombine(
            topic.groups.startOffset(pop.owner, topic.group, name, true, pop.isOrderly),
            (range, start) -> start >= 0 && !name.holdsRetries() ? start :
            pop.startsAtFirst || start >= 0 ? range.minOffset() : range.maxOffset());
    }

    private void followReset()
    {
        final long resetOffset = group.takeReset();
        if (resetOffset >= 0)
        {
            resetTo(resetOffset);
        }
    }

    private void resetTo(final long offset)
    {
        restartAt(offset);
        removeFrom(0);
    }

    /** The queue waits at a damaged message, and for an orderly pop also at removed ones. */
    private StoredMessage peek(final Pop pop, final Filter newFilter)
    {
        if (null != reader && pop.isOrderly && reader.removedCount() > 0 && !reader.skipsGaps())
        {
            reader.reportWait(topic.group);
            return null;
        }
        if (null != reader && reader.movedOffset() >= 0)
        {
            followMove();
        }
        if (null == reader || !newFilter.equals(filter))
        {
            restartAt(nextOffset());
            filter = newFilter;
            reader = topic.groups.readers().open(pop.owner, name, filter, startOffset);
            reader.listen(topic::serve);
        }
        if (group.waitsAfterLoss(reader, pop.isOrderly))
        {
            reader.reportWait(topic.group, ErrorCode.WAITS_AFTER_LOSS);
            return null;
        }
        if (pop.isOrderly && !group.isCurrent())
        {
            // The answer after a cut may show a loss.
            return null;
        }
        if (reader.isAtDamage())
        {
            reader.reportWait(topic.group);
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

    private void followMove()
    {
        if (reader.isCut())
        {
            group.onCut(reader.movedOffset()).thenRun(topic::serve);
        }
        else if (reader.removedCount() > 0)
        {
            reader.reportRemoved(topic.group);
        }
        restartAt(reader.movedOffset());
        removeFrom(startOffset);
    }

    /** By offset, because a batch acknowledgement counts from the first message of a response. */
    private void redeliver(final Pop pop, final long nowNs)
    {
        final Collection<Delivered> due = pop.isOrderly ? byOffset.values() : byTime.stream()
            .takeWhile((delivered) -> delivered.isVisible(nowNs)).limit(pop.batch.maxCount())
            .sorted(Comparator.comparingLong(Delivered::offset)).toList();
        for (final Delivered delivered : due)
        {
            if (!pop.isOrderly && isExhausted(delivered, pop))
            {
                giveUp(delivered);
            }
            else if (pop.hasRoom())
            {
                deliver(delivered, pop);
            }
            else if (pop.isOrderly)
            {
                hide(delivered, 0);
            }
        }
    }

    private boolean hasMessage(final Pop pop, final Filter newFilter, final long nowNs)
    {
        return isRepeatedBy(pop) || !byTime.isEmpty() && byTime.first().isVisible(nowNs) ||
            null != peek(pop, newFilter) && topic.invisibleBytes.hasRoom(topic);
    }

    private void deliverNew(final Pop pop, final Filter newFilter)
    {
        StoredMessage message = peek(pop, newFilter);
        while (null != message && pop.hasRoom() && topic.invisibleBytes.hasRoom(topic))
        {
            final Delivered delivered = new Delivered(message, topic.loop.epochMs());
            deliver(delivered, pop);
            byOffset.put(delivered.offset(), delivered);
            topic.invisibleBytes.take(topic, delivered.lengthBytes());
            message = reader.advance();
        }
    }

    private boolean isExhausted(final Delivered delivered, final Pop pop)
    {
        return delivered.count > topic.maxRetries.getAsInt() && !delivered.isUnreadable &&
            !pop.repeats(delivered.attemptId);
    }

    private void deliver(final Delivered delivered, final Pop pop)
    {
        final int redeliveries = pop.repeats(delivered.attemptId) ? delivered.count - 1 : delivered.count;
        pop.batch.addPopped(delivered.message, redeliveries, delivered.firstPopTimeMs);
        delivered.count = redeliveries + 1;
        delivered.attemptId = pop.attemptId;
        delivered.isOrderly = pop.isOrderly;
        delivered.lastPopTimeMs = topic.loop.epochMs();
        hide(delivered, pop.invisibleMs);
    }

    private void giveUp(final Delivered delivered)
    {
        final RecordView record = delivered.message.record();
        final MessageLocation location = new MessageLocation(
            record.topicId(), record.queueId(), record.queueOffset(), record.position(), record.storeTimestampNs());
        delivered.attemptId = "";
        hide(delivered, DEAD_LETTER_RETRY_MS);
        group.sendBack(location, DEAD_LETTER, 0).whenComplete((ignored, failure) ->
        {
            if (null == failure)
            {
                finish(delivered);
            }
            else if (ErrorCode.MESSAGE_NOT_FOUND == Futures.code(failure) || ErrorCode.CORRUPT == Futures.code(failure))
            {
                delivered.isUnreadable = true;
            }
            else
            {
                topic.groups.reportFailure(topic.group, "store a dead letter", failure);
            }
        });
    }

    private void hide(final Delivered delivered, final long invisibleMs)
    {
        byTime.remove(delivered);
        delivered.visibleNs = topic.loop.nowNs() + TimeUnit.MILLISECONDS.toNanos(invisibleMs);
        delivered.isAcknowledged = false;
        byTime.add(delivered);
    }

    private void finish(final Delivered delivered)
    {
        delivered.isAcknowledged = true;
        byTime.remove(delivered);
        if (!delivered.isOrderly)
        {
            remove(delivered);
        }
        while (!byOffset.isEmpty() && byOffset.firstEntry().getValue().isAcknowledged)
        {
            remove(byOffset.firstEntry().getValue());
        }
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
        String attemptId = "";
        boolean isOrderly;
        boolean isAcknowledged;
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

        boolean isVisible(final long nowNs)
        {
            return nowNs - visibleNs >= 0;
        }

        int lengthBytes()
        {
            return message.record().length() + OVERHEAD_BYTES;
        }
    }
}
