package io.perigee.broker.state;

import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.Staleness;

import java.util.List;

/**
 * What the agents of a master or slave share about replication. Each field names its writer.
 */
public final class ReplicaState
{
    public static final long NO_BASE = Long.MIN_VALUE;

    private final ReplicaRole role;
    private final int brokerId;

    /**
     * Messages after this position are neither acknowledged nor delivered, because too few slaves have them. Metadata
     * does not wait for it: the log of a master is never cut. The shipper; on a slave the fetcher.
     */
    public volatile long visiblePosition;
    /** How many slaves must have a message. The sequencer. */
    public volatile int requiredSlaves;
    /** Whether they are missing or too slow, so that no request waits for them. The shipper. */
    public volatile boolean lacksSlaves;
    /** Slaves that count; on a slave 1 while it follows its master. The shipper or the fetcher. */
    public volatile int peerCount;
    /** Whether the last attempt of a slave to connect to its master has failed. The slave's conductor. */
    public volatile boolean isMasterLost;
    /** Store time of the last record of a slave. The fetcher. */
    public volatile long lastStoreTimestampMs;
    /** Whether an operator has promoted this slave. The sequencer. */
    public volatile boolean isPromoted;
    /** Slaves and mirrors that may have the log, also absent ones; -1 for unknown ones. The fetch loader. */
    public volatile List<Integer> slaveIds = List.of();

    /**
     * The time of the timers less the monotonic clock with the skipped time; {@link #NO_BASE} until this replica has
     * led or followed in this boot of its host. The sequencer.
     */
    public volatile long timerBaseMs = NO_BASE;
    /** By how much the wall clock was ahead when the waiting timers last continued without it. The sequencer. */
    public volatile long ignoredClockMs;
    /** Whether the log lacks old messages that its master or leader keeps. Housekeeping. */
    public volatile boolean isLogShort;
    /** Whether retention waits for the snapshot of a service. Housekeeping. */
    public volatile boolean isHeldByService;

    /** Null on a master. The thread that launches the broker. */
    public volatile Freshness freshness;

    /** Members of the Raft group. The sequencer. */
    public volatile String members = "";
    public volatile int memberCount;
    /** Its leader; 0 if none is known. The sequencer. */
    public volatile int leaderId;
    /** Whether this member cannot yet replace another one in a majority. The sequencer. */
    public volatile boolean isCatchingUp;
    /** The last term in which this member has served as the leader. The sequencer. */
    public volatile long leaderTerm;
    /** Why sends are refused, as bits of {@link io.perigee.protocol.Obstacle}. The sequencer. */
    public volatile int obstacles;
    /** Whether the broker was removed from its cluster, as of its last term as a master or leader. The sequencer. */
    public volatile boolean isRemoved;

    /** Whether a damaged record waits for an absent replica or for a restore. The agent of the repairs. */
    public volatile boolean awaitsRepair;
    public final ReplicaDisks followerDisks = new ReplicaDisks();
    /** Those of mirrors, too. */
    public final ReplicaDisks slaveDisks = new ReplicaDisks();

    /** Of a member of a Raft group, whose {@link Term} has its current role. */
    public ReplicaState(final int memberId)
    {
        role = ReplicaRole.MASTER;
        brokerId = memberId;
        isCatchingUp = true;
        visiblePosition = Long.MAX_VALUE;
    }

    public ReplicaState(final ReplicaRole role, final int brokerId, final int requiredSlaves)
    {
        this.role = role;
        this.brokerId = isSlave() ? brokerId : 0;
        this.requiredSlaves = isSlave() ? 0 : requiredSlaves;
        this.visiblePosition = isSlave() || requiredSlaves > 0 ? 0 : Long.MAX_VALUE;
    }

    public ReplicaRole role()
    {
        return role;
    }

    /** Whether the broker copies the log of a master, as a mirror does, too. */
    public boolean isSlave()
    {
        return ReplicaRole.MASTER != role;
    }

    /** The {@link #obstacles} and those that other agents report. */
    public int reportedObstacles()
    {
        return obstacles | Obstacle.REPAIRING.bit(awaitsRepair) | Obstacle.SHORT_LOG.bit(isLogShort) |
            Obstacle.HELD_BY_SERVICE.bit(isHeldByService);
    }

    /** Whether readers here may be missing new messages, and why. Any thread. */
    public Staleness staleness(final long nowNs)
    {
        return null == freshness ? Staleness.NONE : freshness.staleness(nowNs);
    }

    /** Whether the broker belongs to a Raft group. */
    public boolean isMember()
    {
        return !isSlave() && 0 != brokerId;
    }

    /** Its id in its Raft group; 0 outside a group. */
    public int memberId()
    {
        return isMember() ? brokerId() : 0;
    }

    /** Number among the brokers of its name; 0 for a master. */
    public int brokerId()
    {
        return brokerId;
    }
}
