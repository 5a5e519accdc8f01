package io.perigee.transport.mux;

import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ServerTransport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A server that echoes frames, and callers in one process, on a simulated network.
 */
final class MuxFixture implements AcceptorHandler
{
    static final long POISON = -1;

    final Simulation simulation;
    final SimulatedNetwork network;
    final ClientTransport plain;
    final MuxClientTransport transport;
    final BrokerAddress address;
    final List<Link> opened = new ArrayList<>();
    final List<Link> closed = new ArrayList<>();
    final List<Throwable> errors = new ArrayList<>();
    final List<Caller> callers = new ArrayList<>();
    boolean isServerPaused;
    /** False where only the branches are polled. */
    boolean isTransportPolled = true;
    int serverFrames;
    /** The number of the link that the server closes at once, counted from 1. */
    int refusedLink;

    private final LinkAcceptor acceptor;
    private final RandomGenerator random;

    MuxFixture(final long seed, final NetworkSettings settings, final boolean hasTrunks)
    {
        simulation = new Simulation(seed);
        network = new SimulatedNetwork(simulation, settings);
        random = simulation.random("frames");
        final NanoClock clock = simulation::nowNs;
        final SimulatedActor server = simulation.actor("server", this::serve);
        final ServerTransport serverTransport = network.host("10.0.0.1", server).serverTransport(9000);
        final LinkAcceptor links = serverTransport.listen(Lane.REQUEST);
        acceptor = hasTrunks ? new MuxAcceptor(links, serverTransport.maxLinks(), clock, errors::add) : links;
        address = serverTransport.address();
        plain = network.host("10.0.0.2", simulation.actor("client", this::call)).clientTransport();
        transport = new MuxClientTransport(plain, clock);
    }

    Caller caller(final long frameCount)
    {
        return caller(transport.connect(address, Lane.REQUEST), frameCount);
    }

    Caller caller(final ClientLink link, final long frameCount)
    {
        final Caller caller = new Caller(link, frameCount);
        callers.add(caller);
        return caller;
    }

    void await(final BooleanSupplier condition)
    {
        assertTrue(simulation.runUntil(condition, TimeUnit.SECONDS.toNanos(60)), "seed " + simulation.seed());
    }

    void run(final long durationNs)
    {
        simulation.runUntil(() -> false, durationNs);
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        if (length >= Long.BYTES && POISON == buffer.getLong(offset))
        {
            throw new IllegalStateException("poison");
        }
        // As a broker without trunks answers a frame that is not valid.
        final int skipped = TrunkLayout.HELLO == TrunkLayout.type(buffer, offset, length) ? length - 1 : 0;
        if (link.offer(buffer, offset, length - skipped, buffer, 0, 0) < 0 && !link.isClosed() && link.isConnected())
        {
            return FrameAction.ABORT;
        }
        serverFrames++;
        return FrameAction.CONTINUE;
    }

    @Override
    public void onLinkOpened(final Link link)
    {
        opened.add(link);
        if (refusedLink == opened.size())
        {
            link.close();
        }
    }

    @Override
    public void onLinkClosed(final Link link)
    {
        closed.add(link);
    }

    private int serve()
    {
        return isServerPaused ? 0 : acceptor.poll(this, 10);
    }

    private int call()
    {
        int workCount = isTransportPolled ? transport.poll() : 0;
        for (final Caller caller : callers)
        {
            workCount += caller.call();
        }
        return workCount;
    }

    /** Sends numbered frames of any length, and checks their echoes. */
    final class Caller
    {
        final ClientLink link;
        long frameCount;
        long sent;
        long received;
        boolean isReading = true;
        boolean isInOrder = true;

        private Caller(final ClientLink link, final long frameCount)
        {
            this.link = link;
            this.frameCount = frameCount;
        }

        boolean isDone()
        {
            return received == frameCount;
        }

        private int call()
        {
            int workCount = isReading ? link.poll(this::onEcho, 10) : 0;
            while (sent < frameCount && link.isConnected() && trySend())
            {
                workCount++;
            }
            return workCount;
        }

        private boolean trySend()
        {
            final int length = random.nextInt(2 * Long.BYTES, link.maxFrameLengthBytes() + 1);
            if (link.tryClaim(length) < 0)
            {
                return false;
            }
            link.claimedBuffer().putLong(link.claimedOffset(), sent++);
            link.claimedBuffer().putLong(link.claimedOffset() + length - Long.BYTES, link.id() ^ length);
            link.commit();
            return true;
        }

        private FrameAction onEcho(final Link from, final DirectBuffer buffer, final int offset, final int length)
        {
            if (0 == random.nextInt(20))
            {
                return FrameAction.ABORT;
            }
            isInOrder &= 0 == offset % Long.BYTES && received++ == buffer.getLong(offset) &&
                (link.id() ^ length) == buffer.getLong(offset + length - Long.BYTES);
            return FrameAction.CONTINUE;
        }
    }
}
