package io.perigee.client.consumer.listener;

/**
 * Result of a concurrent listener.
 */
public enum ConsumeConcurrentlyStatus
{
    /** The messages are consumed. */
    CONSUME_SUCCESS,
    /** The messages are not consumed, and are retried later. */
    RECONSUME_LATER
}
