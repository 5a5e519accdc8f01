package io.perigee.broker.member;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.Fetch;
import io.perigee.broker.replication.FrameChecksum;
import io.perigee.broker.replication.MasterSession;
import io.perigee.broker.replication.MemberLookup;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.MessageHeaderEncoder;
import io.perigee.protocol.PeerHelloEncoder;
import io.perigee.protocol.PeerMessageEncoder;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.raft.RaftMessage;
import io.perigee.transport.Lane;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The session that a member keeps open to another one. Its own votes, heartbeats and acknowledgements go out here, and
 * only log bytes come back, so those never delay an election. The conductor owns it while it connects, the sequencer
 * while it is open.
 */
final class Peer
{
    /** A member that refuses a session does so within this time. */
    private static final long ACCEPTED_NS = TimeUnit.SECONDS.toNanos(1);

    final Member member;
    final Fetch fetch;
    final PeerProbe probe = new PeerProbe();
    /** Set by the sequencer, which does not use the peer any more. */
    volatile boolean isDropped;

    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final PeerMessageEncoder messageEncoder = new PeerMessageEncoder();
    private final BrokerContext ctx;
    private final MemberLookup lookup;
    private final MasterSession session;
    private volatile boolean isOpen;
    private long sessionCount;
    private long openedNs;

    Peer(final BrokerContext ctx, final Member member)
    {
        this.ctx = ctx;
        this.member = member;
        lookup = new MemberLookup(List.of(member));
        fetch = new Fetch(ctx, lookup, Lane.PEER);
        session = fetch.session();
    }

    boolean isOpen()
    {
        return isOpen;
    }

    /** Sequencer: how many sessions have ended. */
    long sessionCount()
    {
        return sessionCount;
    }

    /** Conductor: do the next step towards an open session. */
    int connect(final long nowNs)
    {
        if (isOpen)
        {
            if (nowNs - openedNs > ACCEPTED_NS)
            {
                fetch.reportReturn();
            }
            return 0;
        }

        openedNs = nowNs;
        fetch.reportEnd();
        final int workCount = session.isOpen() ? session.poll(nowNs) : session.connect(nowNs);
        if (session.isOpen())
        {
            final Members configured = Members.parse(ctx.get(BrokerContext.MEMBERS));
            probe.replace(ctx.masterAccess().links().probe(lookup.address()), nowNs);
            fetch.renew(0);
            isOpen = session.send(new PeerHelloEncoder().wrapAndApplyHeader(session.request(), 0, headerEncoder)
                .receiverId(member.id())
                .level(ctx.get(BrokerContext.LEVEL).ordinal())
                .segmentLengthBytes(ctx.journal().get(JournalContext.SEGMENT_LENGTH))
                .sender(configured.find(ctx.replica().brokerId()).toString())
                .members(configured.toString())
                .limit());
        }

        return workCount;
    }

    /** Conductor. */
    void close()
    {
        fetch.close();
        probe.close();
    }

    /** Sequencer: receive, and hand an ended session back. */
    int poll(final long nowNs)
    {
        if (!isOpen)
        {
            return 0;
        }

        final int workCount = fetch.poll(nowNs);
        if (!session.isOpen())
        {
            sessionCount++;
            isOpen = false;
        }

        return workCount;
    }

    /** Sequencer: send a message, or drop it. */
    void send(final RaftMessage message, final long logId)
    {
        if (isOpen)
        {
            messageEncoder.wrapAndApplyHeader(session.request(), 0, headerEncoder).logId(logId).term(message.term)
                .lastTerm(message.lastTerm).position(message.position).round(message.round)
                .recoveryId(message.recoveryId).kind(message.type.ordinal())
                .limitPosition(message.limitPosition).unfit(message.isUnfit ? 1 : 0);
            FrameChecksum.seal(session.request(), 0, PeerMessageEncoder.checksumEncodingOffset());
            session.send(messageEncoder.limit());
        }
    }
}
