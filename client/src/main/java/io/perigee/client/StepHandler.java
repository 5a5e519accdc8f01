package io.perigee.client;

import io.perigee.journal.record.RecordView;

/**
 * Computes the outputs of each input of a {@link Processor}, in the order of its queue. Called by its poll only.
 */
@FunctionalInterface
public interface StepHandler
{
    /**
     * Add the outputs and conditions of an input to the step. If the handler throws, they are dropped: the poll throws
     * the same, and the next one hands the input out again.
     *
     * @param input in the transport's buffer; valid during the call only.
     * @param step  which may have outputs of earlier inputs; valid during the call only.
     */
    void onMessage(RecordView input, Step step);
}
