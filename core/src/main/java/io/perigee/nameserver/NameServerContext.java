package io.perigee.nameserver;

import io.perigee.protocol.access.SecurityMode;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;

import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;

/**
 * Settings and surroundings of a {@link NameServer}.
 */
public final class NameServerContext extends Settings<NameServerContext>
{
    public static final Setting<Long> BROKER_TIMEOUT = duration(
        "perigee.nameserver.broker.timeout", "120s", "10ms", "24h",
        "Silence after which a broker is dropped: several times perigee.registration.beat.interval.");
    public static final Setting<Integer> MAX_BROKERS = count(
        "perigee.nameserver.max.brokers", 256, 1, 1 << 20, "Brokers that can be registered.");
    public static final Setting<Integer> MAX_TOPICS = count(
        "perigee.nameserver.max.topics", 1_000_000, 1, 1 << 30,
        "Topics that can be registered, each counted once for every broker.");
    public static final Setting<Long> SCAN_INTERVAL = duration(
        "perigee.nameserver.scan.interval", "10s", "10ms", "24h", "Time between two checks for silent brokers.");

    private NameServerCounters counters = new NameServerCounters();
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private DatagramPort port;
    private RandomGenerator random;
    private ErrorHandler errorHandler;
    private Consumer<String> warningHandler = (line) -> {};
    private SecurityMode securityMode = SecurityMode.OFF;
    private Predicate<String> revocation = (serial) -> false;
    private LinkSecurity.RefusalHandler refusalHandler = (source, code, reason) -> {};

    /**
     * Validate the settings. Called by the {@link NameServer}.
     *
     * @return this, for a fluent API.
     * @throws IllegalStateException    if it was called before.
     * @throws IllegalArgumentException if a setting is not valid; the message names it.
     */
    public NameServerContext conclude()
    {
        checkSettings();
        Objects.requireNonNull(port, "port");
        random = null == random ? RandomGenerator.of("SecureRandom") : random;
        Objects.requireNonNull(errorHandler, "errorHandler");
        Objects.requireNonNull(warningHandler, "warningHandler");
        Objects.requireNonNull(nanoClock, "nanoClock");
        require(get(BROKER_TIMEOUT) >= get(SCAN_INTERVAL), BROKER_TIMEOUT,
            "at least " + BROKER_TIMEOUT.format(get(SCAN_INTERVAL)) + ", the time between two checks");

        return this;
    }

    /** The counters of the NameServer. */
    public NameServerCounters counters()
    {
        return counters;
    }

    public NameServerContext counters(final NameServerCounters nameServerCounters)
    {
        counters = nameServerCounters;
        return this;
    }

    /** The monotonic clock. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    public NameServerContext nanoClock(final NanoClock clock)
    {
        nanoClock = clock;
        return this;
    }

    /** The port that is served. */
    public DatagramPort port()
    {
        return port;
    }

    public NameServerContext port(final DatagramPort datagramPort)
    {
        port = datagramPort;
        return this;
    }

    /** Receives operating errors. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public NameServerContext errorHandler(final ErrorHandler handler)
    {
        errorHandler = handler;
        return this;
    }

    /** Source of the nonces of identity queries. */
    public RandomGenerator random()
    {
        return random;
    }

    public NameServerContext random(final RandomGenerator generator)
    {
        random = generator;
        return this;
    }

    /** Receives warnings about broker names that two processes claim. */
    public Consumer<String> warningHandler()
    {
        return warningHandler;
    }

    public NameServerContext warningHandler(final Consumer<String> handler)
    {
        warningHandler = handler;
        return this;
    }

    /** Decides whether brokers may register without TLS. */
    public SecurityMode securityMode()
    {
        return securityMode;
    }

    public NameServerContext securityMode(final SecurityMode mode)
    {
        securityMode = mode;
        return this;
    }

    /** Tests the serial numbers of registered brokers; those that are revoked leave the routes. */
    public Predicate<String> revocation()
    {
        return revocation;
    }

    public NameServerContext revocation(final Predicate<String> isRevoked)
    {
        revocation = isRevoked;
        return this;
    }

    /** Receives the frames that are refused for the identity of their sender. */
    public LinkSecurity.RefusalHandler refusalHandler()
    {
        return refusalHandler;
    }

    public NameServerContext refusalHandler(final LinkSecurity.RefusalHandler handler)
    {
        refusalHandler = handler;
        return this;
    }
}
