package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.ServiceInstance;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.SoleBroker;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * An instance of a service at the broker of its inputs. When its replica cannot continue, as after a lost tail, it
 * loads the newest snapshot. It stops if the next replica ends in the same way.
 * <p>
 * Sessions expire during a slow call of the service, and need many polls to open again. After such a call the inputs
 * therefore wait until its outputs are stored, and for at most the time of the call until the other work is done.
 */
public final class DefaultServiceInstance implements ServiceInstance
{
    /** After the service has thrown: the time to store the outputs of earlier inputs. */
    private static final long DRAIN_NS = SECONDS.toNanos(1);
    /** The inputs of one poll should take less. */
    private static final long SLICE_NS = MILLISECONDS.toNanos(5);
    /** After a poll whose inputs have taken longer, further inputs wait. */
    private static final long SLOW_NS = MILLISECONDS.toNanos(50);
    /** Starts in a row that retention may pass. A slow {@code load} would otherwise be repeated for ever. */
    private static final int MAX_EXPIRED_STARTS = 5;
    /** Most inputs between two readings of the clock, for a service whose calls become slow at once. */
    private static final int MAX_PIECE = 8;

    private final ServiceSetup setup;
    private final CallGuard guard;
    private final Function<String, Publisher> publishers;
    private final OwnTopicCreation replyCreation;
    /** Null if the inputs name their broker. The subscribers of a replica name the one that the start has found. */
    private final SoleBroker soleBroker;
    private final CounterTable.Levels levels;
    private ServicePublisher publisher;
    /** Either this or the replica is null. */
    private Startup startup;
    private Replica replica;
    private Replica interrupted;
    /** This and the next three are null until the replica has caught up. */
    private OutputSender sender;
    private Ticks ticks;
    private Snapshots snapshots;
    private Presence presence;
    private PerigeeException failure;
    private long healthyNs;
    private long nextRoutePollNs;
    /** Whether inputs wait after a slow call, and when they will have waited as long as it took. */
    private boolean isYielding;
    private long yieldEndNs;
    private int expiredStarts;
    private int inputLimit = 1;
    private int damagedSnapshots;
    private boolean isPolling;
    private boolean isClosed;

    /** @param publishers opens one that does not repeat sends, at the broker of a name. */
    public DefaultServiceInstance(
        final ServiceSetup setup, final Function<String, Publisher> publishers, final OwnTopicCreation replyCreation)
    {
        this.replyCreation = replyCreation;
        this.setup = setup;
        this.publishers = publishers;
        guard = setup.guard();
        guard.reporter(FaultReporter.of(setup.context(), "service '" + setup.names().service() + "'")
            .sample(this::fault, this::faultDetail));
        startup = Startup.first(setup, this::publisherAt);
        soleBroker = SoleBroker.of(setup.context(), setup.inputs());
        levels = setup.context().monitor().counters().addLevels();
    }

    @Override
    public int poll()
    {
        final long outer = guard.enter();
        try
        {
            checkNotPolling(outer);
            if (null != failure)
            {
                throw failure;
            }
            if (!isClosed && guard.isClientClosed())
            {
                guard.reporter().log(ErrorCode.CLIENT_CLOSED, "the instance has stopped");
                release();
            }
            return isClosed ? 0 : pollOpen();
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public Role role()
    {
        return isClosed || guard.isClientClosed() ? Role.STOPPED :
            null == sender ? Role.STARTING : sender.isActive() ? Role.ACTIVE : Role.STANDBY;
    }

    @Override
    public long position()
    {
        return null == replica ? 0 : replica.state().position();
    }

    @Override
    public boolean isConfirmed()
    {
        return !isClosed && null != sender && replica.isConfirmed();
    }

    @Override
    public long snapshotPosition()
    {
        return null == replica ? -1 : replica.newestSnapshot().bookmark().position();
    }

    @Override
    public int damagedSnapshots()
    {
        return damagedSnapshots;
    }

    @Override
    public ErrorCode fault()
    {
        if (guard.isClientClosed())
        {
            return ErrorCode.CLIENT_CLOSED;
        }
        final ErrorCode fault = null != failure ? failure.code() : null == replica ? startup.fault() : replica.fault();
        if (ErrorCode.OK != fault || null == publisher)
        {
            return fault;
        }
        if (leavesInputsOut())
        {
            return ErrorCode.BROKER_NOT_NAMED;
        }
        if (ErrorCode.OK != publisher.fault() || null == snapshots)
        {
            return publisher.fault();
        }
        return snapshots.isExpired() ? ErrorCode.SNAPSHOT_MISSING : presence.connection().refusal();
    }

    @Override
    public void awaitReady(final Duration timeout)
    {
        final Deadline deadline = new Deadline(setup.context(), timeout);
        for (int workCount = poll(); Role.STARTING == role(); workCount = poll())
        {
            if (null == replica || AccessRefusals.contains(fault()))
            {
                deadline.check(fault(), faultDetail());
            }
            else
            {
                // The NameServers may not have the service's new topics yet.
                deadline.check(deadline.isOver() ? fault() : ErrorCode.OK, "the service is still replaying its inputs");
            }
            deadline.idle(workCount);
        }
        if (Role.STOPPED == role())
        {
            throw new IllegalStateException("the instance is closed");
        }
    }

    @Override
    public void close()
    {
        final long outer = guard.enter();
        try
        {
            checkNotPolling(outer);
            release();
        }
        finally
        {
            guard.leave(outer);
        }
    }

    private int pollOpen()
    {
        guard.reporter().poll();
        isPolling = true;
        try
        {
            final long nowNs = setup.context().nanoClock().nanoTime();
            return null == replica ? start(nowNs) : run(nowNs);
        }
        catch (final PerigeeException ex)
        {
            failure = ex;
            release();
            throw ex;
        }
        finally
        {
            isPolling = false;
        }
    }

    private String faultDetail()
    {
        if (null == replica)
        {
            final boolean isOfPublisher = ErrorCode.OK == startup.fault() && ErrorCode.OK != fault();
            return isOfPublisher && null != publisher ? "it " + publisher.faultDetail() : startup.faultDetail();
        }
        if (ErrorCode.OK != replica.fault())
        {
            return replica.faultDetail();
        }
        if (leavesInputsOut())
        {
            return soleBroker.explain(replica.broker);
        }

        final List<String> parts = new ArrayList<>();
        final OutputBuffer outputs = replica.state().outputs();
        if (ErrorCode.OK != publisher.fault())
        {
            parts.add("it " + publisher.faultDetail());
        }
        else if (null != presence && presence.connection().isRefused())
        {
            parts.add("it cannot watch retention: " + presence.connection().refusalExplanation());
        }
        if (!outputs.isEmpty())
        {
            parts.add("outputs wait from the input at position " + outputs.position(outputs.head()) + " on");
        }
        if (null != snapshots && snapshots.isExpired())
        {
            parts.add("retention has passed its newest snapshot, so keep this instance running");
        }
        return String.join("; ", parts);
    }

    private boolean leavesInputsOut()
    {
        return null != soleBroker && null != replica && soleBroker.hasOtherThan(replica.broker);
    }

    private void checkSoleBroker(final long nowNs, final int workCount)
    {
        if (null != soleBroker && workCount > 0)
        {
            soleBroker.onBusy();
        }
        if (null != soleBroker && nowNs - nextRoutePollNs >= 0)
        {
            nextRoutePollNs = nowNs + SLICE_NS;
            soleBroker.poll(nowNs);
            levels.isStale(leavesInputsOut());
        }
    }

    private int start(final long nowNs)
    {
        final int workCount = (null == publisher ? 0 : publisher.poll()) + startup.poll(nowNs);
        replica = startup.replica();
        if (null != replica)
        {
            damagedSnapshots += startup.damagedCount();
            if (startup.damagedCount() > 0)
            {
                guard.reporter().warn("it has loaded an older snapshot; damaged ones: " + startup.damagedCount());
            }
            startup.close();
            startup = null;
            healthyNs = nowNs;
            nextRoutePollNs = nowNs;
            publisherAt(replica.broker);
        }
        return workCount;
    }

    private int run(final long startNs)
    {
        final boolean wasHealthy = null == replica.state().failure();
        isYielding = isYielding && mustYield(startNs);
        // Outputs leave before anything else is polled.
        int workCount = isYielding ? replica.pollInputs(0) : pollInputs(startNs);
        checkSoleBroker(startNs, workCount);
        final long nowNs = isYielding ? setup.context().nanoClock().nanoTime() : startNs;
        workCount += null == sender ? 0 : sender.send(nowNs);
        workCount += publisher.poll() + replica.pollProgress();

        healthyNs = wasHealthy ? nowNs : healthyNs;
        throwOnceDrained(nowNs);
        if (null != replica.interruption())
        {
            reload();
            return 1;
        }
        if (null == sender)
        {
            return replica.mayStandBy() && publisher.isReady() && null != replica.term() ? standBy(nowNs) : workCount;
        }

        sender.review(nowNs);
        presence.poll(nowNs);
        workCount += sender.send(nowNs);
        if (null == replica.state().failure())
        {
            // Each tick can cause another slow call, so none is added while inputs wait.
            workCount += isYielding ? 0 : ticks.poll(nowNs, sender.isActive());
            workCount += snapshots.poll(nowNs, sender.isActive());
        }
        return workCount;
    }

    private void throwOnceDrained(final long nowNs)
    {
        final PerigeeException thrown = replica.state().failure();
        if (null != thrown && (replica.isConfirmed() || null != replica.interruption() || nowNs - healthyNs > DRAIN_NS))
        {
            throw thrown;
        }
    }

    private boolean mustYield(final long nowNs)
    {
        // A stored step that is held needs further inputs.
        if (!replica.isConfirmed() && !replica.isHolding())
        {
            return true;
        }
        final boolean hasHadShare = nowNs - yieldEndNs >= 0;
        return !hasHadShare && (!publisher.isReady() || null == replica.term()) ||
            null != snapshots && snapshots.needsPolls(nowNs, hasHadShare);
    }

    /** A slow service gets few inputs at a time. Otherwise its sessions would expire before it can send. */
    private int pollInputs(final long nowNs)
    {
        int total = 0;
        boolean hasMore = true;
        while (hasMore && total < Replica.POLL_LIMIT)
        {
            final int count = replica.pollInputs(inputLimit);
            final long takenNs = count > 0 ? setup.context().nanoClock().nanoTime() - nowNs : 0;
            final boolean isSlow = takenNs > SLICE_NS;
            isYielding = takenNs > SLOW_NS;
            yieldEndNs = nowNs + 2 * takenNs;
            hasMore = count == inputLimit && !isSlow;
            inputLimit = isSlow ? 1 : hasMore ? Math.min(2 * inputLimit, MAX_PIECE) : inputLimit;
            total += count;
        }
        return total;
    }

    private int standBy(final long nowNs)
    {
        sender = new OutputSender(setup.context(), publisher, replica);
        ticks = new Ticks(setup, publisher, replica.state().clock(), nowNs);
        presence = new Presence(setup, replica.broker, nowNs);
        snapshots = new Snapshots(setup, publisher, replica, presence.connection(), nowNs);
        replica.tickHandler(ticks);
        return 1;
    }

    private void reload()
    {
        final boolean mayHelp = switch (replica.interruption().code())
        {
            case BOOKMARK_LOST, BOOKMARK_OF_OTHER_LOG, BOOKMARK_EXPIRED, LOG_DAMAGED, PROGRESS_INVALID -> true;
            case SERVICE_DIVERGED -> !replica.divergence().isCertain();
            default -> false;
        };
        if (!mayHelp || null != interrupted && replica.hasEndedLike(interrupted))
        {
            throw replica.hasMissedInput() ? reportMissedInput() : replica.interruption();
        }

        final boolean hasExpiredAtStart = null == sender && ErrorCode.BOOKMARK_EXPIRED == replica.interruption().code();
        expiredStarts = hasExpiredAtStart ? expiredStarts + 1 : 0;
        if (MAX_EXPIRED_STARTS == expiredStarts)
        {
            throw setup.failure(ErrorCode.BOOKMARK_EXPIRED, "has loaded " + expiredStarts + " snapshots, and " +
                "retention has passed each before the replay had ended", replica.interruption());
        }

        if (guard.reporter().isNew(replica.interruption().code(), "reload"))
        {
            guard.reporter().warn("it loads a snapshot again, because " + replica.interruption().code().sentence());
        }
        CloseHelper.closeAll(replica, presence);
        startup = Startup.again(setup, replica.broker);
        interrupted = replica;
        replica = null;
        sender = null;
        ticks = null;
        snapshots = null;
        presence = null;
    }

    private PerigeeException reportMissedInput()
    {
        final PerigeeException cause = replica.interruption();
        final String fix = "stops at a gap (" + cause.getMessage().replace(cause.code().sentence() + ": ", "") +
            "). To give the missed inputs up, run '" + setup.names().skipCommand() + "' and start it again";
        guard.reporter().log(cause.code(), "it " + fix);

        return setup.failure(cause.code(), fix, cause);
    }

    private ServicePublisher publisherAt(final String broker)
    {
        publisher = null == publisher ?
            new ServicePublisher(setup, publishers.apply(broker), replyCreation) : publisher;
        return publisher;
    }

    private void release()
    {
        if (!isClosed)
        {
            isClosed = true;
            CloseHelper.closeAll(startup, replica, presence, publisher, soleBroker, levels::close, guard::close);
        }
    }

    private void checkNotPolling(final long outer)
    {
        if (isPolling)
        {
            throw guard.misuse(outer, "a service must not poll or close its instance");
        }
    }
}
