package io.perigee.gateway;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.gateway.access.AuditHandler;
import io.perigee.gateway.access.Loopback;
import io.perigee.gateway.access.PlainSignatures;
import io.perigee.gateway.admin.MessageAdmin;
import io.perigee.gateway.admin.StoredPorts;
import io.perigee.gateway.cluster.Ports;
import io.perigee.gateway.consume.GroupStart;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.produce.LastValueQueue;
import io.perigee.gateway.standby.GatewayMode;
import io.perigee.platform.address.HostNames;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import org.agrona.ErrorHandler;

import java.io.InputStream;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * What a {@link Gateway} is launched with.
 */
public final class GatewayContext extends Settings<GatewayContext>
{
    public static final Setting<String> HOST = Setting.text(
        "perigee.gateway.host", "127.0.0.1", "Address on which the gateway listens.");
    public static final Setting<String> ADVERTISED_HOST = Setting.text(
        "perigee.gateway.advertised.host", "", "Address of the gateway in routes and message ids, if it is another.");
    public static final Setting<Integer> PORT = Setting.count(
        "perigee.gateway.port", 19876, 0, 65_535,
        "TCP port that RocketMQ clients use as their NameServer; 0 for free ports, also for the brokers.");
    public static final Setting<Integer> BROKER_PORT = Setting.count(
        "perigee.gateway.broker.port", 19911, 3, 65_535,
        "TCP port for the first broker; further brokers follow 4 apart, and each also takes the port 2 below its own.");
    public static final Setting<String> BROKERS = Setting.list(
        "perigee.gateway.brokers", "",
        "Names of brokers that get the first ports, in this order; all others keep their stored ports.");
    public static final Setting<Integer> MAX_CONNECTIONS = Setting.count(
        "perigee.gateway.max.connections", 16_384, 1, 1_000_000, "Connections of RocketMQ clients, on all ports.");
    public static final Setting<Long> MAX_BUFFERED = Setting.longSize(
        "perigee.gateway.max.buffered", "96m", "48m", "64g",
        "Memory for the requests and responses of all connections; beyond it, those that hold the most are closed.");
    public static final Setting<GatewayMode> MODE = Setting.choice(
        "perigee.gateway.mode", GatewayMode.ELECTED,
        "Whether one gateway of a broker is elected and the others stand by, or each serves its own consumer groups.");
    public static final Setting<LastValueQueue> LAST_VALUE_QUEUE = Setting.choice(
        "perigee.gateway.last.value.queue", LastValueQueue.KEY,
        "Queue of a message in a last-value topic: that of its key, or the one that the client has named.");
    public static final Setting<GroupStart> GROUP_START = Setting.choice(
        "perigee.gateway.group.start", GroupStart.FIRST,
        "Start of a new group that names no time: the first message, or its client's start, by default the end.");
    public static final Setting<String> SECRETS = Setting.optionalPath(
        "perigee.gateway.secrets", "File with a line USER = SECRET for each access key of RocketMQ clients.");
    public static final Setting<PlainSignatures> PLAIN_SIGNATURES = Setting.choice(
        "perigee.gateway.plain.signatures", PlainSignatures.LOOPBACK,
        "Clients that may sign without TLS; an eavesdropper can replay their requests.");
    public static final Setting<Loopback> LOOPBACK = Setting.choice(
        "perigee.gateway.loopback", Loopback.TRUSTED,
        "Whether clients with a loopback address count as local; choose untrusted behind a sidecar or a tunnel.");

    private ClientContext client;
    private InetAddress advertisedAddress;
    private ErrorHandler errorHandler;
    private Consumer<String> noticeHandler = (notice) -> {};
    private AuditHandler auditHandler = AuditHandler.NONE;
    private UnaryOperator<InputStream> textDecoder = UnaryOperator.identity();

    /**
     * Check all settings and fill in what was not set.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     */
    public GatewayContext conclude()
    {
        checkSettings();
        require(null != errorHandler, "errorHandler must be set");
        final InetAddress bound = resolve(HOST);
        advertisedAddress = get(ADVERTISED_HOST).isEmpty() ? bound : resolve(ADVERTISED_HOST);
        require(!advertisedAddress.isAnyLocalAddress(),
            "the gateway listens on all addresses: set " + ADVERTISED_HOST + " to the one that clients connect to");
        client = null == client ? new ClientContext() : client;
        client.set(ClientContext.MAX_FOUND_BYTES, MessageAdmin.MAX_FOUND_BYTES);
        if (null == client.clientId())
        {
            client.clientId("gateway-" + ProcessHandle.current().pid());
        }
        return this;
    }

    /**
     * The NameServers and credentials with which the gateway reaches the brokers; not concluded yet.
     */
    public GatewayContext client(final ClientContext client)
    {
        this.client = client;
        return this;
    }

    public ClientContext client()
    {
        return client;
    }

    /**
     * Receives unexpected errors, after which the gateway goes on. Required.
     */
    public GatewayContext errorHandler(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        return this;
    }

    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    /**
     * Receives events for the operator's log.
     */
    public GatewayContext noticeHandler(final Consumer<String> noticeHandler)
    {
        this.noticeHandler = noticeHandler;
        return this;
    }

    public Consumer<String> noticeHandler()
    {
        return noticeHandler;
    }

    public GatewayContext auditHandler(final AuditHandler auditHandler)
    {
        this.auditHandler = auditHandler;
        return this;
    }

    public AuditHandler auditHandler()
    {
        return auditHandler;
    }

    /**
     * Turns the bytes of the secrets file into UTF-8. By default they are taken as they are.
     */
    public GatewayContext textDecoder(final UnaryOperator<InputStream> textDecoder)
    {
        this.textDecoder = textDecoder;
        return this;
    }

    public UnaryOperator<InputStream> textDecoder()
    {
        return textDecoder;
    }

    /** @throws IllegalArgumentException if {@link #HOST} has no address. */
    public InetAddress boundAddress()
    {
        return resolve(HOST);
    }

    Ports newPorts(final Loop loop, final PerigeeClient connected)
    {
        final List<String> brokers =
            Stream.of(get(BROKERS).split("[,;\\s]+")).filter((name) -> !name.isEmpty()).toList();
        return new Ports(resolve(HOST), advertisedAddress, 0 == get(PORT) ? 0 : get(BROKER_PORT),
            new StoredPorts(loop, connected, brokers));
    }

    private InetAddress resolve(final Setting<String> host)
    {
        final InetAddress address = HostNames.SYSTEM.await(get(host));
        require(null != address, host, "an IP address or a known host name" +
            (null == address ? " (" + HostNames.SYSTEM.explain(get(host)) + ")" : ""));
        return address;
    }
}
