package io.perigee.transport.aeron;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetAddress;
import java.net.UnknownHostException;

import static io.perigee.transport.aeron.AeronServerContext.UDP_MTU_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

class LinkLengthsTest
{
    @ParameterizedTest
    @CsvSource({
        "1500, false, 1408", "1500, true, 1408", "1450, false, 1408", "1450, true, 1376", "1420, false, 1376",
        "1280, true, 1216", "576, false, 1216", "4000, false, 3968", "9001, false, 8192", "-1, false, 1408"})
    void shouldFitTheInterface(final int deviceMtu, final boolean isIpv6, final int mtuLength)
    {
        assertEquals(mtuLength, Hosts.mtuLengthFor(deviceMtu, isIpv6));
    }

    @Test
    void shouldUseJumboDatagramsOnlyWithEthernetsFramesAndProbes() throws UnknownHostException
    {
        final LinkLengths jumbo = LinkLengths.of(InetAddress.getByAddress(new byte[]{10, 0, 0, 1}), 8192);

        assertEquals(new LinkLengths(8192, 1408), jumbo);
        assertEquals(new LinkLengths(1408, 1408), jumbo.unprobed());
    }

    @Test
    void shouldAnswerWithTheClientsLengthUnlessASettingNamesOne()
    {
        assertEquals(new LinkLengths(1376, 1376), new AeronServerContext().conclude().udpLengths(1376));
        assertEquals(new LinkLengths(1216, 1216), new AeronServerContext().conclude().udpLengths(512));
        assertEquals(new LinkLengths(4096, 4096),
            new AeronServerContext().set(UDP_MTU_LENGTH, 4096).conclude().udpLengths(1376));
    }
}
