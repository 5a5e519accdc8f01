package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

import static io.perigee.client.ClientFixture.TIMEOUT;
import static io.perigee.client.ClientFixture.body;
import static io.perigee.client.ClientFixture.bytes;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class LaterRepliesTest implements ReplyHandler
{
    private static final Duration LONG = Duration.ofSeconds(30);

    private final List<String> outcomes = new ArrayList<>();

    @Override
    public void onReply(final long requestId, final RecordView reply)
    {
        outcomes.add(requestId + " " + body(reply) + (Requester.isLast(reply) ? "." : ""));
    }

    @Override
    public void onFailure(final long requestId, final ErrorCode code)
    {
        outcomes.add(requestId + " " + code);
    }

    @PerigeeSimulation(topics = "orders", replicas = 1)
    void shouldReplyLongAfterTheTimeoutAndNotAfterTheLastReply(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", Duration.ofSeconds(1)))
        {
            final List<ReplyAddress> addresses = acknowledge(cluster, client, responder, requester, 3);
            cluster.advance(Duration.ofMinutes(1));
            final ExpandableArrayBuffer state = new ExpandableArrayBuffer();
            assertTrue(addresses.get(1).encode(state, 5) <= 43);

            assertEquals(Responder.ACCEPTED, responder.reply(addresses.get(1), bytes("fill"), 0, 4, true));
            assertEquals(Responder.NOT_A_REQUEST, responder.reply(addresses.get(1), bytes("more"), 0, 4, true));
            responder.reply(new ReplyAddress().decode(state, 5), bytes("copy"), 0, 4, true);
            assertTrue(requester.abandon(3));
            responder.reply(addresses.get(2), bytes("gone"), 0, 4, true);
            responder.reply(addresses.get(0), bytes("part"), 0, 4, false);
            cluster.await(() -> 5 == outcomes.size());

            assertEquals(List.of("1 ack", "2 ack", "3 ack", "2 fill.", "1 part"), outcomes);
            assertEquals(List.of(1, 2L), List.of(requester.pending(), requester.droppedReplies()));
            assertFalse(requester.abandon(2));
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1, seeds = 1)
    void shouldHoldRepliesThatFindNoRoom(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().maxInFlight(4));
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", LONG))
        {
            final ReplyAddress address = acknowledge(cluster, client, responder, requester, 1).get(0);
            final DirectBuffer huge = bytes("x".repeat(responder.publisher().maxMessageLengthBytes() + 1));
            for (int i = 10; i < 100; i++)
            {
                assertEquals(Publisher.MESSAGE_TOO_LARGE, responder.reply(address, huge, 0, huge.capacity(), true));
                assertEquals(Responder.ACCEPTED, responder.reply(address, bytes("" + i), 0, 2, 99 == i));
            }
            cluster.await(() -> 0 == requester.pending());

            assertEquals(IntStream.range(10, 100).mapToObj((i) -> "1 " + i + (99 == i ? "." : "")).toList(),
                outcomes.subList(1, outcomes.size()));
        }
    }

    @PerigeeSimulation(topics = "orders", replicas = 1, seeds = 1)
    void shouldFailAnOpenRequestWhoseRepliesMayBeLost(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Admin admin = client.admin();
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", LONG))
        {
            acknowledge(cluster, client, responder, requester, 1);
            admin.deleteTopic("%REPLY%");
            cluster.await(LONG, () -> 0 == requester.pending());

            assertEquals(List.of("1 ack", "1 REPLY_MISSED"), outcomes);
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1, seeds = 1)
    void shouldNoticeAMissingFirstReplyAndEndAtALastOneThatIsPassedOn(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", LONG))
        {
            final OutgoingMessage passedOn =
                new OutgoingMessage().property("REPLY_PART", "next").body(bytes("fill"), 0, 4);
            cluster.poll(client, () -> requester.poll(this, 10) + responder.poll((request) ->
            {
                final ReplyAddress address = new ReplyAddress();
                address.readFrom(request);
                if (0 == request.queueOffset())
                {
                    address.onReplied(false);
                }
                responder.reply(address, passedOn, true);
            }, 10));
            responder.awaitConnected(TIMEOUT);
            cluster.await(() -> requester.request(0, bytes("a"), 0, 1) > 0);
            cluster.await(() -> requester.request(0, bytes("a"), 0, 1) > 0);
            cluster.await(() -> 0 == requester.pending());

            assertEquals(List.of("1 REPLY_MISSED", "2 fill."), outcomes);
        }
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1, seeds = 1)
    void shouldNotAnswerAKeptRequestAsALaterOne(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Responder responder = client.addResponder(new Subscription().topic("orders"));
            Requester requester = client.addRequester("orders", "", LONG))
        {
            final List<RecordView> kept = new ArrayList<>();
            cluster.poll(client, () -> requester.poll(this, 10) + responder.poll((request) ->
            {
                kept.forEach((former) ->
                    assertThrows(IllegalStateException.class, () -> responder.reply(former, bytes("a"), 0, 1)));
                kept.add(request);
            }, 10));
            for (int i = 0; i < 50; i++)
            {
                cluster.await(() -> requester.request(0, bytes("a"), 0, 1) > 0);
            }
            cluster.await(() -> 50 == kept.size());

            assertThrows(IllegalStateException.class, kept.getLast()::bodyLength);
            assertEquals(List.of(), outcomes);
        }
    }

    @PerigeeSimulation(topics = "orders:1", seeds = 3)
    void shouldReplyOnceThroughATakeoverAndAnElection(final SimulatedCluster cluster)
    {
        final List<PerigeeClient> clients = IntStream.range(0, 4).mapToObj((i) -> PerigeeClient.connect(
            new ClientContext().set(ClientContext.SERVICE_SNAPSHOT_DISTANCE, 4_096L))).toList();
        final List<ServiceInstance> instances = List.of(start(cluster, clients.get(0)), start(cluster, clients.get(1)));
        final Requester requester = clients.get(3).addRequester("orders", "", LONG);
        cluster.poll(clients.get(3), () -> requester.poll(this, 10));

        final List<String> expected = new ArrayList<>();
        for (int i = 1; i <= 200; i++)
        {
            cluster.await(LONG, () -> requester.request(0, bytes("a"), 0, 1) > 0);
            cluster.advance(Duration.ofMillis(2));
            expected.addAll(i > 3 ? List.of(i + " ack", i - 3 + " fill.") : List.of(i + " ack"));
            switch (i)
            {
                case 50 -> cluster.kill(
                    cluster.node(clients.get(ServiceInstance.Role.ACTIVE == instances.get(0).role() ? 0 : 1)));
                case 100 -> cluster.kill(cluster.leader());
                case 150 ->
                {
                    start(cluster, clients.get(2));
                    clients.subList(0, 2).forEach((client) -> cluster.kill(cluster.node(client)));
                }
                default -> assertEquals(0, requester.droppedReplies());
            }
        }
        cluster.await(LONG, () -> 3 == requester.pending());

        assertEquals(expected, outcomes);
        assertEquals(0, requester.droppedReplies());
        clients.forEach(PerigeeClient::closeNow);
    }

    @PerigeeSimulation(topics = "orders:1", replicas = 1, seeds = 1)
    void shouldCreateTheTopicOfTheRepliesForACopiedRequest(final SimulatedCluster cluster)
    {
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext());
            Publisher publisher = client.addPublisher("orders", 0))
        {
            final ServiceInstance instance = start(cluster, client);
            publisher.awaitConnected(TIMEOUT);
            publisher.offer(new OutgoingMessage().property("REPLY_TO_CLIENT", "gone").property("CORRELATION_ID", "1"));

            cluster.await(LONG, () -> instance.position() > 0 && instance.isConfirmed());
            assertEquals(1, client.admin().queueOffsets("%REPLY%", 0).maxOffset());
        }
    }

    private List<ReplyAddress> acknowledge(
        final SimulatedCluster cluster,
        final PerigeeClient client,
        final Responder responder,
        final Requester requester,
        final int count)
    {
        final List<ReplyAddress> addresses = new ArrayList<>();
        cluster.poll(client, () -> requester.poll(this, 10) + responder.poll((request) ->
        {
            addresses.add(new ReplyAddress());
            assertTrue(addresses.getLast().readFrom(request));
            responder.reply(addresses.getLast(), bytes("ack"), 0, 3, false);
        }, 10));
        responder.awaitConnected(TIMEOUT);
        for (int i = 0; i < count; i++)
        {
            cluster.await(() -> requester.request(0, bytes("a"), 0, 1) > 0);
        }
        cluster.await(() -> count == outcomes.size());

        return addresses;
    }

    private static ServiceInstance start(final SimulatedCluster cluster, final PerigeeClient client)
    {
        final ServiceInstance instance = client.addService("filler", new Subscription().topic("orders"), new Filler());
        instance.awaitReady(LONG);
        cluster.poll(client, instance::poll);

        return instance;
    }

    /** Acknowledges each order, and fills it three orders later. */
    private static final class Filler implements Service
    {
        private final ArrayDeque<ReplyAddress> resting = new ArrayDeque<>();

        @Override
        public void onMessage(final RecordView order, final Outputs out)
        {
            resting.add(new ReplyAddress());
            resting.getLast().readFrom(order);
            out.reply(resting.getLast(), bytes("ack"), 0, 3, false);
            if (resting.size() > 3)
            {
                assertTrue(out.reply(resting.getFirst(), bytes("fill"), 0, 4, true));
                assertFalse(out.reply(resting.remove(), bytes("more"), 0, 4, true));
            }
        }

        @Override
        public void save(final OutputStream state) throws IOException
        {
            new DataOutputStream(state).writeInt(resting.size());
            for (final ReplyAddress address : resting)
            {
                address.save(state);
            }
        }

        @Override
        public void load(final InputStream state) throws IOException
        {
            resting.clear();
            for (int i = new DataInputStream(state).readInt(); i > 0; i--)
            {
                resting.add(new ReplyAddress().load(state));
            }
        }
    }
}
