package io.perigee.protocol;

import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.HexFormat;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OffsetMessageIdTest
{
    /** Applications store ids. */
    @Test
    void shouldKeepFormat()
    {
        assertEquals("FF50AA2F00005A500000000000001000", OffsetMessageId.of("broker-a", 1_700_000_000_000L, 4096));
    }

    @Test
    void shouldMatchOnlyItsOwnBrokerAndBornTime() throws UnknownHostException
    {
        final SplittableRandom random = new SplittableRandom(25);
        for (int i = 0; i < 10_000; i++)
        {
            final String name = "broker-" + i;
            final long bornMs = random.nextLong(1L << 48);
            final long position = random.nextLong(Long.MAX_VALUE);
            final String id = OffsetMessageId.of(name, bornMs, position);
            final InetSocketAddress address = new InetSocketAddress(
                InetAddress.getByAddress(HexFormat.of().parseHex(id, 0, 8)), HexFormat.fromHexDigits(id, 8, 16));

            assertEquals(position, HexFormat.fromHexDigitsToLong(id, 16, id.length()));
            assertTrue(OffsetMessageId.namesLog(address) && OffsetMessageId.mayBeAt(address, name), id);
            assertTrue(OffsetMessageId.matches(address, name, bornMs), id);
            assertFalse(OffsetMessageId.matches(address, "broker-" + (i + 1), bornMs), id);
            assertFalse(OffsetMessageId.matches(address, name, bornMs + random.nextLong(1, 1L << 32)), id);
        }
    }

    @Test
    void shouldNotTakeAddressOfHostForLog()
    {
        assertFalse(OffsetMessageId.namesLog(new InetSocketAddress("240.0.0.1", 10911)));
        assertFalse(OffsetMessageId.namesLog(new InetSocketAddress("ff02::1", 10911)));
        assertFalse(OffsetMessageId.namesLog(InetSocketAddress.createUnresolved("broker", 10911)));
    }
}
