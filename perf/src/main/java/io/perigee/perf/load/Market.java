package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadSettings;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;

/**
 * The instruments of {@code perf watch}, from {@code eq.V00.I000} to {@code eq.V99.I999}. The number of a message gives
 * its instrument. Each instrument comes once in a round, and consecutive messages are of different venues.
 */
final class Market
{
    static final int VENUES = 100;
    static final int VENUE_KEYS = 1_000;
    static final int KEYS = VENUES * VENUE_KEYS;
    static final String ALL = "eq.>";

    private static final String FIRST_KEY = "eq.V00.I000";
    private static final int VENUE_OFFSET = 4;
    private static final int NUMBER_OFFSET = 8;
    /** The golden section of the keys, with which it has no common divisor. */
    private static final int STRIDE = 61_803;

    private Market()
    {
    }

    static int instrument(final long sequence)
    {
        return Math.floorMod(sequence * STRIDE, KEYS);
    }

    static int venue(final long sequence)
    {
        return instrument(sequence) / VENUE_KEYS;
    }

    static UnsafeBuffer newKeyBuffer()
    {
        return new UnsafeBuffer(FIRST_KEY.getBytes(StandardCharsets.US_ASCII));
    }

    /** @param key from {@link #newKeyBuffer()}, which is returned. */
    static UnsafeBuffer putKey(final int instrument, final UnsafeBuffer key)
    {
        key.putNaturalPaddedIntAscii(VENUE_OFFSET, 2, instrument / VENUE_KEYS);
        key.putNaturalPaddedIntAscii(NUMBER_OFFSET, 3, instrument % VENUE_KEYS);
        return key;
    }

    static String key(final int instrument)
    {
        return putKey(instrument, newKeyBuffer()).getStringWithoutLengthAscii(0, FIRST_KEY.length());
    }

    static String[] keys(final int first, final int count)
    {
        return IntStream.range(first, first + count).mapToObj(Market::key).toArray(String[]::new);
    }

    static String[] keysOf(final int venue)
    {
        return keys(venue * VENUE_KEYS, VENUE_KEYS);
    }

    static String prefixOf(final int venue)
    {
        return key(venue * VENUE_KEYS).substring(0, NUMBER_OFFSET - 1) + ">";
    }

    /** Such as {@code *.V00.I0*}, one for each first digit of an instrument. */
    static String[] starsOf(final int venue)
    {
        return IntStream.range(0, 10).mapToObj((digit) -> key(venue * VENUE_KEYS + digit * VENUE_KEYS / 10))
            .map((key) -> "*" + key.substring(key.indexOf('.'), NUMBER_OFFSET + 1) + "*").toArray(String[]::new);
    }

    /** Pass on a message of a venue's subscriber. That of another venue loses its body, and so counts as changed. */
    static void deliver(
        final int venue, final DirectBuffer buffer, final int offset, final int length, final LoadHandler handler)
    {
        final boolean isWanted = length >= LoadSettings.MIN_SIZE_BYTES &&
            venue == venue(buffer.getLong(offset + Traffic.SEQUENCE_OFFSET));
        handler.onMessage(venue, buffer, offset, isWanted ? length : 0);
    }
}
