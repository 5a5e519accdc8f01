package io.perigee.broker.delivery.pull;

import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.RecordPartEncoder;
import io.perigee.transport.Link;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import static io.perigee.broker.delivery.pull.RecordPublisher.PART_HEADER_LENGTH;

/**
 * Records of a pass that are together longer than a frame. They travel as one block, which is cut into full frames
 * without regard to their borders. Their pulls count them as sent from the start, so the session sends the last part
 * before any other frame about a pull. Owned by the delivery agent.
 */
final class PassBlock
{
    private final UnsafeBuffer records = new UnsafeBuffer(new byte[PassFrames.MAX_BLOCK_LENGTH]);
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final RecordPartEncoder partEncoder = new RecordPartEncoder();
    private int length;
    private int sentLength;

    /** Takes the records of the next block, once the last one is sent. */
    MutableDirectBuffer records()
    {
        return records;
    }

    void start(final int newLength)
    {
        length = newLength;
        sentLength = 0;
    }

    /** Send the remaining parts; false if the link has no room for all of them now. */
    boolean sendRest(final DeliverySession session)
    {
        final Link link = session.link();
        while (sentLength < length)
        {
            final int sliceLength = Math.min(length - sentLength, link.maxFrameLengthBytes() - PART_HEADER_LENGTH);
            if (!session.tryClaim(PART_HEADER_LENGTH + sliceLength))
            {
                return false;
            }
            partEncoder.wrapAndApplyHeader(link.claimedBuffer(), link.claimedOffset(), headerEncoder)
                .sessionId(session.id)
                .sequence(session.nextSendSequence++)
                .pullId(PassFrames.PULL_ID)
                .nextQueueOffset(0)
                .maxQueueOffset(0)
                .recordLengthBytes(length)
                .recordOffset(sentLength)
                .suggestedBrokerId(0)
                .putSlice(records, sentLength, sliceLength);
            link.commit();
            sentLength += sliceLength;
        }
        return true;
    }
}
