package io.perigee.broker.everything.world;

import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.BlockPartDecoder;
import io.perigee.protocol.DirectReportDecoder;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.PassRequestDecoder;
import io.perigee.sim.FrameTap;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Counts the messages that each process has read from each kind of log stream, by its reports to the brokers. A count
 * errs on the low side: it omits the first report after a change of the source, and all frames of shared links.
 */
public final class PassTap implements FrameTap
{
    /** A log stream that needs more than a large share. */
    public enum Path
    {
        /** An own stream that is more than a segment before the end of the log. */
        LATE_STREAM,
        PROCESS_STREAM,
        SHARED_STREAM
    }

    private final int segmentLength;
    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PassRequestDecoder request = new PassRequestDecoder();
    private final DirectReportDecoder report = new DirectReportDecoder();
    private final BlockPartDecoder part = new BlockPartDecoder();
    private final UnsafeBuffer blockHeader = new UnsafeBuffer(new byte[BlockLayout.HEADER_LENGTH]);
    private final Map<SessionKey, Pass> passes = new HashMap<>();
    private final Map<Reader, Long> counts = new HashMap<>();
    private final Set<Integer> receiverIds = new HashSet<>();

    PassTap(final int segmentLength)
    {
        this.segmentLength = segmentLength;
    }

    public long messageCount(final Application process, final Path path)
    {
        return counts.getOrDefault(new Reader(process.actor.id(), path), 0L);
    }

    /** Whether a broker has sent records of a log stream to a process. */
    public boolean hasBlocks(final Application process)
    {
        return receiverIds.contains(process.actor.id());
    }

    @Override
    public void onFrame(
        final int senderId, final int receiverId, final DirectBuffer buffer, final int offset, final int length)
    {
        switch (FrameGuard.check(buffer, offset, length))
        {
            case PassRequestDecoder.TEMPLATE_ID ->
            {
                request.wrapAndApplyHeader(buffer, offset, header);
                pass(senderId, receiverId, request.sessionId()).onSource(Source.values()[request.source()]);
            }
            case DirectReportDecoder.TEMPLATE_ID ->
            {
                report.wrapAndApplyHeader(buffer, offset, header);
                onReport(senderId, pass(senderId, receiverId, report.sessionId()));
            }
            case BlockPartDecoder.TEMPLATE_ID ->
            {
                part.wrapAndApplyHeader(buffer, offset, header);
                onPart(receiverId, pass(receiverId, senderId, part.sessionId()));
            }
            default ->
            {
            }
        }
    }

    private void onPart(final int clientId, final Pass pass)
    {
        if (0 == part.blockOffset() && part.sliceLength() > BlockLayout.HEADER_LENGTH)
        {
            receiverIds.add(clientId);
            part.getSlice(blockHeader, 0, BlockLayout.HEADER_LENGTH);
            final long logEnd = BlockLayout.endPosition(blockHeader) + BlockLayout.lagBytes(blockHeader);
            pass.isLate |= logEnd - BlockLayout.startPosition(blockHeader) > segmentLength;
        }
    }

    private void onReport(final int clientId, final Pass pass)
    {
        final boolean isFirst = pass.reportedPullIds.add(report.pullId());
        final Path path = switch (pass.source)
        {
            case OWN_STREAM -> pass.isLate ? Path.LATE_STREAM : null;
            case PROCESS_STREAM -> isFirst ? null : Path.PROCESS_STREAM;
            case SHARED_STREAM -> isFirst ? null : Path.SHARED_STREAM;
            case WINDOW -> null;
        };
        pass.isLate &= 0 == report.messageCount();
        if (null != path)
        {
            counts.merge(new Reader(clientId, path), report.messageCount(), Long::sum);
        }
    }

    private Pass pass(final int clientId, final int brokerId, final long sessionId)
    {
        return passes.computeIfAbsent(new SessionKey(clientId, brokerId, sessionId), (_) -> new Pass());
    }

    private record SessionKey(int clientId, int brokerId, long sessionId)
    {
    }

    private record Reader(int clientId, Path path)
    {
    }

    private static final class Pass
    {
        /** Since the last change of the source. */
        private final Set<Long> reportedPullIds = new HashSet<>();
        private Source source = Source.OWN_STREAM;
        private boolean isLate;

        void onSource(final Source named)
        {
            if (named != source)
            {
                source = named;
                reportedPullIds.clear();
            }
        }
    }
}
