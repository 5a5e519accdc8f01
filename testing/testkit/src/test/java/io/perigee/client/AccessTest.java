package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.testkit.Node;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The low-latency API under a policy, at a Raft group.
 */
@PerigeeSimulation(topics = { "orders:1", "secrets:1" })
class AccessTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[8]);
    private SimulatedCluster cluster;
    private PerigeeClient client;

    @BeforeEach
    void connect(final SimulatedCluster simulated)
    {
        cluster = simulated;
        grant(Quotas.UNSET, "orders");
        client = PerigeeClient.connect(new ClientContext().credentials(Path.of("risk.pem")));
    }

    @AfterEach
    void close()
    {
        client.close();
    }

    @Test
    void shouldApplyAndReadALongPolicyAcrossAFailover()
    {
        final Policy policy = policy(Quotas.UNSET,
            IntStream.range(0, 1000).mapToObj((i) -> "topic-".repeat(10) + i).toArray(String[]::new));
        try (PerigeeClient operator = PerigeeClient.connect(new ClientContext().credentials(Path.of("admin.pem")));
            Admin admin = operator.admin().timeout(TIMEOUT))
        {
            assertEquals(1, admin.accessStatus().policyVersion());
            admin.replicas("").forEach((member) -> assertTrue(operator.admin(member).accessStatus().ownExpiryMs() > 0));
            final Node leader = cluster.leader();
            cluster.schedule(Duration.ofMillis(20), () -> cluster.kill(leader));

            assertEquals(policy.digest(), admin.applyPolicy(policy).policyDigest());
            assertFalse(leader.isRunning());
            assertEquals(2, admin.applyPolicy(policy).policyVersion());
            assertEquals(policy, admin.policy());
        }
    }

    @Test
    void shouldWaitInLogOrderForTheRightToOneTopic()
    {
        final Subscription both = new Subscription().topic("secrets").topic("orders").inLogOrder();
        assertEquals(ErrorCode.ACCESS_DENIED,
            assertThrows(PerigeeException.class, () -> client.addSubscriber(both).awaitConnected(TIMEOUT)).code());

        cluster.applyPolicy(policy(Quotas.UNSET, "orders", "secrets"));
        final Subscriber subscriber = client.addSubscriber(both);
        subscriber.awaitConnected(TIMEOUT);
        grant(Quotas.UNSET, "orders");
        final List<String> topics = new ArrayList<>();
        final Publisher publisher = client.addPublisher("orders", 0);
        cluster.poll(client,
            () -> publisher.poll() + subscriber.poll((it) -> topics.add(subscriber.topic(it.topicId())), 100));
        cluster.await(TIMEOUT, () -> null != subscriber.refusal("secrets"));
        cluster.await(TIMEOUT, () -> publisher.offer(body, 0, 8) > 0);
        cluster.advance(Duration.ofSeconds(3));
        assertEquals(ErrorCode.ACCESS_DENIED, subscriber.fault());
        assertEquals(List.of(), topics);

        cluster.applyPolicy(policy(Quotas.UNSET, "orders", "secrets"));
        cluster.await(TIMEOUT, () -> 1 == topics.size() && ErrorCode.OK == subscriber.fault());
    }

    @Test
    void shouldNameTheRightOfADeniedRequest()
    {
        final Admin admin = client.admin();

        expectDenial("admin", () -> admin.applyPolicy(Policy.EMPTY));
        expectDenial("admin", admin::policy);
        expectDenial("admin", admin::drainBroker);
        expectDenial("monitor", admin::accessStatus);
        expectDenial("monitor", admin::stageLatencies);
        expectDenial("monitor", admin::listSettings);
        expectDenial("monitor", admin::describeReplica);
        expectDenial("'manage' for orders", () -> admin.deleteTopic("orders"));
        expectDenial("'groups' for others", () -> admin.describeGroup("others"));
        assertEquals(List.of("orders"), admin.listTopics().stream().map(TopicInfo::name).toList());

        cluster.applyPolicy(Policy.EMPTY);
        expectDenial("risk", client.admin()::accessStatus);
        expectDenial("risk", () -> client.admin().listTransactions("", 1));
    }

    @Test
    void shouldRefuseATopicUntilItIsGranted()
    {
        final Publisher publisher = client.addPublisher("secrets", 0);
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("secrets").fromEarliest());
        expectDenial("'write' for secrets", () -> publisher.awaitConnected(TIMEOUT));
        expectDenial("'read' for secrets", () -> subscriber.awaitConnected(TIMEOUT));
        assertEquals(Publisher.REFUSED, publisher.offer(body, 0, 8));
        assertEquals(ErrorCode.ACCESS_DENIED, publisher.topic().refusal());

        grant(Quotas.UNSET, "secrets");
        publisher.awaitConnected(TIMEOUT);
        subscriber.awaitConnected(TIMEOUT);

        assertTrue(publisher.offer(body, 0, 8) > 0);
        cluster.await(TIMEOUT, () -> 1 == subscriber.poll((message) -> {}, 1));
        assertNull(subscriber.refusal("secrets"));
    }

    @Test
    void shouldReportALostRightOnlyWhileItIsLost()
    {
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        subscriber.awaitConnected(TIMEOUT);
        cluster.poll(client, () -> subscriber.poll((message) -> {}, 1));

        cluster.applyPolicy(policy(new UserRules(List.of(), List.of("*"), List.of(), List.of(), false, Quotas.NONE)));
        cluster.await(Duration.ofSeconds(1), () -> null != subscriber.refusal("orders"));
        assertEquals("it needs the right 'read' for orders", subscriber.faultDetail());

        grant(Quotas.UNSET, "orders");
        cluster.await(Duration.ofSeconds(3), () -> ErrorCode.OK == subscriber.fault());
    }

    @Test
    void shouldContinueOtherTopicsWhileTheRightToWatchedOneIsLost()
    {
        cluster.applyPolicy(policy(Quotas.UNSET, "orders", "secrets"));
        final List<Long> orders = new ArrayList<>();
        final Subscriber subscriber =
            client.addSubscriber(new Subscription().topic("orders").topic("secrets").keys("a"));
        final Publisher publisher = client.addPublisher("orders", 0);
        subscriber.awaitConnected(TIMEOUT);
        publisher.awaitConnected(TIMEOUT);
        cluster.poll(client, () -> publisher.poll() + subscriber.poll((it) -> orders.add(it.queueOffset()), 1));

        cluster.applyPolicy(
            policy(new UserRules(List.of("orders"), List.of("*"), List.of(), List.of(), false, Quotas.NONE)));
        cluster.advance(Duration.ofSeconds(3));
        subscriber.watch("secrets", "b");
        assertTrue(publisher.offer(body, 0, 8) > 0);
        cluster.await(Duration.ofSeconds(1), () -> 1 == orders.size());
        assertEquals(ErrorCode.ACCESS_DENIED, subscriber.refusal("secrets").code());
        assertTrue(subscriber.isConnected());

        cluster.applyPolicy(policy(Quotas.UNSET, "orders", "secrets"));
        cluster.await(Duration.ofSeconds(5), () -> subscriber.isWatching("secrets", "b"));
        cluster.await(Duration.ofSeconds(1), () -> ErrorCode.OK == subscriber.fault());
    }

    @Test
    void shouldNameTheRightsToReplies()
    {
        final Requester requester = client.addRequester("orders", "", TIMEOUT);
        final Responder responder = client.addResponder(new Subscription().topic("orders"));
        expectDenial("'read' for %REPLY%", () -> requester.awaitConnected(TIMEOUT));
        expectDenial("'write' for %REPLY%", () -> responder.awaitConnected(TIMEOUT));
        assertEquals(Publisher.REFUSED, requester.request(0, body, 0, 8));
    }

    @Test
    void shouldGiveRepliesOnlyToTheUserOfTheRequest()
    {
        final List<String> topics = List.of("orders", "%REPLY%");
        final UserRules rules = new UserRules(topics, topics, List.of(), List.of(), false, Quotas.NONE);
        cluster.applyPolicy(new Policy(Map.of("risk", rules, "quotes", rules), Quotas.NONE, Set.of()));
        try (PerigeeClient quotes = PerigeeClient.connect(new ClientContext().credentials(Path.of("quotes.pem"))))
        {
            final Requester requester = client.addRequester("orders", "", TIMEOUT);
            requester.awaitConnected(TIMEOUT);
            final Responder responder = quotes.addResponder(new Subscription().topic("orders"));
            responder.awaitConnected(TIMEOUT);
            final Map<String, String> properties = new HashMap<>();
            final List<Long> answered = new ArrayList<>();
            cluster.poll(quotes, () -> responder.poll((request) ->
            {
                request.properties(properties);
                responder.reply(request, body, 0, 8);
            }, 1));
            cluster.poll(client, () -> requester.poll(new ReplyHandler()
            {
                @Override
                public void onReply(final long id, final RecordView reply)
                {
                    answered.add(id);
                }

                @Override
                public void onFailure(final long id, final ErrorCode code)
                {
                    throw new AssertionError(code);
                }
            }, 1));
            assertEquals(1, requester.request(0, body, 0, 8));
            cluster.await(TIMEOUT, () -> answered.contains(1L));

            final Subscriber foreign =
                quotes.addSubscriber(new Subscription().topic("%REPLY%").tags(properties.get("REPLY_TO_CLIENT")));
            cluster.poll(quotes, () -> foreign.poll((reply) -> answered.add(0L), 1));
            cluster.await(TIMEOUT, () -> null != foreign.refusal("%REPLY%") || answered.size() > 1);
            assertEquals(List.of(1L), answered);
            assertEquals(ErrorCode.ACCESS_DENIED, foreign.fault());
        }
    }

    @Test
    void shouldConnectWhenTheQuotaOfSessionsHasRoom()
    {
        grant(1, "orders");
        final Publisher first = client.addPublisher("orders", 0);
        final Publisher second = client.addPublisher("orders", 0);
        first.awaitConnected(TIMEOUT);

        assertEquals(ErrorCode.QUOTA_EXCEEDED,
            assertThrows(PerigeeException.class, () -> second.awaitConnected(TIMEOUT)).code());
        assertEquals(Publisher.REFUSED, second.offer(body, 0, 8));

        first.close();
        second.awaitConnected(TIMEOUT);
    }

    @Test
    void shouldConnectOnceASecondAtMostWhileItIsRefused()
    {
        final List<BrokerAddress> links = new ArrayList<>();
        final ClientTransport transport = client.context().transport();
        client.context().transport(new ClientTransport()
        {
            @Override
            public ClientLink connect(final BrokerAddress address, final Lane lane)
            {
                links.add(address);
                return transport.connect(address, lane);
            }

            @Override
            public void close()
            {
                transport.close();
            }
        });
        final Subscriber subscriber = client.addSubscriber(new Subscription().topic("orders"));
        subscriber.awaitConnected(TIMEOUT);
        cluster.poll(client, () ->
        {
            subscriber.flushCommits();
            return subscriber.poll((message) -> {}, 1);
        });
        cluster.applyPolicy(Policy.EMPTY);
        cluster.advance(Duration.ofSeconds(3));
        links.clear();

        cluster.advance(Duration.ofSeconds(4));

        assertEquals(ErrorCode.ACCESS_DENIED, subscriber.fault());
        assertTrue(!links.isEmpty() && links.size() <= 5, links::toString);
    }

    private void expectDenial(final String cause, final Executable call)
    {
        final Instant limit = cluster.now().plusSeconds(1);
        final PerigeeException failure = assertThrows(PerigeeException.class, call, cause);

        assertEquals(ErrorCode.ACCESS_DENIED, failure.code(), failure::getMessage);
        assertTrue(failure.getMessage().contains(cause), failure::getMessage);
        assertTrue(cluster.now().isBefore(limit), "too late");
    }

    private void grant(final long sessions, final String topic)
    {
        cluster.applyPolicy(policy(sessions, topic));
    }

    private static Policy policy(final long sessions, final String... topics)
    {
        final Quotas quotas = new Quotas(sessions, Quotas.UNSET, Quotas.UNSET);
        return policy(new UserRules(List.of(topics), List.of(topics), List.of(), List.of(), false, quotas));
    }

    private static Policy policy(final UserRules rules)
    {
        return new Policy(Map.of("risk", rules), Quotas.NONE, Set.of());
    }
}
