package io.perigee.broker.simulation;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.protocol.PassFrames.Source;
import io.perigee.protocol.access.Quotas;
import io.perigee.sim.SimulatedGroups;
import io.perigee.sim.server.SimulatedServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.Reader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import java.util.logging.Filter;
import java.util.logging.Level;
import java.util.logging.Logger;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The log stream that a broker sends to all hosts at once. */
class SharedStreamTest extends StreamFixture
{
    private static final Logger CLIENT_LOG = Logger.getLogger("io.perigee.client");

    private final Filter formerFilter = CLIENT_LOG.getFilter();
    private final Level formerLevel = CLIENT_LOG.getLevel();
    private final SimulatedGroups groups = network.groups();
    private final List<String> warnings = new ArrayList<>();
    private Host[] hosts;

    @BeforeEach
    void launch()
    {
        startBroker(Source.SHARED_STREAM);
        clientSettings = clientSettings.andThen((ctx) -> ctx.set(ClientContext.LOGS_FAULTS, true));
        CLIENT_LOG.setLevel(Level.WARNING);
        CLIENT_LOG.setFilter((line) -> !warnings.add(line.getMessage()));
    }

    @AfterEach
    void restoreLog()
    {
        CLIENT_LOG.setFilter(formerFilter);
        CLIENT_LOG.setLevel(formerLevel);
    }

    @Test
    void shouldSendEachMessageOnce()
    {
        listen();
        subscribe(5);
        settle(Source.SHARED_STREAM, hosts);
        sharedMessages = 0;

        flow(200, 8, this::keyed);

        assertAllReceived();
        assertEquals(1_600, sharedMessages);
        assertEquals(0, Stream.of(hosts).mapToInt((host) -> host.pulledMessages + host.ownMessages).sum());
        assertEquals(5, node.context().counters().sharedStreamReaders().get());
        assertEquals(List.of(), warnings());
    }

    @Test
    void shouldStopWithItsLastReader()
    {
        listen();
        subscribe(1);
        settle(Source.SHARED_STREAM, hosts);

        hosts[0].member.duties.clear();
        hosts[0].readers.getFirst().subscriber.close();
        passMs(50);
        sharedMessages = 0;
        flow(20, 8, this::keyed);

        assertEquals(0, sharedMessages);
        assertEquals(1, groups.sourceCount());
        assertEquals(0, node.context().counters().sharedStreamReaders().get());
    }

    @ParameterizedTest
    @ValueSource(doubles = {0.001, 0.05, 0.6})
    void shouldRejoinAfterLosses(final double probability)
    {
        subscribe(3);
        settle(Source.SHARED_STREAM, hosts);

        groups.loss(probability);
        flow(2_000, 8, (i) -> own(i % QUEUES, i + "x".repeat(i % 400)));

        assertAllReceived();
        assertTrue(Stream.of(hosts).anyMatch((host) -> host.pulledMessages > 0));
        groups.heal();
        settle(Source.SHARED_STREAM, hosts);
    }

    @Test
    void shouldBringALostLastMessageSoon()
    {
        subscribe(1);
        settle(Source.SHARED_STREAM, hosts);

        groups.dropAll(true);
        flow(1, 1, this::keyed);
        passMs(400);

        assertEquals(sent.size(), hosts[0].readers.getFirst().bodies.size());
    }

    @Test
    void shouldPassAFrozenReaderAndLetItRejoin()
    {
        groups.capacity(64);
        subscribe(2);
        settle(Source.SHARED_STREAM, hosts);
        final Reader frozen = hosts[0].readers.getFirst();

        frozen.isFrozen = true;
        for (int i = 0; i < 30; i++)
        {
            flow(5, 8, (number) -> own(number % QUEUES, number + "x".repeat(200)));
            assertEquals(sent.size(), hosts[1].readers.getFirst().bodies.size());
        }
        frozen.isFrozen = false;

        assertAllReceived();
        assertEquals(0, hosts[1].pulledMessages + hosts[1].ownMessages);
        settle(Source.SHARED_STREAM, hosts);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWarnOnceWhileNothingArrives(final boolean isFromStart)
    {
        subscribe(2);
        if (!isFromStart)
        {
            settle(Source.SHARED_STREAM, hosts);
        }

        groups.drop(hosts[0].member.address, true);
        flow(8_000, 1, this::keyed);

        assertAllReceived();
        assertEquals(1, warnings().size(), warnings::toString);
        assertTrue(warnings.getFirst().matches(".*nothing arrives from " + GROUP + ".*PG-2081.*"), warnings::toString);
        groups.heal();
        settle(Source.SHARED_STREAM, hosts);
    }

    @Test
    void shouldNotWarnASubscriberThatPollsTooRarelyToJoin()
    {
        subscribe(1);
        hosts[0].member.intervalMs = 20;

        flow(5_000, 1, this::keyed);

        assertAllReceived();
        assertEquals(List.of(), warnings());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldUseTheStreamOfTheProcessWhileTheSharedOneFails(final boolean isSilent)
    {
        subscribe(1);
        hosts[0].subscribe();
        settle(Source.SHARED_STREAM, hosts);

        groups.drop(hosts[0].member.address, isSilent);
        groups.loss(isSilent ? 0 : 0.05);
        settle(Source.PROCESS_STREAM, hosts);
        assertTrue(warnings().toString().contains("PG-2081"), warnings::toString);

        groups.heal();
        flow(30_000, 1, this::keyed);
        settle(Source.SHARED_STREAM, hosts);
        assertAllReceived();
    }

    @Test
    void shouldSayWhyAHostCannotJoin()
    {
        groups.refuse("10.0.1.3", true);
        subscribe(1);

        flow(4_000, 1, this::keyed);

        assertAllReceived();
        assertTrue(warnings().toString().contains("cannot join the group"), warnings::toString);
    }

    @Test
    void shouldIgnoreAnotherBrokerInItsGroup()
    {
        subscribe(1);
        final Node first = node;
        groups.share(SimulatedServer.address(4), GROUP);
        node = new Node("b2");
        final Host stranger = new Host();
        final Reader strangeReader = stranger.subscribe();
        final Publisher strange = node.client.addPublisher(TOPIC, node.name, 0);
        strange.awaitConnected(TIMEOUT);
        node = first;
        final List<String> strangeBodies = new ArrayList<>();
        final IntFunction<OutgoingMessage> both = (i) ->
        {
            strange.poll();
            if (strange.offer(message(i % 2, i + "y".repeat(1_500))) > 0)
            {
                strangeBodies.add(i + "y".repeat(1_500));
            }
            return own(i % QUEUES, i + "x".repeat(1_500));
        };
        flow(SETTLE_MS, 2, both);
        hosts[0].resetCounts();

        flow(SETTLE_MS, 2, both);

        assertAllReceived();
        strangeReader.assertReceived(strangeBodies);
        assertTrue(stranger.readsOnly(Source.SHARED_STREAM));
        assertEquals(0, hosts[0].pulledMessages + hosts[0].ownMessages);
    }

    @Test
    void shouldServeAUserWithARateInItsOwnStream()
    {
        allow("read:" + TOPIC, Quotas.NONE);
        final Host host = new Host().as(TestIdentities.ANN);
        host.subscribe();
        settle(Source.SHARED_STREAM, host);

        allow("read:" + TOPIC, new Quotas(Quotas.UNSET, 1 << 30, Quotas.UNSET));
        settle(Source.OWN_STREAM, host);

        allow("read:" + TOPIC, Quotas.NONE);
        settle(Source.SHARED_STREAM, host);
    }

    @Test
    void shouldServeOtherTopicsOfAReaderByPulls()
    {
        final Host host = new Host();
        final Reader reader = host.subscribe((subscription) -> subscription.topic(OTHER));
        final int[] count = new int[1];
        reader.handler = (_) -> count[0]++;
        flow(2 * SETTLE_MS, 8, (i) -> 0 == i % 5 ? foreign(i) : keyed(i));
        host.resetCounts();

        flow(100, 10, (i) -> 0 == i % 5 ? foreign(i) : keyed(i));

        assertEquals(2 * SETTLE_MS * 8 + 1_000, count[0]);
        assertEquals(List.of(200, 0), List.of(host.pulledMessages, host.ownMessages));
    }

    @Test
    void shouldRefuseToShareATopicOfASecuredBrokerUnlessThatIsStated()
    {
        node.stop();
        settings = settings.andThen((ctx) -> ctx.set(BrokerContext.SHARED_TOPICS, TOPIC + ":unencrypted, " + OTHER));

        final RuntimeException refusal = assertThrows(RuntimeException.class, node::restart);

        assertTrue(refusal.getMessage().contains("write " + OTHER + ":unencrypted"), refusal::getMessage);
    }

    private void subscribe(final int hostCount)
    {
        hosts = Stream.generate(Host::new).limit(hostCount).toArray(Host[]::new);
        Stream.of(hosts).forEach(Host::subscribe);
    }

    private void assertAllReceived()
    {
        for (final Host host : hosts)
        {
            host.readers.getFirst().assertReceived(sent);
            // Two of these checks take as long as the timeout of its session.
            publisher.poll();
        }
    }

    private List<String> warnings()
    {
        Stream.of(hosts).forEach((host) -> host.member.client.context().monitor().check());
        return warnings;
    }
}
