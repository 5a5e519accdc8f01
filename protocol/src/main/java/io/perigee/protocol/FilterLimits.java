package io.perigee.protocol;

/**
 * What clients and brokers both check about the selection of a subscriber.
 */
public final class FilterLimits
{
    /** The longest text of a filter, in UTF-8 bytes. */
    public static final int MAX_LENGTH_BYTES = 16 * 1024;
    /** Most topics of a subscription in log order. */
    public static final int MAX_LOG_ORDER_TOPICS = 128;

    private FilterLimits()
    {
    }
}
