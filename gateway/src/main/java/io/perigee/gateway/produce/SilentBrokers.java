package io.perigee.gateway.produce;

import io.perigee.client.BrokerInfo;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.Refusals;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Finds the sends that a client should repeat at another broker. The session of a killed broker outlasts a client's
 * timeout, but its keep-alives stop. Those of a broker that is only slow continue.
 */
final class SilentBrokers
{
    /** Longer than the time between two keep-alives. */
    private static final long QUIET_NS = MILLISECONDS.toNanos(500);
    private static final long CHECK_INTERVAL_MS = 100;
    /** Silence is counted in checks, so that a pause of the gateway is not taken for one of a broker. */
    private static final int SILENT_CHECKS = 10;
    private static final int MAX_ROUTES = 4096;

    private final Map<String, Silence> silenceByBroker = new HashMap<>();
    private final Loop loop;
    private final Cluster cluster;
    private final Redirects redirects;

    SilentBrokers(final Loop loop, final Cluster cluster)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.redirects = new Redirects(loop);
    }

    Silence watch(final Broker broker, final DefaultPublisher publisher)
    {
        final Silence silence = new Silence();
        silenceByBroker.put(broker.name(), silence);
        loop.every(CHECK_INTERVAL_MS, () -> silence.check(broker, publisher));
        return silence;
    }

    private boolean hasTaker(final List<BrokerInfo> route)
    {
        return route.stream().anyMatch(this::takesSends);
    }

    private boolean takesSends(final BrokerInfo other)
    {
        return Permission.isWritable(other.permission()) && other.writeQueueCount() > 0 &&
            0 == silenceByBroker.get(other.name()).checkCount;
    }

    /** Of one broker. */
    final class Silence
    {
        /** Each is empty until the answer. One without another broker is queried every second. */
        private final Map<String, List<BrokerInfo>> routeByTopic = new HashMap<>();
        private long checkCount;
        /** Never true of a Raft group, whose next leader stores the unanswered sends once. */
        private boolean isLasting;

        boolean shouldMove(final Send send)
        {
            return isLasting && send.request.awaitsResponse() && !(send instanceof Recall) &&
                hasTaker(route(send.topic));
        }

        void fail(final Send send, final ErrorCode code)
        {
            final Refusal refusal = Refusals.of(code, send.broker.name());
            if (shouldMove(send))
            {
                redirects.fail(send.request, refusal);
            }
            else
            {
                send.request.fail(refusal);
            }
        }

        private List<BrokerInfo> route(final String topic)
        {
            if (routeByTopic.size() < MAX_ROUTES && null == routeByTopic.putIfAbsent(topic, List.of()))
            {
                cluster.route(topic, (code, route) -> routeByTopic.replace(topic, route));
            }
            return routeByTopic.getOrDefault(topic, List.of());
        }

        private void check(final Broker broker, final DefaultPublisher publisher)
        {
            checkCount = publisher.hasHeardWithin(QUIET_NS) ? 0 : checkCount + 1;
            isLasting = checkCount >= SILENT_CHECKS && 0 == broker.info().memberId();
            if (!isLasting)
            {
                routeByTopic.clear();
            }
            else if (0 == checkCount % SILENT_CHECKS)
            {
                routeByTopic.values().removeIf((route) -> !hasTaker(route));
            }
        }
    }
}
