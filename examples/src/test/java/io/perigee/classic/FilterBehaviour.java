package io.perigee.classic;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.PullResult;
import io.perigee.client.consumer.PullStatus;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import static io.perigee.client.consumer.MessageSelector.bySql;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * SQL filters in the three consumers.
 */
interface FilterBehaviour extends Behaviour
{
    @Test
    default void shouldPushMessagesThatPassASqlFilterAlsoAfterARestart() throws Exception
    {
        final Application app = app();
        final List<String> stored = sendNumbers(app.firstQueue(), 10);
        startPush("TAGS IN ('even') AND n BETWEEN 3 AND 6");
        final List<String> live = sendNumbers(app.lastQueue(), 10);
        app.inbox.expect(List.of(stored.get(4), stored.get(6), live.get(4), live.get(6)));

        app.cluster.restartBroker();
        app.cluster.await("the broker takes messages", () -> null != app.send(app.newMessage(), app.firstQueue()));
        app.inbox.expect(List.of(sendNumbers(app.firstQueue(), 6).get(4)));
    }

    @Test
    default void shouldRetryAMessageThatHasPassedASqlFilter() throws Exception
    {
        final Application app = app();
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.subscribe(app.topic, bySql("n = 1"));
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            app.inbox.consumeMessage(messages, context);
            return 0 == messages.get(0).getReconsumeTimes() ?
                ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();

        final String body = sendNumbers(app.lastQueue(), 3).get(1);

        app.inbox.expect(List.of(body, body));
    }

    @Test
    default void shouldCommitPastMessagesThatASqlFilterLeavesOut() throws Exception
    {
        final Application app = app();
        final DefaultLitePullConsumer consumer = app.newLitePullConsumer();
        consumer.subscribe(app.topic, bySql("n = 1"));
        consumer.start();
        final List<String> sent = sendNumbers(app.firstQueue(), 8);
        app.send(app.lastQueue(), 5);

        final List<String> polled = new ArrayList<>();
        app.cluster.await("the offsets are at the ends", () ->
        {
            consumer.poll(10).forEach((message) -> polled.add(Inbox.text(message)));
            consumer.commit();
            return 8 == consumer.committed(app.firstQueue()) && 5 == consumer.committed(app.lastQueue());
        });

        assertEquals(List.of(sent.get(1)), polled);
    }

    @Test
    default void shouldPullWithChangingSqlFilters() throws Exception
    {
        final Application app = app();
        final MessageQueue queue = app.firstQueue();
        final List<String> sent = sendNumbers(queue, 10);
        final List<String> others = sendNumbers(app.queues.get(1), 4);
        final DefaultMQPullConsumer puller = app.newPullConsumer();
        puller.start();

        assertEquals(List.of(sent.get(2), sent.get(7)), pullAll(puller, queue, bySql("n = 2 OR n = 7")));
        assertEquals(others.subList(3, 4), pullAll(puller, app.queues.get(1), bySql("n > 2")));
        assertEquals(sent.subList(3, 10), pullAll(puller, queue, bySql("n > 2")));
        final PullResult none = puller.pull(queue, bySql("n < 0"), 0, 32);
        assertEquals(PullStatus.NO_MATCHED_MSG, none.getPullStatus());
        assertEquals(10, none.getNextBeginOffset());
        assertRefused("column 5", () -> puller.pullBlockIfNotFoundWithMessageSelector(queue, bySql("n = = 1"), 0, 32));
        assertEquals(sent, pullAll(puller, queue, MessageSelector.byTag("*")));
    }

    @Test
    default void shouldNotStartWithABadSqlFilter()
    {
        assertRefused("syntax error at column 15", () -> startPush("n > 1 AND n < < 5"));
        assertRefused("may have 16384 bytes", () -> startPush("n = 1 OR ".repeat(120_000) + "n = 2"));
        assertRefused("nested 100 deep", () -> startPush("(".repeat(10_000)));
        assertRefused("one % before its end", () -> startPush("n LIKE '%1%1%1%1%1%1%2'"));
        assertRefused("it is empty", () -> startPush(null));
    }

    @Test
    default void shouldRefuseABadSqlFilterAfterTheStartAndKeepTheSubscription() throws Exception
    {
        final Application app = app();
        final DefaultMQPushConsumer pushed = app.newConsumer("*");
        pushed.start();
        final DefaultLitePullConsumer polled = app.newLitePullConsumer();
        polled.setConsumerGroup(app.group + "-lite");
        polled.start();

        assertRefused("syntax error at column 4", () -> pushed.subscribe(app.topic, bySql("n == 1")));
        assertRefused("nested 100 deep", () -> polled.subscribe(app.topic, bySql("(".repeat(10_000))));
        app.inbox.expect(app.sendToEachQueue(1));

        polled.subscribe(app.topic, bySql("n = 1"));
        final String passing = sendNumbers(app.lastQueue(), 3).get(1);
        app.cluster.await(
            "the filter passes a message", () -> polled.poll(10).stream().map(Inbox::text).anyMatch(passing::equals));
    }

    @Test
    default void shouldReadItsOtherTopicsBesideABadSqlFilterOfATopicThatIsCreatedLater() throws Exception
    {
        final Application app = app();
        final String later = app.topic + "-later";
        final MessageQueue laterQueue = app.queues(later, 1).get(0);
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        final Set<String> topics = ConcurrentHashMap.newKeySet();
        consumer.setMessageQueueListener((topic, all, own) -> own.forEach((queue) -> topics.add(queue.getTopic())));
        consumer.subscribe(later, bySql("n == 1"));
        consumer.start();
        app.producer.createTopic("", later, 1, null);
        final String waiting = app.send(new Message(later, "waiting".getBytes()), laterQueue);

        app.cluster.await("the consumer has found the topic", () -> topics.contains(later));
        app.inbox.expect(app.sendToEachQueue(1));

        consumer.subscribe(later, bySql("n IS NULL"));
        app.inbox.expect(List.of(waiting));
    }

    private void startPush(final String sql) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = app().newConsumer("*");
        consumer.subscribe(app().topic, bySql(sql));
        consumer.start();
    }

    /** Returns the bodies; the property n of a message is its index. */
    private List<String> sendNumbers(final MessageQueue queue, final int count) throws Exception
    {
        final List<String> bodies = new ArrayList<>();
        for (int n = 0; n < count; n++)
        {
            final Message message = app().newMessage();
            message.setTags(0 == n % 2 ? "even" : "odd");
            message.putUserProperty("n", Integer.toString(n));
            bodies.add(app().send(message, queue));
        }
        return bodies;
    }

    private static List<String> pullAll(
        final DefaultMQPullConsumer puller, final MessageQueue queue, final MessageSelector selector) throws Exception
    {
        final List<String> bodies = new ArrayList<>();
        PullResult result = puller.pull(queue, selector, 0, 1);
        assertEquals(PullStatus.FOUND, result.getPullStatus());
        while (PullStatus.NO_NEW_MSG != result.getPullStatus())
        {
            Stream.ofNullable(result.getMsgFoundList()).flatMap(List::stream).map(Inbox::text).forEach(bodies::add);
            result = puller.pull(queue, selector, result.getNextBeginOffset(), 1);
        }
        return bodies;
    }

    private static void assertRefused(final String text, final Executable call)
    {
        final MQClientException refusal = assertThrows(MQClientException.class, call);
        assertEquals(ResponseCode.SUBSCRIPTION_PARSE_FAILED, refusal.getResponseCode(), refusal.getMessage());
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());
    }
}
