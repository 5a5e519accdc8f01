package io.perigee.perf.workload;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.perf.scenario.Carrier;
import io.perigee.perf.scenario.LoadDescription;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.PeerPart;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.Workload;
import io.perigee.server.ConfigFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.Setting;
import io.perigee.settings.TypedText;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static io.perigee.perf.workload.WorkloadKeys.require;

/**
 * One workload: the keys of a file, with the changes that options have made. Immutable. Its methods throw
 * {@link IllegalArgumentException} with the place, the cause and the fix.
 */
public final class Definition
{
    private static final int DEFAULT_WINDOW = 16_384;
    private static final int DEFAULT_SIZE_BYTES = 100;
    private static final String DEFAULT_RATE = "10k";
    /** The first topic at a new broker. Its name is fixed, so that a setting of the broker can refer to it. */
    private static final String OWN_TOPIC = "perf-topic";
    /** The OpenMessaging Benchmark's files ask for full load with this rate. */
    private static final String UNREACHABLE_RATE = "10000000";
    /** Clients with threads keep the bodies of their window in the heap. */
    private static final int DEFAULT_WINDOW_BYTES = 128 << 20;
    /** With its defaults, Apache's client gives up a send that has waited for 3 s. */
    private static final int DEFAULT_CLIENT_WINDOW = 1_024;
    private static final int DEFAULT_PAYLOADS = 1_000;
    /** Each link takes about 10 MiB of shared memory. */
    private static final int MAX_OWN_LINKS = 65;

    private final Path file;
    private final Map<String, Value> values;
    private final List<Definition> references;
    /** The keys as the file has them. */
    private final Map<String, Value> written;

    private record Value(String text, String place)
    {
    }

    /** A workload without keys, which has the name of its file. */
    public Definition(final Path file)
    {
        this(file, Map.of(), List.of(), Map.of());
    }

    private Definition(
        final Path file,
        final Map<String, Value> values,
        final List<Definition> references,
        final Map<String, Value> written)
    {
        this.written = written;
        this.file = file;
        this.values = values;
        this.references = references;
    }

    /** @param place of the key, for messages. */
    public Definition with(final String key, final String text, final String place)
    {
        final String name = WorkloadKeys.find(key, place);
        final Map<String, Value> changed = new LinkedHashMap<>(values);
        changed.keySet().removeIf((other) -> WorkloadKeys.meaning(other).equals(WorkloadKeys.meaning(name)));
        changed.put(name, new Value(text, place));
        return new Definition(file, changed, references, written);
    }

    /** Change keys as in {@code flush=sync,window=256}. */
    public Definition with(final String assignments)
    {
        Definition changed = this;
        for (final String assignment : assignments.split(", *(?=[\\w.]+ *=)"))
        {
            final String[] parts = assignment.split("=", 2);
            require(2 == parts.length, "'" + assignment + "' is not a setting such as flush=sync");
            changed = changed.with(parts[0].strip(), parts[1].strip(), "'" + assignment + "'");
        }
        return changed;
    }

    /** The workload at the end of its document. All further changes are those of options. */
    Definition finished(final List<Definition> others)
    {
        return new Definition(file, values, others, values);
    }

    /** Whether the file has the form of the OpenMessaging Benchmark. No option changes that. */
    public boolean isOfBenchmark()
    {
        return written.containsKey("testDurationMinutes");
    }

    /** Whether the rate is the one with which the files of that benchmark ask for full load. */
    boolean isBeyondReach()
    {
        return isOfBenchmark() && UNREACHABLE_RATE.equals(text("producerRate", ""));
    }

    /** The sides that a comparison measures in turn with this one. */
    public List<Definition> references()
    {
        return references;
    }

    public boolean has(final String key)
    {
        return values.containsKey(key);
    }

    public String text(final String key, final String ifAbsent)
    {
        return has(key) ? values.get(key).text : ifAbsent;
    }

    public boolean isSet(final String key)
    {
        return WorkloadKeys.isTrue(text(key, "false"));
    }

    public String name()
    {
        final String name = text("name", "");
        return name.isEmpty() ? String.valueOf(file.getFileName()).replaceFirst("\\.ya?ml$", "") : name;
    }

    public String target()
    {
        return text("target", Target.PERIGEE.label()).toLowerCase(Locale.ROOT);
    }

    /**
     * The settings of a run at each rate. Duration and warm-up are 0 unless a key has them.
     *
     * @param nameserver of a running broker; empty if the rig starts the target.
     */
    public List<LoadSettings> loads(final String nameserver)
    {
        final LoadSettings settings = new LoadSettings().with(LoadKey.WORKLOAD, Workload.E2E)
            .with(LoadKey.CARRIER, Carrier.IPC).with(LoadKey.FLUSH, "sync")
            .with(LoadKey.SIZE_BYTES, DEFAULT_SIZE_BYTES).with(LoadKey.WINDOW, DEFAULT_WINDOW)
            .with(LoadKey.THREADING, "shared").with(LoadKey.IDLE, "yield")
            .with(LoadKey.NAMESERVER, nameserver).with(LoadKey.ANY_CARRIER, !nameserver.isEmpty())
            .with(LoadKey.TOPIC, nameserver.isEmpty() ? OWN_TOPIC : "");
        for (final String key : WorkloadKeys.names())
        {
            try
            {
                if (has(key))
                {
                    WorkloadKeys.apply(key, text(key, ""), settings);
                }
            }
            catch (final IllegalArgumentException ex)
            {
                final String place = values.get(key).place;
                throw new IllegalArgumentException(place + (place.startsWith("--") ? "" : ": " + key) + ": " +
                    ex.getMessage(), ex);
            }
        }
        complete(settings);
        return steps(settings.get(LoadKey.WINDOW)).stream().distinct()
            .map((step) -> settings.copy().with(LoadKey.RATE, step.rate()).with(LoadKey.WINDOW, step.window()))
            .map((load) -> WorkloadRules.check(this, load)).toList();
    }

    /** The keys as they are written. */
    public ObjectNode toJson()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode().put("name", name());
        values.forEach((key, value) -> json.put(
            key, LoadDescription.withoutSecrets(key + "=" + value.text).substring(key.length() + 1)));
        return json.put("name", name());
    }

    /** An entry of the rates can name a window. An option replaces only the rate or the window, as it says. */
    private List<LoadStep> steps(final int window)
    {
        final String rates = isBeyondReach() ? "max" : text("producerRate", DEFAULT_RATE);
        if (isChanged("window") && !isChanged("producerRate"))
        {
            return WorkloadKeys.steps(rates, window).stream().map((it) -> new LoadStep(it.rate(), window)).toList();
        }
        final boolean isOnlyRateChanged = !isChanged("window") && written.containsKey("producerRate") &&
            values.get("producerRate").place.startsWith("--");
        final List<Integer> windows = !isOnlyRateChanged ? List.of() :
            WorkloadKeys.steps(written.get("producerRate").text, window).stream().map(LoadStep::window).distinct()
                .toList();
        return WorkloadKeys.steps(rates, 1 == windows.size() ? windows.get(0) : window);
    }

    private boolean isChanged(final String key)
    {
        return has(key) && !values.get(key).equals(written.get(key));
    }

    List<String> keysStarting(final String prefix)
    {
        return values.keySet().stream().filter((key) -> key.startsWith(prefix)).toList();
    }

    /** The defaults that depend on other keys. */
    private void complete(final LoadSettings settings)
    {
        if (!has("window"))
        {
            final int widest =
                settings.isRocketMq() && settings.has(LoadKey.CLIENT_DEFAULTS) ? DEFAULT_CLIENT_WINDOW : DEFAULT_WINDOW;
            settings.with(LoadKey.WINDOW, Math.max(settings.get(LoadKey.PRODUCERS),
                Math.min(widest, DEFAULT_WINDOW_BYTES / settings.get(LoadKey.SIZE_BYTES))));
        }
        if (settings.get(LoadKey.BACKLOG) > 0 && !has("lateSubscriptions"))
        {
            settings.with(LoadKey.LATE_SUBSCRIBERS, settings.get(LoadKey.SUBSCRIBERS));
        }
        if (settings.has(LoadKey.SYNCHRONOUS) && (settings.has(LoadKey.CLASSIC) || settings.isRocketMq()))
        {
            settings.with(LoadKey.THREADS, settings.get(LoadKey.PRODUCERS));
        }
        if (has("useRandomizedPayloads") ? !isSet("useRandomizedPayloads") : !has("randomBytesRatio"))
        {
            settings.with(LoadKey.PAYLOADS, 1).with(LoadKey.RANDOM_PERCENT, 0);
            addPayloadFile(settings);
        }
        else if (!has("randomizedPayloadPoolSize"))
        {
            settings.with(LoadKey.PAYLOADS,
                Math.min(DEFAULT_PAYLOADS, WorkloadRules.MAX_PAYLOAD_BYTES / 4 / Sizes.of(settings).max()));
        }
        addFlags(settings);
        if (!Target.of(target()).parts().isEmpty())
        {
            settings.with(LoadKey.PEER_SETTINGS, keysStarting(PeerPart.PREFIX).stream().sorted()
                .map((key) -> key + "=" + text(key, "").replaceAll("\\R", " ")).collect(Collectors.joining("\n")));
        }
    }

    private void addFlags(final LoadSettings settings)
    {
        final List<String> flags = new ArrayList<>();
        final int queues = settings.get(LoadKey.QUEUES);
        for (final Setting<Integer> limit : List.of(BrokerContext.MAX_QUEUES_PER_TOPIC, BrokerContext.MAX_PULLS))
        {
            if (queues > limit.parse(limit.defaultText()))
            {
                flags.add("-D" + limit + "=" + queues);
            }
        }
        // Over UDP the subscribers of a client share their links by default.
        final long links =
            settings.get(LoadKey.PRODUCERS) + (Carrier.UDP == settings.get(LoadKey.CARRIER) ? 0 : settings.consumers());
        if (links > MAX_OWN_LINKS && Target.of(target()).parts().isEmpty() && !settings.has(LoadKey.CLASSIC) &&
            !has(ClientContext.LINKS.name()) && !ClientContext.LINKS.isConfigured())
        {
            flags.add("-D" + ClientContext.LINKS + "=shared");
        }
        keysStarting(WorkloadKeys.SETTING_PREFIX).forEach((key) -> flags.add(flag(key)));
        settings.with(LoadKey.JVM_FLAGS, String.join("\n", flags));
    }

    /** A client would ignore a name that it does not know. */
    private String flag(final String setting)
    {
        final String text = text(setting, "").replace('\n', ' ');
        try
        {
            ConfigFile.check(Map.of(setting, text));
        }
        catch (final CommandException ex)
        {
            throw new IllegalArgumentException(
                LoadDescription.withoutSecrets(values.get(setting).place) + ": " + ex.getMessage(), ex);
        }
        return "-D" + setting + "=" + text;
    }

    /** The OpenMessaging Benchmark runs in the parent of its directory of workloads. */
    private void addPayloadFile(final LoadSettings settings)
    {
        final String name = text("payloadFile", "").replace('\\', '/');
        if (name.isEmpty())
        {
            return;
        }
        final String place = values.get("payloadFile").place + ": the payloadFile '" + name + "' ";
        final Path directory = file.toAbsolutePath().getParent();
        final File found = Stream.of(directory, directory.resolve(".."), Path.of(""))
            .map((parent) -> parent.resolve(TypedText.expandHome(name)).toAbsolutePath().toFile())
            .filter((candidate) -> candidate.isFile() && candidate.canRead()).findFirst().orElse(null);
        require(null != found, place + "is not beside the workload, in its parent or in the current directory: " +
            "correct the path, or remove the key");
        final int length = Sizes.of(settings).max();
        require(found.length() >= length, place + "has " + found.length() + " bytes, but a message has " + length +
            ": lower messageSize, or name a longer file");
        settings.with(LoadKey.PAYLOAD_FILE, found.getPath());
    }
}
