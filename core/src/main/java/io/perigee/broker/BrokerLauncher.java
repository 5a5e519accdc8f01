package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.member.VoteFile;
import io.perigee.broker.replication.LogRepair;
import io.perigee.broker.replication.NameCheck;
import io.perigee.broker.replication.SlaveSetup;
import io.perigee.broker.replication.SourceLookup;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageLock;
import io.perigee.journal.upgrade.JournalUpgrade;
import io.perigee.journal.upgrade.OldDirectory;
import io.perigee.transport.TransportException;
import org.agrona.CloseHelper;

/**
 * Launches a broker of any role, in steps. A directory of an old format is upgraded first. A master checks its name. A
 * slave may need its master to copy the log or to repair it. For one thread.
 */
public final class BrokerLauncher implements AutoCloseable
{
    /** In slave timeouts: how long a promotion waits for another slave to repair a stretch of damage. */
    private static final int PROMOTION_TIMEOUTS = 2;

    private final BrokerContext ctx;
    private StorageLock lock;
    private JournalUpgrade upgrade;
    private NameCheck nameCheck;
    private SlaveSetup setup;
    private LogRepair repair;
    private JournalException damage;
    private long promotionDeadlineNs;
    private Broker broker;

    /**
     * @param ctx that is concluded here.
     */
    public BrokerLauncher(final BrokerContext ctx)
    {
        this.ctx = ctx.conclude();
        if (JournalUpgrade.isDue(ctx.journal()))
        {
            checkMayUpgrade();
            upgrade = new JournalUpgrade(ctx.journal(), ctx.noticeHandler());
        }
        if (0 == ctx.replica().brokerId() && ctx.canFindMaster() && !isPromoted())
        {
            nameCheck = new NameCheck(ctx);
        }
    }

    /**
     * Do the next step. Waits for the disk, and throws as {@link Broker#launch(BrokerContext)} does.
     *
     * @return how much was done.
     * @throws TransportException if the master refuses this slave.
     */
    public int doWork()
    {
        if (null != upgrade)
        {
            return upgrade();
        }
        if (null != nameCheck && !nameCheck.isPassed())
        {
            return nameCheck.doWork(ctx.nanoClock().nanoTime());
        }
        if (needsSetup())
        {
            if (null == setup)
            {
                lockDirectory();
                if (ctx.replica().isMember())
                {
                    new VoteFile(ctx).markReplaced(StoredRole.read(ctx.journal()).replacedEndPosition());
                }
                setup = new SlaveSetup(ctx);
            }
            return setup.doWork(ctx.nanoClock().nanoTime());
        }
        if (isRepairing())
        {
            return repair.doWork(ctx.nanoClock().nanoTime());
        }
        if (null != repair && !repair.hasRepaired())
        {
            if (!ctx.replica().isMember())
            {
                throw isPromoted() ? cancelPromotion() : damage;
            }
            // The leader has all committed records.
            ctx.roleFile().store(StoredRole.State.OUTDATED);
            close();
            return 1;
        }

        close();
        if (ctx.replica().isMember() && ctx.journal().get(JournalContext.ACCEPT_LOSS_FROM) >= 0)
        {
            beginLoss();
            close();
        }
        launch();
        return 1;
    }

    /** The running broker, which the caller closes; null until the last step. */
    public Broker broker()
    {
        return broker;
    }

    /** Give up the steps before the launch. */
    @Override
    public void close()
    {
        CloseHelper.closeAll(upgrade, nameCheck, setup, repair, lock);
        upgrade = null;
        nameCheck = null;
        setup = null;
        repair = null;
        lock = null;
    }

    /** An upgrade cannot be undone, and the master or leader may then refuse the log. */
    private void checkMayUpgrade()
    {
        if ((ctx.replica().isSlave() || ctx.replica().isMember()) && null != OldDirectory.find(ctx.journal()))
        {
            throw new JournalException(JournalException.Kind.INVALID, ctx.journal().get(JournalContext.DIRECTORY) +
                " has the data of a standalone broker in an old format: give a replica an empty directory, or run " +
                "'perigee journal upgrade' first if this one is to found a Raft group");
        }
    }

    private int upgrade()
    {
        upgrade.doWork(ctx.nanoClock().nanoTime());
        if (null != upgrade.result())
        {
            // The new log ends before the damage.
            ctx.journal().set(JournalContext.ACCEPT_LOSS_FROM, -1L);
            upgrade.close();
            upgrade = null;
        }
        return 1;
    }

    private void launch()
    {
        try
        {
            broker = new Broker(ctx);
        }
        catch (final JournalException ex)
        {
            final JournalContext journal = ctx.journal();
            final boolean hasSources = 0 != ctx.replica().brokerId() || isPromoted() && ctx.canFindMaster();
            final LogIdentity identity = hasSources && ex.position() >= 0 ?
                LogIdentity.read(journal.storageIo(), journal.get(JournalContext.DIRECTORY)) : null;
            // A log that has branched off is no longer that of the other slaves.
            if (null == identity || isPromoted() && identity.epoch() >= ctx.roleFile().stored().epoch())
            {
                throw ex;
            }

            ctx.noticeHandler().accept("the log is damaged at position " + ex.position() +
                ": waiting for the records of another replica; if none has them, give up the rest by " +
                "starting each replica that reports this once with " +
                JournalContext.ACCEPT_LOSS_FROM + "=" + ex.position());
            beginLoss();
            damage = ex;
            promotionDeadlineNs =
                ctx.nanoClock().nanoTime() + PROMOTION_TIMEOUTS * ctx.get(BrokerContext.SLAVE_TIMEOUT);
            repair = new LogRepair(ctx, isPromoted() ? SourceLookup.ofOtherSlaves(ctx) : SourceLookup.of(ctx),
                identity.logId(), ex.position(), ex.position() + identity.segmentLength(), true);
        }
    }

    private boolean isRepairing()
    {
        return null != repair && !repair.isDone() &&
            (!isPromoted() || ctx.nanoClock().nanoTime() - promotionDeadlineNs < 0);
    }

    private boolean isPromoted()
    {
        return StoredRole.State.PROMOTED == ctx.roleFile().state();
    }

    /** Only a slave can take the records from the old master. */
    private JournalException cancelPromotion()
    {
        ctx.roleFile().store(StoredRole.State.SLAVE);
        return new JournalException(JournalException.Kind.CORRUPT, "the promotion is cancelled, because the log is " +
            "damaged at position " + damage.position() + " and no other slave has sent that record: start the old " +
            "master and then this slave, or start it with --accept-loss-from " + damage.position() +
            " and promote it again").at(damage.position());
    }

    private boolean needsSetup()
    {
        return switch (ctx.roleFile().state())
        {
            case SLAVE, REFUSED -> false;
            case COPYING, OUTDATED -> true;
            default -> ctx.replica().isSlave();
        };
    }

    /** Lock the directory for a change that may remove records. */
    private void beginLoss()
    {
        lockDirectory();
        if (ctx.replica().isMember())
        {
            new VoteFile(ctx).markRecovering();
        }
    }

    private void lockDirectory()
    {
        final DataDirectoryCheck check = new DataDirectoryCheck(ctx.journal());
        lock = check.lock();
        check.checkContent();
    }
}
