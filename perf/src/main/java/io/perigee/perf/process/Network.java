package io.perigee.perf.process;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Quantity;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.path.PathMtu;
import org.agrona.CloseHelper;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The network of one run, which is the same for Perigee and its peers. It is one of these:
 * <ul>
 * <li>The machine's loopback interface.</li>
 * <li>Ethernet: all processes share a namespace whose loopback interface has an MTU of 1,500. TCP follows that by
 * itself. Perigee and Aeron are set to the datagrams that they choose between hosts. Where the system grants no
 * namespace, only those settings remain, and the result says so.</li>
 * <li>Impaired Ethernet: each server and the load have a namespace of their own, joined by a router that delays, limits
 * and drops packets.</li>
 * </ul>
 */
public final class Network implements AutoCloseable
{
    /** The host of the only server, or of the first member of a group. */
    public static final int SERVER = 1;

    /** Nothing outside can reach the namespaces. */
    private static final List<String> TOKENS =
        List.of("-D" + BrokerContext.ADMIN_TOKEN + "=perf", "-D" + ClientContext.ADMIN_TOKEN + "=perf");
    private static final List<String> DATAGRAMS = List.of(
        "-D" + AeronServerContext.UDP_MTU_LENGTH + "=" + PathMtu.ETHERNET_LENGTH,
        "-D" + AeronClientContext.UDP_MTU_LENGTH + "=" + PathMtu.ETHERNET_LENGTH);

    private final ObjectNode description = JsonNodeFactory.instance.objectNode();
    private final boolean isImpaired;
    private final boolean isOnEthernet;
    private final int loadId;
    /** Null on the machine's own network. */
    private Namespaces namespaces;

    /** @throws RunException if an impairment is not possible. */
    public Network(final LoadSettings settings)
    {
        this(settings, Namespaces::ofOneHost);
    }

    Network(final LoadSettings settings, final Function<Path, Namespaces> oneHost)
    {
        isImpaired = settings.isImpaired();
        isOnEthernet = settings.isOnEthernet() && !isImpaired;
        loadId = Math.max(1, settings.get(LoadKey.REPLICAS)) + 1;
        description.put("name", name(settings)).put("text", text(settings));
        if (isImpaired)
        {
            impair(settings);
        }
        else if (isOnEthernet)
        {
            try
            {
                namespaces = oneHost.apply(settings.get(LoadKey.RESULT_DIRECTORY));
            }
            catch (final RunException ex)
            {
                Shutdown.check();
                doWithoutNamespace(settings, ex.getMessage().lines().reduce("", (earlier, later) -> later));
            }
        }
    }

    /** The network that some settings ask for, as a phrase. */
    public static String text(final LoadSettings settings)
    {
        if (!settings.isImpaired())
        {
            return switch (name(settings))
            {
                case "external" -> "the path to the running broker";
                case "ethernet" -> "loopback with Ethernet's MTU of 1,500";
                case "loopback" -> "loopback";
                default -> "shared memory";
            };
        }
        final List<String> parts = new ArrayList<>(List.of("Ethernet between namespaces"));
        if (settings.get(LoadKey.ROUND_TRIP_NS) > 0)
        {
            parts.add("a round trip of " + Quantity.plain(settings.get(LoadKey.ROUND_TRIP_NS) / 1e6) + " ms");
        }
        if (settings.get(LoadKey.LOSS_PERCENT) > 0)
        {
            parts.add(Quantity.plain(settings.get(LoadKey.LOSS_PERCENT)) + " % loss");
        }
        if (settings.get(LoadKey.LINK_RATE) > 0)
        {
            parts.add(Quantity.plain(settings.get(LoadKey.LINK_RATE) / 1e6) + " Mbit/s with a queue of " +
                settings.get(LoadKey.LINK_QUEUE_BYTES) / 1024 + " KiB");
        }
        return String.join(", ", parts);
    }

    /** The host after those of the servers: that of the load, or of a mirror. */
    public int loadId()
    {
        return loadId;
    }

    public String host(final int id)
    {
        return isImpaired ? namespaces.host(id) : Topology.HOST;
    }

    /** Whether this process is outside, and cannot reach the servers. */
    public boolean isSeparate()
    {
        return null != namespaces;
    }

    /** The flags of all JVMs of the run, with the way into a namespace that they share. */
    public JvmFlags common(final JvmFlags flags)
    {
        return isOnEthernet ? flags.within(prefix(SERVER), DATAGRAMS) : flags;
    }

    /** The {@link #common} flags, with the way into the namespace of one host. */
    public JvmFlags at(final int id, final JvmFlags common)
    {
        return isImpaired ? common.within(prefix(id), TOKENS) : common;
    }

    /** Words before a command that is no JVM. */
    public List<String> prefix(final int id)
    {
        return null == namespaces ? List.of() : namespaces.prefix(isImpaired ? id : SERVER);
    }

    /** Add the network that a run has had to its result, and return that. */
    public LoadResult describe(final LoadResult result)
    {
        if (isImpaired)
        {
            final PacketCounts counts = namespaces.takeCounts();
            description.put("packets", counts.offered()).put("overflowed", counts.overflowed())
                .put("lost", counts.lost());
        }
        result.steps().forEach((step) -> step.json().set("network", description));
        return result;
    }

    @Override
    public void close()
    {
        CloseHelper.close(namespaces);
    }

    private static String name(final LoadSettings settings)
    {
        if (!settings.get(LoadKey.NAMESERVER).isEmpty())
        {
            return "external";
        }
        if (settings.isImpaired() || settings.isOnEthernet())
        {
            return "ethernet";
        }
        return settings.usesSockets() ? "loopback" : "shared-memory";
    }

    private void impair(final LoadSettings settings)
    {
        try
        {
            namespaces = new Namespaces(settings.get(LoadKey.RESULT_DIRECTORY), loadId);
            namespaces.impair(new Impairment(settings.get(LoadKey.ROUND_TRIP_NS), settings.get(LoadKey.LINK_RATE),
                settings.get(LoadKey.LINK_QUEUE_BYTES), settings.get(LoadKey.LOSS_PERCENT), 0, 0, 0, 0, 0));
        }
        catch (final RunException ex)
        {
            close();
            Shutdown.check();
            throw new RunException(
                "a round trip, a loss or a link's rate needs root, iproute2 and perl: " + ex.getMessage(), ex);
        }
    }

    private void doWithoutNamespace(final LoadSettings settings, final String cause)
    {
        final String text = settings.isTcp() ?
            "loopback with its own MTU" : "loopback with Ethernet's datagrams of 1,408 bytes";
        final String warning = "No network namespace was possible (" + cause + "), so the run had " + text +
            (settings.isTcp() ? ", which favours TCP" : "") +
            "; install iproute2 and util-linux, and allow user namespaces or run as root.";
        description.put("name", settings.isTcp() ? "loopback" : "ethernet-datagrams").put("text", text)
            .put("warning", warning);
        System.err.println("warning: " + warning);
    }
}
