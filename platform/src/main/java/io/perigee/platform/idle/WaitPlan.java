package io.perigee.platform.idle;

import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * The parameters of a {@link Waiter}, and the times from which all plans are made. The sleeps of a plan bound the delay
 * of work that does not wake the thread.
 *
 * @param pollNs      time after work in which the thread polls.
 * @param minSleepNs  first sleep after that; each further one is twice as long.
 * @param maxSleepNs  longest of these sleeps.
 * @param restAfterNs time without work after which the thread rests.
 * @param restNs      each sleep from then on.
 */
public record WaitPlan(long pollNs, long minSleepNs, long maxSleepNs, long restAfterNs, long restNs)
{
    public static final long FOREVER = Long.MAX_VALUE;

    /** Linux adds 50 us to each sleep, so the first sleeps that double from here are all about that long. */
    public static final long MIN_SLEEP_NS = MICROSECONDS.toNanos(1);
    /** The time in which a broker on this host answers. */
    public static final long ANSWER_NS = MICROSECONDS.toNanos(20);
    /** Work is often followed by more within this time. */
    public static final long FOLLOW_UP_NS = MICROSECONDS.toNanos(50);
    /** A sleep that delays a message less than the wake-up of a halted virtual core does. */
    public static final long NAP_NS = MICROSECONDS.toNanos(100);
    /** Clients poll this long, because waking a thread takes longer than a message through the broker. */
    public static final long POLL_NS = MICROSECONDS.toNanos(250);
    /** The longest delay of other threads' part in a burst of messages. */
    public static final long BURST_NS = MICROSECONDS.toNanos(500);
    /** The resolution of selectors and of delayed messages. */
    public static final long MIN_TICK_NS = MILLISECONDS.toNanos(1);
    /** Timers of a thread with recent work are late by up to this time. */
    public static final long TICK_NS = MILLISECONDS.toNanos(2);
    /** The longest time between two visits of a thread that serves sockets, outside a lull. */
    public static final long MAX_TICK_NS = MILLISECONDS.toNanos(4);
    /** A pause that ends a flow of messages, and the sleep of a thread that has had no work for long. */
    public static final long REST_NS = MILLISECONDS.toNanos(10);
    /** Leases, heartbeats and status messages are late by up to this time. */
    public static final long MAX_WAIT_NS = MILLISECONDS.toNanos(20);
    /** The sleep of background threads in a {@link Lull}. */
    public static final long LULL_NS = MILLISECONDS.toNanos(100);
    /** Time without messages after which naps cost more than a doorbell. */
    public static final long SILENCE_NS = MILLISECONDS.toNanos(250);
    /** Time without messages after which a process is idle, and without datagrams after which it has no peers. */
    public static final long QUIET_NS = SECONDS.toNanos(1);

    /** Polls without leaving the core; all other plans yield between polls. */
    public static final WaitPlan SPIN = new WaitPlan(FOREVER, NAP_NS, NAP_NS);
    public static final WaitPlan YIELD = new WaitPlan(FOREVER, NAP_NS, NAP_NS);
    public static final WaitPlan BACKOFF = new WaitPlan(ANSWER_NS, MIN_SLEEP_NS, MIN_TICK_NS, QUIET_NS, REST_NS);
    public static final WaitPlan NAP = every(NAP_NS);
    /** For work that no message waits for. */
    public static final WaitPlan BACKGROUND = new WaitPlan(0, NAP_NS, TICK_NS, QUIET_NS, REST_NS);
    /** For connections and routes. */
    public static final WaitPlan CONTROL = new WaitPlan(0, TICK_NS, MAX_WAIT_NS);
    public static final WaitPlan LULL = every(LULL_NS);
    /** For a client's thread that carries messages. */
    public static final WaitPlan CLIENT = new WaitPlan(POLL_NS, MIN_SLEEP_NS, MIN_TICK_NS);
    /** The same while an answer is due. */
    public static final WaitPlan EXPECTING = new WaitPlan(POLL_NS, MIN_SLEEP_NS, ANSWER_NS);

    /** A plan without a rest. */
    public WaitPlan(final long pollNs, final long minSleepNs, final long maxSleepNs)
    {
        this(pollNs, minSleepNs, maxSleepNs, FOREVER, maxSleepNs);
    }

    /** A plan with equal sleeps and no polling. */
    public static WaitPlan every(final long sleepNs)
    {
        return new WaitPlan(0, sleepNs, sleepNs);
    }

    /** This plan with another rest. */
    public WaitPlan resting(final long afterNs, final long sleepNs)
    {
        return new WaitPlan(pollNs, minSleepNs, maxSleepNs, afterNs, sleepNs);
    }
}
