package io.perigee.client;

import io.perigee.journal.record.RecordView;

/**
 * The callback of a {@link Processor} that computes the output messages for each input message. It gets the messages of
 * each queue in order, and is called only from the processor's poll.
 */
@FunctionalInterface
public interface StepHandler
{
    /**
     * Process one input message, by adding its output messages and any conditions to the given {@link Step}, which the
     * broker stores atomically. If the handler throws, its additions for this input are dropped, the processor's poll
     * rethrows the exception, and the next poll delivers the input again.
     *
     * @param input in the transport's buffer; valid during the call only.
     * @param step  collects the output messages that the broker will store atomically. It may already hold the outputs
     *              of earlier input messages, and is valid only during the call.
     */
    void onMessage(RecordView input, Step step);
}
