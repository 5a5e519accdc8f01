package io.perigee.broker.delivery.stream;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.delivery.pull.HotTail;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.BatchExcerpt;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.pipeline.Position;
import io.perigee.protocol.BlockLayout;
import org.agrona.DirectBuffer;
import org.agrona.collections.Hashing;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.function.LongSupplier;

/**
 * Writes the next block of a {@link LogStream}. Each record takes these steps:
 * <ol>
 * <li>It is verified, unless it lies in the {@link HotTail}, and copied to the end of the block.
 * <li>A record without a wanted message is dropped again, and moves the mark of the stream.
 * <li>A batch record with unwanted entries is replaced by excerpts, unless the reader may see all of it and it is
 *     shorter than they are.
 * <li>A message that is longer than a block leaves only a stub, at which its readers return the pull of its queue.
 * </ol>
 * A stream is <i>stuck</i> at a record that is damaged, removed or an imitation, and in log order at a long message.
 * Pulls deal with those. Owned by the delivery agent.
 */
public final class BlockWriter
{
    /** Bytes of the log that are examined for one block, unless a single record is longer. */
    private static final int MAX_SCAN_LENGTH = 2 * BlockLayout.MAX_LENGTH;
    private static final int MAX_RECORD_LENGTH = BlockLayout.MAX_LENGTH - BlockLayout.HEADER_LENGTH;
    private static final int MAX_LIVE_LAG = 16 * 1024 * 1024;
    private static final int KNOWN_BATCHES = 1024;
    private static final int MIXED = -1;

    private final LogReader reader;
    private final HotTail hotTail;
    private final Position dispatch;
    private final LongSupplier changePosition;
    private final int segmentLength;
    private final UnsafeBuffer block = new UnsafeBuffer(new byte[BlockLayout.MAX_LENGTH + RecordLayout.HEADER_LENGTH]);
    private final UnsafeBuffer batch = new UnsafeBuffer(new byte[BatchLayout.MAX_LENGTH]);
    private final BatchExcerpt excerpt = new BatchExcerpt();
    /** The topic of all entries of a batch record, or {@link #MIXED}, so that many streams visit them only once. */
    private final long[] knownPositions = new long[KNOWN_BATCHES];
    private final int[] knownTopics = new int[KNOWN_BATCHES];

    private LogStream stream;
    private int length;
    private int maxLength;
    private boolean isStuck;
    private int longLength;

    /** @param changePosition as in {@link BlockLayout}. */
    public BlockWriter(
        final BrokerContext ctx, final LogReader reader, final HotTail hotTail, final LongSupplier changePosition)
    {
        this.reader = reader;
        this.hotTail = hotTail;
        this.dispatch = ctx.positions().dispatch();
        this.changePosition = changePosition;
        this.segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        Arrays.fill(knownPositions, -1);
    }

    /** The position of the next record that will be dispatched. */
    public long endPosition()
    {
        return RecordLayout.nextPosition(dispatch.get(), segmentLength);
    }

    /** The records before this position must be prefetched. */
    public long hotPosition()
    {
        return hotTail.startPosition();
    }

    /**
     * Move a stream on, and give it a block if there was a wanted message. It must send or keep that before the next
     * call.
     *
     * @param prefetchedPosition up to which the records before the hot tail are in memory.
     * @param endPosition        of the records that the stream may have.
     * @param credit             no record follows once the block has this length.
     * @return bytes of the log that were passed.
     */
    public int write(final LogStream next, final long prefetchedPosition, final long endPosition, final long credit)
    {
        final long firstPosition = next.position();
        final long limit = Math.min(endPosition, firstPosition + MAX_SCAN_LENGTH);
        stream = next;
        length = BlockLayout.HEADER_LENGTH;
        maxLength = length + (int)Math.min(BlockLayout.MAX_LENGTH - length, credit);
        isStuck = false;
        longLength = 0;

        boolean hasRoom = true;
        while (hasRoom && length < maxLength && stream.recordPosition < limit &&
            (stream.recordPosition < prefetchedPosition || stream.recordPosition >= hotPosition()))
        {
            hasRoom = addRecord(stream.recordPosition);
        }
        if (length > BlockLayout.HEADER_LENGTH)
        {
            isStuck = false;
            BlockLayout.putHeader(block, length, dispatch.get() - stream.position(), stream.startPosition,
                stream.position(), changePosition.getAsLong());
            stream.onBlock(block);
        }
        return (int)(stream.position() - firstPosition);
    }

    /**
     * The same for a stream of many readers. It leaves a gap where it is far behind or stuck, because each reader has a
     * stream of its own and its pulls for that. An empty block shows the gap at once.
     */
    public int writeLive(final LogStream next, final long endPosition, final long credit)
    {
        final boolean isBehind = next.recordPosition < Math.max(hotPosition(), endPosition - MAX_LIVE_LAG);
        final int passedLength = isBehind ? 0 : write(next, 0, endPosition, credit);
        if (isBehind || isStuck)
        {
            next.start(endPosition());
            BlockLayout.putHeader(block, BlockLayout.HEADER_LENGTH, 0, next.position(), next.position(), 0);
            next.onBlock(block);
        }
        return passedLength;
    }

    /** Whether the last call of {@link #write} has found its stream stuck. */
    public boolean isStuck()
    {
        return isStuck;
    }

    /** The length of the intact message at which that stream is stuck; 0 if it has another reason. */
    public int longLength()
    {
        return longLength;
    }

    /** The last block, until the next one is written. The header of a long message is in place of its first record. */
    public DirectBuffer block()
    {
        return block;
    }

    /** Returns whether the stream has passed the record. */
    private boolean addRecord(final long position)
    {
        final boolean isHot = position >= hotPosition() && position >= stream.alignedPosition;
        if (!reader.copy(position, RecordLayout.HEADER_LENGTH, block, length))
        {
            return onStuck();
        }
        final int recordLength = RecordLayout.length(block, length);
        if (!hasRoomFor(recordLength))
        {
            return false;
        }
        if (!isHot && (reader.verifiedAt(position) <= 0 || stream.isImitation(position, recordLength)))
        {
            return onStuck();
        }

        final boolean mayBeWanted = isBatch() ? !isKnownToBeUnwanted(position) : isWantedRecord();
        final boolean isMissing =
            mayBeWanted && recordLength <= MAX_RECORD_LENGTH && !reader.copy(position, recordLength, block, length);
        if (isHot && position < hotPosition())
        {
            // The copy may have come from the segment, without verification.
            return false;
        }
        if (isMissing)
        {
            return onStuck();
        }
        if (!mayBeWanted)
        {
            markRecord(position, recordLength);
        }
        else if (!keep(position, recordLength))
        {
            return false;
        }
        stream.recordPosition = RecordLayout.nextPosition(position + recordLength, segmentLength);
        stream.distance = 0;
        return true;
    }

    /** A long record needs room for its stub. In log order it has none, and is examined at the start of a block. */
    private boolean hasRoomFor(final int recordLength)
    {
        final boolean hasStub = recordLength > MAX_RECORD_LENGTH && !stream.filter.standsAlone();
        return BlockLayout.HEADER_LENGTH == length ||
            (hasStub ? RecordLayout.HEADER_LENGTH : recordLength) <= BlockLayout.MAX_LENGTH - length;
    }

    /** Keep the record at the end of the block, its stub or its excerpts. Returns whether all had room. */
    private boolean keep(final long position, final int recordLength)
    {
        if (isBatch() && !isWhole(position, recordLength))
        {
            return addExcerpts(position, recordLength);
        }
        if (recordLength > MAX_RECORD_LENGTH && stream.filter.standsAlone())
        {
            longLength = recordLength;
            return onStuck();
        }
        if (recordLength > MAX_RECORD_LENGTH)
        {
            makeStub();
        }
        stream.isMarkDue = false;
        block.putLong(length + RecordLayout.DELIVERED_POSITION_OFFSET, position, ByteOrder.LITTLE_ENDIAN);
        length += RecordLayout.length(block, length);
        return true;
    }

    /** The mark of a batch record lies in its last entry. */
    private void markRecord(final long position, final int recordLength)
    {
        final int distance = isBatch() ? recordLength - RecordLayout.ALIGNMENT : 0;
        stream.mark(position + distance, RecordLayout.term(block, length));
    }

    private boolean isBatch()
    {
        return RecordType.isBatch(RecordLayout.type(block, length));
    }

    private boolean isWantedRecord()
    {
        final int type = RecordLayout.type(block, length);
        final int topicId = RecordLayout.topicId(block, length);
        return RecordType.MESSAGE == type ? stream.filter.hasQueue(topicId, RecordLayout.queueId(block, length)) :
            RecordType.LAST_VALUES == type && stream.filter.standsAlone() && stream.filter.hasTopic(topicId);
    }

    private boolean isKnownToBeUnwanted(final long position)
    {
        final int slot = Hashing.hash(position, KNOWN_BATCHES - 1);
        return position == knownPositions[slot] && MIXED != knownTopics[slot] &&
            !stream.filter.hasTopic(knownTopics[slot]);
    }

    /** Turn the header at the end of the block into an empty record, which still names its queue and offset. */
    private void makeStub()
    {
        block.putInt(length + RecordLayout.LENGTH_OFFSET, RecordLayout.HEADER_LENGTH, ByteOrder.LITTLE_ENDIAN);
        block.putByte(length + RecordLayout.TYPE_OFFSET, (byte)RecordType.PADDING);
        block.putByte(length + RecordLayout.FLAGS_OFFSET, (byte)0);
        block.putShort(length + RecordLayout.KEYS_LENGTH_OFFSET, (short)0);
        block.putShort(length + RecordLayout.PROPERTIES_LENGTH_OFFSET, (short)0);
    }

    /** It counts only at the start of a block. */
    private boolean onStuck()
    {
        isStuck = true;
        return false;
    }

    /** Whether the batch record at the end of the block stays as it is. */
    private boolean isWhole(final long position, final int recordLength)
    {
        final int topicId = soleTopic(position, recordLength);
        if (0 != stream.distance || MIXED != topicId && !stream.filter.hasTopic(topicId))
        {
            return false;
        }
        if (MIXED != topicId && stream.filter.hasAllQueues(topicId))
        {
            return true;
        }

        int excerptsLength = 0;
        boolean wasWanted = false;
        final int headerLength = RecordLayout.headerLength(block, length);
        int entry = length + headerLength;
        while (entry < length + recordLength)
        {
            if (!stream.filter.hasTopic(BatchLayout.topicId(block, length, entry)))
            {
                return false;
            }
            final boolean isWanted = isWanted(block, length, entry);
            final int entryLength = BatchLayout.entryLength(block, entry);
            excerptsLength += isWanted ? entryLength + (wasWanted ? 0 : headerLength) : 0;
            wasWanted = isWanted;
            entry += entryLength;
        }
        return excerptsLength >= recordLength;
    }

    private int soleTopic(final long position, final int recordLength)
    {
        final int slot = Hashing.hash(position, KNOWN_BATCHES - 1);
        if (position != knownPositions[slot])
        {
            final int end = length + recordLength;
            final int topicId = RecordLayout.topicId(block, length);
            int entry = RecordLayout.bodyOffset(block, length);
            while (entry < end && topicId == BatchLayout.topicId(block, length, entry))
            {
                entry += BatchLayout.countAlike(block, length, entry, end) * BatchLayout.entryLength(block, entry);
            }
            knownPositions[slot] = position;
            knownTopics[slot] = entry < end ? MIXED : topicId;
        }
        return knownTopics[slot];
    }

    /** Replace the batch record at the end of the block by its wanted entries. Returns whether all had room. */
    private boolean addExcerpts(final long position, final int recordLength)
    {
        final int topicId = soleTopic(position, recordLength);
        if (MIXED != topicId && !stream.filter.hasTopic(topicId))
        {
            markRecord(position, recordLength);
            return true;
        }

        batch.putBytes(0, block, length, recordLength);
        int entry = Math.max(stream.distance, RecordLayout.headerLength(batch, 0));
        while (entry < recordLength)
        {
            final int count = countWanted(entry, recordLength);
            final int passedLength = 0 == count ? BatchLayout.entryLength(batch, entry) : add(position, entry, count);
            if (0 == passedLength)
            {
                stream.distance = entry;
                return false;
            }
            stream.mark(position + entry, RecordLayout.term(batch, 0));
            stream.isMarkDue = 0 == count;
            entry += passedLength;
        }
        return true;
    }

    /** Add neighbours as an excerpt, or the first as a record. Returns the bytes of their entries; 0 without room. */
    private int add(final long position, final int entry, final int count)
    {
        final int room = BlockLayout.MAX_LENGTH - length;
        excerpt.measure(batch, 0, entry, BatchExcerpt.Scope.TOPIC, count, room, Long.MAX_VALUE);
        final int entriesLength = excerpt.entriesLength();
        final int excerptLength = excerpt.length();
        if (excerpt.count() > 1 && excerpt.copy(batch, 0, entry, position, block, length, excerptLength))
        {
            length += excerptLength;
            return entriesLength;
        }

        final int messageLength = BatchLayout.expandedLength(batch, 0, entry);
        if (messageLength > room ||
            !BatchLayout.expand(batch, 0, entry, position + entry, block, length, messageLength))
        {
            onStuck();
            return 0;
        }
        length += messageLength;
        return BatchLayout.entryLength(batch, entry);
    }

    private int countWanted(final int first, final int recordLength)
    {
        final int topicId = BatchLayout.topicId(batch, 0, first);
        int count = 0;
        for (int entry = first;
            entry < recordLength && topicId == BatchLayout.topicId(batch, 0, entry) && isWanted(batch, 0, entry);
            entry += BatchLayout.entryLength(batch, entry))
        {
            count++;
        }
        return count;
    }

    private boolean isWanted(final DirectBuffer buffer, final int record, final int entry)
    {
        return stream.filter.hasQueue(
            BatchLayout.topicId(buffer, record, entry), BatchLayout.queueId(buffer, record, entry));
    }
}
