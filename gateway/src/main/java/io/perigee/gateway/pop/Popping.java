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
import io.perigee.gateway.request.Request;
import io.perigee.gateway.request.RequestTable;
import io.perigee.gateway.session.QueueName;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntBiFunction;

/**
 * Serves pops, acknowledgements and changes of the invisible time.
 */
public final class Popping
{
    private static final long SCAN_INTERVAL_MS = 50;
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

    public void addRequests(final RequestTable requests)
    {
        requests.atBroker(RequestCode.POP_MESSAGE, Consuming.CONSUME, this::pop);
        requests.atBroker(RequestCode.ACK_MESSAGE, Consuming.CONSUME, this::acknowledge);
        requests.atBroker(RequestCode.CHANGE_MESSAGE_INVISIBLETIME, Consuming.CONSUME, this::changeInvisibleTime);
    }

    private void pop(final Request request)
    {
        final Key key = Key.of(request);
        final Pop pop = new Pop(request, new Batch(request, cluster.name()), invisibleMs(request), loop.nowNs());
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

    /** A repeated or late acknowledgement is no error. */
    private void acknowledge(final Request request)
    {
        final long offset = request.command().longValue("offset");
        final long popTimeMs = popTimeMs(request);
        final PopQueue queue = queue(request);
        if (null == queue)
        {
            acknowledgeAtBroker(request, offset, popTimeMs);
        }
        else
        {
            queue.acknowledge(offset, popTimeMs);
            answerAcknowledgement(request, queue.isDone(offset));
        }
    }

    /** The message must be older than its receipt, because the topic may have been recreated. */
    private void acknowledgeAtBroker(final Request request, final long offset, final long popTimeMs)
    {
        final BrokerGroups groups = consuming.at(request.broker());
        final QueueName name = Requests.queue(request);
        final CompletableFuture<Boolean> passed = groups.session().offsetAt(name, popTimeMs + 1).thenCompose((end) ->
            offset < 0 || offset >= end ? CompletableFuture.completedFuture(false) :
            groups.queue(request.caller().owner(), Requests.group(request), name).pass(offset));
        Requests.then(request, passed, (isPassed) -> answerAcknowledgement(request, isPassed));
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
        final PopQueue queue = queue(request);
        final long invisibleMs = invisibleMs(request);
        if (null == queue || !queue.hide(request.command().longValue("offset"), popTimeMs(request), invisibleMs))
        {
            throw new Refusal(ResultCode.NO_MESSAGE, "the message was acknowledged, or its receipt has expired");
        }
        request.reply(Pop.withReceipt(Command.success(), loop.epochMs(), invisibleMs));
    }

    private PopQueue queue(final Request request)
    {
        final PopTopic topic = topics.get(Key.of(request));
        return null == topic ? null : topic.queue(request.command().intValue("queueId"));
    }

    private static long invisibleMs(final Request request)
    {
        return Math.max(0, Math.min(MAX_INVISIBLE_MS, request.command().longValue("invisibleTime")));
    }

    /** The second word of the receipt. */
    private static long popTimeMs(final Request request)
    {
        final String[] words = request.command().text("extraInfo").split(" ", 3);
        try
        {
            return Long.parseLong(words.length > 1 ? words[1] : "");
        }
        catch (final NumberFormatException ex)
        {
            throw new Refusal(ResultCode.MESSAGE_ILLEGAL, "the field extraInfo is not the receipt of a pop");
        }
    }

    private record Key(Broker broker, String group, String topic)
    {
        static Key of(final Request request)
        {
            return new Key(request.broker(), Requests.group(request), Requests.queue(request).topic());
        }
    }
}
