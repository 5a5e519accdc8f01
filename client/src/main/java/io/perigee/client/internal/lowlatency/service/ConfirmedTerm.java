package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.Subscriber;

/**
 * A term of a log, within which no record is lost. Each step expects the term in which its inputs and the progress were
 * confirmed.
 *
 * @param logId  of the broker.
 * @param number of the term.
 */
record ConfirmedTerm(long logId, long number)
{
    /** Null unless a master or leader has confirmed the subscriber's bookmark. */
    static ConfirmedTerm of(final Subscriber subscriber)
    {
        return 0 == subscriber.confirmedTerm() ?
            null : new ConfirmedTerm(subscriber.bookmark().logId(), subscriber.confirmedTerm());
    }
}
