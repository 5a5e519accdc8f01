package io.perigee.client.consumer;

/**
 * Outcome of a pull.
 */
public enum PullStatus
{
    /** There are messages. */
    FOUND,
    /** The queue has no message at the requested offset yet. */
    NO_NEW_MSG,
    /** The queue has messages from the requested offset on, but those that were examined do not match the filter. */
    NO_MATCHED_MSG,
    /** The requested offset is outside the range that the queue has. */
    OFFSET_ILLEGAL
}
