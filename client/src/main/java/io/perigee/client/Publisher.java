package io.perigee.client;

import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportResult;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * Sends messages from the caller's thread, without allocation and without waiting. Results arrive at the
 * {@link AckHandler} during {@link #poll()}, which must be called regularly: it also keeps the session alive and
 * reconnects after a failure. Belongs to one thread.
 * <p>
 * An offer returns the sequence of the send, greater than 0 and than all before, or one of the negative results of this
 * interface. Sequences are not consecutive. When a session is lost, its unanswered sends are answered with
 * OUTCOME_UNKNOWN before a message can be sent in the next session.
 * <p>
 * An idempotent publisher keeps copies of its unanswered sends instead. It sends them again in the next session with
 * the same broker, in the same order, and the broker stores each of them once. They are answered with OUTCOME_UNKNOWN
 * only if the broker comes back with another log, has forgotten the publisher, or the publisher gives them up or is
 * closed.
 */
public interface Publisher extends AutoCloseable
{
    /** There is no session with the broker, or the topic is not looked up yet: poll and try again. */
    long NOT_CONNECTED = TransportResult.NOT_CONNECTED;
    /** Too many sends wait for answers, or the transport has no room: poll and try again. */
    long BACK_PRESSURED = TransportResult.BACK_PRESSURED;
    /** The publisher or its client is closed. */
    long CLOSED = TransportResult.CLOSED;
    /** The message, or its keys and properties, are longer than the client or the broker allows. */
    long MESSAGE_TOO_LARGE = -10;
    /** The topic has no such queue. */
    long QUEUE_NOT_FOUND = -11;
    /** The broker has no such topic. The publisher asks for it again from time to time. */
    long TOPIC_NOT_FOUND = -12;
    /** The broker is of a version without delayed messages. */
    long DELAY_UNSUPPORTED = -13;
    /** The broker is of a version without transactions; a result of {@link TransactionPublisher} only. */
    long TRANSACTIONS_UNSUPPORTED = -14;
    /** Access control refuses the session or the topic: see {@link PublishedTopic#refusal()}. Polls try again. */
    long REFUSED = -15;
    /** The broker is of a version without steps. */
    long STEPS_UNSUPPORTED = -16;
    /** A step has failed, and no further step is taken before {@link #rewind()}. */
    long REWIND_NEEDED = -17;
    /** The topic keeps last values, and the queue of the key is at another broker: offer it to a publisher there. */
    long KEY_AT_OTHER_BROKER = -18;

    /**
     * Set the receiver of the results.
     *
     * @param ackHandler called by {@link #poll()}; null for none, which logs each cause of a failed send once.
     * @return this.
     */
    Publisher ackHandler(AckHandler ackHandler);

    /**
     * Send to a further topic in the same session. Messages can be sent once polling has resolved it.
     *
     * @return the topic, the same for the same name.
     */
    PublishedTopic addTopic(String name);

    /**
     * The topic that the publisher was made for.
     *
     * @return null if it was made without one.
     */
    PublishedTopic topic();

    /**
     * The queue of offers and claims of a bare body. An {@link OutgoingMessage} names its own.
     */
    int queueId();

    /**
     * Send a body to the publisher's topic and queue.
     *
     * @return the sequence of the send, or a negative result.
     */
    default long offer(final DirectBuffer buffer, final int offset, final int length)
    {
        return offer(queueId(), buffer, offset, length);
    }

    /**
     * Send a body to a queue of the publisher's topic.
     *
     * @return the sequence of the send, or a negative result.
     */
    long offer(int toQueueId, DirectBuffer buffer, int offset, int length);

    /**
     * Send a message. One that is longer than a frame is copied and goes out in parts, by this and further polls;
     * meanwhile other offers are back-pressured.
     *
     * @param message can be reused when this returns.
     * @return the sequence of the send, or a negative result.
     */
    long offer(OutgoingMessage message);

    /**
     * Send a step: the broker stores all its messages, or none. It is answered as one send, with the queue, offset and
     * position of its first message.
     * <p>
     * Further steps can follow without waiting. They may depend on this one, so if its status is neither OK nor
     * SLAVE_NOT_AVAILABLE, those in flight are refused too, and new ones until {@link #rewind()}. Other sends are not
     * affected.
     *
     * @param step can be reused when this returns.
     * @return the sequence of the send, or a negative result: {@link #TOPIC_NOT_FOUND} also for a topic that only other
     * brokers have, and {@link #MESSAGE_TOO_LARGE} past a limit of {@link Step}.
     * @throws IllegalArgumentException if the step has no message, or a topic of another publisher.
     */
    default long offer(final Step step)
    {
        return STEPS_UNSUPPORTED;
    }

    /**
     * Confirm that the next step does not depend on the one that has failed, nor on those that were offered after it.
     * Has no effect unless a step has failed since the last rewind. The ack handler may call it.
     */
    default void rewind()
    {
    }

    /**
     * Send several messages to a queue of the publisher's topic. They are stored one after the other and answered
     * as one send.
     *
     * @param batch can be reused when this returns.
     * @return the sequence of the send, or a negative result.
     */
    default long offerBatch(final int toQueueId, final MessageBatch batch)
    {
        return offerBatch(topic(), toQueueId, batch);
    }

    /**
     * Send several messages to a queue. They are stored one after the other and answered as one send.
     *
     * @param target topic of this publisher.
     * @param batch  of at least one message; can be reused when this returns.
     * @return the sequence of the send, or a negative result.
     */
    long offerBatch(PublishedTopic target, int toQueueId, MessageBatch batch);

    /**
     * Reserve room for a message without keys and properties, to write its body where it is sent from. It must fit one
     * frame.
     *
     * @param toQueueId queue of the publisher's topic.
     * @param length    of the body in bytes, at most {@link #maxClaimLengthBytes()}.
     * @param claim     to be filled, and committed or aborted without delay.
     * @return the sequence of the send once it is committed, or a negative result.
     * @throws IllegalStateException if the claim is open already.
     */
    long tryClaim(int toQueueId, int length, MessageClaim claim);

    /**
     * Reserve room for a message to the publisher's topic and queue: see {@link #tryClaim(int, int, MessageClaim)}.
     *
     * @return the sequence of the send once it is committed, or a negative result.
     */
    default long tryClaim(final int length, final MessageClaim claim)
    {
        return tryClaim(queueId(), length, claim);
    }

    /**
     * Recall a {@linkplain OutgoingMessage#delayMs(long) delayed} message that any publisher has sent to this broker.
     * The recall is answered like a send: with OK if the message will never be delivered, and with RECALL_TOO_LATE if
     * its time has come.
     *
     * @param dueTime  the number that the {@link AckHandler} got as the delayed message's queue offset.
     * @param position the position that it got in the same call.
     * @return the sequence of the recall, or a negative result.
     */
    default long recall(final long dueTime, final long position)
    {
        return DELAY_UNSUPPORTED;
    }

    /**
     * As {@link #recall(long, long)}, for a message of another topic than the publisher's own. Under a policy a recall
     * needs the right to write the topic of its message.
     */
    default long recall(final PublishedTopic topic, final long dueTime, final long position)
    {
        return recall(dueTime, position);
    }

    /**
     * Do not send a message again that is still unanswered when its session is lost. It may be stored all the same. Of
     * use for idempotent publishers only.
     *
     * @param sequence that the offer returned.
     */
    void giveUp(long sequence);

    /**
     * Receive results, keep the session alive, look up topics, connect. Never waits. Has no effect while a claim is
     * open.
     *
     * @return how much was done; 0 if nothing.
     * @throws IllegalStateException if the ack handler calls it.
     */
    int poll();

    /**
     * Whether messages can be sent: there is a session, and the publisher's own topic, if it has one, is resolved.
     */
    boolean isConnected();

    /**
     * Whether this publisher or its client was closed.
     */
    boolean isClosed();

    /**
     * The last error.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * Why the last session was lost: first as this client saw it, then, once it is connected again, as the broker
     * explains it, such as SESSION_EXPIRED after this process was stopped for a while.
     *
     * @return OK if no session was lost yet.
     */
    ErrorCode lastSessionEnd();

    /**
     * The broker that messages go to.
     *
     * @return null as long as none was found.
     */
    BrokerInfo broker();

    /**
     * The acknowledgement level in the broker's last answer; null before the first answer, and with a broker that does
     * not report it.
     */
    AckLevel ackLevel();

    /**
     * The born time of the messages of the last successful offer or claim, for their
     * {@linkplain io.perigee.protocol.OffsetMessageId offset message ids}.
     *
     * @return milliseconds since the epoch; 0 before the first offer.
     */
    default long lastBornTimestampMs()
    {
        return 0;
    }

    /**
     * Number of sends that wait for an answer.
     */
    int inFlight();

    /**
     * Number of sends that may wait for an answer, as the broker has granted; 0 without a session.
     */
    int maxInFlight();

    /**
     * Longest body, and longest batch, in bytes.
     */
    int maxMessageLengthBytes();

    /**
     * Longest keys and properties of a message together, in bytes, as the broker has granted; 0 without a session.
     */
    int maxAttributesLengthBytes();

    /**
     * Longest body that can be claimed, in bytes; 0 without a session.
     */
    int maxClaimLengthBytes();

    /**
     * Poll until messages can be sent. It also waits for the lookups of added topics, but does not throw for them.
     *
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help. Also if the
     *                               thread is interrupted, which stays so.
     * @throws IllegalStateException if the publisher is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll until all sends are answered. A refusal is an answer too: see {@link AckHandler}.
     *
     * @return false if a send still waits for its answer after the timeout.
     */
    boolean awaitAnswers(Duration timeout);

    /**
     * End the session. Unanswered sends are answered with OUTCOME_UNKNOWN, and an open claim is aborted. Does not wait;
     * idempotent. When the ack handler calls it, the session ends after the current poll.
     */
    @Override
    void close();
}
