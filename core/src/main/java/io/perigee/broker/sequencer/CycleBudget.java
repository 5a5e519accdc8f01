package io.perigee.broker.sequencer;

import io.perigee.broker.request.BrokerEvent;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/**
 * Limits how many records the log's writer appends in one duty cycle for batches and for atomic multi-message sends
 * (called steps).
 */
final class CycleBudget
{
    /** A long payload is copied in slices of this many bytes, one in each duty cycle. */
    static final int COPY_SLICE_LENGTH = 256 * 1024;

    /** This many payload bytes of a step (an atomic multi-message send) use up as much budget as one record. */
    private static final int LENGTH_PER_RECORD = COPY_SLICE_LENGTH / RECORDS_PER_CYCLE;

    private int recordsLeft;

    void renew()
    {
        recordsLeft = RECORDS_PER_CYCLE;
    }

    boolean isSpent()
    {
        return recordsLeft <= 0;
    }

    /**
     * Whether this duty cycle has enough budget left to start a step (an atomic multi-message send). Delayed messages
     * cannot be delivered while a step is partly appended, so a step that does not fit waits for the next cycle instead
     * of being split.
     */
    boolean covers(final BrokerEvent step)
    {
        return recordsLeft >= Math.min(RECORDS_PER_CYCLE, step.messageCount + step.payloadLength / LENGTH_PER_RECORD);
    }

    void spend(final int recordCount)
    {
        recordsLeft -= recordCount;
    }

    void spendOnStepRecord(final int payloadLength)
    {
        spend(1 + payloadLength / LENGTH_PER_RECORD);
    }
}
