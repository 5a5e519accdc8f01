package io.perigee.client;

/**
 * The counters of one client, summed over its publishers, subscribers and the objects that are built on them. Any
 * thread may read them; that takes no lock and does not allocate. The totals never fall. The other values are those of
 * the last polls, and omit closed objects.
 */
public interface ClientCounters
{
    /** The sends and steps that wait for the broker's answer. */
    long inFlight();

    /** The total of offers and claims that have returned {@link Publisher#BACK_PRESSURED}. Each attempt counts. */
    long backPressured();

    /**
     * The total of sends and steps that the client or a broker has refused, and of sessions that access control has
     * refused. Back-pressure, a missing connection and an unknown outcome are no refusals.
     */
    long refusals();

    /** The total of sessions that were opened in the place of a lost one. A subscriber's two sessions count once. */
    long reconnects();

    /**
     * The messages that subscribers have yet to handle in their queues, also those that a filter will leave out. It is
     * updated every 100 ms. A subscriber that is behind reads the ends of its queues from the broker each second.
     */
    long lag();

    /** The sum of {@link Subscriber#lagBytes()} of the subscribers in log order. It is updated every 100 ms. */
    long lagBytes();

    /** The subscribers that may be missing new messages now: see {@link SubscriptionListener#onStale}. */
    long staleSubscribers();
}
