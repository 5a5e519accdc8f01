package io.perigee.gateway.pop;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.consume.Batch;
import io.perigee.gateway.consume.BrokerGroups;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Request;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntBiFunction;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * Serves pops, notifications, acknowledgements and changes of the invisible time.
 */
public final class Popping
{
    private static final long SCAN_INTERVAL_MS = 50;
    private static final int RECEIPT_BYTES = 160;
    private static final int MAX_TOPICS = 4096;
    private static final int MAX_HELD_POPS = 16 * 1024;
    private static final long MAX_INVISIBLE_BYTES = 64L << 20;
    private static final long MAX_INVISIBLE_MS = TimeUnit.DAYS.toMillis(1);

    private final Loop loop;
    private final Cluster cluster;
    private final Consuming consuming;
    private final ToIntBiFunction<Broker, String> maxRetries;
    private final Map<Key, PopTopic> topics = new HashMap<>();
    private final Budget poppedTopics = new Budget(MAX_TOPICS);
    private final Budget heldPops = new Budget(MAX_HELD_POPS);
    private final Budget invisibleBytes = new Budget(MAX_INVISIBLE_BYTES);

    /** @param maxRetries of a group at a broker. */
    public Popping(
        final Loop loop,
        final Cluster cluster,
        final Consuming consuming,
        final ToIntBiFunction<Broker, String> maxRetries)
    {
        this.loop = loop;
        this.cluster = cluster;
        this.consuming = consuming;
        this.maxRetries = maxRetries;
        loop.every(SCAN_INTERVAL_MS, () -> topics.values().removeIf(this::tryRelease));
        loop.beforeClose(() -> 0 == topics.values().stream().filter((topic) -> !topic.flush()).count());
    }

    public void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.POP_MESSAGE, Consuming.CONSUME,
            (request) -> add(new Pop(request, new Batch(request, cluster.name()), invisibleMs(request), loop.nowNs())));
        requests.atBroker(RequestCode.NOTIFICATION, Consuming.CONSUME,
            (request) -> add(new Pop(request, null, 0, loop.nowNs())));
        requests.atBroker(RequestCode.POLLING_INFO, Consuming.CONSUME, this::countWaitingPops);
        requests.atBroker(RequestCode.ACK_MESSAGE, Consuming.CONSUME,
            (request) -> acknowledgeAll(request, List.of(PopReceipt.of(request))));
        requests.atBroker(RequestCode.BATCH_ACK_MESSAGE, PopReceipt::checkRightsOfBatch,
            (request) -> acknowledgeAll(request, PopReceipt.ofBatch(request)));
        requests.atBroker(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, Consuming.CONSUME, this::changeInvisibleTime);
    }

    private void countWaitingPops(final Request request)
    {
        final PopTopic topic = topics.get(Key.of(request));
        request.reply(Command.success()
            .with("pollingNum", null == topic ? 0 : topic.waitingCount(request.command().intValue("queueId"))));
    }

    private void add(final Pop pop)
    {
        final Key key = Key.of(pop.request);
        topics.computeIfAbsent(key, (ignored) -> newTopic(pop.owner, key)).add(pop);
    }

    private PopTopic newTopic(final Object owner, final Key key)
    {
        if (!poppedTopics.hasRoom(owner))
        {
            throw new Refusal(ResultCode.POLLING_FULL,
                "this client has its share of the " + MAX_TOPICS + " topics that the gateway's groups pop");
        }
        poppedTopics.take(owner, 1);
        return new PopTopic(owner, loop, consuming.at(key.broker), key.group, key.topic,
            () -> maxRetries.applyAsInt(key.broker, key.group), heldPops, invisibleBytes);
    }

    private boolean tryRelease(final PopTopic topic)
    {
        final boolean isOver = !topic.scan();
        if (isOver)
        {
            poppedTopics.take(topic.owner, -1);
        }
        return isOver;
    }

    /** A repeated or late acknowledgement is no error. Those that need the broker end at the first that fails. */
    private void acknowledgeAll(final Request request, final List<PopReceipt> receipts)
    {
        CompletableFuture<Boolean> arePassed = completedFuture(true);
        boolean areDone = true;
        for (final PopReceipt receipt : receipts)
        {
            final PopQueue queue = queue(request.broker(), receipt);
            if (null == queue)
            {
                arePassed = arePassed.thenCompose(
                    (isPassed) -> isPassed ? acknowledgeAtBroker(request, receipt) : completedFuture(false));
            }
            else
            {
                queue.acknowledge(receipt.offset(), receipt.popTimeMs());
                areDone &= queue.isDone(receipt.offset());
            }
        }

        // The receipts take far more memory than their request.
        final long heldBytes = (long)RECEIPT_BYTES * receipts.size();
        request.connection().hold(heldBytes);
        arePassed.whenComplete((ignored, failure) -> request.connection().hold(-heldBytes));
        Requests.then(request, areDone ? arePassed : completedFuture(false),
            (isTaken) -> answerAcknowledgement(request, isTaken));
    }

    /** The message must be older than its receipt, because the topic may have been recreated. */
    private CompletableFuture<Boolean> acknowledgeAtBroker(final Request request, final PopReceipt receipt)
    {
        final BrokerGroups groups = consuming.at(request.broker());
        return groups.session().offsetAt(receipt.queue(), receipt.popTimeMs() + 1).thenCompose((end) ->
            receipt.offset() < 0 || receipt.offset() >= end ? completedFuture(false) :
            groups.queue(request.caller().owner(), receipt.group(), receipt.queue()).pass(receipt.offset()));
    }

    private static void answerAcknowledgement(final Request request, final boolean isTaken)
    {
        if (!isTaken)
        {
            throw new Refusal(ResultCode.NO_MESSAGE,
                "the receipt has expired, or is of a former gateway: acknowledge the next delivery of the message");
        }
        request.reply(Command.success());
    }

    private void changeInvisibleTime(final Request request)
    {
        final PopReceipt receipt = PopReceipt.of(request);
        final PopQueue queue = queue(request.broker(), receipt);
        final long invisibleMs = invisibleMs(request);
        if (null == queue || !queue.hide(receipt.offset(), receipt.popTimeMs(), invisibleMs))
        {
            throw new Refusal(ResultCode.NO_MESSAGE, "the message was acknowledged, or its receipt has expired");
        }
        request.reply(Pop.withReceipt(Command.success(), loop.epochMs(), invisibleMs));
    }

    private PopQueue queue(final Broker broker, final PopReceipt receipt)
    {
        final PopTopic topic = topics.get(new Key(broker, receipt.group(), receipt.queue().topic()));
        return null == topic ? null : topic.queue(receipt.queue().queueId());
    }

    private static long invisibleMs(final Request request)
    {
        return Math.max(0, Math.min(MAX_INVISIBLE_MS, request.command().longValue("invisibleTime")));
    }

    private record Key(Broker broker, String group, String topic)
    {
        static Key of(final Request request)
        {
            return new Key(request.broker(), Requests.group(request), Requests.queue(request).topic());
        }
    }
}
