package io.perigee.gateway.produce;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.ClientContext;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.publish.BrokerPublisher;
import io.perigee.client.internal.session.Deadline;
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

import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;

/**
 * The sends to one topic of a broker that the publisher has not taken yet, in their order. A send that finds no topic
 * or no queue gets a second attempt, after the topic was looked up again or created.
 */
final class TopicSends
{
    /** Sorted, so that a refused send returns to its place before the later ones. */
    final Queue<Send> waiting = new PriorityQueue<>(Comparator.comparingLong((send) -> send.number));

    private final ClientContext context;
    private final Broker broker;
    private final BrokerPublisher publisher;
    private final GroupSession session;
    private PublishedTopic target;
    private int nextQueue;
    private boolean isCreating;
    private boolean mayHaveFewerQueues;
    private ErrorCode creationStatus = ErrorCode.OK;

    TopicSends(
        final ClientContext context,
        final Broker broker,
        final BrokerPublisher publisher,
        final GroupSession session,
        final String name)
    {
        this.session = session;
        this.context = context;
        this.broker = broker;
        this.publisher = publisher;
        this.target = publisher.addTopic(name);
    }

    /**
     * Offer the first send.
     *
     * @return its sequence, or a negative result if it has to wait.
     * @throws Refusal with the reason why it cannot be sent.
     */
    long offerFirst()
    {
        final Send send = waiting.element();
        final long result = isCreating ? Publisher.NOT_CONNECTED : send.offer(publisher, target, queueOf(send));
        if (result > 0 || Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result)
        {
            return result;
        }
        if (send.isRepeated || Publisher.TOPIC_NOT_FOUND != result && Publisher.QUEUE_NOT_FOUND != result)
        {
            throw failure(send, result);
        }

        waiting.forEach((other) -> other.isRepeated = true);
        if (Publisher.TOPIC_NOT_FOUND == result)
        {
            create(send.request);
        }
        else
        {
            lookUpAgain();
        }
        return Publisher.NOT_CONNECTED;
    }

    PublishedTopic target()
    {
        return target;
    }

    void lookUpAgain()
    {
        publisher.removeTopic(target);
        target = publisher.addTopic(target.name());
    }

    /**
     * Close if the topic is missing and no send waits for it.
     */
    boolean tryClose()
    {
        final boolean isUnused = waiting.isEmpty() && !isCreating && !target.isResolved();
        if (isUnused)
        {
            publisher.removeTopic(target);
        }
        return isUnused;
    }

    /**
     * Until its next route, the producer of a new topic at an older broker assumes the default number of queues.
     */
    private int queueOf(final Send send)
    {
        final int queueCount = Math.max(1, target.queueCount());
        if (send.queueId < 0)
        {
            return Math.floorMod(nextQueue++, queueCount);
        }
        // A larger number could have the mark of a half message.
        return mayHaveFewerQueues && send.queueId < Cluster.DEFAULT_QUEUE_COUNT ? send.queueId % queueCount :
            Math.min(send.queueId, queueCount);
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
        mayHaveFewerQueues = isOfClients || Broker.UNREPORTED == broker.autoQueueCount();
        if (isOfClients)
        {
            broker.admin(request.caller().owner(), (admin) -> awaitCreation(admin, name),
                (status, failure) -> onCreation(null == failure ? status : ErrorCode.BROKER_UNREACHABLE));
        }
        else
        {
            session.useTopic(name, maxQueues)
                .whenComplete((ignored, failure) -> onCreation(null == failure ? ErrorCode.OK : Futures.code(failure)));
        }
    }

    private void onCreation(final ErrorCode status)
    {
        isCreating = false;
        creationStatus = status;
        lookUpAgain();
    }

    /**
     * Runs on a worker.
     */
    private ErrorCode awaitCreation(final Admin admin, final String name)
    {
        final AdminRequest creation = admin.requestCreateTopic(name, 1);
        final Deadline deadline = new Deadline(context, Admin.TIMEOUT_DEFAULT);
        while (!creation.isDone() && !deadline.isOver())
        {
            deadline.idle(admin.poll());
        }
        return creation.isDone() ? creation.status() : ErrorCode.BROKER_UNREACHABLE;
    }

    private Refusal failure(final Send send, final long result)
    {
        return switch ((int)result)
        {
            case (int)Publisher.TOPIC_NOT_FOUND ->
                Refusals.of(ErrorCode.OK == creationStatus ? ErrorCode.TOPIC_NOT_FOUND : creationStatus, send.topic);
            case (int)Publisher.QUEUE_NOT_FOUND -> Refusals.of(ErrorCode.QUEUE_NOT_FOUND,
                send.queueId + " of " + send.topic + ", which has " + target.queueCount());
            case (int)Publisher.MESSAGE_TOO_LARGE -> Refusals.of(ErrorCode.MESSAGE_TOO_LARGE,
                "a body or batch has at most " + publisher.maxMessageLengthBytes() + " bytes, keys and properties " +
                publisher.maxAttributesLengthBytes());
            case (int)Publisher.DELAY_UNSUPPORTED -> Refusals.of(ErrorCode.DELAY_UNSUPPORTED, "");
            case (int)Publisher.TRANSACTIONS_UNSUPPORTED -> Refusals.of(ErrorCode.TRANSACTIONS_UNSUPPORTED, "");
            case (int)Publisher.REFUSED -> Refusals.of(target.refusal(), target.explanation(target.refusal()));
            default -> Refusals.of(ErrorCode.SHUTTING_DOWN, "");
        };
    }
}
