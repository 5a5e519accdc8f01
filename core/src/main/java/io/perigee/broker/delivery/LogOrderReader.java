package io.perigee.broker.delivery;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogMarkEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.Link;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

/**
 * Serves pulls in log order: walks the log up to the dispatch position, and passes the messages of their topics to the
 * {@link RecordPublisher}. Records before the {@link HotTail} are prefetched and verified. A record that cannot be read
 * ends the pull, because its topics are not known.
 */
final class LogOrderReader implements PullReader
{
    /** Least time between two frames that only move a bookmark. */
    static final long MARK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Bytes of the log that are examined for one frame. */
    private static final int SCAN_LENGTH = 256 * 1024;
    /** Counted for a short record, and for one of which only the header is read. */
    private static final int MIN_SCAN_LENGTH = 256;
    /** Records and excerpts in a frame. */
    private static final int MAX_RUNS = 512;
    private static final long NO_POSITION = -1;

    private final CommitLog commitLog;
    private final LogReader reader;
    private final HotTail hotTail;
    private final RecordPublisher publisher;
    private final DamagedRecordReporter damaged;
    private final TopicTable topics;
    private final Position dispatch;
    private final AtomicCounter sentMessages;
    private final AtomicCounter expiredPulls;
    private final int segmentLength;
    private final BatchExcerpt excerpt = new BatchExcerpt();
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final LogMarkEncoder markEncoder = new LogMarkEncoder();
    /** The messages of the frame, which count for their queues once it is sent. */
    private final TopicQueue[] runQueues = new TopicQueue[MAX_RUNS];
    private final int[] runLengths = new int[MAX_RUNS];
    private int runCount;
    private int scannedLength;
    /** Of the reader's record, which the frames and pulls of a duty cycle share. */
    private long loadedPosition = NO_POSITION;

    LogOrderReader(
        final BrokerContext ctx,
        final CommitLog log,
        final TopicTable topics,
        final HotTail hotTail,
        final RecordPublisher publisher,
        final DamagedRecordReporter damaged)
    {
        this.commitLog = log;
        this.reader = log.newReader();
        this.hotTail = hotTail;
        this.publisher = publisher;
        this.damaged = damaged;
        this.topics = topics;
        this.dispatch = ctx.positions().dispatch();
        this.sentMessages = ctx.counters().logOrderMessages();
        this.expiredPulls = ctx.counters().logOrderExpired();
        this.segmentLength = log.identity().segmentLength();
    }

    void beginCycle()
    {
        loadedPosition = NO_POSITION;
    }

    /** Release the segment that was read last, between two cycles. */
    void release()
    {
        reader.release();
    }

    @Override
    public boolean send(final PullSession pull, final long nowNs)
    {
        final LogPull log = pull.log;
        final LogCursor cursor = log.cursor;
        final long endPosition = dispatch.get();
        publisher.begin(pull);
        runCount = 0;
        scannedLength = 0;
        if (nowNs - pull.prefetchedNs >= TailReader.RESIDENT_NS)
        {
            pull.prefetchedOffset = 0;
        }

        if (reader.isRemoved(cursor.recordPosition))
        {
            passRemoved(pull);
            return false;
        }
        if (LogPull.Start.DONE != log.start && !start(pull, endPosition))
        {
            return false;
        }
        if (0 != pull.partOffset)
        {
            publisher.add(cursor.position(), cursor.distance, log.partedLength);
            addRun(log.partedQueue, 1);
            return sendFrame(pull, endPosition);
        }
        if (cursor.hasMark && nowNs - log.nextMarkNs >= 0)
        {
            return sendMark(pull, endPosition, nowNs);
        }

        if (cursor.recordPosition < endPosition)
        {
            if (!pull.hasCredit())
            {
                pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
                return false;
            }
            fillFrame(pull, endPosition);
        }
        if (cursor.recordPosition >= endPosition)
        {
            pull.isCatchingUp = false;
            pull.transition(PullSession.State.LOG_END, "the log was read to its end");
        }
        return !publisher.isEmpty() && sendFrame(pull, endPosition);
    }

    /** Continue at the start of the log if retention has removed only the records of other topics. */
    private void passRemoved(final PullSession pull)
    {
        // The queues are trimmed before the start moves, so the start is read first.
        final long startPosition = commitLog.minPosition();
        final LogPull log = pull.log;
        if (!log.isComplete(topics))
        {
            expire(pull);
            return;
        }

        log.cursor.recordPosition = startPosition;
        log.cursor.distance = 0;
        if (LogPull.Start.DONE != log.start)
        {
            log.start = 0 == log.cursor.markTerm ? LogPull.Start.DONE : LogPull.Start.CHECK_NEXT;
        }
    }

    private void expire(final PullSession pull)
    {
        expiredPulls.getAndAddRelease(1);
        pull.end(ErrorCode.OFFSET_TOO_SMALL);
    }

    /** A term loses no records, so a later record of the bookmark's term proves the bookmark. */
    private boolean checkNext(final PullSession pull)
    {
        final LogPull log = pull.log;
        if (0 != log.cursor.markTerm && term() != log.cursor.markTerm)
        {
            expire(pull);
        }
        else if (term() > log.lastSharedTerm)
        {
            pull.end(ErrorCode.OFFSET_MOVED);
        }
        else
        {
            log.start = LogPull.Start.DONE;
        }
        return LogPull.Start.DONE == log.start;
    }

    /** Move the cursor past the bookmark. The same position and term mean the same log before them. */
    private boolean start(final PullSession pull, final long endPosition)
    {
        final LogCursor cursor = pull.log.cursor;
        if (cursor.recordPosition >= endPosition && LogPull.Start.CHECK_NEXT == pull.log.start)
        {
            pull.end(ErrorCode.OFFSET_NOT_AVAILABLE);
            return false;
        }
        if (LogPull.Start.SEARCH == pull.log.start)
        {
            pull.prefetch(cursor.markPosition);
            return false;
        }
        if (!load(pull, cursor.recordPosition, endPosition))
        {
            return false;
        }
        if (LogPull.Start.CHECK_NEXT == pull.log.start)
        {
            return checkNext(pull);
        }
        if (nextRecordPosition() <= cursor.markPosition)
        {
            // The search has ended at the first of several records that were repaired since.
            passRecord(cursor);
            return false;
        }
        if (term() != cursor.markTerm && LogPull.ANY_TERM != cursor.markTerm)
        {
            pull.end(ErrorCode.OFFSET_MOVED);
            return false;
        }

        cursor.markTerm = term();
        cursor.distance = RecordType.isBatch(type()) ? BatchLayout.FIRST_ENTRY_OFFSET : reader.length();
        while (cursor.distance < reader.length() && cursor.position() <= cursor.markPosition)
        {
            cursor.distance += BatchLayout.entryLength(reader.buffer(), reader.offset() + cursor.distance);
        }
        if (cursor.distance >= reader.length())
        {
            passRecord(cursor);
        }
        pull.log.start = LogPull.Start.DONE;
        return true;
    }

    /** Afterwards the cursor is at the first message of the frame, and the next cursor after the frame. */
    private void fillFrame(final PullSession pull, final long endPosition)
    {
        final LogPull log = pull.log;
        final LogCursor next = log.next;
        next.set(log.cursor);
        pull.isCatchingUp = !isHot(log, next.recordPosition);

        while (next.recordPosition < endPosition && scannedLength < SCAN_LENGTH && hasRoom() &&
            load(pull, next.recordPosition, endPosition) &&
            (RecordType.isBatch(type()) ? takeEntries(log) : takeRecord(log)))
        {
            passRecord(next);
        }

        if (publisher.isEmpty())
        {
            log.cursor.set(next);
        }
    }

    /** Returns false if the frame has no room for the record. */
    private boolean takeRecord(final LogPull log)
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int topicId = RecordLayout.topicId(buffer, reader.offset());
        if (RecordType.MESSAGE == type() && log.wants(topicId))
        {
            return add(log, topicId, RecordLayout.queueId(buffer, reader.offset()), reader.length(), 1);
        }

        log.next.mark(reader.position(), term());
        return true;
    }

    /** Returns false if the frame has no room for all remaining entries. */
    private boolean takeEntries(final LogPull log)
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int record = reader.offset();
        final LogCursor next = log.next;
        next.distance = Math.max(next.distance, BatchLayout.FIRST_ENTRY_OFFSET);
        while (next.distance < reader.length())
        {
            final int entry = record + next.distance;
            final int topicId = BatchLayout.topicId(buffer, record, entry);
            if (!log.wants(topicId))
            {
                next.mark(next.position(), term());
                next.distance += BatchLayout.entryLength(buffer, entry);
            }
            else if (!hasRoom() || !takeEntry(log, topicId, entry))
            {
                return false;
            }
        }
        return true;
    }

    /** Add an entry to the frame, with its neighbours if they form an excerpt. */
    private boolean takeEntry(final LogPull log, final int topicId, final int entry)
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int record = reader.offset();
        int count = 1;
        if (BatchLayout.isShort(buffer, entry))
        {
            excerpt.measure(buffer, record, entry - record, Long.MAX_VALUE, publisher.room(), publisher.creditLeft());
            count = Math.max(1, excerpt.count());
        }

        final int queueId = BatchLayout.queueId(buffer, record, entry);
        if (!add(log, topicId, queueId, BatchLayout.expandedLength(buffer, record, entry), count))
        {
            return false;
        }
        log.next.distance +=
            count > 1 ? excerpt.length() - BatchLayout.FIRST_ENTRY_OFFSET : BatchLayout.entryLength(buffer, entry);
        return true;
    }

    /** Add the message at the next cursor, or with a count above 1 the excerpt. */
    private boolean add(final LogPull log, final int topicId, final int queueId, final int length, final int count)
    {
        final LogCursor next = log.next;
        final TopicQueue queue = topics.queue(topicId, queueId);
        if (publisher.isEmpty())
        {
            log.cursor.set(next);
            log.partedLength = length;
            log.partedQueue = queue;
        }

        final boolean isAdded = count > 1 ? publisher.add(next.position(), next.distance, excerpt) :
            publisher.add(next.position(), next.distance, length);
        if (isAdded)
        {
            next.hasMark = false;
            addRun(queue, count);
        }
        return isAdded;
    }

    /** @param queue null if its topic was just deleted. */
    private void addRun(final TopicQueue queue, final int count)
    {
        if (null != queue)
        {
            runQueues[runCount] = queue;
            runLengths[runCount++] = count;
        }
    }

    private boolean hasRoom()
    {
        return publisher.hasRoom() && runCount < MAX_RUNS;
    }

    private boolean sendFrame(final PullSession pull, final long endPosition)
    {
        final boolean isSent = publisher.send(Math.min(pull.log.next.position(), endPosition), endPosition);
        if (isSent && 0 == pull.partOffset)
        {
            pull.log.cursor.set(pull.log.next);
            int count = 0;
            for (int i = 0; i < runCount; i++)
            {
                runQueues[i].sentMessages += runLengths[i];
                count += runLengths[i];
            }
            sentMessages.getAndAddRelease(count);
        }
        return isSent;
    }

    private boolean sendMark(final PullSession pull, final long endPosition, final long nowNs)
    {
        final DeliverySession session = pull.session();
        if (!publisher.claim(session, MessageHeaderEncoder.ENCODED_LENGTH + LogMarkEncoder.BLOCK_LENGTH))
        {
            return false;
        }

        final LogCursor cursor = pull.log.cursor;
        final Link link = session.link();
        markEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(pull.id())
            .term(cursor.markTerm)
            .position(cursor.markPosition)
            .lagBytes(Math.max(0, endPosition - cursor.position()));
        link.commit();
        cursor.hasMark = false;
        pull.log.nextMarkNs = nowNs + MARK_INTERVAL_NS;
        return true;
    }

    /** Read a record. If that fails, the pull waits or ends, but first sends the messages of its frame. */
    private boolean load(final PullSession pull, final long position, final long endPosition)
    {
        if (position == loadedPosition)
        {
            return isGenuine(pull);
        }
        if (position >= pull.prefetchedOffset && position < hotTail.startPosition())
        {
            if (publisher.isEmpty())
            {
                pull.isCatchingUp = true;
                pull.prefetch(position);
            }
            return false;
        }

        final boolean isHot = isHot(pull.log, position);
        final int length = isHot ? reader.at(position) : reader.verifiedAt(position);
        loadedPosition = length > 0 ? position : NO_POSITION;
        if (length > 0)
        {
            scannedLength += isHot && !RecordType.isBatch(type()) ? MIN_SCAN_LENGTH : Math.max(MIN_SCAN_LENGTH, length);
        }
        else if (LogReader.DAMAGED == length && publisher.isEmpty())
        {
            onDamage(pull, position, endPosition);
        }
        return length > 0 && isGenuine(pull);
    }

    private void onDamage(final PullSession pull, final long position, final long endPosition)
    {
        if (reader.isBeingWritten(position, endPosition))
        {
            pull.transition(PullSession.State.UNREADABLE, "the end of a record is not in its segment yet");
        }
        // The flusher may have completed the record since the first attempt.
        else if (LogReader.DAMAGED == reader.verifiedAt(position))
        {
            if (damaged.add(position, reader.fileName(position), reader.defect()))
            {
                pull.transition(PullSession.State.UNREADABLE, "a record is repaired");
            }
            else
            {
                pull.damagedPosition = position;
                pull.end(ErrorCode.CORRUPT);
            }
        }
    }

    /** A record that spans the start of another one is an imitation. */
    private boolean isGenuine(final PullSession pull)
    {
        final long alignedPosition = pull.log.alignedPosition;
        final boolean isGenuine = reader.position() >= alignedPosition || reader.endPosition() <= alignedPosition;
        if (!isGenuine && publisher.isEmpty())
        {
            pull.end(ErrorCode.BOOKMARK_INVALID);
        }
        return isGenuine;
    }

    private boolean isHot(final LogPull log, final long position)
    {
        return position >= log.alignedPosition && position >= hotTail.startPosition();
    }

    private void passRecord(final LogCursor cursor)
    {
        cursor.recordPosition = nextRecordPosition();
        cursor.distance = 0;
    }

    private long nextRecordPosition()
    {
        return RecordLayout.nextPosition(reader.endPosition(), segmentLength);
    }

    private int type()
    {
        return RecordLayout.type(reader.buffer(), reader.offset());
    }

    private long term()
    {
        return RecordLayout.term(reader.buffer(), reader.offset());
    }
}
