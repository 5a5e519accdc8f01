package io.perigee.perf.scenario;

import io.perigee.broker.config.BrokerContext;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.concurrent.TimeUnit;

/**
 * The settings of a run as a report shows them.
 */
final class LoadDescription
{
    private static final double NANOS_PER_SECOND = 1e9;

    private LoadDescription()
    {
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
        node.put("transport", settings.transportLabel());
        node.put("size", settings.sizeBytes());
        node.put("load", settings.has(LoadFlag.MIXED) ? "mixed" : "uniform");
        node.put("subscribers", settings.subscribers());
        node.put("direct", settings.has(LoadFlag.DIRECT));
        node.put("placed", settings.has(LoadFlag.PLACED));
        node.put("window", settings.window());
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
        else if (hasBrokerSettings(settings))
        {
            node.put("flush", settings.flush());
            if (null != settings.during())
            {
                node.put("during", settings.during().label());
            }
            node.put("threading", settings.threading());
            node.put("brokerGc", Peer.ROCKETMQ == settings.peer() ? "g1" : settings.isEpsilon() ? "epsilon" : "serial");
        }
        return node;
    }

    private static boolean hasBrokerSettings(final LoadSettings settings)
    {
        return Workload.ECHO != settings.workload() && Workload.ECHO_THROUGHPUT != settings.workload() &&
            settings.peerLib().isEmpty();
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
