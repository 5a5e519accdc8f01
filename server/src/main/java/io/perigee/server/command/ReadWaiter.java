package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;

import java.util.concurrent.TimeUnit;

/**
 * The waits of a command that reads messages for a long time. Its thread polls while frames flow, and otherwise sleeps
 * on the doorbell of its client. Belongs to that thread.
 */
final class ReadWaiter
{
    /** Keep-alives, answers of NameServers, timeouts and signals are late by up to this time. */
    private static final long MAX_SLEEP_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final int SLEEPS_PER_SESSION_TIMEOUT = 20;

    private final Waiter waiter = new Waiter(WaitPlan.CLIENT);
    private final Doorbell doorbell;
    private final long sleepNs;

    ReadWaiter(final ClientContext client)
    {
        this(client, MAX_SLEEP_NS);
    }

    /** @param maxSleepNs for a command with deadlines of its own. */
    ReadWaiter(final ClientContext client, final long maxSleepNs)
    {
        final long keepAliveNs = client.get(ClientContext.SESSION_TIMEOUT) / SLEEPS_PER_SESSION_TIMEOUT;
        sleepNs = Math.max(WaitPlan.MIN_TICK_NS, Math.min(Math.min(MAX_SLEEP_NS, maxSleepNs), keepAliveNs));
        doorbell = client.transport().doorbell();
        doorbell.attach(waiter);
    }

    void idle(final int workCount)
    {
        idle(workCount, true);
    }

    /** @param maxSleepNs until work is due without a frame; 0 to spin. */
    void idleAtMost(final int workCount, final long maxSleepNs)
    {
        waiter.idle(0 == maxSleepNs ? 1 : workCount, WaitPlan.CLIENT, doorbell, Math.min(maxSleepNs, sleepNs));
    }

    /** @param maySleep false while work can come without a frame for this client. */
    void idle(final int workCount, final boolean maySleep)
    {
        waiter.idle(workCount, WaitPlan.CLIENT, maySleep ? doorbell : Doorbell.NONE, sleepNs);
    }
}
