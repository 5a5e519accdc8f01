package io.perigee.broker.status;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.latency.Stage;
import io.perigee.broker.latency.StageHistogram;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyEncoder;
import io.perigee.protocol.LatencyQueryDecoder;
import io.perigee.protocol.LatencyReplyEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.ProtocolVersion;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/** Reads a part of a stage's histogram. */
public final class LatencyQueryRequest extends Request
{
    private static final Stage[] STAGES = Stage.values();
    /** Buckets of a histogram that fit a frame, and those that are read for it, because empty ones take time, too. */
    private static final int MAX_BUCKETS = 56;
    private static final int MAX_READ_BUCKETS = 512;

    private final LatencyQueryDecoder frame = new LatencyQueryDecoder();
    private final BrokerContext ctx;
    private final LatencyReplyEncoder reply = new LatencyReplyEncoder();
    private int stageIndex;
    private long fromNs;

    public LatencyQueryRequest(final BrokerContext ctx)
    {
        super(LatencyQueryDecoder.TEMPLATE_ID);
        this.ctx = ctx;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        frame.wrapAndApplyHeader(buffer, offset, header);
        stageIndex = frame.stage();
        fromNs = Math.max(0, frame.fromNs());

        return RequestKind.LATENCY_QUERY;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        return true;
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        if (null != session.user && ErrorCode.OK.status() != status)
        {
            // The usual answer has no status.
            return new ErrorReplyEncoder().wrapAndApplyHeader(buffer, 0, header).status(status)
                .protocolVersion(ProtocolVersion.CURRENT).explanation(ErrorCode.of(status).sentence()).encodedLength();
        }

        final int stageCount = ctx.get(BrokerContext.TRACE_INTERVAL) > 0 ? STAGES.length : 0;
        final Stage stage = stageIndex >= 0 && stageIndex < stageCount ? STAGES[stageIndex] : null;
        final LatencyReplyEncoder.BucketsEncoder buckets =
            reply.wrapAndApplyHeader(buffer, 0, header).stageCount(stageCount).bucketsCount(MAX_BUCKETS);
        final long nextNs = null == stage ? 0 : putBuckets(buckets, ctx.tracer().histogram(stage));
        buckets.resetCountToIndex();

        return reply.nextNs(nextNs).stageName(null == stage ? "" : stage.label()).encodedLength();
    }

    /** Returns the start of the next part, or 0. */
    private long putBuckets(final LatencyReplyEncoder.BucketsEncoder buckets, final StageHistogram histogram)
    {
        long latencyNs = fromNs;
        for (int read = 0, count = 0; !histogram.isPastEnd(latencyNs); read++)
        {
            if (MAX_READ_BUCKETS == read || MAX_BUCKETS == count)
            {
                return latencyNs;
            }
            final long samples = histogram.samples(latencyNs);
            if (samples > 0)
            {
                buckets.next().latencyNs(histogram.middle(latencyNs)).samples(samples);
                count++;
            }
            latencyNs = histogram.next(latencyNs);
        }

        return 0;
    }
}
