package io.perigee.broker.delivery.log;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.DamagedRecordReporter;
import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.broker.delivery.pull.Prefetcher;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.stream.BlockWriter;
import io.perigee.broker.delivery.stream.LogStream;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogMarkEncoder;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;

import static io.perigee.journal.log.BatchCache.NOT_COPIED;

/**
 * Serves pulls in log order. The {@link BlockWriter} walks the log for them, and this class does the rest:
 * <ol>
 * <li>It checks the bookmark, and starts the stream of the pull after it.
 * <li>It sends the blocks and the marks of that stream, and counts their messages.
 * <li>A message that is longer than a block goes through the {@link RecordPublisher}.
 * <li>A pull that names an end ends with OK when its stream has passed that bookmark.
 * <li>A record that cannot be read ends the pull, because its topics are not known.
 * </ol>
 */
public final class LogOrderReader
{
    /** Least time between two frames that only move a bookmark. */
    static final long MARK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final CommitLog commitLog;
    private final LogReader reader;
    private final BlockWriter writer;
    private final RecordPublisher publisher;
    private final Prefetcher prefetcher;
    private final DamagedRecordReporter damaged;
    private final TopicTable topics;
    private final Position dispatch;
    private final AtomicCounter sentMessages;
    private final AtomicCounter expiredPulls;
    private final int segmentLength;
    private final LogMarkEncoder markEncoder = new LogMarkEncoder();

    public LogOrderReader(
        final BrokerContext ctx,
        final CommitLog log,
        final LogReader reader,
        final TopicTable topics,
        final HotTail hotTail,
        final RecordPublisher publisher,
        final Prefetcher prefetcher,
        final DamagedRecordReporter damaged)
    {
        this.commitLog = log;
        this.reader = reader;
        this.writer = new BlockWriter(ctx, reader, hotTail, this::dispatchPosition);
        this.publisher = publisher;
        this.prefetcher = prefetcher;
        this.damaged = damaged;
        this.topics = topics;
        this.dispatch = ctx.positions().dispatch();
        this.sentMessages = ctx.counters().logOrderMessages();
        this.expiredPulls = ctx.counters().logOrderExpired();
        this.segmentLength = log.identity().segmentLength();
    }

    long dispatchPosition()
    {
        return dispatch.get();
    }

    /** As {@link PullSource#send}. */
    boolean send(final LogSource log, final long nowNs)
    {
        final LogStream stream = log.stream;
        final long endPosition = dispatch.get();

        if (stream.hasRest())
        {
            return stream.sendRest(publisher, log.pull);
        }
        if (log.pull.damagedPosition >= 0)
        {
            endAtDamage(log, endPosition);
            return false;
        }
        if (reader.isRemoved(stream.recordPosition()))
        {
            passRemoved(log);
            return false;
        }
        if (LogSource.Start.DONE != log.start && !start(log, endPosition, nowNs))
        {
            return false;
        }
        if (log.longLength > 0)
        {
            return sendLong(log, endPosition);
        }
        if (stream.isMarkDue && nowNs - log.nextMarkNs >= 0)
        {
            return sendMark(log, endPosition, nowNs);
        }

        return sendOrEnd(log, endPosition, nowNs);
    }

    private boolean sendOrEnd(final LogSource log, final long endPosition, final long nowNs)
    {
        final LogStream stream = log.stream;
        if (stream.position() > log.lastPosition)
        {
            log.pull.end(stream.markTerm > log.lastTerm ? ErrorCode.PERIOD_INCOMPLETE : ErrorCode.OK);
            return false;
        }

        final boolean isSent = stream.recordPosition() < endPosition && sendNext(log, endPosition, nowNs);
        if (stream.recordPosition() >= endPosition && !stream.hasRest() && stream.position() <= log.lastPosition)
        {
            log.pull.transition(PullSession.State.LONG_POLL, "the log was read to its end");
        }
        return isSent;
    }

    private boolean sendNext(final LogSource log, final long endPosition, final long nowNs)
    {
        final PullSession pull = log.pull;
        final LogStream stream = log.stream;
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }
        if (!prefetcher.hasRecord(log.pull, log.stream.recordPosition(), nowNs))
        {
            return false;
        }

        log.blockPosition = stream.position();
        publisher.budget().onBytes(writer.write(stream, pull.prefetch.end(),
            Math.min(endPosition, log.lastPosition + 1), pull.creditLimit - pull.sentBytes));
        if (stream.hasRest())
        {
            count(log, stream.restLength());
            return stream.sendRest(publisher, log.pull);
        }
        if (writer.longLength() > 0)
        {
            log.longLength = writer.longLength();
            count(log, BlockLayout.HEADER_LENGTH + RecordLayout.HEADER_LENGTH);
            return sendLong(log, endPosition);
        }
        if (writer.isStuck())
        {
            // This finds the reason. There may be none left, and then the next turn continues.
            load(log, endPosition, nowNs);
        }
        return false;
    }

    /** Send the next part of a long message. */
    private boolean sendLong(final LogSource log, final long endPosition)
    {
        final long position = log.stream.recordPosition();
        final long nextPosition = RecordLayout.nextPosition(position + log.longLength, segmentLength);
        publisher.begin(log.pull);
        publisher.add(position, 0, NOT_COPIED, log.longLength);
        final boolean isSent = publisher.send(Math.min(nextPosition, endPosition), endPosition);
        if (isSent && 0 == log.pull.partOffset)
        {
            log.longLength = 0;
            log.stream.isMarkDue = false;
            log.stream.start(nextPosition);
        }
        return isSent;
    }

    /** Count the messages of the records that start before an offset of the writer's block. */
    private void count(final LogSource log, final int end)
    {
        final DirectBuffer block = writer.block();
        int count = 0;
        for (int record = BlockLayout.HEADER_LENGTH; record < end; record += RecordLayout.length(block, record))
        {
            final int type = RecordLayout.type(block, record);
            if (RecordType.isBatch(type))
            {
                count += countEntries(block, record);
            }
            else if (RecordType.MESSAGE == type)
            {
                count += countRun(RecordLayout.topicId(block, record), RecordLayout.queueId(block, record), 1);
            }
        }
        sentMessages.getAndAddRelease(count);
        log.pull.session().activity.messages += count;
    }

    private int countEntries(final DirectBuffer block, final int record)
    {
        final int end = record + RecordLayout.length(block, record);
        int entry = RecordLayout.bodyOffset(block, record);
        int count = 0;
        while (entry < end)
        {
            final int run = BatchLayout.countAlike(block, record, entry, end);
            final int topicId = BatchLayout.topicId(block, record, entry);
            count += countRun(topicId, BatchLayout.queueId(block, record, entry), run);
            entry += run * BatchLayout.entryLength(block, entry);
        }
        return count;
    }

    /** Returns the count, or 0 if the topic was just deleted. */
    private int countRun(final int topicId, final int queueId, final int count)
    {
        final TopicQueue queue = topics.queue(topicId, queueId);
        if (null == queue)
        {
            return 0;
        }
        queue.sentMessages += count;
        return count;
    }

    /** Continue at the start of the log if retention has removed only the records of other topics. */
    private void passRemoved(final LogSource log)
    {
        // The queues are trimmed before the start moves, so the start is read first.
        final long startPosition = commitLog.minPosition();
        if (!log.isComplete(topics) || log.longLength > 0)
        {
            expire(log);
            return;
        }

        log.stream.start(startPosition);
        if (LogSource.Start.DONE != log.start)
        {
            log.start = 0 == log.stream.markTerm ? LogSource.Start.DONE : LogSource.Start.CHECK_NEXT;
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
        if (0 != log.stream.markTerm && term() != log.stream.markTerm)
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
     * Move the stream past the bookmark. The same position and term mean the same log before them. A bookmark one byte
     * before a record has the term of that record, so that the record before it may be damaged.
     */
    private boolean start(final LogSource log, final long endPosition, final long nowNs)
    {
        final LogStream stream = log.stream;
        if (stream.recordPosition() >= endPosition && LogSource.Start.CHECK_NEXT == log.start)
        {
            log.pull.end(ErrorCode.OFFSET_NOT_AVAILABLE);
            return false;
        }
        final long soughtPosition = Math.min(stream.markPosition + 1, endPosition - 1);
        if (LogSource.Start.SEARCH == log.start)
        {
            prefetcher.awaitOne(log.pull, soughtPosition);
            return false;
        }
        if (!load(log, endPosition, nowNs))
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
            stream.start(nextRecordPosition());
            return false;
        }
        if (term() != stream.markTerm && LogSource.ANY_TERM != stream.markTerm)
        {
            log.pull.end(ErrorCode.OFFSET_MOVED);
            return false;
        }

        stream.markTerm = term();
        log.start = LogSource.Start.DONE;
        if (reader.position() <= stream.markPosition)
        {
            passBookmark(stream);
        }
        return true;
    }

    /** The reader is at the record that holds the bookmark. */
    private void passBookmark(final LogStream stream)
    {
        final boolean isBatch = RecordType.isBatch(RecordLayout.type(reader.buffer(), reader.offset()));
        int distance = isBatch ? RecordLayout.headerLength(reader.buffer(), reader.offset()) : reader.length();
        while (distance < reader.length() && reader.position() + distance <= stream.markPosition)
        {
            distance += BatchLayout.entryLength(reader.buffer(), reader.offset() + distance);
        }

        if (distance < reader.length())
        {
            stream.start(reader.position(), distance);
        }
        else
        {
            stream.start(nextRecordPosition());
        }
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
            final boolean isIntact = reader.verifiedAt(position) > 0;
            log.resumePosition = isIntact ? position - 1 : position;
            log.resumeTerm = isIntact ? term() : 0;
        }
        log.pull.end(ErrorCode.CORRUPT);
    }

    private boolean sendMark(final LogSource log, final long endPosition, final long nowNs)
    {
        final DeliverySession session = log.pull.session();
        if (!publisher.claim(session, markEncoder, 0))
        {
            return false;
        }

        final LogStream stream = log.stream;
        markEncoder.pullId(log.pull.id())
            .term(stream.markTerm)
            .position(stream.markPosition)
            .lagBytes(Math.max(0, endPosition - stream.position()));
        session.commit();
        stream.isMarkDue = false;
        log.nextMarkNs = nowNs + MARK_INTERVAL_NS;
        return true;
    }

    /** Read and verify the next record of the stream. If that fails, the pull waits or ends. */
    private boolean load(final LogSource log, final long endPosition, final long nowNs)
    {
        if (!prefetcher.hasRecord(log.pull, log.stream.recordPosition(), nowNs))
        {
            return false;
        }

        final long position = log.stream.recordPosition();
        final int length = reader.verifiedAt(position);
        publisher.budget().onBytes(Math.max(0, length));
        if (LogReader.DAMAGED == length)
        {
            onDamage(log, position, endPosition);
        }
        else if (log.stream.isImitation(position, length))
        {
            log.pull.end(ErrorCode.BOOKMARK_INVALID);
            return false;
        }
        return length > 0;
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

    private long nextRecordPosition()
    {
        return RecordLayout.nextPosition(reader.endPosition(), segmentLength);
    }

    private long term()
    {
        return RecordLayout.term(reader.buffer(), reader.offset());
    }
}
