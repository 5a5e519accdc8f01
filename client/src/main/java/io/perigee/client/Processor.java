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
     * Name a topic for outputs. It must exist at the broker of the inputs; until then no input is handed out. If a
     * handler adds a topic that is missing, only the inputs with outputs for it wait.
     *
     * @return the topic, the same for the same name.
     */
    PublishedTopic addTopic(String name);

    /**
     * Hand out inputs, send their step, receive answers, keep the sessions alive, connect. Never waits: under back
     * pressure it hands out fewer inputs, or none. A slow handler gets fewer inputs too. Must be called regularly.
     *
     * @param limit largest number of inputs.
     * @return number of inputs that were handed out.
     * @throws PerigeeException      if outputs are refused, and time alone cannot help: they are too large, or their
     *                               queue or the right to write it is missing. The message names the input, which
     *                               is one of the {@link #failedInputs()}.
     * @throws IllegalStateException if a handler calls it.
     */
    int poll(StepHandler handler, int limit);

    /**
     * Whether the queues of this member are read, and all topics for outputs are resolved.
     */
    boolean isConnected();

    /**
     * Whether {@link #close()} was called.
     */
    boolean isClosed();

    /**
     * The last error. That of a waiting input stays until the input is stored.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The queue, topic, right or limit that {@link #fault()} is about; may be empty.
     */
    String faultDetail();

    /**
     * The inputs at which queues wait. Each is tried again after a pause, while the other queues continue. Allocates
     * unless the result is empty.
     */
    default List<FailedInput> failedInputs()
    {
        return List.of();
    }

    /**
     * Pass a failed input without outputs. If the processor or its broker ends before that is stored, the input comes
     * again.
     *
     * @return false if it is not one of the {@link #failedInputs()} any more.
     */
    default boolean skip(final FailedInput input)
    {
        return false;
    }

    /**
     * Copy a failed input to the dead letters of the group, and {@link #skip} it once the copy is stored. Otherwise it
     * becomes a failed input again. The copy is not part of a step, and can be stored twice.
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
     * Number of steps that wait to be sent or answered in this session.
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
     * Poll, without taking inputs, until there is a session in which no step is {@linkplain #inFlight() in flight}.
     *
     * @return false after the timeout, or if a step was refused or has lost its session during the wait.
     */
    boolean awaitStored(Duration timeout);

    /**
     * Wait for the answers to all steps, at most for the close timeout of the context, and leave the group. Idempotent.
     *
     * @throws IllegalStateException if a handler calls it.
     */
    @Override
    void close();
}
