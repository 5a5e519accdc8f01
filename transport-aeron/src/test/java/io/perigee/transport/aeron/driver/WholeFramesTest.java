package io.perigee.transport.aeron.driver;

import io.aeron.protocol.ErrorFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class WholeFramesTest
{
    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[256]);

    @ParameterizedTest
    @CsvSource({"3, 36", "2, 28", "6, 40", "11, 20", "4, 40"})
    void shouldInsistOnAWholeHeader(final int type, final int headerLength)
    {
        new HeaderFlyweight(buffer).headerType(type);
        assertTrue(WholeFrames.areIn(buffer, headerLength));
        assertFalse(WholeFrames.areIn(buffer, headerLength - 1));
    }

    @Test
    void shouldRefuseWhatIsNoFrameOfAeron()
    {
        new HeaderFlyweight(buffer).headerType(HeaderFlyweight.HDR_TYPE_EXT);
        assertFalse(WholeFrames.areIn(buffer, buffer.capacity()));
    }

    @ParameterizedTest
    @CsvSource({"0, true", "10, true", "11, false", "-1, false", "2147483647, false"})
    void shouldLookAtTheLengthOfAnErrorText(final int textLength, final boolean isWhole)
    {
        new HeaderFlyweight(buffer).headerType(HeaderFlyweight.HDR_TYPE_ERR);
        buffer.putInt(ErrorFlyweight.ERROR_STRING_FIELD_OFFSET, textLength);
        assertTrue(isWhole == WholeFrames.areIn(buffer, ErrorFlyweight.HEADER_LENGTH + 10));
    }
}
