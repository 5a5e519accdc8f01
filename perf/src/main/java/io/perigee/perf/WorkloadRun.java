package io.perigee.perf;

import io.perigee.perf.compare.Method;
import io.perigee.perf.load.Hosts;
import io.perigee.perf.report.Report;
import io.perigee.perf.report.Results;
import io.perigee.perf.scenario.LoadDescription;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Quantity;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.turn.TurnRules;
import io.perigee.perf.workload.Definition;
import io.perigee.perf.workload.WorkloadNotes;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import io.perigee.server.terminal.BuildVersion;
import picocli.CommandLine.Model.CommandSpec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Runs a workload file for {@code perf run}, or two variants of it in turn for {@code perf diff}.
 */
final class WorkloadRun
{
    private static final int DEFAULT_PAIRS = 5;
    private static final long DEFAULT_DURATION_NS = TimeUnit.SECONDS.toNanos(20);
    private static final long DEFAULT_WARMUP_NS = TimeUnit.SECONDS.toNanos(10);
    /** The settings that all hosts must share, besides those of the load. */
    private static final List<String> SHARED_KEYS =
        List.of("rate", "window", "messages", "durationSeconds", "warmupSeconds", "api", "payloadFile");
    private static final String LOG_NAME = "(run|first|second)(-\\d+)?(-run\\d+\\.hlog|\\.hgrm)";
    /** That of {@code perigee dev}. */
    private static final String HEAP = "-Xmx1g";

    private final CommandSpec spec;
    private final RunOptions options;
    private final WorkloadOptions workloadOptions;
    private final Definition workload;

    WorkloadRun(
        final CommandSpec spec, final RunOptions options, final WorkloadOptions workloadOptions, final Path file)
    {
        this.spec = spec;
        this.options = options;
        this.workloadOptions = workloadOptions;
        options.checkReport();
        checkDirectory("--out", options.outDirectory());
        checkDirectory("--data", options.dataDirectory());
        workload = options.withOptions(options.checked(() -> workloadOptions.read(file, options.isQuick())));
    }

    WorkloadPlan planAlone()
    {
        return plans(List.of(workload), List.of(workload.target()), options.runsOr(1), false).get(0);
    }

    int runAlone()
    {
        final Results results = run(List.of(workload), List.of(workload.target()), options.runsOr(1), false)
            .get(0);
        if (!workloadOptions.role().isEmpty())
        {
            checkFailures(new Report(List.of(results), false));
            spec.commandLine().getOut().println("The run is over; the first host has the report.");
            return 0;
        }
        options.save(Results.FILE, results.json());
        return end(new Report(List.of(results), false), results.json());
    }

    /**
     * Run two variants in pairs.
     *
     * @param variants  changes of keys, as in {@code flush=sync}.
     * @param isInTurns whether they take turns, where they can.
     */
    int runPairs(final List<String> variants, final boolean isInTurns)
    {
        final List<Definition> sides = options.checked(() -> variants.stream().map(workload::with).toList());
        if (workloadOptions.isCheck())
        {
            return WorkloadPlan.print(options, plans(sides, variants, options.runsOr(DEFAULT_PAIRS), isInTurns));
        }
        final List<Results> results = run(sides, variants, options.runsOr(DEFAULT_PAIRS), isInTurns);
        options.save("first.json", results.get(0).json());
        options.save("second.json", results.get(1).json());
        final Report report = new Report(results, true);
        return end(report, report.json());
    }

    private List<WorkloadPlan> plans(
        final List<Definition> variants, final List<String> titles, final int runs, final boolean isInTurns)
    {
        final List<List<RunSeries>> sides = sides(variants, titles, isInTurns);
        return IntStream.range(0, sides.size()).mapToObj((i) -> new WorkloadPlan(titles.get(i), variants.get(i),
            sides.get(i).stream().map(RunSeries::settings).toList(), runs, notes(variants.get(i)))).toList();
    }

    /** The series of each variant, one for each rate. A check and a run both start here. */
    private List<List<RunSeries>> sides(
        final List<Definition> variants, final List<String> titles, final boolean isInTurns)
    {
        final List<String> names = 1 == variants.size() ? List.of("run") : List.of("first", "second");
        final List<List<RunSeries>> sides = options.checked(() -> IntStream.range(0, variants.size())
            .mapToObj((i) -> series(variants.get(i), variants, names.get(i))).toList());
        options.require(
            sides.get(0).size() == sides.get(sides.size() - 1).size(), "both settings need the same number of rates");
        if (isInTurns)
        {
            IntStream.range(0, sides.get(0).size()).forEach((step) -> chooseTurns(pair(sides, step), titles));
        }
        return sides;
    }

    private static List<RunSeries> pair(final List<List<RunSeries>> sides, final int step)
    {
        return sides.stream().map((side) -> side.get(step)).toList();
    }

    private List<String> notes(final Definition variant)
    {
        return WorkloadNotes.of(variant, options.nameserver());
    }

    private int end(final Report report, final JsonNode json)
    {
        if (null != options.outDirectory() || options.isJson() || report.hasFigures())
        {
            options.print(report.text(), json);
            options.save(report);
        }
        return checkFailures(report);
    }

    private static int checkFailures(final Report report)
    {
        Shutdown.check();
        if (!report.failures().isEmpty())
        {
            throw new RunException(String.join("; ", report.failures()));
        }
        return 0;
    }

    private List<Results> run(
        final List<Definition> variants, final List<String> titles, final int runs, final boolean isInTurns)
    {
        final List<List<RunSeries>> sides = sides(variants, titles, isInTurns);
        variants.stream().flatMap((variant) -> notes(variant).stream()).distinct()
            .forEach(this::note);
        warnOfReplacement();
        final long startMs = System.currentTimeMillis();
        try (Rig rig = options.newRig())
        {
            for (int i = 0; i < sides.get(0).size(); i++)
            {
                final List<RunSeries> pair = pair(sides, i);
                announce(titles, pair.get(0).settings(), runs);
                rig.fill(pair, runs);
            }
        }
        catch (final RunException exception)
        {
            // After Ctrl-C the finished runs are still reported.
            if (!Shutdown.isRequested() || sides.stream().anyMatch((side) -> side.get(0).results().isEmpty()))
            {
                throw exception;
            }
        }
        if (null != options.outDirectory())
        {
            // The latency files of an earlier result must not lie beside the new one.
            Stream.of(options.outDirectory().toFile().listFiles((parent, name) -> name.matches(LOG_NAME)))
                .filter((file) -> file.lastModified() < startMs).forEach(File::delete);
        }
        final ObjectNode environment = options.environment();
        return IntStream.range(0, sides.size()).mapToObj((i) ->
        {
            final ObjectNode json = JsonNodeFactory.instance.objectNode().set("workload", variants.get(i).toJson());
            notes(variants.get(i)).forEach(json.putArray("notes")::add);
            sides.get(i).forEach((series) -> json.withArray("/runs").addAll(series.resultsJson()));
            sides.get(i).forEach((series) -> json.withArray("/summaries").add(series.summaryJson()));
            return new Results(titles.get(i), json.set("environment", environment));
        }).toList();
    }

    private long defaultWarmupNs(final Definition variant)
    {
        if (variant.loads(options.nameserver()).get(0).isRocketMq())
        {
            return RigOptions.ROCKETMQ_WARMUP_NS;
        }
        // The OpenMessaging Benchmark warms up for a minute.
        return variant.isOfBenchmark() ? TimeUnit.MINUTES.toNanos(1) : DEFAULT_WARMUP_NS;
    }

    /** @param variants of all sides, which get the same default warm-up. */
    private List<RunSeries> series(final Definition variant, final List<Definition> variants, final String name)
    {
        final List<LoadSettings> loads = variant.loads(options.nameserver());
        final Method defaults =
            new Method(variants.stream().mapToLong(this::defaultWarmupNs).max().orElseThrow(), DEFAULT_DURATION_NS, "");
        final List<RunSeries> all = new ArrayList<>();
        for (final LoadSettings load : loads)
        {
            final LoadSettings settings =
                defaults.applyTo(load).with(LoadKey.DETAILED, true).with(LoadKey.LATE_COUNTS, true);
            check(settings.with(LoadKey.SYSTEM_CALLS, true));
            if (!settings.isRocketMq())
            {
                settings.with(LoadKey.JVM_FLAGS, (HEAP + "\n" + settings.get(LoadKey.JVM_FLAGS)).strip());
            }
            // Hosts meet only if they would send and expect the same.
            final String identity = BuildVersion.current() + settings.get(LoadKey.WORKLOAD) + settings.toJson().retain(
                Stream.concat(LoadDescription.LOAD_KEYS.stream(), SHARED_KEYS.stream()).toList());
            settings.with(LoadKey.ROLE, workloadOptions.role())
                .with(LoadKey.MEETING_TOPIC, "perf-meeting-" + Integer.toHexString(identity.hashCode()));
            all.add(new RunSeries(settings, name + (1 == loads.size() ? "" : "-" + (all.size() + 1))));
        }
        return all;
    }

    private void check(final LoadSettings settings)
    {
        final String role = workloadOptions.role();
        options.require(role.isEmpty() || Hosts.PUBLISHER.equals(role) && settings.get(LoadKey.PUBLISHER_HOSTS) > 1 ||
            Hosts.SUBSCRIBER.equals(role) && settings.get(LoadKey.SUBSCRIBER_HOSTS) > 0,
            "--role must be publisher with publisherHosts above 1, or subscriber with subscriberHosts above 0");
        options.require(!settings.get(LoadKey.USE_CASE).isMeasuredAlone(),
            "the useCase " +
            settings.get(LoadKey.USE_CASE).label() + " has a command of its own: see 'perigee perf --help'");
        final boolean isOwnBroker = settings.get(LoadKey.NAMESERVER).isEmpty();
        options.require(isOwnBroker || Stream.of("--flush", "--threading").noneMatch(options::isGiven),
            "a running broker keeps its own --flush and --threading: leave them out");
        final long freeBytes = Environment.dataPlace(options.dataDirectory()).toFile().getUsableSpace();
        final long backlogBytes = (long)settings.get(LoadKey.BACKLOG) * settings.get(LoadKey.SIZE_BYTES) *
            Math.max(settings.get(LoadKey.REPLICAS), 1 + settings.get(LoadKey.SLAVES));
        options.require(!isOwnBroker || backlogBytes <= freeBytes, String.format(Locale.ROOT,
            "the backlog needs %,.1f GB, and the disk has %,.1f GB free: lower it, or choose a larger disk with --data",
            backlogBytes / 1e9, freeBytes / 1e9));
    }

    /** @param directory that need not exist yet; null without the option. */
    private void checkDirectory(final String option, final Path directory)
    {
        final Path place = Environment.dataPlace(directory);
        options.require(null == directory || Files.isDirectory(place) && Files.isWritable(place),
            option + " " + directory + " cannot be used: " + place + " is a file, or may not be written");
    }

    private void chooseTurns(final List<RunSeries> pair, final List<String> titles)
    {
        TurnRules.againstTurns(pair.stream().map(RunSeries::settings).toList()).ifPresentOrElse(
            (reason) -> note("the sides cannot take turns with " + reason + ", so one runs after the other."),
            () -> IntStream.range(0, pair.size()).forEach((i) -> Rig.inTurns(pair.get(i).settings(), titles.get(i))));
    }

    private void note(final String sentence)
    {
        spec.commandLine().getErr().printf("note: %s%n", sentence).flush();
    }

    private void warnOfReplacement()
    {
        final Path out = options.outDirectory();
        if (null != out && Files.exists(out.resolve(Report.PAGE)))
        {
            spec.commandLine().getErr().printf("replacing the result in %s; to keep it, press Ctrl-C now%n", out)
                .flush();
        }
    }

    private void announce(final List<String> titles, final LoadSettings load, final int runs)
    {
        spec.commandLine().getErr().printf(Locale.ROOT, "%s at %s: %d x (%s, then %s)%s%n",
            String.join(" and ", titles),
            load.isOpenLoop() ? String.format(Locale.ROOT, "%,d/s", load.get(LoadKey.RATE)) : "full load",
            runs * titles.size(), WarmUpTime.of(load).text(), Quantity.seconds(load.get(LoadKey.DURATION_NS)),
            load.has(LoadKey.TURNS) ? ", in turns" : "").flush();
    }
}
