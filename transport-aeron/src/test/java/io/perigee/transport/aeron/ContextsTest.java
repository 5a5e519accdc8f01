package io.perigee.transport.aeron;

import io.perigee.transport.Lane;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.ErrorHandler;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.ArrayList;
import java.util.List;

import static io.perigee.transport.aeron.AeronClientContext.SEND_TERM_LENGTH;
import static io.perigee.transport.aeron.AeronServerContext.ADVERTISED_HOST;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;
import static io.perigee.transport.aeron.AeronServerContext.CONTROL_PORT;
import static io.perigee.transport.aeron.AeronServerContext.DELIVERY_TERM_LENGTH;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.AeronServerContext.UDP_MTU_LENGTH;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IDLE_STRATEGY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_EXTERNAL;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class ContextsTest
{
    @Test
    void shouldListenAtTheAdvertisedAddressIfItIsLocal()
    {
        assertEquals("127.0.1.1", wildcard("127.0.1.1").conclude().get(AeronServerContext.BIND_HOST));
        assertEquals("0.0.0.0", wildcard("192.0.2.77").conclude().get(AeronServerContext.BIND_HOST));
        assertEquals("0.0.0.0", wildcard("127.0.1.1").set(AeronServerContext.HAS_OTHER_ADDRESS, true)
            .conclude().get(AeronServerContext.BIND_HOST));
    }

    @Test
    void shouldHaveCountersForAsManyLinksAsTheLimitAndSharedMemoryAllow()
    {
        final AeronServerContext context = new AeronServerContext().set(AeronServerContext.MAX_LINKS, 2048);

        assertEquals(2 << 20, context.countersLength(64L << 20));
        assertEquals(3 << 20, context.countersLength(10L << 30));
        assertEquals(6 << 20, context.countersLength(1L << 40));
    }

    @Test
    void shouldKeepTheWildcardForThePublishedPortsOfAContainer()
    {
        assertEquals("0.0.0.0", wildcard("127.0.0.1").conclude().get(AeronServerContext.BIND_HOST));
        assertEquals("0.0.0.0", wildcard("localhost").conclude().get(AeronServerContext.BIND_HOST));
    }

    @Test
    void shouldRefuseAdvertisedHostWithPortOrScheme()
    {
        for (final String host : List.of("127.0.0.1:30001", "b0:1", "[::1]:1", "udp://b0", "b0,b1", "10.0.0.1/8"))
        {
            assertThrows(IllegalArgumentException.class, new AeronServerContext().set(ADVERTISED_HOST, host)::conclude);
        }
        List.of("::1", "[::1]", "b_0.example.").forEach(
            (host) -> new AeronServerContext().set(ADVERTISED_HOST, host).conclude());
    }

    @Test
    void shouldRefuseASharedStreamThatIsNoGroupOrMdcPort()
    {
        for (final String stream : List.of("239.192.0.1", "239.192.0.2:40123", "239.192.0.255:40123", "224.0.0.1:40123",
            "10.0.0.1:40123", "239.192.0.257:1", "mdc", "mdc:0", "mdc:65536", "mdc:1/1/1", "[ff05::1]:40123",
            "mdc:10911", "mdc:10912", "aeron:udp?endpoint=239.192.0.1:40123"))
        {
            final String message = assertThrows(IllegalArgumentException.class,
                () -> new AeronServerContext().set(AeronServerContext.SHARED_STREAM, stream).conclude()).getMessage();
            assertTrue(message.startsWith("perigee.broker.shared.stream is "), message);
        }
    }

    @Test
    void shouldRefuseAGroupWithoutAnInterface()
    {
        assertEquals(
            "perigee.broker.shared.stream is 239.192.0.1:40123, but no interface has the address 192.0.2.77: " +
            "bind the broker to an interface with multicast, or use mdc:40123",
            assertThrows(IllegalArgumentException.class,
                wildcard("192.0.2.77").set(AeronServerContext.SHARED_STREAM, "239.192.0.1:40123")::conclude)
                .getMessage());
    }

    @Test
    void shouldFillInWhatDependsOnOtherSettings()
    {
        final AeronServerContext server = new AeronServerContext().set(REQUEST_PORT, 20_000).conclude();

        assertEquals("127.0.0.1", server.get(ADVERTISED_HOST));
        assertEquals(20_001, server.get(CONTROL_PORT));
        assertEquals(Hosts.LOOPBACK_MTU_LENGTH, server.get(UDP_MTU_LENGTH));
        assertEquals(Hosts.NETWORK_MTU_LENGTH, new AeronServerContext()
            .set(BIND_HOST, "0.0.0.0").set(ADVERTISED_HOST, "10.0.0.1").conclude().get(UDP_MTU_LENGTH));
    }

    @Test
    void shouldTakeDriverForLostOnceOneOfItsThreadsHasEnded()
    {
        final List<Throwable> errors = new ArrayList<>();
        final List<String> losses = new ArrayList<>();
        final ErrorHandler handler = AeronServerTransport.driverErrors(new AeronServerContext()
            .errorHandler(errors::add).driverLostHandler(() -> losses.add("lost")));

        handler.onError(new IllegalStateException());
        assertEquals(List.of(), losses);
        handler.onError(new InternalError());
        assertEquals(List.of("lost"), losses);
        assertEquals(2, errors.size());
    }

    @Test
    void shouldConcludeOnce()
    {
        final AeronServerContext server = new AeronServerContext().conclude();
        assertThrows(IllegalStateException.class, server::conclude);
        final AeronClientContext client = new AeronClientContext().conclude();
        assertThrows(IllegalStateException.class, client::conclude);
    }

    @Test
    void shouldNameTheSettingThatIsNotValid()
    {
        assertInvalid("eight of the longest", new AeronServerContext()
            .set(DELIVERY_TERM_LENGTH, 256 * 1024).set(UDP_MTU_LENGTH, 65_504)::conclude);
        assertInvalid("perigee.transport.bind.host", new AeronServerContext().set(BIND_HOST, "0.0.0.0")::conclude);
        assertInvalid("multiple of 32", new AeronServerContext().set(UDP_MTU_LENGTH, 1_001)::conclude);
        assertInvalid("eight of the longest", new AeronClientContext()
            .set(SEND_TERM_LENGTH, 256 * 1024).set(AeronClientContext.UDP_MTU_LENGTH, 65_504)::conclude);
        assertInvalid("'fast'", new MediaDriverContext().set(IDLE_STRATEGY, "fast")::conclude);
        assertInvalid("directory", new MediaDriverContext().set(IS_EXTERNAL, true)::conclude);
    }

    @Test
    void shouldKeepServersBehindOneDriverApart()
    {
        assertEquals(1001, Channels.requestStreamId(Media.UDP, Lane.REQUEST, 10_911));
        assertEquals(109_111_001, Channels.requestStreamId(Media.IPC, Lane.REQUEST, 10_911));
        assertEquals(655_352_002, Channels.responseStreamId(Media.IPC, Lane.DELIVERY, 65_535));
    }

    @Test
    void shouldBracketAddressesOfVersionSix()
    {
        assertTrue(Channels.serverRequests(Media.UDP, "::1", 1, 2).contains("endpoint=[::1]:1"));
        assertTrue(Channels.serverRequests(Media.UDP, "127.0.0.1", 1, 2).contains("response-endpoint=127.0.0.1:2"));
    }

    private static void assertInvalid(final String part, final Executable conclusion)
    {
        final String message = assertThrows(IllegalArgumentException.class, conclusion).getMessage();
        assertTrue(message.contains(part), message);
    }

    private static AeronServerContext wildcard(final String advertisedHost)
    {
        return new AeronServerContext()
            .set(AeronServerContext.BIND_HOST, "0.0.0.0").set(AeronServerContext.ADVERTISED_HOST, advertisedHost);
    }
}
