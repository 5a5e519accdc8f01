package io.perigee.broker.state;

import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;

/**
 * Wakes the background threads of a broker. An agent calls a method after it has published a request for that thread,
 * which costs a fence, and a system call if the thread sleeps. Any agent.
 */
public final class Signals
{
    private Waiter housekeeping = new Waiter(WaitPlan.LULL);
    private Waiter prefetcher = housekeeping;

    /** Set the waiters of the threads, before any agent runs. */
    public void connect(final Waiter ofHousekeeping, final Waiter ofPrefetcher)
    {
        housekeeping = ofHousekeeping;
        prefetcher = ofPrefetcher;
    }

    public void wakeHousekeeping()
    {
        housekeeping.wake();
    }

    /** That thread naps after its work, so the requests of a catch-up rarely cost a system call. */
    public void wakePrefetcher()
    {
        prefetcher.wakeWithin(WaitPlan.NAP_NS);
    }
}
