package io.perigee.broker.delivery.log;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.BatchCache;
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

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Serves pulls in log order: walks the log up to the dispatch position, and passes the messages of their topics to the
 * {@link RecordPublisher}. Records before the {@link HotTail} are prefetched and verified. A record that cannot be read
 * ends the pull, because its topics are not known.
 */
public final class LogOrderReader
{
    /** Least time between two frames that only move a bookmark. */
    static final long MARK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    /** Runs of messages of one queue in a frame. */
    private static final int MAX_RUNS = 512;
    private static final long NO_POSITION = -1;
    private static final int NO_QUEUE = -1;

    private final CommitLog commitLog;
    private final LogReader reader;
    private final HotTail hotTail;
    private final RecordPublisher publisher;
    private final BatchCache cache;
    private final Prefetcher prefetcher;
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
    /** Position of the record in the reader, which the frames and pulls of a duty cycle share. */
    private long readerPosition = NO_POSITION;
    /** The record that was loaded last. */
    private UnsafeBuffer buffer;
    private int record;
    private int recordLength;
    private long recordPosition;

    public LogOrderReader(
        final BrokerContext ctx,
        final CommitLog log,
        final TopicTable topics,
        final HotTail hotTail,
        final RecordPublisher publisher,
        final Prefetcher prefetcher,
        final DamagedRecordReporter damaged)
    {
        this.commitLog = log;
        this.reader = log.newReader();
        this.hotTail = hotTail;
        this.publisher = publisher;
        this.cache = publisher.budget().cache();
        this.prefetcher = prefetcher;
        this.damaged = damaged;
        this.topics = topics;
        this.dispatch = ctx.positions().dispatch();
        this.sentMessages = ctx.counters().logOrderMessages();
        this.expiredPulls = ctx.counters().logOrderExpired();
        this.segmentLength = log.identity().segmentLength();
    }

    void beginCycle()
    {
        readerPosition = NO_POSITION;
    }

    /** Release the segment that was read last, between two cycles. */
    void release()
    {
        reader.release();
    }

    /** As {@link PullSource#send}. */
    boolean send(final LogSource log, final long nowNs)
    {
        final LogCursor cursor = log.cursor;
        final long endPosition = dispatch.get();
        publisher.begin(log.pull);
        runCount = 0;
        log.pull.prefetch.forgetIfOld(nowNs);

        if (log.pull.damagedPosition >= 0)
        {
            endAtDamage(log, endPosition);
            return false;
        }
        if (reader.isRemoved(cursor.recordPosition))
        {
            passRemoved(log);
            return false;
        }
        if (LogSource.Start.DONE != log.start && !start(log, endPosition))
        {
            return false;
        }
        if (0 != log.pull.partOffset)
        {
            return sendPart(log, endPosition);
        }
        if (cursor.hasMark && nowNs - log.nextMarkNs >= 0)
        {
            return sendMark(log, endPosition, nowNs);
        }

        if (cursor.recordPosition < endPosition)
        {
            if (!log.pull.hasCredit())
            {
                log.pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
                return false;
            }
            fillFrame(log, endPosition);
        }
        if (cursor.recordPosition >= endPosition)
        {
            log.pull.transition(PullSession.State.LONG_POLL, "the log was read to its end");
        }
        return !publisher.isEmpty() && sendFrame(log, endPosition);
    }

    /** A record of its own is verified before its first part. Each part of an entry needs the copy of its record. */
    private boolean sendPart(final LogSource log, final long endPosition)
    {
        final LogCursor cursor = log.cursor;
        if (cursor.distance > 0 && !load(log, cursor.recordPosition, endPosition))
        {
            return false;
        }
        publisher.add(cursor.position(), cursor.distance, cursor.distance > 0 ? copy() : NOT_COPIED, log.partedLength);
        addRun(log.partedQueue, 1);
        return sendFrame(log, endPosition);
    }

    /** Continue at the start of the log if retention has removed only the records of other topics. */
    private void passRemoved(final LogSource log)
    {
        // The queues are trimmed before the start moves, so the start is read first.
        final long startPosition = commitLog.minPosition();
        if (!log.isComplete(topics))
        {
            expire(log);
            return;
        }

        log.cursor.recordPosition = startPosition;
        log.cursor.distance = 0;
        if (LogSource.Start.DONE != log.start)
        {
            log.start = 0 == log.cursor.markTerm ? LogSource.Start.DONE : LogSource.Start.CHECK_NEXT;
        }
    }

    private void expire(final LogSource log)
    {
        expiredPulls.getAndAddRelease(1);
        log.pull.end(ErrorCode.OFFSET_TOO_SMALL);
    }

    /** A term loses no records, so a later record of the bookmark's term proves the bookmark. */
    private boolean checkNext(final LogSource log)
    {
        if (0 != log.cursor.markTerm && term() != log.cursor.markTerm)
        {
            expire(log);
        }
        else if (term() > log.lastSharedTerm)
        {
            log.pull.end(ErrorCode.OFFSET_MOVED);
        }
        else
        {
            log.start = LogSource.Start.DONE;
        }
        return LogSource.Start.DONE == log.start;
    }

    /**
     * Move the cursor past the bookmark. The same position and term mean the same log before them. A bookmark one byte
     * before a record has the term of that record, so that the record before it may be damaged.
     */
    private boolean start(final LogSource log, final long endPosition)
    {
        final LogCursor cursor = log.cursor;
        if (cursor.recordPosition >= endPosition && LogSource.Start.CHECK_NEXT == log.start)
        {
            log.pull.end(ErrorCode.OFFSET_NOT_AVAILABLE);
            return false;
        }
        final long soughtPosition = Math.min(cursor.markPosition + 1, endPosition - 1);
        if (LogSource.Start.SEARCH == log.start)
        {
            prefetcher.awaitOne(log.pull, soughtPosition);
            return false;
        }
        if (!load(log, cursor.recordPosition, endPosition))
        {
            return false;
        }
        if (LogSource.Start.CHECK_NEXT == log.start)
        {
            return checkNext(log);
        }
        if (nextRecordPosition() <= soughtPosition)
        {
            // The search has ended at the first of several records that were repaired since.
            passRecord(cursor);
            return false;
        }
        if (term() != cursor.markTerm && LogSource.ANY_TERM != cursor.markTerm)
        {
            log.pull.end(ErrorCode.OFFSET_MOVED);
            return false;
        }

        cursor.markTerm = term();
        log.start = LogSource.Start.DONE;
        if (recordPosition > cursor.markPosition)
        {
            return true;
        }
        cursor.distance = RecordType.isBatch(type()) ? BatchLayout.FIRST_ENTRY_OFFSET : recordLength;
        while (cursor.distance < recordLength && cursor.position() <= cursor.markPosition)
        {
            cursor.distance += BatchLayout.entryLength(buffer, record + cursor.distance);
        }
        if (cursor.distance >= recordLength)
        {
            passRecord(cursor);
        }
        return true;
    }

    /** A bookmark without a term stands for the start of a segment. */
    private void endAtDamage(final LogSource log, final long endPosition)
    {
        if (LogSource.Start.REPORT_INTACT != log.start)
        {
            log.start = LogSource.Start.SEARCH_INTACT;
            prefetcher.awaitOne(log.pull, log.pull.damagedPosition);
            return;
        }
        final long position = log.intactPosition;
        if (position < endPosition && !reader.isRemoved(position))
        {
            final boolean isIntact = loadVerified(position) > 0;
            log.resumePosition = isIntact ? position - 1 : position;
            log.resumeTerm = isIntact ? term() : 0;
        }
        log.pull.end(ErrorCode.CORRUPT);
    }

    /** Afterwards the cursor is at the first message of the frame, and the next cursor after the frame. */
    private void fillFrame(final LogSource log, final long endPosition)
    {
        final LogCursor next = log.next;
        next.set(log.cursor);
        prefetcher.stayAhead(log.pull, next.recordPosition);

        while (next.recordPosition < endPosition && hasRoom() && load(log, next.recordPosition, endPosition) &&
            (RecordType.isBatch(type()) ? takeEntries(log) : takeRecord(log)))
        {
            publisher.budget().onMessages(1);
            passRecord(next);
        }

        if (publisher.isEmpty())
        {
            log.cursor.set(next);
        }
    }

    /** Returns false if the frame has no room for the record. */
    private boolean takeRecord(final LogSource log)
    {
        final int topicId = RecordLayout.topicId(buffer, record);
        if (RecordType.MESSAGE == type() && log.wants(topicId))
        {
            return add(log, topicId, RecordLayout.queueId(buffer, record), recordLength, 1);
        }
        if (RecordType.LAST_VALUES == type() && log.wants(topicId))
        {
            return add(log, topicId, NO_QUEUE, recordLength, 1);
        }

        log.next.mark(recordPosition, term());
        return true;
    }

    /** Returns false if the frame has no room for all remaining entries. */
    private boolean takeEntries(final LogSource log)
    {
        final LogCursor next = log.next;
        next.distance = Math.max(next.distance, BatchLayout.FIRST_ENTRY_OFFSET);
        while (next.distance < recordLength)
        {
            final int entry = record + next.distance;
            final int topicId = BatchLayout.topicId(buffer, record, entry);
            if (!log.wants(topicId))
            {
                next.mark(next.position(), term());
                next.distance += BatchLayout.entryLength(buffer, entry);
                publisher.budget().onBytes(BatchLayout.FULL_HEADER_LENGTH);
            }
            else if (!hasRoom() || !takeEntry(log, topicId, entry))
            {
                return false;
            }
        }
        return true;
    }

    /** Add an entry to the frame, with its neighbours if they form an excerpt. */
    private boolean takeEntry(final LogSource log, final int topicId, final int entry)
    {
        excerpt.measure(
            buffer, record, entry - record, BatchExcerpt.Scope.TOPIC,
            MAX_RUNS - runCount, publisher.room(), publisher.creditLeft());
        final int count = Math.max(1, excerpt.count());

        final int queueId = BatchLayout.queueId(buffer, record, entry);
        if (!add(log, topicId, queueId, BatchLayout.expandedLength(buffer, record, entry), count))
        {
            return false;
        }
        log.next.distance += count > 1 ? excerpt.entriesLength() : BatchLayout.entryLength(buffer, entry);
        return true;
    }

    /** Count the messages of an excerpt for their queues. */
    private void addRuns(final Topic topic, final int firstEntry, final int count)
    {
        int entry = firstEntry;
        int queueId = BatchLayout.queueId(buffer, record, entry);
        int runLength = 0;
        for (int i = 0; i < count; i++, runLength++, entry += BatchLayout.entryLength(buffer, entry))
        {
            if (queueId != BatchLayout.queueId(buffer, record, entry))
            {
                addRun(topic.queue(queueId), runLength);
                queueId = BatchLayout.queueId(buffer, record, entry);
                runLength = 0;
            }
        }
        addRun(topic.queue(queueId), runLength);
    }

    /** Add the message at the next cursor, or with a count above 1 the excerpt. */
    private boolean add(final LogSource log, final int topicId, final int queueId, final int length, final int count)
    {
        final LogCursor next = log.next;
        final Topic topic = topics.byId(topicId);
        final TopicQueue queue = null == topic ? null : topic.queue(queueId);
        if (publisher.isEmpty())
        {
            log.cursor.set(next);
            log.partedLength = length;
            log.partedQueue = queue;
        }

        final boolean isAdded = count > 1 ? publisher.add(next.position(), next.distance, copy(), excerpt) :
            publisher.add(next.position(), next.distance, copy(), length);
        if (isAdded)
        {
            publisher.budget().onMessages(1);
            next.hasMark = false;
            if (count > 1 && null != topic)
            {
                addRuns(topic, record + next.distance, count);
            }
            else
            {
                addRun(queue, 1);
            }
        }
        return isAdded;
    }

    /** @param queue null if its topic was just deleted, or the record is no message. */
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

    long dispatchPosition()
    {
        return dispatch.get();
    }

    private boolean sendFrame(final LogSource log, final long endPosition)
    {
        final boolean isSent = publisher.send(Math.min(log.next.position(), endPosition), endPosition);
        if (isSent && 0 == log.pull.partOffset)
        {
            log.cursor.set(log.next);
            int count = 0;
            for (int i = 0; i < runCount; i++)
            {
                runQueues[i].sentMessages += runLengths[i];
                count += runLengths[i];
            }
            sentMessages.getAndAddRelease(count);
            log.pull.session().activity.messages += count;
        }
        return isSent;
    }

    private boolean sendMark(final LogSource log, final long endPosition, final long nowNs)
    {
        final DeliverySession session = log.pull.session();
        if (!publisher.claim(session, MessageHeaderEncoder.ENCODED_LENGTH + LogMarkEncoder.BLOCK_LENGTH))
        {
            return false;
        }

        final LogCursor cursor = log.cursor;
        final Link link = session.link();
        markEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(log.pull.id())
            .term(cursor.markTerm)
            .position(cursor.markPosition)
            .lagBytes(Math.max(0, endPosition - cursor.position()));
        link.commit();
        cursor.hasMark = false;
        log.nextMarkNs = nowNs + MARK_INTERVAL_NS;
        return true;
    }

    /** Read a record. If that fails, the pull waits or ends, but first sends the messages of its frame. */
    private boolean load(final LogSource log, final long position, final long endPosition)
    {
        if (position >= log.pull.prefetch.end() && position < hotTail.startPosition())
        {
            if (publisher.isEmpty())
            {
                prefetcher.await(log.pull, position);
            }
            return false;
        }

        recordPosition = position;
        recordLength = position == readerPosition || isHot(log, position) ?
            loadInPlace(position) : loadVerified(position);
        if (LogReader.DAMAGED == recordLength && publisher.isEmpty())
        {
            onDamage(log, position, endPosition);
        }
        return recordLength > 0 && isGenuine(log);
    }

    private int loadInPlace(final long position)
    {
        final int length = position == readerPosition ? reader.length() : reader.at(position);
        readerPosition = length > 0 ? position : NO_POSITION;
        buffer = reader.buffer();
        record = reader.offset();
        return length;
    }

    private int loadVerified(final long position)
    {
        final int length = cache.verifiedAt(reader, position);
        readerPosition = length > 0 && NOT_COPIED == cache.offset() ? position : NO_POSITION;
        buffer = NOT_COPIED == cache.offset() ? reader.buffer() : cache.buffer();
        record = NOT_COPIED == cache.offset() ? reader.offset() : cache.offset();
        return length;
    }

    private int copy()
    {
        return cache.buffer() == buffer ? record : NOT_COPIED;
    }

    private void onDamage(final LogSource log, final long position, final long endPosition)
    {
        if (reader.isBeingWritten(position, endPosition))
        {
            log.pull.transition(PullSession.State.UNREADABLE, "the end of a record is not in its segment yet");
        }
        // The flusher may have completed the record since the first attempt.
        else if (LogReader.DAMAGED == reader.verifiedAt(position))
        {
            if (damaged.add(position, reader.fileName(position), reader.defect()))
            {
                log.pull.transition(PullSession.State.UNREADABLE, "a record is repaired");
            }
            else
            {
                log.pull.damagedPosition = position;
                endAtDamage(log, endPosition);
            }
        }
    }

    /** A record that spans the start of another one is an imitation. */
    private boolean isGenuine(final LogSource log)
    {
        final long alignedPosition = log.alignedPosition;
        final boolean isGenuine = recordPosition >= alignedPosition || recordPosition + recordLength <= alignedPosition;
        if (!isGenuine && publisher.isEmpty())
        {
            log.pull.end(ErrorCode.BOOKMARK_INVALID);
        }
        return isGenuine;
    }

    private boolean isHot(final LogSource log, final long position)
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
        return RecordLayout.nextPosition(recordPosition + recordLength, segmentLength);
    }

    private int type()
    {
        return RecordLayout.type(buffer, record);
    }

    private long term()
    {
        return RecordLayout.term(buffer, record);
    }
}
