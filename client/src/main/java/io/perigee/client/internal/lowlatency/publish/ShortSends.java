package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.Words;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ShortSendEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * Decides which messages travel as ShortSend frames, and writes their headers. The broker takes the other fields from
 * the session's last Send frame, the model. Only short sends may lie between a model and a short send, because the
 * producer's sequence rises with that of the frames.
 */
final class ShortSends
{
    /** Length of a ShortSend frame without its payload. */
    static final int OVERHEAD =
        MessageHeaderEncoder.ENCODED_LENGTH + ShortSendEncoder.BLOCK_LENGTH + ShortSendEncoder.payloadHeaderLength();

    private static final long HEADER = SendProxy.header(ShortSendEncoder.TEMPLATE_ID, ShortSendEncoder.BLOCK_LENGTH);

    /** The only sequence that a short send can have; 0 for none. */
    private long nextSequence;
    private long modelBornUs;
    private int modelUserFlag;

    /** The next send needs the full header, because its session is new or its producer sequence has a gap. */
    void dropModel()
    {
        nextSequence = 0;
    }

    /** A Send frame with a whole message was written. */
    void onModel(final long sequence, final long bornUs, final int userFlag)
    {
        nextSequence = sequence + 1;
        modelBornUs = bornUs;
        modelUserFlag = userFlag;
    }

    /** A short send was written. */
    void onSent()
    {
        nextSequence++;
    }

    /** Whether a message that fits one frame can be a short send with this sequence. */
    boolean fits(final long sequence, final int topicId, final OutgoingMessage message, final long bornUs)
    {
        final long bornOffsetUs = bornUs - modelBornUs;

        return sequence == nextSequence && modelUserFlag == message.userFlag() && bornOffsetUs == (short)bornOffsetUs &&
            0 == (topicId | message.queueId()) >>> Short.SIZE &&
            0 == (message.keysLength() | message.propertiesLength()) >>> Byte.SIZE;
    }

    /** Write the header of a message that {@link #fits}. */
    void putHeader(
        final MutableDirectBuffer buffer,
        final int offset,
        final int topicId,
        final OutgoingMessage message,
        final long bornUs,
        final int length)
    {
        // Neighbouring fields are written as words, in the order of the schema. The last two words overlap.
        final byte[] base = buffer.byteArray();
        final long frame = Words.address(buffer, offset, OVERHEAD);
        final long block = frame + MessageHeaderEncoder.ENCODED_LENGTH;
        final int bornAndLengths = (char)(bornUs - modelBornUs) |
            (message.keysLength() | message.propertiesLength() << Byte.SIZE) << Short.SIZE;
        Words.putLong(base, frame, HEADER);
        Words.putLong(base, block + ShortSendEncoder.sequenceEncodingOffset(),
            Words.pair((int)nextSequence, (int)message.tagHash()));
        Words.putLong(base, block + ShortSendEncoder.topicIdEncodingOffset(),
            Words.pair(topicId | message.queueId() << Short.SIZE, bornAndLengths));
        Words.putLong(base, block + ShortSendEncoder.bornOffsetUsEncodingOffset(), Words.pair(bornAndLengths, length));
    }
}
