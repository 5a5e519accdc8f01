package io.perigee.platform.address;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

class HostNamesTest
{
    private static final String HOST = "ns.test";
    private static final InetAddress FIRST = HostNames.literal("10.0.0.1");
    private static final InetAddress SECOND = HostNames.literal("10.0.0.2");

    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private InetAddress answer;
    private long nowNs;
    private final HostNames names = new HostNames((host) -> answer, lookups::add, () -> nowNs);

    @Test
    void shouldFindTheCacheOfTheJvmAndDoWithoutIt()
    {
        assertTrue(JvmAddressCache.findEntries(InetAddress.class) instanceof ConcurrentMap);
        assertNull(JvmAddressCache.findEntries(Object.class).remove("broker"));
    }

    @Test
    void shouldNotTakeAnAddressFromTheCacheOfTheJvm() throws UnknownHostException
    {
        final InetAddress cached = HostNames.currentAddress("localhost");

        assertSame(cached, InetAddress.getByName("localhost"));
        assertNotSame(cached, HostNames.currentAddress("localhost"));
    }

    @Test
    void shouldNeedNoLookupForAddresses()
    {
        for (final String host : List.of("127.0.0.1", "::1", "[::1]", "localhost"))
        {
            assertTrue(names.await(host).isLoopbackAddress(), host);
        }
        assertEquals(0, lookups.size());
    }

    @Test
    void shouldKeepLastAddressWhileDnsIsSilentOrFails()
    {
        assertEquals(FIRST, lookUp(FIRST, 0).getAddress());
        nowNs += HostNames.FRESH_NS;
        assertEquals(FIRST, names.lastAddress(HOST));
        nowNs += HostNames.GRACE_NS;
        assertEquals(FIRST, names.resolve(HOST, 1).getAddress());

        answer = null;
        lookups.remove().run();

        assertEquals(FIRST, names.resolve(HOST, 1).getAddress());
    }

    @Test
    void shouldFollowMovedHostForCallerThatPollsRarely()
    {
        assertEquals(FIRST, lookUp(FIRST, 0).getAddress());
        assertEquals(SECOND, lookUp(SECOND, 0).getAddress());
    }

    @Test
    void shouldDistinguishUnknownHostFromTimeout()
    {
        assertNull(lookUp(null, 0));
        assertTrue(lookUp(null, HostNames.SILENCE_NS).isUnresolved());
        assertEquals(HostNames.NO_ANSWER, names.explain(HOST));
        assertEquals(FIRST, lookUp(FIRST, 0).getAddress());
    }

    @Test
    void shouldBoundWaitsAndLookups()
    {
        names.lastAddress(HOST);
        nowNs += HostNames.AWAIT_NS;
        assertNull(names.await(HOST));
        assertEquals(1, lookups.size());

        IntStream.range(0, 10_000).forEach((i) -> names.resolve("host" + i, 1));
        assertEquals(HostNames.MAX_LOOKUPS, lookups.size());
    }

    private InetSocketAddress lookUp(final InetAddress result, final long durationNs)
    {
        nowNs += HostNames.FRESH_NS;
        assertTrue(names.resolve(HOST, 1).isUnresolved());
        answer = result;
        nowNs += durationNs;
        lookups.remove().run();
        nowNs += 10 * HostNames.FRESH_NS;
        return names.resolve(HOST, 1);
    }
}
