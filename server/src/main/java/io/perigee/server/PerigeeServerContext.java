package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementSettings;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.concurrent.SystemEpochClock;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.list;
import static io.perigee.settings.Setting.optionalPath;
import static io.perigee.settings.Setting.text;

/**
 * What a {@link PerigeeServer} is launched with: its own settings and those of all its parts.
 */
public final class PerigeeServerContext extends Settings<PerigeeServerContext>
{
    public static final Setting<Integer> PORT = count(
        "perigee.nameserver.port", 9876, 0, 65_533,
        "UDP port of the NameServer; a broker in the same process takes the next two. 0 chooses free ones.");
    public static final Setting<String> NAMESERVERS = list(
        "perigee.broker.nameservers", "",
        "NameServers to register with, as HOST:PORT, separated by commas. Empty for one in the broker's process.");
    public static final Setting<Integer> BROKER_PORT = count(
        "perigee.broker.port", 10_911, 0, 65_534,
        "UDP port of a broker without a NameServer in its process; it takes the next one, too. 0 chooses free ones.");
    public static final Setting<String> HTTP_ADDRESS = text(
        "perigee.http.address", "",
        "HOST:PORT, HOST or :PORT of /metrics and /health, or off. By default 127.0.0.1, and the TCP port with the " +
        "number of the server's UDP port.");
    public static final Setting<String> CORES = text(
        "perigee.broker.cores", CoreLayout.OFF, CoreLayout::isChoice, CoreLayout.CHOICES,
        "Cores for the hot threads of the broker and its clients, which all other threads keep off: off, auto or a " +
        "list such as 2-3. Overrides perigee.cores.").orElse(PlacementSettings.CORES);
    public static final Setting<Long> WARM_UP = duration(
        "perigee.broker.warm.up", "14s", "0", "600s",
        "Longest time that 'perigee broker' runs scratch messages before it reports ready; 0 for none, as in dev.");
    public static final Setting<String> CREDENTIALS = optionalPath(
        "perigee.security.credentials", "The server's file from 'access issue'. It is reread when it changes.");
    public static final Setting<String> SECURITY_MODE = text(
        "perigee.security.mode", "", (mode) -> mode.matches("(?i)|off|optional|required"), "off, optional or required",
        "Use of TLS: off; optional, during a migration; or required, the default with credentials. Without them, a " +
        "server needs off to listen beyond loopback, or to open a secured data directory.");
    public static final Setting<String> REVOKED = list(
        "perigee.nameserver.revoked", "",
        "Serial numbers of the certificates that a NameServer refuses, separated by commas. An addition to its " +
        "--config file needs no restart.");

    private static final int PORT_COUNT = 3;
    private static final int BROKER_PORT_COUNT = 2;
    private static final String NO_HTTP = "off";
    private static final Pattern HTTP_FORM = Pattern.compile("(\\[[^]]+]|[^:]*)(?::(\\d{1,5}))?");
    private static final int MAX_PORT = 65_535;

    private final Map<String, Integer> topics = new TreeMap<>();
    private Consumer<String> noticeHandler = (notice) -> {};
    private BooleanSupplier cancellation = () -> false;
    private Runnable faultHandler = () -> {};
    private Consumer<String> warningHandler = (warning) -> {};
    private Path configFile;
    private boolean areNamesAdopted;

    public PerigeeServerContext()
    {
        super(PerigeeServerContext.class, BrokerContext.class, JournalContext.class, AeronServerContext.class,
            MediaDriverContext.class, NameServerContext.class, RegistrationContext.class);
    }

    /**
     * Check all settings, and choose ports if none is given.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     * @throws IllegalStateException    if it was called before.
     */
    public PerigeeServerContext conclude()
    {
        checkSettings();
        warnOfUnknownProperties(ErrorCode.CONFIGURATION_INVALID.label(), declared());
        useMemberAddress();
        final String host = get(AeronServerContext.BIND_HOST);
        require(ThreadingMode.INVOKER != get(BrokerContext.THREADING), BrokerContext.THREADING, "shared or dedicated");
        bindAddress();
        httpAddress(0);
        securityMode();
        if (hasNameServer())
        {
            set(PORT, 0 == get(PORT) ? FreePorts.find(host, PORT_COUNT) : get(PORT));
            set(BROKER_PORT, get(PORT) + 1);
        }
        else if (0 == get(BROKER_PORT))
        {
            set(BROKER_PORT, FreePorts.find(host, BROKER_PORT_COUNT));
        }

        return set(JournalContext.DIRECTORY, get(JournalContext.DIRECTORY).toAbsolutePath().normalize());
    }

    /** @throws IllegalArgumentException if the mode is not valid, or lacks credentials. */
    public SecurityMode securityMode()
    {
        final String given = SECURITY_MODE.parse(get(SECURITY_MODE));
        final boolean hasCredentials = !get(CREDENTIALS).isEmpty();
        final SecurityMode mode = !given.isEmpty() ? SecurityMode.valueOf(given.toUpperCase(Locale.ROOT)) :
            hasCredentials ? SecurityMode.REQUIRED : SecurityMode.OFF;
        require(hasCredentials || SecurityMode.OFF == mode, SECURITY_MODE + " is " + given +
            ", but the server has no credentials; name its file with --credentials or " + CREDENTIALS);
        return mode;
    }

    /** Whether the server has no credentials, although its operator has not chosen the mode off. */
    public boolean isOpenByDefault()
    {
        return SecurityMode.OFF == securityMode() && get(SECURITY_MODE).isEmpty();
    }

    /**
     * Replace the default name and cluster of the broker by those in its credentials. Only the first call has an
     * effect; the launch calls it, and refuses names that contradict the credentials.
     */
    public PerigeeServerContext adoptNames()
    {
        if (!areNamesAdopted && SecurityMode.OFF != securityMode())
        {
            areNamesAdopted = true;
            final Principal own = readCredentials(Principal.Kind.BROKER, warningHandler)
                .current().identity().principal();
            if (!BrokerContext.NAME.isConfigured())
            {
                replaceDefault(BrokerContext.NAME, own.name());
            }
            if (!RegistrationContext.CLUSTER.isConfigured())
            {
                replaceDefault(RegistrationContext.CLUSTER, own.cluster());
            }
        }
        return this;
    }

    CredentialsFile readCredentials(final Principal.Kind kind, final Consumer<String> warnings)
    {
        final CredentialsFile file =
            new CredentialsFile(Path.of(get(CREDENTIALS)), SystemEpochClock.INSTANCE, warnings);
        final Principal own = file.current().identity().principal();
        if (kind != own.kind())
        {
            throw new CommandException(ErrorCode.CREDENTIALS_INVALID,
                "the credentials file " + get(CREDENTIALS) + " belongs to " + own + ", not to a " + kind,
                "Create one with 'access issue " + kind + " NAME'.");
        }
        return file;
    }

    /** Address of the HTTP endpoint of a server with a UDP port; null for none. */
    public InetSocketAddress httpAddress(final int udpPort)
    {
        if (NO_HTTP.equalsIgnoreCase(get(HTTP_ADDRESS)))
        {
            return null;
        }
        final Matcher parts = HTTP_FORM.matcher(get(HTTP_ADDRESS));
        require(parts.matches() && !parts.group(1).matches("\\d+"), HTTP_ADDRESS, "HOST:PORT, HOST, :PORT or off");
        final int port = null == parts.group(2) ? udpPort : Integer.parseInt(parts.group(2));
        require(port <= MAX_PORT, HTTP_ADDRESS, "an address with a port up to " + MAX_PORT);
        final String host = parts.group(1).isEmpty() ? AeronServerContext.BIND_HOST.defaultText() : parts.group(1);

        return new InetSocketAddress(ownAddress(host, HTTP_ADDRESS), port);
    }

    /** @throws IllegalArgumentException if the bind host has no address. */
    InetAddress bindAddress()
    {
        return ownAddress(get(AeronServerContext.BIND_HOST), AeronServerContext.BIND_HOST);
    }

    /** Warn of an advertised address at which other hosts cannot reach the broker without a proxy. */
    void checkAdvertisedHost(final Consumer<String> warnings)
    {
        final String host = get(AeronServerContext.ADVERTISED_HOST);
        final InetAddress address = HostNames.literal(host);
        final String subject = AeronServerContext.ADVERTISED_HOST + " is " + host;
        if (null != address && (address.isAnyLocalAddress() || address.isMulticastAddress()))
        {
            warnings.accept(subject + ", which clients cannot connect to: name an address of this machine");
        }
        else if (null != address && !address.isLoopbackAddress() && bindAddress().isLoopbackAddress())
        {
            warnings.accept(subject + ", but the broker listens on loopback only: set --bind too");
        }
    }

    private InetAddress ownAddress(final String host, final Setting<String> setting)
    {
        final InetAddress address = HostNames.SYSTEM.await(host);
        require(null != address, setting, "an address or a name of this machine" +
            (null == address ? " (" + HostNames.SYSTEM.explain(host) + ")" : ""));
        return address;
    }

    /** Whether the server has a NameServer of its own. */
    boolean hasNameServer()
    {
        return get(NAMESERVERS).isEmpty();
    }

    /** Called when the server cannot go on, by one of its threads; {@link PerigeeServer#fault()} tells the reason. */
    public Runnable faultHandler()
    {
        return faultHandler;
    }

    public PerigeeServerContext faultHandler(final Runnable handler)
    {
        faultHandler = handler;
        return this;
    }

    /** Receives the reasons why clients may not find the broker, which are also in the server's log. Any thread. */
    public Consumer<String> warningHandler()
    {
        return warningHandler;
    }

    public PerigeeServerContext warningHandler(final Consumer<String> handler)
    {
        warningHandler = handler;
        return this;
    }

    /** Receives the progress of a slave and changes of the role, which are also in the server's log. Any thread. */
    public Consumer<String> noticeHandler()
    {
        return noticeHandler;
    }

    public PerigeeServerContext noticeHandler(final Consumer<String> handler)
    {
        noticeHandler = handler;
        return this;
    }

    /** The file in which a NameServer watches {@link #REVOKED}; null for none. */
    public Path configFile()
    {
        return configFile;
    }

    public PerigeeServerContext configFile(final Path file)
    {
        configFile = file;
        return this;
    }

    /** Set what ends a launch that waits for a master, with a CancellationException. */
    public PerigeeServerContext cancellation(final BooleanSupplier isRequested)
    {
        cancellation = isRequested;
        return this;
    }

    boolean isCancelled()
    {
        return cancellation.getAsBoolean();
    }

    /** Create a topic at the start if it does not exist. */
    public PerigeeServerContext topic(final String name, final int queueCount)
    {
        topics.put(name, queueCount);
        return this;
    }

    Map<String, Integer> topics()
    {
        return topics;
    }

    /** The list has the address of a member, unless it is set. */
    private void useMemberAddress()
    {
        final Member own = get(BrokerContext.MEMBERS).isEmpty() ?
            null : Members.parse(get(BrokerContext.MEMBERS)).find(get(BrokerContext.MEMBER_ID));
        if (null != own)
        {
            replaceDefault(BROKER_PORT, own.port());
            replaceDefault(AeronServerContext.BIND_HOST, own.host());
            replaceDefault(AeronServerContext.ADVERTISED_HOST, own.host());
            set(AeronServerContext.HAS_OTHER_ADDRESS, !own.host().equals(get(AeronServerContext.ADVERTISED_HOST)));
            bindAddress();
            require(FreePorts.isLocal(get(AeronServerContext.BIND_HOST)), "member " + own + " cannot run here: " +
                get(AeronServerContext.BIND_HOST) + " is no address of this machine; check --id and --members");
        }
    }

    private <T> void replaceDefault(final Setting<T> setting, final T value)
    {
        if (setting.defaultText().equals(setting.format(get(setting))))
        {
            set(setting, value);
        }
    }
}
