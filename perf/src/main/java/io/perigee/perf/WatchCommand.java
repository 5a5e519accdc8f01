package io.perigee.perf;

import io.perigee.perf.compare.Row;
import io.perigee.perf.compare.Rows;
import io.perigee.process.Shell;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * The command {@code perf watch}: the speed and the cost of watch lists.
 */
@Command(
    name = "watch",
    mixinStandardHelpOptions = true,
    hidden = true,
    description = "Compare watch lists with unfiltered reading, the tags of a release and NATS JetStream.",
    footer = {"", "All rows take about 45 minutes with the defaults."})
final class WatchCommand implements Callable<Integer>
{
    @Option(names = "--rows", paramLabel = "NAME", split = ",",
        description = "rows to measure: watch, watch-tags, watch-nats, watch-prefixes, watch-stars, " +
        "match-nothing, match-nothing-shared, match-all, changes (default: all)")
    private List<String> names;

    @Option(names = "--baseline", paramLabel = "DIR",
        description = "distribution or built checkout of the last release; for the row watch-tags")
    private Path baseline;

    @Option(names = "--nats-lib", paramLabel = "DIR",
        description = "the jars of the Java client of NATS; for the row watch-nats, which also needs nats-server")
    private String natsLib = "";

    @Mixin
    private PairedRuns runs;

    @Override
    public Integer call()
    {
        runs.check();
        runs.checkJar("--nats-lib", natsLib, "jnats-2");
        final List<Row> table = Rows.read("watch", (side) -> PairedRuns.withJars(side, natsLib));
        return runs.print(table, runs.named(table, names), this::needs, "watch.md", baseline);
    }

    private String needs(final Row row)
    {
        if (!"watch-nats".equals(row.name()))
        {
            return "";
        }
        if (!Shell.has(PeerRig.NATS_SERVER))
        {
            return PeerRig.NATS_SERVER + " on the PATH";
        }
        return natsLib.isEmpty() && null == names ? "--rows watch-nats, or --nats-lib" : "";
    }
}
