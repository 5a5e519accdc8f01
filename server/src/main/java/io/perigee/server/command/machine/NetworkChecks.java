package io.perigee.server.command.machine;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaAction;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.terminal.Failures;
import io.perigee.settings.SettingValue;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.ChannelPreference;
import io.perigee.transport.aeron.DatagramCheck;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

import static io.perigee.client.ClientContext.NAMESERVER_TIMEOUT;

/**
 * Asks each NameServer and each broker that one of them knows.
 */
public final class NetworkChecks
{
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(2);
    /** For a replica that returns test datagrams, and so runs. A session takes up to ten round trips. */
    private static final Duration DISTANT_TIMEOUT = Duration.ofSeconds(10);

    private final PerigeeClient client;
    private final boolean areRequired;
    private final Map<String, BrokerInfo> brokers = new TreeMap<>();
    /** By name and address. */
    private final Map<String, BrokerInfo> replicas = new TreeMap<>();
    /** The same keys, for the replicas that are reached over UDP. */
    private final Map<String, List<Finding>> pathFindings = new TreeMap<>();
    private final Set<String> echoingNames = new HashSet<>();

    /**
     * Create the checks.
     *
     * @param client      that has the addresses of the NameServers.
     * @param areRequired whether the user has named them; a machine without a broker yet has none.
     */
    public NetworkChecks(final PerigeeClient client, final boolean areRequired)
    {
        this.client = client;
        this.areRequired = areRequired;
    }

    public List<Finding> run()
    {
        final List<Finding> findings = new ArrayList<>();
        client.context().nameServerAddresses().forEach((address) -> findings.add(nameServer(address)));
        replicas.forEach(this::sendDatagrams);
        brokers.values().forEach((broker) -> findings.add(broker(broker)));
        List.copyOf(replicas.values()).stream().filter((replica) -> !replica.isMaster())
            .forEach((replica) -> findings.add(follower(replica)));
        replicas.keySet().stream().map(pathFindings::get).filter(Objects::nonNull).forEach(findings::addAll);
        replicas.forEach((name, replica) -> findings.addAll(access(name, replica)));
        replicas.forEach((name, replica) -> findings.addAll(sharedStream(name, replica)));
        return findings;
    }

    /** How clients of this user reach a broker. */
    public static String wayTo(final BrokerInfo broker)
    {
        final String obstacle = AeronClientTransport.sharedMemoryObstacle(broker.address().driverDirectory());
        return null == obstacle ? "shared memory" : "UDP: " + obstacle;
    }

    private Finding nameServer(final InetSocketAddress unresolved)
    {
        final String address = unresolved.getHostString() + ":" + unresolved.getPort();
        final ClientContext context = new ClientContext().nameServers(address)
            .set(NAMESERVER_TIMEOUT, client.context().get(NAMESERVER_TIMEOUT))
            .transport(client.context().transport());
        try (PerigeeClient single = PerigeeClient.connect(context); Admin admin = single.admin())
        {
            final List<BrokerInfo> known = admin.brokers();
            known.forEach((broker) -> brokers.merge(broker.name(), broker, (one, next) -> next.isAway() ? one : next));
            admin.replicas("").forEach((replica) -> replicas.put(name(replica), replica));
            return Finding.ok("nameserver", address + " knows " +
                (1 == known.size() ? "1 broker" : known.size() + " brokers"));
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.VERSION_UNSUPPORTED == ex.code())
            {
                return Finding.failed("nameserver", ex.getMessage(), ex.code().hint());
            }
            final boolean isEmpty = ErrorCode.NO_BROKER == ex.code();
            final String text = address + (isEmpty ? " knows no broker" : " does not answer");
            final String fix = isEmpty ? "start a broker of this version with --nameserver " + address :
                "start it, or let UDP pass to its port";
            return isEmpty || !areRequired ? Finding.warning("nameserver", text, fix) :
                Finding.failed("nameserver", text, fix);
        }
    }

    private Finding broker(final BrokerInfo broker)
    {
        if (broker.isAway())
        {
            return Finding.failed("broker", broker.name() + " is away", BrokerAdmins.awayFix(broker.name()));
        }

        final String name = name(broker);
        try (Admin admin = client.admin(broker.name()).timeout(timeoutOf(broker)))
        {
            admin.listTopics();
            final String other = otherName(admin, broker);
            if (null != other)
            {
                return misdirected("broker", broker, other);
            }
            return Finding.ok("broker", name + " answers through " + usedWay(broker));
        }
        catch (final PerigeeException ex)
        {
            replicas.remove(name);
            return Finding.failed("broker", name + ": " + ex.getMessage(),
                Failures.isRefusal(ex.code()) ? ex.code().hint() :
                fixForSilence(broker.address(), echoingNames.contains(name)));
        }
    }

    static String fixForSilence(final BrokerAddress address, final boolean isEchoing)
    {
        return isEchoing ?
            "its port " + address.requestPort() + " answers; let UDP also pass to " + address.controlPort() :
            "start it, or let UDP pass to its ports " + address.requestPort() + " and " + address.controlPort() +
            "; if this host does not reach it as " + address.host() + ", start it with another --advertise";
    }

    private Duration timeoutOf(final BrokerInfo replica)
    {
        return echoingNames.contains(name(replica)) ? DISTANT_TIMEOUT : ANSWER_TIMEOUT;
    }

    private String usedWay(final BrokerInfo broker)
    {
        if (null != client.context().credentials() && !AeronClientContext.CHANNEL.isConfigured())
        {
            return "UDP with TLS";
        }
        final boolean isUdp = ChannelPreference.UDP == new AeronClientContext().get(AeronClientContext.CHANNEL);
        return isUdp ? "UDP" : wayTo(broker);
    }

    private void sendDatagrams(final String name, final BrokerInfo replica)
    {
        if (!usedWay(replica).startsWith("UDP"))
        {
            return;
        }

        try
        {
            final DatagramCheck check = DatagramCheck.run(new AeronClientContext(), replica.address());
            pathFindings.put(name,
                Stream.of(finding(name, check), segmentation(name, check)).filter(Objects::nonNull).toList());
            if (check.echoedLength() > 0)
            {
                echoingNames.add(name);
            }
        }
        catch (final IOException ex)
        {
            pathFindings.put(name, List.of(Finding.warning("mtu",
                name + ": no datagrams could be sent: " + ex.getMessage(),
                "check the name of its host, and the route there")));
        }
    }

    static Finding finding(final String name, final DatagramCheck check)
    {
        if (0 == check.echoedLength())
        {
            return Finding.warning("mtu", name + " returns no test datagrams, so the path's MTU is not known",
                "a broker with an external media driver returns none; run it with its own to test the path");
        }

        final String text = "the path to " + name + " and back carries datagrams of " + check.echoedLength() + " bytes";
        if (check.echoedLength() >= check.frameLength())
        {
            return Finding.ok("mtu", text);
        }
        return Finding.warning("mtu",
            text + " and drops those of " + check.frameLength() + ", which must travel in pieces",
            check.echoedLength() < DatagramCheck.MIN_FRAME_LENGTH ?
            "raise the MTU of the path and of the interfaces to at least 1280" :
            "correct the MTU of the interface, or set " + AeronClientContext.UDP_MTU_LENGTH + "=" +
            check.echoedLength());
    }

    /** Null unless the path or the broker limits segmentation. {@link MachineChecks} reports this host's part. */
    static Finding segmentation(final String name, final DatagramCheck check)
    {
        return switch (check.segments())
        {
            case CARRIED, NOT_TRIED -> null;
            case NO_ECHO -> Finding.warning(MachineChecks.SEGMENTATION_CHECK,
                name + " accepts no padding, so only datagrams of equal length share a system call",
                "for the highest rate, run that broker with its own media driver");
            case REFUSED_BY_PATH -> Finding.warning(MachineChecks.SEGMENTATION_CHECK,
                "the path to " + name + " needs a system call for each datagram",
                "for the highest rate, set " + AeronClientContext.UDP_MTU_LENGTH + " to a length that needs no IP " +
                "fragments; IPsec and an interface without checksum offload can also be the cause");
        };
    }

    /** Clients need it after a failover. */
    private Finding follower(final BrokerInfo replica)
    {
        try (Admin admin = client.admin(replica).timeout(timeoutOf(replica)))
        {
            admin.describeReplica();
            final String otherName = otherName(admin, replica);
            final String other = null != otherName || 0 == replica.memberId() ? otherName : otherMember(admin, replica);
            if (null != other)
            {
                return misdirected("replica", replica, other);
            }
        }
        catch (final PerigeeException ex)
        {
            if (!Failures.isRefusal(ex.code()))
            {
                replicas.remove(name(replica));
                return Finding.warning("replica", name(replica) + ": " + ex.getMessage(), ex.code().hint());
            }
            return Finding.ok("replica", name(replica) + " answers; a check of its id needs the right to monitor");
        }

        return Finding.ok("replica", name(replica) + " answers");
    }

    /** The broker that answers in the place of the expected one; null if the name is right, or not reported. */
    private static String otherName(final Admin admin, final BrokerInfo expected)
    {
        try
        {
            return admin.listSettings().stream()
                .filter((it) -> BrokerContext.NAME.name().equals(it.name()) && !expected.name().equals(it.value()))
                .map((it) -> "broker " + it.value()).findAny().orElse(null);
        }
        catch (final PerigeeException ex)
        {
            if (ErrorCode.NOT_AUTHORIZED == ex.code() || Failures.isRefusal(ex.code()))
            {
                return null;
            }
            throw ex;
        }
    }

    /** The member that answers in the place of a follower; null for none. */
    private static String otherMember(final Admin admin, final BrokerInfo expected)
    {
        final int memberId = admin.members(ReplicaAction.QUERY, 0, "").memberId();
        return expected.memberId() == memberId ? null : "member " + memberId;
    }

    private Finding misdirected(final String check, final BrokerInfo expected, final String other)
    {
        replicas.remove(name(expected));
        return Finding.failed(check, name(expected) + ": " + other + " answers in its place",
            "give it an address of its own, in " + AeronClientContext.ADDRESS_MAP + " and in forwarded ports");
    }

    private List<Finding> access(final String name, final BrokerInfo replica)
    {
        try (Admin admin = client.admin(replica).timeout(timeoutOf(replica)))
        {
            return CredentialsChecks.broker(name, admin.accessStatus());
        }
        catch (final PerigeeException ex)
        {
            // The replica may be away, and a user may lack the right to monitor.
            return Failures.isRefusal(ex.code()) && ErrorCode.ACCESS_DENIED != ex.code() ?
                List.of(Finding.failed("broker", name + ": " + ex.getMessage(), ex.code().hint())) : List.of();
        }
    }

    private List<Finding> sharedStream(final String name, final BrokerInfo replica)
    {
        final List<Finding> findings = new ArrayList<>();
        try (Admin admin = client.admin(replica).timeout(timeoutOf(replica)))
        {
            final List<SettingValue> settings = admin.listSettings();
            findings.addAll(SharedStreamChecks.receiver(name, replica.address(), settings));
            findings.addAll(SharedStreamChecks.topics(name, settings, admin));
        }
        catch (final PerigeeException ignore)
        {
            // The replica may be away, and a user may lack the right to monitor.
        }
        return findings;
    }

    private static String name(final BrokerInfo broker)
    {
        return broker.name() + " at " + broker.address().host() + ":" + broker.address().requestPort();
    }
}
