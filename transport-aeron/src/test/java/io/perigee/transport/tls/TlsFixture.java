package io.perigee.transport.tls;

import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedLink;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.AcceptorHandler;
import io.perigee.transport.Bursts;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ServerTransport;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A server that echoes frames and one client, with real TLS on a simulated network.
 */
final class TlsFixture implements AcceptorHandler, Bursts
{
    private static final int FRAME_LIMIT = 5;

    final List<Link> opened = new ArrayList<>();
    final List<Link> closed = new ArrayList<>();
    final List<ErrorCode> refusals = new ArrayList<>();
    final List<String> sent = new ArrayList<>();
    final List<String> served = new ArrayList<>();
    final List<String> echoed = new ArrayList<>();
    final RandomGenerator random;
    /** Replaces each frame on its way to a server that does not echo. */
    Function<byte[], List<byte[]>> damage;
    long bytesPerKey = 1L << 35;
    int engineCount;
    int frameCount;
    ClientLink link;
    SimulatedLink carrier;

    private final Simulation simulation;
    private final ServerTransport server;
    private final ClientTransport client;
    private final ArrayDeque<Runnable> background = new ArrayDeque<>();
    private Runnable flush = () -> {};
    private LinkAcceptor acceptor;
    private boolean isInBackground;

    TlsFixture(final long seed)
    {
        simulation = new Simulation(seed);
        random = simulation.random("frames");
        final SimulatedNetwork network = new SimulatedNetwork(simulation, NetworkSettings.calm());
        server = network.host("10.0.0.1", simulation.actor("server", this::serve)).serverTransport(9000);
        client = network.host("10.0.0.2", simulation.actor("client", this::call)).clientTransport();
        acceptor = server.listen(Lane.REQUEST);
        simulation.actor("background", this::runBackground);
    }

    void listen(final String engine, final CredentialsFile credentials, final boolean isOptional)
    {
        acceptor = new TlsAcceptor(new Path(acceptor), setup(engine, credentials, isOptional), simulation::nowNs);
    }

    TlsConnector connector(final String engine, final CredentialsFile credentials, final boolean isOptional)
    {
        return new TlsConnector(setup(engine, credentials, isOptional));
    }

    /** @param connector null for a plain link. */
    void connect(final TlsConnector connector)
    {
        carrier = (SimulatedLink)client.connect(server.address(), Lane.REQUEST);
        link = null == connector ? carrier : connector.secure(carrier, this, server.address(), Lane.REQUEST);
    }

    void echo(final int frames)
    {
        frameCount += frames;
        await(() -> echoed.size() == frameCount || link.isClosed());
        assertEquals("", link.explanation(), "seed " + simulation.seed());
        assertEquals(sent, echoed, "seed " + simulation.seed());
    }

    void await(final BooleanSupplier condition)
    {
        assertTrue(simulation.runUntil(condition, TimeUnit.SECONDS.toNanos(60)), "seed " + simulation.seed());
    }

    @Override
    public void addFlush(final Runnable newFlush)
    {
        flush = newFlush;
    }

    @Override
    public boolean tryJoin()
    {
        return random.nextInt(8) > 0;
    }

    @Override
    public void onLinkOpened(final Link newLink)
    {
        opened.add(newLink);
    }

    @Override
    public void onLinkClosed(final Link oldLink)
    {
        closed.add(oldLink);
    }

    @Override
    public FrameAction onFrame(final Link from, final DirectBuffer buffer, final int offset, final int length)
    {
        if (null == damage && (0 == random.nextInt(10) || from.offer(buffer, offset, length, buffer, 0, 0) < 0))
        {
            return FrameAction.ABORT;
        }
        served.add(0 == offset % Long.BYTES ? buffer.getStringWithoutLengthAscii(offset, length) : "unaligned");
        return null == damage && 0 == random.nextInt(10) ? FrameAction.BREAK : FrameAction.CONTINUE;
    }

    private TlsSetup setup(final String engine, final CredentialsFile file, final boolean isOptional)
    {
        final TlsEngine.Factory engines = (credentials, isServer) ->
        {
            assertTrue(isInBackground);
            engineCount++;
            return "jdk".equals(engine) ?
                new JdkEngine(credentials, isServer) : TlsLibrary.factory().create(credentials, isServer);
        };
        return new TlsSetup(new LinkSecurity(file, isOptional, (source, code, reason) -> refusals.add(code)),
            engines, background::add, () -> {}, bytesPerKey);
    }

    private int runBackground()
    {
        final int workCount = background.size();
        if (workCount > 0 && random.nextBoolean())
        {
            isInBackground = true;
            background.poll().run();
            isInBackground = false;
        }
        return workCount;
    }

    private int serve()
    {
        final int before = served.size();
        final int workCount = acceptor.poll(this, null == damage ? FRAME_LIMIT : Integer.MAX_VALUE);
        assertTrue(null != damage || served.size() - before <= FRAME_LIMIT);
        return workCount;
    }

    private int call()
    {
        int workCount = link.poll(this::onEcho, FRAME_LIMIT);
        if (0 == random.nextInt(10))
        {
            carrier.refuse(-random.nextInt(1, 4), random.nextInt(3), random.nextInt(4));
        }
        final int limit = Math.min(frameCount, null == damage ? served.size() + 20 : sent.size() + 1);
        while (sent.size() < limit && link.isConnected() && trySend())
        {
            workCount++;
        }
        flush.run();
        return workCount;
    }

    private boolean trySend()
    {
        final int length = 0 == random.nextInt(50) ? link.maxFrameLengthBytes() : random.nextInt(1, 200);
        if (link.tryClaim(length) < 0)
        {
            return false;
        }
        final String text = (sent.size() + " marker ").repeat(length).substring(0, length);
        link.claimedBuffer().putStringWithoutLengthAscii(link.claimedOffset(), text);
        if (0 == random.nextInt(20))
        {
            link.abort();
        }
        else
        {
            link.commit();
            sent.add(text);
        }
        return true;
    }

    private FrameAction onEcho(final Link from, final DirectBuffer buffer, final int offset, final int length)
    {
        if (0 == random.nextInt(10))
        {
            return FrameAction.ABORT;
        }
        echoed.add(buffer.getStringWithoutLengthAscii(offset, length));
        return FrameAction.CONTINUE;
    }

    private final class Path implements LinkAcceptor, AcceptorHandler
    {
        private final LinkAcceptor carriers;
        private AcceptorHandler tls;

        Path(final LinkAcceptor carriers)
        {
            this.carriers = carriers;
        }

        @Override
        public int poll(final AcceptorHandler handler, final int frameLimit)
        {
            tls = handler;
            return carriers.poll(null == damage ? handler : this, frameLimit);
        }

        @Override
        public FrameAction onFrame(final Link from, final DirectBuffer buffer, final int offset, final int length)
        {
            final byte[] frame = new byte[length];
            buffer.getBytes(offset, frame);
            damage.apply(frame).forEach((bytes) -> tls.onFrame(from, new UnsafeBuffer(bytes), 0, bytes.length));
            return FrameAction.CONTINUE;
        }

        @Override
        public void onLinkOpened(final Link newLink)
        {
            tls.onLinkOpened(newLink);
        }

        @Override
        public void onLinkClosed(final Link oldLink)
        {
            tls.onLinkClosed(oldLink);
        }

        @Override
        public void close()
        {
            carriers.close();
        }
    }
}
