package io.perigee.broker.delivery.queue;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.PullScheduler;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Makes the {@link Pass} of a client that does not map the tail window: walks the log up to the dispatch position, and
 * sends the messages of the pulls in the pass, neighbours as one excerpt. Each pull keeps its own offset, credit and
 * rights, so a frame holds only messages that the pulls could have sent themselves.
 * <p>
 * In every unusual case a pull leaves the pass, and continues with frames of its own: without credit, at a message that
 * is longer than a block, and when the pass has left the {@link HotTail}. Part of delivery.
 */
public final class PassReader
{
    /** Of a frame. */
    private static final int MAX_MESSAGES = 1024;
    private static final long NO_POSITION = -1;

    private final LogReader reader;
    private final HotTail hotTail;
    private final RecordPublisher publisher;
    private final PullScheduler scheduler;
    private final LatencyTracer tracer;
    private final Position dispatch;
    private final int segmentLength;
    private final BatchExcerpt excerpt = new BatchExcerpt();
    /** The messages of the frame. Their pulls have moved past them, and move back if the frame is not sent. */
    private final QueueCursor[] takenCursors = new QueueCursor[MAX_MESSAGES];
    private final int[] takenLengths = new int[MAX_MESSAGES];
    private int takenCount;
    /** Position of the record in the reader, which all frames and passes share. */
    private long readerPosition = NO_POSITION;
    private long turn;

    /** The next fields describe the frame that is being filled. */
    private Pass pass;
    private long nowNs;
    private int maxLength;
    private long recordPosition;
    private int distance;
    private boolean isFull;

    public PassReader(
        final BrokerContext ctx,
        final CommitLog log,
        final HotTail hotTail,
        final RecordPublisher publisher,
        final PullScheduler scheduler)
    {
        this.reader = log.newReader();
        this.hotTail = hotTail;
        this.publisher = publisher;
        this.scheduler = scheduler;
        this.tracer = ctx.tracer();
        this.dispatch = ctx.positions().dispatch();
        this.segmentLength = log.identity().segmentLength();
    }

    /** Release the record that was read last, between two cycles. */
    public void release()
    {
        readerPosition = NO_POSITION;
        reader.release();
    }

    long endPosition()
    {
        return dispatch.get();
    }

    void beginTurn()
    {
        turn++;
    }

    /** As {@link PullSource#send}. */
    boolean send(final Pass sending, final long newNowNs)
    {
        final long endPosition = dispatch.get();
        if (sending.inFrames.isEmpty() || sending.recordPosition >= endPosition)
        {
            sending.pull.transition(PullSession.State.LONG_POLL, "the log was read to its end");
            return false;
        }

        pass = sending;
        nowNs = newNowNs;
        fillFrame(endPosition);
        final boolean isSent = !publisher.isEmpty() && sendFrame();
        if (isSent || publisher.isEmpty())
        {
            pass.recordPosition = recordPosition;
            pass.distance = distance;
        }
        pass = null;
        return isSent;
    }

    /** Let a pull of the pass continue with frames of its own. */
    void dismiss(final QueueCursor cursor, final String reason)
    {
        cursor.leavePass();
        cursor.position = Pass.of(cursor.pull.session()).recordPosition;
        cursor.isCatchingUp = true;
        cursor.pull.prefetch.forget();
        cursor.pull.nextSample = tracer.dispatchedCount();
        scheduler.wake(cursor.pull, reason);
    }

    void dismissAll(final Pass dismissed, final String reason)
    {
        while (!dismissed.inFrames.isEmpty())
        {
            dismiss(dismissed.inFrames.get(0), reason);
        }
    }

    private void fillFrame(final long endPosition)
    {
        publisher.begin(pass.pull);
        maxLength = publisher.room();
        recordPosition = pass.recordPosition;
        distance = pass.distance;
        isFull = false;
        while (recordPosition < endPosition && hasRoom() && load() && takeRecord())
        {
            publisher.budget().onMessages(1);
            recordPosition = RecordLayout.nextPosition(recordPosition + reader.length(), segmentLength);
            distance = 0;
        }
    }

    private boolean hasRoom()
    {
        return !isFull && publisher.hasRoom() && takenCount < MAX_MESSAGES;
    }

    private boolean load()
    {
        if (recordPosition < hotTail.startPosition())
        {
            readerPosition = NO_POSITION;
        }
        else if (recordPosition != readerPosition)
        {
            // The copy of a record that was overtaken meanwhile comes from its segment, and is not verified.
            final boolean isLoaded = reader.at(recordPosition) > 0 && reader.isInWindow(recordPosition);
            readerPosition = isLoaded ? recordPosition : NO_POSITION;
        }

        if (NO_POSITION == readerPosition && publisher.isEmpty())
        {
            dismissAll(pass, "the pass has left the tail window");
        }
        return NO_POSITION != readerPosition;
    }

    /** Returns false if the frame ends before the end of the record. */
    private boolean takeRecord()
    {
        final DirectBuffer buffer = reader.buffer();
        final int record = reader.offset();
        final int type = RecordLayout.type(buffer, record);
        if (RecordType.isBatch(type))
        {
            return takeEntries(buffer, record);
        }

        if (RecordType.MESSAGE == type)
        {
            final QueueCursor cursor = nextReader(RecordLayout.topicId(buffer, record),
                RecordLayout.queueId(buffer, record), RecordLayout.queueOffset(buffer, record));
            if (null != cursor && tryTake(cursor, RecordLayout.queueOffset(buffer, record), reader.length()))
            {
                addLast();
            }
        }
        return !isFull;
    }

    private boolean takeEntries(final DirectBuffer buffer, final int record)
    {
        distance = Math.max(distance, BatchLayout.FIRST_ENTRY_OFFSET);
        while (distance < reader.length() && hasRoom())
        {
            final int first = takenCount;
            takeNeighbours(buffer, record);
            final int length = takenCount > first ? addNeighbours(buffer, record, first) : 0;
            publisher.budget().onBytes(BatchLayout.FULL_HEADER_LENGTH);
            if (!isFull)
            {
                distance += 0 != length ? length : BatchLayout.entryLength(buffer, record + distance);
            }
        }

        return distance >= reader.length();
    }

    /** Take the wanted entries of one topic from the current one on, as far as they may fit the frame. */
    private void takeNeighbours(final DirectBuffer buffer, final int record)
    {
        final int first = record + distance;
        final int topicId = BatchLayout.topicId(buffer, record, first);
        final int endLimit = first + publisher.room() - BatchLayout.FIRST_ENTRY_OFFSET;
        final int end = record + reader.length();
        int entry = first;
        do
        {
            final long queueOffset = BatchLayout.queueOffset(buffer, record, entry);
            final QueueCursor cursor = nextReader(topicId, BatchLayout.queueId(buffer, record, entry), queueOffset);
            final int length = null == cursor ? 0 : BatchLayout.expandedLength(buffer, record, entry);
            if (null == cursor || entry != first && !mayTake(cursor, queueOffset, length) ||
                !tryTake(cursor, queueOffset, length))
            {
                return;
            }
            entry += BatchLayout.entryLength(buffer, entry);
        }
        while (entry < end && entry + BatchLayout.entryLength(buffer, entry) <= endLimit &&
            takenCount < MAX_MESSAGES && topicId == BatchLayout.topicId(buffer, record, entry));
    }

    /** Add the entries that were just taken, as far as they fit. Returns their length in the record. */
    private int addNeighbours(final DirectBuffer buffer, final int record, final int first)
    {
        if (takenCount - first > 1)
        {
            excerpt.measure(buffer, record, distance, BatchExcerpt.Scope.TOPIC,
                takenCount - first, publisher.room(), Long.MAX_VALUE);
            if (excerpt.count() > 1 && publisher.add(recordPosition + distance, distance, NOT_COPIED, excerpt))
            {
                putBack(first + excerpt.count());
                return excerpt.entriesLength();
            }
            putBack(first + 1);
        }

        addLast();
        return BatchLayout.entryLength(buffer, record + distance);
    }

    /** Add the message that was just taken as a record of its own, or end the frame before it. */
    private void addLast()
    {
        if (!publisher.add(recordPosition + distance, distance, NOT_COPIED, takenLengths[takenCount - 1]))
        {
            putBack(takenCount - 1);
            isFull = true;
        }
    }

    /** The pull in the pass that has yet to send a message; null if there is none. */
    private QueueCursor nextReader(final int topicId, final int queueId, final long queueOffset)
    {
        final QueueCursor cursor = pass.inFrames.find(topicId, queueId);
        return null != cursor && queueOffset >= cursor.nextOffset ? cursor : null;
    }

    /** Move a pull past a message. One that cannot send it here leaves the pass, after the messages of the frame. */
    private boolean tryTake(final QueueCursor cursor, final long queueOffset, final int length)
    {
        if (mayTake(cursor, queueOffset, length))
        {
            cursor.nextOffset++;
            cursor.pull.sentBytes += length;
            takenCursors[takenCount] = cursor;
            takenLengths[takenCount++] = length;
            return true;
        }

        isFull = takenCount > 0;
        if (!isFull)
        {
            dismiss(cursor, "the pass cannot send its next message");
        }
        return false;
    }

    private boolean mayTake(final QueueCursor cursor, final long queueOffset, final int length)
    {
        if (turn != cursor.permittedTurn && ErrorCode.OK == cursor.readStatus())
        {
            cursor.permittedTurn = turn;
        }
        return turn == cursor.permittedTurn && queueOffset == cursor.nextOffset && cursor.pull.hasCredit() &&
            length <= maxLength;
    }

    /** Move the pulls back before the last messages of the frame, so that a number of them remains. */
    private void putBack(final int count)
    {
        while (takenCount > count)
        {
            final QueueCursor cursor = takenCursors[--takenCount];
            cursor.nextOffset--;
            cursor.pull.sentBytes -= takenLengths[takenCount];
            takenCursors[takenCount] = null;
        }
    }

    private boolean sendFrame()
    {
        trace();
        if (!publisher.send(0, 0))
        {
            putBack(0);
            if (!publisher.isBlocked(pass.session))
            {
                dismissAll(pass, "a record has left the tail window");
            }
            return false;
        }

        pass.session.activity.messages += takenCount;
        while (takenCount > 0)
        {
            final QueueCursor cursor = takenCursors[--takenCount];
            cursor.queue.sentMessages++;
            cursor.pull.lastActivityNs = nowNs;
            takenCursors[takenCount] = null;
        }
        return true;
    }

    private void trace()
    {
        final long sample = tracer.find(
            pass.pull.nextSample, LatencyTracer.ANY_TOPIC, 0, pass.sentOffset(), recordPosition + distance);
        final QueueCursor cursor =
            LatencyTracer.NONE == sample ? null : pass.inFrames.find(tracer.topicId(sample), tracer.queueId(sample));
        if (null != cursor)
        {
            publisher.trace(cursor.queue);
        }
    }
}
