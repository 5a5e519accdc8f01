package io.perigee.transport.aeron;

import io.aeron.CommonContext;
import io.aeron.driver.DataPacketDispatcher;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.media.ReceiveChannelEndpoint;
import io.aeron.driver.media.UdpChannel;
import io.aeron.protocol.DataHeaderFlyweight;
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.thread.Uninterruptible;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.CounterFactory;
import io.perigee.transport.Lane;
import io.perigee.transport.LinkAcceptor;
import io.perigee.transport.ModuleFlags;
import io.perigee.transport.ServerTransport;
import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.Sockets;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.doorbell.FifoDoorbell;
import io.perigee.transport.aeron.doorbell.WireListener;
import io.perigee.transport.aeron.driver.AeronFailures;
import io.perigee.transport.aeron.driver.CheckedReceiveEndpoint;
import io.perigee.transport.aeron.driver.DriverAccess;
import io.perigee.transport.aeron.driver.DriverSockets;
import io.perigee.transport.aeron.driver.DriverThreads;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.Limits;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.aeron.path.PathTable;
import io.perigee.transport.tls.TlsAcceptor;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import static io.perigee.transport.aeron.AeronServerContext.ADVERTISED_HOST;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;
import static io.perigee.transport.aeron.AeronServerContext.CONTROL_PORT;
import static io.perigee.transport.aeron.AeronServerContext.MAX_LINKS;
import static io.perigee.transport.aeron.AeronServerContext.REQUEST_PORT;
import static io.perigee.transport.aeron.driver.MediaDriverContext.ACCESS;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_EXTERNAL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_PRE_TOUCHED;

/**
 * Listens for clients over Aeron, through an embedded or an external media driver.
 */
public final class AeronServerTransport implements ServerTransport
{
    /** Type of the counter of dropped datagrams, which cannot be from a client. */
    public static final int TYPE_DATAGRAMS_REFUSED = 7060;

    /** The driver frees a stream some time after its link has ended, so its limit is higher than that of links. */
    private static final int SESSIONS_FOR_LINK = 4;
    /** Each wire takes one of the files that a broker has to spare. */
    private static final int LINKS_FOR_WIRE = 8;
    private static final int MAX_WIRES = 128;

    private final AeronServerContext context;
    private final ClientStreams streams;
    private final DriverThreads driverThreads = new DriverThreads(this::hasWorkBesideSockets);
    private final FifoDoorbell doorbell = new FifoDoorbell(this::needsPolling);
    private final EmbeddedDriver driver;
    /** Null unless the driver is embedded and shared. */
    private final DriverSockets sockets;
    /** Null if clients cannot ring. */
    private final WireListener wires;
    private final AeronConnection connection;
    private final BrokerAddress address;
    private final CounterFactory counters;
    private final ArrayList<AeronLinkAcceptor> acceptors = new ArrayList<>();
    private final ArrayList<TlsAcceptor> tlsAcceptors = new ArrayList<>();
    /** Null unless it is configured. */
    private SharedStreamSink sharedStream;

    private AeronServerTransport(final AeronServerContext context)
    {
        this.context = context;
        streams = new ClientStreams(context);
        final MediaDriverContext driverContext = context.driver();
        driver = driverContext.get(IS_EXTERNAL) ? null : EmbeddedDriver.launch(
            driverContext,
            SESSIONS_FOR_LINK * context.get(MAX_LINKS) + ClientStreams.MAX_UNOPENED,
            driverErrors(context),
            this::newReceiveEndpoint,
            driverThreads);
        sockets = null == driver ? null : driver.sockets();
        final String directory = null == driver ? driverContext.get(DIRECTORY) : driver.directory();
        try
        {
            connection = new AeronConnection(
                directory,
                null != driver,
                driverContext.get(IS_PRE_TOUCHED),
                context.errorHandler(),
                context.driverLostHandler(),
                null == driver ? ConductorRunner.onThread() : ConductorRunner.of(driver)).paths(driver);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietClose(driver);
            throw AeronFailures.translate("the media driver in " + directory + " did not answer", ex);
        }

        counters = null == driver ?
            (typeId, label) -> connection.aeron().addCounter(typeId, label) :
            (typeId, label) -> driver.counters().newCounter(label, typeId);
        if (null != driver)
        {
            streams.counter(counters.newCounter(TYPE_DATAGRAMS_REFUSED, "datagrams refused"));
        }

        wires = null == driver ? null : WireListener.tryListen(
            directory, Math.min(MAX_WIRES, 1 + context.get(MAX_LINKS) / LINKS_FOR_WIRE), doorbell);

        final BootId bootId = BootId.current();
        address = new BrokerAddress(
            bootId.high(),
            bootId.low(),
            directory,
            context.get(ADVERTISED_HOST),
            context.get(REQUEST_PORT),
            context.get(CONTROL_PORT));
    }

    /**
     * Start the media driver and bind the ports.
     *
     * @param context of the transport, not concluded yet.
     * @return the transport, which must be closed.
     * @throws TransportException if a setting is not valid, a port is taken, or memory is short.
     */
    public static AeronServerTransport launch(final AeronServerContext context)
    {
        ModuleFlags.check();
        context.conclude();
        final AeronServerTransport transport = new AeronServerTransport(context);
        try
        {
            transport.holdControlPort();
            transport.openSharedStream();
            return transport;
        }
        catch (final RuntimeException ex)
        {
            transport.close();
            throw AeronFailures.translate("cannot use UDP port " + context.get(CONTROL_PORT), ex);
        }
    }

    @Override
    public LinkAcceptor listen(final Lane lane)
    {
        try
        {
            final AeronLinkAcceptor acceptor = new AeronLinkAcceptor(connection, context, streams, lane, doorbell,
                wires, null == sockets ? (eighths) -> {} : sockets::onSharedMemory);
            acceptors.add(acceptor);
            if (null == context.security())
            {
                return acceptor;
            }
            final TlsAcceptor tls = new TlsAcceptor(acceptor, context.security(), context.nanoClock(), doorbell::ring);
            tlsAcceptors.add(tls);
            return tls;
        }
        catch (final RuntimeException ex)
        {
            throw AeronFailures.translate("cannot listen on UDP port " + context.get(REQUEST_PORT), ex);
        }
    }

    @Override
    public BrokerAddress address()
    {
        return address;
    }

    @Override
    public int maxFrameLengthBytes()
    {
        return Limits.MAX_MTU_LENGTH - DataHeaderFlyweight.HEADER_LENGTH;
    }

    @Override
    public int maxLinks()
    {
        return context.get(MAX_LINKS);
    }

    @Override
    public Map<String, Thread> threads()
    {
        return driverThreads.byName();
    }

    @Override
    public SharedStreamSink sharedStream()
    {
        return sharedStream;
    }

    @Override
    public Doorbell doorbell()
    {
        return doorbell;
    }

    @Override
    public Sockets sockets()
    {
        return null == sockets ? Sockets.NONE : sockets;
    }

    /** The network to and from each host that has a link over UDP; empty with an external media driver. */
    public List<PathTable.Peer> peers()
    {
        return null == connection.paths() ? List.of() : connection.paths().peers(System.nanoTime());
    }

    @Override
    public Lull lull()
    {
        return driverThreads.lull();
    }

    /**
     * Creates counters that tools find in the media driver's directory.
     *
     * @return the factory; its counters must not be used after {@link #close()}.
     */
    public CounterFactory counters()
    {
        return counters;
    }

    /**
     * Directory of the media driver.
     *
     * @return its path.
     */
    public String driverDirectory()
    {
        return connection.directory();
    }

    /**
     * Which users of this host may share memory with the media driver.
     *
     * @return the value of the setting.
     */
    public DriverAccess driverAccess()
    {
        return context.driver().get(ACCESS);
    }

    /**
     * Whether the media driver has ended, and with it all links.
     *
     * @return true if the server should end.
     */
    public boolean isDriverLost()
    {
        return connection.isLost();
    }

    @Override
    public void close()
    {
        tlsAcceptors.forEach(TlsAcceptor::close);
        boolean isAnybodyThere = false;
        for (final AeronLinkAcceptor acceptor : acceptors)
        {
            isAnybodyThere |= acceptor.hasLinks();
            acceptor.close();
        }

        acceptors.clear();
        final boolean hasLastFrames = isAnybodyThere && null != driver;
        Uninterruptible.run(() ->
        {
            if (hasLastFrames)
            {
                EmbeddedDriver.awaitLastFrames();
            }
            CloseHelper.closeAll(context.errorHandler(), connection, wires, doorbell, driver);
        });
    }

    private boolean needsPolling()
    {
        boolean needsPolling = false;
        for (int i = 0, size = acceptors.size(); i < size; i++)
        {
            needsPolling |= acceptors.get(i).needsPolling();
        }

        return needsPolling;
    }

    private boolean hasWorkBesideSockets()
    {
        boolean hasWork = false;
        for (int i = 0, size = acceptors.size(); i < size; i++)
        {
            hasWork |= acceptors.get(i).hasWorkBesideSockets();
        }

        return hasWork;
    }

    /** Other clients of the embedded driver receive through it, too. */
    private ReceiveChannelEndpoint newReceiveEndpoint(
        final UdpChannel channel,
        final DataPacketDispatcher dispatcher,
        final AtomicCounter status,
        final MediaDriver.Context driverContext)
    {
        if (context.get(REQUEST_PORT) != channel.remoteData().getPort())
        {
            driverThreads.lull().disable(); // Their frames would not wake the driver.
            return new CheckedReceiveEndpoint(channel, dispatcher, status, driverContext);
        }

        return new RequestEndpoint(channel, dispatcher, status, driverContext, streams, doorbell);
    }

    /** An {@link Error} ends a thread of the driver, and the driver does not work without it. */
    static ErrorHandler driverErrors(final AeronServerContext context)
    {
        return (throwable) ->
        {
            context.errorHandler().onError(throwable);
            if (throwable instanceof Error)
            {
                context.driverLostHandler().run();
            }
        };
    }

    private void openSharedStream()
    {
        final SharedStreamChannel channel = context.sharedStream();
        try
        {
            sharedStream = null == channel ? null : new AeronSharedStreamSink(
                connection.aeron().addExclusivePublication(
                    channel.publication(context.sharedStreamAddress()), channel.streamId()),
                channel);
        }
        catch (final RuntimeException ex)
        {
            throw sharedStreamFailure(channel, ex);
        }
    }

    /** Aeron's own message names its channel, which an operator has never seen. */
    private static TransportException sharedStreamFailure(
        final SharedStreamChannel channel, final RuntimeException failure)
    {
        final ErrorCode code = AeronFailures.codeOf(failure);
        final String cause = switch (code)
        {
            case ADDRESS_IN_USE -> "UDP port " + channel.port() + " is in use";
            case SHARED_MEMORY_TOO_SMALL -> "it needs " + (SharedStreamChannel.LENGTH_BYTES >> 20) + " MiB of memory";
            default -> AeronFailures.firstLine(failure);
        };
        return new TransportException(
            code, "cannot open " + AeronServerContext.SHARED_STREAM + "=" + channel.name() + ": " + cause, failure);
    }

    /** A response publication without a reader keeps the port bound while there are no clients. */
    private void holdControlPort()
    {
        final String channel = Channels.serverResponses(Media.UDP, context.get(BIND_HOST), context.get(CONTROL_PORT))
            .responseCorrelationId(CommonContext.PROTOTYPE_CORRELATION_ID)
            .termLength(Limits.MIN_TERM_LENGTH)
            .build();
        connection.aeron().addExclusivePublication(
            channel, Channels.responseStreamId(Media.UDP, Lane.REQUEST, context.get(REQUEST_PORT)));
    }
}
