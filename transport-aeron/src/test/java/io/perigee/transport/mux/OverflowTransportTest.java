package io.perigee.transport.mux;

import com.sun.management.ThreadMXBean;
import io.perigee.sim.NetworkSettings;
import io.perigee.transport.ClientLink;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.TransportResult;
import io.perigee.transport.mux.MuxFixture.Caller;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import static io.perigee.transport.mux.MuxClientTransport.isBranch;
import static io.perigee.transport.mux.OverflowTransport.OWN_LINKS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OverflowTransportTest
{
    private static final long TRANSIT_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[512]);
    private MuxFixture mux = new MuxFixture(1, NetworkSettings.calm(), true);
    private OverflowTransport transport = new OverflowTransport(mux.plain, mux.simulation::nowNs);

    @Test
    void shouldShareOnlyTheLinksAfterTheFirstOnes()
    {
        final List<Caller> callers = open(50);
        assertEquals(OWN_LINKS + 1, mux.network.linkCount());
        assertFalse(isBranch(transport.connect(mux.address, Lane.DELIVERY)));
        assertFalse(isBranch(transport.connectForBulk(mux.address, Lane.REQUEST)));

        callers.get(0).link.close();
        assertFalse(isBranch(connect()));
        assertTrue(isBranch(connect()));
    }

    @Test
    void shouldEndATrunkWithItsLastBranch()
    {
        open(OWN_LINKS);
        open(3).forEach((caller) -> caller.link.close());
        mux.run(TimeUnit.SECONDS.toNanos(2));

        assertEquals(OWN_LINKS, mux.network.linkCount());
        assertTrue(isBranch(open(1).get(0).link));
    }

    @Test
    void shouldDeliverInOnePollWhateverAStoppedBranchHasLeftInTheTrunk()
    {
        final ClientLink rare = openUnpolledBranches(2).get(1);
        for (int i = 0; i < 500; i++)
        {
            assertTrue(offer(serverEnd(0), 8) > 0);
        }
        offer(serverEnd(1), 8);
        mux.run(TRANSIT_NS);

        assertEquals(1, poll(rare));
    }

    @Test
    void shouldDeliverTheFramesBeforeAndAfterThePollOfAnotherBranch()
    {
        final List<ClientLink> links = openUnpolledBranches(2);
        offer(serverEnd(1), 8);
        mux.run(TRANSIT_NS);
        poll(links.get(0));
        offer(serverEnd(1), 8);
        mux.run(TRANSIT_NS);

        assertEquals(2, poll(links.get(1)));
    }

    @Test
    void shouldReadTheTrunkTwiceInALongRoundAndFirstAfterASleep()
    {
        final long[] nowNs = {0};
        final ClientTrunk trunk = new ClientTrunk(
            mux.address, Lane.REQUEST, connect(), () -> nowNs[0], TrunkPolicy.OVERFLOW);
        final List<ClientBranch> branches = Stream.generate(() -> trunk.tryOpen(() -> {})).limit(10).toList();
        final ClientBranch last = branches.get(9);
        int before = 0;
        for (int round = 0; round < 3; round++)
        {
            before = last.seenPollCount;
            for (final ClientBranch branch : branches)
            {
                nowNs[0] += TimeUnit.MICROSECONDS.toNanos(60);
                poll(branch);
            }
        }
        assertEquals(before + 2, last.seenPollCount);

        nowNs[0] += TimeUnit.MICROSECONDS.toNanos(600);
        poll(branches.get(0));
        assertEquals(before + 3, branches.get(0).seenPollCount);
    }

    @Test
    void shouldSendAFrameThatFoundTheTrunkInUseWithoutAPoll()
    {
        final List<ClientLink> links = openUnpolledBranches(2);
        final int before = mux.serverFrames;
        assertTrue(links.get(0).tryClaim(1) > 0);
        assertTrue(offer(links.get(1), 8) > 0);
        links.get(0).commit();
        mux.run(TRANSIT_NS);

        assertEquals(before + 2, mux.serverFrames);
    }

    @Test
    void shouldNotFailAWriteBeforeTheLastFramesCouldBeRead()
    {
        final List<ClientLink> links = openUnpolledBranches(2);
        for (int i = 0; i < 11; i++)
        {
            offer(serverEnd(1), 8);
        }
        serverEnd(1).close();
        mux.run(TRANSIT_NS);
        poll(links.get(0));

        assertEquals(TransportResult.BACK_PRESSURED, offer(links.get(1), 8));
        assertEquals(10, poll(links.get(1)));
        assertEquals(TransportResult.BACK_PRESSURED, offer(links.get(1), 8));
        assertEquals(1, poll(links.get(1)));
        assertEquals(TransportResult.CLOSED, offer(links.get(1), 8));
    }

    @Test
    void shouldBufferLessForEachOfManyBranches()
    {
        open(OWN_LINKS);
        open(128).get(0).isReading = false;
        int length = 0;
        while (offer(serverEnd(0), frame.capacity()) > 0)
        {
            length += frame.capacity();
            mux.run(TimeUnit.MICROSECONDS.toNanos(200));
        }

        assertEquals(64 * 1024, length, 2048);
    }

    @Test
    void shouldNotAllocateForABurstAfterAPause()
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final Backlog backlog = new Backlog(TrunkPolicy.OVERFLOW.keepsBuffers());
        passBurstsAndPause(backlog);
        final long before = threads.getCurrentThreadAllocatedBytes();
        passBurstsAndPause(backlog);

        assertEquals(before, threads.getCurrentThreadAllocatedBytes(), 4096.0);
    }

    private void passBurstsAndPause(final Backlog backlog)
    {
        for (int round = 0; round < 100; round++)
        {
            for (int i = round < 2 ? 100 : 1; i > 0; i--)
            {
                backlog.add(frame, 0, frame.capacity());
            }
            while (backlog.hasNext())
            {
                backlog.next();
            }
        }
    }

    private ClientLink connect()
    {
        return transport.connect(mux.address, Lane.REQUEST);
    }

    private List<Caller> open(final int count)
    {
        final List<Caller> callers = Stream.generate(() -> mux.caller(connect(), 1)).limit(count).toList();
        mux.await(() -> callers.stream().allMatch(Caller::isDone));
        return callers;
    }

    private List<ClientLink> openUnpolledBranches(final int count)
    {
        open(OWN_LINKS);
        final List<ClientLink> links = open(count).stream().map((caller) -> caller.link).toList();
        mux.callers.clear();
        return links;
    }

    private Link serverEnd(final int branchIndex)
    {
        return mux.opened.get(OWN_LINKS + branchIndex);
    }

    private long offer(final Link link, final int length)
    {
        return link.offer(frame, 0, length, frame, 0, 0);
    }

    private static int poll(final ClientLink link)
    {
        return link.poll((from, buffer, offset, length) -> FrameAction.CONTINUE, 10);
    }
}
