package io.perigee.broker.feed;

import io.perigee.broker.metadata.ReplicatedTable;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.FeedState;
import org.agrona.collections.Int2ObjectHashMap;

import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.LongSupplier;

/**
 * The feeds of a broker. A leader enters each status and position when it appends the record, and keeps the former
 * ones until that is committed. One owner.
 * <pre>
 *   row FEED              id: epoch; position i64, sinceMs i64, instance i64, owner i64, timeoutMs i64, state i32, name
 *   row LAST_FEED_EPOCH   id: the highest epoch, which may be that of a deleted feed
 * </pre>
 * Invariants:
 * <ul>
 * <li>Only the session that has opened a feed last stores its messages, and their positions rise.
 * <li>After a refusal that session stores nothing until it resumes, so no message overtakes a refused one.
 * </ul>
 */
public final class FeedTable implements ReplicatedTable
{
    /** The values of a feed before a record that may not be committed yet. */
    private static final class Change
    {
        Feed feed;
        Status status;
        long feedPosition;
        long logPosition;
    }

    private final ConcurrentSkipListMap<String, Feed> byName = new ConcurrentSkipListMap<>();
    private final Int2ObjectHashMap<Feed> byEpoch = new Int2ObjectHashMap<>();
    private final ArrayDeque<Change> changes = new ArrayDeque<>();
    private final ArrayDeque<Change> freeChanges = new ArrayDeque<>();
    private LongSupplier commit = () -> 0;
    private int lastEpoch;

    /** Set the source of the commit position, before which no change is reverted. */
    public void commitPosition(final LongSupplier position)
    {
        commit = position;
    }

    /** In the order of the names. Any thread. */
    public void forEach(final Feed.Rows rows)
    {
        for (final Feed feed : byName.values())
        {
            final Status status = feed.status;
            if (null != status)
            {
                rows.add(feed.name, status.state(), feed.position);
            }
        }
    }

    /**
     * Whether a send of a feed must be answered without being appended, because its session may not send, or its
     * position is stored.
     *
     * @param appendPosition which the answer to a repeat waits for.
     */
    public boolean isDecided(final BrokerEvent send, final long appendPosition)
    {
        final Feed feed = byEpoch.get(send.producerEpoch);
        final boolean isHeld = null == feed || feed.session != send.session || feed.isHeld;
        final boolean isRepeat = !isHeld && send.producerSequence <= feed.position;
        send.status = (isHeld ? ErrorCode.FEED_HELD : ErrorCode.OK).status();
        if (isRepeat)
        {
            send.endPosition = appendPosition;
            send.position = -1;
            send.queueOffset = -1;
            send.isSampled = false;
        }
        return isHeld || isRepeat;
    }

    /** The sequencer has appended a send that {@link #isDecided} has passed. */
    public void onAppended(final BrokerEvent send)
    {
        final Feed feed = byEpoch.get(send.producerEpoch);
        remember(feed, send.position);
        feed.position = send.producerSequence;
    }

    /** The sequencer has refused a send of a feed. */
    public void onRefused(final BrokerEvent send)
    {
        final Feed feed = byEpoch.get(send.producerEpoch);
        if (null != feed && feed.session == send.session)
        {
            feed.isHeld = true;
        }
    }

    @Override
    public boolean appliesMessages()
    {
        return true;
    }

    @Override
    public void apply(final RecordView record, final long position)
    {
        final long producerId = RecordType.isOfQueues(record.type()) ? record.producerId() : 0;
        if (FeedLayout.STATUS_ID == producerId)
        {
            final Feed feed =
                findOrNew(record.buffer().getStringWithoutLengthAscii(record.keysOffset(), record.keysLength()));
            feed.position = record.producerSequence();
            set(feed, Status.of(record));
        }
        else if (FeedLayout.MESSAGE_ID == producerId)
        {
            // The feed is missing if its start was damaged, and an operator has given that record up.
            final Feed feed = byEpoch.get(record.producerEpoch());
            if (null != feed)
            {
                feed.position = record.producerSequence();
            }
        }
    }

    @Override
    public void revert(final RecordView record, final long position)
    {
        while (!changes.isEmpty() && changes.peekLast().logPosition >= position)
        {
            final Change change = changes.pollLast();
            change.feed.position = change.feedPosition;
            if (change.status != change.feed.status)
            {
                set(change.feed, change.status);
            }
            freeChanges.add(change);
        }
    }

    @Override
    public void writeRows(final RowWriter rows)
    {
        if (lastEpoch > 0)
        {
            rows.add(List.of(lastEpoch), (epoch) -> rows.row(RowType.LAST_FEED_EPOCH, epoch));
        }
        rows.add(all(), (feed) -> rows.row(RowType.FEED, feed.status.epoch()).putLong(feed.position)
            .putLong(feed.status.sinceMs()).putLong(feed.status.instanceId()).putLong(feed.status.ownerId())
            .putLong(feed.status.timeoutMs()).putInt(feed.status.state().number()).putName(feed.name));
    }

    @Override
    public boolean readRow(final RowReader row)
    {
        if (RowType.LAST_FEED_EPOCH == row.type())
        {
            row.check(row.id() > lastEpoch);
            lastEpoch = row.id();
        }
        else if (RowType.FEED == row.type())
        {
            readFeed(row);
        }
        return RowType.LAST_FEED_EPOCH == row.type() || RowType.FEED == row.type();
    }

    /** Null if there is no such feed. */
    Feed get(final String name)
    {
        return byName.get(name);
    }

    /** A new feed enters the table with its first status. */
    Feed findOrNew(final String name)
    {
        final Feed feed = get(name);
        return null == feed ? new Feed(name) : feed;
    }

    Collection<Feed> all()
    {
        return byName.values();
    }

    Collection<Feed> after(final String name)
    {
        return byName.tailMap(name, false).values();
    }

    int count()
    {
        return byEpoch.size();
    }

    int lastEpoch()
    {
        return lastEpoch;
    }

    /** The sequencer has appended a status at a position of the log. */
    void onAppended(final Feed feed, final Status status, final long logPosition)
    {
        remember(feed, logPosition);
        set(feed, status);
    }

    private void readFeed(final RowReader row)
    {
        final long position = row.getLong();
        final long sinceMs = row.getLong();
        final long instanceId = row.getLong();
        final long ownerId = row.getLong();
        final long timeoutMs = row.getLong();
        final FeedState state = FeedState.of(row.getInt());
        final Feed feed = new Feed(row.getName());
        row.check(position >= 0 && null != state && row.id() > 0 && row.id() <= lastEpoch &&
            !byEpoch.containsKey(row.id()) && Names.isGroup(feed.name) && null == get(feed.name));
        feed.position = position;
        set(feed, new Status(state, row.id(), sinceMs, instanceId, ownerId, timeoutMs));
    }

    /** @param status null if the feed did not exist. */
    private void set(final Feed feed, final Status status)
    {
        if (null != feed.status)
        {
            byEpoch.remove(feed.status.epoch());
        }
        if (null == status || FeedState.DELETED == status.state())
        {
            byName.remove(feed.name);
            feed.status = null;
            return;
        }

        feed.status = status;
        byName.put(feed.name, feed);
        byEpoch.put(status.epoch(), feed);
        lastEpoch = Math.max(lastEpoch, status.epoch());
    }

    private void remember(final Feed feed, final long logPosition)
    {
        final long commitPosition = commit.getAsLong();
        while (!changes.isEmpty() && changes.peekFirst().logPosition < commitPosition)
        {
            freeChanges.add(changes.pollFirst());
        }
        final Change change = freeChanges.isEmpty() ? new Change() : freeChanges.pollLast();
        change.feed = feed;
        change.status = feed.status;
        change.feedPosition = feed.position;
        change.logPosition = logPosition;
        changes.addLast(change);
    }
}
