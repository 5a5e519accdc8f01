package io.perigee.transport;

/**
 * The streams that a client may open to a broker. They are separate because different agents of the broker poll them,
 * so that reads never wait for writes.
 */
public enum Lane
{
    /** Sends, topics, groups, offsets: polled by ingress, answered by the ack agent. */
    REQUEST(1),
    /** Pulls and records: polled and answered by the delivery agent. */
    DELIVERY(2),
    /** Votes, heartbeats and log bytes between the members of a Raft group: polled and answered by the sequencer. */
    PEER(3);

    private final int code;

    Lane(final int code)
    {
        this.code = code;
    }

    /**
     * The number of the lane in a Connect frame.
     *
     * @return 1 to 3.
     */
    public int code()
    {
        return code;
    }
}
