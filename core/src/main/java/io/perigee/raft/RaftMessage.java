package io.perigee.raft;

/** A message between members. Mutable, so that heartbeats allocate nothing: valid only during a call. */
public final class RaftMessage
{
    /** The ordinal is the number in frames. */
    public enum Type
    {
        /** Requests a vote for the term after the sender's, without any change at the receiver. */
        PRE_VOTE,
        /** Grants a pre-vote. */
        PRE_VOTE_GRANT,
        /** Requests a vote. */
        VOTE,
        /** Requests a vote with the consent of the last leader. */
        TRANSFER_VOTE,
        /** Grants a vote. */
        VOTE_GRANT,
        /** Heartbeat of the leader. */
        BEAT,
        /** Confirms the leader. */
        BEAT_REPLY,
        /** The leader hands over to the receiver. */
        TRANSFER,
        /** Answers a message of an older term. */
        NEWER_TERM
    }

    public Type type;
    /** Of the sender. */
    public long term;
    /** Term of the sender's last record. */
    public long lastTerm;
    /** End of the sender's log. */
    public long position;
    /** Number of a heartbeat or campaign, which its reply repeats. */
    public long round;
    /** Identifies this start of a recovering sender, otherwise 0. A heartbeat repeats it to end the recovery. */
    public long recoveryId;
    /** Up to where the sender has disk space for messages. */
    public long limitPosition = Long.MAX_VALUE;
    /** Whether the sender could not accept messages as the leader. */
    public boolean isUnfit;

    /** A copy that stays valid. */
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
