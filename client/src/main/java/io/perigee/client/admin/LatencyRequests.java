package io.perigee.client.admin;

import io.perigee.client.StageLatency;
import io.perigee.protocol.LatencyReplyDecoder;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;

import static io.perigee.client.admin.PendingRequest.check;

/**
 * Collects the histograms of a broker. They come in small parts, so that no duty cycle of the broker takes long.
 */
final class LatencyRequests
{
    private static final int MAX_STAGES = 64;

    record Part(String stage, int stageCount, long nextNs, SortedMap<Long, Long> buckets)
    {
        static Part decode(final LatencyReplyDecoder reply)
        {
            final SortedMap<Long, Long> buckets = new TreeMap<>();
            reply.buckets().forEach((bucket) -> buckets.put(bucket.latencyNs(), bucket.samples()));
            return new Part(reply.stageName(), reply.stageCount(), reply.nextNs(), buckets);
        }
    }

    private LatencyRequests()
    {
    }

    static List<StageLatency> collect(final AdminProxy requests, final Function<LongSupplier, PendingRequest> sender)
    {
        final List<StageLatency> stages = new ArrayList<>();
        final SortedMap<Long, Long> buckets = new TreeMap<>();
        long nextNs = 0;
        int stageCount = 1;
        while (stages.size() < stageCount)
        {
            final long fromNs = nextNs;
            final Part part = check(sender.apply(() -> requests.latencyQuery(stages.size(), fromNs)), "").latency();
            stageCount = Math.min(part.stageCount(), MAX_STAGES);
            buckets.putAll(part.buckets());
            nextNs = part.nextNs() > fromNs ? part.nextNs() : 0;
            if (0 == nextNs && stages.size() < stageCount)
            {
                stages.add(new StageLatency(part.stage(), buckets));
                buckets.clear();
            }
        }

        return stages;
    }
}
