package io.perigee.broker.member;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.FrameChecksum;
import io.perigee.broker.replication.LogShipper;
import io.perigee.broker.session.Authorization;
import io.perigee.broker.session.SessionPublisher;
import io.perigee.broker.session.SessionReceiver;
import io.perigee.journal.JournalContext;
import io.perigee.journal.replica.StoredRole;
import io.perigee.protocol.AuthorizeDecoder;
import io.perigee.protocol.ConnectDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LogAckDecoder;
import io.perigee.protocol.LogFetchDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.PeerHelloDecoder;
import io.perigee.protocol.PeerMessageDecoder;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftMessage;
import io.perigee.raft.RaftNode;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.Link;
import io.perigee.transport.LinkAcceptor;
import org.agrona.DirectBuffer;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Receives the peer lane, and lets only valid frames of the group's members reach the node and the shipper. */
final class PeerReceiver extends SessionReceiver<PeerSession>
{
    private static final long TICK_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final RaftMessage.Type[] TYPES = RaftMessage.Type.values();

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final PeerMessageDecoder messageDecoder = new PeerMessageDecoder();
    private final RaftMessage message = new RaftMessage();
    private final BrokerContext ctx;
    private final RaftReplica raft;
    private final RaftNode node;
    private final RaftLog log;
    private final LogShipper shipper;
    private final RaftConductor conductor;
    private final SessionPublisher publisher;
    private final Authorization authorization;
    private final long logId;
    /** Those that the conductor connects to; null if the sessions have changed since. */
    private Members connected;
    private long nextTickNs;

    PeerReceiver(final BrokerContext ctx, final LinkAcceptor acceptor, final RaftReplica raft, final long logId)
    {
        super(ctx, acceptor, Lane.PEER);
        this.ctx = ctx;
        this.raft = raft;
        this.logId = logId;
        node = raft.node();
        log = raft.log();
        shipper = raft.shipper();
        conductor = raft.conductor();
        publisher = new SessionPublisher(ctx, logId);
        authorization = new Authorization(ctx.get(BrokerContext.ADMIN_TOKEN));
        nextTickNs = ctx.nanoClock().nanoTime();
    }

    int doWork(final long nowNs)
    {
        final int workCount = poll(nowNs);
        if (connected != log.members())
        {
            connectToAll();
        }
        if (nowNs - nextTickNs >= 0)
        {
            nextTickNs = nowNs + TICK_NS;
            publisher.closeLingering(nowNs);
            checkSessions();
            for (int i = 0; i < sessions().size(); i++)
            {
                final PeerSession session = sessions().get(i);
                if (null != session.member && null != node.leadership() && node.leadership().mayChangeMembers() &&
                    null == log.members().find(session.member.id()))
                {
                    end(session, ErrorCode.NOT_IN_GROUP);
                }
                else if (null == session.member && nowNs - session.openedNs > BrokerContext.HANDSHAKE_TIMEOUT_NS)
                {
                    end(session, ErrorCode.SESSION_EXPIRED);
                }
                else if (session.isReplying)
                {
                    publisher.keepAlive(session, nowNs);
                }
            }
        }

        return workCount;
    }

    void close()
    {
        final ErrorCode reason = conductor.isRestarting() ? ErrorCode.ROLE_CHANGED : ErrorCode.SHUTTING_DOWN;
        sessions().forEach((session) -> end(session, reason));
        publisher.closeAll();
    }

    @Override
    public PeerSession newSession(final Link link)
    {
        return new PeerSession(link, nowNs());
    }

    @Override
    public boolean onConnect(final PeerSession session, final ConnectDecoder connect, final ErrorCode status)
    {
        session.term = ctx.positions().term();

        return publisher.connectReply(session, status, nowNs());
    }

    @Override
    public FrameAction onRequest(
        final PeerSession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        final ErrorCode status = null == session.member ? introduce(session, templateId, buffer, offset) :
            onMemberFrame(session, templateId, buffer, offset);
        if (ErrorCode.OK != status)
        {
            end(session, status);
        }

        return FrameAction.CONTINUE;
    }

    @Override
    public void onEnd(final PeerSession session, final ErrorCode status)
    {
        connected = null == session.member ? connected : null;
        session.member = null;
        shipper.remove(session);
        publisher.close(session, status, nowNs());
    }

    /** The leader may be a member that this log does not have yet. */
    private void connectToAll()
    {
        connected = log.members();
        ctx.replica().members = connected.toString();
        ctx.replica().memberCount = connected.all().size();
        conductor.connectTo(Stream.concat(
            connected.others(ctx.replica().brokerId()).stream(),
            sessions().stream().map((session) -> session.member)
                .filter((member) -> null != member && null == connected.find(member.id())).limit(Members.MAX_COUNT))
            .toList());
    }

    private PeerSession find(final int memberId)
    {
        for (int i = 0; i < sessions().size(); i++)
        {
            final Member member = sessions().get(i).member;
            if (null != member && memberId == member.id())
            {
                return sessions().get(i);
            }
        }

        return null;
    }

    private ErrorCode onMemberFrame(
        final PeerSession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        return switch (templateId)
        {
            case PeerMessageDecoder.TEMPLATE_ID ->
                onMessage(session, messageDecoder.wrapAndApplyHeader(buffer, offset, header));
            case LogFetchDecoder.TEMPLATE_ID, LogAckDecoder.TEMPLATE_ID ->
                shipper.onFrame(session, templateId, buffer, offset);
            default -> ErrorCode.REQUEST_INVALID;
        };
    }

    private ErrorCode introduce(
        final PeerSession session, final int templateId, final DirectBuffer buffer, final int offset)
    {
        if (AuthorizeDecoder.TEMPLATE_ID == templateId)
        {
            session.hasToken = authorization.onToken(
                session, new AuthorizeDecoder().wrapAndApplyHeader(buffer, offset, header).token());
            return ErrorCode.OK;
        }
        // With a token, other users of this host cannot pose as members either.
        if (!session.isPeer() && !session.hasToken &&
            !(ctx.get(BrokerContext.ADMIN_TOKEN).isEmpty() && authorization.isGranted(session)))
        {
            session.onRefusal("replicate", null, null, ErrorCode.NOT_AUTHORIZED);
            return ErrorCode.NOT_AUTHORIZED;
        }

        try
        {
            return PeerHelloDecoder.TEMPLATE_ID != templateId ? ErrorCode.REQUEST_INVALID :
                onHello(session, new PeerHelloDecoder().wrapAndApplyHeader(buffer, offset, header));
        }
        catch (final IllegalArgumentException ignore)
        {
            return ErrorCode.FRAME_INVALID;
        }
    }

    private ErrorCode onHello(final PeerSession session, final PeerHelloDecoder hello)
    {
        final Member sender = Member.parse(hello.sender());
        session.members = Members.parse(hello.members()).toString();
        final String difference = difference(sender, hello);
        if (null != difference)
        {
            return refuse(sender, difference);
        }

        final PeerSession older = find(sender.id());
        if (null != older)
        {
            end(older, ErrorCode.SESSION_EXPIRED);
        }
        if (null != node.leadership())
        {
            node.leadership().onConnected(sender.id());
        }
        session.member = sender;
        connected = null;

        return ErrorCode.OK;
    }

    private String difference(final Member sender, final PeerHelloDecoder hello)
    {
        final Member listed = log.members().find(sender.id());
        if (sender.id() == ctx.replica().brokerId() || null != listed && !listed.isSame(sender))
        {
            return "its id is that of " + (null == listed ? "this broker" : listed.address());
        }
        if (hello.receiverId() != ctx.replica().brokerId())
        {
            return "it expects member " + hello.receiverId() + " at this address";
        }
        if (hello.level() != ctx.get(BrokerContext.LEVEL).ordinal())
        {
            return "it has another " + BrokerContext.LEVEL;
        }
        if (hello.segmentLengthBytes() != ctx.journal().get(JournalContext.SEGMENT_LENGTH))
        {
            return "it has another " + JournalContext.SEGMENT_LENGTH;
        }

        return null;
    }

    private ErrorCode onMessage(final PeerSession session, final PeerMessageDecoder frame)
    {
        if (!isValid(frame))
        {
            return ErrorCode.FRAME_INVALID;
        }

        message.type = TYPES[frame.kind()];
        final boolean isOtherLog = 0 != frame.logId() && logId != frame.logId();
        final boolean isListed = null != log.members().find(session.member.id());
        final String difference = logDifference(session, frame.logId(), isListed);
        if (null != difference)
        {
            return refuse(session.member, difference);
        }

        if (isOtherLog && RaftMessage.Type.BEAT == message.type)
        {
            conductor.copyFrom(session.member, StoredRole.State.COPYING, "leads the group: adopting its log");
        }
        else if (!conductor.isRestarting() && (isListed || 0 != frame.logId()))
        {
            // A sender that is not listed may be a newer member, but then it has the log.
            message.term = frame.term();
            message.lastTerm = frame.lastTerm();
            message.position = frame.position();
            message.round = frame.round();
            message.recoveryId = frame.recoveryId();
            // The checksum leaves these two out: the next heartbeat corrects a wrong value.
            message.limitPosition = frame.limitPosition();
            message.isUnfit = 1 == frame.unfit();
            node.onMessage(session.member.id(), message, nowNs());
        }

        return ErrorCode.OK;
    }

    /** Why the sender belongs to another group; null if it does not. Its log id is 0 while its log is empty. */
    private String logDifference(final PeerSession session, final long senderLogId, final boolean isListed)
    {
        if (0 == senderLogId && !log.isFounded() && !session.members.equals(log.members().toString()))
        {
            return "it lists the members " + session.members + ", not " + log.members();
        }
        if (0 == log.endPosition() && null == node.leadership())
        {
            return isListed ? null : "this broker has no log yet, and " + BrokerContext.MEMBERS + " lacks it";
        }

        return 0 == senderLogId || logId == senderLogId ? null : "it has the log of another group";
    }

    /** Records have 32 bits for a term. */
    private boolean isValid(final PeerMessageDecoder frame)
    {
        return FrameChecksum.isValid(header, PeerMessageDecoder.checksumEncodingOffset()) &&
            frame.kind() >= 0 && frame.kind() < TYPES.length && frame.position() >= 0 &&
            frame.lastTerm() >= 0 && frame.lastTerm() <= frame.term() && frame.term() < Integer.MAX_VALUE;
    }

    private ErrorCode refuse(final Member sender, final String reason)
    {
        conductor.report("refusing member " + sender + ": " + reason + " (" + ErrorCode.MEMBERS_DISAGREE.label() + ")");

        return ErrorCode.MEMBERS_DISAGREE;
    }
}
