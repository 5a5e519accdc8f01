package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.NameServerAddresses;
import io.perigee.client.internal.shared.SharedDefaults;
import io.perigee.client.internal.shared.StreamSharing;
import io.perigee.platform.host.WallClock;
import io.perigee.protocol.ErrorCode;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.DatagramTransport;
import io.perigee.transport.ModuleFlags;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.mux.OverflowTransport;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.list;
import static io.perigee.settings.Setting.longSize;
import static io.perigee.settings.Setting.secret;
import static io.perigee.settings.Setting.size;
import static io.perigee.settings.Setting.text;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The settings with which a client connects. Each common setting has a method of its own; the others are set by
 * {@link #set(Setting, Object)}.
 */
public final class ClientContext extends Settings<ClientContext>
{
    public static final Setting<String> NAMESERVERS = list(
        "perigee.client.nameservers", "127.0.0.1:9876", "NameServers as HOST:PORT, separated by commas.")
        .inheriting(SharedDefaults::nameServers);
    public static final Setting<String> CLIENT_ID = text(
        "perigee.client.id", "", "Name of the client in sessions; made from the process id if it is not set.")
        .inheriting(SharedDefaults::instanceName);
    public static final Setting<Integer> MAX_IN_FLIGHT = count(
        "perigee.client.max.in.flight", 16_384, 1, 65_536, "Messages of a publisher that may wait for responses.");
    public static final Setting<Integer> MAX_MESSAGE_LENGTH = size(
        "perigee.client.max.message.length", "4m", "1k", "64m", "Longest body of a message.");
    public static final Setting<Integer> CREDIT = size(
        "perigee.client.credit", "1m", "4k", "1g", "Bytes of a queue that may be in flight to a subscriber.");
    public static final Setting<LinkSharing> LINKS = choice(
        "perigee.client.links", LinkSharing.AUTO,
        "Links of each Publisher, Subscriber and Admin: own, shared by the process, or auto (shared if /dev/shm is " +
        "smaller than 256 MiB; otherwise own, except that many subscribers over UDP share).");
    public static final Setting<GapPolicy> GAPS = choice(
        "perigee.client.gaps", GapPolicy.WAIT,
        "What a queue does at messages that are damaged, removed or lost: wait for a repair or an operator, or skip.");
    public static final Setting<Long> SESSION_TIMEOUT = duration(
        "perigee.client.session.timeout", "5s", "10ms", "1h", "Silence of the broker after which a session ends.");
    public static final Setting<Long> ORDERLY_LEASE = duration(
        "perigee.client.orderly.lease", "0", "0", "1h",
        "Least time that an orderly consumer keeps its queues when it is cut off or killed, even with quick calls.");
    public static final Setting<Long> NAMESERVER_TIMEOUT = duration(
        "perigee.client.nameserver.timeout", "1800ms", "1ms", "1h", "How long to wait for a reply of any NameServer.");
    public static final Setting<Long> ROUTE_INTERVAL = duration(
        "perigee.client.route.interval", "30s", "10ms", "24h", "Time between two queries for the brokers of a topic.");
    public static final Setting<Long> COMMIT_INTERVAL = duration(
        "perigee.client.commit.interval", "500ms", "1ms", "1h",
        "Time between two commits of a Subscriber. Classic consumers use setPersistConsumerOffsetInterval instead.");
    public static final Setting<Long> CLOSE_TIMEOUT = duration(
        "perigee.client.close.timeout", "2s", "0", "1h",
        "How long a close waits for the next answer to its sends, or for a subscriber's last commit.");
    public static final Setting<KeyBroker> KEY_BROKER = choice(
        "perigee.client.key.broker", KeyBroker.KEY,
        "Broker of a last value or of queueByKey(): key (any other is refused), or named (that of the sender). " +
        "Readers that look up last values need the same value as the senders.");
    public static final Setting<Long> SERVICE_GRACE = duration(
        "perigee.client.service.grace", "20ms", "1ms", "1h",
        "Silence of a service's active instance after which a standby with waiting inputs takes over.");
    public static final Setting<Long> SERVICE_SNAPSHOT_DISTANCE = longSize(
        "perigee.client.service.snapshot.distance", "64m", "4k", "1000g",
        "Bytes of the log after which a standby takes a snapshot of its service; twice that without a standby.");
    public static final Setting<Long> SERVICE_SNAPSHOT_INTERVAL = duration(
        "perigee.client.service.snapshot.interval", "10m", "1s", "1000h",
        "Time after which a standby takes a snapshot of its service; twice that without a standby.");
    public static final Setting<String> ADMIN_TOKEN = secret(
        "perigee.client.admin.token",
        "The broker's perigee.broker.admin.token, to change topics, groups and brokers from another host.");

    /** Time that a pull waits at the broker for messages. */
    @Internal
    public static final Setting<Long> LONG_POLL = internal(SECONDS.toNanos(15));
    /** Most bytes of a log stream that are kept for the subscribers that share it, a power of two. */
    @Internal
    public static final Setting<Integer> STREAM_RING_LENGTH =
        internal((int)Math.min(16 * 1024 * 1024, Long.highestOneBit(Runtime.getRuntime().maxMemory() / 16)));
    /** The time without traffic after which the client sends a keep-alive. */
    @Internal
    public static final Setting<Long> KEEP_ALIVE_INTERVAL = internal(MILLISECONDS.toNanos(300));
    /** Time that one attempt to open a session may take. */
    @Internal
    public static final Setting<Long> CONNECT_TIMEOUT = internal(SECONDS.toNanos(4));
    /** Time to wait for one NameServer before the next is asked. */
    @Internal
    public static final Setting<Long> NAMESERVER_RESEND = internal(MILLISECONDS.toNanos(200));
    /** Pause before the second attempt to connect; it doubles with each further one. */
    @Internal
    public static final Setting<Long> RECONNECT_MIN = internal(MILLISECONDS.toNanos(100));
    /** Longest pause between two attempts to connect. */
    @Internal
    public static final Setting<Long> RECONNECT_MAX = internal(SECONDS.toNanos(2));
    /** A message search of an {@link Admin} stops early once the messages that it has read total this many bytes. */
    @Internal
    public static final Setting<Long> MAX_FOUND_BYTES = internal(Long.MAX_VALUE);
    /**
     * Whether the client logs its errors and slow calls. Components that wrap the client and report these problems
     * themselves, such as the RocketMQ-style producers and consumers, set it to false.
     */
    @Internal
    public static final Setting<Boolean> LOGS_FAULTS = internal(true);
    /** The namespace of the topics and groups of a producer or consumer; empty for none. */
    @Internal
    public static final Setting<String> NAMESPACE = internal("");

    /**
     * The name of the default random generator. It is thread-safe, and random enough for ids that must differ between
     * all clients.
     */
    private static final String ID_RANDOM = "SecureRandom";
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    private ClientMonitor monitor = new ClientMonitor();
    private StreamSharing streamSharing;
    private List<InetSocketAddress> nameServerAddresses;
    private ClientTransport transport;
    private boolean ownsTransport;
    private Supplier<ClientTransport> transportLauncher = this::launchAeron;
    private BiFunction<AeronClientContext, LinkSharing, ClientTransport> aeronLauncher =
        (aeron, sharing) -> AeronClientTransport.launch(aeron);
    private AeronClientContext aeronContext;
    private Path credentials;
    private DatagramTransport datagrams;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private EpochClock epochClock = WallClock.INSTANCE;
    private RandomGenerator random;
    private Supplier<IdleStrategy> idleStrategy = () -> new BackoffIdleStrategy(100, 10, 1_000, 1_000_000);

    /**
     * Create a context whose settings come from the system properties, or else have their defaults.
     *
     * @throws PerigeeException if the JVM was started without the module flag that the client's buffers need.
     */
    public ClientContext()
    {
        try
        {
            ModuleFlags.check();
        }
        catch (final TransportException ex)
        {
            throw new PerigeeException(ex.code(), ex.getMessage(), ex);
        }
    }

    /**
     * Check all settings and fill in what was not set.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     */
    public ClientContext conclude()
    {
        checkSettings();
        warnOfUnknownProperties(ErrorCode.CONFIGURATION_INVALID.label(),
            declaredBy(ClientContext.class, AeronClientContext.class, MediaDriverContext.class),
            SharedDefaults.INSTANCE_NAME_PROPERTY, SharedDefaults.OFFSETS_DIRECTORY_PROPERTY);
        require(2 * get(KEEP_ALIVE_INTERVAL) <= get(SESSION_TIMEOUT), SESSION_TIMEOUT,
            "at least " + SESSION_TIMEOUT.format(2 * get(KEEP_ALIVE_INTERVAL)) + ", two keep-alives");
        require(null == credentials || null == transport,
            "credentials and a transport are both set: give the credentials to the context of that transport");
        nameServerAddresses = NameServerAddresses.parse(get(NAMESERVERS));
        if (get(CLIENT_ID).isEmpty())
        {
            set(CLIENT_ID, "client-" + ProcessHandle.current().pid());
        }
        final int clientIdLength = get(CLIENT_ID).getBytes(StandardCharsets.UTF_8).length;
        require(clientIdLength <= MAX_CLIENT_ID_LENGTH, CLIENT_ID, "1 to " + MAX_CLIENT_ID_LENGTH + " bytes");

        random = null == random ? RandomGenerator.of(ID_RANDOM) : random;
        datagrams = null == datagrams ? new UdpDatagramTransport() : datagrams;
        if (null == transport)
        {
            transport = transportLauncher.get();
            ownsTransport = true;
        }
        streamSharing = StreamSharing.of(transport);

        return this;
    }

    private ClientTransport launchAeron()
    {
        final AeronClientContext aeron = null == aeronContext ? new AeronClientContext() : aeronContext;
        if (null != credentials)
        {
            aeron.set(AeronClientContext.CREDENTIALS, credentials.toAbsolutePath().toString());
        }
        // Connections that are shared between clients use the Aeron settings of the first client in the process, and
        // would ignore this client's. So if this client has its own Aeron settings and the sharing mode is AUTO, it
        // gets its own connections.
        final ClientTransport launched = aeronLauncher.apply(
            aeron, LinkSharing.AUTO == get(LINKS) && null != aeronContext ? LinkSharing.OWN : get(LINKS));
        return LinkSharing.AUTO == get(LINKS) && launched instanceof AeronClientTransport ?
            new OverflowTransport(launched, aeron.nanoClock()) : launched;
    }

    void release()
    {
        if (ownsTransport)
        {
            transport.close();
        }
    }

    /**
     * The watchdog of this client. It detects calls into the client that hang, and on close it delays releasing the
     * transport until no thread is inside such a call.
     */
    @Internal
    public ClientMonitor monitor()
    {
        return monitor;
    }

    /** The scope in which the subscribers of this client share log streams. */
    @Internal
    public StreamSharing streamSharing()
    {
        return streamSharing;
    }

    ClientContext monitor(final ClientMonitor ofOwner)
    {
        monitor = ofOwner;
        return this;
    }

    /** The resolved addresses of the NameServers; available after {@code conclude()}. */
    public List<InetSocketAddress> nameServerAddresses()
    {
        return nameServerAddresses;
    }

    /**
     * Set the NameServers, as HOST:PORT entries separated by ';' or ','. If they are set nowhere, the environment
     * variable NAMESRV_ADDR applies.
     */
    public ClientContext nameServers(final String nameServers)
    {
        return set(NAMESERVERS, nameServers);
    }

    /** The list of NameServers, in the text form in which it was set. */
    public String nameServers()
    {
        return get(NAMESERVERS);
    }

    /**
     * Set the name by which brokers know this client, of at most 255 bytes. By default it is made from the process id.
     */
    public ClientContext clientId(final String clientId)
    {
        return set(CLIENT_ID, clientId);
    }

    /** The name by which brokers know this client; null until it is set or {@code conclude()} has made a default. */
    public String clientId()
    {
        return get(CLIENT_ID).isEmpty() ? null : get(CLIENT_ID);
    }

    /**
     * Set the credentials file that the command {@code perigee access issue} has written. With it, every UDP connection
     * to a broker uses TLS. The file is reread for each new connection. A client that connects through shared memory
     * has all rights, whatever its credentials.
     *
     * @param credentials null for the setting {@code perigee.client.credentials}.
     */
    public ClientContext credentials(final Path credentials)
    {
        this.credentials = credentials;
        return this;
    }

    /** The credentials file that was set by {@link #credentials(Path)}; null if that was not called. */
    public Path credentials()
    {
        return credentials;
    }

    /** Set how many messages of a publisher may wait for responses, 1 to 65,536; a broker may grant fewer. */
    public ClientContext maxInFlight(final int maxInFlight)
    {
        return set(MAX_IN_FLIGHT, maxInFlight);
    }

    /** The number of messages of a publisher that may wait for responses. */
    public int maxInFlight()
    {
        return get(MAX_IN_FLIGHT);
    }

    /**
     * Set the largest length of a message body, from 1 KiB to 64 MiB. Keys and properties do not count against it. A
     * broker may allow less.
     */
    public ClientContext maxMessageLengthBytes(final int maxMessageLengthBytes)
    {
        return set(MAX_MESSAGE_LENGTH, maxMessageLengthBytes);
    }

    /** Longest body of a message. */
    public int maxMessageLengthBytes()
    {
        return get(MAX_MESSAGE_LENGTH);
    }

    /** Set how many bytes of one queue may be in flight to a subscriber, from 4 KiB to 1 GiB. */
    public ClientContext creditBytes(final int creditBytes)
    {
        return set(CREDIT, creditBytes);
    }

    /** The number of bytes of one queue that may be in flight to a subscriber. */
    public int creditBytes()
    {
        return get(CREDIT);
    }

    /** The time without traffic after which the client sends a keep-alive, in nanoseconds. */
    public long keepAliveIntervalNs()
    {
        return get(KEEP_ALIVE_INTERVAL);
    }

    /** The time without any frame from the broker after which a session ends, in nanoseconds. */
    public long sessionTimeoutNs()
    {
        return get(SESSION_TIMEOUT);
    }

    /** Time that one attempt to open a session may take. */
    public long connectTimeoutNs()
    {
        return get(CONNECT_TIMEOUT);
    }

    /** Time to wait for a reply of any NameServer. */
    public long nameServerTimeoutNs()
    {
        return get(NAMESERVER_TIMEOUT);
    }

    /** Time to wait for one NameServer before the next is asked. */
    public long nameServerResendNs()
    {
        return get(NAMESERVER_RESEND);
    }

    /** Time that a close waits for the next answer to its sends, or for a subscriber's last commit. */
    public long closeTimeoutNs()
    {
        return get(CLOSE_TIMEOUT);
    }

    /** Set the transport that connects to brokers, which the caller must close; Aeron if it is not set. */
    public ClientContext transport(final ClientTransport transport)
    {
        this.transport = transport;
        return this;
    }

    /** The transport that connects to brokers; available after {@code conclude()}. */
    public ClientTransport transport()
    {
        return transport;
    }

    /**
     * Set the supplier that launches the transport, instead of Aeron, if no transport is set. The client closes the
     * launched transport.
     */
    @Internal
    public ClientContext transportLauncher(final Supplier<ClientTransport> transportLauncher)
    {
        this.transportLauncher = transportLauncher;
        return this;
    }

    /**
     * Set the function that provides this client's Aeron transport. The function either launches a new transport, or
     * returns access to one that the clients of this process share.
     */
    @Internal
    public ClientContext aeronLauncher(final BiFunction<AeronClientContext, LinkSharing, ClientTransport> launcher)
    {
        this.aeronLauncher = launcher;
        return this;
    }

    /** Settings of the Aeron transport that is launched if no transport is set. */
    public ClientContext aeronContext(final AeronClientContext aeronContext)
    {
        this.aeronContext = aeronContext;
        return this;
    }

    /** Set the network that carries datagrams to NameServers; UDP if it is not set. */
    public ClientContext datagrams(final DatagramTransport datagrams)
    {
        this.datagrams = datagrams;
        return this;
    }

    /** The network that carries datagrams to NameServers; available after {@code conclude()}. */
    public DatagramTransport datagrams()
    {
        return datagrams;
    }

    /** Set the monotonic clock with which the client measures timeouts and intervals, in nanoseconds. */
    public ClientContext nanoClock(final NanoClock nanoClock)
    {
        this.nanoClock = nanoClock;
        return this;
    }

    /** The monotonic clock with which the client measures timeouts and intervals, in nanoseconds. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    /** Set the wall clock for timestamps, such as the born time of a message, in milliseconds since the epoch. */
    public ClientContext epochClock(final EpochClock epochClock)
    {
        this.epochClock = epochClock;
        return this;
    }

    /** The wall clock for timestamps, such as the born time of a message, in milliseconds since the epoch. */
    public EpochClock epochClock()
    {
        return epochClock;
    }

    /** The same clock in microseconds. Its times are whole milliseconds unless it is an {@link EpochMicroClock} too. */
    public EpochMicroClock epochMicroClock()
    {
        return WallClock.inMicroseconds(epochClock);
    }

    /**
     * Set the source of random numbers for ids and for the jitter of reconnects. Every thread that opens or polls an
     * object of this client uses it.
     */
    public ClientContext random(final RandomGenerator random)
    {
        this.random = random;
        return this;
    }

    /** The source of random numbers for ids and for the jitter of reconnects. */
    public RandomGenerator random()
    {
        return random;
    }

    /** Set the supplier of the idle strategies with which blocking methods pause between their polls. */
    public ClientContext idleStrategy(final Supplier<IdleStrategy> idleStrategy)
    {
        this.idleStrategy = idleStrategy;
        return this;
    }

    /** The supplier of the idle strategies with which blocking methods pause between their polls. */
    public Supplier<IdleStrategy> idleStrategy()
    {
        return idleStrategy;
    }
}
