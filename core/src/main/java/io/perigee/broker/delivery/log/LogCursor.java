package io.perigee.broker.delivery.log;

/** Where a pull in log order continues. Owned by the delivery agent. */
final class LogCursor
{
    /** Start of the next record, or of the batch record that holds the next message. */
    long recordPosition;
    /** Of the next entry in a batch record; 0 before a record. */
    int distance;
    /** Whether the client's bookmark is to be moved to the mark. */
    boolean hasMark;
    long markPosition;
    long markTerm;

    long position()
    {
        return recordPosition + distance;
    }

    /** No message up to this position is left to send. */
    void mark(final long position, final long term)
    {
        hasMark = true;
        markPosition = position;
        markTerm = term;
    }

    void set(final LogCursor other)
    {
        recordPosition = other.recordPosition;
        distance = other.distance;
        hasMark = other.hasMark;
        markPosition = other.markPosition;
        markTerm = other.markTerm;
    }
}
