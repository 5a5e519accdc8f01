package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.Replies;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Where the replies to one request go. It outlives the handler, so that a {@link Responder} or a {@link Service} at the
 * request's broker can reply later, and more than once. It is <i>open</i> until the last reply.
 * <p>
 * An address can be reused for further requests. It allocates only to grow beyond the length that Perigee's own
 * requesters need. Belongs to one thread.
 */
public final class ReplyAddress
{
    /** The most bytes of the binary form. The address of a {@link Requester} takes at most 43. */
    public static final int MAX_LENGTH = 513;

    private static final int HEADER_LENGTH = 3;
    private static final int REPLIED_INDEX = 2;
    private static final int MAX_TEXT_LENGTH = 255;
    private static final int USUAL_LENGTH = 48;

    private final Text text = new Text();
    /**
     * The lengths of the requester's tag and of the request's id, 1 after a reply, and both texts in ASCII. Without a
     * tag it is not open.
     */
    private byte[] bytes = new byte[USUAL_LENGTH];

    /**
     * Take the address of a request, in place of the former one.
     *
     * @return false if the message is not a request. The address is then not open.
     */
    public boolean readFrom(final RecordView request)
    {
        final int tag = find(request, Replies.REPLY_TO);
        final int id = find(request, Replies.CORRELATION_ID);
        setLengths(0, 0);
        if (PropertiesCodec.NOT_FOUND == tag || PropertiesCodec.NOT_FOUND == id)
        {
            return false;
        }

        final DirectBuffer buffer = request.buffer();
        setLengths(PropertiesCodec.valueLength(buffer, tag), PropertiesCodec.valueLength(buffer, id));
        buffer.getBytes(tag, bytes, HEADER_LENGTH, tagLength());
        buffer.getBytes(id, bytes, HEADER_LENGTH + tagLength(), idLength());

        return true;
    }

    /** Whether it is the address of a request whose last reply was not sent through it. */
    public boolean isOpen()
    {
        return tagLength() > 0;
    }

    /** Bytes of the binary form, at most {@link #MAX_LENGTH}. */
    public int encodedLength()
    {
        return HEADER_LENGTH + tagLength() + idLength();
    }

    /** Write the binary form, which includes whether it is open, and return its length. */
    public int encode(final MutableDirectBuffer buffer, final int offset)
    {
        buffer.putBytes(offset, bytes, 0, encodedLength());
        return encodedLength();
    }

    /**
     * Read the result of {@link #encode}.
     *
     * @return this.
     */
    public ReplyAddress decode(final DirectBuffer buffer, final int offset)
    {
        setLengths(Byte.toUnsignedInt(buffer.getByte(offset)), Byte.toUnsignedInt(buffer.getByte(offset + 1)));
        buffer.getBytes(offset, bytes, 0, encodedLength());

        return this;
    }

    /** Write the binary form, as a part of {@link Service#save}. */
    public void save(final OutputStream state) throws IOException
    {
        state.write(bytes, 0, encodedLength());
    }

    /**
     * Read the result of {@link #save}, and no further byte.
     *
     * @return this.
     */
    public ReplyAddress load(final InputStream state) throws IOException
    {
        final DataInputStream in = new DataInputStream(state);
        setLengths(in.readUnsignedByte(), in.readUnsignedByte());
        in.readFully(bytes, REPLIED_INDEX, encodedLength() - REPLIED_INDEX);

        return this;
    }

    /** Fill a message with a reply to this address, and return it. The content stays unchanged. */
    @Internal
    public OutgoingMessage address(final OutgoingMessage reply, final OutgoingMessage content, final boolean isLast)
    {
        reply.clear().payloadWithOrigin(content).userFlag(content.userFlag())
            .delay(content.delayKind(), content.delay()).queueId(Replies.QUEUE_ID)
            .tag(text.of(HEADER_LENGTH, tagLength()))
            .property(MessageConst.PROPERTY_CORRELATION_ID, text.of(HEADER_LENGTH + tagLength(), idLength()));

        // The content may be a reply that is passed on. The last value of a property counts.
        final boolean isFirst = 0 == bytes[REPLIED_INDEX];
        return isFirst && isLast && !reply.hasProperty(Replies.PART) ?
            reply : reply.property(Replies.PART_PROPERTY, Replies.part(isFirst, isLast));
    }

    /** As {@link Outputs#reply}, with a message that is overwritten. */
    @Internal
    public boolean send(
        final Outputs out, final OutgoingMessage reply, final OutgoingMessage content, final boolean isLast)
    {
        if (!isOpen())
        {
            return false;
        }
        out.send(Replies.TOPIC, Replies.QUEUE_ID, address(reply, content, isLast));
        onReplied(isLast);

        return true;
    }

    /** A reply was accepted. */
    @Internal
    public void onReplied(final boolean isLast)
    {
        bytes[REPLIED_INDEX] = 1;
        if (isLast)
        {
            setLengths(0, 0);
        }
    }

    @Override
    public String toString()
    {
        final String tag = text.of(HEADER_LENGTH, tagLength()).toString();
        return "ReplyAddress{requester=" + tag + ", id=" + text.of(HEADER_LENGTH + tagLength(), idLength()) + "}";
    }

    private int tagLength()
    {
        return Byte.toUnsignedInt(bytes[0]);
    }

    private int idLength()
    {
        return Byte.toUnsignedInt(bytes[1]);
    }

    private void setLengths(final int tagLength, final int idLength)
    {
        if (HEADER_LENGTH + tagLength + idLength > bytes.length)
        {
            bytes = Arrays.copyOf(bytes, HEADER_LENGTH + tagLength + idLength);
        }
        bytes[0] = (byte)tagLength;
        bytes[1] = (byte)idLength;
        bytes[REPLIED_INDEX] = 0;
    }

    /** The offset of a property's value, if that is short and in ASCII. */
    private static int find(final RecordView message, final byte[] name)
    {
        final DirectBuffer buffer = message.buffer();
        final int value = PropertiesCodec.find(buffer, message.propertiesOffset(), message.propertiesLength(), name);
        final int length = PropertiesCodec.NOT_FOUND == value ? 0 : PropertiesCodec.valueLength(buffer, value);
        boolean isValid = length > 0 && length <= MAX_TEXT_LENGTH;
        for (int i = 0; isValid && i < length; i++)
        {
            isValid = buffer.getByte(value + i) >= 0;
        }

        return isValid ? value : PropertiesCodec.NOT_FOUND;
    }

    /** The tag or the id, in place. */
    private final class Text implements CharSequence
    {
        private int start;
        private int length;

        Text of(final int newStart, final int newLength)
        {
            start = newStart;
            length = newLength;
            return this;
        }

        @Override
        public int length()
        {
            return length;
        }

        @Override
        public char charAt(final int index)
        {
            return (char)bytes[start + index];
        }

        @Override
        public CharSequence subSequence(final int from, final int to)
        {
            return toString().substring(from, to);
        }

        @Override
        public String toString()
        {
            return new String(bytes, start, length, StandardCharsets.US_ASCII);
        }
    }
}
