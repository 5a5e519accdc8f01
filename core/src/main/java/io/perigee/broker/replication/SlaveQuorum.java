package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ReplicaDisks;
import io.perigee.broker.state.ReplicaState;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;

/**
 * Decides from the reports of slaves how far messages are visible, whether requests wait for that, and which slave
 * takes readers. Part of the shipper.
 */
public final class SlaveQuorum implements FetchRule
{
    private final ReplicaState replica;
    private final BrokerCounters counters;
    private final BrokerPositions positions;
    private final KnownSlaves knownSlaves;
    private final long timeoutNs;
    private final Position shipped;
    private final boolean ships;
    private final boolean countsSlaves;
    private int requiredSlaves;
    /** After a start the required slaves get one timeout to connect, from the first commit of the term on. */
    private boolean isStarting;
    private long startNs;
    /** A durable position that the required slaves are to reach. */
    private long awaitedPosition;
    /** The most {@link #progress} towards it, and since when. */
    private long awaitedProgress;
    private long awaitedNs;
    /** A durable position that all slaves are to reach, and since when; -1 while they have everything. */
    private long timedPosition = -1;
    private long timedNs;

    private SlaveQuorum(
        final BrokerContext ctx, final Position shipped, final boolean ships, final boolean countsSlaves)
    {
        this.shipped = shipped;
        this.ships = ships;
        this.countsSlaves = countsSlaves;
        replica = ctx.replica();
        counters = ctx.counters();
        positions = ctx.positions();
        knownSlaves = new KnownSlaves(ctx);
        timeoutNs = ctx.get(BrokerContext.SLAVE_TIMEOUT);
        requiredSlaves = replica.requiredSlaves;
        isStarting = requiredSlaves > 0;
        startNs = ctx.nanoClock().nanoTime();
    }

    /** A master ships durable records, so that a slave is never cut. */
    public static SlaveQuorum ofMaster(final BrokerContext ctx)
    {
        return new SlaveQuorum(ctx, ctx.positions().durable(), true, true);
    }

    /** A Raft group ships committed records to mirrors, and counts no slaves. */
    public static SlaveQuorum ofMember(final BrokerContext ctx)
    {
        return new SlaveQuorum(ctx, ctx.positions().commit(), true, false);
    }

    public static SlaveQuorum ofSlave(final BrokerContext ctx)
    {
        return new SlaveQuorum(ctx, ctx.positions().durable(), false, false);
    }

    @Override
    public boolean ships()
    {
        return ships;
    }

    @Override
    public ErrorCode decide(final FetchSession fetch)
    {
        fetch.brokerId = countsSlaves ? fetch.brokerId : 0;

        return null;
    }

    @Override
    public void onLoaded(final FetchSession[] fetches, final long nowNs)
    {
        knownSlaves.update(fetches, nowNs);
    }

    @Override
    public Position shipped()
    {
        return shipped;
    }

    @Override
    public ReplicaDisks disks(final ReplicaState state)
    {
        return state.slaveDisks;
    }

    @Override
    public boolean isAtRest()
    {
        return !ships || !isStarting && requiredSlaves == replica.requiredSlaves && 0 == replica.peerCount;
    }

    @Override
    public void update(final FetchSession[] fetches, final long durablePosition, final long nowNs)
    {
        if (!ships)
        {
            return;
        }
        if (requiredSlaves != replica.requiredSlaves)
        {
            requiredSlaves = replica.requiredSlaves;
            replica.visiblePosition =
                0 == requiredSlaves ? Long.MAX_VALUE : Math.min(replica.visiblePosition, positions.commit().get());
        }

        long visiblePosition = replica.visiblePosition;
        long slowestPosition = durablePosition;
        for (final FetchSession fetch : fetches)
        {
            if (fetch.isCounted())
            {
                final long position = fetch.acknowledgedPosition;
                slowestPosition = Math.min(slowestPosition, position);
                if (position > visiblePosition && countFrom(fetches, position) >= requiredSlaves)
                {
                    visiblePosition = position;
                    replica.visiblePosition = position;
                }
            }
        }

        final int count = countFrom(fetches, 0);
        if (count != replica.peerCount)
        {
            replica.peerCount = count;
            counters.slaves().setRelease(count);
            awaitedPosition = replica.lacksSlaves ? durablePosition : awaitedPosition;
        }
        checkTimeout(fetches, visiblePosition, durablePosition, nowNs);
        measureLag(slowestPosition, durablePosition, nowNs);
    }

    @Override
    public long visiblePosition(final FetchSession fetch)
    {
        return 1 == requiredSlaves && 0 != fetch.brokerId ? Long.MAX_VALUE : replica.visiblePosition;
    }

    /** One of the slaves that have the log up to a position, the same for the same choice; 0 if there is none. */
    static int choose(final FetchSession[] fetches, final long position, final long choice)
    {
        int skipped = Math.floorMod(choice, Math.max(1, countFrom(fetches, position)));
        for (final FetchSession fetch : fetches)
        {
            if (fetch.takesReaders(position) && 0 == skipped--)
            {
                return fetch.brokerId;
            }
        }
        return 0;
    }

    private static int countFrom(final FetchSession[] fetches, final long position)
    {
        int count = 0;
        for (final FetchSession fetch : fetches)
        {
            count += fetch.takesReaders(position) ? 1 : 0;
        }
        return count;
    }

    private void checkTimeout(
        final FetchSession[] fetches, final long visiblePosition, final long durablePosition, final long nowNs)
    {
        if (isStarting)
        {
            startNs = positions.commit().get() < positions.term().readyPosition() ? nowNs : startNs;
            isStarting = replica.peerCount < requiredSlaves && nowNs - startNs < timeoutNs;
            if (isStarting)
            {
                return;
            }
        }

        final boolean isReached = visiblePosition >= awaitedPosition;
        awaitedPosition = isReached ? durablePosition : awaitedPosition;
        final long progress = progress(fetches);
        if (isReached || progress > awaitedProgress)
        {
            awaitedProgress = progress;
            awaitedNs = nowNs;
        }
        final boolean lacksSlaves = replica.peerCount < requiredSlaves ||
            !isReached && (replica.lacksSlaves || nowNs - awaitedNs > timeoutNs);
        if (lacksSlaves != replica.lacksSlaves)
        {
            replica.lacksSlaves = lacksSlaves;
        }
    }

    /** Grows while slaves approach the awaited position. Sent bytes count, as one record can outlast the timeout. */
    private long progress(final FetchSession[] fetches)
    {
        long sum = 0;
        for (final FetchSession fetch : fetches)
        {
            if (fetch.isCounted())
            {
                sum += Math.min(fetch.sentPosition, awaitedPosition) +
                    Math.min(fetch.acknowledgedPosition, awaitedPosition);
            }
        }
        return sum;
    }

    private void measureLag(final long slowestPosition, final long durablePosition, final long nowNs)
    {
        if (timedPosition >= 0)
        {
            final boolean isReached = slowestPosition >= timedPosition;
            counters.slaveLagBytes().setRelease(durablePosition - slowestPosition);
            counters.slaveLagNs().setRelease(Math.max(nowNs - timedNs, isReached ? 0 : counters.slaveLagNs().get()));
            timedPosition = isReached ? -1 : timedPosition;
        }
        if (timedPosition < 0 && slowestPosition < durablePosition)
        {
            timedPosition = durablePosition;
            timedNs = nowNs;
        }
    }
}
