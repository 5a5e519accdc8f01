package io.perigee.nameserver;

import io.perigee.protocol.ClusterName;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.DatagramTransport;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.text;

/**
 * Settings and surroundings of a {@link RegistrationAgent}.
 */
public final class RegistrationContext extends Settings<RegistrationContext>
{
    public static final Setting<String> CLUSTER = text(
        "perigee.broker.cluster", ClusterName.DEFAULT, ClusterName::isValid, "1 to 32 letters, digits, '-' and '_'",
        "Cluster of the broker. Brokers of several clusters can register with the same NameServers.");
    public static final Setting<Long> BEAT_INTERVAL = duration(
        "perigee.registration.beat.interval", "500ms", "10ms", "24h",
        "Time between two heartbeats of a broker to its NameServers.");

    /** Time that the broker waits for a reply before it repeats a registration. */
    public static final Setting<Long> RESEND_INTERVAL = internal(TimeUnit.MILLISECONDS.toNanos(200));

    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private DatagramTransport transport;
    private List<InetSocketAddress> nameServers;
    private RegisteredTopics topics;
    private BrokerAddress address;
    private LongSupplier term = () -> 1;
    private LongSupplier logId = () -> 0;
    private LongSupplier leaderTerm = () -> -1;
    private Lineage lineage = Lineage.NONE;
    private Runnable replacedHandler = () -> {};
    private String brokerName;
    private int brokerId;
    private long incarnation;
    private ErrorHandler errorHandler;
    private Consumer<String> warningHandler = (warning) -> {};

    /**
     * Validate the settings. Called by the {@link RegistrationAgent}.
     *
     * @return this, for a fluent API.
     * @throws IllegalStateException    if it was called before.
     * @throws IllegalArgumentException if a setting is not valid; the message names it.
     */
    public RegistrationContext conclude()
    {
        checkSettings();
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(nameServers, "nameServers");
        Objects.requireNonNull(topics, "topics");
        Objects.requireNonNull(address, "address");
        Objects.requireNonNull(brokerName, "brokerName");
        Objects.requireNonNull(errorHandler, "errorHandler");
        Objects.requireNonNull(nanoClock, "nanoClock");
        Objects.requireNonNull(term, "term");
        Objects.requireNonNull(logId, "logId");
        require(!brokerName.isEmpty() && !ReplyEncoder.isTooLong(brokerName, address),
            "a broker's name must have 1 to 127 bytes, its host and driver directory at most 255: " + brokerName +
            " at " + address);
        require(get(BEAT_INTERVAL) >= get(RESEND_INTERVAL), BEAT_INTERVAL,
            "at least " + BEAT_INTERVAL.format(get(RESEND_INTERVAL)) + ", the time to wait for a reply");

        return this;
    }

    /** The monotonic clock. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    public RegistrationContext nanoClock(final NanoClock clock)
    {
        nanoClock = clock;
        return this;
    }

    /** Opens the ports to the NameServers. */
    public DatagramTransport transport()
    {
        return transport;
    }

    public RegistrationContext transport(final DatagramTransport datagramTransport)
    {
        transport = datagramTransport;
        return this;
    }

    /** All NameServers. */
    public List<InetSocketAddress> nameServers()
    {
        return nameServers;
    }

    public RegistrationContext nameServers(final List<InetSocketAddress> addresses)
    {
        nameServers = List.copyOf(addresses);
        return this;
    }

    /** Topics of the broker. */
    public RegisteredTopics topics()
    {
        return topics;
    }

    public RegistrationContext topics(final RegisteredTopics registeredTopics)
    {
        topics = registeredTopics;
        return this;
    }

    /** Address of the broker for clients. */
    public BrokerAddress address()
    {
        return address;
    }

    public RegistrationContext address(final BrokerAddress brokerAddress)
    {
        address = brokerAddress;
        return this;
    }

    /** Term in which the broker serves clients; 0 before it serves them, when it is not registered either. */
    public LongSupplier term()
    {
        return term;
    }

    public RegistrationContext term(final LongSupplier supplier)
    {
        term = supplier;
        return this;
    }

    /** The last term in which a member of a Raft group has led, or 0; -1 for other brokers. */
    public LongSupplier leaderTerm()
    {
        return leaderTerm;
    }

    public RegistrationContext leaderTerm(final LongSupplier supplier)
    {
        leaderTerm = supplier;
        return this;
    }

    /** The identity of the broker's log. */
    public LongSupplier logId()
    {
        return logId;
    }

    public RegistrationContext logId(final LongSupplier supplier)
    {
        logId = supplier;
        return this;
    }

    public Lineage lineage()
    {
        return lineage;
    }

    public RegistrationContext lineage(final Lineage ofLog)
    {
        lineage = ofLog;
        return this;
    }

    /** Called when a NameServer has a broker whose log replaces that of this master. */
    public Runnable replacedHandler()
    {
        return replacedHandler;
    }

    public RegistrationContext replacedHandler(final Runnable handler)
    {
        replacedHandler = handler;
        return this;
    }

    /** Name of the broker. */
    public String brokerName()
    {
        return brokerName;
    }

    public RegistrationContext brokerName(final String name)
    {
        brokerName = name;
        return this;
    }

    /** Number of the broker among those with its name. */
    public int brokerId()
    {
        return brokerId;
    }

    public RegistrationContext brokerId(final int id)
    {
        brokerId = id;
        return this;
    }

    /** Distinguishes this process from others that register with the broker's name. */
    public long incarnation()
    {
        return incarnation;
    }

    public RegistrationContext incarnation(final long number)
    {
        incarnation = number;
        return this;
    }

    /** Receives a sentence when a NameServer becomes silent. */
    public Consumer<String> warningHandler()
    {
        return warningHandler;
    }

    public RegistrationContext warningHandler(final Consumer<String> handler)
    {
        warningHandler = handler;
        return this;
    }

    /** Receives the refusals of NameServers. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public RegistrationContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }
}
