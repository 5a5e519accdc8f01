package io.perigee.perf.scenario;

import io.perigee.broker.config.BrokerContext;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The settings of a run as a report shows them.
 */
public final class LoadDescription
{
    /** The keys that describe the messages and clients. The others describe the set-up and the length of a run. */
    public static final List<String> LOAD_KEYS = Stream.concat(
        Stream.of("size", "sizes", "load", "subscribers", "useCase", "synchronous"),
        Stream.of(LoadCount.values()).map(LoadDescription::key)).toList();
    private static final double NANOS_PER_SECOND = 1e9;

    private LoadDescription()
    {
    }

    /** Settings in the form {@code name=value}, with the values of tokens and passwords hidden. */
    public static String withoutSecrets(final String setting)
    {
        return setting.replaceAll("(?im)^([^=\\n]*(token|password|secret)[^=\\n]*=).*", "$1(hidden)");
    }

    static ObjectNode toJson(final LoadSettings settings)
    {
        final ObjectNode node = JsonNodeFactory.instance.objectNode();
        if (null != settings.peer())
        {
            node.put("peer", settings.peer().label());
        }
        if (settings.replicas() > 0)
        {
            node.put("replicas", settings.replicas()).put("level", BrokerContext.LEVEL.format(settings.level()));
        }
        if (settings.isImpaired())
        {
            node.put("roundTripUs", TimeUnit.NANOSECONDS.toMicros(settings.roundTripNs()))
                .put("lossPercent", settings.lossPercent());
        }
        if (settings.slaves() > 0)
        {
            node.put("slaves", settings.slaves()).put("requiredSlaves", settings.requiredSlaves());
        }
        if (settings.has(LoadFlag.SECURE))
        {
            node.put("secure", true);
        }
        if (settings.retentionBytes() > 0)
        {
            node.put("retentionBytes", settings.retentionBytes());
        }
        addApi(settings, node);
        addShape(settings, node);
        node.put("transport", settings.transportLabel());
        node.put("size", settings.sizeBytes());
        node.put("load", settings.has(LoadFlag.MIXED) ? "mixed" : "uniform");
        node.put("subscribers", settings.subscribers());
        node.put("direct", settings.has(LoadFlag.DIRECT));
        node.put("placed", settings.has(LoadFlag.PLACED));
        node.put("window", settings.window());
        if (settings.isOpenLoop())
        {
            node.put("rate", settings.rate());
        }
        if (0 < settings.messages())
        {
            node.put("messages", settings.messages());
        }
        else
        {
            node.put("durationSeconds", settings.durationNs() / NANOS_PER_SECOND);
        }
        node.put("warmupSeconds", settings.warmupNs() / NANOS_PER_SECOND);
        node.put("idle", settings.idle());
        node.put("singleJvm", settings.isSingleJvm());
        node.put("scaled", settings.isScaled());
        if (!settings.nameserver().isEmpty())
        {
            node.put("nameserver", settings.nameserver());
        }
        else if (!settings.workload().isEcho())
        {
            node.put("flush", settings.flush());
            if (null != settings.during())
            {
                node.put("during", settings.during().label());
            }
            node.put("threading", settings.threading());
            node.put("brokerGc", collector(settings));
        }
        return node;
    }

    private static String collector(final LoadSettings settings)
    {
        if (Peer.ROCKETMQ == settings.peer() || Peer.KAFKA == settings.peer())
        {
            return "g1";
        }
        final String jvm = settings.isEpsilon() ? "epsilon" : "serial";
        return Peer.NATS == settings.peer() ? "go" : jvm;
    }

    /** Defaults are left out, so that results of earlier versions can be compared. */
    private static void addShape(final LoadSettings settings, final ObjectNode node)
    {
        Stream.of(LoadCount.values())
            .filter((count) -> settings.get(count) != count.defaultValue(settings.has(LoadFlag.MIXED)))
            .forEach((count) -> node.put(key(count), settings.get(count)));
        final Sizes sizes = Sizes.of(settings);
        if (sizes.min() != sizes.max() && !settings.has(LoadFlag.MIXED))
        {
            node.put("sizes", settings.get(LoadText.SIZES));
        }
        if (UseCase.PUB_SUB != settings.useCase())
        {
            node.put("useCase", settings.useCase().label());
        }
        Stream.of(LoadFlag.SYNCHRONOUS, LoadFlag.IDEMPOTENT, LoadFlag.CLIENT_DEFAULTS, LoadFlag.LIVE, LoadFlag.MERGED,
            LoadFlag.BURST, LoadFlag.SHARED_LINKS).filter(settings::has).forEach((flag) -> node.put(key(flag), true));
        if (settings.silenceNs() > 0)
        {
            node.put("silenceSeconds", settings.silenceNs() / NANOS_PER_SECOND);
        }
        if (!settings.get(LoadText.PAYLOAD_FILE).isEmpty())
        {
            node.put("payloadFile", Path.of(settings.get(LoadText.PAYLOAD_FILE)).getFileName().toString());
        }
        if (!settings.get(LoadText.JVM_FLAGS).isEmpty())
        {
            node.put("flags", withoutSecrets(settings.get(LoadText.JVM_FLAGS)).replace('\n', ' '));
        }
    }

    private static String key(final Enum<?> constant)
    {
        return Pattern.compile("_(.)").matcher(constant.name().toLowerCase(Locale.ROOT))
            .replaceAll((letter) -> letter.group(1).toUpperCase(Locale.ROOT));
    }

    private static void addApi(final LoadSettings settings, final ObjectNode node)
    {
        if (settings.isRocketMq())
        {
            node.put("api", Peer.ROCKETMQ.label());
        }
        else if (settings.isClassic())
        {
            node.put("api", settings.has(LoadFlag.POLLING) ? "classic-polling" : "classic");
        }
    }
}
