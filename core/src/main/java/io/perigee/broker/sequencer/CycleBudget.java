package io.perigee.broker.sequencer;

import io.perigee.broker.request.BrokerEvent;

import static io.perigee.broker.config.BrokerContext.RECORDS_PER_CYCLE;

/** Bounds the records that batches and steps append in one duty cycle. Part of the sequencer. */
final class CycleBudget
{
    /** A long payload is copied in slices of this many bytes, one in each duty cycle. */
    static final int COPY_SLICE_LENGTH = 256 * 1024;

    /** This many bytes of a step count as one record. */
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

    /** Whether a step may start in this cycle. Cycles must end between steps too, or no timer would be served. */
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
