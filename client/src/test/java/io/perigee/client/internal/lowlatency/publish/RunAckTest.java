package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.RunAckDecoder;
import io.perigee.protocol.RunAckEncoder;
import io.perigee.protocol.RunPlace;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Random RunAck frames, whole and damaged, against the sends in flight. */
class RunAckTest
{
    private static final int ROUNDS = 2_000;
    private static final int MAX_PLACES = 20;
    private static final int OK = ErrorCode.OK.status();

    private final List<Result> expected = new ArrayList<>();
    private final List<Result> reported = new ArrayList<>();
    private InFlightSends sends;
    private int sentCount;

    private record Result(long sequence, int count, int status, int queueId, long offset, long position, int length)
    {
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReportEachPlaceAsItsRow(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        for (int round = 0; round < ROUNDS; round++)
        {
            assertTrue(read(sendAndAnswer(random)), "seed " + seed);
            assertEquals(expected, reported, "seed " + seed);
            assertEquals(0, sends.size());
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldReportEachSendOnceWhateverTheFrameHolds(final long seed)
    {
        final SplittableRandom random = new SplittableRandom(seed);
        int refusedCount = 0;
        for (int round = 0; round < ROUNDS; round++)
        {
            final byte[] whole = sendAndAnswer(random);
            final byte[] frame = 0 == random.nextInt(8) ? Arrays.copyOf(whole, random.nextInt(whole.length)) : whole;
            for (int i = random.nextInt(4); i >= 0 && frame.length > 0; i--)
            {
                frame[random.nextInt(frame.length)] = (byte)(random.nextBoolean() ? random.nextInt() : 0);
            }
            refusedCount += read(frame) ? 0 : 1;
            sends.onSessionEnded();

            assertEquals(LongStream.rangeClosed(1, sentCount).boxed().toList(), reported.stream()
                .flatMapToLong((result) -> LongStream.range(result.sequence, result.sequence + result.count))
                .sorted().boxed().toList(), "seed " + seed + ", round " + round);
        }

        assertTrue(refusedCount > ROUNDS / 10 && refusedCount < ROUNDS * 9 / 10, refusedCount + " were refused");
    }

    /** The buffer ends with the frame, so that a read past it fails. */
    private boolean read(final byte[] bytes)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(bytes);
        return RunAckDecoder.TEMPLATE_ID == FrameGuard.check(frame, 0, bytes.length) &&
            sends.onRunAck(new RunAckDecoder().wrapAndApplyHeader(frame, 0, new MessageHeaderDecoder()));
    }

    private byte[] sendAndAnswer(final SplittableRandom random)
    {
        expected.clear();
        reported.clear();
        sentCount = 0;
        sends = new InFlightSends(128, null, new CounterTable());
        sends.ackHandler((sequence, count, status, queueId, offset, position, length) ->
            reported.add(new Result(sequence, count, status, queueId, offset, position, length)));

        final int placeCount = random.nextInt(1, MAX_PLACES);
        final byte[] frame = new byte[RunPlace.FRAME_OVERHEAD + placeCount * RunPlace.LENGTH];
        long position = random.nextLong(1L << 60);
        final RunAckEncoder.PlacesEncoder places = new RunAckEncoder()
            .wrapAndApplyHeader(new UnsafeBuffer(frame), 0, new MessageHeaderEncoder())
            .requestSequence(1).position(position).placesCount(placeCount);
        for (int i = 0; i < placeCount; i++)
        {
            final Result result = new Result(sentCount + 1, random.nextInt(1, 5), OK,
                random.nextInt(1 << 16), random.nextLong(1L << 48), position, random.nextInt(1 << 16));
            expected.add(result);
            places.next().queueAndOffset(RunPlace.queueAndOffset(result.queueId, result.offset))
                .recordLengthBytes(result.length).runLength(result.count);
            position += (long)result.count * result.length;
            for (int n = 0; n < result.count; n++)
            {
                sends.add(++sentCount, InFlightSends.NO_COPY);
            }
        }
        return frame;
    }
}
