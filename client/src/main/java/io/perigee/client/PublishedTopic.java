package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/**
 * A handle for a topic that a {@link Publisher} sends to. The publisher looks up the topic's id and number of queues
 * again each time it connects to the broker.
 */
public interface PublishedTopic
{
    /**
     * Name of the topic.
     */
    String name();

    /**
     * Whether the broker has described the topic in this session, so that messages can be sent to it.
     */
    boolean isResolved();

    /**
     * The number of queues that messages can be sent to; 0 before the first lookup, and after the topic was deleted.
     */
    int queueCount();

    /**
     * Whether the broker accepts messages for the topic, as far as known: its permission may be withdrawn, and the
     * broker may be drained before maintenance.
     */
    boolean isWritable();

    /**
     * Whether the broker keeps the last message of each key in this topic, as of the publisher's last poll. In such a
     * topic, each message should be sent to {@linkplain OutgoingMessage#queueByKey the queue that its key maps to}.
     */
    boolean keepsLastValues();

    /**
     * The reason why the lookup of the topic has not succeeded, such as {@link ErrorCode#TOPIC_NOT_FOUND}. The
     * publisher repeats the lookup from time to time.
     *
     * @return {@link ErrorCode#OK} while no error is known.
     */
    ErrorCode fault();

    /**
     * Details of the publisher's last error, such as a limit of the broker, or the address that it waits for; may be
     * empty.
     */
    String explanation();

    /**
     * The reason why the publisher's sends to this topic return {@link Publisher#REFUSED}, such as
     * {@link ErrorCode#ACCESS_DENIED}; OK if they are not refused.
     */
    ErrorCode refusal();

    /**
     * Return a text that explains why the broker has refused a send to this topic, such as the missing access right.
     * The argument is the result of {@link #refusal()}, or the error code of an acknowledgement.
     */
    String explanation(ErrorCode refusal);

    /**
     * Look the topic up again, because it has changed. Until the answer, offers to queues that are not known yet return
     * {@link Publisher#NOT_CONNECTED}.
     */
    void refresh();

    /**
     * Discard the cached id of this topic, after the broker has answered that it does not know that id. The topic may
     * have been deleted and recreated with a new id, so no message can be sent to it until it has been looked up again.
     *
     * @return whether the topic will be looked up again.
     */
    @Internal
    boolean forgetId();

    /**
     * The largest length that the client allows for a message, or for an atomic multi-message send, in bytes. A
     * broker's limit can be lower.
     */
    @Internal
    int maxLengthBytes();

    /** The current time of the client's wall clock, in milliseconds since the epoch. */
    @Internal
    long timeMs();

    /**
     * The id of the queue that a message key maps to. If the message cannot be sent to that queue, the result is a
     * negative code of {@link Publisher}, such as {@link Publisher#KEY_AT_OTHER_BROKER}.
     */
    @Internal
    int queueOfKey(DirectBuffer key, int offset, int length);
}
