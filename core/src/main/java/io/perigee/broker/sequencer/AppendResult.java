package io.perigee.broker.sequencer;

/** The result of an attempt to append a send, or a part of a send. */
enum AppendResult
{
    /** The attempt has completed its work. */
    DONE,
    /** Nothing of the send is appended. Its event has the reason or, for a duplicate, the original result. */
    REFUSED,
    /** The duty cycle has used its budget; the send continues in the next cycle. */
    UNFINISHED,
    /** The send waits for another agent, such as the preparer; the next cycle tries again. */
    NOT_READY;

    /** Whether the send stays at the head of the ring. */
    boolean isPending()
    {
        return UNFINISHED == this || NOT_READY == this;
    }
}
