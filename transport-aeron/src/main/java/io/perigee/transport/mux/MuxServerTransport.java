package io.perigee.transport.mux;

import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Lull;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.Sockets;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;

import java.util.Map;

/**
 * Accepts plain links and trunks on the lanes of clients. To the broker, a branch is a link like any other.
 */
public final class MuxServerTransport implements ServerTransport
{
    private final ServerTransport transport;
    private final NanoClock clock;
    private final ErrorHandler errorHandler;

    /**
     * @param transport    which is closed with this one.
     * @param errorHandler receives the errors that end a branch or a trunk.
     */
    public MuxServerTransport(final ServerTransport transport, final NanoClock clock, final ErrorHandler errorHandler)
    {
        this.transport = transport;
        this.clock = clock;
        this.errorHandler = errorHandler;
    }

    @Override
    public LinkAcceptor listen(final Lane lane)
    {
        final LinkAcceptor acceptor = transport.listen(lane);
        return Lane.PEER == lane ? acceptor : new MuxAcceptor(acceptor, maxLinks(), clock, errorHandler);
    }

    @Override
    public BrokerAddress address()
    {
        return transport.address();
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return transport.maxFrameLengthBytes();
    }

    @Override
    public int maxLinks()
    {
        return transport.maxLinks();
    }

    @Override
    public Map<String, Thread> threads()
    {
        return transport.threads();
    }

    @Override
    public SharedStreamSink sharedStream()
    {
        return transport.sharedStream();
    }

    @Override
    public Doorbell doorbell()
    {
        return transport.doorbell();
    }

    @Override
    public Sockets sockets()
    {
        return transport.sockets();
    }

    @Override
    public Lull lull()
    {
        return transport.lull();
    }

    @Override
    public void close()
    {
        transport.close();
    }
}
