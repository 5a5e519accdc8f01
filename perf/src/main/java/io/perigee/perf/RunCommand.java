package io.perigee.perf;

import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.Disturbance;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.MedianInterval;
import io.perigee.perf.scenario.Workload;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/**
 * The command {@code perf run}: the latency of Perigee at a rate.
 */
@Command(
    name = "run",
    mixinStandardHelpOptions = true,
    sortOptions = false,
    abbreviateSynopsis = true,
    description = {
        "Run a workload file against Perigee or a peer.",
        "Options replace its keys. With a file the defaults are one run, sync flush, 10k messages per second and a " +
            "window of 16384; the defaults below are those of e2e and ack."})
final class RunCommand extends RigCommand
{
    private static final Map<String, Workload> WORKLOADS = Map.of("e2e", Workload.E2E, "ack", Workload.ACK);
    private static final String NO_KEY = "a workload has no key for it, so leave it out";
    /** The options that a workload file does not take, and what replaces each. */
    private static final Map<String, String> OPTIONS_WITHOUT_FILE = new TreeMap<>(Map.of(
        "--load", "use '--set partitionsPerTopic=16,keys=unique,tags=8,messageSize=40-400,idempotent=true' for mixed",
        "--peer", "use '--target archive', or compare with 'perf diff FILE target=perigee target=archive'",
        "--api", "use '--target classic', '--target classic-polling' or '--target gateway'",
        "--rocketmq-lib", "use '--target gateway' or '--target rocketmq', which fetch the jars",
        "--force-bytes", NO_KEY, "--single-jvm", NO_KEY, "--scaled", NO_KEY, "--limits", NO_KEY, "--during", NO_KEY,
        "--replay-bytes", NO_KEY));
    private static final String BOUNDED = "p999";
    private static final double MAX_RATIO = 1.5;
    private static final double MAX_RATIO_OF_SCRAPES = 1.2;

    @Parameters(paramLabel = "FILE|e2e|ack",
        description = "a workload file, or one of the shipped ones: orders, prices, reads, applications, compare, " +
            "peers, steps, watch. e2e and ack need no file: they measure latency until the subscriber has the " +
            "message, or the publisher its acknowledgement")
    private Path file;

    @Mixin
    private WorkloadOptions workloadOptions;

    @Option(names = "--during", paramLabel = "WHAT",
        description = "measure with and without this work of the broker, in turn: roll (segments of 64 MiB are " +
            "filled), retention (segments are also deleted), replay (a group reads the log from its " +
            "start), topics (there are 10,000 more topics), connects (a client connects and leaves every " +
            "100 ms), polls (10,000 other queues have long polls), copy (an empty slave copies a long log), " +
            "scrapes (the lag of 10,000 other queues is scraped every second)")
    private String during;

    @Option(names = "--replay-bytes", paramLabel = "BYTES", defaultValue = "5GiB", converter = Converters.Bytes.class,
        description = "--during replay or copy: length of the log (default: ${DEFAULT-VALUE})")
    private long replayBytes;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        if (!WORKLOADS.containsKey(file.toString()))
        {
            OPTIONS_WITHOUT_FILE.forEach((name, fix) -> options.require(!options.isGiven(name),
                name + " is an option of 'run e2e' and 'run ack', and not of a workload file: " + fix));
            return workloadOptions.isCheck() ? check() :
                new WorkloadRun(spec, options, workloadOptions, file).runAlone();
        }
        options.require(!workloadOptions.isUsed(), "--target, --set, --row, --role and --check need a workload file");
        return super.call();
    }

    @Override
    void measure(final Rig rig)
    {
        final LoadSettings settings = options.toSettings(WORKLOADS.get(file.toString()));
        if (null != during)
        {
            measureDuring(rig, settings);
            return;
        }

        final boolean isAck = Workload.ACK == settings.get(LoadKey.WORKLOAD);
        final LoadSettings limit = settings.copy().with(LoadKey.SLAVES, 0).with(LoadKey.REQUIRED_SLAVES, 0)
            .with(LoadKey.WORKLOAD, isAck ? Workload.FORCE : Workload.ECHO);
        final LoadSettings udpEcho =
            limit.copy().with(LoadKey.WORKLOAD, Workload.ECHO).with(LoadKey.CARRIER, Carrier.UDP);
        final boolean awaitsReplicas = settings.get(LoadKey.REQUIRED_SLAVES) + settings.get(LoadKey.REPLICAS) > 0;
        final LoadSettings[] limitLoads =
            isAck && awaitsReplicas ? new LoadSettings[]{ limit, udpEcho } : new LoadSettings[]{ limit };
        final List<RunSeries> all = run(rig, loads(options, settings, limitLoads), DEFAULT_RUNS);
        final RunSeries series = addRuns(all);
        if (options.isWithLimits())
        {
            final MachineLimits limits = new MachineLimits(report);
            limits.compareLatency(series, all.get(0));
            all.subList(1, limitLoads.length).forEach((echo) -> limits.addAeron(echo, null));
        }
    }

    private int check()
    {
        return WorkloadPlan.print(options, options.checked(() -> workloadOptions.forEachRow(file)).stream()
            .map((row) -> new WorkloadRun(spec, options, row, file).planAlone()).toList());
    }

    private void measureDuring(final Rig rig, final LoadSettings settings)
    {
        options.checkName(
            "--during", during, "roll", "retention", "replay", "topics", "connects", "polls", "copy", "scrapes");
        final Disturbance disturbance = Disturbance.valueOf(during.toUpperCase(Locale.ROOT));
        settings.with(LoadKey.DURING, disturbance).with(LoadKey.REPLAY_BYTES, replayBytes);
        final LoadSettings undisturbed = settings.copy().with(LoadKey.DURING, disturbance.undisturbed());
        final List<RunSeries> all = run(rig, List.of(undisturbed, settings), DEFAULT_RUNS);
        all.forEach(report::addRuns);
        report.addTable(all.get(0), all.get(1));
        compareDisturbed(all.get(0), all.get(1));
    }

    /** The bound is a multiple of the noise, which is the difference between two halves of the undisturbed runs. */
    private void compareDisturbed(final RunSeries undisturbed, final RunSeries disturbed)
    {
        final Map<String, MedianInterval> ratios = disturbed.ratiosTo(undisturbed);
        if (!ratios.containsKey(BOUNDED))
        {
            return;
        }
        ratios.forEach((name, ratio) -> report.addRatio(name, ratio.median()));

        final double ratio = ratios.get(BOUNDED).median();
        final double noise = undisturbed.noise(BOUNDED);
        final double bound = Disturbance.SCRAPES == disturbed.settings().get(LoadKey.DURING) ?
            MAX_RATIO_OF_SCRAPES : MAX_RATIO;
        final boolean isGood = ratio <= bound * noise;
        report.addRatio("noise", noise);
        report.add(
            "p99.9: %.2f times undisturbed; halves of the undisturbed runs differ by %.2f; bound %.1f times that: %s",
            ratio, noise, bound, isGood ? "within" : "MISSED");
        report.addVerdict(!isGood);
    }
}
