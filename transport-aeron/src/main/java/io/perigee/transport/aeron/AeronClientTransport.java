package io.perigee.transport.aeron;

import io.perigee.platform.address.HostPort;
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.thread.Uninterruptible;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Bursts;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientProcess;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import io.perigee.transport.ModuleFlags;
import io.perigee.transport.PortProbe;
import io.perigee.transport.SharedStreamSource;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.driver.AeronFailures;
import io.perigee.transport.aeron.driver.AeronVersions;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.DriverSockets;
import io.perigee.transport.aeron.driver.DriverThreads;
import io.perigee.transport.aeron.driver.EmbeddedDriver;
import io.perigee.transport.aeron.driver.SharedStreamFlow;
import io.perigee.transport.tls.TlsConnector;
import org.agrona.CloseHelper;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

import static io.perigee.transport.aeron.AeronClientContext.CHANNEL;
import static io.perigee.transport.aeron.AeronClientContext.CONNECT_TIMEOUT;
import static io.perigee.transport.aeron.AeronClientContext.REQUEST_TERM_LENGTH;
import static io.perigee.transport.aeron.AeronClientContext.SEND_TERM_LENGTH;
import static io.perigee.transport.aeron.driver.MediaDriverContext.DIRECTORY;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_EXTERNAL;
import static io.perigee.transport.aeron.driver.MediaDriverContext.IS_PRE_TOUCHED;

/**
 * Opens links to brokers: through the broker's media driver on the same host, otherwise through an embedded driver. The
 * first {@link #connect} that needs the embedded driver launches it, which takes about 100 ms.
 * <p>
 * If this process was suspended for too long, or a broker was killed, Aeron closes its client of that driver. All links
 * through the driver are closed then, and the next {@link #connect} creates a new Aeron client.
 */
public final class AeronClientTransport implements ClientTransport
{
    static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    /** Length of a term of the delivery lane's requests, which are short. */
    private static final int PULL_TERM_LENGTH = 128 * 1024;

    private static final String UDP_WAY = "UDP: ";

    private final AeronClientContext context;
    private final AddressMap addressMap;
    private final BootId bootId = BootId.current();
    private final Map<String, AeronConnection> connectionByDirectory = new HashMap<>();
    /** Lost connections that have not closed themselves. Links may still use their buffers. */
    private final ArrayList<AeronConnection> replaced = new ArrayList<>();
    private final ArrayList<AeronClientLink> links = new ArrayList<>();
    private final ArrayList<AeronSharedStreamSource> sources = new ArrayList<>();
    private final Map<String, String> wayByBroker = new ConcurrentHashMap<>();
    /** Of all drivers that were joined: clients of the process may still have the route of an earlier one. */
    private final Set<String> usedDirectories = new HashSet<>();
    private final ClientDoorbell doorbell;
    /** Null without credentials. */
    private final TlsConnector tls;
    private EmbeddedDriver ownDriver;
    private volatile boolean hasSharedMemory;
    private boolean isClosed;

    private AeronClientTransport(final AeronClientContext context)
    {
        this.context = context;
        this.addressMap = AddressMap.parse(context.get(AeronClientContext.ADDRESS_MAP));
        this.doorbell = new ClientDoorbell(context.nanoClock());
        this.tls = null == context.security() ? null : new TlsConnector(context.security(), doorbell.doorbell()::ring);
    }

    /**
     * Create a transport without links.
     *
     * @param context of the transport, not concluded yet.
     * @return the transport, which must be closed.
     * @throws TransportException if a setting is not valid.
     */
    public static AeronClientTransport launch(final AeronClientContext context)
    {
        ModuleFlags.check();
        AeronVersions.check();
        return new AeronClientTransport(context.conclude());
    }

    /**
     * Why clients of this user connect to a broker on this host over UDP.
     *
     * @param driverDirectory of the broker's media driver.
     * @return a sentence without its full stop, or null if they use shared memory.
     */
    public static String sharedMemoryObstacle(final String driverDirectory)
    {
        return DriverDirectories.obstacle(driverDirectory, false);
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return connect(address, lane, Math.min(termLength(lane), context.get(REQUEST_TERM_LENGTH)));
    }

    @Override
    public ClientLink connectForBulk(final BrokerAddress address, final Lane lane)
    {
        return connect(address, lane, termLength(lane));
    }

    private int termLength(final Lane lane)
    {
        return Lane.REQUEST == lane ? context.get(SEND_TERM_LENGTH) : PULL_TERM_LENGTH;
    }

    private synchronized ClientLink connect(final BrokerAddress address, final Lane lane, final int termLength)
    {
        // Start the lookup now, also for shared memory: consumed messages carry the address.
        context.hostNames().lastAddress(address.host());
        links.removeIf(AeronClientLink::isClosed);
        if (isClosed)
        {
            return new AeronClientLink(ErrorCode.BROKER_UNREACHABLE, "the transport is closed");
        }
        if (hasLostSharedMemory(address))
        {
            return new AeronClientLink(
                ErrorCode.BROKER_UNREACHABLE, "its media driver in " + address.driverDirectory() + " is gone");
        }

        try
        {
            final String obstacle = ipcObstacle(address);
            final AeronClientLink link = null == obstacle ?
                newLink(Media.IPC, connection(address.driverDirectory(), false), address, lane, termLength) :
                newLink(Media.UDP, ownConnection(), address, lane, termLength);
            link.onOpen(() -> logWay(address, obstacle));
            links.add(link);
            doorbell.watch(links);
            return null == tls || link.isSharedMemory() || link.isClosed() ?
                link : tls.secure(link, null == link.pacer() ? Bursts.NONE : link.pacer(), address, lane);
        }
        catch (final RuntimeException ex)
        {
            return failedLink(ex);
        }
        catch (final LinkageError error)
        {
            return failedLink(AeronVersions.unsupported(error));
        }
    }

    @Override
    public SharedStreamSource join(final BrokerAddress address, final String channel)
    {
        return join(address, SharedStreamChannel.parse(channel));
    }

    /** @param channel null if the broker's text was not valid. */
    synchronized AeronSharedStreamSource join(final BrokerAddress address, final SharedStreamChannel channel)
    {
        final InetSocketAddress broker = null == channel ? null : addressMap.apply(address, channel.port());
        final AeronSharedStreamSource source = new AeronSharedStreamSource(
            context,
            null == channel || channel.isMulticast() ? channel :
                new SharedStreamChannel(null, broker.getPort(), channel.ttl(), channel.streamId()),
            broker,
            this::carrier);
        sources.removeIf(AeronSharedStreamSource::isFinished);
        sources.add(source);
        doorbell.watchSources(sources);
        if (isClosed)
        {
            source.close();
        }
        return source;
    }

    @Override
    public Identity identity()
    {
        return null == context.security() ? null : context.security().credentials().current().identity();
    }

    @Override
    public ClientProcess process()
    {
        return OwnProcess.INSTANCE;
    }

    @Override
    public boolean mayShareClock(final BrokerAddress address)
    {
        return bootId.high() == address.bootIdHigh() && bootId.low() == address.bootIdLow();
    }

    @Override
    public boolean mayShareMemory()
    {
        return hasSharedMemory;
    }

    @Override
    public PortProbe probe(final BrokerAddress address)
    {
        return AeronPortProbe.open(addressMap.apply(address), context.hostNames());
    }

    @Override
    public Doorbell doorbell()
    {
        return doorbell.doorbell();
    }

    @Override
    public synchronized void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            replaced.forEach(AeronConnection::prepareClose);
            connectionByDirectory.values().forEach(AeronConnection::prepareClose);
            CloseHelper.close(tls);
            links.forEach(AeronClientLink::close);
            sources.forEach(AeronSharedStreamSource::close);
            doorbell.close();
            Uninterruptible.run(this::closeDrivers);
        }
    }

    private synchronized AeronSharedStreamSource.Carrier carrier()
    {
        if (isClosed)
        {
            throw new IllegalStateException("the transport is closed");
        }

        final AeronConnection connection = ownConnection();
        return null == ownDriver ? new AeronSharedStreamSource.Carrier(connection, null, false) :
            new AeronSharedStreamSource.Carrier(
                connection, ownDriver.newPacer(context.nanoClock()), ownDriver.isReceivingUnasked());
    }

    private AeronClientLink failedLink(final RuntimeException failure)
    {
        context.errorHandler().onError(failure);
        final ErrorCode code = failure instanceof TransportException ex ? ex.code() : ErrorCode.BROKER_UNREACHABLE;
        final boolean isLocal = ErrorCode.SHARED_MEMORY_TOO_SMALL == code || ErrorCode.LIBRARY_UNSUPPORTED == code ||
            ErrorCode.DRIVER_DIRECTORY_NOT_WRITABLE == code;
        return new AeronClientLink(isLocal ? code : ErrorCode.BROKER_UNREACHABLE, AeronFailures.firstLine(failure));
    }

    private void closeDrivers()
    {
        if (null != ownDriver && !links.isEmpty())
        {
            ownDriver.sendLastFrames();
        }

        CloseHelper.closeAll(context.errorHandler(), replaced);
        CloseHelper.closeAll(context.errorHandler(), connectionByDirectory.values());
        CloseHelper.close(context.errorHandler(), ownDriver);
    }

    private AeronClientLink newLink(
        final Media media,
        final AeronConnection connection,
        final BrokerAddress address,
        final Lane lane,
        final int termLength)
    {
        final LinkChannels channels = Media.IPC == media ?
            new LinkChannels(context, media, address, "", lane, termLength) :
            new LinkChannels(context, media, addressMap.apply(address), addressMap.origin(address), lane, termLength);
        if (!connection.hasRoomFor(channels.lengthBytes()))
        {
            return new AeronClientLink(
                ErrorCode.SHARED_MEMORY_TOO_SMALL, AeronClientLink.noMemory(connection.directory()));
        }

        final AeronClientLink link = new AeronClientLink(
            connection,
            channels,
            Media.IPC == media ? doorbell.wireTo(connection) : null,
            context.errorHandler(),
            context.nanoClock(),
            context.get(CONNECT_TIMEOUT));
        hasSharedMemory |= Media.IPC == media;
        link.takeTurnsWith(links);
        if (Media.UDP == media && null != ownDriver)
        {
            link.pacer(ownDriver.newPacer(context.nanoClock()));
            if (ownDriver.isReceivingUnasked())
            {
                link.markRungByDriver();
            }
        }
        connection.register(link);
        return link;
    }

    /** Returns null if the link uses shared memory. */
    private String ipcObstacle(final BrokerAddress address)
    {
        final ChannelPreference preference = context.get(CHANNEL);
        final boolean isSameHost = mayShareClock(address);
        final String obstacle;
        if (ChannelPreference.UDP == preference)
        {
            obstacle = AeronClientContext.CHANNEL + "=udp";
        }
        else if (isSameHost)
        {
            obstacle = DriverDirectories.obstacle(address.driverDirectory(), ChannelPreference.IPC == preference);
        }
        else
        {
            obstacle = "the broker at " + address.host() + " runs on another host";
        }

        if (null != obstacle && ChannelPreference.IPC == preference)
        {
            throw new TransportException(
                ErrorCode.BROKER_UNREACHABLE, "shared memory was requested, but " + obstacle);
        }

        if (null == obstacle)
        {
            usedDirectories.add(address.driverDirectory());
        }
        return obstacle;
    }

    /**
     * Whether the broker's media driver, whose shared memory was in use, has ended together with the broker. A
     * restarted broker has the same ports and another directory, so a client that connected over UDP now would stay on
     * UDP.
     */
    private boolean hasLostSharedMemory(final BrokerAddress address)
    {
        return usedDirectories.contains(address.driverDirectory()) &&
            !DriverDirectories.isPresent(address.driverDirectory());
    }

    private void logWay(final BrokerAddress address, final String obstacle)
    {
        final String way = null == obstacle ? "shared memory in " + address.driverDirectory() : UDP_WAY + obstacle;
        final String before = wayByBroker.put(name(address), way);
        if (!way.equals(before))
        {
            final boolean isUnexpected =
                null != obstacle && mayShareClock(address) && ChannelPreference.AUTO == context.get(CHANNEL);
            final boolean isNews = isUnexpected || null != before && before.startsWith(UDP_WAY);
            LOGGER.log(isNews ? System.Logger.Level.INFO : System.Logger.Level.DEBUG,
                "the broker at " + name(address) + " is reached through " + way);
        }
    }

    private static String name(final BrokerAddress address)
    {
        return HostPort.text(address.host(), address.requestPort());
    }

    private AeronConnection connection(final String directory, final boolean isOurs)
    {
        final AeronConnection known = connectionByDirectory.get(directory);
        if (null != known && !known.isLost())
        {
            if (!known.isOutdated())
            {
                return known;
            }

            known.giveUp("the media driver was restarted");
        }

        // Closing a lost connection now would take seconds.
        replaced.removeIf((old) -> old.aeron().isClosed());
        if (null != known)
        {
            replaced.add(connectionByDirectory.remove(directory));
        }
        final ConductorRunner runner = isOurs ? ConductorRunner.of(ownDriver) : ConductorRunner.onRestingThread();
        final AeronConnection connection = Uninterruptible.call(() -> new AeronConnection(
            directory, isOurs, context.driver().get(IS_PRE_TOUCHED), context.errorHandler(), () -> {}, runner));
        connectionByDirectory.put(directory, connection);
        return connection;
    }

    private AeronConnection ownConnection()
    {
        if (context.driver().get(IS_EXTERNAL))
        {
            return connection(context.driver().get(DIRECTORY), false);
        }

        if (null != ownDriver && !ownDriver.isAlive())
        {
            final AeronConnection old = connectionByDirectory.remove(ownDriver.directory());
            if (null != old)
            {
                old.giveUp("the media driver of this process was replaced");
                replaced.add(old);
            }
            Uninterruptible.run(() -> CloseHelper.close(context.errorHandler(), ownDriver));
            ownDriver = null;
        }

        if (null == ownDriver)
        {
            launchOwnDriver();
        }

        return connection(ownDriver.directory(), true).paths(ownDriver);
    }

    /** A narrow path ends no link, so no link reports it. */
    private void onDriverError(final Throwable error)
    {
        if (error instanceof TransportException ex && ErrorCode.PATH_MTU_SMALL == ex.code())
        {
            LOGGER.log(System.Logger.Level.WARNING, ex.getMessage());
        }
        context.errorHandler().onError(error);
    }

    private void launchOwnDriver()
    {
        ownDriver = Uninterruptible.call(() -> EmbeddedDriver.launch(
            context.driver(),
            Integer.MAX_VALUE,
            this::onDriverError,
            (channel, dispatcher, status, driver) -> SharedStreamFlow.isShared(channel) ?
                new SharedStreamEndpoint(channel, dispatcher, status, driver, doorbell()) :
                new ResponseEndpoint(channel, dispatcher, status, driver, doorbell()),
            new DriverThreads()));
        final DriverSockets sockets = ownDriver.sockets();
        if (null != sockets)
        {
            doorbell.doorbell().aroundSleep(sockets::leaveForSleep, sockets::onWake);
        }
    }
}
