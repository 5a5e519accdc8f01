package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.session.Authorization;
import io.perigee.broker.session.Session;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import io.perigee.protocol.AuthorizeDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogAckDecoder;
import io.perigee.protocol.LogBytesEncoder;
import io.perigee.protocol.LogFetchDecoder;
import io.perigee.protocol.LogRefusalEncoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.SnapshotFetchDecoder;
import io.perigee.protocol.SnapshotPartEncoder;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.collections.ArrayUtil;
import org.agrona.concurrent.status.AtomicCounter;

import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Streams the log to replicas, within their credit. The open fetches are all that it keeps of them. Delivery has one
 * for slaves, copies and repairs, which never have to be cut; the sequencer of a Raft member has one for its followers.
 */
public final class LogShipper
{
    /** Each slave may repair damage, or still have a session that it has lost. */
    static final int MAX_FETCHES = 3 * BrokerContext.MAX_SLAVES;
    private static final int BYTES_PER_TURN = 64 * 1024;
    private static final long REPORT_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(LeaderTime.INTERVAL_MS);
    private static final int BYTES_HEADER_LENGTH =
        MessageHeaderEncoder.ENCODED_LENGTH + LogBytesEncoder.BLOCK_LENGTH + LogBytesEncoder.bytesHeaderLength();
    private static final int PART_HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH +
        SnapshotPartEncoder.BLOCK_LENGTH + SnapshotPartEncoder.bytesHeaderLength();

    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final AuthorizeDecoder authorizeDecoder = new AuthorizeDecoder();
    private final LogFetchDecoder fetchDecoder = new LogFetchDecoder();
    private final LogAckDecoder ackDecoder = new LogAckDecoder();
    private final LogBytesEncoder bytesEncoder = new LogBytesEncoder();
    private final LogRefusalEncoder refusalEncoder = new LogRefusalEncoder();
    private final SnapshotPartEncoder partEncoder = new SnapshotPartEncoder();
    private final CommitLog log;
    private final LogReader reader;
    private final ReplicaState replica;
    private final FetchRule quorum;
    private final BrokerPositions positions;
    /** The shipper whose replicas take readers. */
    private final LogShipper suggested;
    private final FetchLoader loader;
    private final Authorization authorization;
    private final Position shipped;
    private final Position dispatch;
    private final AtomicCounter shippedBytes;
    private final int segmentLength;
    private final long readLag;
    private final long retentionLength;
    private final LongSupplier skippedNs;
    private volatile FetchSession[] fetches = {};

    /**
     * @param toFollowers the shipper whose replicas take readers; null for this one.
     */
    public LogShipper(
        final BrokerContext ctx,
        final CommitLog log,
        final FetchRule rule,
        final LogShipper toFollowers)
    {
        this.log = log;
        this.reader = log.newReader();
        this.replica = ctx.replica();
        this.quorum = rule;
        this.suggested = null == toFollowers ? this : toFollowers;
        this.positions = ctx.positions();
        this.loader = new FetchLoader(ctx, log, rule, () -> fetches);
        this.authorization = new Authorization(ctx.get(BrokerContext.ADMIN_TOKEN));
        this.shipped = rule.shipped();
        this.dispatch = ctx.positions().dispatch();
        this.shippedBytes = ctx.counters().shippedBytes();
        this.segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        this.readLag = ctx.get(BrokerContext.SLAVE_READ_LAG);
        this.retentionLength = ctx.journal().get(JournalContext.RETENTION_LENGTH);
        this.skippedNs = ctx.get(BrokerContext.SKIPPED_TIME);
    }

    /** The duty that waits for the disk on behalf of this one. */
    public Duty loader()
    {
        return loader;
    }

    /**
     * Take a frame of a slave.
     *
     * @return OK, or why the session must end.
     */
    public ErrorCode onFrame(final Session session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        return switch (templateId)
        {
            case LogAckDecoder.TEMPLATE_ID ->
                onAck(find(session), ackDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case LogFetchDecoder.TEMPLATE_ID ->
                onFetch(session, fetchDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case SnapshotFetchDecoder.TEMPLATE_ID ->
                onSnapshotFetch(session, new SnapshotFetchDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
            case AuthorizeDecoder.TEMPLATE_ID ->
            {
                authorizeDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                authorization.onToken(session, authorizeDecoder.token());
                yield ErrorCode.OK;
            }
            default -> ErrorCode.REQUEST_INVALID;
        };
    }

    /** Forget the fetch of a session, if it has one. */
    public void remove(final Session session)
    {
        fetches(ArrayUtil.remove(fetches, find(session)));
    }

    /** Send no further byte for any fetch. */
    public void removeAll()
    {
        fetches(new FetchSession[0]);
    }

    /** Send what is due, a bounded amount for each fetch. */
    public int doWork(final long nowNs)
    {
        final FetchSession[] open = fetches;
        if (0 == open.length && quorum.isAtRest())
        {
            return 0;
        }

        final long durablePosition = shipped.get();
        quorum.update(open, durablePosition, nowNs);
        int workCount = 0;
        for (final FetchSession fetch : open)
        {
            final ErrorCode status = fetch.status;
            if (ErrorCode.OK == status)
            {
                workCount += null == fetch.start ? sendSnapshot(fetch) :
                    fetch.isHeld ? 0 : sendLog(fetch, durablePosition, nowNs);
            }
            else if (null != status)
            {
                refuse(fetch, status);
            }
        }
        reader.release();
        return workCount;
    }

    /**
     * The replica that a reader should go on at. It returns from a slave only well after the point at which it was sent
     * there, so that it does not alternate.
     *
     * @param position of the record that the reader gets.
     * @param choice   spreads readers over the slaves.
     * @return 0 for the master.
     */
    public int suggestedBrokerId(final long position, final long choice)
    {
        final long endPosition = dispatch.get();
        if (positions.term().isFollowing())
        {
            return endPosition - position > readLag / 8 ? replica.brokerId() : 0;
        }
        return readLag > 0 && endPosition - position > readLag ?
            SlaveQuorum.choose(suggested.fetches, endPosition - readLag / 4, choice) : 0;
    }

    private ErrorCode onFetch(final Session session, final LogFetchDecoder frame)
    {
        final long position = frame.position();
        if (position < 0 || 0 != position % RecordLayout.ALIGNMENT || frame.brokerId() < 0 ||
            !FrameChecksum.isValid(headerDecoder, LogFetchDecoder.checksumEncodingOffset()))
        {
            return ErrorCode.REQUEST_INVALID;
        }

        final FetchSession fetch = new FetchSession(
            session, new FetchSession.Start(frame.logId(), position, frame.lastTerm(), frame.lastCrc()));
        fetch.brokerId = frame.brokerId();
        fetch.replicaId = frame.replicaId() < KnownSlaves.MEMBER ? frame.brokerId() : frame.replicaId();
        fetch.limitPosition = Math.max(position, frame.limitPosition());
        fetch.sentPosition = position;
        fetch.acknowledgedPosition = position;
        fetch.id = Math.max(0, frame.fetchId());
        fetch.term = frame.term();
        if (fetch.id > 0)
        {
            remove(session);
        }
        final ErrorCode status = open(fetch);
        if (ErrorCode.OK == status && frame.damagedPosition() >= position)
        {
            log.repairs().request(frame.damagedPosition());
        }
        return status;
    }

    private ErrorCode onSnapshotFetch(final Session session, final SnapshotFetchDecoder frame)
    {
        final FetchSession fetch = new FetchSession(session, null);
        fetch.storedPart = new StoredPart(frame.position(), frame.headerCrc(), frame.storedLengthBytes());
        return open(fetch);
    }

    private ErrorCode open(final FetchSession fetch)
    {
        final boolean isRepair = null != fetch.start && KnownSlaves.MEMBER == fetch.replicaId;
        final ErrorCode status = !quorum.ships() && !isRepair ? ErrorCode.NOT_MASTER :
            !fetch.session.isPeer() && !authorization.isGranted(fetch.session) ? ErrorCode.NOT_AUTHORIZED :
            null != find(fetch.session) ? ErrorCode.REQUEST_INVALID :
            MAX_FETCHES == fetches.length ? ErrorCode.LIMIT_REACHED : ErrorCode.OK;
        if (ErrorCode.OK == status)
        {
            fetch.session.isCopying |= null == fetch.start;
            fetch.status = quorum.decide(fetch);
            fetches(ArrayUtil.add(fetches, fetch));
        }
        else if (ErrorCode.NOT_AUTHORIZED == status)
        {
            fetch.session.onRefusal("replicate", null, null, status);
        }
        return status;
    }

    private void fetches(final FetchSession[] open)
    {
        for (int newer = 0; newer < open.length; newer++)
        {
            open[newer].isSuperseded = false;
            for (int older = 0; older < newer; older++)
            {
                open[older].isSuperseded |= open[older].brokerId == open[newer].brokerId;
            }
        }
        fetches = open;
        loader.wake();
    }

    private ErrorCode onAck(final FetchSession fetch, final LogAckDecoder ack)
    {
        if (!FrameChecksum.isValid(headerDecoder, LogAckDecoder.checksumEncodingOffset()))
        {
            return ErrorCode.FRAME_INVALID;
        }
        if (null == fetch || fetch.id != Math.max(0, ack.fetchId()))
        {
            // The refusal is on its way.
            return ErrorCode.OK;
        }
        if (ack.position() > RecordLayout.nextPosition(fetch.sentPosition, segmentLength))
        {
            return ErrorCode.REQUEST_INVALID;
        }

        fetch.acknowledgedPosition = Math.max(fetch.acknowledgedPosition, ack.position());
        fetch.durablePosition = Math.min(ack.position(), ack.durablePosition());
        fetch.limitPosition = Math.max(fetch.limitPosition, ack.limitPosition());
        if (ack.diskLengthBytes() > 0)
        {
            fetch.wantedPosition = ack.wantedPosition();
            fetch.diskLengthBytes = ack.diskLengthBytes();
        }
        return ErrorCode.OK;
    }

    private FetchSession find(final Session session)
    {
        for (final FetchSession fetch : fetches)
        {
            if (session == fetch.session)
            {
                return fetch;
            }
        }
        return null;
    }

    private int sendLog(final FetchSession fetch, final long durablePosition, final long nowNs)
    {
        final long begin = fetch.sentPosition;
        final long visiblePosition = quorum.visiblePosition(fetch);
        final long inMemory =
            begin < log.windowPosition() ? Math.min(fetch.loadedPosition, durablePosition) : durablePosition;
        final long end = Math.max(begin, Math.min(
            Math.min(inMemory, fetch.limitPosition), (begin | segmentLength - 1) + 1));
        final Session session = fetch.session;
        final Link link = session.link();
        final long timerBaseMs = replica.timerBaseMs;
        final boolean isReportDue = visiblePosition != fetch.sentVisiblePosition ||
            timerBaseMs != fetch.sentTimerBaseMs || nowNs - fetch.sentNs >= REPORT_INTERVAL_NS;

        long position = begin;
        int frames = 0;
        while (position < end && position - begin < BYTES_PER_TURN || isReportDue && 0 == frames)
        {
            final int length = (int)Math.min(end - position, link.maxFrameLengthBytes() - BYTES_HEADER_LENGTH);
            if (!session.tryClaim(bytesEncoder, LogBytesEncoder.bytesHeaderLength() + length))
            {
                break;
            }

            final MutableDirectBuffer buffer = link.claimedBuffer();
            if (length > 0 && !reader.copy(position, length, buffer, link.claimedOffset() + BYTES_HEADER_LENGTH))
            {
                link.abort();
                refuse(fetch, ErrorCode.OFFSET_TOO_SMALL);
                break;
            }
            bytesEncoder.position(position)
                .durablePosition(durablePosition)
                .startPosition(log.minPosition())
                .retentionTimeMs(log.retention().timeMs())
                .retentionLengthBytes(retentionLength)
                .timerBaseMs(timerBaseMs)
                .timerTimeMs(timerBaseMs + TimeUnit.NANOSECONDS.toMillis(nowNs + skippedNs.getAsLong()))
                .fetchId(fetch.id)
                .visiblePosition(visiblePosition);
            FrameChecksum.seal(buffer, link.claimedOffset(), LogBytesEncoder.checksumEncodingOffset());
            buffer.putInt(bytesEncoder.limit(), length, LITTLE_ENDIAN);
            session.commit();
            fetch.sentVisiblePosition = visiblePosition;
            fetch.sentTimerBaseMs = timerBaseMs;
            fetch.sentNs = nowNs;
            position += length;
            frames++;
        }

        if (position > begin)
        {
            fetch.sentPosition = position;
            shippedBytes.getAndAddRelease(position - begin);
        }
        return frames;
    }

    private int sendSnapshot(final FetchSession fetch)
    {
        final Session session = fetch.session;
        final Link link = session.link();
        final ByteBuffer slice = fetch.snapshotSlice;
        final int length =
            null == slice ? 0 : Math.min(slice.remaining(), link.maxFrameLengthBytes() - PART_HEADER_LENGTH);
        if (0 == length || !session.tryClaim(partEncoder, SnapshotPartEncoder.bytesHeaderLength() + length))
        {
            return 0;
        }

        partEncoder.minPosition(log.minPosition())
            .identityLengthBytes(fetch.identityLength)
            .totalLengthBytes(fetch.snapshotLength)
            .skippedLengthBytes(fetch.skippedLength)
            .putBytes(slice.array(), slice.position(), length);
        session.commit();
        fetch.sentSnapshotLength += length;
        fetch.snapshotSlice = slice.position(slice.position() + length).hasRemaining() ? slice : null;
        if (fetch.snapshotLength == fetch.sentSnapshotLength + fetch.skippedLength)
        {
            remove(session);
        }
        return 1;
    }

    private void refuse(final FetchSession fetch, final ErrorCode status)
    {
        final Session session = fetch.session;
        final Link link = session.link();
        if (session.tryClaim(refusalEncoder, 0))
        {
            refusalEncoder.durablePosition(shipped.get())
                .fetchId(fetch.id)
                .conflictTerm(null == fetch.conflict ? -1 : fetch.conflict.term())
                .conflictEndPosition(null == fetch.conflict ? 0 : fetch.conflict.endPosition())
                .status(status.status());
            FrameChecksum.seal(link.claimedBuffer(), link.claimedOffset(), LogRefusalEncoder.checksumEncodingOffset());
            session.commit();
            remove(session);
        }
    }
}
