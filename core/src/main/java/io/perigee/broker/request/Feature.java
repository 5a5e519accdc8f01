package io.perigee.broker.request;

/** A feature's part of the sequencer: it adds its requests, and keeps what they share. */
public interface Feature
{
    default void addRequests(final RequestTable requests)
    {
    }

    /** The broker begins to lead. Called until all features return true. */
    default boolean beginTerm(final long nowNs)
    {
        return true;
    }

    /** A slave begins to stand in for its lost master. Nothing can be appended. */
    default void standIn(final long nowNs)
    {
    }

    /** Append what only the memory holds, as far as the log takes it: the broker stops or hands over. */
    default void flush()
    {
    }

    /** A session is over, and all its events are processed. */
    default void onSessionEnd(final ClientSession session)
    {
    }

    /** Forget what no committed record says. */
    default void endTerm()
    {
    }

    /** How far a feature has stored a change of the clock. A later constant overrides an earlier one. */
    enum ClockResult
    {
        STORED,
        /** Not yet, but no message can be appended either. Requests continue. */
        DEFERRED,
        /** Not yet, and all other records must wait. */
        BLOCKED
    }

    /** A feature that also appends without a request, while the broker leads. */
    interface Timed extends Feature
    {
        default void onStart(final long nowNs)
        {
        }

        /** Called in every duty cycle of a follower, which may lead at any time. */
        default void standBy()
        {
        }

        /**
         * A term has begun, or the wall clock has stepped. Called before any message bears the new time, until all
         * features have stored the change.
         */
        default ClockResult onNewClock()
        {
            return ClockResult.STORED;
        }

        /** Called in every duty cycle. */
        boolean isDue(long nowNs);

        /** Do a bounded amount of the work that is due, if any, and return how much. */
        int perform(long nowNs);
    }
}
