package io.perigee.transport.aeron.path;

import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import org.agrona.DirectBuffer;

import java.nio.ByteBuffer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Writes and reads probes. A probe is Aeron's request to measure the round trip, whose timestamp every receiver
 * echoes. The sender's figures follow it, for the receiver's metrics; a probe of a search is then padded with zeros.
 * <pre>
 * timestamp, bits 63 to 32   the bytes sent so far; for a search, the length of the probe
 *            bits 31 to 1    the time in microseconds
 *            bit 0           1 for a search
 * offset 40                  round trip in microseconds, window, loss in parts per million: int32
 * offset 52                  longest datagram, shortest round trip in microseconds up to 65,535: uint16
 * </pre>
 */
final class Probes
{
    private static final int FIGURES_OFFSET = RttMeasurementFlyweight.HEADER_LENGTH;
    private static final int DATAGRAM_OFFSET = FIGURES_OFFSET + 3 * Integer.BYTES;
    private static final int BASE_OFFSET = DATAGRAM_OFFSET + Character.BYTES;
    private static final int LENGTH = BASE_OFFSET + Character.BYTES;
    private static final long MAX_RTT_NS = SECONDS.toNanos(60);

    private final RttMeasurementFlyweight frame = new RttMeasurementFlyweight();
    private ByteBuffer datagram = ByteBuffer.allocateDirect(LENGTH);

    static boolean isOfSearch(final long echo)
    {
        return 0 != (echo & 1);
    }

    static int searchedLength(final long echo)
    {
        return (int)(echo >> Integer.SIZE);
    }

    /** The bytes that were sent before a probe, given those that were sent until now. */
    static long sentBytes(final long echo, final long currentBytes)
    {
        return currentBytes - ((int)currentBytes - (int)(echo >> Integer.SIZE));
    }

    /** Positive, unless the echo is not that of a recent probe. */
    static long rttNs(final long echo, final long nowNs)
    {
        final long rttNs = 1000L * ((timeOf(nowNs) - (int)echo >> 1) + 1);
        return rttNs > MAX_RTT_NS ? 0 : rttNs;
    }

    static boolean hasFigures(final RttMeasurementFlyweight header, final int length)
    {
        return length >= LENGTH && 0 != (header.flags() & RttMeasurementFlyweight.REPLY_FLAG);
    }

    static void readFigures(final DirectBuffer probe, final PathFigures figures, final long nowNs)
    {
        figures.set(figure(probe, 0), probe.getChar(BASE_OFFSET, LITTLE_ENDIAN), figure(probe, 1), figure(probe, 2),
            probe.getChar(DATAGRAM_OFFSET, LITTLE_ENDIAN), nowNs);
    }

    ByteBuffer ofWindow(final SendStream stream, final long sentBytes, final long nowNs, final PathFigures figures)
    {
        return write(stream, sentBytes << Integer.SIZE | Integer.toUnsignedLong(timeOf(nowNs)), LENGTH, figures);
    }

    ByteBuffer ofSearch(final SendStream stream, final int length, final PathFigures figures)
    {
        if (length > datagram.capacity())
        {
            datagram = ByteBuffer.allocateDirect(length);
        }
        return write(stream, (long)length << Integer.SIZE | 1, length, figures);
    }

    private static int timeOf(final long nowNs)
    {
        return (int)(nowNs / 1000) << 1;
    }

    private static int figure(final DirectBuffer probe, final int index)
    {
        return Math.max(0, probe.getInt(FIGURES_OFFSET + index * Integer.BYTES, LITTLE_ENDIAN));
    }

    private ByteBuffer write(final SendStream stream, final long echo, final int length, final PathFigures figures)
    {
        frame.wrap(datagram);
        frame.sessionId(stream.sessionId()).streamId(stream.streamId()).echoTimestampNs(echo)
            .version(HeaderFlyweight.CURRENT_VERSION)
            .flags(RttMeasurementFlyweight.REPLY_FLAG)
            .headerType(HeaderFlyweight.HDR_TYPE_RTTM)
            .frameLength(length);
        frame.putInt(FIGURES_OFFSET, figures.rttUs(), LITTLE_ENDIAN);
        frame.putInt(FIGURES_OFFSET + Integer.BYTES, figures.windowLength(), LITTLE_ENDIAN);
        frame.putInt(FIGURES_OFFSET + 2 * Integer.BYTES, figures.lossPpm(), LITTLE_ENDIAN);
        frame.putChar(DATAGRAM_OFFSET, (char)figures.datagramLength(), LITTLE_ENDIAN);
        frame.putChar(BASE_OFFSET, (char)Math.min(Character.MAX_VALUE, figures.baseUs()), LITTLE_ENDIAN);
        return datagram.clear().limit(length);
    }
}
