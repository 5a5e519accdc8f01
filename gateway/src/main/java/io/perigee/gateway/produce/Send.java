package io.perigee.gateway.produce;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.publish.BrokerPublisher;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.request.Request;

/**
 * A message, batch or recall on its way to a broker.
 */
abstract class Send
{
    final Request request;
    final String topic;
    /** Negative for any queue. */
    final int queueId;

    /** The state of {@link BrokerSends}. */
    long startNs;
    long number;
    boolean isRepeated;
    boolean pausesClient;
    LastValueQueue lastValueQueue;

    Send(final Request request, final String topic, final int queueId)
    {
        this.request = request;
        this.topic = topic;
        this.queueId = queueId;
    }

    /**
     * Returns a sequence, or a negative result of {@link Publisher}.
     */
    abstract long offer(BrokerPublisher publisher, PublishedTopic target, int toQueueId);

    /**
     * Add the fields of a stored send to its response.
     *
     * @param queueOffset or the due time of a delayed message, or the id of a transaction.
     */
    abstract void describe(Command response, long queueOffset, long position);

    /**
     * Answer a stored send, now or soon.
     */
    void answer(final Command response, final long queueOffset, final long position)
    {
        describe(response, queueOffset, position);
        if (!"JAVA".equals(request.command().language()))
        {
            // Only Java's client traces a send without this field.
            response.with(MessageConst.PROPERTY_TRACE_SWITCH, true);
        }
        request.reply(response);
    }

    final int queueOf(final OutgoingMessage message, final PublishedTopic target, final int namedQueueId)
    {
        return target.keepsLastValues() && LastValueQueue.KEY == lastValueQueue ?
            message.queueOfKey(target) : namedQueueId;
    }
}
