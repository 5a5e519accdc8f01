package io.perigee.broker.delivery.stream;

import io.perigee.broker.delivery.pull.DeliverySession;
import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.transport.FrameSink;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The place of one <i>log stream</i>, which sends the wanted records of the log in {@linkplain BlockLayout blocks}, and
 * the block that is on its way. The {@link BlockWriter} moves it. Owned by the delivery agent.
 */
public final class LogStream
{
    public static final int PART_HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + BlockPartEncoder.BLOCK_LENGTH + BlockPartEncoder.sliceHeaderLength();

    /**
     * The records before this position are verified even in the hot tail, because a start that a client has named can
     * lie in a body that imitates a record. A true record ends here. It is 0 for the stream of a pass.
     */
    public long alignedPosition;
    /** The <i>mark</i>: no message up to this position is left to send. It is due until a message follows it. */
    public long markPosition;
    public long markTerm;
    public boolean isMarkDue;

    final StreamFilter filter;
    /** The next record, and the distance of its next entry; 0 before the record. */
    long recordPosition;
    int distance;
    /** The end of the last block. The records from here up to the next one were not wanted. */
    long startPosition;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final BlockPartEncoder partEncoder = new BlockPartEncoder();
    /** Null until a link has had no room for a whole block. */
    private UnsafeBuffer ownBlock;
    private DirectBuffer block = new UnsafeBuffer(new byte[0]);
    private int length;
    private int sentLength;

    public LogStream(final StreamFilter filter)
    {
        this.filter = filter;
    }

    /** Continue at a record, and discard the rest of the current block. A reader sees a gap if that lies ahead. */
    public void start(final long position)
    {
        start(position, 0);
    }

    /** The same at an entry of a batch record. */
    public void start(final long position, final int entryDistance)
    {
        recordPosition = position;
        distance = entryDistance;
        startPosition = position();
        sentLength = length;
    }

    public void mark(final long position, final long term)
    {
        markPosition = position;
        markTerm = term;
        isMarkDue = true;
    }

    /** Whether a record spans the start of a true one. */
    public boolean isImitation(final long position, final int recordLength)
    {
        return position < alignedPosition && position + recordLength > alignedPosition;
    }

    /** All wanted messages before this position are in the blocks so far. */
    public long position()
    {
        return recordPosition + distance;
    }

    /** The record that this position lies in. */
    public long recordPosition()
    {
        return recordPosition;
    }

    /** The bytes of the current block that are not sent yet. */
    public int restLength()
    {
        return length - sentLength;
    }

    public boolean hasRest()
    {
        return sentLength < length;
    }

    /** The length of the next frame of that block. */
    public int frameLength(final FrameSink sink)
    {
        return Math.min(PART_HEADER_LENGTH + length - sentLength, sink.maxFrameLengthBytes());
    }

    /** Fill and commit the claim for that frame. Returns the bytes of the block in it: 0 if all are sent. */
    public int sendFrame(final FrameSink sink, final long sessionId, final long sequence)
    {
        final int sliceLength = frameLength(sink) - PART_HEADER_LENGTH;
        partEncoder.wrapAndApplyHeader(sink.claimedBuffer(), sink.claimedOffset(), headerEncoder)
            .sessionId(sessionId)
            .sequence(sequence)
            .blockOffset(sentLength)
            .putSlice(block, sentLength, sliceLength);
        sink.commit();
        sentLength += sliceLength;
        return sliceLength;
    }

    /** Send the rest of the block on the credit of a pull, as far as there is room. True if a frame was sent. */
    public boolean sendRest(final RecordPublisher publisher, final PullSession pull)
    {
        final DeliverySession session = pull.session();
        final long sentBytes = pull.sentBytes;
        while (hasRest() && publisher.claim(session, frameLength(session.link())))
        {
            pull.sentBytes += sendFrame(session.link(), session.id, session.nextSendSequence++);
        }
        if (hasRest())
        {
            keepRest();
        }
        return pull.sentBytes > sentBytes;
    }

    /** The sink has no room for the rest, and the next block of any stream overwrites the writer's buffer. */
    public void keepRest()
    {
        if (block != ownBlock)
        {
            ownBlock = null == ownBlock ? new UnsafeBuffer(new byte[BlockLayout.MAX_LENGTH]) : ownBlock;
            ownBlock.putBytes(sentLength, block, sentLength, length - sentLength);
            block = ownBlock;
        }
    }

    void onBlock(final DirectBuffer written)
    {
        block = written;
        length = BlockLayout.length(written);
        sentLength = 0;
        startPosition = position();
    }
}
