package io.perigee.transport.aeron.segmentation;

import io.perigee.sim.Seeds;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BundleTest
{
    private static final int MTU_LENGTH = 1408;

    private final ByteBuffer term = ByteBuffer.allocate(Bundle.MAX_LENGTH).order(ByteOrder.LITTLE_ENDIAN);
    private final Bundle bundle = new Bundle(new Segmenter(this::send));
    private final List<byte[]> added = new ArrayList<>();
    private final List<byte[]> sent = new ArrayList<>();
    private BooleanSupplier isFull = () -> false;
    private boolean isRefusing;
    private int callCount;
    private int end;

    @Test
    void shouldSendEachDatagramOnceAndInOrderWithOnlyZerosAfterIt()
    {
        Seeds.all(500).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final int paddingPercent = new int[]{0, 5, 100}[random.nextInt(3)];
            reset();
            isFull = () -> 0 == random.nextInt(4);
            random.nextBytes(term.array());
            do
            {
                add(random.nextBoolean() ? MTU_LENGTH : 32 * random.nextInt(1, MTU_LENGTH / 32));
            }
            while (bundle.hasRoomForTwo(MTU_LENGTH, Integer.MAX_VALUE) && random.nextInt(40) > 0);
            final int position = term.position();

            for (int attempt = 0; !bundle.tryFlush(null, paddingPercent, 0); attempt++)
            {
                isRefusing = attempt > 3;
            }
            assertEquals(List.of(position, end), List.of(term.position(), term.limit()));
            assertEquals(added.size(), sent.size(), "seed " + seed);
            for (int i = 0; i < sent.size(); i++)
            {
                assertArrayEquals(Arrays.copyOf(added.get(i), Math.max(added.get(i).length, sent.get(i).length)),
                    sent.get(i), "seed " + seed);
            }
            final int sentLength = sent.stream().mapToInt((datagram) -> datagram.length).sum();
            assertTrue(100 * sentLength <= (100 + paddingPercent) * end, "seed " + seed);
        });
    }

    @ParameterizedTest
    @CsvSource({"1408, 0, 1", "1376, 0, 20", "1376, 5, 1", "896, 5, 20", "896, 100, 1", "32, 100, 1"})
    void shouldTakeAsFewCallsAsThePaddingAllows(final int otherLength, final int paddingPercent, final int calls)
    {
        for (int i = 0; i < 20; i++)
        {
            add(MTU_LENGTH);
            add(otherLength);
        }

        assertTrue(bundle.tryFlush(null, paddingPercent, 0));
        assertEquals(calls, callCount);
    }

    @ParameterizedTest
    @CsvSource({"1408, 32, true", "1024, 385, true", "1024, 384, false", "1408, 0, false", "1408, -200, false"})
    void shouldWaitOnlyForAWrittenFrameThatDidNotFit(final int length, final int nextLength, final boolean waits)
    {
        term.putInt(length, nextLength).limit(length);

        assertEquals(waits, bundle.expectsMore(term, MTU_LENGTH, 0));
        assertFalse(new Bundle(null).expectsMore(term, MTU_LENGTH, 0));
        assertFalse(bundle.expectsMore(term.clear().position(term.capacity() - length), MTU_LENGTH, 0));
    }

    @Test
    void shouldSendSinglyAfterARefusalAndTryAgainLater()
    {
        isRefusing = true;
        add(MTU_LENGTH);
        add(MTU_LENGTH);
        assertTrue(bundle.tryFlush(null, 0, 0));
        assertEquals(2, sent.size());

        term.clear().putInt(MTU_LENGTH, MTU_LENGTH).limit(MTU_LENGTH);
        assertFalse(bundle.expectsMore(term, MTU_LENGTH, Bundle.RETRY_NS - 1));
        assertTrue(bundle.expectsMore(term, MTU_LENGTH, Bundle.RETRY_NS));
    }

    private void reset()
    {
        bundle.clear();
        added.clear();
        sent.clear();
        isRefusing = false;
        end = 0;
    }

    private void add(final int length)
    {
        term.limit(end + length).position(end);
        assertTrue(bundle.isEmpty() || bundle.isContinuedBy(term));
        bundle.add(term);
        added.add(Arrays.copyOfRange(term.array(), end, end + length));
        end += length;
    }

    /** Plays the kernel. */
    private int send(final ByteBuffer datagrams, final int segmentLength, final InetSocketAddress receiver)
    {
        final int length = datagrams.remaining();
        final boolean isSingle = SegmentSink.SINGLE == segmentLength;
        if (isRefusing && !isSingle)
        {
            return SegmentSink.REFUSED;
        }
        if (isFull.getAsBoolean())
        {
            return 0;
        }

        callCount++;
        while (datagrams.hasRemaining())
        {
            final byte[] datagram = new byte[isSingle ? length : Math.min(segmentLength, datagrams.remaining())];
            datagrams.get(datagram);
            assertTrue(datagram.length <= MTU_LENGTH);
            sent.add(datagram);
        }
        return length;
    }
}
