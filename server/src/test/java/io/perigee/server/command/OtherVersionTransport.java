package io.perigee.server.command;

import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Lane;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.nio.ByteOrder;

/**
 * Gives the frames of a client the header of version 0.6.
 */
final class OtherVersionTransport implements ClientTransport
{
    private final ClientTransport transport;

    OtherVersionTransport(final ClientTransport transport)
    {
        this.transport = transport;
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return new OtherVersionLink(transport.connect(address, lane));
    }

    @Override
    public void close()
    {
        transport.close();
    }

    private static final class OtherVersionLink implements ClientLink
    {
        private static final int VERSION_OFFSET = MessageHeaderDecoder.versionEncodingOffset();

        private final ClientLink link;

        private OtherVersionLink(final ClientLink link)
        {
            this.link = link;
        }

        @Override
        public void commit()
        {
            link.claimedBuffer().putShort(link.claimedOffset() + VERSION_OFFSET, (short)16, ByteOrder.LITTLE_ENDIAN);
            link.commit();
        }

        @Override
        public int poll(final FrameHandler handler, final int frameLimit)
        {
            return link.poll(handler, frameLimit);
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
