package io.perigee.client;

/** What the readers of a client do at messages that are damaged, were removed by retention, or are lost. */
public enum GapPolicy
{
    /** The queue waits, unless the program has asked to go on: see {@link Subscription#skipGaps(boolean)}. */
    WAIT,
    /** The queue continues after the missing messages. Subscribers in log order, services and relays never skip. */
    SKIP
}
