package io.perigee.broker.feed;

import io.perigee.broker.request.ClientSession;
import io.perigee.protocol.FeedState;

/** A name with its status and position. The sequencer writes it; other threads may read an older position. */
public final class Feed
{
    final String name;
    /** Null while the name is not in its table. */
    volatile Status status;
    long position;

    /** The session that may send; null without one. This and the next fields exist only in a leader. */
    ClientSession session;
    /** Whether a send of that session was refused. No later one is stored until the instance resumes. */
    boolean isHeld;
    /** Of an open feed without a session: when it is lost. */
    long deadlineNs;

    Feed(final String name)
    {
        this.name = name;
    }

    /** Receives the feeds of a table. */
    @FunctionalInterface
    public interface Rows
    {
        void add(String name, FeedState state, long position);
    }
}
