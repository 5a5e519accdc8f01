package io.perigee.client;

import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.List;

/**
 * Turns messages into other messages exactly once, in the caller's thread, without allocation and without waiting. It
 * is a member of a consumer group at one broker. The offsets of its inputs and their outputs form a {@link Step}, which
 * that broker stores completely or not at all. Belongs to one thread.
 * <pre>{@code
 * Processor risk = client.addProcessor(new Subscription().topic("orders").group("risk"));
 * PublishedTopic accepted = risk.addTopic("accepted");
 * risk.poll((order, step) -> step.send(accepted, 0, order.buffer(), order.bodyOffset(), order.bodyLength()), 64);
 * }</pre>
 * After a failure the handler gets the inputs of all steps that were not stored again: see {@link ProcessorListener}.
 */
public interface Processor extends AutoCloseable
{
    /**
     * Add a topic to which the handler can send outputs. The topic must exist at the broker of the inputs; until it
     * does, the handler gets no input. If the handler itself adds a missing topic, only the inputs with outputs for
     * that topic wait.
     *
     * @return the topic, the same for the same name.
     */
    PublishedTopic addTopic(String name);

    /**
     * Pass inputs to the handler, and send their outputs and offsets as one atomic step. The call also receives
     * answers, keeps the sessions alive, and connects. It never waits: under back pressure, or if the handler is slow,
     * it passes fewer inputs or none. It must be called regularly.
     *
     * @param limit largest number of inputs.
     * @return number of inputs that were handed out.
     * @throws PerigeeException      if outputs are refused, and waiting cannot help: they are too large, or their queue
     *                               or the right to write it is missing. The message names the input, which is one of
     *                               the {@link #failedInputs()}.
     * @throws IllegalStateException if a handler calls it.
     */
    int poll(StepHandler handler, int limit);

    /**
     * Whether the processor is reading all queues that are assigned to it, and has looked up all its output topics.
     */
    boolean isConnected();

    /**
     * Whether {@link #close()} was called.
     */
    boolean isClosed();

    /**
     * The last error. The error of a failed input remains until that input is processed and stored.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The queue, topic, right or limit that {@link #fault()} is about; may be empty.
     */
    String faultDetail();

    /**
     * The inputs that have failed, and so block their queues. Each is retried after a pause, while the other queues
     * continue. The call allocates unless the result is empty.
     */
    default List<FailedInput> failedInputs()
    {
        return List.of();
    }

    /**
     * Skip an input message that the processor has failed on: its offset is committed without any outputs. If the
     * processor or its broker stops before that commit is stored, the input is delivered again.
     *
     * @return false if it is not one of the {@link #failedInputs()} any more.
     */
    default boolean skip(final FailedInput input)
    {
        return false;
    }

    /**
     * Copy a failed input to the dead letters of the group, and {@link #skip} it once the copy is stored. If the copy
     * fails, the input becomes a failed input again. The copy is not atomic with the offset commit, so it can be stored
     * twice.
     *
     * @return false if it is not one of the {@link #failedInputs()} any more, or the request cannot be sent now.
     * @throws IllegalStateException if a handler calls it.
     */
    default boolean deadLetter(final FailedInput input)
    {
        return false;
    }

    /**
     * The broker of the inputs and outputs; null as long as none was found.
     */
    BrokerInfo broker();

    /**
     * Name of the topic of an input; null if the id is not of this subscription.
     */
    String topic(int topicId);

    /**
     * The number of steps (atomic sends of outputs and input offsets) that wait to be sent or answered in this session.
     */
    int inFlight();

    /**
     * Poll, without taking inputs, until the processor {@linkplain #isConnected() is connected}.
     *
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help.
     * @throws IllegalStateException if the processor is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll, without processing new messages, until the processor is connected and the broker has answered all outputs
     * and offset commits {@linkplain #inFlight() in flight}.
     *
     * @return false after the timeout, or if outputs were refused or their session was lost during the wait.
     */
    boolean awaitStored(Duration timeout);

    /**
     * Wait until the broker has answered all outputs in flight, at most for the client's close timeout, and leave the
     * group. Calling it again has no effect.
     *
     * @throws IllegalStateException if a handler calls it.
     */
    @Override
    void close();
}
