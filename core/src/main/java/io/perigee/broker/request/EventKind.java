package io.perigee.broker.request;

/** Kind of an event in the ring. */
public enum EventKind
{
    /** A session begins. */
    CONNECT,
    /** A session ends; the event has the request that cleans up after it. */
    CLOSE,
    /** Store one message. */
    SEND,
    /** Store consecutive messages of a session, each with an outcome of its own. */
    SEND_RUN,
    /** Store several messages of one queue. */
    SEND_BATCH,
    /** Store messages of any queues and the offsets of their inputs, all or none. */
    SEND_STEP,
    /** Store one message of a {@link SendKind}. */
    SEND_DEFERRED,
    /** Serve a {@link Request}. */
    REQUEST
}
