package io.perigee.transport.mux;

import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.transport.mux.TrunkLayout.HEADER_LENGTH;
import static org.junit.jupiter.api.Assertions.assertEquals;

class RepeatedFramesTest
{
    private static final long TRANSIT_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final int BRANCHES = 5;
    private static final int LENGTH = 240;

    private final SplittableRandom random = new SplittableRandom(1);
    private MuxFixture mux = new MuxFixture(1, NetworkSettings.calm(), true);

    @Test
    void shouldSendOnlyTheHeadsOfFramesThatTwoBranchesHaveGot()
    {
        assertEquals(List.of(LENGTH, LENGTH, LENGTH, LENGTH, 16, 16, 16, 16, 16, 16), fanOutTwoFrames());
    }

    @Test
    void shouldRestoreSimilarFramesWhileTheTrunkIsFullAndABranchIsStopped()
    {
        final List<ClientLink> links = openBranches();
        final List<ArrayList<ByteBuffer>> sent = Stream.generate(ArrayList<ByteBuffer>::new).limit(BRANCHES).toList();
        for (int round = 0; round < 20; round++)
        {
            boolean hasRoom = true;
            while (hasRoom)
            {
                final byte[] frame = randomFrame(random.nextInt(1, 1 + links.get(0).maxFrameLengthBytes()));
                for (int i = 0; i < BRANCHES; i++)
                {
                    frame[random.nextInt(random.nextInt(4) > 0 ? Math.min(72, frame.length) : frame.length)]++;
                    hasRoom = offer(mux.opened.get(i), frame) && sent.get(i).add(ByteBuffer.wrap(frame.clone()));
                }
            }
            mux.run(TRANSIT_NS);
            for (int i = 1; i < BRANCHES; i++)
            {
                assertEquals(sent.get(i), read(links.get(i)), "round " + round);
                sent.get(i).clear();
            }
            mux.run(TRANSIT_NS);
        }
        assertEquals(sent.get(0), read(links.get(0)));
    }

    @Test
    void shouldKeepTheFrameOfABranchThatHasJustClosed()
    {
        final List<ClientLink> links = openBranches();
        final byte[] frame = randomFrame(LENGTH);
        mux.opened.forEach((link) -> offer(link, frame));
        links.get(1).close();
        mux.run(TRANSIT_NS);

        assertEquals(List.of(ByteBuffer.wrap(frame)), read(links.get(2)));
    }

    @Test
    void shouldEndATrunkWhosePatchDoesNotFitItsSlot()
    {
        for (int i = 0; i < 100; i++)
        {
            mux = new MuxFixture(i, NetworkSettings.calm(), true);
            final ClientTrunk trunk = new ClientTrunk(
                mux.address, Lane.REQUEST, connectPlain(), mux.simulation::nowNs, TrunkPolicy.OVERFLOW);
            final ClientLink branch = trunk.tryOpen(() -> {});
            final int slot = random.nextInt(TrunkLayout.SLOTS);
            final int otherSlot = random.nextBoolean() ? slot : random.nextInt(2 * TrunkLayout.SLOTS);
            final int keptLength = random.nextInt(1, 24);
            final int patchLength = random.nextInt(12);
            Stream.of(trunkFrame(0, TrunkLayout.HELLO, 0), trunkFrame(1, TrunkLayout.KEEP + slot, keptLength),
                trunkFrame(1, TrunkLayout.REPEAT + otherSlot, patchLength))
                .forEach((frame) -> trunk.onFrame(null, new UnsafeBuffer(frame), 0, frame.length));

            final boolean fits = slot == otherSlot && TrunkLayout.PATCH_OFFSET + patchLength <= keptLength;
            assertEquals(fits ? 2 : 1, read(branch).size());
            assertEquals(!fits, ErrorCode.FRAME_INVALID == branch.fault());
        }
    }

    @Test
    void shouldEndATrunkWhoseClientSendsARepeat()
    {
        offer(openTrunk(), trunkFrame(1, TrunkLayout.REPEAT, 0));
        mux.await(() -> BRANCHES == mux.closed.size());

        assertEquals(1, mux.errors.size());
    }

    /** Returns the lengths of the bodies in the trunk. */
    private List<Integer> fanOutTwoFrames()
    {
        final ClientLink trunk = openTrunk();
        final List<byte[]> frames = List.of(randomFrame(LENGTH), randomFrame(LENGTH));
        for (final Link link : mux.opened)
        {
            for (final byte[] frame : frames)
            {
                frame[16]++;
                offer(link, frame);
            }
        }
        mux.run(TRANSIT_NS);
        return read(trunk).stream().skip(1).map((frame) -> frame.capacity() - HEADER_LENGTH).toList();
    }

    private ClientLink openTrunk()
    {
        final ClientLink trunk = connectPlain();
        offer(trunk, trunkFrame(0, TrunkLayout.HELLO, 0));
        for (int id = 1; id <= BRANCHES; id++)
        {
            offer(trunk, trunkFrame(id, TrunkLayout.OPEN, 0));
        }
        mux.await(() -> BRANCHES == mux.opened.size());
        return trunk;
    }

    private ClientLink connectPlain()
    {
        final ClientLink link = mux.caller(mux.plain.connect(mux.address, Lane.REQUEST), 0).link;
        mux.await(link::isConnected);
        mux.callers.clear();
        return link;
    }

    private List<ClientLink> openBranches()
    {
        final List<ClientLink> links = Stream.generate(() -> mux.caller(1).link).limit(BRANCHES).toList();
        mux.await(() -> mux.callers.stream().allMatch(MuxFixture.Caller::isDone));
        mux.callers.clear();
        return links;
    }

    private byte[] randomFrame(final int length)
    {
        final byte[] frame = new byte[length];
        random.nextBytes(frame);
        return frame;
    }

    private byte[] trunkFrame(final int branchId, final int type, final int bodyLength)
    {
        final byte[] frame = randomFrame(HEADER_LENGTH + bodyLength);
        TrunkLayout.putHeader(new UnsafeBuffer(frame), 0, branchId, type);
        return frame;
    }

    private static boolean offer(final Link link, final byte[] frame)
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(frame);
        return link.offer(buffer, 0, frame.length, buffer, 0, 0) > 0;
    }

    private static List<ByteBuffer> read(final ClientLink link)
    {
        final List<ByteBuffer> frames = new ArrayList<>();
        link.poll((from, buffer, offset, length) ->
        {
            final byte[] frame = new byte[length];
            buffer.getBytes(offset, frame);
            frames.add(ByteBuffer.wrap(frame));
            return FrameAction.CONTINUE;
        }, Integer.MAX_VALUE);
        return frames;
    }
}
