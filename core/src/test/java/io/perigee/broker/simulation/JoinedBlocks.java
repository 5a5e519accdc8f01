package io.perigee.broker.simulation;

import io.perigee.broker.history.DeliveredRecords;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.sim.FrameTap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.util.HashMap;
import java.util.Map;

/** Shows the parts of a block of a log stream to another tap as one Records frame. */
final class JoinedBlocks implements FrameTap
{
    /** Of those frames. */
    static final long PULL_ID = -1;

    private final FrameTap next;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final BlockPartDecoder part = new BlockPartDecoder();
    private final Map<Stream, ExpandableArrayBuffer> unfinished = new HashMap<>();

    JoinedBlocks(final FrameTap next)
    {
        this.next = next;
    }

    boolean isInBlock()
    {
        return !unfinished.isEmpty();
    }

    @Override
    public void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        if (BlockPartDecoder.TEMPLATE_ID == header.wrap(buffer, offset).templateId())
        {
            onPart(new Stream(senderId, receiverId, part.wrapAndApplyHeader(buffer, offset, header).sessionId()));
        }
        else
        {
            next.onFrame(senderId, receiverId, buffer, offset, length);
        }
    }

    private void onPart(final Stream stream)
    {
        if (0 == part.blockOffset())
        {
            unfinished.put(stream, new ExpandableArrayBuffer());
        }
        final ExpandableArrayBuffer block = unfinished.get(stream);
        if (null == block || 0 == part.sliceLength())
        {
            unfinished.remove(stream);
            return;
        }
        final int end = part.blockOffset() + part.getSlice(block, part.blockOffset(), Integer.MAX_VALUE);
        if (end == BlockLayout.length(block))
        {
            unfinished.remove(stream);
            int count = 0;
            for (int record = BlockLayout.HEADER_LENGTH; record < end; record += RecordLayout.length(block, record))
            {
                count += DeliveredRecords.messageCount(block, record);
            }
            final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
            final int length = new RecordsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(stream.sessionId).pullId(PULL_ID).recordCount(count)
                .putRecords(block, BlockLayout.HEADER_LENGTH, end - BlockLayout.HEADER_LENGTH).limit();
            next.onFrame(stream.senderId, stream.receiverId, frame, 0, length);
        }
    }

    private record Stream(int senderId, int receiverId, long sessionId)
    {
    }
}
