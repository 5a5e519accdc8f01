package io.perigee.broker;

import io.perigee.journal.log.LogReader;
import io.perigee.raft.RaftLog;
import io.perigee.raft.RaftNode;

/**
 * The inside of a running member, for the invariants of a simulation.
 *
 * @param node   its elections.
 * @param log    the outline of its log.
 * @param reader of its records.
 */
public record MemberView(RaftNode node, RaftLog log, LogReader reader)
{
    /** Null without a Raft group. */
    public static MemberView of(final Broker broker)
    {
        return null == broker.raft() ?
            null : new MemberView(broker.raft().node(), broker.raft().log(), broker.log().newReader());
    }
}
