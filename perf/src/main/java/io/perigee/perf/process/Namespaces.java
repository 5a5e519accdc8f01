package io.perigee.perf.process;

import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.RunException;
import io.perigee.process.Shell;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;

import static io.perigee.perf.process.Topology.with;

/**
 * Hosts in network namespaces, each with a link to a router in another one. That needs root and iproute2; a
 * {@linkplain #ofOneHost single host} needs no root. Everything disappears when this process ends.
 */
public final class Namespaces implements AutoCloseable
{
    public static final int ROUTER = 254;
    /** Of the router: packets come from this device for a second time, after their delay. */
    public static final String DELAY_DEVICE = "delay";

    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    /** Java cannot create a TUN device. This does so (TUNSETIFF, without a packet header) on the standard output. */
    private static final String WITH_TUN_DEVICE = "use POSIX; open(my $tun, '+<', '/dev/net/tun') or die $!; " +
        "my $request = pack('Z16 s x22', '" + DELAY_DEVICE + "', 0x1001); " +
        "ioctl($tun, 0x400454ca, $request) or die $!; POSIX::dup2(fileno($tun), 1); exec @ARGV";

    private final Map<Integer, Long> pids = new HashMap<>();
    private final List<ChildProcess> processes = new ArrayList<>();
    /** Within the range that RFC 2544 reserves for tests. */
    private final String subnet = "198.18." + ThreadLocalRandom.current().nextInt(256) + ".";
    private final Path directory;
    /** Null before the first impairment. */
    private ChildProcess delayLine;
    private int requestCount;
    private int mtu = Impairment.ETHERNET_MTU;
    /** Whether a user namespace gives the rights that the user lacks. */
    private boolean isUnprivileged;

    private Namespaces(final Path directory)
    {
        this.directory = directory;
    }

    /**
     * Create the router, and hosts with the ids 1 to a count.
     *
     * @param directory for the output of the processes.
     * @throws RunException if that is not possible.
     */
    public Namespaces(final Path directory, final int count)
    {
        this(directory);
        try
        {
            create(ROUTER, "");
            run(ROUTER, "sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward");
            for (int id = 1; id <= count; id++)
            {
                create(id, "");
                link(id);
            }
        }
        catch (final RunException ex)
        {
            close();
            throw ex;
        }
    }

    /**
     * Create only the host 1, whose loopback interface has Ethernet's MTU. Without a router, a packet costs what it
     * costs on any loopback interface.
     *
     * @throws RunException if that is not possible.
     */
    public static Namespaces ofOneHost(final Path directory)
    {
        final Namespaces namespaces = new Namespaces(directory);
        namespaces.isUnprivileged = !Shell.isRoot();
        try
        {
            namespaces.create(1, "mtu " + Impairment.ETHERNET_MTU);
            namespaces.run(1, "true");
            return namespaces;
        }
        catch (final RunException ex)
        {
            namespaces.close();
            throw ex;
        }
    }

    /** Give the namespace of this process a link to the router, and a route over it. */
    public void join(final int id)
    {
        pids.put(id, ProcessHandle.current().pid());
        link(id);
    }

    /**
     * Impair the paths between all hosts from now on, in the place of any earlier impairment. Needs perl and
     * /dev/net/tun, but not the kernel's netem, which many virtual machines lack.
     */
    public void impair(final Impairment impairment)
    {
        if (null == delayLine)
        {
            startDelayLine();
        }
        request(impairment.encode());
        if (mtu != impairment.interfaceMtu())
        {
            mtu = impairment.interfaceMtu();
            pids.keySet().stream().filter((id) -> ROUTER != id).forEach((id) ->
            {
                ip(id, "link set " + device() + " mtu " + mtu);
                ip(ROUTER, "link set to" + id + " mtu " + mtu);
            });
        }
    }

    /** The packets since the last call, or since the first call of {@link #impair}, which must come before. */
    public PacketCounts takeCounts()
    {
        return PacketCounts.decode(request(DelayLine.COUNTS));
    }

    public String host(final int id)
    {
        return subnet + id;
    }

    /** Words before a command that is to run in a namespace. */
    public List<String> prefix(final int id)
    {
        final long pid = pids.get(id);
        if (ProcessHandle.current().pid() == pid)
        {
            return List.of();
        }
        final List<String> enter = List.of(Shell.path("nsenter"), "--net=/proc/" + pid + "/ns/net");
        return isUnprivileged ?
            with(enter, "--user=/proc/" + pid + "/ns/user", "--preserve-credentials", "--") : with(enter, "--");
    }

    /** Run a command that must succeed, and return its output. */
    public String run(final int id, final String... command)
    {
        return Shell.run(Stream.concat(prefix(id).stream(), Shell.found(List.of(command)).stream()).toList());
    }

    @Override
    public void close()
    {
        processes.forEach(ChildProcess::kill);
    }

    private void create(final int id, final String loopbackOptions)
    {
        // The user keeps the own id, which decides where Aeron's files are, and who may read them.
        final List<String> unshare = isUnprivileged ?
            List.of(Shell.path("unshare"), "--map-current-user", "--keep-caps") : List.of(Shell.path("unshare"));
        // The command reads a pipe that stays empty and ends with this process.
        pids.put(id, start("a network namespace", Shell.inOwnSession(with(unshare, "--net", "sh", "-c",
            "\"$0\" link set lo up " + loopbackOptions + " && echo ready && exec cat", Shell.path("ip"))),
            "namespace-" + id).pid());
    }

    private void startDelayLine()
    {
        final List<String> java = JavaCommand.of(
            List.of("-Xmx64m", "-XX:MaxDirectMemorySize=256m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"),
            DelayLine.class.getName(), List.of());
        delayLine = start("the delay",
            Stream.of(prefix(ROUTER), List.of(Shell.path("perl"), "-e", WITH_TUN_DEVICE, "--"), java)
            .flatMap(List::stream).toList(), "delay");
        run(ROUTER, "sh", "-c", "for file in /proc/sys/net/ipv4/conf/*/rp_filter; do echo 0 > $file; done");
        ip(ROUTER,
            "link set " + DELAY_DEVICE + " mtu " + Impairment.MAX_MTU + " txqueuelen " + DelayLine.CAPACITY + " up");
        ip(ROUTER, "route add default dev " + DELAY_DEVICE + " table 1");
        ip(ROUTER, "rule add not iif " + DELAY_DEVICE + " table 1");
    }

    /** Returns the answer of the delay line. */
    private String request(final String line)
    {
        final String prefix = DelayLine.answerPrefix(++requestCount);
        delayLine.send(line);
        delayLine.awaitLine(prefix, TIMEOUT);
        return delayLine.lines().stream().filter((answer) -> answer.startsWith(prefix)).findFirst().orElseThrow()
            .substring(prefix.length());
    }

    /** The interface of each host. */
    private String device()
    {
        return "perigee" + pids.get(ROUTER);
    }

    private ChildProcess start(final String name, final List<String> command, final String fileName)
    {
        final ChildProcess process = new ChildProcess(name, command, directory.resolve(fileName + ".out"));
        processes.add(process);
        process.awaitLine("ready", TIMEOUT);
        return process;
    }

    private void link(final int id)
    {
        final String device = device();
        ip(ROUTER, "link add name to" + id + " up mtu " + mtu + " type veth peer name " + device + " mtu " + mtu +
            " netns " + pids.get(id));
        ip(ROUTER, "address add " + host(ROUTER) + " peer " + host(id) + " dev to" + id);
        ip(id, "address add " + host(id) + " peer " + host(ROUTER) + " dev " + device);
        ip(id, "link set " + device + " up");
        ip(id, "route add " + host(0) + "/24 via " + host(ROUTER));
    }

    private void ip(final int id, final String arguments)
    {
        run(id, ("ip " + arguments).split(" "));
    }
}
