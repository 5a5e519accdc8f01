package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.net.InetSocketAddress;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class NameServerAddressesTest
{
    @Test
    void shouldParseAddresses()
    {
        assertEquals(
            List.of(InetSocketAddress.createUnresolved("a", 1), InetSocketAddress.createUnresolved("::1", 2),
                InetSocketAddress.createUnresolved("b", 9876)),
            NameServerAddresses.parse(" a:1 ;; [::1]:2; b"));
    }

    @Test
    void shouldRefuseInvalidAddresses()
    {
        for (final String address : List.of(
            "", "localhost:", ":9876", "localhost:0", "localhost:x", "localhost:65536", ";,"))
        {
            final PerigeeException ex = assertThrows(
                PerigeeException.class, () -> NameServerAddresses.parse(address), address);
            assertEquals(ErrorCode.CONFIGURATION_INVALID, ex.code());
        }
    }
}
