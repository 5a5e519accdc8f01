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
    /** Never returned: each broker that accepts this client supports delayed messages. */
    long DELAY_UNSUPPORTED = -13;
    /** Never returned: each broker that accepts this client supports transactions. */
    long TRANSACTIONS_UNSUPPORTED = -14;
    /**
     * The offer has failed because the broker's access control denies the connection or the topic;
     * {@link PublishedTopic#refusal()} has the reason. Later polls request access again.
     */
    long REFUSED = -15;
    /** Never returned: each broker that accepts this client supports steps. */
    long STEPS_UNSUPPORTED = -16;
    /**
     * The result of an offer of a {@link Step} (an atomic multi-message send) after an earlier step has failed. The
     * publisher accepts no further steps until {@link #rewind()} is called.
     */
    long REWIND_NEEDED = -17;
    /**
     * The result of an offer whose message key maps to a queue at another broker. This happens with
     * {@link OutgoingMessage#queueByKey()}, and in topics that keep the last message of each key also if the message
     * names a queue: see {@link KeyBroker}. Send the message with a publisher for that other broker.
     */
    long KEY_AT_OTHER_BROKER = -18;

    /**
     * Set the handler that receives the results of the sends.
     *
     * @param ackHandler the handler, which {@link #poll()} calls. If it is null, a failed send is logged and shows in
     *                   {@link #fault()}, and {@link #close()} throws unless {@link #awaitAnswers} has reported it.
     * @return this.
     */
    Publisher ackHandler(AckHandler ackHandler);

    /**
     * Add another topic that this publisher can send to in the same session. Messages can be sent to it once a poll has
     * looked it up at the broker.
     *
     * @return the handle for sending to the topic. Calls with the same name return the same object.
     */
    PublishedTopic addTopic(String name);

    /**
     * The topic that the publisher was made for.
     *
     * @return null if it was made without one.
     */
    PublishedTopic topic();

    /**
     * The queue of the sends that name none, also of an {@link OutgoingMessage} without a queue.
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
     * Send a {@link Step}, a set of messages that the broker stores atomically: all or none. The step is acknowledged
     * as one send, with the queue, offset and log position of its first message.
     * <p>
     * Further steps can follow without waiting. They may depend on this one, so if its status is neither OK nor
     * SLAVE_NOT_AVAILABLE, the steps in flight are refused too, and new steps are refused until {@link #rewind()}.
     * Other sends are not affected.
     *
     * @param step can be reused when this returns.
     * @return the sequence number of the send, or a negative error constant. {@link #TOPIC_NOT_FOUND} is also returned
     *         for a topic that exists only at other brokers, and {@link #MESSAGE_TOO_LARGE} if the step exceeds one of
     *         the limits of {@link Step}.
     * @throws IllegalArgumentException if the step has no message, or a topic of another publisher.
     */
    long offer(Step step);

    /**
     * Let the publisher accept steps (atomic multi-message sends) again; it refuses them after one has failed. By
     * calling this, the application confirms that its next step does not depend on the failed step or on any step
     * offered after that one. The call has no effect if no step has failed since the previous call. The ack handler may
     * call it.
     */
    void rewind();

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
     * @return the sequence number that the send will have once the claim is committed, or a negative error constant.
     * @throws IllegalStateException if the claim is open already.
     */
    long tryClaim(int toQueueId, int length, MessageClaim claim);

    /**
     * Reserve room for a message to the publisher's topic and queue: see {@link #tryClaim(int, int, MessageClaim)}.
     *
     * @return the sequence number that the send will have once the claim is committed, or a negative error constant.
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
     * @param dueTime  the due time of the delayed message, which the {@link AckHandler} received in its queue offset
     *                 parameter when the message was acknowledged.
     * @param position the log position of the delayed message, which the {@link AckHandler} received when the message
     *                 was acknowledged.
     * @return the sequence of the recall, or a negative result.
     */
    long recall(long dueTime, long position);

    /**
     * Cancel a delayed message before it is delivered, like {@link #recall(long, long)}, but in a given topic instead
     * of the publisher's own. If the broker has an access policy, the client needs the right to write to that topic.
     */
    long recall(PublishedTopic topic, long dueTime, long position);

    /**
     * Stop retrying an unacknowledged send: if the session is lost before the broker answers, the message is not sent
     * again. The broker may have stored it nevertheless. This matters only for idempotent publishers, because only they
     * resend messages after a reconnect.
     *
     * @param sequence that the offer returned.
     */
    void giveUp(long sequence);

    /**
     * Pass the results of sends to the ack handler, keep the session alive, look up topics, and connect if necessary.
     * Never waits. Does nothing while a {@link MessageClaim} is neither committed nor aborted.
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
     * The last error. Without an ack handler that includes a failed send, until a later one is stored.
     *
     * @return OK while none is known.
     */
    ErrorCode fault();

    /**
     * The reason why the most recent session with the broker was lost. Until the publisher has reconnected, this is
     * the reason that the client has observed. Afterwards it is the reason that the broker reports. A timeout is
     * SESSION_EXPIRED if this process has paused for too long, and otherwise CONNECTION_SILENT.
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
     * The durability level at which the broker acknowledges sends, as stated in its most recent answer; null before the
     * first answer, or if the broker does not report it.
     */
    AckLevel ackLevel();

    /**
     * The born time (the client's send timestamp) of the messages of the last successful offer or claim. It is needed
     * to compute their {@linkplain io.perigee.protocol.OffsetMessageId offset message ids}.
     *
     * @return milliseconds since the epoch; 0 before the first offer.
     */
    long lastBornTimestampMs();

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
     * The largest combined length of a message's keys and properties that the broker allows in this session, in bytes;
     * 0 without a session.
     */
    int maxAttributesLengthBytes();

    /**
     * The largest message body for which {@code tryClaim} can reserve space in the transport's buffer, in bytes; 0
     * without a session.
     */
    int maxClaimLengthBytes();

    /**
     * Poll until the publisher is connected and can send messages. The call also waits for the lookup of the topics
     * that were added with {@code addTopic}, but does not throw if such a lookup fails.
     *
     * @throws PerigeeException      if the publisher is not connected when the timeout expires, or earlier if the error
     *                               is permanent. It is also thrown if the thread is interrupted; the interrupt flag
     *                               stays set.
     * @throws IllegalStateException if the publisher is closed.
     */
    void awaitConnected(Duration timeout);

    /**
     * Poll until all sends are answered.
     *
     * @return true if all sends were stored with the status OK. After false, {@link #inFlight()} is 0 if a send has
     *         failed, and the next call covers only later sends; otherwise the timeout has expired.
     */
    boolean awaitAnswers(Duration timeout);

    /**
     * Abort an open claim, poll until all sends are answered, and end the session. The wait ends when no answer has
     * come for {@code perigee.client.close.timeout}, and the remaining sends get OUTCOME_UNKNOWN. Idempotent. When the
     * ack handler calls it, it does what {@link #closeNow()} does.
     *
     * @throws PerigeeException if a send has failed, and neither an ack handler nor {@link #awaitAnswers} has reported
     *                          that. The publisher is closed nevertheless.
     */
    @Override
    void close();

    /**
     * End the session without waiting. Unanswered sends are answered with OUTCOME_UNKNOWN, and an open claim is
     * aborted. Idempotent. When the ack handler calls it, the session ends after the current poll.
     */
    void closeNow();
}
