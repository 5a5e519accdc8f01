package io.perigee.client.internal.classic.message;

import io.perigee.client.internal.classic.message.HostAddress.Candidate;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

class HostAddressTest
{
    @Test
    void shouldChooseTheSameAddressInAnyOrderAndWithFurtherInterfaces() throws Exception
    {
        final List<Candidate> candidates = new ArrayList<>(List.of(
            candidate("127.0.0.1", true, false, 1),
            candidate("172.17.0.1", true, false, 2),
            candidate("10.9.0.1", false, false, 3),
            candidate("2001:db8::1", false, true, 4),
            candidate("192.0.2.7", false, true, 4),
            candidate("192.0.2.200", false, true, 4),
            candidate("10.0.0.1", false, true, 9)));
        for (int seed = 0; seed < 20; seed++)
        {
            Collections.shuffle(candidates, new Random(seed));
            assertEquals("192.0.2.7", HostAddress.choose(candidates).getHostAddress());
        }
    }

    @Test
    void shouldFallBackToIpv6ButNotToALocalAddress() throws Exception
    {
        final Candidate linkLocal = candidate("fe80::1", false, true, 2);
        final Candidate global = candidate("2001:db8::1", false, true, 2);

        assertEquals(global.address(),
            HostAddress.choose(List.of(linkLocal, global, candidate("172.17.0.1", true, false, 3))));
        assertNull(HostAddress.choose(List.of(linkLocal, candidate("127.0.0.1", true, false, 1))));
    }

    private static Candidate candidate(
        final String address, final boolean isAuxiliary, final boolean isDevice, final int index)
        throws UnknownHostException
    {
        return new Candidate(InetAddress.getByName(address), isAuxiliary, isDevice, index);
    }
}
