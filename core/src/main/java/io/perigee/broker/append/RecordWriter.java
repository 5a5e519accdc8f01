package io.perigee.broker.append;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordTimes;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;

import static io.perigee.journal.record.RecordTimes.US_PER_MS;

/**
 * Writes records to the log. Part of the sequencer.
 */
public final class RecordWriter
{
    /** Nothing was claimed: the log is not prepared that far. Try again in a later duty cycle. */
    public static final int NOT_READY = LogAppender.NOT_READY;
    /** Nothing was claimed: the disk is full. */
    public static final int STORAGE_FULL = NOT_READY - 1;

    /** Store times stand still after a step back of the clock up to this long, and follow a longer one. */
    static final long MAX_HOLD_MS = 2_000;

    /** Enough for the first records of several hundred terms. */
    private static final long MAX_START_RESERVE_LENGTH = 64 * 1024;
    private static final int START_RESERVES_PER_SEGMENT = 32;

    private final CommitLog log;
    private final LogAppender appender;
    private final Position durable;
    private final EpochClock epochClock;
    private final EpochMicroClock microClock;
    private final ClockRecorder clock;
    private final AppendBudget space;
    private final UncommittedMetadata uncommitted;
    private final RecordVersions versions;
    private final WaitingSpace waiting;
    private final TableSpace tableSpace;
    private final BrokerPositions positions;
    private final ReplicaState replica;
    private final int maxPayloadLength;
    private final long preparedLength;
    private final long windowLength;
    private final long waitingReserveLength;
    private final long startReserveLength;
    private long windowLimit;
    private long storeTimestampUs;
    /** The store time before the last reading of the clock. */
    private long formerTimestampUs;
    private long clockMs;
    private long majorityLimit = AppendBudget.UNLIMITED;
    private long term;
    private boolean dropsMetadata;

    public RecordWriter(
        final BrokerContext ctx,
        final CommitLog log,
        final AppendBudget space,
        final UncommittedMetadata uncommitted,
        final ClockTable clockTable)
    {
        this.space = space;
        this.uncommitted = uncommitted;
        this.log = log;
        appender = log.appender();
        maxPayloadLength = ctx.maxPayloadLength();
        preparedLength = log.preparer().preparedLengthBytes();
        durable = ctx.positions().durable();
        positions = ctx.positions();
        replica = ctx.replica();
        windowLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        waitingReserveLength = Math.min(ctx.journal().get(JournalContext.METADATA_RESERVE), windowLength) / 2;
        startReserveLength = Math.min(MAX_START_RESERVE_LENGTH, windowLength / START_RESERVES_PER_SEGMENT);
        epochClock = ctx.epochClock();
        microClock = ctx.epochMicroClock();
        clock = new ClockRecorder(ctx, this, clockTable);
        versions = ctx.versions();
        waiting = new WaitingSpace(ctx, log.retention(), this);
        tableSpace = new TableSpace(ctx.get(BrokerContext.TABLES_HEAP));
        storeTimestampUs = endUs(log.lastStoreTimestampMs());
    }

    /** Longest keys, properties and body of a record. */
    public int maxPayloadLength()
    {
        return maxPayloadLength;
    }

    public WaitingSpace waiting()
    {
        return waiting;
    }

    public TableSpace tableSpace()
    {
        return tableSpace;
    }

    /** Retention has removed the log before this position. */
    public long startPosition()
    {
        return log.minPosition();
    }

    /** No removed message has a later store time. */
    public long removedUntilMs()
    {
        return log.retention().removedUntilMs();
    }

    /** The log that it writes to. */
    public LogAppender appender()
    {
        return appender;
    }

    public long term()
    {
        return term;
    }

    /** Append in another term. */
    public void term(final long newTerm)
    {
        term = newTerm;
        windowLimit = 0;
        appender.term(newTerm);
    }

    /** Store no leases and offsets: the log is that of a slave. */
    public void discardMetadataWrites()
    {
        dropsMetadata = true;
    }

    /**
     * Read the clock: records that follow bear this time, or the last one's if that is a little later.
     */
    public void readClock()
    {
        final long clockUs = microClock.microTime();
        clockMs = clockUs / US_PER_MS;
        formerTimestampUs = storeTimestampUs;
        storeTimestampUs = storeTimestampMs() - clockMs > MAX_HOLD_MS ? clockUs : Math.max(storeTimestampUs, clockUs);
    }

    /** Return to the store time before the last reading, which has met a step that no TERM record has stored yet. */
    public void takeBackReading()
    {
        storeTimestampUs = formerTimestampUs;
    }

    /** Continue with the log's last store time until the next reading: only a TERM record may change the clock. */
    public void continueStoreTime()
    {
        final long lastMs = appender.lastStoreTimestampMs();
        storeTimestampUs = 0 == lastMs ? microClock.microTime() : endUs(lastMs);
    }

    public ClockRecorder clock()
    {
        return clock;
    }

    /** The last reading of the clock. Unlike the store time, it does not stand still after a step back. */
    public long clockMs()
    {
        return clockMs;
    }

    /** The wall clock itself. A follower does not {@link #readClock() read it}, so its store time is old. */
    public long nowMs()
    {
        return epochClock.time();
    }

    /** Store time of the records that are written now. */
    public long storeTimestampMs()
    {
        return storeTimestampUs / US_PER_MS;
    }

    /** The same in microseconds. */
    public long storeTimestampUs()
    {
        return storeTimestampUs;
    }

    /** Whether a record of this length can be stored at all. */
    public boolean fitsSegment(final long recordLength)
    {
        return recordLength <= windowLength;
    }

    /**
     * Whether there is space for records that must be stored all or none.
     *
     * @param lengthBytes of the records at most, with the unused ends of segments.
     * @param count       of the records.
     * @return 0, or {@link #NOT_READY} or {@link #STORAGE_FULL}.
     */
    public int room(final long lengthBytes, final int count)
    {
        final long end = appender.appendPosition() + lengthBytes;
        if (end > messageLimit())
        {
            return STORAGE_FULL;
        }
        // More than this is never prepared, so no record may wait for more.
        final long preparable = appender.appendPosition() + preparedLength;
        return count > 1 && Math.min(end + startReserveLength, preparable) > space.preparedPosition() ? NOT_READY : 0;
    }

    /**
     * Whether there is space for a record that delivers or moves a waiting message. Such a message keeps segments from
     * being deleted, so it may use half of the reserve of a full disk. The rest stays for offsets, leases and terms.
     */
    public boolean hasRoomForWaiting(final int lengthBytes)
    {
        return appendPosition() + lengthBytes - waitingReserveLength <= Math.min(space.spaceLimit(), majorityLimit);
    }

    /** Whether what is appended now can still be read from memory, and leaves a part of the tail window to offsets. */
    public boolean hasWindow()
    {
        final long position = appendPosition();
        if (position >= windowLimit)
        {
            // The dispatcher may wait for space on the disk or for slaves, and no request must wait for it then.
            final boolean isDispatcherHeld = isStorageLimited() || replica.lacksSlaves;
            windowLimit = Math.min(
                isDispatcherHeld ? Long.MAX_VALUE : positions.dispatch().get() + windowLength / 2,
                durable.get() + windowLength - windowLength / 8);
        }
        return position < windowLimit;
    }

    /** Whether the disk is full, so that messages must fit what is prepared. */
    public boolean isStorageLimited()
    {
        return AppendBudget.UNLIMITED != space.messageLimit();
    }

    /** Up to where this disk has space for the messages of a leader. */
    public long spaceLimit()
    {
        return space.spaceLimit();
    }

    /** Refuse messages past a position, because a majority of the Raft group has no space for them. */
    public void majorityLimit(final long position)
    {
        majorityLimit = position;
    }

    /** Whether the disks of other members limit the messages, so that those are refused or soon will be. */
    public boolean isMajorityFull()
    {
        return majorityLimit < space.spaceLimit();
    }

    /**
     * Claim room for a record. Only the first records of a term get the last part of the prepared log, so that a broker
     * starts on a disk without a free byte, and an operator can then remove old messages.
     *
     * @param payloadLength of all that follows the header.
     * @return where the record begins in the buffer of the log, {@link #NOT_READY} or {@link #STORAGE_FULL}.
     */
    public int claim(final int payloadLength)
    {
        final long leftLength = space.preparedPosition() - appender.endOfClaim(payloadLength);
        if (leftLength < startReserveLength && (leftLength < 0 || isServing()))
        {
            return space.isExhausted() ? STORAGE_FULL : NOT_READY;
        }

        return appender.claim(payloadLength);
    }

    /** The same for the record of a deferred message, with its header. Returns where its keys begin instead. */
    public int claim(final RecordFields fields, final int keysLength, final int propertiesLength, final int bodyLength)
    {
        final int extraLength = RecordLayout.EXTENSION_LENGTH + fields.sender.length();
        final int record = claim(extraLength + keysLength + propertiesLength + bodyLength);
        if (record < 0)
        {
            return record;
        }

        appender.header().type(fields.type)
            .termAndTopic(term, fields.topicId)
            .queueOffset(fields.queueOffset)
            .storeTimestampAndQueue(storeTimestampMs(), fields.queueId)
            .tagHashAndUserFlag(fields.tagHash, fields.userFlag)
            .bornDelayAndLengths(fields.bornDelayMs, keysLength, propertiesLength)
            .extension(fields.producerId, fields.producerSequence, fields.producerEpoch, fields.reconsumeCount,
            RecordTimes.bornField(storeTimestampUs, fields.bornTimestampUs)).stamp(fields.sender);
        return record + RecordLayout.HEADER_LENGTH + extraLength;
    }

    /**
     * Append the message that was read last again, under another header, within {@link #hasRoomForWaiting}.
     *
     * @return end of the record, {@link #NOT_READY} or {@link #STORAGE_FULL}.
     */
    public long appendCopy(final LoadedMessage source, final RecordFields fields)
    {
        final int claimed = claimCopy(source, fields);
        return claimed < 0 ? claimed : publishMetadata();
    }

    /**
     * Append a record without a payload and then such a copy, as one batch: the log keeps both or none. They may not
     * use the reserve of a full disk. The message is last, because the producer table takes the
     * message after a continued one for a part of the same send.
     */
    public long appendCopy(final LoadedMessage source, final RecordFields message, final RecordFields companion)
    {
        final int room = room(message.recordLength() + companion.recordLength(), 1);
        final int first = room < 0 ? room : claim(companion, 0, 0, 0);
        if (first < 0)
        {
            return first;
        }

        final long position = appender.position();
        appender.header().continueBatch();
        publish();
        final int second = claimCopy(source, message);
        if (second < 0)
        {
            appender.cut(position);
            return second;
        }
        uncommitted.onAppended(position);
        return publishMetadata();
    }

    public long appendPosition()
    {
        return appender.appendPosition();
    }

    /**
     * Publish the claimed record, whose header and payload are in place.
     *
     * @return end of the record.
     */
    public long publish()
    {
        return appender.publish(durable.get());
    }

    /**
     * Append a record that is not a message. On a full disk the reserved space takes some types only.
     *
     * @param type    of the record.
     * @param topicId that it is about, or 0.
     * @param body    holds its body from offset 0.
     * @param length  of the body.
     * @return end of the record, {@link #NOT_READY} or {@link #STORAGE_FULL}.
     */
    public long appendMetadata(final int type, final int topicId, final DirectBuffer body, final int length)
    {
        if (dropsMetadata)
        {
            return 0;
        }

        // A new group may be the reader that an operator needs before old messages can go.
        final int recordLength = RecordLayout.recordLength(length);
        if (!mayUseReserve(type) && appender.appendPosition() + recordLength > messageLimit() &&
            !(RecordType.GROUP == type && hasRoomForWaiting(recordLength)))
        {
            return STORAGE_FULL;
        }
        final int record = claimMetadata(type, topicId, length);
        if (record < 0)
        {
            return record;
        }
        appender.buffer().putBytes(record + RecordLayout.HEADER_LENGTH, body, 0, length);

        // Members take effect when they are appended.
        return RecordType.MEMBERS == type ? publish() : publishMetadata();
    }

    /**
     * Publish the claimed record, and apply it to the metadata when it is committed.
     *
     * @return end of the record.
     */
    public long publishMetadata()
    {
        uncommitted.onAppended(appender.position());
        return publish();
    }

    /**
     * Raise the log to the version of this broker's records, unless a committed record has done so. The record may use
     * the reserve of a full disk.
     *
     * @return false if the log does not take the record now.
     */
    public boolean tryRaiseVersion()
    {
        final int version = versions.format().version();

        return version == versions.committed() ||
            claimMetadata(RecordType.VERSION, version, 0) >= 0 && publishMetadata() > 0;
    }

    /** Append a TERM record with the fields of {@link ClockTable}; it may use the reserve of a full disk. */
    long appendTerm(final DirectBuffer body, final long skewMs, final long stepMs)
    {
        final int record = claimMetadata(RecordType.TERM, 0, body.capacity());
        if (record < 0)
        {
            return record;
        }
        appender.header().queueOffset(skewMs).tagHashAndUserFlag(stepMs, (int)(stepMs >> Integer.SIZE));
        appender.buffer().putBytes(record + RecordLayout.HEADER_LENGTH, body, 0, body.capacity());

        return publishMetadata();
    }

    private int claimCopy(final LoadedMessage source, final RecordFields fields)
    {
        final int keys = !hasRoomForWaiting(fields.recordLength()) ? STORAGE_FULL :
            claim(fields, fields.keysLength, fields.propertiesLength + fields.addedLength, fields.bodyLength);
        if (keys < 0)
        {
            return keys;
        }

        final int keptLength = fields.keysLength + fields.propertiesLength;
        appender.buffer().putBytes(keys, source.view().buffer(), source.view().keysOffset(), keptLength);
        if (fields.addedLength > 0)
        {
            appender.buffer().putBytes(keys + keptLength, fields.added, 0, fields.addedLength);
        }
        if (fields.bodyLength > 0 && !source.copyBody(appender.buffer(), keys + keptLength + fields.addedLength))
        {
            appender.abandon();
            return NOT_READY;
        }

        return 0;
    }

    /** {@link #claim(int)} for a record that is not a message, with its header. */
    public int claimMetadata(final int type, final int topicId, final int length)
    {
        final int record = claim(length);
        if (record >= 0)
        {
            appender.header().type(type)
                .termAndTopic(term, topicId)
                .queueOffset(0)
                .storeTimestampAndQueue(storeTimestampMs(), 0)
                .tagHashAndUserFlag(0, 0)
                .bornDelayAndLengths(0, 0, 0);
        }

        return record;
    }

    /** The records that keep consumers and elections going, and those with which an operator gets space back. */
    private static boolean mayUseReserve(final int type)
    {
        return switch (type)
        {
            case RecordType.OFFSETS, RecordType.LEASES, RecordType.MEMBERS -> true;
            case RecordType.TOPIC_DELETE, RecordType.TOPIC_ALTER, RecordType.LAST_VALUES, RecordType.PLACEMENTS -> true;
            case RecordType.GROUP_DELETE, RecordType.BROKER_ALTER, RecordType.POLICY, RecordType.TIMER_MARK -> true;
            default -> false;
        };
    }

    /** An elected member appends its first record while its term is still that of a follower. */
    private boolean isServing()
    {
        return positions.term().hasBegun() && !positions.term().isFollowing();
    }

    /** The log remembers only the millisecond of its last record, so no later one may be stored before its end. */
    private static long endUs(final long timeMs)
    {
        return (timeMs + 1) * US_PER_MS - 1;
    }

    private long messageLimit()
    {
        return Math.min(space.messageLimit(), majorityLimit);
    }
}
