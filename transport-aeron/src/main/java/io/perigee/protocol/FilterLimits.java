package io.perigee.protocol;

/**
 * What clients and brokers both check about SQL filters.
 */
public final class FilterLimits
{
    /** The longest text of a filter, in UTF-8 bytes. */
    public static final int MAX_LENGTH_BYTES = 16 * 1024;

    private FilterLimits()
    {
    }
}
