package io.perigee.gateway.produce;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.SendQueue;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.access.Right;

import java.util.List;

/**
 * A message, batch or recall on its way to a broker.
 */
abstract class Send implements SendQueue.Entry
{
    final Request request;
    final String topic;
    /** Negative for any queue. */
    int namedQueueId;
    /** Those of the request, unless the gateway has chosen others. */
    Broker broker;
    int queueId;
    /** Whether {@link KeyRoutes} has changed its broker. */
    boolean isAtBrokerOfKey;
    /** How often {@link SilentBrokers} may still pass it to another broker. */
    int remainingMoves;
    /** Whether it is a plain one-way send, which {@link HeldSends} keeps through an outage. */
    boolean mayWait;
    boolean hasWaited;
    /** Its place among all sends that may wait. */
    long arrival;
    /** Whether the policy of its broker has yet to admit it. */
    boolean isUnchecked;

    /** The state of {@link GatewaySends}. */
    long startNs;
    long sequence;
    TopicSends topicSends;
    int lookupCount;
    boolean pausesClient;

    Send(final Request request, final String topic, final int queueId)
    {
        this.request = request;
        this.topic = topic;
        this.namedQueueId = queueId;
        this.queueId = queueId;
        this.broker = request.broker();
    }

    @Override
    public long sequence()
    {
        return sequence;
    }

    @Override
    public long reviewNs()
    {
        // A send is always due, because it moves as soon as its broker is found to be silent.
        return startNs;
    }

    /**
     * Require the right to write at its broker. The policy of an absent or new broker may be unknown, so a send that
     * can wait is checked afterwards. It has passed the policy of another broker.
     */
    final void checkRight()
    {
        isUnchecked = mayWait && (broker.isAbsent() || !broker.hasAnswered());
        if (!isUnchecked)
        {
            request.caller().at(broker).require(Right.WRITE, topic);
        }
    }

    /**
     * Returns a sequence, or a negative result of {@link Publisher}.
     */
    abstract long offer(DefaultPublisher publisher, PublishedTopic target, int toQueueId);

    /**
     * Add the fields of a stored send to its response.
     *
     * @param queueOffset or the due time of a delayed message, or the id of a transaction.
     */
    abstract void describe(Command response, long queueOffset, long position);

    /**
     * Answer a stored send, now or soon.
     *
     * @param lengthBytes of its first message in the log.
     */
    void answer(final Command response, final long queueOffset, final long position, final int lengthBytes)
    {
        describe(response, queueOffset, position);
        if (!"JAVA".equals(request.command().language()))
        {
            // Only Java's client traces a send without this field.
            response.with(MessageConst.PROPERTY_TRACE_SWITCH, true);
        }
        request.reply(response);
    }

    /**
     * Whether one of its messages has a key.
     */
    boolean hasKeys()
    {
        return keyedMessages().stream().anyMatch((message) -> message.keysLength() > 0);
    }

    /**
     * The messages whose keys count in a last-value topic.
     */
    List<OutgoingMessage> keyedMessages()
    {
        return List.of();
    }
}
