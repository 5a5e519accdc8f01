package io.perigee.server.command;

import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PreviousVersion;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteOrder;

/**
 * Changes the version in the frames of a client.
 */
final class OtherVersionTransport implements ClientTransport
{
    /** Which version is changed. */
    enum Difference
    {
        /** Connect names the next major version. */
        PROTOCOL,
        /** Frames have an unknown schema version. */
        SCHEMA,
        /** All frames, also those of the broker, lack what the newest schema versions added. */
        PREVIOUS_SCHEMA
    }

    private final ClientTransport transport;
    private final Difference difference;

    OtherVersionTransport(final ClientTransport transport, final Difference difference)
    {
        this.transport = transport;
        this.difference = difference;
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return new OtherVersionLink(transport.connect(address, lane), difference);
    }

    @Override
    public void close()
    {
        transport.close();
    }

    private static final class OtherVersionLink implements ClientLink
    {
        private static final int VERSION_OFFSET = MessageHeaderDecoder.versionEncodingOffset();
        private static final int PROTOCOL_OFFSET =
            MessageHeaderDecoder.ENCODED_LENGTH + ConnectDecoder.protocolVersionEncodingOffset();

        private final ClientLink link;
        private final Difference difference;
        private int claimedLength;

        private OtherVersionLink(final ClientLink link, final Difference difference)
        {
            this.link = link;
            this.difference = difference;
        }

        @Override
        public void commit()
        {
            final MutableDirectBuffer buffer = link.claimedBuffer();
            final int offset = link.claimedOffset();
            if (Difference.PREVIOUS_SCHEMA == difference)
            {
                final UnsafeBuffer older = PreviousVersion.of(buffer, offset, claimedLength);
                link.abort();
                while (link.offer(older, 0, older.capacity(), older, 0, 0) < 0)
                {
                    Thread.onSpinWait();
                }
            }
            else if (Difference.SCHEMA == difference)
            {
                buffer.putShort(offset + VERSION_OFFSET, (short)0, ByteOrder.LITTLE_ENDIAN);
                link.commit();
            }
            else
            {
                buffer.putInt(
                    offset + PROTOCOL_OFFSET, ProtocolVersion.MAJOR + 1 << 16, ByteOrder.LITTLE_ENDIAN);
                link.commit();
            }
        }

        @Override
        public int poll(final FrameHandler handler, final int frameLimit)
        {
            return Difference.PREVIOUS_SCHEMA != difference ? link.poll(handler, frameLimit) : link.poll(
                (from, buffer, offset, length) ->
                {
                    final UnsafeBuffer older = PreviousVersion.of(buffer, offset, length);
                    return handler.onFrame(this, older, 0, older.capacity());
                }, frameLimit);
        }

        @Override
        public String explanation()
        {
            return link.explanation();
        }

        @Override
        public long id()
        {
            return link.id();
        }

        @Override
        public boolean isConnected()
        {
            return link.isConnected();
        }

        @Override
        public boolean isClosed()
        {
            return link.isClosed();
        }

        @Override
        public boolean hasUnread()
        {
            return link.hasUnread();
        }

        @Override
        public Object attachment()
        {
            return link.attachment();
        }

        @Override
        public void attachment(final Object attachment)
        {
            link.attachment(attachment);
        }

        @Override
        public void close()
        {
            link.close();
        }

        @Override
        public int maxFrameLengthBytes()
        {
            return link.maxFrameLengthBytes();
        }

        @Override
        public long tryClaim(final int lengthBytes)
        {
            claimedLength = lengthBytes;
            return link.tryClaim(lengthBytes);
        }

        @Override
        public MutableDirectBuffer claimedBuffer()
        {
            return link.claimedBuffer();
        }

        @Override
        public int claimedOffset()
        {
            return link.claimedOffset();
        }

        @Override
        public void abort()
        {
            link.abort();
        }

        @Override
        public long offer(
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer body,
            final int bodyOffset,
            final int bodyLength)
        {
            return link.offer(header, headerOffset, headerLength, body, bodyOffset, bodyLength);
        }
    }
}
