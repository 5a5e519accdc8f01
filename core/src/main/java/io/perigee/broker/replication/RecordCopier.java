package io.perigee.broker.replication;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogRetention;
import io.perigee.journal.record.RecordFormat;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.replica.RecordStream;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** Appends fetched records as they are, and publishes whole batches. Part of the sequencer of a slave or follower. */
public final class RecordCopier
{
    /** Gets the records that are no messages, padding too. */
    public interface Listener
    {
        void onRecord(DirectBuffer buffer, int offset, long position);
    }

    private final RecordWriter writer;
    private final LogAppender appender;
    private final LogRetention retention;
    private final Listener listener;
    private final ReplicaState replica;
    private final RecordFormat format;
    private final Position append;
    private final Position durable;
    private final int segmentLength;
    private final boolean keepsReserve;
    private long lastTerm;

    /**
     * @param keepsReserve whether records wait while only the reserve of the disk is free.
     */
    public RecordCopier(
        final BrokerContext ctx,
        final CommitLog log,
        final RecordWriter writer,
        final boolean keepsReserve,
        final Listener listener)
    {
        this.keepsReserve = keepsReserve;
        this.writer = writer;
        this.listener = listener;
        appender = writer.appender();
        retention = log.retention();
        replica = ctx.replica();
        format = ctx.versions().format();
        append = ctx.positions().append();
        durable = ctx.positions().durable();
        segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        lastTerm = log.lastTerm();
        replica.lastStoreTimestampMs = log.lastStoreTimestampMs();
    }

    /** Term of the last record that was recovered or copied. */
    public long lastTerm()
    {
        return lastTerm;
    }

    /** Take back the first part of a batch. */
    public void takeBack()
    {
        appender.cut(append.get());
    }

    /** Append a bounded number of records; no batch starts at the limit or after it. */
    public int copy(final Fetch fetch, final long limitPosition)
    {
        final RecordStream records = fetch.records();
        final long durablePosition = durable.get();
        long endPosition = append.get();
        long storeTimestampMs = replica.lastStoreTimestampMs;
        int count = 0;
        while (count < BrokerContext.RECORDS_PER_CYCLE && endPosition < limitPosition && records.hasNext())
        {
            final UnsafeBuffer buffer = records.buffer();
            final int offset = records.offset();
            if (RecordType.MESSAGE != RecordLayout.type(buffer, offset) && !format.canRead(buffer, offset))
            {
                fetch.fail(ErrorCode.VERSION_UNSUPPORTED);
                break;
            }
            // A follower takes all that its leader has accepted: offsets and terms could not pass a refused message.
            if (keepsReserve && !hasRoom(records.length()) ||
                !appender.copy(buffer, offset, durablePosition))
            {
                // The space may be free only when the unused end of the last segment is written.
                if (RecordLayout.nextPosition(endPosition, segmentLength) == appender.appendPosition())
                {
                    endPosition = appender.appendPosition();
                }
                break;
            }

            if (!RecordLayout.isBatchContinued(buffer, offset))
            {
                endPosition = records.endPosition();
                lastTerm = RecordLayout.term(buffer, offset);
                storeTimestampMs = RecordLayout.storeTimestampMs(buffer, offset);
            }
            if (!RecordType.isOfQueues(RecordLayout.type(buffer, offset)))
            {
                listener.onRecord(buffer, offset, records.position());
            }
            records.advance();
            count++;
        }

        if (endPosition > append.get())
        {
            append.set(endPosition);
            replica.lastStoreTimestampMs = storeTimestampMs;
        }
        return count;
    }

    /** While waiting messages keep old segments, only their copies further on in the log can free the disk. */
    private boolean hasRoom(final int length)
    {
        return writer.room(length, 1) >= 0 || retention.wantedPosition() > 0 && writer.hasRoomForWaiting(length);
    }
}
