package io.perigee.gateway.produce;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.SendQueue;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupSession;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;

/**
 * The sends to one topic of a broker. A send that finds no topic or no queue gets a second attempt, after the topic was
 * looked up again or created.
 */
final class TopicSends
{
    final SendQueue.Waiting<Send> waiting;
    final PublishedTopic target;
    /** Sends that have not ended. */
    int pendingCount;
    /** Lookups for second attempts. One serves all sends that have arrived before it. */
    int lookupCount;

    private final Broker broker;
    private final DefaultPublisher publisher;
    private final GroupSession session;
    private int nextQueue;
    private boolean isCreating;
    private boolean mayHaveFewerQueues;
    private ErrorCode creationStatus = ErrorCode.OK;

    TopicSends(
        final Broker broker,
        final DefaultPublisher publisher,
        final GroupSession session,
        final String name)
    {
        this.session = session;
        this.broker = broker;
        this.publisher = publisher;
        this.target = publisher.addTopic(name);
        this.waiting = new SendQueue.Waiting<>(target);
    }

    /**
     * Returns a sequence, or a negative result of {@link Publisher}.
     */
    long offer(final Send send)
    {
        final long result = isCreating ? Publisher.NOT_CONNECTED : send.offer(publisher, target, queueOf(send));
        final boolean isMissing = Publisher.TOPIC_NOT_FOUND == result || Publisher.QUEUE_NOT_FOUND == result;
        if (!isMissing || send.lookupCount != lookupCount)
        {
            return result;
        }

        lookupCount++;
        if (Publisher.TOPIC_NOT_FOUND == result)
        {
            create(send.request);
        }
        else
        {
            target.refresh();
        }
        return Publisher.NOT_CONNECTED;
    }

    /**
     * Close if the topic is missing and no send waits for it.
     */
    boolean tryClose()
    {
        final boolean isUnused = 0 == pendingCount && !isCreating && !target.isResolved();
        if (isUnused)
        {
            publisher.removeTopic(target);
        }
        return isUnused;
    }

    /**
     * Until its next route, the producer of a topic that clients create assumes the default number of queues.
     */
    private int queueOf(final Send send)
    {
        final int queueCount = Math.max(1, target.queueCount());
        if (send.queueId < 0)
        {
            return Math.floorMod(nextQueue++, queueCount);
        }
        return mayHaveFewerQueues && send.queueId < Cluster.DEFAULT_QUEUE_COUNT ?
            send.queueId % queueCount : send.queueId;
    }

    /**
     * Clients create the topics of traces, replies and groups; for others the broker decides.
     */
    private void create(final Request request)
    {
        final String name = target.name();
        final int maxQueues = IncomingMessage.maxQueuesOf(request.command());
        final boolean isOfClients =
            SystemTopics.TRACE.equals(name) || SystemTopics.REPLY.equals(name) || SystemTopics.groupStart(name) > 0;
        isCreating = true;
        mayHaveFewerQueues = isOfClients;
        (isOfClients ? session.createTopic(name) : session.useTopic(name, maxQueues))
            .whenComplete((ignored, failure) -> onCreation(null == failure ? ErrorCode.OK : Futures.code(failure)));
    }

    private void onCreation(final ErrorCode status)
    {
        isCreating = false;
        creationStatus = status;
        target.refresh();
    }

    Refusal refusal(final Send send, final ErrorCode code)
    {
        return switch (code)
        {
            case TOPIC_NOT_FOUND -> Refusals.of(ErrorCode.OK == creationStatus ? code : creationStatus, send.topic);
            case QUEUE_NOT_FOUND ->
                Refusals.of(code, send.queueId + " of " + send.topic + ", which has " + target.queueCount());
            case MESSAGE_TOO_LARGE -> Refusals.of(code,
                "a body or batch has at most " + publisher.maxMessageLengthBytes() + " bytes, keys and properties " +
                publisher.maxAttributesLengthBytes());
            default -> Refusals.of(code, target.explanation(code));
        };
    }
}
