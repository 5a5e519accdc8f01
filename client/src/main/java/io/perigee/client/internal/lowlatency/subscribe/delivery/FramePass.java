package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.lowlatency.subscribe.queue.DirectPull;
import io.perigee.client.internal.lowlatency.subscribe.queue.QueueSubscription;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.RecordPartDecoder;
import io.perigee.transport.FrameAction;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;

/**
 * Reads a pass that the broker makes. Its frames hold the next messages of many pulls, each within its credit. The
 * broker may also send frames of a single pull at any time, so no pull has to be returned.
 */
final class FramePass extends PassRecords
{
    private final Pulls pulls;
    /** Of the next record in an aborted frame. */
    private int resumeOffset;
    private boolean isBroken;
    /** Null until records have come in parts. Off the heap like a frame, because code that reads both is slower. */
    private UnsafeBuffer block;
    private int receivedLength;

    FramePass(final QueueStream delivery, final SubscriberTopics topics)
    {
        super(delivery, topics, DirectPull.State.IN_FRAMES);
        this.pulls = delivery.pulls();
    }

    /** The next messages of a pull come in the frames of the pass. */
    void add(final QueueSubscription queue)
    {
        forgetTopic();
        queue.pull().direct().transition(DirectPull.State.IN_FRAMES);
    }

    /** The session ends. */
    void close()
    {
        resumeOffset = 0;
        distance = 0;
        receivedLength = 0;
        isBroken = false;
    }

    /** Assemble a block. Its last part stands for a frame with all its records, and may be aborted like that. */
    FrameAction onPart(final RecordPartDecoder part, final int begin)
    {
        final int total = part.recordLengthBytes();
        final int sliceLength = part.sliceLength();
        if (part.recordOffset() != receivedLength || total > PassFrames.MAX_BLOCK_LENGTH || sliceLength <= 0 ||
            total < receivedLength + sliceLength)
        {
            onInvalid();
            return FrameAction.BREAK;
        }

        block = null == block ? new UnsafeBuffer(ByteBuffer.allocateDirect(PassFrames.MAX_BLOCK_LENGTH)) : block;
        block.putBytes(receivedLength, part.buffer(), begin, sliceLength);
        if (receivedLength + sliceLength < total)
        {
            receivedLength += sliceLength;
            return FrameAction.CONTINUE;
        }

        final FrameAction action = delivery.onPassRecords(block, 0, total);
        receivedLength = FrameAction.ABORT == action ? receivedLength : 0;
        return action;
    }

    /** Hand out the records of a frame. If the poll ends before the last one, the frame is aborted. */
    FrameAction onRecords(final DirectBuffer buffer, final int begin, final int total)
    {
        while (resumeOffset < total)
        {
            final int length = RecordView.check(buffer, begin + resumeOffset, total - resumeOffset);
            if (RecordView.INVALID == length)
            {
                onInvalid();
            }
            if (isBroken || !onRecord(buffer, begin + resumeOffset, length))
            {
                return isBroken ? FrameAction.BREAK : FrameAction.ABORT;
            }
            resumeOffset += length;
            distance = 0;
        }

        resumeOffset = 0;
        return isBroken || invoker.isAtLimit() ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    @Override
    boolean admits(final QueueSubscription queue, final long queueOffset)
    {
        if (!isBroken && queueOffset > queue.position().nextOffset())
        {
            end(ErrorCode.SEQUENCE_GAP, "the broker left messages out");
        }
        return !isBroken;
    }

    @Override
    void onHandedOut(final QueueSubscription queue, final int count)
    {
        pulls.giveCredit(queue);
    }

    @Override
    void onInvalid()
    {
        end(ErrorCode.FRAME_INVALID, "the broker sent a record that is not valid");
    }

    private boolean onRecord(final DirectBuffer buffer, final int record, final int length)
    {
        if (RecordType.BATCH == RecordLayout.type(buffer, record))
        {
            return onBatch(buffer, record, length, RecordLayout.deliveredPosition(buffer, record));
        }
        final QueueSubscription queue = nextReader(buffer, record);
        return null == queue || onMessage(queue, buffer, record);
    }

    private void end(final ErrorCode code, final String explanation)
    {
        isBroken = true;
        delivery.session().end(code, explanation);
    }
}
