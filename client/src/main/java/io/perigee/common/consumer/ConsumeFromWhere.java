package io.perigee.common.consumer;

/**
 * The place in a queue at which a consumer group starts if it has no committed offset.
 */
public enum ConsumeFromWhere
{
    /** The group starts after the last message. */
    CONSUME_FROM_LAST_OFFSET,
    /** The group starts at the first message that is still stored. */
    CONSUME_FROM_FIRST_OFFSET,
    /** The group starts at the first message that was stored at a given time or later. */
    CONSUME_FROM_TIMESTAMP
}
