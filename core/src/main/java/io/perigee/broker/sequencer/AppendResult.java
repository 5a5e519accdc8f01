package io.perigee.broker.sequencer;

/** The result of an attempt to append a send, or a part of a send. */
enum AppendResult
{
    /** The attempt has completed its work. */
    DONE,
    /** The send was not appended. Its event holds the reason or, for a duplicate, the original result. */
    REFUSED,
    /** The duty cycle has used its budget; the send continues in the next cycle. */
    UNFINISHED,
    /** The send waits for another agent, such as the one that prepares disk space; the next duty cycle tries again. */
    NOT_READY;

    /** Whether the send is incomplete, and so stays the next event of the ring for a later duty cycle. */
    boolean isPending()
    {
        return UNFINISHED == this || NOT_READY == this;
    }
}
