package io.perigee.transport.aeron;

import io.perigee.transport.Lane;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class ApplicationPropertiesSystemTest
{
    @Test
    void shouldNotTakeThePortsAndLengthsOfTheApplicationsDriver() throws IOException
    {
        try (DatagramSocket taken = new DatagramSocket(0, InetAddress.getLoopbackAddress());
            TransportPair pair = new TransportPair(ChannelPreference.UDP).launch())
        {
            final int port = taken.getLocalPort();
            final Map<String, String> properties = Map.of(
                "aeron.driver.resolver.name", "application",
                "aeron.driver.resolver.interface", "127.0.0.1:" + port,
                "aeron.receiver.wildcard.port.range", port + " " + port,
                "aeron.sender.wildcard.port.range", port + " " + port,
                "aeron.mtu.length", "65504",
                "aeron.file.page.size", "1g");
            properties.forEach(System::setProperty);
            try
            {
                assertTrue(pair.connect(Lane.REQUEST).isConnected());
            }
            finally
            {
                properties.keySet().forEach(System::clearProperty);
            }
        }
    }
}
