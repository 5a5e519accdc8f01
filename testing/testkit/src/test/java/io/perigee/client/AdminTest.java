package io.perigee.client;

import io.perigee.protocol.ErrorCode;
import io.perigee.testkit.PerigeeSimulation;
import io.perigee.testkit.SimulatedCluster;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.time.Instant;
import java.util.List;

import static io.perigee.client.ClientFixture.TIMEOUT;
import static io.perigee.client.ClientFixture.assertCode;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

@PerigeeSimulation(topics = "orders")
class AdminTest
{
    private PerigeeClient client;
    private Admin admin;

    @BeforeEach
    void connect(final SimulatedCluster cluster)
    {
        client = PerigeeClient.connect(new ClientContext().nameServers(cluster.nameServer()));
        admin = client.admin();
    }

    @AfterEach
    void close()
    {
        client.close();
    }

    @Test
    void shouldCreateAndDescribeTopics()
    {
        assertEquals(new TopicInfo("refunds", 2, 3), admin.createTopic("refunds", 3));
        assertEquals(new TopicInfo("refunds", 2, 3), admin.createTopic("refunds", 3));
        assertEquals(new TopicInfo("orders", 1, 4), admin.describeTopic("orders"));
        assertEquals(List.of("orders", "refunds"), admin.listTopics().stream().map(TopicInfo::name).toList());
        assertCode(ErrorCode.TOPIC_EXISTS, () -> admin.createTopic("refunds", 4));
        assertCode(ErrorCode.TOPIC_NOT_FOUND, () -> admin.describeTopic("nothing"));
    }

    @Test
    void shouldReportWhyAGroupIsNotDeleted(final SimulatedCluster cluster)
    {
        try (Subscriber member = client.addSubscriber(new Subscription().topic("orders").group("g")))
        {
            member.awaitConnected(TIMEOUT);
            assertCode(ErrorCode.GROUP_IN_USE, () -> admin.deleteGroup("g"));
        }
        cluster.advance(Duration.ofSeconds(1));
        admin.deleteGroup("g");
        assertCode(ErrorCode.GROUP_NOT_FOUND, () -> admin.deleteGroup("g"));
    }

    @PerigeeSimulation(topics = "orders", replicas = 1, settings = "perigee.broker.max.offsets=3")
    void shouldResetNoQueueUnlessAllHaveRoom()
    {
        try (Subscriber member = client.addSubscriber(new Subscription().topic("orders").queue(3).group("g")))
        {
            member.awaitConnected(TIMEOUT);
        }

        assertCode(ErrorCode.LIMIT_REACHED, () -> admin.resetOffsets("g", "orders", 0));

        assertTrue(admin.committedOffset("g", "orders", 0) < 0);
    }

    @Test
    void shouldDeleteAGroupWhoseLastCloseArrivesAfterTheRequest(final SimulatedCluster cluster)
    {
        try (PerigeeClient leaving = PerigeeClient.connect(new ClientContext()))
        {
            final Subscriber member = leaving.addSubscriber(new Subscription().topic("orders").group("g"));
            member.awaitConnected(TIMEOUT);
            final Instant arrival = cluster.now().plusMillis(200);
            cluster.poll(leaving, () ->
            {
                if (cluster.now().isAfter(arrival))
                {
                    member.closeNow();
                }
                return 0;
            });

            admin.deleteGroup("g");
        }

        assertCode(ErrorCode.GROUP_NOT_FOUND, () -> admin.describeGroup("g"));
    }

    @Test
    void shouldNotSendAChangeAfterItsCallHasFailed()
    {
        Thread.currentThread().interrupt();
        assertCode(ErrorCode.INTERRUPTED, () -> admin.deleteTopic("orders"));
        assertTrue(Thread.interrupted());

        admin.createTopic("refunds", 1);
        assertEquals(List.of("orders", "refunds"), admin.listTopics().stream().map(TopicInfo::name).toList());
    }

    @Test
    void shouldReportSilentNameServersWithinTwoSeconds(final SimulatedCluster cluster)
    {
        cluster.pause(cluster.nameServerNode());
        final Instant before = cluster.now();
        assertCode(ErrorCode.NAMESERVER_UNREACHABLE, admin::listTopics);
        assertTrue(cluster.now().isBefore(before.plusSeconds(2)));
    }

    @Test
    void shouldReportSilentBroker(final SimulatedCluster cluster)
    {
        cluster.members().forEach((member) -> cluster.partition(member, cluster.node(client)));
        admin.timeout(Duration.ofSeconds(3));
        assertCode(ErrorCode.BROKER_UNREACHABLE, admin::listTopics);
    }

    @Test
    void shouldRepeatRequestsInTheNextSession(final SimulatedCluster cluster)
    {
        admin.describeTopic("orders");
        final AdminRequest request = admin.requestMaxOffset(1, 0);
        assertFalse(request.isDone());
        cluster.kill(cluster.leader());
        cluster.poll(client, admin::poll);
        cluster.await(TIMEOUT, request::isDone);

        assertEquals(ErrorCode.OK, request.status());
        assertEquals(0, request.queueOffset());
    }
}
