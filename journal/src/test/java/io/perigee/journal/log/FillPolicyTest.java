package io.perigee.journal.log;

import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class FillPolicyTest
{
    private static final int KIB = 1024;

    private final FillPolicy policy = new FillPolicy(LogPreparer.SLICE_LENGTH);
    private long position;
    private long forceCount;
    private long nowNs;

    @Test
    void shouldReserveOnlyWhileTheLogGrowsFastAndInLongForces()
    {
        assertFalse(isReservingAfterASecond(0, 0));
        assertTrue(isReservingAfterASecond(1000, 256 * KIB));
        assertFalse(isReservingAfterASecond(5000, 16 * KIB));
        assertTrue(isReservingAfterASecond(3000, FillPolicy.LONG_FORCE_LENGTH));
        assertFalse(isReservingAfterASecond(100, 256 * KIB));
    }

    @Test
    void shouldFillAfterACut()
    {
        isReservingAfterASecond(0, 0);
        assertTrue(isReservingAfterASecond(1000, 256 * KIB));
        policy.update(position - KIB, forceCount, nowNs + 1);
        assertFalse(policy.isReserving());
    }

    @Test
    void shouldNotCountTheTimeInWhichThePreparerStoodStill()
    {
        isReservingAfterASecond(0, 0);
        assertFalse(isReservingAfterASecond(200, 256 * KIB));
        nowNs += LogPreparer.RATE_INTERVAL_NS / 2;
        assertTrue(isReservingAfter(LogPreparer.RATE_INTERVAL_NS / 2, 200, 256 * KIB));
    }

    private boolean isReservingAfterASecond(final int forces, final int forceLength)
    {
        return isReservingAfter(LogPreparer.RATE_INTERVAL_NS, forces, forceLength);
    }

    private boolean isReservingAfter(final long timeNs, final int forces, final int forceLength)
    {
        for (final long endNs = nowNs + timeNs; nowNs < endNs; nowNs += LogPreparer.PACE_NS)
        {
            policy.update(position, forceCount, nowNs);
        }
        position += (long)forces * forceLength;
        forceCount += forces;
        policy.update(position, forceCount, nowNs);
        return policy.isReserving();
    }
}
