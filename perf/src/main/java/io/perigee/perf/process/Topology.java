package io.perigee.perf.process;

import io.perigee.protocol.access.Principal.Kind;
import io.perigee.server.FreePorts;

import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Where the servers of a run listen, and the arguments of {@code perigee} that start them there. Brokers have ids from
 * 1 on, and need {@code --data} besides. Older builds get the same arguments.
 */
public final class Topology
{
    public static final String MAIN_CLASS = "io.perigee.server.command.PerigeeCommand";
    public static final String HOST = "127.0.0.1";
    /** In the place of a broker's id: the host of the NameServers and the clients. */
    public static final int CLIENTS = 0;
    /** In a row. The last is that of the broker, as with RocketMQ's own servers. */
    public static final int GATEWAY_PORTS = 4;

    private static final int BROKER_PORTS = 2;

    private final int nameServerCount;
    private final int brokerCount;
    private final IntFunction<String> hosts;
    private final RigCredentials credentials;
    private final int firstPort;

    /** On loopback, without TLS. */
    public Topology(final int nameServerCount, final int brokerCount)
    {
        this(nameServerCount, brokerCount, (id) -> HOST, null);
    }

    /**
     * Choose the ports.
     *
     * @param brokerCount with members and slaves.
     * @param credentials null without TLS.
     */
    public Topology(
        final int nameServerCount,
        final int brokerCount,
        final IntFunction<String> hosts,
        final RigCredentials credentials)
    {
        this.nameServerCount = nameServerCount;
        this.brokerCount = brokerCount;
        this.hosts = hosts;
        this.credentials = credentials;
        firstPort = FreePorts.find(HOST, nameServerCount + BROKER_PORTS * brokerCount);
    }

    public static List<String> with(final List<String> words, final String... more)
    {
        return Stream.concat(words.stream(), Stream.of(more)).toList();
    }

    /** @param port the first of {@link #GATEWAY_PORTS}, which serves as the NameServer. */
    public static List<String> gateway(final String nameServers, final int port)
    {
        return List.of("gateway", "--nameserver", nameServers, "--http", "off",
            "--port", Integer.toString(port), "--broker-port", Integer.toString(port + GATEWAY_PORTS - 1));
    }

    public int nameServerCount()
    {
        return nameServerCount;
    }

    public String nameServers()
    {
        return IntStream.range(0, nameServerCount)
            .mapToObj((index) -> hosts.apply(CLIENTS) + ":" + (firstPort + index)).collect(Collectors.joining(","));
    }

    public int firstPort()
    {
        return firstPort;
    }

    public int lastPort()
    {
        return port(brokerCount + 1) - 1;
    }

    public List<String> nameServer(final int index)
    {
        return server("nameserver", CLIENTS, firstPort + index, Kind.NAMESERVER);
    }

    /** The only NameServer and broker 1, in one process. */
    public List<String> dev()
    {
        return server("dev", CLIENTS, firstPort, Kind.BROKER);
    }

    public List<String> broker(final int id, final String name)
    {
        return with(server("broker", id, port(id), Kind.BROKER), "--nameserver", nameServers(), "--name", name);
    }

    public List<String> slave(final int id, final String name)
    {
        return with(broker(id, name), "--role", "slave");
    }

    /** Of a Raft group that all brokers form. */
    public List<String> member(final int id, final String name, final String level)
    {
        final String members = IntStream.rangeClosed(1, brokerCount)
            .mapToObj((member) -> member + "=" + hosts.apply(member) + ":" + port(member))
            .collect(Collectors.joining(","));
        return with(broker(id, name), "--id", Integer.toString(id), "--members", members, "--level", level);
    }

    private int port(final int id)
    {
        return firstPort + nameServerCount + BROKER_PORTS * (id - 1);
    }

    private List<String> server(final String command, final int id, final int port, final Kind kind)
    {
        final List<String> plain = List.of(command, "--port", Integer.toString(port));
        final List<String> bound = HOST.equals(hosts.apply(id)) ? plain : with(plain, "--bind", hosts.apply(id));
        if (null != credentials)
        {
            return with(bound, "--credentials", credentials.file(kind).toString());
        }
        return HOST.equals(hosts.apply(id)) ? bound : with(bound, "--security", "off");
    }
}
