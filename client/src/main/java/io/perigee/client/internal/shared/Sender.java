package io.perigee.client.internal.shared;

import io.perigee.client.PerigeeException;

/**
 * An object of the application whose accepted sends must be stored or reported when it closes, or when its client does.
 * The closing thread polls and ends it only while it has {@linkplain CallGuard#runAlone taken} the guard.
 */
public interface Sender
{
    CallGuard guard();

    /** Let each further offer return CLOSED. Any thread. */
    void stopOffers();

    /** The number of sends that a close waits for. Another thread may read an old number. */
    int unanswered();

    /** Returns how much was done. */
    int pollAnswers();

    /** End the sessions that send. The outcome of unanswered sends is unknown. */
    void endSends();

    boolean hasEndedSends();

    /** The error for the sends that are not known to be stored, and that no handler has got; null without any. */
    PerigeeException unreported();
}
