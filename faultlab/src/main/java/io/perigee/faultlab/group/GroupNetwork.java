package io.perigee.faultlab.group;

import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.experiment.SkippedException;
import io.perigee.perf.process.ChildProcess;
import io.perigee.perf.process.RunException;
import io.perigee.perf.process.Shell;
import io.perigee.perf.process.Shutdown;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A network namespace for each member, and one for a router that holds all nftables rules. The host gets only a link
 * to the router and a route over it. Everything disappears when this process ends.
 */
final class GroupNetwork implements AutoCloseable
{
    /** Stands for the clients and the NameServer in the place of a member id. */
    static final int CLIENTS = 100;

    private static final int ROUTER = 254;
    private static final Pattern COUNTER = Pattern.compile("packets (\\d+) bytes \\d+ (drop|dup)");

    private final Map<Integer, ChildProcess> namespaces = new TreeMap<>();
    /** Within the range that RFC 2544 reserves for tests. */
    private final String subnet = "198.18." + ThreadLocalRandom.current().nextInt(256) + ".";

    GroupNetwork(final Path directory, final int nodes)
    {
        try
        {
            create(directory, ROUTER);
            run(ROUTER, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
            filter(List.of());
            for (int id = 1; id <= nodes; id++)
            {
                link(id, create(directory, id));
            }
            link(CLIENTS, ProcessHandle.current().pid());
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
        namespaces.values().forEach(ChildProcess::kill);
    }

    String host(final int id)
    {
        return subnet + id;
    }

    /** Words before a command that is to run in a namespace. */
    List<String> prefix(final int id)
    {
        return CLIENTS == id ? List.of() :
            List.of(Shell.path("nsenter"), "--net=/proc/" + namespaces.get(id).pid() + "/ns/net", "--");
    }

    /** Replace all rules of the router at once. */
    void filter(final List<String> rules)
    {
        run(ROUTER, "nft", "add table ip faultlab; add chain ip faultlab faults " +
            "{ type filter hook prerouting priority 0; }; flush chain ip faultlab faults" +
            rules.stream().map((rule) -> "; add rule ip faultlab faults " + rule).collect(Collectors.joining()));
    }

    /** Remove all rules, and count the packets that they have matched. */
    void heal(final Counts counts)
    {
        COUNTER.matcher(run(ROUTER, "nft", "list table ip faultlab")).results().forEach((match) -> counts.add(
            "drop".equals(match.group(2)) ? "packets dropped" : "packets duplicated", Long.parseLong(match.group(1))));
        filter(List.of());
    }

    private long create(final Path directory, final int id)
    {
        // The command reads a pipe that stays empty and ends with this process.
        final ChildProcess process = new ChildProcess("a network namespace",
            Shell.inOwnSession(List.of(Shell.path("unshare"), "--net", "sh", "-c", "echo ready; exec cat")),
            directory.resolve("namespace-" + id + ".out"));
        namespaces.put(id, process);
        process.awaitLine("ready", GroupRig.TIMEOUT);
        ip(id, "link set lo up");
        return process.pid();
    }

    private void link(final int id, final long pid)
    {
        final String device = "perigee" + namespaces.get(ROUTER).pid();
        ip(ROUTER, "link add name to" + id + " up type veth peer name " + device + " netns " + pid);
        ip(ROUTER, "address add " + host(ROUTER) + " peer " + host(id) + " dev to" + id);
        ip(id, "address add " + host(id) + " peer " + host(ROUTER) + " dev " + device);
        ip(id, "link set " + device + " up");
        ip(id, "route add " + host(0) + "/24 via " + host(ROUTER));
    }

    private void ip(final int id, final String arguments)
    {
        run(id, ("ip " + arguments).split(" "));
    }

    private String run(final int id, final String... command)
    {
        return Shell.run(Stream.concat(prefix(id).stream(), Shell.found(List.of(command)).stream()).toList());
    }
}
