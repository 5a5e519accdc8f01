package io.perigee.broker.request;

import io.perigee.protocol.ErrorCode;

/** The capacity in which a sequencer serves requests at the moment. */
public enum Server
{
    /** Writes the log without a Raft group. */
    MASTER(ErrorCode.TERM_ENDED),
    /** Writes the log of a Raft group. */
    LEADER(ErrorCode.NOT_LEADER),
    /** Any other member of a Raft group. */
    FOLLOWER(ErrorCode.NOT_LEADER),
    /** Copies the log of a master. */
    SLAVE(ErrorCode.NOT_MASTER),
    /** A slave whose master is lost. It divides the queues of groups and keeps their offsets, in memory only. */
    STAND_IN(ErrorCode.NOT_MASTER);

    private final ErrorCode refusal;

    Server(final ErrorCode refusal)
    {
        this.refusal = refusal;
    }

    /** Status of a request that it does not serve, or whose session belongs to an ended term. */
    public ErrorCode refusal()
    {
        return refusal;
    }

    public boolean writesLog()
    {
        return MASTER == this || LEADER == this;
    }

    public boolean hasMaster()
    {
        return SLAVE == this || STAND_IN == this;
    }
}
