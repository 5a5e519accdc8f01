package io.perigee.transport.aeron;

import io.perigee.platform.address.HostNames;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.Limits;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;
import org.agrona.concurrent.status.CountersReader;

import java.net.InetAddress;

import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.powerOfTwo;
import static io.perigee.settings.Setting.size;
import static io.perigee.settings.Setting.text;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Settings of an {@link AeronServerTransport}.
 */
public final class AeronServerContext extends Settings<AeronServerContext>
{
    public static final Setting<String> BIND_HOST = text(
        "perigee.transport.bind.host", "127.0.0.1",
        "Address to listen on. Beyond loopback it needs credentials, or the security mode off.");
    public static final Setting<String> ADVERTISED_HOST = text(
        "perigee.transport.advertised.host", "",
        "Address of the broker in routes, for clients; that of the bind host if it is not set.");
    public static final Setting<Integer> ACK_TERM_LENGTH = powerOfTwo(
        "perigee.transport.ack.term.length", "1m", "128k", "1g",
        "Length of a term of the responses to a client; a client takes the memory of three.");
    public static final Setting<Integer> DELIVERY_TERM_LENGTH = powerOfTwo(
        "perigee.transport.delivery.term.length", "1m", "128k", "1g",
        "Length of a term of the messages to a client; a client takes the memory of three.");
    public static final Setting<Integer> UDP_MTU_LENGTH = size(
        "perigee.transport.udp.mtu.length", "0", "0", "65504",
        "Longest datagram, a multiple of 32; 0 for what fits the interface and the path, up to 8 KiB. " +
        "Less than 1216 counts as 1216.");
    public static final Setting<String> SHARED_STREAM = text(
        "perigee.broker.shared.stream", "", SharedStreamChannel::isSetting, SharedStreamChannel.FORM,
        "Where the shared stream is sent: a multicast group as 239.192.0.1:40123, or mdc:40123 for a copy to each " +
        "client from that port; off if it is not set.");
    public static final Setting<Integer> SHARED_STREAM_TTL = count(
        "perigee.broker.shared.stream.ttl", 1, 0, 255,
        "TTL of the shared stream's multicast: 1 for the broker's subnet, and one more for each router.");

    /** UDP port of requests. IPC needs it, too: it distinguishes servers that share a driver. */
    public static final Setting<Integer> REQUEST_PORT = internal(10_911);
    /** UDP port that clients request their responses at; 0 for the port after that of requests. */
    public static final Setting<Integer> CONTROL_PORT = internal(0);
    /** Whether peers reach the server at another address than the advertised one. */
    public static final Setting<Boolean> HAS_OTHER_ADDRESS = internal(false);
    /** Maximum number of links of a lane. Further clients get no reply, so the broker's session limit must be lower. */
    public static final Setting<Integer> MAX_LINKS = internal(1024);
    /** Longest time until a client has connected to its responses. */
    public static final Setting<Long> HANDSHAKE_TIMEOUT = internal(SECONDS.toNanos(2));

    /** Longest frame over IPC, with Aeron's header of 32 bytes. */
    public static final int IPC_MTU_LENGTH = 16 * 1024;
    /** Longest term of a client's requests; over UDP the server allocates that log. */
    static final int MAX_CLIENT_TERM_LENGTH = 16 * 1024 * 1024;

    private static final int CLIENT_LANES = 2;
    private static final int COUNTERS_OF_A_LINK = 12;
    /** The shared memory of a link, with the default lengths of terms. */
    private static final long BYTES_OF_A_LINK = 5 * 1024 * 1024;
    private static final int MAX_COUNTERS_LENGTH = 64 * 1024 * 1024;

    private MediaDriverContext driver = new MediaDriverContext();
    private LinkSecurity security;
    private LinkLengths udpLengths;
    private boolean isMtuChosen;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private ErrorHandler errorHandler = ErrorLog.PRINTING;
    private Runnable driverLostHandler = () -> {};

    /**
     * Check all settings and fill in what depends on others.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     * @throws IllegalStateException    if it was concluded before.
     */
    public AeronServerContext conclude()
    {
        checkSettings();
        require(HostNames.isHost(get(ADVERTISED_HOST)), ADVERTISED_HOST,
            "a host name or an IP address without a port: clients use the broker's own ports");
        InetAddress bound = HostNames.SYSTEM.await(get(BIND_HOST));
        if (0 == get(CONTROL_PORT))
        {
            set(CONTROL_PORT, get(REQUEST_PORT) + 1);
        }
        if (get(ADVERTISED_HOST).isEmpty())
        {
            require(!Hosts.isWildcard(bound), BIND_HOST,
                "an address that clients can reach, unless " + ADVERTISED_HOST + " names one");
            set(ADVERTISED_HOST, get(BIND_HOST));
        }
        else if (Hosts.isWildcard(bound) && !get(HAS_OTHER_ADDRESS))
        {
            // A wildcard socket answers from the address that routing chooses, and Aeron's sender drops such answers.
            // Routing always chooses the usual loopback address for its own peers. That is also where the published
            // ports of a container are, whose datagrams arrive at another address.
            final InetAddress advertised = HostNames.SYSTEM.await(get(ADVERTISED_HOST));
            bound = Hosts.isOwn(advertised) && !Hosts.isUsualLoopback(advertised) ? advertised : bound;
        }
        set(BIND_HOST, null == bound ? get(BIND_HOST) : bound.getHostAddress());
        isMtuChosen = 0 != get(UDP_MTU_LENGTH);
        udpLengths = isMtuChosen ?
            LinkLengths.exactly(get(UDP_MTU_LENGTH)) : LinkLengths.of(bound, Hosts.mtuLengthAt(bound));
        if (!isMtuChosen)
        {
            set(UDP_MTU_LENGTH, udpLengths.frameLength());
        }
        final int mtuLength = Math.max(IPC_MTU_LENGTH, get(UDP_MTU_LENGTH));
        require(Limits.isMtuLength(get(UDP_MTU_LENGTH)), UDP_MTU_LENGTH, Hosts.MTU_LENGTH_RULE);
        require(Limits.isTermLength(get(ACK_TERM_LENGTH), mtuLength), ACK_TERM_LENGTH,
            "at least eight of the longest frames");
        require(Limits.isTermLength(get(DELIVERY_TERM_LENGTH), mtuLength), DELIVERY_TERM_LENGTH,
            "at least eight of the longest frames");
        if (driver.isDefault(MediaDriverContext.COUNTERS_LENGTH))
        {
            driver.set(MediaDriverContext.COUNTERS_LENGTH, countersLength(
                DriverDirectories.totalBytes(driver.get(MediaDriverContext.DIRECTORY))));
        }
        driver.conclude();
        checkSharedStream();

        return this;
    }

    /** Null unless the broker has a shared stream. */
    SharedStreamChannel sharedStream()
    {
        return SharedStreamChannel.of(
            get(SHARED_STREAM), get(SHARED_STREAM_TTL), get(ADVERTISED_HOST), get(REQUEST_PORT));
    }

    /** The address from which the shared stream is sent. A group needs one interface, so a wildcard does not do. */
    InetAddress sharedStreamAddress()
    {
        final InetAddress bound = HostNames.SYSTEM.await(get(BIND_HOST));
        return sharedStream().isMulticast() && Hosts.isWildcard(bound) ?
            HostNames.SYSTEM.await(get(ADVERTISED_HOST)) : bound;
    }

    private void checkSharedStream()
    {
        final SharedStreamChannel channel = sharedStream();
        if (null == channel)
        {
            return;
        }

        require(!driver.get(MediaDriverContext.IS_EXTERNAL), SHARED_STREAM, "empty with an external media driver");
        require(get(REQUEST_PORT) != channel.port() && get(CONTROL_PORT) != channel.port(), SHARED_STREAM,
            "on another port than the broker's own, " + get(REQUEST_PORT) + " and " + get(CONTROL_PORT));
        final String obstacle =
            channel.isMulticast() ? SharedStreamChannel.multicastObstacle(sharedStreamAddress()) : null;
        require(null == obstacle, SHARED_STREAM + " is " + channel.name() + ", but " + obstacle +
            ": bind the broker to an interface with multicast, or use mdc:" + channel.port());
    }

    /** The lengths of the responses to a client, whose requests show what its own interface takes. */
    LinkLengths udpLengths(final int requestMtuLength)
    {
        return isMtuChosen ? udpLengths : udpLengths.atMost(requestMtuLength);
    }

    /** Counters must not run out before links or shared memory do, because only those refusals name their cause. */
    int countersLength(final long sharedMemoryBytes)
    {
        final long linkCount = Math.min(CLIENT_LANES * (long)get(MAX_LINKS), sharedMemoryBytes / BYTES_OF_A_LINK);
        return (int)Math.max(driver.get(MediaDriverContext.COUNTERS_LENGTH),
            Math.min(MAX_COUNTERS_LENGTH, linkCount * COUNTERS_OF_A_LINK * CountersReader.COUNTER_LENGTH));
    }

    /** The media driver; its settings can be changed in place. */
    public MediaDriverContext driver()
    {
        return driver;
    }

    public AeronServerContext driver(final MediaDriverContext driver)
    {
        this.driver = driver;
        return this;
    }

    /** The clock for handshake timeouts. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    public AeronServerContext nanoClock(final NanoClock nanoClock)
    {
        this.nanoClock = nanoClock;
        return this;
    }

    /** Receives every error that ends a link, and those of the driver, from several threads; prints them by default. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public AeronServerContext errorHandler(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        return this;
    }

    /** Called once, by a thread of Aeron, if the media driver is lost. No link can open after that. */
    public Runnable driverLostHandler()
    {
        return driverLostHandler;
    }

    public AeronServerContext driverLostHandler(final Runnable driverLostHandler)
    {
        this.driverLostHandler = driverLostHandler;
        return this;
    }

    /** Of UDP links; null for plain UDP. */
    public LinkSecurity security()
    {
        return security;
    }

    public AeronServerContext security(final LinkSecurity security)
    {
        this.security = security;
        return this;
    }
}
