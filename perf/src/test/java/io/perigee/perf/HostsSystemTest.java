package io.perigee.perf;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.perf.process.Namespaces;
import io.perigee.perf.process.Topology;
import io.perigee.perf.report.Report;
import io.perigee.perf.report.Results;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.ProcessCluster;
import io.perigee.process.Shell;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * The command as a user starts it on three hosts, which are network namespaces.
 */
@Tag("system")
class HostsSystemTest
{
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String QUICK = "-XX:TieredStopAtLevel=1";
    private static final String TOKEN = "unspoken";

    @TempDir
    private Path directory;

    @Test
    void shouldTimeRoundTripsToAnotherHostAndWriteAReport() throws IOException
    {
        assumeTrue(Shell.isRoot() && Shell.has("ip") && Shell.has("nsenter"));
        assumeTrue(0 == Shell.execute(List.of("unshare", "--net", "true"), TIMEOUT).exitCode());
        final Path file = Files.writeString(directory.resolve("remote.yaml"),
            "subscriberHosts: 1\nproducerRate: 100\nwarmup: 0\nduration: 2s\ntransport: udp\nidle: backoff\n");
        try (Namespaces hosts = new Namespaces(directory, 3); ProcessCluster processes = new ProcessCluster(directory))
        {
            final Topology topology = new Topology(1, 1, (id) -> hosts.host(1), null);
            ProcessCluster.awaitReady(processes.start("broker", command(hosts, 1, Topology.MAIN_CLASS,
                Topology.with(topology.dev(), "--data", directory.resolve("data").toString()))));
            final List<String> run = List.of("run", file.toString(), "--nameserver", topology.nameServers(),
                "--jvm-options=" + QUICK, "--set", ClientContext.ADMIN_TOKEN + "=" + TOKEN);

            final ChildProcess subscriber = processes.start("subscriber",
                command(hosts, 2, PerfCommand.class.getName(), Topology.with(run, "--role", "subscriber")));
            final ChildProcess first = processes.start("first host",
                command(hosts, 3, PerfCommand.class.getName(), Topology.with(run, "--out", directory.toString())));

            assertEquals(0, first.awaitExit(TIMEOUT), first.tail());
            assertEquals(0, subscriber.awaitExit(TIMEOUT), subscriber.tail());
        }
        assertEquals(200, Results.read(directory).json().at("/runs/0/received").asInt());
        final String page = Files.readString(directory.resolve(Report.PAGE));
        assertTrue(page.contains("Latency is a round trip") && page.contains("flush mode is sync"), page);
        assertFalse((page + Files.readString(directory.resolve(Results.FILE))).contains(TOKEN));
    }

    private static List<String> command(
        final Namespaces hosts, final int id, final String mainClass, final List<String> arguments)
    {
        final List<String> flags = List.of(QUICK, "-D" + BrokerContext.ADMIN_TOKEN + "=" + TOKEN);
        return Stream.concat(hosts.prefix(id).stream(), JavaCommand.of(flags, mainClass, arguments).stream()).toList();
    }
}
