package io.perigee.transport.aeron;

import io.perigee.platform.address.HostNames;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.driver.DriverAccess;
import io.perigee.transport.aeron.driver.IsolatedDriver;
import io.perigee.transport.aeron.driver.Limits;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.SystemNanoClock;

import java.nio.file.Path;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.optionalPath;
import static io.perigee.settings.Setting.powerOfTwo;
import static io.perigee.settings.Setting.size;
import static io.perigee.settings.Setting.text;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Settings of an {@link AeronClientTransport}.
 */
public final class AeronClientContext extends Settings<AeronClientContext>
{
    public static final Setting<ChannelPreference> CHANNEL = choice(
        "perigee.client.transport", ChannelPreference.AUTO,
        "How to reach a broker: auto (shared memory on its host, UDP elsewhere), ipc or udp.");
    public static final Setting<String> ADDRESS_MAP = text(
        "perigee.client.address.map", "", (value) -> null != AddressMap.parse(value), AddressMap.FORM,
        "Other addresses for brokers, such as published ports: ADVERTISED_HOST:PORT=HOST:PORT, separated by commas.");
    public static final Setting<Integer> SEND_TERM_LENGTH = powerOfTwo(
        "perigee.client.send.term.length", "1m", "128k", "16m",
        "Length of a term of the requests to a broker; a client takes the memory of three.");
    public static final Setting<Integer> UDP_MTU_LENGTH = size(
        "perigee.client.udp.mtu.length", "0", "0", "65504",
        "Longest datagram, a multiple of 32; 0 for what fits the interface and the path, up to 8 KiB. " +
        "Less than 1216 counts as 1216.");

    public static final Setting<UdpThreading> UDP_THREADING = choice(
        "perigee.client.udp.threading", UdpThreading.SHARED,
        "Threads for UDP: shared (the callers, and one in the background) or invoker (only the callers).");
    public static final Setting<String> CREDENTIALS = optionalPath(
        "perigee.client.credentials", "File from 'access issue'. With it, every UDP link to a broker uses TLS.");

    /** Upper limit of {@link #SEND_TERM_LENGTH} for a request lane that is not opened for bulk. */
    public static final Setting<Integer> REQUEST_TERM_LENGTH = internal(Integer.MAX_VALUE);
    /** Time that one attempt to connect a link may take. */
    public static final Setting<Long> CONNECT_TIMEOUT = internal(SECONDS.toNanos(3));

    private MediaDriverContext driver = new MediaDriverContext()
        .set(MediaDriverContext.ACCESS, DriverAccess.OWNER).mediaDriverContext(IsolatedDriver::newContext);
    private LinkSecurity security;
    private HostNames hostNames = HostNames.SYSTEM;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private ErrorHandler errorHandler = (throwable) -> {};

    /**
     * Check all settings.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     * @throws IllegalStateException    if it was concluded before.
     */
    public AeronClientContext conclude()
    {
        checkSettings();
        final int udpMtuLength = 0 == get(UDP_MTU_LENGTH) ? Hosts.LOOPBACK_MTU_LENGTH : get(UDP_MTU_LENGTH);
        final int mtuLength = Math.max(AeronServerContext.IPC_MTU_LENGTH, udpMtuLength);
        require(Limits.isMtuLength(udpMtuLength), UDP_MTU_LENGTH, Hosts.MTU_LENGTH_RULE);
        require(Limits.isTermLength(get(SEND_TERM_LENGTH), mtuLength), SEND_TERM_LENGTH,
            "at least eight of the longest frames");
        if (UdpThreading.INVOKER == get(UDP_THREADING))
        {
            driver.set(MediaDriverContext.IS_INVOKED, true);
        }
        driver.conclude();
        if (null == security && !get(CREDENTIALS).isEmpty())
        {
            security = new LinkSecurity(new CredentialsFile(Path.of(get(CREDENTIALS)), SystemEpochClock.INSTANCE,
                (warning) -> AeronClientTransport.LOGGER.log(System.Logger.Level.WARNING, warning)));
        }

        return this;
    }

    /** The client's own media driver, launched when UDP is first used. If it is external, it carries all UDP links. */
    public MediaDriverContext driver()
    {
        return driver;
    }

    public AeronClientContext driver(final MediaDriverContext driver)
    {
        this.driver = driver;
        return this;
    }

    /** Of UDP links; by default from {@link #CREDENTIALS}, and null for plain UDP. */
    public LinkSecurity security()
    {
        return security;
    }

    public AeronClientContext security(final LinkSecurity security)
    {
        this.security = security;
        return this;
    }

    /** The clock for connect timeouts. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    public AeronClientContext nanoClock(final NanoClock nanoClock)
    {
        this.nanoClock = nanoClock;
        return this;
    }

    /** Receives every error, from several threads. Ignores them by default, because links report their own errors. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public AeronClientContext errorHandler(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        return this;
    }

    HostNames hostNames()
    {
        return hostNames;
    }

    AeronClientContext hostNames(final HostNames hostNames)
    {
        this.hostNames = hostNames;
        return this;
    }
}
