package io.perigee.transport.aeron.driver;

import io.aeron.logbuffer.FrameDescriptor;
import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.aeron.protocol.NakFlyweight;
import io.aeron.protocol.ResponseSetupFlyweight;
import io.aeron.protocol.RttMeasurementFlyweight;
import io.aeron.protocol.StatusMessageFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * Checks that a datagram for the socket of publications has a whole Aeron frame. The driver checks only the first eight
 * bytes: it would read the rest of a shorter frame from the previous datagram in its buffer, which belongs to another
 * session.
 */
final class WholeFrames
{
    private WholeFrames()
    {
    }

    /**
     * Check a datagram and count it if it is invalid.
     *
     * @param buffer         with the datagram at its start.
     * @param length         of the datagram, at least {@link HeaderFlyweight#MIN_HEADER_LENGTH}.
     * @param invalidPackets counter.
     * @return false if the driver must not process it.
     */
    static boolean check(final UnsafeBuffer buffer, final int length, final AtomicCounter invalidPackets)
    {
        if (areIn(buffer, length))
        {
            return true;
        }

        invalidPackets.increment();
        return false;
    }

    static boolean areIn(final UnsafeBuffer buffer, final int length)
    {
        return switch (FrameDescriptor.frameType(buffer, 0))
        {
            case HeaderFlyweight.HDR_TYPE_SM -> length >= StatusMessageFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_NAK -> length >= NakFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_RTTM -> length >= RttMeasurementFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_RSP_SETUP -> length >= ResponseSetupFlyweight.HEADER_LENGTH;
            case HeaderFlyweight.HDR_TYPE_ERR -> isError(buffer, length);
            default -> false;
        };
    }

    private static boolean isError(final UnsafeBuffer buffer, final int length)
    {
        if (length < ErrorFlyweight.HEADER_LENGTH)
        {
            return false;
        }

        final int textLength = buffer.getInt(ErrorFlyweight.ERROR_STRING_FIELD_OFFSET);
        return textLength >= 0 && textLength <= length - ErrorFlyweight.HEADER_LENGTH;
    }
}
