package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.perf.process.Impairment;
import io.perigee.perf.process.Namespaces;
import io.perigee.perf.process.PacketCounts;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import static io.perigee.perf.process.Namespaces.ROUTER;

/**
 * A network namespace for each member, and one for a router that holds all nftables rules. The host gets only a link
 * to the router and a route over it. Everything disappears when this process ends.
 */
final class GroupNetwork implements AutoCloseable
{
    /** Stands for the clients and the NameServer in the place of a member id. */
    static final int CLIENTS = 100;

    private static final Pattern COUNTER = Pattern.compile("packets (\\d+) bytes \\d+ (drop|dup)");
    /** Eight columns for received packets come before the sent bytes and packets. */
    private static final Pattern SENT = Pattern.compile("perigee\\d+:(?: *\\d+\\b){8} +(\\d+) +(\\d+)");
    private static final int HEADERS_LENGTH = 14 + 20 + 8;

    private Namespaces namespaces;

    /** @param impairment between any two of them; with {@link Impairment#NONE} the kernel alone passes the packets. */
    GroupNetwork(final Path directory, final int nodes, final Impairment impairment)
    {
        try
        {
            namespaces = new Namespaces(directory, nodes);
            filter(List.of());
            namespaces.join(CLIENTS);
            if (!Impairment.NONE.equals(impairment))
            {
                namespaces.impair(impairment);
            }
        }
        catch (final RunException ex)
        {
            close();
            Shutdown.check();
            throw new SkippedException("root, network namespaces, iproute2 and nftables (" + ex.getMessage() + ")");
        }
    }

    @Override
    public void close()
    {
        CloseHelper.close(namespaces);
    }

    String host(final int id)
    {
        return namespaces.host(id);
    }

    /** Words before a command that is to run in a namespace. */
    List<String> prefix(final int id)
    {
        return namespaces.prefix(id);
    }

    /** The bytes that a member has sent in datagrams, without the headers of Ethernet, IP and UDP. */
    long sentBytes(final int id)
    {
        final Matcher device = SENT.matcher(namespaces.run(id, "cat", "/proc/net/dev"));
        if (!device.find())
        {
            throw new RunException("member " + id + " has no link to the router");
        }
        return Long.parseLong(device.group(1)) - HEADERS_LENGTH * Long.parseLong(device.group(2));
    }

    /** Replace the impairment of all links. */
    void impair(final Impairment impairment)
    {
        namespaces.impair(impairment);
    }

    /** The packets since the last call. The links must have had an impairment. */
    PacketCounts takeCounts()
    {
        return namespaces.takeCounts();
    }

    /** Replace all rules of the router at once. */
    void filter(final List<String> rules)
    {
        namespaces.run(ROUTER, "nft", "add table ip faultlab; add chain ip faultlab faults " +
            "{ type filter hook prerouting priority 0; }; flush chain ip faultlab faults" +
            "; add rule ip faultlab faults iifname " + Namespaces.DELAY_DEVICE + " accept" +
            rules.stream().map((rule) -> "; add rule ip faultlab faults " + rule).collect(Collectors.joining()));
    }

    /** Remove all rules, and count the packets that they have matched. */
    void heal(final Counts counts)
    {
        final String rules = namespaces.run(ROUTER, "nft", "list table ip faultlab");
        COUNTER.matcher(rules).results().forEach((match) -> counts.add(
            "drop".equals(match.group(2)) ? "packets dropped" : "packets duplicated", Long.parseLong(match.group(1))));
        filter(List.of());
    }
}
