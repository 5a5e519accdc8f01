package io.perigee.transport.aeron.segmentation;

import io.aeron.protocol.DataHeaderFlyweight;
import io.aeron.protocol.HeaderFlyweight;
import io.perigee.sim.Seeds;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;

import static io.aeron.protocol.DataHeaderFlyweight.HEADER_LENGTH;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_DATA;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_EXT;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_PAD;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_RTTM;
import static io.aeron.protocol.HeaderFlyweight.HDR_TYPE_SETUP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class JoinedDatagramsTest
{
    private static final int SEEDS = 500;
    private static final int TERM_OFFSET = 96;
    private static final int[] OTHER_TYPES = {HDR_TYPE_SETUP, HDR_TYPE_RTTM, HDR_TYPE_EXT};

    /** A frame of a read, with the place in a stream at which Aeron would store it. */
    private record Frame(int offset, int length, int sessionId, int streamId, int termId, int termOffset)
    {
    }

    private final byte[] read = new byte[64 * 1024];
    private final List<Frame> written = new ArrayList<>();
    private int limit;

    @Test
    void shouldFindEachFrameOfSeveralStreamsAtItsPlace()
    {
        Seeds.all(SEEDS).forEach((seed) ->
        {
            writeDatagrams(new SplittableRandom(seed));
            assertEquals(written, parse(limit), "seed " + seed);
        });
    }

    @Test
    void shouldFindExactlyTheWholeFramesOfAReadThatIsCut()
    {
        Seeds.all(SEEDS).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            writeDatagrams(random);
            final int cut = random.nextInt(limit);

            assertEquals(written.stream().filter((frame) -> frame.offset + frame.length <= cut).toList(), parse(cut),
                "seed " + seed);
        });
    }

    @Test
    void shouldStopAtWrongPadding()
    {
        Seeds.all(SEEDS).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            writeDatagrams(random);
            final int count = 1 + random.nextInt(written.size());
            final int end = written.get(count - 1).offset + written.get(count - 1).length;
            final int length = 8 + random.nextInt(20);
            System.arraycopy(read, end, read, end + length, limit - end);
            Arrays.fill(read, end, end + length, (byte)(random.nextBoolean() ? 0 : 0xFF));

            final List<Frame> found = parse(limit + length);
            assertEquals(written.subList(0, count), found.subList(0, count), "seed " + seed);
            found.stream().skip(count).forEach(this::assertAtOwnPlace);
        });
    }

    @Test
    void shouldStayWithinADamagedReadAndNeverMoveAFrame()
    {
        Seeds.all(10 * SEEDS).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            writeDatagrams(random);
            for (int i = random.nextInt(1, 4); i > 0; i--)
            {
                read[written.get(random.nextInt(written.size())).offset + random.nextInt(24)] = (byte)random.nextInt();
            }
            parse(limit).forEach(this::assertAtOwnPlace);
        });
    }

    @Test
    void shouldMakeOnePacketOfConsecutiveFramesUpToAPaddingFrame()
    {
        frame(0, 50, HDR_TYPE_DATA);
        frame(64, 32, HDR_TYPE_DATA);
        frame(96, 100_000, HDR_TYPE_PAD);
        frame(128, 32, HDR_TYPE_DATA);

        assertEquals(128, packetLength(160));
        assertEquals(96, packetLength(127));
        assertEquals(0, packetLength(50));
    }

    @ParameterizedTest
    @ValueSource(ints = {Integer.MIN_VALUE, -1, 31, (1 << 30) + 1, Integer.MAX_VALUE})
    void shouldRejectFramesOfImpossibleLength(final int frameLength)
    {
        for (final int type : new int[]{HDR_TYPE_DATA, HDR_TYPE_PAD, HDR_TYPE_SETUP, HDR_TYPE_RTTM})
        {
            frame(0, frameLength, type);
            assertEquals(0, packetLength(128));
        }
    }

    @ParameterizedTest(name = "byte {0} is {1}")
    @CsvSource({"4, 1", "6, 3", "8, 8", "11, -128"})
    void shouldRejectAnotherVersionOrTypeAndAnImpossibleTermOffset(final int index, final byte value)
    {
        frame(0, 0, HDR_TYPE_DATA);
        assertEquals(HEADER_LENGTH, packetLength(64));
        read[index] = value;
        assertEquals(0, packetLength(64));
    }

    @Test
    void shouldRejectAReadOfZeros()
    {
        assertEquals(0, packetLength(64));
    }

    private int packetLength(final int readLength)
    {
        return JoinedDatagrams.packetLength(new UnsafeBuffer(read, 0, readLength), 0, readLength);
    }

    /** As the receiver does. The buffer ends with the read, so an access beyond it throws. */
    private List<Frame> parse(final int readLength)
    {
        final UnsafeBuffer bytes = new UnsafeBuffer(read, 0, readLength);
        final List<Frame> frames = new ArrayList<>();
        int start = 0;
        for (int length; 0 != (length = JoinedDatagrams.packetLength(bytes, start, readLength));)
        {
            assertTrue(length > 0 && start + length <= readLength);
            final DataHeaderFlyweight first = headerAt(start);
            int offset = start;
            while (JoinedDatagrams.isData(bytes, start) && offset < start + length)
            {
                final int sentLength = JoinedDatagrams.sentLength(bytes, offset);
                frames.add(new Frame(offset, sentLength, first.sessionId(), first.streamId(), first.termId(),
                    first.termOffset() + offset - start));
                offset += sentLength;
            }
            if (offset == start)
            {
                frames.add(frameAt(start, length));
            }
            assertTrue(offset == start || offset == start + length);
            start = JoinedDatagrams.skipPadding(bytes, start + length, readLength);
        }
        return frames;
    }

    private void assertAtOwnPlace(final Frame frame)
    {
        assertEquals(frameAt(frame.offset, frame.length), frame);
    }

    /** The next datagram often has the next term offset, also if it belongs to another session, stream or term. */
    private void writeDatagrams(final SplittableRandom random)
    {
        written.clear();
        limit = 0;
        final int[] ids = new int[3];
        int termOffset = TERM_OFFSET;
        for (int datagrams = random.nextInt(1, 12); datagrams > 0; datagrams--)
        {
            ids[random.nextInt(ids.length)] += random.nextInt(2);
            termOffset += random.nextInt(4) > 0 ? 0 : HEADER_LENGTH;
            final int kind = random.nextInt(10);
            if (0 == kind)
            {
                final int length = random.nextInt(40, 200);
                add(random, OTHER_TYPES[random.nextInt(OTHER_TYPES.length)], length, length, ids, termOffset);
                continue;
            }
            for (int frames = random.nextInt(1, 5); kind > 1 && frames > 0; frames--)
            {
                final int length = random.nextInt(HEADER_LENGTH, 400);
                add(random, HDR_TYPE_DATA, length, BitUtil.align(length, HEADER_LENGTH), ids, termOffset);
                termOffset += BitUtil.align(length, HEADER_LENGTH);
            }
            if (kind <= 2)
            {
                final boolean isHeartbeat = 1 == kind;
                add(random, isHeartbeat ? HDR_TYPE_DATA : HDR_TYPE_PAD,
                    isHeartbeat ? 0 : random.nextInt(HEADER_LENGTH, 200), HEADER_LENGTH, ids, termOffset);
                termOffset += isHeartbeat ? 0 : HEADER_LENGTH;
            }
            final int paddingLength = random.nextBoolean() ? 0 : HEADER_LENGTH * random.nextInt(1, 8);
            Arrays.fill(read, limit, limit + paddingLength, (byte)0);
            limit += paddingLength;
        }
    }

    private void add(
        final SplittableRandom random,
        final int type,
        final int frameLength,
        final int sentLength,
        final int[] ids,
        final int termOffset)
    {
        final byte[] payload = new byte[sentLength];
        if (random.nextBoolean())
        {
            random.nextBytes(payload); // Otherwise it looks like padding.
        }
        System.arraycopy(payload, 0, read, limit, sentLength);
        headerAt(limit).sessionId(ids[0]).streamId(ids[1]).termId(ids[2]).termOffset(termOffset)
            .version(HeaderFlyweight.CURRENT_VERSION).headerType(type).frameLength(frameLength);
        written.add(frameAt(limit, sentLength));
        limit += sentLength;
    }

    private Frame frameAt(final int offset, final int length)
    {
        final DataHeaderFlyweight header = headerAt(offset);
        return new Frame(offset, length, header.sessionId(), header.streamId(), header.termId(), header.termOffset());
    }

    private void frame(final int offset, final int frameLength, final int type)
    {
        headerAt(offset).termOffset(TERM_OFFSET + offset).headerType(type).frameLength(frameLength);
    }

    private DataHeaderFlyweight headerAt(final int offset)
    {
        final DataHeaderFlyweight header = new DataHeaderFlyweight();
        header.wrap(read, offset, HEADER_LENGTH);
        return header;
    }
}
