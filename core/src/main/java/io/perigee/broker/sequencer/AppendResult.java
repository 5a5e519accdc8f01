package io.perigee.broker.sequencer;

/** The result of an attempt to append a send, or a part of a send. */
enum AppendResult
{
    /**
     * The attempted operation has succeeded: the send is appended, or one stage of it, such as a check or the claim of
     * log space, is complete.
     */
    DONE,
    /**
     * The send was not appended. Its event object holds the reason for the refusal or, if the send is a duplicate, the
     * result of the original send.
     */
    REFUSED,
    /**
     * The send is not completely appended, because the limit of work for one duty cycle is reached; it continues in the
     * next cycle.
     */
    UNFINISHED,
    /** The send waits for another agent, such as the one that prepares disk space; the next duty cycle tries again. */
    NOT_READY;

    /**
     * Whether the send is not finished yet. It then stays at the head of the request queue (the event ring), and a
     * later duty cycle continues it.
     */
    boolean isPending()
    {
        return UNFINISHED == this || NOT_READY == this;
    }
}
