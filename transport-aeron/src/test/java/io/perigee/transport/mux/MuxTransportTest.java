package io.perigee.transport.mux;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedHost;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import io.perigee.transport.mux.MuxFixture.Caller;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class MuxTransportTest
{
    private final MuxFixture mux = new MuxFixture(1, NetworkSettings.calm(), true);

    @Test
    void shouldDeliverTheFramesOfEachBranchInOrderUntilTheTrunkEnds()
    {
        for (long seed = 1; seed <= 20; seed++)
        {
            final MuxFixture swarm =
                new MuxFixture(seed, NetworkSettings.swarm(new SplittableRandom(seed)).withoutSkips(), true);
            final List<Caller> callers = Stream.generate(() -> swarm.caller(400)).limit(4).toList();
            swarm.simulation.queue().schedule(seed * seed * 1_000_000, swarm.network::loseLink);

            swarm.await(() -> callers.stream().allMatch((caller) -> caller.isDone() || caller.link.isClosed()));

            assertTrue(callers.stream().allMatch((caller) -> caller.isInOrder), "seed " + seed);
            assertEquals(List.of(), swarm.errors, "seed " + seed);
        }
    }

    @Test
    void shouldCarryManyBranchesInOneLinkBesidePlainOnes()
    {
        Stream.generate(() -> mux.caller(20)).limit(100).forEach((caller) -> assertFalse(caller.link.isConnected()));
        mux.caller(mux.transport.connectForBulk(mux.address, Lane.REQUEST), 20);

        mux.await(() -> mux.callers.stream().allMatch(Caller::isDone));

        assertTrue(mux.callers.stream().allMatch((caller) -> caller.isInOrder));
        assertEquals(101, mux.opened.size());
        assertEquals(2, mux.network.linkCount());
    }

    @Test
    void shouldShowThatTheFramesOfOtherBranchesKeepArriving()
    {
        final Caller quiet = mux.caller(0);
        mux.caller(Long.MAX_VALUE);
        mux.await(quiet.link::isQueuing);

        mux.isServerPaused = true;
        mux.await(() -> !quiet.link.isQueuing());
    }

    @Test
    void shouldPushBackAStuckBranchOnly()
    {
        final Caller stuck = mux.caller(3_000);
        stuck.isReading = false;
        final Caller other = mux.caller(3_000);

        mux.await(other::isDone);
        assertEquals(TransportResult.BACK_PRESSURED, stuck.link.tryClaim(8));
        assertTrue(stuck.sent < 500, "sent " + stuck.sent);

        stuck.isReading = true;
        mux.await(stuck::isDone);
        assertTrue(stuck.isInOrder && other.isInOrder);
    }

    @Test
    void shouldLetBranchesTakeTurnsOnAFullTrunk()
    {
        final MuxFixture narrow = new MuxFixture(1, new NetworkSettings(
            1_000_000, 0, 1024, 4096, 0, 0, 1_000_000_000, 1_000_000, 0, Long.MAX_VALUE, 0, 0, 0, 0), true);
        final Caller busy = narrow.caller(Long.MAX_VALUE);
        narrow.await(() -> busy.received > 100);

        final Caller quiet = narrow.caller(10);
        narrow.await(quiet::isDone);

        assertTrue(busy.received < 200, "received " + busy.received);
    }

    @Test
    void shouldDeliverTheLastFramesOfAClosedBranchAndKeepTheOthers()
    {
        final Caller leaving = mux.caller(120);
        leaving.isReading = false;
        final Caller staying = mux.caller(0);
        mux.await(() -> 120 == leaving.sent);

        mux.opened.get(0).close();
        leaving.isReading = true;
        mux.await(leaving.link::isClosed);
        assertEquals(mux.serverFrames, leaving.received);
        assertEquals("the broker ended the connection", leaving.link.explanation());

        staying.frameCount = 5;
        mux.await(() -> 5 == staying.sent);
        staying.link.close();
        mux.await(() -> 2 == mux.closed.size());
        assertEquals(leaving.received + 5, mux.serverFrames);
    }

    @Test
    void shouldEndOnlyTheBranchWhoseHandlerFailsOrWhoseClaimStaysOpen()
    {
        final Caller poisoned = mux.caller(0);
        final Caller abandoned = mux.caller(0);
        mux.await(abandoned.link::isConnected);
        assertTrue(poisoned.link.tryClaim(Long.BYTES) > 0);
        poisoned.link.claimedBuffer().putLong(poisoned.link.claimedOffset(), MuxFixture.POISON);
        poisoned.link.commit();
        assertTrue(abandoned.link.tryClaim(Long.BYTES) > 0);
        abandoned.link.close();

        final Caller other = mux.caller(100);
        mux.await(() -> other.isDone() && poisoned.link.isClosed());

        assertEquals(1, mux.errors.size());
        assertEquals(2, mux.closed.size());
    }

    @Test
    void shouldServeOtherBranchesWhileAClaimIsOpen()
    {
        final Caller slow = mux.caller(0);
        mux.await(slow.link::isConnected);
        assertTrue(slow.link.tryLongClaim(Long.BYTES) > 0);

        final Caller other = mux.caller(100);
        mux.await(other::isDone);

        assertTrue(other.isInOrder);
    }

    @Test
    void shouldWakeTheOwnerOfABranchThatHasFrames()
    {
        final AtomicInteger wakes = new AtomicInteger();
        final Caller caller = mux.caller(mux.transport.connect(mux.address, Lane.REQUEST, wakes::incrementAndGet), 0);
        caller.isReading = false;
        mux.await(caller.link::isConnected);
        final Caller other = mux.caller(10);
        mux.await(other::isDone);
        assertEquals(1, wakes.get());

        caller.frameCount = 1;
        mux.await(caller.link::hasUnread);
        assertEquals(2, wakes.get());
    }

    @Test
    void shouldEndABranchIfThePeerDoesNotAnswerTheHello()
    {
        final MuxFixture plain = new MuxFixture(1, NetworkSettings.calm(), false);
        final Caller first = plain.caller(10);
        plain.await(first.link::isClosed);

        assertEquals(ErrorCode.FRAME_INVALID, first.link.fault());
    }

    @Test
    void shouldNotOpenBranchesInASilentTrunk()
    {
        final Caller open = mux.caller(1);
        mux.await(open::isDone);
        mux.isServerPaused = true;
        final Caller unanswered = mux.caller(1);

        mux.await(unanswered.link::isClosed);
        assertEquals("the broker did not answer at 10.0.0.1:9000", unanswered.link.explanation());
        final Caller next = mux.caller(1);
        mux.isServerPaused = false;
        open.frameCount = 2;

        mux.await(() -> next.isDone() && open.isDone());
        assertEquals(2, mux.network.linkCount());
    }

    @Test
    void shouldEndASilentTrunkThatNoBranchPolls()
    {
        mux.isTransportPolled = false;
        for (int i = 0; i < 5; i++)
        {
            final Caller caller = mux.caller(1);
            mux.await(caller::isDone);
            assertEquals(1, mux.network.linkCount());
            mux.isServerPaused = true;
            mux.run(2 * ClientTrunk.SILENCE_NS);
            caller.link.close();
            mux.run(ClientTrunk.HELLO_INTERVAL_NS);
            mux.isServerPaused = false;
        }
    }

    @Test
    void shouldKeepAnUnusedTrunkForAWhile()
    {
        final Caller caller = mux.caller(1);
        mux.await(caller::isDone);
        caller.link.close();

        mux.run(ClientTrunk.UNUSED_NS - TimeUnit.SECONDS.toNanos(1));
        assertEquals(1, mux.network.linkCount());
        mux.await(() -> 0 == mux.network.linkCount());
    }

    @Test
    void shouldEndUnusedTrunksOfUsersWhileLinksAreScarce()
    {
        mux.network.identify("10.0.0.2", new Identity(Principal.parse("perigee://prod/user/risk"), "1", 0));
        final Caller caller = mux.caller(1);
        final List<Caller> unused = Stream.generate(() -> mux.caller(mux.plain.connect(mux.address, Lane.REQUEST), 0))
            .limit(SimulatedHost.MAX_LINKS / 2).toList();

        mux.await(caller::isDone);
        mux.run(TimeUnit.SECONDS.toNanos(3));

        assertTrue(unused.stream().anyMatch((other) -> other.link.isClosed()));
        assertFalse(caller.link.isClosed());
    }

    @Test
    void shouldEndALinkThatStaysSilent()
    {
        final Caller silent = mux.caller(mux.plain.connect(mux.address, Lane.REQUEST), 0);

        mux.await(silent.link::isClosed);

        assertTrue(mux.simulation.nowNs() >= MuxAcceptor.SILENCE_NS);
        assertEquals(List.of(), mux.opened);
    }

    @Test
    void shouldEndOnlyTheTrunkThatSendsArbitraryFrames()
    {
        final Caller other = mux.caller(0);
        for (int seed = 1; seed <= 50; seed++)
        {
            final SplittableRandom random = new SplittableRandom(seed);
            final ClientLink link = rawTrunk();
            while (!link.isClosed())
            {
                final int type = 0 == random.nextInt(20) ? random.nextInt() : random.nextInt(1, 5);
                send(link, random.nextInt(4), type, random.nextInt(1, 40));
            }
            assertEquals(seed, mux.errors.size());
        }

        other.frameCount = 10;
        mux.await(other::isDone);
        assertEquals(mux.opened.size() - 1, mux.closed.size());
    }

    @Test
    void shouldEndATrunkThatExceedsTheWindowOfABranch()
    {
        final ClientLink link = rawTrunk();
        send(link, 1, TrunkLayout.OPEN, TrunkLayout.HEADER_LENGTH);
        int frames = 0;
        while (!link.isClosed() && frames < 1_000)
        {
            send(link, 1, TrunkLayout.DATA, 1024);
            frames++;
        }

        assertTrue(link.isClosed());
        assertEquals(1, mux.errors.size());
    }

    @Test
    void shouldEndATrunkThatEndsBranchesAndNeverReads()
    {
        final Caller other = mux.caller(0);
        mux.await(() -> 1 == mux.opened.size());
        final ClientLink link = rawTrunk();
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[TrunkLayout.HEADER_LENGTH]);
        for (int id = 1; id < 20 * SimulatedHost.MAX_LINKS && mux.errors.isEmpty(); id++)
        {
            TrunkLayout.putHeader(frame, 0, id, TrunkLayout.OPEN);
            link.offer(frame, 0, frame.capacity(), frame, 0, 0);
            mux.run(TimeUnit.MICROSECONDS.toNanos(50));
            mux.opened.subList(1 + mux.closed.size(), mux.opened.size()).forEach(Link::close);
        }

        assertEquals(1, mux.errors.size());
        other.frameCount = 10;
        mux.await(other::isDone);
    }

    @Test
    void shouldNotCountARefusedBranchAgainstTheNextOne()
    {
        mux.refusedLink = SimulatedHost.MAX_LINKS;
        IntStream.range(1, mux.refusedLink).forEach((i) -> mux.transport.connect(mux.address, Lane.REQUEST));
        mux.await(() -> mux.refusedLink - 1 == mux.opened.size());
        mux.isServerPaused = true;
        final Caller refused = mux.caller(0);
        final Caller next = mux.caller(1);
        mux.run(TimeUnit.MILLISECONDS.toNanos(10));
        mux.isServerPaused = false;

        mux.await(() -> refused.link.isClosed() && next.isDone());
    }

    private ClientLink rawTrunk()
    {
        final ClientLink link = mux.plain.connect(mux.address, Lane.REQUEST);
        mux.await(link::isConnected);
        send(link, 0, TrunkLayout.HELLO, TrunkLayout.HEADER_LENGTH);
        return link;
    }

    private void send(final ClientLink link, final int branchId, final int type, final int length)
    {
        final UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
        TrunkLayout.putHeader(frame, 0, branchId, type);
        link.offer(frame, 0, length, frame, 0, 0);
        mux.run(TimeUnit.MILLISECONDS.toNanos(1));
        link.poll((from, buffer, offset, echoLength) -> FrameAction.CONTINUE, 10);
    }
}
