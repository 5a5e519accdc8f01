package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.PublishedTopic;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;

/**
 * A topic at one broker, which a send can choose. The route gives its queues; the broker's own answer only ranks them.
 * Belongs to the I/O thread.
 */
final class BrokerTopic
{
    /** The highest rank: the broker is connected, was not slow, and has not refused the message. */
    static final int BEST = 4;

    private static final int AVOIDED = 3;
    private static final int CONNECTING = 2;
    private static final int REFUSED_LAST_ATTEMPT = 1;
    private static final int NOT_READY = 0;
    private static final int REFUSING = -1;

    private final TargetBroker broker;
    private final PublishedTopic topic;
    private int queueCount;
    private boolean isWritable;
    private boolean isAway;

    BrokerTopic(final TargetBroker broker, final String topic)
    {
        this.broker = broker;
        this.topic = broker.publisher.addTopic(topic);
    }

    TargetBroker broker()
    {
        return broker;
    }

    PublishedTopic topic()
    {
        return topic;
    }

    /** Take over the route's description, and ask the broker again if its last answer differs. */
    void onRoute(final BrokerInfo info)
    {
        queueCount = info.writeQueueCount();
        isAway = info.isAway();
        isWritable = Permission.isWritable(info.permission());
        if (isMissing() || topic.isResolved() && (topic.queueCount() != queueCount || topic.isWritable() != isWritable))
        {
            topic.refresh();
        }
    }

    /** Its queues count while it is away or accepts no messages, so that no key moves. */
    int queueCount()
    {
        return queueCount;
    }

    /** Whether the broker has answered that it does not have the topic. */
    boolean isMissing()
    {
        return ErrorCode.TOPIC_NOT_FOUND == topic.fault();
    }

    /** Whether access control refuses the session or the topic. */
    boolean isRefused()
    {
        return ErrorCode.OK != topic.refusal();
    }

    /** Whether a message that is added now can be sent soon. */
    boolean isReady()
    {
        return topic.isResolved() && broker.isConnected();
    }

    /** Whether the first answer of the broker for this topic is expected soon. */
    boolean isConnecting()
    {
        return !isReady() && ErrorCode.OK == topic.fault() && !isRefused() &&
            (broker.isConnected() || broker.isNew() && !isAway);
    }

    /** Whether a message that is added now can be sent soon, and stored. */
    boolean isAccepting()
    {
        return isWritable && rank(0, null) > NOT_READY;
    }

    /**
     * How good a choice a queue is for a message that may go anywhere.
     *
     * @param refuser broker that has refused the message; null for none.
     * @return {@link #BEST}, or less.
     */
    int rank(final int queueId, final TargetBroker refuser)
    {
        final boolean isReady = isReady();
        if (isReady ? !topic.isWritable() || queueId >= topic.queueCount() : isMissing() || isRefused() ||
            !isWritable)
        {
            return REFUSING;
        }
        if (!isReady)
        {
            // Otherwise the first sends of a producer would use up their attempts at the broker that connects first.
            return null != refuser && broker != refuser && isConnecting() ? CONNECTING : NOT_READY;
        }
        if (broker == refuser)
        {
            return REFUSED_LAST_ATTEMPT;
        }
        return broker.isAvoided() ? AVOIDED : BEST;
    }
}
