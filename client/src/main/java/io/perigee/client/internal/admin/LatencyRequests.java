package io.perigee.client.internal.admin;

import io.perigee.client.StageLatency;
import io.perigee.client.internal.AccessRefusals;
import io.perigee.protocol.LatencyReplyDecoder;
import org.agrona.collections.LongArrayList;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;

import static io.perigee.client.internal.admin.PendingRequest.check;

/**
 * Collects the histograms of a broker. They come in small parts, so that no duty cycle of the broker takes long.
 */
final class LatencyRequests
{
    private static final int MAX_STAGES = 64;

    record Part(String stage, int stageCount, long nextNs, long[] pairs)
    {
        static Part decode(final LatencyReplyDecoder reply)
        {
            final LongArrayList pairs = new LongArrayList();
            for (final LatencyReplyDecoder.BucketsDecoder bucket : reply.buckets())
            {
                pairs.addLong(bucket.latencyNs());
                pairs.addLong(bucket.samples());
            }
            return new Part(reply.stageName(), reply.stageCount(), reply.nextNs(), pairs.toLongArray());
        }
    }

    private LatencyRequests()
    {
    }

    static List<StageLatency> collect(final AdminProxy requests, final Function<LongSupplier, PendingRequest> sender)
    {
        final List<StageLatency> stages = new ArrayList<>();
        StageLatency stage = null;
        long nextNs = 0;
        int stageCount = 1;
        while (stages.size() < stageCount)
        {
            final long fromNs = nextNs;
            final Part part = check(sender.apply(() -> requests.latencyQuery(stages.size(), fromNs))
                .ifDenied(AccessRefusals.NEEDS_MONITOR), "").latency();
            stageCount = Math.min(part.stageCount(), MAX_STAGES);
            final StageLatency added = new StageLatency(part.stage(), part.pairs());
            stage = 0 == fromNs ? added : stage.plus(added);
            nextNs = part.nextNs() > fromNs ? part.nextNs() : 0;
            if (0 == nextNs && stages.size() < stageCount)
            {
                stages.add(stage);
            }
        }

        return stages;
    }
}
