package io.perigee.broker.delivery.pull;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.BatchCache;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PullEndEncoder;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.protocol.TraceEncoder;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Encodes the frames of a pull: whole records, copied from the log into the transport's buffer, neighbours in one
 * piece; a part of a record that is longer than a frame; and the end of the pull. Entries of a batch record are sent as
 * an excerpt, or each as a record of its own; old ones come from their verified copy. Part of delivery.
 */
public final class RecordPublisher
{
    /** How long catch-up readers leave a link alone that had no room, instead of filling a frame in every cycle. */
    private static final long RETRY_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final int MAX_SLICES = 512;
    public static final int RECORDS_HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + RecordsEncoder.BLOCK_LENGTH + RecordsEncoder.recordsHeaderLength();
    private static final int PART_HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + RecordPartEncoder.BLOCK_LENGTH + RecordPartEncoder.sliceHeaderLength();

    private final LogReader reader;
    private final ReadBudget budget;
    private final UnsafeBuffer copies;
    private final LogShipper shipper;
    private final BrokerPositions positions;
    private final LatencyTracer tracer;
    private final long segmentMask;
    private final RecordsEncoder recordsEncoder = new RecordsEncoder();
    private final RecordPartEncoder partEncoder = new RecordPartEncoder();
    private final PullEndEncoder endEncoder = new PullEndEncoder();
    private final TraceEncoder traceEncoder = new TraceEncoder();
    private final BatchExcerpt copier = new BatchExcerpt();
    private final long[] slicePositions = new long[MAX_SLICES];
    private final int[] sliceLengths = new int[MAX_SLICES];
    private final int[] sliceDistances = new int[MAX_SLICES];
    private final int[] sliceCopies = new int[MAX_SLICES];
    private final boolean[] areExcerpts = new boolean[MAX_SLICES];
    /** Holds an entry of a batch record that is sent in parts. */
    private final UnsafeBuffer expanded = new UnsafeBuffer(new byte[BatchLayout.MAX_LENGTH]);
    private int sliceCount;
    private int recordCount;
    private int totalLength;
    /** Of the messages as records of their own. */
    private int expandedLength;
    private PullSession pull;
    private int maxLength;
    private long credit;
    private long cycle;
    private long nowNs;

    public RecordPublisher(final BrokerContext ctx, final LogReader reader, final LogShipper shipper)
    {
        this.reader = reader;
        this.shipper = shipper;
        this.positions = ctx.positions();
        this.tracer = ctx.tracer();
        this.segmentMask = ctx.journal().get(JournalContext.SEGMENT_LENGTH) - 1;
        this.budget = new ReadBudget(ctx.journal().get(JournalContext.SEGMENT_LENGTH));
        this.copies = budget.cache().buffer();
    }

    public ReadBudget budget()
    {
        return budget;
    }

    void beginCycle(final long newNowNs)
    {
        cycle++;
        nowNs = newNowNs;
    }

    /** Whether the transport had no room for a session in this cycle. */
    public boolean isBlocked(final DeliverySession session)
    {
        return cycle == session.blockedCycle;
    }

    /** Begin a frame without records. */
    public void begin(final PullSession newPull)
    {
        pull = newPull;
        maxLength = pull.session().link().maxFrameLengthBytes() - RECORDS_HEADER_LENGTH;
        credit = pull.creditLimit - pull.sentBytes;
        sliceCount = 0;
        recordCount = 0;
        totalLength = 0;
        expandedLength = 0;
    }

    public boolean isEmpty()
    {
        return 0 == recordCount;
    }

    /** Number of the messages in the frame. */
    public int count()
    {
        return recordCount;
    }

    /** Whether the frame has one record, which is sent in parts. */
    public boolean isParted()
    {
        return totalLength > maxLength;
    }

    /** Whether frame, credit and budget allow for another message. */
    public boolean hasRoom()
    {
        return room() > 0 && creditLeft() > 0 && budget.isLeft();
    }

    /** Bytes that the frame still takes. */
    public int room()
    {
        return maxLength - totalLength;
    }

    public long creditLeft()
    {
        return credit - expandedLength;
    }

    /**
     * Add the next message to the frame. One that is longer than a frame stands alone, and is sent in parts.
     *
     * @param copy offset of its batch record in the cache, or {@link BatchCache#NOT_COPIED}.
     * @return false if the frame has no room for it.
     */
    public boolean add(final long position, final int distance, final int copy, final int length)
    {
        if (0 != recordCount && length > maxLength - totalLength)
        {
            return false;
        }
        final int last = sliceCount - 1;
        if (last >= 0 && 0 == (distance | sliceDistances[last]) &&
            position == slicePositions[last] + sliceLengths[last] && 0 != (position & segmentMask))
        {
            sliceLengths[last] += length;
        }
        else if (!addSlice(position, distance, copy, length, false))
        {
            return false;
        }
        count(1, length, length);
        return true;
    }

    /**
     * Add the message of an entry, with its neighbours if possible. Returns their number; 0 if the frame has no room.
     *
     * @param excerpt starts with that message, and was measured for the {@link #room()}; may be null.
     */
    public int add(final ConsumeQueueEntry entry, final int copy, final BatchExcerpt excerpt)
    {
        if (null == excerpt || excerpt.count() <= 1)
        {
            return add(entry.position(), entry.distance(), copy, entry.length()) ? 1 : 0;
        }
        if (!addSlice(entry.position(), entry.distance(), copy, excerpt.length(), true))
        {
            return 0;
        }
        count(excerpt.count(), excerpt.length(), excerpt.expandedLength());
        return excerpt.count();
    }

    /**
     * Send the frame, or the next part of its record.
     *
     * @param nextOffset of the message after those that were added or passed.
     * @param maxOffset  of the queue.
     * @return false if the session {@linkplain #isBlocked is blocked}, the pull
     *         {@linkplain PullSession#awaitsLongRecords waits}, or a record can no longer be copied.
     */
    public boolean send(final long nextOffset, final long maxOffset)
    {
        if (!pull.session().longRecords.admit(pull, totalLength))
        {
            return false;
        }
        return isParted() ? sendPart(nextOffset, maxOffset) : sendRecords(nextOffset, maxOffset);
    }

    /**
     * Send a frame without records, which moves the client on to the next offset of a pull.
     *
     * @param position of a message near that offset, which decides the replica to read from.
     * @return false if nothing was sent.
     */
    public boolean sendProgress(
        final PullSession newPull, final long position, final long nextOffset, final long maxOffset)
    {
        begin(newPull);
        slicePositions[0] = position;
        return sendRecords(nextOffset, maxOffset);
    }

    private boolean sendRecords(final long nextOffset, final long maxOffset)
    {
        final DeliverySession session = pull.session();
        if (!claim(session, recordsEncoder, RecordsEncoder.recordsHeaderLength() + totalLength))
        {
            return false;
        }
        final MutableDirectBuffer buffer = recordsEncoder.buffer();
        recordsEncoder.pullId(pull.id())
            .nextQueueOffset(nextOffset)
            .maxQueueOffset(maxOffset)
            .recordCount(recordCount)
            .suggestedBrokerId(suggestion(nextOffset, maxOffset))
            .reserved(0);
        buffer.putInt(recordsEncoder.limit(), totalLength, LITTLE_ENDIAN);
        if (!copySlices(buffer, recordsEncoder.limit() + RecordsEncoder.recordsHeaderLength()))
        {
            return abort(session);
        }
        session.commit();

        pull.sentBytes += expandedLength;
        pull.isUnconfirmed = false;
        return true;
    }

    private boolean copySlices(final MutableDirectBuffer buffer, final int begin)
    {
        int target = begin;
        for (int i = 0; i < sliceCount; i++)
        {
            if (!copySlice(i, buffer, target))
            {
                return false;
            }
            target += sliceLengths[i];
        }
        return true;
    }

    /**
     * Tell the client that a pull has ended.
     *
     * @return false if the transport has no room now.
     */
    boolean sendEnd(final PullSession ended)
    {
        final DeliverySession session = ended.session();
        if (!claim(session, endEncoder, 0))
        {
            return false;
        }
        // A slave never lets a client skip messages.
        final boolean isElsewhere = positions.term().isFollowing() && ended.source().isGap(ended.endStatus());
        final long damagedPosition = ended.damagedPosition;
        final long damagedFile =
            PullSession.NULL_POSITION == damagedPosition ? PullSession.NULL_POSITION : damagedPosition & ~segmentMask;
        endEncoder.pullId(ended.id())
            .status((isElsewhere ? ErrorCode.OFFSET_NOT_AVAILABLE : ended.endStatus()).status())
            .reserved(0)
            .damagedPosition(damagedPosition)
            .damagedFile(damagedFile);
        ended.source().describeEnd(endEncoder);
        session.commit();
        return true;
    }

    private boolean addSlice(
        final long position, final int distance, final int copy, final int length, final boolean isExcerpt)
    {
        if (MAX_SLICES == sliceCount)
        {
            return false;
        }
        slicePositions[sliceCount] = position;
        sliceDistances[sliceCount] = distance;
        sliceCopies[sliceCount] = copy;
        areExcerpts[sliceCount] = isExcerpt;
        sliceLengths[sliceCount++] = length;
        return true;
    }

    private void count(final int messages, final int length, final int lengthAsRecords)
    {
        recordCount += messages;
        totalLength += length;
        expandedLength += lengthAsRecords;
    }

    /** Measure the first sample in the frame. The consumer gets its position first, and returns its own times. */
    public void trace(final TopicQueue queue)
    {
        final int last = sliceCount - 1;
        final long sample = tracer.find(pull.nextSample, queue.topicId(), queue.queueId(),
            slicePositions[0], slicePositions[last] + (sliceDistances[last] > 0 ? 1 : sliceLengths[last]));
        final DeliverySession session = pull.session();
        if (LatencyTracer.NONE == sample || session.isTraced && !claim(session, traceEncoder, 0))
        {
            return;
        }

        pull.nextSample = sample + 1;
        final long sentNs = tracer.onSent(sample);
        if (session.isTraced)
        {
            traceEncoder.position(tracer.position(sample))
                .sentNs(sentNs)
                .receivedNs(0)
                .handledNs(0);
            session.commit();
        }
    }

    /** The replica from which a session should read the messages at a position; 0 or less is the master. */
    public int suggestedBrokerId(final DeliverySession session, final long position)
    {
        return shipper.suggestedBrokerId(position, session.id);
    }

    private int suggestion(final long nextOffset, final long maxOffset)
    {
        return nextOffset >= maxOffset ? 0 : suggestedBrokerId(pull.session(), slicePositions[0]);
    }

    private boolean sendPart(final long nextOffset, final long maxOffset)
    {
        final DeliverySession session = pull.session();
        final int recordLength = totalLength;
        final int partOffset = pull.partOffset;
        final int length = claimPart(pull, partEncoder, recordLength);
        if (0 == length)
        {
            return false;
        }

        final MutableDirectBuffer buffer = partEncoder.buffer();
        partEncoder.nextQueueOffset(nextOffset)
            .maxQueueOffset(maxOffset)
            .suggestedBrokerId(suggestion(nextOffset, maxOffset));
        final int target = partEncoder.limit();
        buffer.putInt(target, length, LITTLE_ENDIAN);
        final int slice = target + RecordPartEncoder.sliceHeaderLength();
        if (!copyPart(partOffset, length, buffer, slice))
        {
            return abort(session);
        }
        if (0 == partOffset)
        {
            buffer.putLong(slice + RecordLayout.DELIVERED_POSITION_OFFSET, slicePositions[0], LITTLE_ENDIAN);
        }
        session.commit();

        pull.isUnconfirmed = false;
        pull.partOffset = partOffset + length;
        if (recordLength == pull.partOffset)
        {
            pull.partOffset = 0;
            pull.sentBytes += recordLength;
            session.longRecords.leave(pull);
        }
        return true;
    }

    private boolean copySlice(final int index, final MutableDirectBuffer buffer, final int target)
    {
        final long position = slicePositions[index];
        final int length = sliceLengths[index];
        final int distance = sliceDistances[index];
        final int copy = sliceCopies[index];

        if (0 == distance)
        {
            return reader.copy(position, length, buffer, target) && putPositions(buffer, target, length, position);
        }
        if (areExcerpts[index])
        {
            return BatchCache.NOT_COPIED == copy ?
                reader.copyExcerpt(copier, position, distance, length, buffer, target) :
                copier.copy(copies, copy, distance, position - distance, buffer, target, length);
        }

        return BatchCache.NOT_COPIED == copy ? reader.copyMessage(position, distance, length, buffer, target) :
            BatchLayout.expand(copies, copy, copy + distance, position, buffer, target, length);
    }

    private boolean copyPart(final int partOffset, final int length, final MutableDirectBuffer buffer, final int target)
    {
        if (0 == sliceDistances[0])
        {
            return reader.copy(slicePositions[0] + partOffset, length, buffer, target);
        }

        final boolean isCopied = copySlice(0, expanded, 0);
        buffer.putBytes(target, expanded, partOffset, length);
        return isCopied;
    }

    /** Write the position of each record over its durable mark. False if the copy is not one record after the other. */
    private static boolean putPositions(
        final MutableDirectBuffer buffer, final int begin, final int length, final long beginPosition)
    {
        final int end = begin + length;
        int record = begin;
        while (record < end)
        {
            final int recordLength = RecordLayout.length(buffer, record);
            if (recordLength < RecordLayout.HEADER_LENGTH || recordLength > end - record)
            {
                return false;
            }
            buffer.putLong(
                record + RecordLayout.DELIVERED_POSITION_OFFSET, beginPosition + (record - begin), LITTLE_ENDIAN);
            record += recordLength;
        }
        return true;
    }

    /** A record has left the log since it was looked up, or is just being written to its segment. */
    private static boolean abort(final DeliverySession session)
    {
        session.link().abort();
        return false;
    }

    /** Claim a frame; false if the session has no room, and is blocked for this cycle. */
    public boolean claim(final DeliverySession session, final int length)
    {
        return onClaim(session, session.tryClaim(length), length);
    }

    /** The same as {@link DeliverySession#tryClaim(MessageEncoderFlyweight, int)}. */
    public boolean claim(final DeliverySession session, final MessageEncoderFlyweight frame, final int restLength)
    {
        final int length = MessageHeaderEncoder.ENCODED_LENGTH + frame.sbeBlockLength() + restLength;
        return onClaim(session, session.tryClaim(frame, restLength), length);
    }

    /** Claim and begin the next part of a record. Returns the length of its slice; 0 without room. */
    public int claimPart(final PullSession parted, final RecordPartEncoder frame, final int recordLength)
    {
        final int room = parted.session().link().maxFrameLengthBytes() - PART_HEADER_LENGTH & ~7;
        final int length = Math.min(recordLength - parted.partOffset, room);
        if (!claim(parted.session(), frame, RecordPartEncoder.sliceHeaderLength() + length))
        {
            return 0;
        }
        frame.pullId(parted.id()).recordLengthBytes(recordLength).recordOffset(parted.partOffset);
        return length;
    }

    private boolean onClaim(final DeliverySession session, final boolean isClaimed, final int length)
    {
        if (isClaimed)
        {
            session.claimedBytes += length;
            return true;
        }
        session.blockedCycle = cycle;
        session.retryNs = nowNs + RETRY_NS;
        return false;
    }
}
