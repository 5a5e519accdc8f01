package io.perigee.gateway.session;

/**
 * Where a pull continues. The broker compares the log and the terms with its own, to detect removed messages.
 */
final class ReadPosition
{
    long queueOffset;
    /** Of the last record; 0 for none. */
    long lastTerm;
    /** Of the last session that has accepted the offset; 0 for none. */
    long logId;
    long term;
}
