package io.perigee.platform.idle;

import io.perigee.platform.host.CpuBudget;
import org.junit.jupiter.api.Test;

import java.util.SplittableRandom;

import static io.perigee.platform.idle.WaitPlan.FOREVER;
import static io.perigee.platform.idle.WaitPlan.MIN_TICK_NS;
import static io.perigee.platform.idle.WaitPlan.NAP_NS;
import static io.perigee.platform.idle.WaitPlan.QUIET_NS;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Interleaves a waiter with its wakers in one thread. Wakers run around each duty cycle and in every call that the
 * waiter makes. No sleep may last longer than the pending work allows.
 */
class LostWakeUpTest
{
    private static final int SEEDS = 500;
    private static final WaitPlan[] PLANS =
        {WaitPlan.BACKOFF, WaitPlan.CLIENT, WaitPlan.NAP, WaitPlan.LULL, WaitPlan.every(FOREVER)};

    private int wokenSleeps;
    private int fullSleeps;

    @Test
    void shouldNeverSleepOnPendingWork()
    {
        for (int seed = 0; seed < SEEDS; seed++)
        {
            new Run(seed).run();
        }

        assertTrue(wokenSleeps > SEEDS && fullSleeps > SEEDS, wokenSleeps + " woken, " + fullSleeps + " full");
    }

    private final class Run
    {
        private final Bell park = new Bell();
        private final Bell selector = new Bell();
        private final Bell pipe = new Bell();
        private final int seed;
        private final SplittableRandom random;
        private final Waiter waiter;
        private long nowNs;
        /** The longest sleep that the pending work of this process allows. */
        private long allowedNs = FOREVER;
        private boolean hasFrame;
        /** Its writer has found the doorbell unarmed, but the frame is visible only after the next sleep. */
        private boolean hasLateFrame;

        Run(final int seed)
        {
            this.seed = seed;
            random = new SplittableRandom(seed);
            waiter = new Waiter(null, park, this::readClock, new CpuBudget(2, 0 == seed % 4 ? 0.5 : 2, false))
                .afterWork(this::interleave).afterSleep(this::interleave);
        }

        void run()
        {
            for (int phase = 0; phase < 20; phase++)
            {
                final WaitPlan plan = PLANS[random.nextInt(PLANS.length)];
                final int way = random.nextInt(3);
                for (int i = random.nextInt(20); i >= 0; i--)
                {
                    switch (way)
                    {
                        case 0 -> waiter.idle(cycle(), plan);
                        case 1 -> waiter.idle(cycle(), plan, selector);
                        default -> waiter.idle(cycle(), plan, pipe, QUIET_NS);
                    }
                }
            }
        }

        private int cycle()
        {
            interleave();
            // A duty need not count the work for which it was woken.
            final int workCount = hasFrame || FOREVER != allowedNs && random.nextBoolean() ? 1 : 0;
            allowedNs = FOREVER;
            hasFrame = false;
            interleave();
            if (0 == random.nextInt(20))
            {
                waiter.reset();
            }
            return workCount;
        }

        private long readClock()
        {
            interleave();
            nowNs += random.nextLong(2 * NAP_NS);
            return nowNs;
        }

        private void interleave()
        {
            final int choice = random.nextInt(8 + seed % 100);
            if (choice < 2)
            {
                allowedNs = Math.min(allowedNs, choice * NAP_NS);
                waiter.wakeWithin(choice * NAP_NS);
            }
            else if (2 == choice)
            {
                hasFrame = true;
                pipe.isRung |= pipe.isArmed;
                pipe.isArmed = false;
            }
        }

        private final class Bell implements Doorbell
        {
            private boolean isArmed;
            private boolean isRung;
            private boolean hasPermit;

            @Override
            public boolean tryArm()
            {
                interleave();
                hasLateFrame |= !isArmed && 0 == random.nextInt(10);
                isArmed = 0 != random.nextInt(10);
                final boolean result = isArmed;
                interleave();
                return result;
            }

            @Override
            public void disarm()
            {
                isArmed = false;
                interleave();
            }

            @Override
            public boolean await(final long timeoutNs)
            {
                interleave();
                interleave();
                final boolean wasRung = isRung;
                if (hasPermit || wasRung)
                {
                    wokenSleeps++;
                }
                else
                {
                    fullSleeps++;
                    assertTrue(timeoutNs <= allowedNs, "a wake-up was lost with seed " + seed);
                    assertTrue(this != pipe || !hasFrame && (!hasLateFrame || timeoutNs <= MIN_TICK_NS),
                        "a frame has not rung with seed " + seed);
                    nowNs += Math.min(timeoutNs, QUIET_NS);
                }
                hasFrame |= hasLateFrame;
                hasLateFrame = false;
                hasPermit = false;
                isRung = false;
                interleave();
                return wasRung;
            }

            @Override
            public void giveWay()
            {
                interleave();
            }

            @Override
            public void wakeUp()
            {
                hasPermit = true;
            }
        }
    }
}
