package io.perigee.broker.simulation;

import io.perigee.broker.history.DeliveredRecords;
import io.perigee.journal.record.RecordLayout;
import io.perigee.protocol.DirectStartDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PullEndDecoder;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.protocol.RecordsDecoder;
import io.perigee.protocol.RecordsEncoder;
import io.perigee.sim.FrameTap;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Shows the parts of a pass's block to another tap as one Records frame, and checks that no frame which moves a pull
 * comes between them.
 */
final class JoinedBlocks implements FrameTap
{
    private static final Set<Integer> OF_PULLS = Set.of(RecordsDecoder.TEMPLATE_ID, RecordPartDecoder.TEMPLATE_ID,
        PullEndDecoder.TEMPLATE_ID, DirectStartDecoder.TEMPLATE_ID);

    private final FrameTap next;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final RecordPartDecoder part = new RecordPartDecoder();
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
        final int templateId = header.wrap(buffer, offset).templateId();
        if (OF_PULLS.contains(templateId))
        {
            final Stream stream = new Stream(senderId, receiverId,
                buffer.getLong(offset + MessageHeaderDecoder.ENCODED_LENGTH, ByteOrder.LITTLE_ENDIAN));
            if (RecordPartDecoder.TEMPLATE_ID == templateId &&
                PassFrames.PULL_ID == part.wrapAndApplyHeader(buffer, offset, header).pullId())
            {
                onPart(stream);
                return;
            }
            if (unfinished.containsKey(stream))
            {
                throw new AssertionError("a frame of template " + templateId + " overtakes the end of a block");
            }
        }
        next.onFrame(senderId, receiverId, buffer, offset, length);
    }

    private void onPart(final Stream stream)
    {
        final ExpandableArrayBuffer block = unfinished.computeIfAbsent(stream, (key) -> new ExpandableArrayBuffer());
        final int end = part.recordOffset() + part.getSlice(block, part.recordOffset(), Integer.MAX_VALUE);
        if (end == part.recordLengthBytes())
        {
            unfinished.remove(stream);
            int count = 0;
            for (int record = 0; record < end; record += RecordLayout.length(block, record))
            {
                count += DeliveredRecords.messageCount(block, record);
            }
            final ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
            final int length = new RecordsEncoder().wrapAndApplyHeader(frame, 0, new MessageHeaderEncoder())
                .sessionId(stream.sessionId).pullId(PassFrames.PULL_ID).recordCount(count)
                .putRecords(block, 0, end).limit();
            next.onFrame(stream.senderId, stream.receiverId, frame, 0, length);
        }
    }

    private record Stream(int senderId, int receiverId, long sessionId)
    {
    }
}
