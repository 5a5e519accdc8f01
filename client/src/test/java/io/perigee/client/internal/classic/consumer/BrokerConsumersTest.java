package io.perigee.client.internal.classic.consumer;

import io.perigee.client.PerigeeException;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.TestOptions;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class BrokerConsumersTest
{
    private static final long CLOSE_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(2);

    private final DefaultMQPushConsumer settings = new DefaultMQPushConsumer("group");
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final Map<String, FakeSubscriber> subscribers = new HashMap<>();
    private final Map<String, ErrorCode> connectFailures = new HashMap<>();
    private final List<String> opened = new ArrayList<>();
    private final List<MessageQueue> consumed = new ArrayList<>();
    private final List<QueueWindow> windows = new ArrayList<>();
    private boolean isMessageWaiting;

    @Test
    void shouldConsumeFromAllBrokers()
    {
        servers.brokerCount = 2;
        final BrokerConsumers consumers = started();
        subscribers.get("b0").records.add(TestRecords.record(0, 5, "x"));
        subscribers.get("b1").records.add(TestRecords.record(3, 7, "x"));
        consumers.doWork();

        assertEquals(List.of("b0", "b1"), opened);
        assertEquals(List.of(new MessageQueue(FakeSubscriber.TOPIC, "b0", 0),
            new MessageQueue(FakeSubscriber.TOPIC, "b1", 3)), consumed.stream().sorted().toList());
        assertTrue(consumers.tryClose());
        assertTrue(subscribers.values().stream().allMatch((subscriber) -> subscriber.isClosed));
    }

    @Test
    void shouldConsumeATopicThatIsCreatedLater()
    {
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        final BrokerConsumers consumers = started();
        assertEquals(List.of(), opened);

        servers.topicStatus = ErrorCode.OK;
        run(consumers, 1);
        assertEquals(List.of("b0"), opened);
    }

    @Test
    void shouldChangeTheSubscriptionWhenTheListenerHasEnded() throws Exception
    {
        final BrokerConsumers consumers = started();
        final FakeSubscriber before = subscribers.get("b0");
        before.records.add(TestRecords.record(0, 5, "x"));
        consumers.doWork();
        final QueueWindow window = windows.get(0);
        assertTrue(window.tryBeginCall());
        final Map<String, SubscriptionExpression> changed =
            Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.of("TagA"));
        consumers.execute(() -> consumers.subscribe(changed));
        consumers.doWork();
        assertFalse(before.isClosed);
        assertFalse(window.tryBeginCall());

        window.endCall();
        consumers.doWork();
        assertTrue(before.isClosed);
        assertEquals(List.of("b0", "b0"), opened);
        consumers.execute(() -> consumers.subscribe(Map.of()));
        consumers.doWork();
        assertTrue(subscribers.get("b0").isClosed);
        assertEquals(2, opened.size());
    }

    @Test
    void shouldContinueAssignedQueuesWhereTheyAre()
    {
        final BrokerConsumers consumers = started();
        final MessageQueue queue = new MessageQueue(FakeSubscriber.TOPIC, "b0", 2);
        final MessageQueue unknown = new MessageQueue(FakeSubscriber.TOPIC, "b1", 0);
        consumers.execute(() ->
        {
            consumers.assign(Set.of(queue, unknown), Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES));
            consumers.seek(queue, TopicPosition.of(42));
            consumers.seek(unknown, TopicPosition.of(43));
            consumers.assign(Set.of(queue), Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES, "Other",
                SubscriptionExpression.ALL_MESSAGES));
        });
        final FakeSubscriber before = subscribers.get("b0");
        run(consumers, 1);

        assertNotSame(before, subscribers.get("b0"));
        assertEquals(Map.of(2, 42L), subscribers.get("b0").nextOffsets);
    }

    @Test
    void shouldContinueWhereTheGroupIsInAQueueThatIsAssignedAgain()
    {
        final BrokerConsumers consumers = started();
        final MessageQueue queue = new MessageQueue(FakeSubscriber.TOPIC, "b0", 2);
        assign(consumers, queue);
        subscribers.get("b0").records.add(TestRecords.record(2, 5, "x"));
        consumers.doWork();
        assertEquals(List.of(queue), consumed);
        assign(consumers, new MessageQueue("Other", "b0", 0));
        assign(consumers, queue);

        assertEquals(List.of("b0", "b0", "b0"), opened);
        assertEquals(Map.of(), subscribers.get("b0").sought);
    }

    @Test
    void shouldSeekOnlyInQueuesThatItReads()
    {
        final BrokerConsumers consumers = started();
        final FakeSubscriber subscriber = subscribers.get("b0");
        final MessageQueue queue = new MessageQueue(FakeSubscriber.TOPIC, "b0", 2);
        assertFalse(consumers.seek(queue, TopicPosition.of(42)));
        consumers.doWork();
        assertEquals(Map.of(), subscriber.sought);
        subscriber.records.add(TestRecords.record(2, 5, "x"));
        consumers.doWork();
        assertTrue(consumers.seek(queue, TopicPosition.of(42)));

        assertEquals(Map.of(2, 42L), subscriber.nextOffsets);
    }

    @Test
    void shouldStartWithoutAnyBrokerThatAnswers()
    {
        servers.brokerCount = 2;
        connectFailures.put("b0", ErrorCode.BROKER_UNREACHABLE);
        connectFailures.put("b1", ErrorCode.NOT_LEADER);
        final BrokerConsumers consumers = started();

        assertTrue(consumers.isConnecting());
        assertNull(consumers.endStart());
    }

    @Test
    void shouldStartWhileSharedMemoryIsShort()
    {
        connectFailures.put("b0", ErrorCode.SHARED_MEMORY_TOO_SMALL);

        assertNull(started().endStart());
    }

    @Test
    void shouldNotStartIfAllBrokersRefuseIt()
    {
        servers.brokerCount = 2;
        connectFailures.put("b0", ErrorCode.VERSION_UNSUPPORTED);
        assertNull(started().endStart());
        connectFailures.put("b1", ErrorCode.VERSION_UNSUPPORTED);

        assertEquals(ErrorCode.VERSION_UNSUPPORTED, started().endStart().code());
    }

    @Test
    void shouldChangeTheSubscriptionAtOtherBrokersWhileOneStoresNoCommits() throws Exception
    {
        servers.brokerCount = 2;
        final BrokerConsumers consumers = started();
        subscribers.get("b0").areCommitsStored = false;
        consumers.subscribe(Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.of("TagA")));
        run(consumers, 1);
        assertEquals(List.of("b0", "b1", "b1"), opened);

        run(consumers, 2);
        assertEquals(List.of("b0", "b1", "b1", "b0"), opened);
    }

    @Test
    void shouldLeaveABrokerThatIsGoneUntilItReturns()
    {
        servers.brokerCount = 3;
        final BrokerConsumers consumers = started();
        final FakeSubscriber gone = subscribers.get("b2");
        gone.connectFailure = ErrorCode.BROKER_UNREACHABLE;
        run(consumers, 40);
        assertFalse(gone.isClosed, "the route still has it");
        servers.brokerCount = 1;
        run(consumers, 40);
        assertTrue(gone.isClosed);
        assertFalse(subscribers.get("b1").isClosed, "it is still connected");

        servers.brokerCount = 3;
        run(consumers, 40);
        assertEquals(List.of("b0", "b1", "b2", "b2"), opened);
    }

    @Test
    void shouldConsumeWhileItWaitsForALostBroker()
    {
        servers.brokerCount = 2;
        connectFailures.put("b1", ErrorCode.BROKER_UNREACHABLE);
        isMessageWaiting = true;
        started();

        assertEquals(List.of(new MessageQueue(FakeSubscriber.TOPIC, "b0", 0)), consumed);
    }

    @Test
    void shouldConnectWhenANameServerAnswersAfterTheStart()
    {
        servers.modes.put(9876, Mode.SILENT);
        final BrokerConsumers consumers = started();
        assertNull(consumers.endStart());
        assertEquals(List.of(), opened);

        servers.modes.put(9876, Mode.ANSWERS);
        run(consumers, 10);
        assertEquals(List.of("b0"), opened);
    }

    @Test
    void shouldNotStartIfTheGroupIsTaken()
    {
        servers.brokerCount = 2;
        connectFailures.put("b1", ErrorCode.GROUP_TAKEN);

        assertEquals(ErrorCode.GROUP_TAKEN, started().endStart().code());
    }

    @Test
    void shouldConsumeFromOtherBrokersWhileOneThrows()
    {
        servers.brokerCount = 2;
        final BrokerConsumers consumers = started();
        subscribers.get("b0").pollFailure = new PerigeeException(ErrorCode.MESSAGE_TOO_LARGE, "");
        subscribers.get("b1").records.add(TestRecords.record(3, 7, "x"));
        assertThrows(PerigeeException.class, consumers::doWork);

        assertEquals(List.of(new MessageQueue(FakeSubscriber.TOPIC, "b1", 3)), consumed);
    }

    private void assign(final BrokerConsumers consumers, final MessageQueue queue)
    {
        consumers.assign(Set.of(queue), Map.of(queue.getTopic(), SubscriptionExpression.ALL_MESSAGES));
        run(consumers, 1);
    }

    private BrokerConsumers started()
    {
        if (!servers.context.isConcluded())
        {
            servers.context.conclude();
        }
        final BrokerConsumers consumers = new BrokerConsumers(
            new SubscribedRoutes((listener) -> new RouteQueries(servers.context, listener)),
            this::open, CLOSE_TIMEOUT_NS);
        consumers.subscribe(Map.of(FakeSubscriber.TOPIC, SubscriptionExpression.ALL_MESSAGES));
        run(consumers, 3);
        return consumers;
    }

    private void run(final BrokerConsumers consumers, final int seconds)
    {
        for (int i = 0; i < 10 * seconds; i++)
        {
            servers.advanceMs(100);
            consumers.doWork();
        }
    }

    private BrokerConsumer open(final String brokerName, final Map<String, SubscriptionExpression> subscription)
    {
        opened.add(brokerName);
        final FakeSubscriber subscriber = new FakeSubscriber(brokerName);
        subscriber.connectFailure = connectFailures.getOrDefault(brokerName, ErrorCode.OK);
        subscribers.put(brokerName, subscriber);
        if (isMessageWaiting)
        {
            subscriber.records.add(TestRecords.record(0, 5, "x"));
        }
        return new BrokerConsumer(
            TestOptions.of(settings),
            subscription,
            (listener) -> subscriber,
            Assertions::fail,
            (window, messages) ->
            {
                windows.add(window);
                consumed.add(window.queue());
            },
            new CacheLimits(TestOptions.of(settings)),
            null,
            servers);
    }
}
