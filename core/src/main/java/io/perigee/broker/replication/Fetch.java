package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.LogRetention;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.replica.RecordStream;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogAckEncoder;
import io.perigee.protocol.LogBytesDecoder;
import io.perigee.protocol.LogFetchEncoder;
import io.perigee.protocol.LogRefusalDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.SnapshotFetchEncoder;
import io.perigee.protocol.SnapshotPartDecoder;
import io.perigee.raft.RaftLog;
import io.perigee.transport.Lane;
import io.perigee.transport.TransportException;
import org.agrona.DirectBuffer;

import java.util.function.IntSupplier;

import static io.perigee.broker.config.BrokerContext.ADMIN_TOKEN;

/**
 * The slave's side of a fetch, for its first copy, its tail and its repairs alike. The owner takes records from the
 * stream; the credit follows them, and so bounds the stream. A refusal ends the session with its status.
 */
public final class Fetch implements AutoCloseable
{
    private static final int MAX_CREDIT_LENGTH = 8 * 1024 * 1024;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final LogAckEncoder ackEncoder = new LogAckEncoder();
    private final LogBytesDecoder bytesDecoder = new LogBytesDecoder();
    private final BrokerContext ctx;
    private final MasterSession session;
    private final RecordStream records;
    private final LeaderTime leaderTime;
    private final int creditLength;
    /** Encodes the request that is still to be sent, and returns its length; null if there is none. */
    private IntSupplier request;
    private ErrorCode reportedCode = ErrorCode.OK;
    private boolean isAccepted;
    private long acknowledgedPosition;
    private long limitPosition;
    private long masterPosition;
    /** Of the last record that arrived damaged. */
    private long damagedPosition = -1;
    private long visiblePosition;
    /** What the master keeps, and the time of its timers, as of its last frame. */
    private long masterStartPosition;
    private long masterRetentionMs;
    private long masterRetentionLength;
    private long timerBaseMs;
    private long timerTimeMs;
    private long wantedPosition;
    private long diskLengthBytes;
    /** Whether this fetch has not reported those two yet. */
    private boolean isDiskReportDue;
    private Origin origin;

    /** On the peer lane: of the current fetch, and the term in which its receiver leads. Otherwise 0. */
    private long id;
    private long term;
    private long acknowledgedDurablePosition;
    private ErrorCode failure = ErrorCode.OK;
    private RaftLog.Conflict conflict;

    public Fetch(final BrokerContext ctx)
    {
        this(ctx, SourceLookup.of(ctx), Lane.DELIVERY);
    }

    public Fetch(final BrokerContext ctx, final SourceLookup lookup, final Lane lane)
    {
        final int segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        this.ctx = ctx;
        session = new MasterSession(ctx, lookup, lane, this::onFrame);
        records = new RecordStream(segmentLength);
        leaderTime = new LeaderTime(ctx);
        creditLength = Math.min(MAX_CREDIT_LENGTH, segmentLength / 4);
    }

    public MasterSession session()
    {
        return session;
    }

    public RecordStream records()
    {
        return records;
    }

    /** Ask for the {@link #origin()}, in a session that has just been opened. */
    void requestOrigin(final StoredPart part)
    {
        origin = new Origin();
        limitPosition = -1;
        request = () -> new SnapshotFetchEncoder().wrapAndApplyHeader(session.request(), 0, headerEncoder)
            .position(part.position()).headerCrc(part.headerCrc()).storedLengthBytes(part.length()).limit();
    }

    /** Null until its headers have arrived. */
    Origin origin()
    {
        return null != origin && origin.hasHeaders() ? origin : null;
    }

    /**
     * Ask for the log after a record.
     *
     * @param lastTerm of that record; 0 if it is not known.
     * @param brokerId 0 unless this slave is to count, or this is a member.
     */
    public void requestLog(
        final long logId, final long endPosition, final long lastTerm, final int lastCrc, final int brokerId)
    {
        records.begin(endPosition, lastTerm > 0, lastCrc);
        leaderTime.reset();
        isAccepted = false;
        acknowledgedPosition = records.position();
        limitPosition = records.position() + creditLength;
        acknowledgedDurablePosition = 0;
        isDiskReportDue = diskLengthBytes > 0;
        request = () ->
        {
            final int length = new LogFetchEncoder().wrapAndApplyHeader(session.request(), 0, headerEncoder)
                .logId(logId).position(records.position()).lastTerm(lastTerm).limitPosition(limitPosition)
                .lastCrc(lastCrc).brokerId(brokerId).fetchId(id).term(term).damagedPosition(damagedPosition)
                .replicaId(session.hasAlternatives() ? KnownSlaves.MEMBER : ctx.replica().brokerId()).limit();
            FrameChecksum.seal(session.request(), 0, LogFetchEncoder.checksumEncodingOffset());
            damagedPosition = damagedPosition < records.position() ? -1 : damagedPosition;

            return length;
        };
    }

    /** On the peer lane: drop all further frames of the last fetch. The next one is for the leader of a term. */
    public void renew(final long leaderTerm)
    {
        id++;
        term = leaderTerm;
        request = null;
        isAccepted = false;
        failure = ErrorCode.OK;
    }

    /** On the peer lane: why the fetch is over; OK while it is not. */
    public ErrorCode failure()
    {
        return failure;
    }

    /** Where the logs differ, as of the last refusal; null if that has not named it. */
    public RaftLog.Conflict conflict()
    {
        return conflict;
    }

    /** Send the request, and receive. For an open session. */
    public int poll(final long nowNs)
    {
        final int frames = session.poll(nowNs);
        if (null != request && session.isOpen() && session.send(request.getAsInt()))
        {
            request = null;
        }
        return frames;
    }

    /**
     * Take over what the master keeps, and its time. Report the disk with the next acknowledgement: only the writer of
     * the log can move waiting messages.
     */
    public void exchangeState(final LogRetention retention)
    {
        if (isAccepted)
        {
            retention.leader().set(masterStartPosition, masterRetentionMs, masterRetentionLength);
            leaderTime.sample(timerBaseMs, timerTimeMs);
        }

        final long position = retention.wantedPosition();
        final long lengthBytes = retention.diskUsedBytes() + retention.diskFreeBytes();
        isDiskReportDue |= position != wantedPosition || lengthBytes != diskLengthBytes;
        wantedPosition = position;
        diskLengthBytes = lengthBytes;
    }

    /** Report progress and give credit, after records were taken. */
    public void acknowledge(final long position)
    {
        acknowledge(position, 0);
    }

    /** The same for a follower, which also reports how far it has forced its log. */
    public void acknowledge(final long position, final long durablePosition)
    {
        final long limit = records.endPosition() + creditLength;
        if (RecordDefect.NONE != records.defect())
        {
            damagedPosition = records.position();
            fail(ErrorCode.CORRUPT);
        }
        else if (session.isOpen() && (position > acknowledgedPosition ||
            durablePosition > acknowledgedDurablePosition || limit - limitPosition >= creditLength / 4 ||
            isAccepted && isDiskReportDue))
        {
            ackEncoder.wrapAndApplyHeader(session.request(), 0, headerEncoder).position(position).limitPosition(limit)
                .fetchId(id).durablePosition(durablePosition)
                .wantedPosition(wantedPosition).diskLengthBytes(diskLengthBytes);
            FrameChecksum.seal(session.request(), 0, LogAckEncoder.checksumEncodingOffset());
            if (session.send(ackEncoder.limit()))
            {
                acknowledgedPosition = Math.max(acknowledgedPosition, position);
                acknowledgedDurablePosition = durablePosition;
                limitPosition = limit;
                isDiskReportDue = false;
            }
        }
    }

    /** Whether the master has compared the logs, and sends. */
    public boolean isAccepted()
    {
        return isAccepted;
    }

    /** Durable position of the master, as of its last frame. */
    public long masterPosition()
    {
        return masterPosition;
    }

    public long visiblePosition()
    {
        return visiblePosition;
    }

    /**
     * Report why there is no session, once for each reason.
     *
     * @throws TransportException if the master will refuse the next one, too.
     */
    public void reportEnd()
    {
        final ErrorCode code = session.endCode();
        final String refusal = switch (code)
        {
            case NOT_AUTHORIZED -> "takes slaves on other hosts only if both have the same " + ADMIN_TOKEN;
            case VERSION_UNSUPPORTED -> ErrorCode.VERSION_UNSUPPORTED == failure ?
                "has records that are too new for this slave, which supports version " +
                ctx.versions().format().version() : "cannot serve this slave: " + session.endExplanation();
            default -> null;
        };
        if (null != refusal && !session.hasAlternatives())
        {
            throw refusal(code, refusal);
        }

        // A member restarts within its process to adopt the leader's log, as each follower of a new group does.
        if (code != reportedCode && ErrorCode.OK != code && ErrorCode.ROLE_CHANGED != code)
        {
            reportedCode = code;
            ctx.noticeHandler().accept("waiting for " + session + ": " + switch (code)
            {
                case NO_BROKER -> "no NameServer has named it";
                case NAMESERVER_UNREACHABLE -> "no NameServer answers; with credentials it needs TCP, and a path " +
                    "with the MTU of this host's interface";
                case NOT_AUTHORIZED -> "members on different hosts need the same " + ADMIN_TOKEN;
                case NOT_IN_GROUP -> "it leads a group without this broker; add a new one with 'cluster add-member', " +
                    "and stop one that was removed";
                case MEMBERS_DISAGREE -> "it has another name, or refuses this broker and prints the reason";
                case CORRUPT -> null == origin ? damage() :
                    "its record at position " + damagedPosition + " is damaged, and is fetched again";
                case LIMIT_REACHED -> "it serves " + LogShipper.MAX_FETCHES + " copies of its log at once, and no " +
                    "setting raises that; stop a slave or mirror";
                case TOO_MANY_SESSIONS -> "it has as many sessions as its " + BrokerContext.MAX_SESSIONS + " allows";
                case CREDENTIALS_REQUIRED -> "it requires TLS; start this broker with --credentials";
                case CREDENTIALS_INVALID, CREDENTIALS_FOREIGN, CREDENTIALS_EXPIRED, CREDENTIALS_REVOKED, ACCESS_DENIED,
                    SERVER_NOT_SECURED, VERSION_UNSUPPORTED ->
                    session.endExplanation().isEmpty() ? code.sentence() : session.endExplanation();
                default -> code.sentence();
            } + " (" + code.label() + ")");
        }
    }

    /** Why a running replica cannot follow its source past a damaged record, and the fix. */
    public String damage()
    {
        return "its record at position " + damagedPosition + " is damaged; if it reports that no other replica has " +
            "that record, start this broker with an empty directory";
    }

    /** Report that a session works, if an end was reported before. */
    public void reportReturn()
    {
        if (ErrorCode.OK != reportedCode)
        {
            report(session + " answers again");
        }
    }

    /** Report progress; the next end is reported again. */
    public void report(final String notice)
    {
        reportedCode = ErrorCode.OK;
        ctx.noticeHandler().accept(notice);
    }

    /** A reason for this slave to stop, from the rest of a sentence about the master. */
    public TransportException refusal(final ErrorCode code, final String predicate)
    {
        return new TransportException(code, session + " " + predicate);
    }

    public TransportException otherLog()
    {
        return refusal(ErrorCode.LOG_DIVERGED, "has another log than " + ctx.journal().get(JournalContext.DIRECTORY));
    }

    @Override
    public void close()
    {
        session.close();
    }

    private void onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (LogBytesDecoder.TEMPLATE_ID == templateId)
        {
            onBytes(bytesDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else if (LogRefusalDecoder.TEMPLATE_ID == templateId)
        {
            onRefusal(new LogRefusalDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else if (SnapshotPartDecoder.TEMPLATE_ID == templateId && null != origin)
        {
            onPart(new SnapshotPartDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder));
        }
        else
        {
            session.end(ErrorCode.FRAME_INVALID);
        }
    }

    private void onRefusal(final LogRefusalDecoder refusal)
    {
        if (isCurrent(refusal.fetchId(), LogRefusalDecoder.checksumEncodingOffset()))
        {
            masterPosition = refusal.durablePosition();
            conflict = refusal.conflictTerm() < 0 ?
                null : new RaftLog.Conflict(refusal.conflictTerm(), refusal.conflictEndPosition());
            final ErrorCode status = ErrorCode.of(refusal.status());
            damagedPosition = ErrorCode.CORRUPT == status ? records.position() : damagedPosition;
            fail(status);
        }
    }

    /** A session of the peer lane goes on, as it carries votes, too. */
    void fail(final ErrorCode code)
    {
        failure = code;
        if (0 == id)
        {
            session.end(code);
        }
    }

    private boolean isCurrent(final long fetchId, final int checksumField)
    {
        if (!FrameChecksum.isValid(headerDecoder, checksumField))
        {
            session.end(ErrorCode.FRAME_INVALID);
        }

        return session.isOpen() && id == Math.max(0, fetchId);
    }

    private void onBytes(final LogBytesDecoder frame)
    {
        if (!isCurrent(frame.fetchId(), LogBytesDecoder.checksumEncodingOffset()))
        {
            return;
        }
        if (frame.position() != records.receivedPosition() || frame.position() + frame.bytesLength() > limitPosition)
        {
            session.end(ErrorCode.FRAME_INVALID);
            return;
        }

        isAccepted = true;
        masterPosition = frame.durablePosition();
        visiblePosition = frame.visiblePosition();
        masterStartPosition = frame.startPosition();
        masterRetentionMs = frame.retentionTimeMs();
        masterRetentionLength = frame.retentionLengthBytes();
        timerBaseMs = frame.timerBaseMs();
        timerTimeMs = frame.timerTimeMs();
        records.add(frame.buffer(), frame.limit() + LogBytesDecoder.bytesHeaderLength(), frame.bytesLength());
    }

    private void onPart(final SnapshotPartDecoder frame)
    {
        if (!origin.onPart(frame))
        {
            session.end(ErrorCode.FRAME_INVALID);
        }
    }
}
