package io.perigee.pipeline;

import io.perigee.platform.idle.Flow;
import io.perigee.platform.idle.Lull;

import static io.perigee.platform.idle.WaitPlan.BURST_NS;
import static io.perigee.platform.idle.WaitPlan.MAX_TICK_NS;

/**
 * Begins and ends the lull for the {@link EventLoop}.
 */
final class LullControl
{
    /** Work without a sleep in between that is more than keep-alives, such as a reader that catches up. */
    static final int ENDING_WORK = 64;

    private final Lull lull;
    private final Flow messages;
    private final Runnable prepare;
    private int workSinceWake;
    /** Of the messages, at the start of the lull. */
    private long position;

    LullControl(final Lull lull, final Flow messages, final Runnable prepare)
    {
        this.lull = lull;
        this.messages = messages;
        this.prepare = prepare;
    }

    /** After each cycle of a lull. The first messages do not wait for the system calls that end it. */
    void onCycle(final int workCount)
    {
        workSinceWake += workCount;
        if (workSinceWake >= ENDING_WORK || messages.position() != position && messages.ageNs() >= BURST_NS)
        {
            lull.end();
        }
    }

    /** Before each sleep of a quiet broker, if any frame would end it. */
    void beforeSleep(final long idleNs)
    {
        workSinceWake = 0;
        if (!lull.isOn())
        {
            position = messages.position();
        }
        if (idleNs >= MAX_TICK_NS)
        {
            lull.begin();
            prepare.run();
        }
    }
}
