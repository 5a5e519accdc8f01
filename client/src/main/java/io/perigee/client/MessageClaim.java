package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.MessageFieldsEncoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.SendEncoder;
import org.agrona.MutableDirectBuffer;

/**
 * Space for one message that a publisher has reserved in the transport's send buffer, so that the body can be written
 * there without a copy. Write to {@link #buffer()} starting at {@link #offset()}, then commit or abort promptly: while
 * the claim is open the publisher does no other work, so its session can time out. An instance is reusable, and only
 * the publisher's thread may use it.
 */
public final class MessageClaim
{
    private static final int FIELDS_OFFSET = MessageHeaderEncoder.ENCODED_LENGTH + SendEncoder.messageEncodingOffset();

    private Owner owner;
    private MutableDirectBuffer buffer;
    private int frameOffset;
    private int bodyOffset;
    private int lengthBytes;
    private long sequence;

    /**
     * Buffer for the body.
     *
     * @return buffer of the transport.
     */
    public MutableDirectBuffer buffer()
    {
        return buffer;
    }

    /**
     * Offset of the body.
     *
     * @return offset in {@link #buffer()}, a multiple of 8.
     */
    public int offset()
    {
        return bodyOffset;
    }

    /**
     * Length of the body.
     *
     * @return bytes, as claimed.
     */
    public int lengthBytes()
    {
        return lengthBytes;
    }

    /**
     * Set the hash of the message's tag, by which consumers filter.
     *
     * @param tagHash the tag's {@link String#hashCode()}.
     * @return this.
     */
    public MessageClaim tagHash(final long tagHash)
    {
        final int offset = frameOffset + FIELDS_OFFSET + MessageFieldsEncoder.tagHashEncodingOffset();
        buffer.putInt(offset, (int)tagHash, SendEncoder.BYTE_ORDER);
        return this;
    }

    /**
     * Set the application-defined flag, which consumers receive with the message.
     *
     * @param userFlag of the message.
     * @return this.
     */
    public MessageClaim userFlag(final int userFlag)
    {
        final int offset = frameOffset + FIELDS_OFFSET + MessageFieldsEncoder.userFlagEncodingOffset();
        buffer.putInt(offset, userFlag, SendEncoder.BYTE_ORDER);
        return this;
    }

    /**
     * Send the message.
     *
     * @return the sequence number that identifies this send in its acknowledgement; {@link Publisher#CLOSED} if the
     *         publisher was closed after the space was claimed.
     * @throws IllegalStateException if the claim is not open.
     */
    public long commit()
    {
        return end().commitClaim(sequence);
    }

    /**
     * Release the claimed space without sending anything.
     *
     * @throws IllegalStateException if the claim is not open.
     */
    public void abort()
    {
        end().abortClaim();
    }

    /** Point this claim at the space that a publisher has reserved for one message. Only that publisher calls this. */
    @Internal
    public void wrap(
        final Owner newOwner,
        final MutableDirectBuffer claimedBuffer,
        final int claimedFrameOffset,
        final int claimedBodyOffset,
        final int claimedLengthBytes,
        final long claimedSequence)
    {
        owner = newOwner;
        buffer = claimedBuffer;
        frameOffset = claimedFrameOffset;
        bodyOffset = claimedBodyOffset;
        lengthBytes = claimedLengthBytes;
        sequence = claimedSequence;
    }

    /**
     * Whether the claim is neither committed nor aborted.
     */
    public boolean isOpen()
    {
        return null != owner;
    }

    private Owner end()
    {
        if (null == owner)
        {
            throw new IllegalStateException("the claim is not open");
        }

        final Owner ended = owner;
        owner = null;
        buffer = null;
        return ended;
    }

    /**
     * The publisher's side of a claim, which commits or aborts it.
     */
    @Internal
    public interface Owner
    {
        /**
         * Send the claimed message.
         */
        long commitClaim(long sequence);

        /**
         * Release the space of the claimed message without sending it.
         */
        void abortClaim();
    }
}
