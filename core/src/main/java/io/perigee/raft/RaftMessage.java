package io.perigee.raft;

/**
 * A message between the members of a Raft group. An instance is mutable and reused, so that heartbeats allocate
 * nothing; it is valid only during the call that passes it.
 */
public final class RaftMessage
{
    /** The kind of a Raft message. The ordinal of a constant is its number on the wire. */
    public enum Type
    {
        /**
         * Checks whether the receiver would vote for the sender in the next term. It changes nothing at the receiver.
         */
        PRE_VOTE,
        /** Grants a pre-vote. */
        PRE_VOTE_GRANT,
        /** Requests a vote. */
        VOTE,
        /** Requests a vote in an election that the last leader has started in order to transfer its leadership. */
        TRANSFER_VOTE,
        /** Grants a vote. */
        VOTE_GRANT,
        /** Heartbeat of the leader. */
        BEAT,
        /** Answers a heartbeat, and so confirms that the sender still follows that leader. */
        BEAT_REPLY,
        /** The leader hands over to the receiver. */
        TRANSFER,
        /** Reports the sender's newer term to a member that has sent a message of an older term. */
        NEWER_TERM
    }

    public Type type;
    /** The current term of the sender. */
    public long term;
    /** Term of the sender's last record. */
    public long lastTerm;
    /** End of the sender's log. */
    public long position;
    /** The number of a heartbeat round or of an election campaign. A reply carries the number of its request. */
    public long round;
    /**
     * If the sender is recovering from a data loss, a random id that it has chosen at its start; otherwise 0. The
     * leader echoes this id in a heartbeat to confirm that the recovery is complete.
     */
    public long recoveryId;
    /** The log position up to which the sender has disk space for messages. */
    public long limitPosition = Long.MAX_VALUE;
    /**
     * Whether the sender would be unable to accept messages if it became the leader, for example because its disk is
     * full.
     */
    public boolean isUnfit;

    /** Create a copy of this message that stays valid after the current call. */
    public RaftMessage copy()
    {
        final RaftMessage copy = new RaftMessage();
        copy.type = type;
        copy.term = term;
        copy.lastTerm = lastTerm;
        copy.position = position;
        copy.round = round;
        copy.recoveryId = recoveryId;
        copy.limitPosition = limitPosition;
        copy.isUnfit = isUnfit;

        return copy;
    }
}
