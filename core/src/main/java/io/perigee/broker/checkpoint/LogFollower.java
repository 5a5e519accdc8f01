package io.perigee.broker.checkpoint;

import io.perigee.broker.metadata.Metadata;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.PlainMessages;
import io.perigee.journal.index.KeyIndex;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/**
 * Follows the committed and dispatched log, and applies each record to the metadata of the next snapshot, which is
 * exact at its position. Plain messages are passed over: the offsets of their queues are found when the snapshot is
 * made. Part of housekeeping.
 * <p>
 * It passes the durable position only if the disk is far behind, because the appender then overwrites records as soon
 * as they are written. A crash can take such records back, so no file may depend on them yet.
 */
public final class LogFollower
{
    private static final int COPIES_PER_CYCLE = 2048;
    /** Part of the tail window within which records are left until they are durable. The flusher starts at it. */
    private static final int UNFORCED_DIVISOR = 4;

    private final LogReader reader;
    private final RepairingReader records;
    private final Position dispatch;
    private final Position durable;
    private final PlainMessages plainMessages;
    private final Metadata metadata;
    private final KeyIndex keyIndex;
    private final int unforcedLength;
    private volatile long position;
    private long term;
    private long storeTimestampMs;
    private int crc;
    private boolean isInBatch;
    private boolean isRestDue;
    /** A plain message to go on from when it is durable. */
    private long nextPosition;

    /**
     * Create at the start of a log.
     *
     * @param log           to follow.
     * @param positions     of the broker.
     * @param metadata      of the next snapshot.
     * @param keyIndex      that gets each record too, so that the log is read once.
     */
    public LogFollower(
        final CommitLog log,
        final BrokerPositions positions,
        final Metadata metadata,
        final KeyIndex keyIndex)
    {
        this.reader = log.newReader();
        this.records = new RepairingReader(log, reader);
        this.dispatch = positions.dispatch();
        this.durable = positions.durable();
        this.plainMessages = positions.plainMessages();
        this.metadata = metadata;
        this.keyIndex = keyIndex;
        this.unforcedLength = log.identity().segmentLength() / UNFORCED_DIVISOR;
    }

    /**
     * Begin at the position of the snapshot that the metadata was filled from.
     *
     * @param newPosition         end of the last record.
     * @param newCrc              of the last record.
     * @param newTerm             of the last record.
     * @param newStoreTimestampMs of the last record.
     */
    void begin(final long newPosition, final int newCrc, final long newTerm, final long newStoreTimestampMs)
    {
        position = newPosition;
        crc = newCrc;
        term = newTerm;
        storeTimestampMs = newStoreTimestampMs;
        reader.seek(newPosition);
    }

    /**
     * Position up to which records can be applied now.
     *
     * @return absolute log position in bytes.
     */
    long limit()
    {
        final long dispatchPosition = dispatch.get();
        return Math.min(dispatchPosition, Math.max(durable.get(), dispatchPosition - unforcedLength));
    }

    boolean isDurable(final long endPosition)
    {
        return endPosition <= durable.get();
    }

    /** Whether it must go on without a rest, to stay in the tail window. */
    boolean isPressed()
    {
        return reader.isPressed(position, limit());
    }

    /**
     * Apply the next records, without a pause inside a batch.
     *
     * @param limit of {@link #limit()}, now or before.
     * @return true if there may be more before the limit.
     */
    boolean follow(final long limit)
    {
        isRestDue = false;
        final long lastPosition = plainMessages.lastPosition();
        if (reader.cursor() >= plainMessages.startPosition())
        {
            return passOver(lastPosition, limit);
        }

        final long copyLimit = metadata.copyCount() + COPIES_PER_CYCLE;
        int count = 0;
        while ((count < RECORDS_PER_CYCLE && !isRestDue || isInBatch) && next(limit))
        {
            apply();
            count++;
            isRestDue = metadata.copyCount() >= copyLimit;
        }
        if (count < RECORDS_PER_CYCLE && !isRestDue)
        {
            // The segment that was read last may be removed.
            reader.release();
            return false;
        }

        return true;
    }

    /** Whether the last call of {@link #follow} has ended because it has copied many messages into the metadata. */
    boolean isRestDue()
    {
        return isRestDue;
    }

    void onRest()
    {
        isRestDue = false;
    }

    /** Whether the rest of a batch is still to be applied: no start may begin here. */
    boolean isInBatch()
    {
        return isInBatch;
    }

    /** Go on from the last plain message, or from the one that was the last before, if only that is durable. */
    private boolean passOver(final long lastPosition, final long limit)
    {
        nextPosition = nextPosition < reader.cursor() ? lastPosition : nextPosition;
        if (nextPosition < reader.cursor() || nextPosition >= limit)
        {
            return false;
        }
        reader.seek(nextPosition);
        final boolean isRead = next(limit);
        if (isRead)
        {
            apply();
        }
        reader.release();

        return isRead;
    }

    /**
     * Stops before the deletion of a topic that is not durable, since applying it deletes files, and before a body that
     * is still being written to its segment.
     */
    private boolean next(final long limit)
    {
        if (records.next(limit) <= 0)
        {
            return false;
        }
        if (RecordType.TOPIC_DELETE == RecordLayout.type(reader.buffer(), reader.offset()) &&
            !isDurable(reader.endPosition()) ||
            metadata.needsBody(reader.buffer(), reader.offset()) && !reader.loadBody())
        {
            reader.seek(reader.position());
            return false;
        }
        return true;
    }

    private void apply()
    {
        final UnsafeBuffer buffer = reader.buffer();
        final int offset = reader.offset();
        metadata.apply(buffer, offset, reader.position());
        keyIndex.offer(reader);
        isInBatch = RecordLayout.isBatchContinued(buffer, offset);
        position = reader.endPosition();
        crc = RecordLayout.crc(buffer, offset);
        term = RecordLayout.term(buffer, offset);
        storeTimestampMs = RecordLayout.storeTimestampMs(buffer, offset);
    }

    /** End of the last record that was applied: padding after it is still to be read. */
    long position()
    {
        return position;
    }

    /** CRC of the last record that was applied: the chain goes on from it. */
    int crc()
    {
        return crc;
    }

    /** Term of the last record that was applied. */
    long term()
    {
        return term;
    }

    /** Store time of the last record that was applied. */
    long storeTimestampMs()
    {
        return storeTimestampMs;
    }
}
