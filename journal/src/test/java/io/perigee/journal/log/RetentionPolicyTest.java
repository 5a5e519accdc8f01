package io.perigee.journal.log;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.RetentionPolicy.Reason;
import org.junit.jupiter.api.Test;

import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RetentionPolicyTest
{
    private static final long MIB = 1024 * 1024;

    private final RetentionPolicy policy = policy(TimeUnit.HOURS.toNanos(1), 100 * MIB, 1000 * MIB);

    @Test
    void shouldKeepYoungSegments()
    {
        assertEquals(Reason.NONE, reason(3_599_999, 100 * MIB, 0, 1));
        assertEquals(Reason.NONE, reason(-5, 0, 0, 0));
    }

    @Test
    void shouldRemoveByAgeThenByLength()
    {
        assertEquals(Reason.AGE, reason(3_600_000, 0, 0, 1));
        assertEquals(Reason.LENGTH, reason(0, 100 * MIB + 1, 0, 1));
    }

    @Test
    void shouldKeepForEverWithoutBounds()
    {
        assertEquals(
            Reason.NONE, policy(0, 0, 1000 * MIB).reason(Long.MAX_VALUE, Long.MAX_VALUE, 0, 1));
    }

    @Test
    void shouldRemoveNothingFromAFullDiskByDefault()
    {
        final RetentionPolicy standard = new RetentionPolicy(new JournalContext());

        assertEquals(Reason.NONE, standard.reason(0, 900 * MIB, 1000 * MIB, 0));
        assertTrue(standard.refuses(1000 * MIB, 0));
    }

    @Test
    void shouldMeasureUsedAndAvailableSpace()
    {
        assertEquals(Reason.NONE, reason(0, 0, 849 * MIB, 151 * MIB));
        assertEquals(Reason.DISK, reason(0, 0, 850 * MIB, 150 * MIB));
        assertFalse(policy.isUrgent(749 * MIB, 251 * MIB));
        assertTrue(policy.isUrgent(750 * MIB, 250 * MIB));
        assertFalse(policy.refuses(899 * MIB, 101 * MIB));
        assertTrue(policy.refuses(900 * MIB, 100 * MIB));
    }

    @Test
    void shouldAcceptLargeDiskWithRoom()
    {
        assertFalse(policy.refuses(99_000 * MIB, 1000 * MIB));
        assertTrue(policy.refuses(99_000 * MIB, 1000 * MIB - 1));
        assertEquals(Reason.NONE, reason(0, 0, 98_000 * MIB, 2000 * MIB));
        assertEquals(Reason.DISK, reason(0, 0, 98_000 * MIB, 2000 * MIB - 1));
        assertFalse(policy.isUrgent(97_000 * MIB, 3000 * MIB));
        assertTrue(policy.isUrgent(97_000 * MIB, 3000 * MIB - 1));
    }

    @Test
    void shouldUnderstandNumbersOfAnySize()
    {
        final RetentionPolicy cautious = policy(0, 0, Long.MAX_VALUE);
        assertTrue(cautious.refuses(Long.MAX_VALUE / 2, 0));
        assertFalse(cautious.refuses(0, Long.MAX_VALUE));
        assertTrue(cautious.refuses(1, -1));
    }

    @Test
    void shouldUseTheConfiguredPercentages()
    {
        final RetentionPolicy early = new RetentionPolicy(new JournalContext()
            .set(JournalContext.DISK_HURRY_PERCENT, 10).set(JournalContext.DISK_DELETE_PERCENT, 20)
            .set(JournalContext.DISK_REFUSE_PERCENT, 30).conclude());

        assertFalse(early.isUrgent(9, 91));
        assertTrue(early.isUrgent(10, 90));
        assertEquals(Reason.NONE, early.reason(0, 0, 19, 81));
        assertEquals(Reason.DISK, early.reason(0, 0, 20, 80));
        assertFalse(early.refuses(29, 71));
        assertTrue(early.refuses(30, 70));
    }

    private static RetentionPolicy policy(final long timeNs, final long lengthBytes, final long reserveBytes)
    {
        return new RetentionPolicy(new JournalContext().set(JournalContext.RETENTION_TIME, timeNs)
            .set(JournalContext.RETENTION_LENGTH, lengthBytes).set(JournalContext.DISK_RESERVE, reserveBytes)
            .set(JournalContext.DISK_DELETE_PERCENT, 85));
    }

    private Reason reason(final long ageMs, final long lengthBytes, final long usedBytes, final long availableBytes)
    {
        return policy.reason(ageMs, lengthBytes, usedBytes, availableBytes);
    }
}
