package io.perigee.transport.aeron;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.util.List;
import java.util.Random;

import static io.perigee.transport.aeron.AeronClientContext.ADDRESS_MAP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AddressMapTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''                          | b1  | b1 9877 9878
        b1:9877=127.0.0.1:29877     | b1  | 127.0.0.1 29877 29878
        b2:9877=h:1 ; B1:9877 = h:5,| b1  | h 5 6
        b1:9877=h:7,b1:9878=h:3     | b1  | h 7 3
        b1:9879=h:7                 | b1  | b1 9877 9878
        [::1]:9877=[::2]:7          | ::1 | ::2 7 8
        """)
    void shouldReplaceHostAndPorts(final String map, final String host, final String expected)
    {
        final BrokerAddress address = AddressMap.parse(map).apply(new BrokerAddress(1, 2, "", host, 9877, 9878));

        assertEquals(expected, address.host() + " " + address.requestPort() + " " + address.controlPort());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        ''          | ''
        b1:9877=h:1 | ' (mapped from b1:9877)'
        b2:9877=h:1 | ' (the address map has no entry for b1:9877)'
        """)
    void shouldTellWhereAnAddressComesFrom(final String map, final String expected)
    {
        assertEquals(expected, AddressMap.parse(map).origin(new BrokerAddress(1, 2, "", "b1", 9877, 9878)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"b1", "b1=h", "b1:1=h", "b1:1=", "b1:1=h:0", "b1:1=h:65536", "b1:1=h:2=i:3", "b 1:1=h:2",
        "b1:1=h:2,b1:1=h:3", "::1:1=h:2"})
    void shouldNameTheFormOfAnInvalidMap(final String map)
    {
        final String message = assertThrows(IllegalArgumentException.class, () -> ADDRESS_MAP.parse(map)).getMessage();

        assertTrue(message.contains(AddressMap.FORM), message);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldMapOrRefuseAnyText(final long seed)
    {
        final Random random = new Random(seed);
        final List<String> parts = List.of("b:1", "=", "h:2", "b:1=h:2", ",", ":", "[", "]", " ", "9", "[::1]:3");
        int validCount = 0;
        for (int i = 0; i < 5_000; i++)
        {
            final StringBuilder text = new StringBuilder();
            random.ints(random.nextInt(6), 0, parts.size()).forEach((index) -> text.append(parts.get(index)));
            final AddressMap map = AddressMap.parse(text.toString());
            if (null != map)
            {
                validCount++;
                final BrokerAddress address = map.apply(new BrokerAddress(0, 0, "", "b", 1, 2));
                assertTrue(text.toString().contains(address.host()) || 1 == address.requestPort(), "seed " + seed);
            }
        }
        assertTrue(validCount > 100, "seed " + seed);
    }

    @Test
    @Tag("system")
    void shouldConnectInsideAndThroughOtherPortsAtOnce() throws IOException
    {
        try (TransportPair pair = new TransportPair(ChannelPreference.UDP))
        {
            final int port = pair.serverContext.get(AeronServerContext.REQUEST_PORT);
            try (DatagramRelay requests = new DatagramRelay(port); DatagramRelay control = new DatagramRelay(port + 1))
            {
                pair.clientContext.set(ADDRESS_MAP,
                    "127.0.0.1:1=127.0.0.1:" + requests.port() + ",127.0.0.1:2=127.0.0.1:" + control.port());
                final ClientLink inside = pair.launch().connect(Lane.REQUEST);
                final ClientLink outside =
                    pair.client.connect(new BrokerAddress(0, 0, "", "127.0.0.1", 1, 2), Lane.REQUEST);

                pair.await("connected", () ->
                {
                    requests.poll(List::of);
                    control.poll(List::of);
                    pair.pollServer();
                    outside.poll(TransportPair.IGNORE, 1);
                    assertFalse(outside.isClosed(), outside::explanation);
                    return outside.isConnected();
                });
                assertTrue(inside.isConnected());
            }
        }
    }
}
