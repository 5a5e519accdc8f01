package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.Bookmark;

/** The bookmark of a subscriber in log order, in a form that changes without allocation. */
public final class LogProgress
{
    private static final long UNKNOWN = -1;

    /** Of the last message, or of the start. */
    long readPosition = UNKNOWN;
    long readTerm;

    private long logId;
    private int lastTopicId;
    /** Of the last record that the broker has passed. It counts unless a message has followed. */
    private long markPosition = UNKNOWN;
    private long markTerm;

    /** @param start null if the broker chooses it. */
    public LogProgress(final Bookmark start)
    {
        if (null != start)
        {
            onConfirmed(start.logId(), start.lastTopicId());
            onMark(start.position(), start.term());
        }
    }

    public boolean isKnown()
    {
        return UNKNOWN != readPosition;
    }

    public long logId()
    {
        return logId;
    }

    public long term()
    {
        return Math.max(readTerm, markTerm);
    }

    public long position()
    {
        return Math.max(readPosition, markPosition);
    }

    public int lastTopicId()
    {
        return lastTopicId;
    }

    /** Null if it is not known. */
    public Bookmark bookmark()
    {
        return isKnown() ? new Bookmark(logId, term(), position(), lastTopicId) : null;
    }

    /** The broker's log holds all that was read. */
    void onConfirmed(final long brokerLogId, final int newLastTopicId)
    {
        logId = brokerLogId;
        lastTopicId = newLastTopicId;
    }

    void onMark(final long position, final long term)
    {
        if (!isKnown())
        {
            readPosition = position;
            readTerm = term;
        }
        markPosition = position;
        markTerm = term;
    }

    /** Return to the last message; false if the bookmark is there already. */
    boolean dropMark()
    {
        final boolean hasMark = markPosition > readPosition || markTerm > readTerm;
        markPosition = UNKNOWN;
        markTerm = 0;
        return hasMark;
    }
}
