package io.perigee.perf;

import io.perigee.perf.process.JvmFlags;
import io.perigee.perf.process.TextFiles;
import io.perigee.perf.report.Report;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.workload.Definition;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The options that a workload file shares with the commands that need none. Most of them replace a key of the
 * workload, which reads and checks their text.
 */
class RunOptions
{
    static final String QUICK = "warmup=2s,duration=3s";

    private static final Map<String, String> KEY_BY_OPTION = new HashMap<>(Map.of("--rate", "producerRate",
        "--size", "messageSize", "--subscribers", "subscriptionsPerTopic", "--round-trip", "roundTrip",
        "--link-rate", "linkRate", "--link-queue", "linkQueue"));

    static
    {
        Stream.of("duration", "warmup", "window", "transport", "flush", "threading", "idle", "retention", "direct",
            "placed", "slaves", "replicas", "level", "loss", "network", "secure")
            .forEach((key) -> KEY_BY_OPTION.put("--" + key, key));
    }

    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--rate", paramLabel = "N", converter = Converters.Rate.class,
        description = "messages per second; max: as fast as the window allows (default: 50k; max with a window of 1)")
    private Long rate;

    @Option(names = "--size", paramLabel = "BYTES", defaultValue = "100", converter = Converters.Bytes.class,
        description = "length of a message's body (default: ${DEFAULT-VALUE})")
    private long sizeBytes;

    @Option(names = "--subscribers", paramLabel = "N",
        description = "subscribers that each receive every message (default: ${DEFAULT-VALUE})")
    private int subscribers = 1;

    @Option(names = "--direct", description = "subscribers of Perigee read the log directly")
    private boolean isDirect;

    @Option(names = "--placed",
        description = "give the threads that carry messages the hot cores, as --cores auto does, on both sides")
    private boolean isPlaced;

    @Option(names = "--duration", paramLabel = "TIME", defaultValue = "20s", converter = Converters.Duration.class,
        description = "length of the measurement (default: ${DEFAULT-VALUE})")
    private long durationNs;

    @Option(names = "--warmup", paramLabel = "TIME|auto", defaultValue = "10s", converter = Converters.WarmUp.class,
        description = "load before the measurement; auto: until it is steady, for at most 2m or as in auto/5m " +
        "(default: ${DEFAULT-VALUE}; 60s with Apache's client)")
    private WarmUpTime warmUp;

    @Option(names = "--window", paramLabel = "N", defaultValue = "4096", converter = Converters.Count.class,
        description = "maximum number of unacknowledged messages (default: ${DEFAULT-VALUE})")
    private long window;

    @Option(names = "--transport", paramLabel = "ipc|udp",
        description = "transport of the messages (default: ipc; limits: both)")
    private String transport;

    @Option(names = "--flush", paramLabel = "async|sync", defaultValue = "async",
        description = "whether an acknowledgement waits for the disk (default: ${DEFAULT-VALUE})")
    private String flush;

    @Option(names = "--threading", paramLabel = "shared|dedicated", defaultValue = "shared",
        description = "threads of the broker (default: ${DEFAULT-VALUE})")
    private String threading;

    @Option(names = "--idle", paramLabel = "spin|yield|backoff",
        description = "idle strategy of all threads, in all processes (default: Perigee's own; the load yields)")
    private String idle;

    @Option(names = "--runs", paramLabel = "N",
        description = "number of runs, each in new JVMs (default: 5; limits: 1)")
    private Integer runs;

    @Option(names = "--retention", paramLabel = "BYTES", converter = Converters.Bytes.class,
        description = "longest log of the broker, so that a long run also deletes segments (default: no bound)")
    private long retentionBytes;

    @Option(names = "--data", paramLabel = "DIR",
        description = "parent of the data directory (default: a temporary directory)")
    private Path dataDirectory;

    @Option(names = "--nameserver", paramLabel = "HOST:PORT",
        description = "measure a running broker")
    private String nameserver = "";

    @Option(names = "--jvm-options", paramLabel = "FLAGS", defaultValue = "",
        description = "additional flags of every measured JVM")
    private String jvmOptions;

    @Option(names = "--quick", description = "one run of 3 s after 2 s of warm-up, as a functional check")
    private boolean isQuick;

    @Option(names = "--slaves", paramLabel = "N",
        description = "attach slaves over UDP, in turn with a standalone broker, and print the ratios")
    private int slaves;

    @Option(names = "--replicas", paramLabel = "N", description = "measure a Raft group of so many members")
    private int replicas;

    @Option(names = "--level", paramLabel = "LEVEL",
        description = "what an acknowledgement waits for: master (default) or replicated with --slaves; durable " +
        "(default), replicated or leader with --replicas")
    private String level;

    @Option(names = "--network", paramLabel = "loopback|ethernet",
        description = "ethernet: UDP and TCP meet an MTU of 1500 (default: loopback)")
    private String network;

    @Option(names = "--round-trip", paramLabel = "TIME", converter = Converters.Duration.class,
        description = "run brokers and clients in network namespaces, with this round trip between them; needs root")
    private long roundTripNs;

    @Option(names = "--loss", paramLabel = "PERCENT", converter = Converters.Percent.class,
        description = "the same, and lose this part of all packets")
    private double lossPercent;

    @Option(names = "--link-rate", paramLabel = "BITS",
        description = "the same, and limit the link to each host to so many bits per second, such as 100m")
    private String linkRate;

    @Option(names = "--link-queue", paramLabel = "BYTES",
        description = "bytes that can wait for such a link; further packets are dropped (default: 128KiB)")
    private String linkQueue;

    @Option(names = "--out", paramLabel = "DIR",
        description = "directory for report.html, result.json, .hlog and .hgrm files")
    private Path outDirectory;

    @Option(names = {"-o", "--output"}, paramLabel = "table|json", defaultValue = "table",
        description = "format of the report (default: ${DEFAULT-VALUE})")
    private String output;

    /** A workload with the keys of the options that the user has given. */
    final Definition withOptions(final Definition workload)
    {
        return with(workload, spec.commandLine().getParseResult().matchedOptions(), (option) ->
            0 == option.arity().max() ? Objects.toString(option.getValue()) : option.originalStringValues().get(0));
    }

    /** A workload with the defaults that the help shows. */
    final Definition withDefaults(final Definition workload)
    {
        return with(workload, spec.options(), OptionSpec::defaultValue);
    }

    /** Whether the user has given an option of this command, with a value that has an effect. */
    final boolean isUsed(final String name)
    {
        final OptionSpec option = spec.commandLine().getParseResult().matchedOption(name);
        return null != option &&
            !Objects.toString(option.getValue()).equalsIgnoreCase(Objects.toString(option.initialValue()));
    }

    final boolean isGiven(final String name)
    {
        return spec.commandLine().getParseResult().hasMatchedOption(name);
    }

    /** Check the options that replace no key. */
    final void checkReport()
    {
        checkRange("--runs", runsOr(1), 1, 1000);
        checkName("-o", output, "table", "json");
    }

    final Rig newRig()
    {
        return new Rig(new JvmFlags(jvmOptions), dataDirectory, outDirectory);
    }

    final ObjectNode environment()
    {
        return Environment.describe(new JvmFlags(jvmOptions).common(), dataDirectory);
    }

    /** Print a report in the chosen format. */
    final void print(final String text, final JsonNode json)
    {
        spec.commandLine().getOut().println(isJson() ? json.toPrettyString() : text);
        spec.commandLine().getOut().flush();
    }

    /** Write a result to the output directory, if there is one. */
    final void save(final String name, final JsonNode json)
    {
        if (null != outDirectory)
        {
            TextFiles.replace(outDirectory.resolve(name), json.toPrettyString() + "\n");
        }
    }

    /** Write the page of a report to the output directory, if there is one. */
    final void save(final Report report)
    {
        if (null != outDirectory)
        {
            TextFiles.replace(outDirectory.resolve(Report.PAGE), report.html());
            spec.commandLine().getErr().println("report: " + outDirectory.resolve(Report.PAGE));
        }
    }

    final int runsOr(final int defaultRuns)
    {
        return isQuick ? 1 : null == runs ? defaultRuns : runs;
    }

    final boolean isQuick()
    {
        return isQuick;
    }

    final boolean isJson()
    {
        return "json".equals(output);
    }

    final String nameserver()
    {
        return nameserver;
    }

    final String jvmOptions()
    {
        return jvmOptions;
    }

    final Path outDirectory()
    {
        return outDirectory;
    }

    final Path dataDirectory()
    {
        return dataDirectory;
    }

    /** Read an input, and report an {@link IllegalArgumentException} as a mistake of the user. */
    final <T> T checked(final Supplier<T> reader)
    {
        return PerfCommand.checked(spec, reader);
    }

    final void checkRange(final String option, final long value, final long min, final long max)
    {
        require(min <= value && value <= max, option + " must be " + min + " to " + max + ", not " + value);
    }

    /** @param value null if the option is absent. */
    final void checkName(final String option, final String value, final String... names)
    {
        require(null == value || List.of(names).contains(value.toLowerCase(Locale.ROOT)),
            option + " must be one of " + String.join(", ", names) + ", not '" + value + "'");
    }

    final void require(final boolean isValid, final String sentence)
    {
        if (!isValid)
        {
            throw new ParameterException(spec.commandLine(), sentence);
        }
    }

    /** @param texts null for an option that changes nothing. */
    private static Definition with(
        final Definition workload, final List<OptionSpec> options, final Function<OptionSpec, String> texts)
    {
        Definition changed = workload;
        for (final OptionSpec option : options)
        {
            final String name = option.longestName();
            if (KEY_BY_OPTION.containsKey(name) && null != texts.apply(option))
            {
                changed = changed.with(KEY_BY_OPTION.get(name), texts.apply(option), name);
            }
        }
        return changed;
    }
}
