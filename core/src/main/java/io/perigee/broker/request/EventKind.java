package io.perigee.broker.request;

/**
 * Kind of a request in the ring.
 */
enum EventKind
{
    /** A session begins. */
    CONNECT,
    /** A session ends. */
    CLOSE,
    /** Store one message. */
    SEND,
    /** Store consecutive messages of a session, each with an outcome of its own. */
    SEND_RUN,
    /** Store several messages of one queue. */
    SEND_BATCH,
    /** Create a topic. */
    TOPIC_CREATE,
    /** Change a topic. */
    TOPIC_ALTER,
    /** Delete a topic. */
    TOPIC_DELETE,
    /** Change or query the permission of the broker. */
    BROKER_ALTER,
    /** Describe a topic. */
    TOPIC_DESCRIBE,
    /** Become a member of a group. */
    GROUP_JOIN,
    /** Delete a group. */
    GROUP_DELETE,
    /** Describe a group. */
    GROUP_DESCRIBE,
    /** List the members and queues of a group. */
    GROUP_QUERY,
    /** Renew the leases of a member. */
    GROUP_POLL,
    /** Read or store the time from which a group consumes a topic. */
    GROUP_START,
    /** Give a queue to a member, or take it back. */
    LEASE,
    /** Move a group's offset. */
    OFFSET_COMMIT,
    /** Move a group's offset anywhere. */
    OFFSET_RESET,
    /** Query an offset. */
    OFFSET_QUERY,
    /** Take a message back that a group has failed on. */
    SEND_BACK,
    /** Query or change the role of the broker. */
    REPLICA,
    /** Query or change the Raft group. */
    MEMBER,
    /** Search for messages. */
    MESSAGE_QUERY,
    /** A part of a stage's histogram is requested; the stage stands in the place of the queue id. */
    LATENCY_QUERY
}
