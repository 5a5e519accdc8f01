package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.client.Processor;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.sim.server.SimulatedNameServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Retention has removed the first messages of a queue in which a group has no offset. */
class UnmetQueueTest extends SubscriberCluster
{
    private static final WaitingQueue WAIT = new WaitingQueue("g", TOPIC, 0, 0, ErrorCode.WAITS_AT_GAP);

    private final Node first;

    UnmetQueueTest()
    {
        settings = (ctx) -> ctx.journal().set(JournalContext.RETENTION_LENGTH, 4L * ReplicationFixture.SEGMENT_LENGTH);
        first = new Node("b1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "latest", "time", "first restart", "latest restart", "first back"})
    void shouldWaitAtABrokerThatWasAddedWhileTheGroupWasStopped(final String variant)
    {
        new Member(() -> subscription(variant)).connect(first).stop();
        passMs(500);
        final Node added = new Node("b2");
        final List<String> kept = removeAndSend(added);
        if (variant.endsWith("restart"))
        {
            first.stop();
            first.restart();
        }
        first.clock.stepEpochMs(variant.endsWith("back") ? -600_000 : 0);

        new Member(() -> subscription(variant)).connect(added);

        assertWaits(added);
        added.administer((admin) -> admin.resetOffsets("g", TOPIC, Admin.EARLIEST));
        assertReceived(kept);
    }

    @Test
    void shouldLetAProcessorWaitThatHasNeverHadAnInput()
    {
        try (Processor processor = first.client.addProcessor(subscription("first").broker(first.name)))
        {
            final long endNs = simulation.nowNs() + 1_000_000_000;
            await(() -> processor.poll((input, step) -> {}, 1) >= 0 && simulation.nowNs() > endNs);
        }
        final Node added = new Node("b2");
        removeAndSend(added);

        try (Processor processor = added.client.addProcessor(subscription("first").broker(added.name)))
        {
            simulation.actor("processor", () -> processor.poll((input, step) -> received.add("input"), 10))
                .idleMaxNs(1_000_000);
            assertWaits(added);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"latest", "time"})
    void shouldWaitIfTheGroupHasOnlyStoredItsStart(final String variant)
    {
        final Node second = new Node("b2");
        passMs(2_000);
        second.stop();
        final Member member = new Member(() -> subscription(variant)).connect(first);
        passMs(3_000);
        member.stop();
        first.administer((admin) -> assertTrue(admin.committedOffset("g", TOPIC, 0) < 0));
        second.restart();
        removeAndSend(first);

        new Member(() -> subscription(variant)).connect(first);

        assertWaits(first);
    }

    @Test
    void shouldWaitInAQueueThatNoMemberHasHad()
    {
        new Member(() -> subscription("first").queue(1)).connect(first).stop();
        passMs(500);
        removeAndSend(first);

        new Member(() -> subscription("first")).connect(first);

        assertWaits(first);
    }

    @ParameterizedTest
    @ValueSource(strings = {"first", "time"})
    void shouldNotLetANewGroupWaitWhoseMembersStartOneAfterTheOther(final String variant)
    {
        final Node second = new Node("b2");
        final List<String> kept = removeAndSend(second);
        passMs(50);
        new Member(() -> subscription(variant)).connect(first);
        passMs(90_000);

        new Member(() -> subscription(variant)).connect(second);

        assertReceived(kept);
    }

    @Test
    void shouldNotLetAGroupWaitThatHasReadOnlyAnotherTopic()
    {
        first.administer((admin) -> admin.createTopic("other", 1));
        new Member(() -> new Subscription().group("g").topic("other")).connect(first).stop();
        passMs(500);
        final List<String> kept = removeAndSend(first);

        new Member(() -> subscription("first")).connect(first);

        assertReceived(kept);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForABrokerThatMayHaveOffsets(final boolean hasOffsets)
    {
        if (hasOffsets)
        {
            new Member(() -> subscription("first")).connect(first).stop();
        }
        final Node added = new Node("b2");
        passMs(2_000);
        first.stop();
        final List<String> kept = removeAndSend(added);

        final Member member = new Member(() -> subscription("first")).connect(added);
        assertReceived(List.of());
        assertEquals(ErrorCode.BROKER_AWAY, member.subscribers.get(0).fault());
        assertTrue(member.subscribers.get(0).faultDetail().contains("broker b1"));

        first.restart();
        if (hasOffsets)
        {
            assertWaits(added);
        }
        else
        {
            assertReceived(kept);
            assertEquals(ErrorCode.OK, member.subscribers.get(0).fault());
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldWaitForTheWholeRoute(final boolean hasOffsets)
    {
        if (hasOffsets)
        {
            new Member(() -> subscription("first")).connect(first).stop();
        }
        passMs(500);
        final Node added = new Node("b2");
        final List<String> kept = removeAndSend(added);

        // The member finds its broker, which answers only after the NameServers have died.
        added.hangMs(200);
        final Member member = new Member(() -> subscription("first")).meet(added);
        passMs(100);
        nameServers.forEach(SimulatedNameServer::kill);
        passMs(5_000);
        assertEquals(List.of(), received);
        assertEquals(ErrorCode.ROUTE_INCOMPLETE, member.subscribers.get(0).fault());

        nameServers.forEach(SimulatedNameServer::start);
        if (hasOffsets)
        {
            passMs(10_000);
            assertWaits(added);
        }
        else
        {
            assertReceived(kept);
            assertEquals(ErrorCode.OK, member.subscribers.get(0).fault());
        }
    }

    @Test
    void shouldNotLetAReaderThatSkipsGapsWaitForABroker()
    {
        final Node second = new Node("b2");
        passMs(2_000);
        first.stop();
        final List<String> kept = removeAndSend(second);

        new Member(() -> subscription("first").skipGaps(true)).connect(second);

        assertReceived(kept);
    }

    private void assertWaits(final Node node)
    {
        passMs(5_000);
        assertEquals(List.of(), received);
        node.administer((admin) ->
            assertTrue(admin.listWaitingQueues().contains(WAIT), admin.listWaitingQueues()::toString));
    }

    /** Returns the messages that follow the removed ones. */
    private List<String> removeAndSend(final Node node)
    {
        node.send("removed");
        node.administer((admin) ->
        {
            admin.createTopic("filler", 1);
            for (int i = 0; 0 == admin.queueOffsets(TOPIC, 1).minOffset(); i++)
            {
                assertTrue(i < 2_000, "retention removes nothing");
                node.send("filler", message(0, "x".repeat(1_500)));
            }
        });
        return node.send("kept");
    }

    private static Subscription subscription(final String variant)
    {
        final Subscription subscription = new Subscription().group("g").commitsDelivered(true).topic(TOPIC);
        return variant.startsWith("latest") ? subscription.fromLatest() :
            variant.startsWith("time") ? subscription.fromTime(1) : subscription;
    }
}
