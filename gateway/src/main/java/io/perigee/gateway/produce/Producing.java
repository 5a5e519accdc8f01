package io.perigee.gateway.produce;

import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.client.ClientTable;
import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.GroupSession;
import io.perigee.journal.record.BatchBuilder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The requests of producers.
 */
public final class Producing
{
    private final Map<Broker, GatewaySends> sends = new HashMap<>();
    private final Map<Broker, Transactions> transactions = new HashMap<>();
    private final BatchBuilder batchEntries = new BatchBuilder();
    private final RequestReply requestReply;
    private final GroupTopics groupTopics;
    private final Loop loop;
    private final SilentBrokers silentBrokers;
    private final Function<Broker, GroupSession> sessions;

    /**
     * Takes the messages that consumers send to the retries or dead letters of their group.
     */
    @FunctionalInterface
    public interface GroupTopics
    {
        /**
         * Pass the message on to its queue, now or later, or answer the request.
         */
        void accept(Request request, IncomingMessage message, Consumer<IncomingMessage> send);
    }

    public Producing(
        final Loop loop,
        final Cluster cluster,
        final ClientTable clients,
        final GroupTopics groupTopics,
        final Function<Broker, GroupSession> sessions,
        final LastValueQueue lastValueQueue)
    {
        this.loop = loop;
        this.sessions = sessions;
        this.groupTopics = groupTopics;
        this.requestReply = new RequestReply(loop, cluster, sends::get);
        this.silentBrokers = new SilentBrokers(loop, cluster, this::add);
        final KeyRoutes keyRoutes = new KeyRoutes(loop, cluster, lastValueQueue);
        final Budget heldBytes = new Budget(HeldSends.MAX_BYTES);
        cluster.onBroker((broker) ->
        {
            final GroupSession session = sessions.apply(broker);
            final DefaultPublisher sender =
                new DefaultPublisher(cluster.client().context(), "", broker.name(), 0, true);
            final HeldSends held = new HeldSends(loop, cluster, heldBytes, broker, this::add);
            sends.put(
                broker, new GatewaySends(loop, broker, sender, session, silentBrokers, keyRoutes, held, this::add));
            transactions.put(broker, new Transactions(loop, cluster.client(), clients, broker, session));
        });
    }

    public void addRequests(final HandlerTable requests)
    {
        final Need write =
            (request) -> request.caller().require(Right.WRITE, IncomingMessage.topicOf(request.command()));
        final Need reply = (request) -> request.caller().require(Right.WRITE, SystemTopics.REPLY);
        requests.onAbsentSend(silentBrokers::refuseAbsent);
        requests.atBroker(RequestCode.SEND_MESSAGE, write, this::onSend);
        requests.atBroker(RequestCode.SEND_MESSAGE_V2, write, this::onSend);
        requests.atBroker(RequestCode.SEND_BATCH_MESSAGE, write, this::onSend);
        requests.atBroker(RequestCode.SEND_REPLY_MESSAGE, reply, requestReply::onReply);
        requests.atBroker(RequestCode.SEND_REPLY_MESSAGE_V2, reply, requestReply::onReply);
        requests.atBroker(RequestCode.RECALL_MESSAGE, Need.right(Right.WRITE, "topic"), this::onRecall);
        requests.atBroker(RequestCode.END_TRANSACTION, Need.right(Right.GROUPS, "producerGroup"),
            (request) -> transactions.get(request.broker()).onEnd(request));
    }

    /**
     * The one-way sends that wait for a broker, by its name.
     */
    public Map<String, Integer> heldCounts()
    {
        final Map<String, Integer> counts = new TreeMap<>();
        sends.forEach((broker, toBroker) -> counts.put(broker.name(), toBroker.heldCount()));

        return counts;
    }

    private void onSend(final Request request)
    {
        // No client repeats a one-way send, which may have arrived before the close.
        if (loop.isClosing() && !request.command().isOneWay())
        {
            throw new Refusal(ResultCode.SERVICE_NOT_AVAILABLE, "The gateway is stopping (" +
                ErrorCode.SHUTTING_DOWN.label() + "). The message was not stored: send it again.");
        }

        final IncomingMessage message = IncomingMessage.of(request.command()).arrivedAt(loop.epochMs());
        request.caller().charge(message.lengthBytes());
        if (message.isBatch())
        {
            addOrMove(new BatchSend(request, message, loop, sessions, batchEntries));
        }
        else if (SystemTopics.groupStart(message.topic()) > 0 || null != message.transactionGroup() ||
            RequestReply.isRequest(message))
        {
            addAtOwnBroker(request, message);
        }
        else
        {
            addOrMove(new MessageSend(request, message));
        }
    }

    private void addOrMove(final Send send)
    {
        silentBrokers.address(send);
        send.isUnchecked |= send.broker.isAbsent();
        if (!silentBrokers.tryMove(send))
        {
            add(send);
        }
    }

    private void addAtOwnBroker(final Request request, final IncomingMessage message)
    {
        if (request.broker().isAbsent())
        {
            // A one-way send for an absent broker has so far passed the policy of another one.
            request.caller().at(request.broker()).require(Right.WRITE, message.topic());
        }
        if (SystemTopics.groupStart(message.topic()) > 0)
        {
            message.properties().remove(MessageConst.PROPERTY_TRANSACTION_PREPARED);
            groupTopics.accept(request, message, (routed) -> add(new MessageSend(request, routed)));
        }
        else if (null != message.transactionGroup())
        {
            add(transactions.get(request.broker()).begin(request, message));
        }
        else
        {
            requestReply.onRequest(request, message);
        }
    }

    private void onRecall(final Request request)
    {
        request.caller().charge(request.command().text("recallHandle").length());
        add(new Recall(request));
    }

    private void add(final Send send)
    {
        sends.get(send.broker).add(send);
    }
}
