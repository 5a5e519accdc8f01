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
     * Register a topic to which the processor's handler can send output messages. The topic must exist at the broker
     * from which the processor reads; until it does, the handler gets no input messages. If the handler itself
     * registers a topic that does not exist, only the inputs that produce outputs for that topic are held up.
     *
     * @return the handle for sending to the topic. Calls with the same name return the same object.
     */
    PublishedTopic addTopic(String name);

    /**
     * Pass inputs to the handler, and send their outputs and offsets as one atomic step. The call also receives
     * answers, keeps the sessions alive, and connects. It never waits: under back pressure, or if the handler is slow,
     * it passes fewer inputs or none. It must be called regularly.
     *
     * @param limit largest number of inputs.
     * @return number of inputs that were handed out.
     * @throws PerigeeException      if the output messages of an input are refused and a retry cannot help: they are
     *                               too large, their queue does not exist, or the client may not write to it. The
     *                               exception's message names that input, which is then listed in
     *                               {@link #failedInputs()}.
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
     * The processor's most recent error. If processing an input message has failed, that error is reported until the
     * message is processed successfully and its outputs are stored.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The queue, topic, right or limit that {@link #fault()} is about; may be empty.
     */
    String faultDetail();

    /**
     * The input messages whose processing has failed. Each one blocks its queue and is retried after a pause, while the
     * other queues continue. The call allocates memory unless the list is empty.
     */
    List<FailedInput> failedInputs();

    /**
     * Skip an input message that the processor has failed on: its offset is committed without any outputs. If the
     * processor or its broker stops before that commit is stored, the input is delivered again.
     *
     * @return false if it is not one of the {@link #failedInputs()} any more.
     */
    boolean skip(FailedInput input);

    /**
     * Copy an input message whose processing has failed to the group's dead-letter topic, and {@link #skip} the message
     * once the copy is stored. If copying fails, the message is listed as failed again. Copying and committing the
     * offset are not atomic, so the dead letter can be stored twice.
     *
     * @return false if it is not one of the {@link #failedInputs()} any more, or the request cannot be sent now.
     * @throws IllegalStateException if a handler calls it.
     */
    boolean deadLetter(FailedInput input);

    /**
     * The broker of the inputs and outputs; null as long as none was found.
     */
    BrokerInfo broker();

    /**
     * Name of the topic of an input; null if the id is not of this subscription.
     */
    String topic(int topicId);

    /**
     * The number of atomic sends, each with output messages and the offsets of their input messages, that are waiting
     * to be sent or to be acknowledged in the current session.
     */
    int inFlight();

    /**
     * Poll, without taking inputs, until the processor {@linkplain #isConnected() is connected}.
     *
     * @throws PerigeeException      if the processor is not connected when the timeout expires, or earlier if the error
     *                               is permanent.
     * @throws IllegalStateException if the processor is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll, without processing new messages, until the processor is connected and the broker has answered all outputs
     * and offset commits {@linkplain #inFlight() in flight}.
     *
     * @return false if the timeout has expired, or if during the wait output messages were refused or the session that
     *         carried them was lost.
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
