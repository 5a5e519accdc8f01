package io.perigee.transport.aeron.driver;

import io.perigee.transport.aeron.segmentation.SegmentSink;
import io.perigee.transport.aeron.segmentation.SegmentSocket;
import io.perigee.transport.aeron.segmentation.UdpOptions;
import io.perigee.transport.aeron.segmentation.UdpOptions.Obstacle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.function.Function;

import static io.perigee.transport.aeron.driver.JdkMember.GET_SOCKET_OPTION;
import static io.perigee.transport.aeron.driver.JdkMember.SET_SOCKET_OPTION;
import static io.perigee.transport.aeron.driver.JdkMember.SOCKET_DESCRIPTOR;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

@EnabledOnOs(OS.LINUX)
@Timeout(20)
class JdkMemberTest
{
    private final ByteBuffer buffer = ByteBuffer.allocateDirect(Limits.MAX_MTU_LENGTH);

    @ParameterizedTest
    @EnumSource
    void shouldHaveEachMemberAndDoWithoutIt(final JdkMember missing) throws IOException
    {
        assertNotNull(missing.handle());
        final UdpOptions options = find("Linux", (member) -> missing == member ? null : member.handle());

        assertEquals(Obstacle.JDK, options.obstacle());
        try (DatagramChannel channel = DatagramChannel.open())
        {
            assertFalse(options.tryJoin(channel));
        }
    }

    @Test
    void shouldDoWithoutAKernelThatLacksOrIgnoresTheOptions()
    {
        assertEquals(Obstacle.KERNEL, find("Mac OS X", JdkMember::handle).obstacle());
        assertEquals(Obstacle.KERNEL, find("Linux", (member) ->
            SET_SOCKET_OPTION == member ? MethodHandles.empty(member.handle().type()) : member.handle()).obstacle());
    }

    @Test
    void shouldCutOnlyTheWritesWithSegmentsAndJoinThemOnRequest() throws IOException
    {
        final UdpOptions options = EmbeddedDriver.udpOptions(UdpSegmentation.AUTO);
        final SegmentSocket segments = new SegmentSocket(options);
        try (DatagramChannel sender = DatagramChannel.open(); DatagramChannel receiver = DatagramChannel.open())
        {
            final InetSocketAddress address = (InetSocketAddress)receiver
                .bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).getLocalAddress();
            assertEquals(2000, segments.send(sender, buffer.clear().limit(2000), 1408, address));
            assertEquals(1408, receive(receiver));
            assertEquals(592, receive(receiver));

            segments.prepareSingle(sender);
            sender.send(buffer.clear().limit(2000), address);
            assertEquals(2000, receive(receiver));

            assertTrue(options.tryJoin(receiver));
            segments.send(sender, buffer.clear().limit(45 * 1408), 1408, address);
            assertEquals(45 * 1408, receive(receiver));

            // No kernel cuts a write into so many datagrams.
            assertEquals(SegmentSink.REFUSED, segments.send(sender, buffer.clear().limit(64_000), 32, address));
        }
    }

    private int receive(final DatagramChannel receiver) throws IOException
    {
        receiver.receive(buffer.clear());
        return buffer.position();
    }

    private static UdpOptions find(final String osName, final Function<JdkMember, MethodHandle> handles)
    {
        return UdpOptions.find(osName,
            handles.apply(SOCKET_DESCRIPTOR), handles.apply(SET_SOCKET_OPTION), handles.apply(GET_SOCKET_OPTION));
    }
}
