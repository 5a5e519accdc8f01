package io.perigee.client;

import io.perigee.journal.record.RecordView;

/**
 * Computes the outputs of each input of a {@link Processor}, in the order of its queue. Only the processor's poll calls
 * the handler.
 */
@FunctionalInterface
public interface StepHandler
{
    /**
     * Add the outputs and conditions of an input to the step, which the broker stores atomically. If the handler
     * throws, they are dropped: the poll rethrows the exception, and the next poll delivers the input again.
     *
     * @param input in the transport's buffer; valid during the call only.
     * @param step  which may have outputs of earlier inputs; valid during the call only.
     */
    void onMessage(RecordView input, Step step);
}
