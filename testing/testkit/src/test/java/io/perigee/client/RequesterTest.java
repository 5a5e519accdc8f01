package io.perigee.client;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.utils.MessageUtil;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static io.perigee.client.ClientFixture.TIMEOUT;
import static io.perigee.client.ClientFixture.body;
import static io.perigee.client.ClientFixture.bytes;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class RequesterTest implements ReplyHandler
{
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<String> outcomes = new ArrayList<>();

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        outcomes.add(requestId + " " + body(reply));
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        outcomes.add(requestId + " " + code);
    }

    @PerigeeSimulation(topics = "orders", brokers = 3, seeds = 5)
    void shouldAnswerEachRequestOnceAcrossAChangeOfLeader(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().broker("b1").topic("orders"));
            Requester requester = client.addRequester("orders", "b1", LONG))
        {
            responder.awaitConnected(TIMEOUT);
            requester.awaitConnected(TIMEOUT);
            cluster.poll(client, () -> requester.poll(this, 10) + echo(responder));
            cluster.schedule(
                Duration.ofMillis(cluster.random().nextInt(100)), () -> cluster.kill(cluster.leader("b1")));
            for (int i = 1; i <= 200; i++)
            {
                final String text = "m" + i;
                cluster.await(() -> requester.request(0, bytes(text), 0, text.length()) > 0);
                cluster.advance(Duration.ofMillis(1));
            }
            cluster.await(() -> 0 == requester.pending());

            assertEquals(IntStream.rangeClosed(1, 200).mapToObj((i) -> i + " m" + i).toList(), outcomes);
            assertEquals(0, requester.droppedReplies());
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldGiveEachRequesterOnlyItsOwnReplies(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester first = client.addRequester("orders", "", LONG);
            Requester second = client.addRequester("orders", "", LONG))
        {
            cluster.poll(client, () -> first.poll(this, 10) + second.poll(this, 10) + echo(responder));
            cluster.await(() -> first.request(0, bytes("a"), 0, 1) > 0);
            cluster.await(() -> second.request(0, bytes("b"), 0, 1) > 0);
            cluster.await(() -> 0 == first.pending() + second.pending());

            assertEquals(List.of("1 a", "1 b"), outcomes.stream().sorted().toList());
            assertEquals(0, first.droppedReplies() + second.droppedReplies());
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1, seeds = 1)
    void shouldEndAPollAtTheFirstReplyThatFindsNoRoom(final SimulatedCluster cluster)
    {
        for (final Subscription subscription : List.of(new Subscription(), new Subscription().inLogOrder()))
        {
            try (PerigeeClient client = PerigeeClient.connect(new ClientContext().maxInFlight(4));
                Responder responder = client.addResponder(subscription.topic("orders").fromLatest());
                Requester requester = client.addRequester("orders", "", LONG))
            {
                responder.awaitConnected(TIMEOUT);
                cluster.poll(client, () -> requester.poll(this, 100));
                for (int i = 0; i < 20; i++)
                {
                    cluster.await(() -> requester.request(0, bytes("a"), 0, 1) > 0);
                }
                cluster.advance(Duration.ofMillis(100));
                cluster.poll(client, () -> echo(responder));
                cluster.await(() -> 0 == requester.pending());

                assertEquals(IntStream.rangeClosed(1, 20).mapToObj((i) -> i + " a").toList(), outcomes);
                outcomes.clear();
            }
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldBoundRequestsAndDropTheirLateReplies(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", TIMEOUT))
        {
            assertEquals(Publisher.NOT_CONNECTED, requester.request(0, bytes("a"), 0, 1));
            requester.awaitConnected(TIMEOUT);
            cluster.poll(client, () -> requester.poll(this, 100));
            cluster.await(() ->
            {
                long result;
                do
                {
                    result = requester.request(0, bytes("a"), 0, 1);
                }
                while (result > 0);
                return Requester.MAX_PENDING == requester.pending();
            });
            cluster.advance(Duration.ofSeconds(1));
            assertEquals(Publisher.BACK_PRESSURED, requester.request(0, bytes("a"), 0, 1));
            cluster.await(() -> 0 == requester.pending());

            cluster.poll(client, () -> echo(responder));
            cluster.await(() -> Requester.MAX_PENDING == requester.droppedReplies());
            assertEquals(IntStream.rangeClosed(1, Requester.MAX_PENDING).mapToObj((i) -> i + " NO_REPLY").toList(),
                outcomes);
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldReportARefusedRequestBeforeItsTimeout(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin();
            Requester requester = client.addRequester("orders", "", LONG))
        {
            requester.awaitConnected(TIMEOUT);
            final OutgoingMessage message = new OutgoingMessage().property("a", "b").body(bytes("c"), 0, 1);
            requester.request(message);
            assertEquals(6, message.propertiesLength());
            admin.alterTopic("orders", 0, 0, 4);
            requester.request(message);
            cluster.poll(client, () -> requester.poll(this, 1));
            cluster.advance(Duration.ofSeconds(1));

            assertEquals(List.of("2 TOPIC_NOT_WRITABLE"), outcomes);
            assertEquals(1, requester.pending());
        }
    }

    @PerigeeSimulation(topics = {"classic", "fast"}, brokers = 3, replicas = 1)
    void shouldWorkWithTheClassicApiInBothDirections(final SimulatedCluster cluster) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(cluster.nameServer());
        producer.start();
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("responders");
        consumer.setNamesrvAddr(cluster.nameServer());
        consumer.subscribe("classic", "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(requests, context) ->
        {
            assertDoesNotThrow(() -> producer.send(MessageUtil.createReplyMessage(requests.get(0), new byte[]{'r'})));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().broker("b2").topic("fast"));
            Requester requester = client.addRequester("classic", "b1", LONG))
        {
            requester.awaitConnected(TIMEOUT);
            cluster.poll(client, () -> requester.poll(this, 1) + echo(responder));
            producer.send(new Message("fast", new byte[1]), new MessageQueue("fast", "b2", 0));

            assertEquals('q', producer.request(
                new Message("fast", new byte[]{'q'}), new MessageQueue("fast", "b2", 0), 3_000).getBody()[0]);
            requester.request(3, bytes("a"), 0, 1);
            cluster.await(() -> 0 == requester.pending());
            assertEquals(List.of("no request", "1 r"), outcomes);
        }
        finally
        {
            consumer.shutdown();
            producer.shutdown();
        }
    }

    @PerigeeSimulation(topics = "orders", brokers = 3, replicas = 1)
    void shouldSendClassicRequestsOnlyToBrokersWhoseRepliesAreRead(final SimulatedCluster cluster) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("producers");
        producer.setNamesrvAddr(cluster.nameServer());
        producer.start();
        assertEquals(12, producer.fetchPublishMessageQueues("orders").size());
        cluster.kill(cluster.leader("b0"));
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder first = client.addResponder(new Subscription().broker("b1").topic("orders"));
            Responder second = client.addResponder(new Subscription().broker("b2").topic("orders")))
        {
            cluster.poll(client, () -> echo(first) + echo(second));
            for (byte i = 0; i < 24; i++)
            {
                assertEquals(i, producer.request(new Message("orders", new byte[]{i}), 3_000).getBody()[0]);
            }
        }
        finally
        {
            producer.shutdown();
        }
    }

    @Test
    void shouldNameTheFixIfItMayNotCreateTheReplyTopic()
    {
        final ClientFixture fixture = new ClientFixture()
        {
        };
        fixture.context.set(ClientContext.ADMIN_TOKEN, "");
        final Requester requester = fixture.client().addRequester("orders", "", LONG);

        final String text =
            ClientFixture.assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> requester.awaitConnected(TIMEOUT)).getMessage();
        assertTrue(text.endsWith("run 'perigee topics create %REPLY% --queues 1' once"), text);
        assertEquals(Publisher.NOT_CONNECTED, requester.request(0, bytes("a"), 0, 1));

        fixture.broker.admin().createTopic("%REPLY%", 1);
        fixture.passMs(1_000, () -> requester.poll(this, 1));
        assertEquals(1, requester.request(0, bytes("a"), 0, 1));
    }

    private int echo(final Responder responder)
    {
        return responder.poll((request) ->
        {
            final long result = responder.reply(request, request.buffer(), request.bodyOffset(), request.bodyLength());
            if (result < 0)
            {
                outcomes.add(Responder.NOT_A_REQUEST == result ? "no request" : "result " + result);
            }
        }, 100);
    }
}
