package io.perigee.nameserver;

import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class AwayBrokersTest extends NameServerFixture
{
    private static final int MAX_TOPICS = 10_000;

    private final Map<String, FakeTopics> logs = new LinkedHashMap<>();
    private final Map<String, RegistrationAgent> running = new LinkedHashMap<>();
    private long incarnation;
    private int storedPages;

    AwayBrokersTest()
    {
        restartNameServer();
    }

    @Test
    void shouldNameAStoppedBrokerWithItsQueues()
    {
        start("b1", new FakeTopics().add("orders"));
        start("b2", new FakeTopics().add("own").add("orders"));
        stop("b2");

        assertEquals("b1:1 b2:2 away", route("orders"));
        assertEquals("b2:1 away", route("own"));
        assertEquals("b1:0 b2:0 away", route(""));
        start("b2", logs.get("b2"));
        assertEquals("b1:1 b2:2", route("orders"));
    }

    @Test
    void shouldNameAnExpiredBrokerAndReportItOnce()
    {
        startBoth();
        running.remove("b2");
        pass(200_000);

        assertEquals("b1:1 b2:1 away", route("orders"));
        assertEquals(1, counters.awayBrokers());
        assertEquals(1, warnings.size());
        assertTrue(warnings.get(0).contains("perigee cluster remove b2"), warnings.get(0));
    }

    @Test
    void shouldGiveNoRouteWithoutTheStoppedBrokerAfterARestart()
    {
        start("b1", new FakeTopics().addMany("t", 900).add("orders"));
        start("b2", new FakeTopics().addMany("t", 900).add("orders"));
        stop("b2");
        restartNameServer();
        advanceMs(1000);
        nameServer.doWork();
        advanceMs(1000);

        while (running.get("b1").doWork() + nameServer.doWork() > 0)
        {
            final String route = route("orders");
            assertTrue(asker.isPartial() && route.isEmpty() || route.contains("b2:901 away"), route);
        }
        pass(2000);
        assertEquals("b1:901 b2:901 away", route("orders"));
        assertFalse(asker.isPartial());
    }

    @Test
    void shouldPassPlacementsToABrokerThatHasNeverMetTheirs()
    {
        startBoth();
        stop("b2");
        start("b3", new FakeTopics().add("orders"));
        stop("b1");
        restartNameServer();
        pass(2000);

        assertEquals("b3:1 b1:1 away b2:1 away", route("orders"));
    }

    @Test
    void shouldEndThePlacementOfADeletedTopic()
    {
        startBoth();
        logs.get("b2").delete(1);
        pass(1000);
        assertEquals("b1:1", route("orders"));

        stop("b2");
        restartNameServer();
        pass(2000);
        assertEquals("b1:1", route("orders"));
    }

    @Test
    void shouldKeepThePlacementOfATopicThatANewLogLacks()
    {
        startBoth();
        stop("b2");
        start("b2", new FakeTopics());
        assertEquals("b1:1 b2:1 away", route("orders"));
        assertEquals("b1:0 b2:0", route(""));
        pass(10_000);
        assertEquals(1, counters.awayBrokers());
        assertTrue(warnings.get(0).contains("perigee topics create orders"), warnings.get(0));

        logs.get("b2").add("orders");
        pass(10_000);
        assertEquals(0, counters.awayBrokers());
        assertEquals("b1:1 b2:1", route("orders"));
    }

    @Test
    void shouldForgetATopicThatAllLogsLack()
    {
        startBoth();
        stop("b1");
        stop("b2");
        start("b1", new FakeTopics());
        start("b2", new FakeTopics());

        assertEquals(ErrorCode.TOPIC_NOT_FOUND, ask("orders"));
    }

    @Test
    void shouldKeepABrokerRemovedWhenAnOutdatedCopyReturns()
    {
        startBoth();
        start("b3", new FakeTopics().add("orders"));
        stop("b3");
        running.remove("b2");
        final Placements stored = logs.get("b1").placements().committed();
        stored.merge(stored.get("b2", "").removal());
        pass(100);
        assertEquals("b1:1 b3:1 away", route("orders"));

        restartNameServer();
        start("b3", logs.get("b3"));
        assertEquals("b1:1 b3:1", route("orders"));

        start("b2", logs.get("b2"));
        assertEquals("b1:1 b3:1", route("orders"));

        final Placements returned = logs.get("b2").placements().committed();
        returned.merge(returned.get("b2", "").readmission());
        pass(2000);
        stop("b2");
        assertEquals("b1:1 b3:1 b2:1 away", route("orders"));
    }

    @Test
    void shouldKeepTheLastQueueCountsWhenAnOutdatedCopyReturns()
    {
        startBoth();
        start("b3", new FakeTopics());
        stop("b3");
        logs.get("b2").change(1, 8, 8, 6);
        pass(1000);
        stop("b2");
        restartNameServer();
        start("b3", logs.get("b3"));

        assertEquals("b1:1 b2:8 away", route("orders"));
    }

    @Test
    void shouldStoreABoundedNumberOfEndedPlacements()
    {
        startBoth();
        for (int i = 0; i < 1000; i++)
        {
            logs.get("b2").add("short" + i);
            pass(100);
            logs.get("b2").delete(2 + i);
        }
        pass(1000);
        stop("b2");
        restartNameServer();
        pass(2000);

        assertTrue(logs.get("b1").placements().committed().count() < 300);
        assertEquals("b1:1 b2:1 away", route("orders"));
    }

    @Test
    void shouldStoreNothingForOneBrokerOrWithoutAChange()
    {
        start("b1", new FakeTopics().add("orders"));
        assertEquals(0, storedPages);

        start("b2", new FakeTopics().add("orders"));
        storedPages = 0;
        pass(5000);
        assertEquals(0, storedPages);
    }

    private void startBoth()
    {
        start("b1", new FakeTopics().add("orders"));
        start("b2", new FakeTopics().add("orders"));
    }

    private void start(final String name, final FakeTopics log)
    {
        logs.put(name, log);
        running.put(name, new RegistrationAgent(registration(name, ++incarnation, List.of(FIRST))
            .topics(log).logId(() -> System.identityHashCode(log))));
        pass(2000);
    }

    private void stop(final String name)
    {
        running.remove(name).onClose();
        pass(100);
    }

    private void restartNameServer()
    {
        nameServer.onClose();
        nameServer = nameServer(FIRST, MAX_TOPICS);
    }

    private void pass(final int ms)
    {
        for (int i = 0; i < ms; i += 100)
        {
            advanceMs(100);
            step(running.values().toArray(RegistrationAgent[]::new));
            storedPages += running.keySet().stream().mapToInt((name) -> logs.get(name).storePlacements()).sum();
        }
    }

    private String route(final String topic)
    {
        ask(topic);
        return asker.brokers().stream()
            .map((broker) -> broker.name() + ":" + broker.queueCount() + (broker.id() < 0 ? " away" : ""))
            .collect(Collectors.joining(" "));
    }
}
