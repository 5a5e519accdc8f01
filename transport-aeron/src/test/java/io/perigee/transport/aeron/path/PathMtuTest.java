package io.perigee.transport.aeron.path;

import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static io.perigee.transport.aeron.path.VirtualSender.FRAME_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** All times are virtual. */
class PathMtuTest
{
    private static final int JUMBO_LENGTH = 8192;

    private final VirtualLink link = new VirtualLink(50, 20, 256, 1);

    @ParameterizedTest
    @CsvSource({"1392, 1376", "1372, 1344", "1252, 1216", "548, 512"})
    void shouldCrossANarrowPathInPiecesAndReportItOnce(final int carriedLength, final int foundLength)
    {
        link.datagramLength = carriedLength;
        final VirtualSender sender = new VirtualSender(link, 2, FRAME_LENGTH);
        link.run(3000);

        assertTrue(sender.receivedBytes() > link.bytesPerSecond, sender.receivedBytes() + " bytes");
        assertEquals(foundLength, sender.table.ofStream(0, 0).datagramLength());
        assertEquals(1, sender.reports.size());
        assertEquals(ErrorCode.PATH_MTU_SMALL, ((TransportException)sender.reports.get(0)).code());
        assertTrue(sender.reports.get(0).getMessage().contains("datagrams of " + foundLength + " bytes"));
    }

    @Test
    void shouldDeliverASingleLongFrameOverANarrowPathSoon()
    {
        link.datagramLength = 1392;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.frameLimit = 1;
        link.run(300);

        assertEquals(FRAME_LENGTH, sender.receivedBytes());
    }

    @Test
    void shouldFollowAnMtuThatShrinksAndGrowsAgain()
    {
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.run(1000);
        link.datagramLength = 1252;
        link.run(1500);
        final long bytes = sender.receivedBytes();
        link.run(1000);
        assertTrue(sender.receivedBytes() - bytes > link.bytesPerSecond * 0.7, sender.receivedBytes() - bytes + "");

        link.datagramLength = 1472;
        link.run(5000);
        assertEquals(FRAME_LENGTH, sender.table.ofStream(0, 0).datagramLength());
    }

    @Test
    void shouldNameTheMtuIfTheReceiverCannotJoinPieces()
    {
        link.datagramLength = 1392;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        sender.joinsPieces = false;
        sender.frameLimit = 1;
        link.run(2000);

        assertEquals(0, sender.receivedBytes());
        assertEquals(1, sender.reports.size());
        assertTrue(sender.reports.get(0).getMessage().contains("datagrams of 1376 bytes"), sender.reports.toString());
    }

    @ParameterizedTest
    @CsvSource({"8972, 7040", "4472, 2816", "1472, 1408"})
    void shouldUseTheJumboFramesThatAPathCarriesWithoutLosingData(final int carriedLength, final int usedLength)
    {
        link.datagramLength = carriedLength;
        final VirtualSender sender = new VirtualSender(link, 1, JUMBO_LENGTH);
        sender.joinsPieces = false;
        link.run(1000);

        assertEquals(usedLength, sender.longestLength);
        assertEquals(0, sender.table.ofStream(0, 0).lossPpm());
    }

    @ParameterizedTest
    @CsvSource({"1472, 1408", "4472, 2816", "0, 7040"})
    void shouldNotTakeFragmentsForJumboFramesWhereSegmentsShowThem(final int routeLength, final int usedLength)
    {
        link.datagramLength = 8972;
        final VirtualSender sender = new VirtualSender(link, 1, JUMBO_LENGTH);
        sender.routeLength = routeLength;
        link.run(1000);

        assertEquals(usedLength, sender.longestLength);
    }

    @Test
    void shouldKeepItsRateOnANarrowPathThatReordersThePieces()
    {
        link.datagramLength = 1252;
        link.reorderedShare = 0.25;
        final VirtualSender sender = new VirtualSender(link, 1, FRAME_LENGTH);
        link.run(3000);
        final long bytes = sender.receivedBytes();
        link.run(1000);

        assertTrue(sender.receivedBytes() - bytes > link.bytesPerSecond * 0.7, sender.receivedBytes() - bytes + "");
    }

    @Test
    void shouldNotReportAPathThatOnlyLacksJumboFramesAndLosesMuch()
    {
        link.roundTripNs = VirtualLink.MS;
        link.lossShare = 0.1;
        final VirtualSender sender = new VirtualSender(link, 1, JUMBO_LENGTH);
        link.run(10_000);

        assertEquals(List.of(), sender.reports);
    }

    @Test
    void shouldReturnToEthernetsLengthWhenJumboFramesStopPassing()
    {
        link.datagramLength = 8972;
        final VirtualSender sender = new VirtualSender(link, 1, JUMBO_LENGTH);
        sender.windowLength = 512 * 1024;
        sender.joinsPieces = false;
        link.run(1000);
        link.datagramLength = 1472;
        link.run(1000);
        final long bytes = sender.receivedBytes();
        link.run(1000);

        assertTrue(sender.receivedBytes() - bytes > link.bytesPerSecond * 0.8, sender.receivedBytes() - bytes + "");
        assertEquals(List.of(), sender.reports);
    }
}
