package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.client.ClientContext;
import io.perigee.client.internal.lowlatency.session.Sessions;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberProxy;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.protocol.BlockLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.PassFrames;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Quotas;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.FrameAction;
import io.perigee.transport.Lane;
import io.perigee.transport.session.BrokerSession;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The one log stream for the remote subscribers of a client. */
class ProcessStreamTest extends StreamFixture
{
    private Host host;

    @BeforeEach
    void launch()
    {
        startBroker(Source.PROCESS_STREAM);
        host = new Host();
    }

    @Test
    void shouldCostTheBrokerOneStream()
    {
        subscribe(8);

        flow(200, 8, this::keyed);

        host.readers.forEach((reader) -> reader.assertReceived(sent));
        assertEquals(1, host.processSessionIds.size());
        assertEquals(List.of(0, 0, 1_600), List.of(host.pulledMessages, host.ownMessages, host.processMessages));
    }

    @Test
    void shouldOpenNoFurtherSessionForOneSubscriber()
    {
        host.subscribe();

        settle(Source.OWN_STREAM, host);

        assertEquals(Set.of(), host.processSessionIds);
    }

    @Test
    void shouldShareTheStreamOfSubscribersThatPollRarely()
    {
        host.subscribe().limit = 1_000;
        host.subscribe().limit = 1_000;
        host.member.intervalMs = 20;
        flow(2_000, 4, this::keyed);
        final int ownMessages = host.ownMessages;

        flow(1_000, 4, this::keyed);

        host.readers.forEach((reader) -> reader.assertReceived(sent));
        assertEquals(1, host.processSessionIds.size());
        assertEquals(ownMessages, host.ownMessages);
    }

    @Test
    void shouldFollowATopicThatIsRecreated()
    {
        IntStream.range(0, 2).forEach((_) -> host.subscribe((subscription) -> subscription.skipGaps(true)));
        settle(Source.PROCESS_STREAM, host);
        host.readers.forEach((reader) -> reader.handler = (_) -> {});

        node.administer((admin) -> admin.deleteTopic(TOPIC));
        node.administer((admin) -> admin.forceCreateTopic(TOPIC, QUEUES));
        reopenPublisher();
        flow(2_000, 8, this::keyed);
        host.resetCounts();
        flow(5, 8, this::keyed);

        assertEquals(List.of(0, 0, 40), List.of(host.pulledMessages, host.ownMessages, host.processMessages));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldPassAStoppedSubscriberAndLetItRejoin(final boolean isFrozen)
    {
        subscribe(3);
        final Reader stopped = host.readers.getFirst();

        stopped.isFrozen = isFrozen;
        stopped.limit = 0;
        for (int i = 0; i < 30; i++)
        {
            flow(5, 8, (number) -> own(number % QUEUES, number + "x".repeat(200)));
            host.readers.stream().skip(1).forEach((reader) -> assertEquals(sent.size(), reader.bodies.size()));
        }
        assertTrue(host.blockBytes > 3 * RING_LENGTH);
        stopped.isFrozen = false;
        stopped.limit = 100;

        stopped.assertReceived(sent);
        assertTrue(host.ownMessages + host.pulledMessages > 0);
        settle(Source.PROCESS_STREAM, host);
        assertEquals(1, host.processSessionIds.size());
    }

    @Test
    void shouldOutlastTheSubscriberThatHasOpenedIt()
    {
        subscribe(3);

        final Reader first = host.readers.removeFirst();
        first.isFrozen = true;
        first.subscriber.close();

        settle(Source.PROCESS_STREAM, host);
    }

    @Test
    void shouldContinueAfterARestartOfTheBroker()
    {
        subscribe(2);

        node.kill();
        node.restart();
        reopenPublisher();
        flow(2_000, 8, this::keyed);

        settle(Source.PROCESS_STREAM, host);
        assertEquals(2, host.processSessionIds.size());
    }

    @Test
    void shouldGiveASubscriberThatSeeksItsOldMessagesAlone()
    {
        subscribe(2);
        final Reader seeking = host.readers.getFirst();
        final List<Long> offsets = new ArrayList<>();
        seeking.handler = (message) -> offsets.add(0 == message.queueId() ? message.queueOffset() : -1);

        seeking.subscriber.seek(seeking.subscriber.topicId(TOPIC), 0, 0);
        flow(SETTLE_MS, 8, this::keyed);

        host.readers.getLast().assertReceived(sent);
        offsets.removeIf((offset) -> offset < 0);
        assertEquals(LongStream.range(0, sent.size() / QUEUES).boxed().toList(), offsets);
    }

    @Test
    void shouldHoldItToTheRateOfItsUser()
    {
        allow("read:" + TOPIC, Quotas.NONE);
        host.as(TestIdentities.ANN);
        subscribe(2);
        allow("read:" + TOPIC, new Quotas(Quotas.UNSET, Quotas.MIN_BYTES_PER_SECOND, Quotas.UNSET));
        final long startNs = simulation.nowNs();

        flow(200, 8, (i) -> own(i % QUEUES, i + "x".repeat(100)));

        // The pause follows a block of each session, and the rate may be exceeded by a quarter of a second.
        final long allowedBytes = BlockLayout.MAX_LENGTH +
            Quotas.MIN_BYTES_PER_SECOND * (simulation.nowNs() - startNs + 250_000_000) / 1_000_000_000;
        assertTrue(host.blockBytes < allowedBytes, "sent " + host.blockBytes);
    }

    @Test
    void shouldRefuseATopicWithoutTheRight()
    {
        allow("read:" + TOPIC, Quotas.NONE);
        final int topicId = host.as(TestIdentities.ANN).subscribe().subscriber.topicId(TOPIC);
        final int otherId = new Host().subscribe((subscription) -> subscription.topic(OTHER)).subscriber.topicId(OTHER);

        assertEquals(ErrorCode.ACCESS_DENIED, request(topicId, otherId));
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, request(topicId, 15));
        assertEquals(0, host.processMessages);
    }

    @Test
    void shouldRefuseATopicThatIsNotReadable()
    {
        final int otherId = host.subscribe((subscription) -> subscription.topic(OTHER)).subscriber.topicId(OTHER);
        node.administer((admin) -> admin.alterTopic(OTHER, QUEUES, QUEUES, Permission.WRITE));

        assertEquals(ErrorCode.TOPIC_NOT_READABLE, request(otherId));
    }

    @Test
    void shouldRefuseTooManyTopics()
    {
        host.subscribe();

        assertEquals(ErrorCode.REQUEST_INVALID, request(IntStream.rangeClosed(0, PassFrames.MAX_TOPICS).toArray()));
    }

    /** Ask for a stream as a client that omits the pulls, and return why the broker has ended the session. */
    private ErrorCode request(final int... topicIds)
    {
        final ClientContext context = host.member.client.context();
        final BrokerSession session = Sessions.newSession(context, Lane.DELIVERY, (_, _, _) -> FrameAction.CONTINUE);
        final BrokerAddress address = host.readers.getFirst().subscriber.broker().address();
        session.connect(address, node.name, context.nanoClock().nanoTime());
        host.member.duties.add(() -> session.poll(context.nanoClock().nanoTime(), 10));
        await(session::isOpen);

        await(() -> new SubscriberProxy(session, Namespace.NONE)
            .passRequest(Source.OWN_STREAM, PassFrames.Window.NONE, false, Integer.MAX_VALUE, topicIds) > 0);
        flow(20, 8, this::foreign);

        assertTrue(session.isIdle());
        return session.endCode();
    }

    private void subscribe(final int count)
    {
        IntStream.range(0, count).forEach((_) -> host.subscribe());
        settle(Source.PROCESS_STREAM, host);
        host.resetCounts();
    }
}
