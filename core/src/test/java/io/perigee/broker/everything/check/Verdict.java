package io.perigee.broker.everything.check;

/** The ways in which a run can break a guarantee. */
public enum Verdict
{
    /** An acknowledged or delivered message has left the log, or a deferred one never enters its queue. */
    LOST,
    /** A reader has passed over a message that exists, or over a removed one without a report. */
    SKIPPED,
    /** A message is stored twice, or is delivered twice where once is promised. */
    DOUBLED,
    /** The messages of a sender, or the values of a key, have changed their order. */
    REORDERED,
    /** A message was not sent like this, or is delivered without being committed. */
    INVENTED,
    /** A message has another queue or offset than it must have. */
    MISPLACED,
    /** A batch is stored in part. */
    TORN,
    /** A refused, recalled or uncommitted message has entered its queue. */
    UNWANTED,
    /** A reader has got a message that its filter or its rights exclude. */
    UNSELECTED,
    /** A delayed message has entered its queue before its time. */
    EARLY,
    /** An orderly listener runs twice at once for one queue. */
    OVERLAPPED,
    /** A reader of last values has another state than the topic. */
    STALE,
    /** A list lacks a broker that is away. */
    PARTIAL,
    /** A request is refused for a reason that no fault explains. */
    REFUSED,
    /** A reader never gets a message, although the faults have ended. */
    UNREAD,
    /** Without faults, a message or an answer takes longer than a few milliseconds. */
    LATE,
    /** An input is not processed, or a message is dropped, and no report names it. */
    SILENT,
    /** An input that cannot be processed holds up other queues. */
    BLOCKED,
    /** A client or broker does not work again, although the faults have ended. */
    STUCK
}
