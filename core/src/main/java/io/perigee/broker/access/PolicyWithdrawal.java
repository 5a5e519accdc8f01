package io.perigee.broker.access;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.Feature;
import io.perigee.broker.state.StoredPolicy;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.record.RecordType;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.access.Policy;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.Map;

/**
 * Withdraws the rights of all users when a log has been taken back, by a restore or an accepted loss: the lost part may
 * have revoked some of them. The first term after that starts with a policy without users, which replicas and gateways
 * follow like any other, and which the next 'access apply' replaces. A broker without access control does
 * that too, because no later start can tell that the log was taken back. Part of the sequencer.
 */
public final class PolicyWithdrawal implements Feature
{
    private final BrokerContext ctx;
    private final RecordWriter writer;
    /** The policy of a log that was taken back; null for any other. */
    private final StoredPolicy doubtful;
    private boolean isAppended;

    /** Create it before the first term, once the policy is in force. */
    public PolicyWithdrawal(final BrokerContext ctx, final CommitLog log, final RecordWriter writer)
    {
        this.ctx = ctx;
        this.writer = writer;
        final StoredPolicy stored = ctx.access().policy();
        doubtful = stored.policy().hasUsers() && isTakenBack(log) ? stored : null;
    }

    @Override
    public boolean beginTerm(final long nowNs)
    {
        if (isAppended || null == doubtful || doubtful.version() != ctx.access().policy().version())
        {
            return true;
        }

        final Policy old = doubtful.policy().decode();
        final UnsafeBuffer body = new UnsafeBuffer(PolicyTable.body(StoredPolicy.of(
            doubtful.version() + 1, writer.clockMs(), new Policy(Map.of(), old.defaults(), old.revoked()).encode())));
        isAppended = writer.appendMetadata(RecordType.POLICY, 0, body, body.capacity()) >= 0;
        if (isAppended)
        {
            ctx.noticeHandler().accept(Obstacle.NO_USERS.sentence());
        }
        return isAppended;
    }

    @Override
    public void endTerm()
    {
        isAppended = false;
    }

    /** Whether the log ends where it has branched off, other than by a promotion. That survives a failed start. */
    static boolean isTakenBack(final CommitLog log)
    {
        final LogIdentity identity = log.identity();
        final List<Long> ancestors = identity.ancestorIds();
        final long parentId = ancestors.isEmpty() ? 0 : ancestors.get(ancestors.size() - 1);
        return 0 != parentId && parentId != identity.replacedLogId() &&
            log.lastTerm() <= identity.lastSharedTerm(parentId);
    }
}
