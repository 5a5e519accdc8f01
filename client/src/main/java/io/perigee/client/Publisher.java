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
    /** The broker's version does not support delayed messages. */
    long DELAY_UNSUPPORTED = -13;
    /** The broker's version does not support transactions. Only {@link TransactionPublisher} returns this result. */
    long TRANSACTIONS_UNSUPPORTED = -14;
    /**
     * The offer has failed because the broker's access control denies the connection or the topic;
     * {@link PublishedTopic#refusal()} has the reason. Later polls request access again.
     */
    long REFUSED = -15;
    /** The broker's version does not support steps, which are atomic sends of several messages. */
    long STEPS_UNSUPPORTED = -16;
    /**
     * A step (an atomic multi-message send) has failed. The publisher accepts no further step until {@link #rewind()}
     * is called.
     */
    long REWIND_NEEDED = -17;
    /**
     * The topic keeps last values, and the message's key maps to a queue at another broker. Offer the message to a
     * publisher for that broker.
     */
    long KEY_AT_OTHER_BROKER = -18;

    /**
     * Set the handler that receives the results of the sends.
     *
     * @param ackHandler called by {@link #poll()}. With null, the publisher instead logs each cause of a failed send
     *                   once.
     * @return this.
     */
    Publisher ackHandler(AckHandler ackHandler);

    /**
     * Add another topic that this publisher can send to in the same session. Messages can be sent to it once a poll has
     * looked it up at the broker.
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
     * The queue for offers and claims that pass only a body. An {@link OutgoingMessage} names its own queue.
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
     * Send a message. A message that is longer than a transport frame is copied, and sent in parts by this call and
     * later polls; meanwhile other offers are back-pressured.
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
     * SLAVE_NOT_AVAILABLE, the steps in flight are refused too, and new steps are refused until {@link #rewind()}.
     * Other sends are not affected.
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
     * Accept steps (atomic multi-message sends) again after one has failed. The caller thereby confirms that its next
     * step depends neither on the failed step nor on those offered after it. Has no effect unless a step has failed
     * since the last rewind. The ack handler may call it.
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
     * Reserve space in the transport's buffer for a message without keys and properties, so that the caller can write
     * the body there without a copy. The message must fit one frame.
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
     * As {@link #recall(long, long)}, for a message of another topic than the publisher's own. Under an access policy,
     * a recall needs the right to write the topic of its message.
     */
    default long recall(final PublishedTopic topic, final long dueTime, final long position)
    {
        return recall(dueTime, position);
    }

    /**
     * Exclude a send from being repeated if its session is lost before the answer arrives. The broker may store the
     * message nevertheless. This matters only for idempotent publishers, which repeat such sends.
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
     * The reason why the last session was lost. At first it is the reason that this client has observed. After the
     * reconnect it is the broker's reason, such as SESSION_EXPIRED if this process was paused for a while.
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
     * The born time (the client's send timestamp) of the messages of the last successful offer or claim. It is needed
     * to compute their {@linkplain io.perigee.protocol.OffsetMessageId offset message ids}.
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
     * @throws PerigeeException      with the reason, after the timeout or earlier if more time cannot help. It is also
     *                               thrown if the thread is interrupted; the interrupt flag stays set.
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
