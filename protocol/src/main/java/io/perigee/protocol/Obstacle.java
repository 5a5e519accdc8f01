package io.perigee.protocol;

import java.util.Arrays;
import java.util.List;

/** The reasons for which a running broker refuses sends or holds up readers. Frames have a bit for each, in order. */
public enum Obstacle
{
    /** Its own disk. */
    DISK_FULL("disk full", "the disk has no room for more messages; free some space, or remove old messages with " +
        "'broker trim'", ErrorCode.STORAGE_FULL),
    /** The followers that a leader needs for a majority. */
    MAJORITY_FULL("followers full", "too few members of the Raft group have room for more messages",
        ErrorCode.STORAGE_FULL),
    /** Requests wait, and nothing is appended or committed. */
    STALLED("stalled", "the log makes no progress, because a disk hangs", ErrorCode.OK),
    /** By an operator. */
    DRAINED("drained", "the broker is drained until 'cluster resume'", ErrorCode.BROKER_DRAINED),
    /** A master. */
    LACKS_SLAVES("lacks slaves", "the required slaves are missing or too slow", ErrorCode.SLAVE_NOT_AVAILABLE),
    /** Only further clients are refused. */
    SESSIONS_FULL("sessions full", "further clients would exceed perigee.broker.max.sessions",
        ErrorCode.TOO_MANY_SESSIONS),
    /** Sends continue. */
    REPAIRING("repairing", "a damaged record waits for an intact copy; start the replica or restore the file that " +
        "the broker's log names, or run 'broker give-up'", ErrorCode.RECORD_AWAITED),
    /** Sends continue. Never that of a mirror. */
    SHORT_LOG("short log", "the replica lacks old messages that its master or leader keeps; give it the same " +
        "retention, and start it with an empty directory", ErrorCode.OK),
    /** Admins and clients in shared memory continue. */
    NO_USERS("no users", "the policy admits no user, as after a restore; run 'access apply'", ErrorCode.ACCESS_DENIED),
    /** Sends continue until the disk is full. */
    HELD_BY_SERVICE("held by a service", "retention waits, because the state of a service cannot be copied; the " +
        "broker's log names the service and the cause. Start the service, give damaged inputs up with 'groups skip', " +
        "or its state with 'topics delete NAME%progress'", ErrorCode.SERVICE_HOLDS_LOG),
    /** It is drained too. Readers that name the broker continue. */
    REMOVED("removed", "the broker was removed from the cluster, so no topic's route has it; stop it, or let it " +
        "join with its old messages by 'cluster resume', which moves keys", ErrorCode.BROKER_DRAINED),
    /** A replica that is {@link Staleness#BEHIND}. The answer to a ReplicaRequest reports it. */
    STALE("stale", "the replica " + Staleness.BEHIND.predicate() + ", so a promotion could lose messages; wait " +
        "for it, or check its link and disk", ErrorCode.REPLICA_STALE);

    private final String label;
    private final String sentence;

    Obstacle(final String label, final String reason, final ErrorCode code)
    {
        this.label = label;
        this.sentence = label + ": " + reason + (ErrorCode.OK == code ? "" : " (" + code.label() + ")");
    }

    /** The obstacles of a field. */
    public static List<Obstacle> of(final int bits)
    {
        return Arrays.stream(values()).filter((obstacle) -> obstacle.isIn(bits)).toList();
    }

    /** Its bit if it is present, otherwise 0. */
    public int bit(final boolean isPresent)
    {
        return isPresent ? 1 << ordinal() : 0;
    }

    public boolean isIn(final int bits)
    {
        return 0 != (bits & bit(true));
    }

    /** Whether it is not the wish of an operator. */
    public boolean isFault()
    {
        return DRAINED != this;
    }

    /** Whether a broker with this obstacle still counts as ready. */
    public boolean leavesReady()
    {
        return REPAIRING == this || SHORT_LOG == this || HELD_BY_SERVICE == this;
    }

    /** For the cell of a table. */
    public String label()
    {
        return label;
    }

    /** The label, the reason, and the code that senders get. */
    public String sentence()
    {
        return sentence;
    }
}
