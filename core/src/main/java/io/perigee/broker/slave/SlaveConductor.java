package io.perigee.broker.slave;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.replication.DamageRepairs;
import io.perigee.broker.replication.Fetch;
import io.perigee.broker.replication.MasterSession;
import io.perigee.broker.state.ReplicaState;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;
import org.agrona.CloseHelper;

/**
 * Runs the blocking tasks of a slave: connecting, repairing, and storing changes of its role.
 */
public final class SlaveConductor implements Duty
{
    private final DamageRepairs repairs;
    private final BrokerContext ctx;
    private final CommitLog log;
    private final LogFetcher fetcher;
    private final Fetch fetch;
    private final ReplicaState replica;
    private boolean isFollowing;
    private boolean isOver;

    public SlaveConductor(
        final BrokerContext ctx, final CommitLog log, final LogFetcher fetcher, final DamageRepairs repairs)
    {
        this.repairs = repairs;
        this.ctx = ctx;
        this.log = log;
        this.fetcher = fetcher;
        this.fetch = fetcher.fetch();
        this.replica = ctx.replica();
    }

    @Override
    public int perform(final long nowNs)
    {
        if (isOver || ctx.positions().commit().get() < log.recoveredPosition())
        {
            return 0;
        }
        if (replica.isPromoted)
        {
            ctx.roleFile().storePromotion(log.identity().epoch());
            return relaunch("promoted to master");
        }

        try
        {
            return repairs.perform(nowNs) + (fetcher.isFetching() ? follow() : connect(nowNs));
        }
        catch (final TransportException refusal)
        {
            isOver = true;
            ctx.errorHandler().onError(refusal);
            ctx.terminationHook().accept(refusal.code());
            return 1;
        }
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(fetch, repairs::onClose);
    }

    @Override
    public String roleName()
    {
        return "slave";
    }

    private int connect(final long nowNs)
    {
        final MasterSession session = fetch.session();
        // A NameServer may still name a master that was replaced.
        final boolean isOldMaster = session.logId() != log.logId() && log.lastSharedTerm(session.logId()) > 0;
        isFollowing = false;
        replica.isMasterLost |= session.isUnreachable() || isOldMaster;
        final boolean isKept =
            ErrorCode.OFFSET_TOO_SMALL == session.endCode() && StoredRole.State.REFUSED == ctx.roleFile().state();
        switch (isOldMaster ? ErrorCode.OK : isKept ? ErrorCode.LOG_DIVERGED : session.endCode())
        {
            case LOG_BRANCHED:
                ctx.roleFile().store(StoredRole.State.BRANCHED);
                return relaunch(session + " continues this log under a new identity");

            case OFFSET_TOO_SMALL:
                ctx.roleFile().store(StoredRole.State.OUTDATED);
                return relaunch(session + " has deleted the records that this slave needs");

            case LOG_CHANGED:
                throw fetch.otherLog();

            case LOG_DIVERGED:
                ctx.roleFile().store(StoredRole.State.REFUSED);
                throw fetch.refusal(ErrorCode.LOG_DIVERGED, fetch.records().position() > fetch.masterPosition() ?
                    "has its log up to position " + fetch.masterPosition() + ", and this slave is ahead at " +
                        log.appendPosition() :
                    "has no valid record that continues this slave's log at position " + log.appendPosition());

            default:
                fetch.reportEnd();
                break;
        }

        final int workCount = session.connect(nowNs);
        if (session.isOpen())
        {
            fetcher.start();
        }
        return workCount;
    }

    private int follow()
    {
        if (!isFollowing && replica.peerCount > 0)
        {
            isFollowing = true;
            replica.isMasterLost = false;
            storeMaster();
            fetch.report("following " + fetch.session());
            return 1;
        }
        return 0;
    }

    private void storeMaster()
    {
        try
        {
            ctx.roleFile().storeMaster(fetch.session().addressText());
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            ctx.errorHandler().onError(ex);
        }
    }

    private int relaunch(final String reason)
    {
        isOver = true;
        fetch.report(reason);
        ctx.terminationHook().accept(ErrorCode.ROLE_CHANGED);
        return 1;
    }
}
