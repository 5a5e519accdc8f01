package io.perigee.client;

import io.perigee.protocol.ErrorCode;

import java.time.Duration;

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
     * Name a topic for outputs. It must exist at the broker of the inputs; until then no input is handed out.
     *
     * @return the topic, the same for the same name.
     */
    PublishedTopic addTopic(String name);

    /**
     * Hand out inputs, send their step, receive answers, keep the sessions alive, connect. Never waits: under back
     * pressure it hands out fewer inputs, or none. Must be called regularly.
     *
     * @param limit largest number of inputs.
     * @return number of inputs that were handed out.
     * @throws PerigeeException      if outputs are refused, and time alone cannot help: they are too large, or their
     *                               queue or the right to write it is missing. Later polls try their input again.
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
     * The last error. That of a refused step stays until a step is stored.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The queue, topic, right or limit that {@link #fault()} is about; may be empty.
     */
    String faultDetail();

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
