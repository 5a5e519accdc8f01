package io.perigee.broker.member;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.DamageRepairs;
import io.perigee.journal.replica.StoredRole;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import org.agrona.concurrent.OneToOneConcurrentArrayQueue;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Runs the blocking tasks of a member: connecting, repairing, reporting, and the restart for a new copy of the log. */
final class RaftConductor implements Duty
{
    private static final int MAX_NOTICES = 64;

    private record Copy(StoredRole.State state, Member source, String reason)
    {
    }

    private final OneToOneConcurrentArrayQueue<Object> notices = new OneToOneConcurrentArrayQueue<>(MAX_NOTICES);
    private final ArrayDeque<String> reported = new ArrayDeque<>();
    private final List<Peer> connected = new ArrayList<>();
    private final BrokerContext ctx;
    private final DamageRepairs repairs;
    private volatile Peer[] peers = {};
    private volatile Copy copy;
    private String lastTransition;
    private boolean isOver;

    RaftConductor(final BrokerContext ctx, final DamageRepairs repairs)
    {
        this.ctx = ctx;
        this.repairs = repairs;
    }

    Peer[] peers()
    {
        return peers;
    }

    /** The peer with an id; null if there is none. */
    Peer peer(final int memberId)
    {
        for (final Peer peer : peers)
        {
            if (memberId == peer.member.id())
            {
                return peer;
            }
        }

        return null;
    }

    /** Sequencer: keep sessions to these members only. */
    void connectTo(final List<Member> members)
    {
        final Peer[] before = peers;
        peers = members.stream().map((member) -> Stream.of(before).filter((peer) -> member.isSame(peer.member))
            .findAny().orElseGet(() -> new Peer(ctx, member))).toArray(Peer[]::new);
        for (final Peer peer : before)
        {
            peer.isDropped = peer != peer(peer.member.id());
        }
    }

    /** Sequencer: report a sentence unless it repeats a recent one, or a transition unless it repeats the last. */
    void report(final Object notice)
    {
        notices.offer(notice);
    }

    /** Sequencer: restart with a copy of another member's log. */
    void copyFrom(final Member source, final StoredRole.State state, final String reason)
    {
        copy = new Copy(state, source, reason);
    }

    boolean isRestarting()
    {
        return null != copy;
    }

    @Override
    public int perform(final long nowNs)
    {
        int workCount = reportNext() + repairs.perform(nowNs);
        for (final Peer peer : peers)
        {
            if (!connected.contains(peer))
            {
                connected.add(peer);
            }
            workCount += peer.connect(nowNs) + peer.probe.doWork(nowNs);
        }
        for (int i = connected.size() - 1; i >= 0; i--)
        {
            if (connected.get(i).isDropped)
            {
                connected.remove(i).close();
            }
        }
        if (isRestarting() && !isOver)
        {
            isOver = true;
            ctx.roleFile().store(copy.state, copy.source.toString(), ctx.positions().append().get());
            ctx.noticeHandler().accept("member " + copy.source + " " + copy.reason);
            ctx.terminationHook().accept(ErrorCode.ROLE_CHANGED);
        }

        return workCount;
    }

    @Override
    public void onClose()
    {
        connected.forEach(Peer::close);
        repairs.onClose();
    }

    @Override
    public String roleName()
    {
        return "member";
    }

    private int reportNext()
    {
        final Object notice = notices.poll();
        if (null == notice)
        {
            return 0;
        }

        final String text = notice.toString();
        if (notice instanceof String ? !reported.contains(text) : !text.equals(lastTransition))
        {
            lastTransition = notice instanceof String ? lastTransition : text;
            reported.addLast(text);
            ctx.noticeHandler().accept(text);
            if (reported.size() > Members.MAX_COUNT)
            {
                reported.removeFirst();
            }
        }

        return 1;
    }
}
