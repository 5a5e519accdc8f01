package io.perigee.server.command.machine;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.DatagramCheck;
import io.perigee.transport.aeron.DatagramCheck.Segments;
import io.perigee.transport.aeron.segmentation.UdpOptions.Obstacle;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DatagramFindingTest
{
    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "8192 | ok      | datagrams of 8192 bytes",
        "1408 | ok      | datagrams of 1408 bytes",
        "1376 | warning | set perigee.client.udp.mtu.length=1376",
        "512  | warning | raise the MTU of the path",
        "0    | warning | run it with its own"})
    void shouldNameTheFixThatFitsTheEcho(final int echoedLength, final String verdict, final String text)
    {
        final String finding =
            NetworkChecks.finding("b0", new DatagramCheck(1408, echoedLength, Segments.NOT_TRIED)).toString();

        assertTrue(finding.contains("result=" + verdict) && finding.contains(text), finding);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "        | OK      | many datagrams",
        "SETTING | OK      | perigee.driver.segmentation is off",
        "JDK     | WARNING | this JDK",
        "KERNEL  | WARNING | this kernel"})
    void shouldNameWhatPreventsSegmentationOnThisHost(
        final Obstacle obstacle, final Finding.Result result, final String text)
    {
        final Finding finding = MachineChecks.segmentation(obstacle);

        assertEquals(result, finding.result());
        assertTrue(finding.text().contains(text), finding.text());
    }

    @Test
    void shouldNameAPathOrABrokerThatLimitsSegmentation()
    {
        assertNull(NetworkChecks.segmentation("b0", new DatagramCheck(1408, 1408, Segments.CARRIED)));
        assertTrue(NetworkChecks.segmentation("b0", new DatagramCheck(1408, 1408, Segments.REFUSED_BY_PATH))
            .text().startsWith("the path to b0"));
        assertTrue(NetworkChecks.segmentation("b0", new DatagramCheck(1408, 0, Segments.NO_ECHO))
            .text().startsWith("b0 accepts no padding"));
    }

    @Test
    void shouldNameOnlyTheSecondPortOfABrokerThatReturnsDatagrams()
    {
        final BrokerAddress address = new BrokerAddress(0, 0, "", "10.0.1.2", 10911, 10912);

        assertEquals("its port 10911 answers; let UDP also pass to 10912", NetworkChecks.fixForSilence(address, true));
        assertTrue(NetworkChecks.fixForSilence(address, false).endsWith("10.0.1.2, start it with another --advertise"));
    }
}
