package io.perigee.transport.aeron.path;

import io.perigee.sim.Seeds;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PieceAssemblerTest
{
    private static final int MAX_FRAME_LENGTH = 65_504;

    private final PieceAssembler assembler = new PieceAssembler();
    private final ByteBuffer buffer = ByteBuffer.allocate(MAX_FRAME_LENGTH);

    @Test
    void shouldJoinAFrameOfAnyLengthFromPiecesThatFitInAnyOrder()
    {
        Seeds.all(200).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final int limit = random.nextInt(PathMtu.MIN_LENGTH, 4097);
            final byte[] frame = bytes(random, random.nextInt(limit + 1, MAX_FRAME_LENGTH + 1));
            final List<byte[]> pieces = divide(random.nextInt(), frame, limit);
            Collections.shuffle(pieces, new Random(seed));

            assertTrue(pieces.stream().allMatch((piece) -> piece.length <= limit), replay(seed));
            assertArrayEquals(frame, receive(pieces, 1).get(0), replay(seed));
        });
    }

    @Test
    void shouldReturnOnlyWholeFramesWhenPiecesAreLostDoubledOrReordered()
    {
        Seeds.all(200).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final List<byte[]> frames = List.of(bytes(random, 1408), bytes(random, 1408));
            final List<byte[]> pieces = new ArrayList<>(divide(1, frames.get(0), PathMtu.MIN_LENGTH));
            pieces.addAll(divide(2, frames.get(1), PathMtu.MIN_LENGTH));
            final List<byte[]> drawn = random.ints(60, 0, pieces.size()).mapToObj(pieces::get).toList();

            for (final byte[] joined : receive(drawn, (int)seed & 0xFFFF))
            {
                assertTrue(frames.stream().anyMatch((frame) -> Arrays.equals(frame, joined)), replay(seed));
            }
        });
    }

    @Test
    void shouldKeepThePiecesOfTwoSendersApart()
    {
        final SplittableRandom random = new SplittableRandom(1);
        final byte[] first = bytes(random, 1408);
        final byte[] second = bytes(random, 1408);

        assertEquals(List.of(), receive(divide(1, first, 1216).subList(0, 1), 1));
        assertEquals(List.of(), receive(divide(1, second, 1216).subList(1, 2), 2));
        assertArrayEquals(first, receive(divide(1, first, 1216).subList(1, 2), 1).get(0));
    }

    @Test
    void shouldTakeAnyHeaderAndGoOn()
    {
        Seeds.all(2000).forEach((seed) ->
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final byte[] frame = bytes(random, 1408);
            final List<byte[]> pieces = divide(random.nextInt(), frame, 1216);
            pieces.get(random.nextInt(2))[random.nextInt(Pieces.NUMBER_OFFSET, Pieces.HEADER_LENGTH)] ^=
                (byte)random.nextInt(1, 256);

            assertEquals(List.of(), receive(pieces, 1), replay(seed));
            assertArrayEquals(frame, receive(divide(random.nextInt(), frame, 1216), 1).get(0), replay(seed));
        });
    }

    private List<byte[]> receive(final List<byte[]> pieces, final int port)
    {
        final List<byte[]> frames = new ArrayList<>();
        for (final byte[] piece : pieces)
        {
            assertTrue(assembler.isPiece(buffer.clear().put(piece)));
            if (assembler.tryComplete(buffer, new InetSocketAddress(InetAddress.getLoopbackAddress(), port)))
            {
                frames.add(Arrays.copyOf(buffer.array(), buffer.position()));
            }
        }
        return frames;
    }

    private static List<byte[]> divide(final int number, final byte[] frame, final int limit)
    {
        final Pieces writer = new Pieces();
        final int length = Pieces.pieceLength(frame.length, limit);
        final List<byte[]> pieces = new ArrayList<>();
        for (int place = 0; place < frame.length; place += length)
        {
            final ByteBuffer piece = writer.piece(
                new UnsafeBuffer(frame), 0, frame.length, place, Math.min(length, frame.length - place));
            piece.putInt(Pieces.NUMBER_OFFSET, number);
            pieces.add(new byte[piece.remaining()]);
            piece.get(pieces.get(pieces.size() - 1));
        }
        return pieces;
    }

    private static byte[] bytes(final SplittableRandom random, final int length)
    {
        final byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    private static String replay(final long seed)
    {
        return Seeds.replayCommand(PieceAssemblerTest.class, seed);
    }
}
