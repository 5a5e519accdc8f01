package io.perigee.transport.aeron.segmentation;

import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.UdpSegmentation;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;

import static io.perigee.transport.aeron.segmentation.SegmentSink.REFUSED;
import static org.junit.jupiter.api.Assertions.assertEquals;

@Timeout(60)
@EnabledOnOs(OS.LINUX)
class SegmentSocketTest
{
    private static final int SEGMENT_LENGTH = 256;

    private final SegmentSocket socket = new SegmentSocket(EmbeddedDriver.udpOptions(UdpSegmentation.AUTO));

    @Test
    void shouldKeepTheOptionOnlyForAShortDatagramToTheSameReceiver() throws IOException
    {
        try (DatagramChannel sender = open(); DatagramChannel receiver = open(); DatagramChannel other = open())
        {
            final InetSocketAddress address = (InetSocketAddress)receiver.getLocalAddress();
            assertEquals(REFUSED, socket.sendAfterCall(sender, bytes(64), address));
            assertEquals(2 * SEGMENT_LENGTH, socket.send(sender, bytes(2 * SEGMENT_LENGTH), SEGMENT_LENGTH, address));

            assertEquals(REFUSED, socket.sendAfterCall(sender, bytes(SEGMENT_LENGTH + 1), address));
            assertEquals(REFUSED, socket.sendAfterCall(sender, bytes(64), (InetSocketAddress)other.getLocalAddress()));
            assertEquals(64, socket.sendAfterCall(sender, bytes(64), address));
            socket.prepareSingle(sender);
            assertEquals(REFUSED, socket.sendAfterCall(sender, bytes(64), address));

            for (final int length : new int[]{SEGMENT_LENGTH, SEGMENT_LENGTH, 64})
            {
                final ByteBuffer datagram = bytes(4 * SEGMENT_LENGTH);
                receiver.receive(datagram);
                assertEquals(length, datagram.position());
            }
        }
    }

    private static DatagramChannel open() throws IOException
    {
        return DatagramChannel.open().bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
    }

    private static ByteBuffer bytes(final int length)
    {
        return ByteBuffer.allocate(length);
    }
}
