package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RouteScope;
import io.perigee.transport.session.NameServerQuery;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class NameServerQueryTest
{
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private NameServerQuery<BrokerInfo> query;

    @Test
    void shouldDecodeRoute()
    {
        begin("127.0.0.1:9876");
        servers.brokerCount = 2;
        poll();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(2, query.brokers().size());
        final BrokerInfo broker = query.brokers().get(1);
        assertEquals("b1", broker.name());
        assertEquals("trading", broker.cluster());
        assertEquals("DefaultCluster", query.brokers().get(0).cluster());
        assertEquals(0, broker.brokerId());
        assertEquals(3, broker.term());
        assertEquals(6, broker.permission());
        assertEquals("localhost", broker.address().host());
        assertEquals("/dev/shm/none", broker.address().driverDirectory());
        assertEquals(9877, broker.address().requestPort());
        assertEquals(9878, broker.address().controlPort());
        assertEquals(0, servers.openPorts.size());
    }

    @Test
    void shouldSkipRefusingServer()
    {
        servers.modes.put(1, Mode.REFUSES);
        begin("localhost:1;localhost:9876");
        poll();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(List.of(1, 9876), servers.asked);
    }

    @Test
    void shouldFailAtOnceWhenAllServersRefuse()
    {
        begin("localhost:1,localhost:2");
        poll();

        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, query.result());
        assertEquals(List.of(1, 2), servers.asked);
    }

    @Test
    void shouldQueryInTurnUntilTimeout()
    {
        servers.modes.put(1, Mode.SILENT);
        servers.modes.put(2, Mode.BABBLES);
        begin("localhost:1;localhost:2");
        final long startNs = servers.nanoTime();
        while (query.isPending())
        {
            query.poll(servers.nanoTime());
            servers.advanceMs(10);
        }

        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, query.result());
        assertEquals(List.of(1, 2, 1, 2, 1, 2, 1, 2, 1), servers.asked);
        assertTrue(servers.nanoTime() - startNs < 2_000_000_000L);
    }

    @Test
    void shouldTakeLateAnswers()
    {
        servers.modes.put(1, Mode.SILENT);
        servers.modes.put(2, Mode.SILENT);
        begin("localhost:1;localhost:2");
        poll();
        servers.advanceMs(250);
        poll();
        servers.openPorts.get(0).answerLastQuery();
        poll();

        assertFalse(query.isPending());
        assertEquals(ErrorCode.OK, query.result());
    }

    @Test
    void shouldGatherAllPages()
    {
        begin("localhost:9876");
        servers.brokerCount = 10;
        servers.pageLength = 4;
        pollToTheEnd();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(List.of(0, 4, 8), servers.pagesAsked);
        assertEquals(names(10), names());
        assertEquals(0, servers.openPorts.size());
    }

    @Test
    void shouldRestartWhenTableChangesBetweenPages()
    {
        begin("localhost:9876");
        servers.brokerCount = 6;
        servers.pageLength = 2;
        servers.pagesUntilChange = 2;
        pollToTheEnd();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(List.of(0, 2, 4, 0, 2, 4), servers.pagesAsked);
        assertEquals(names(6), names());
    }

    @Test
    void shouldRestartAtAnotherServerWhenOneStops()
    {
        servers.modes.put(1, Mode.ANSWERS);
        begin("localhost:1;localhost:9876");
        servers.brokerCount = 6;
        servers.pageLength = 2;
        servers.pagesUntilSilence = 2;
        poll();
        assertTrue(query.isPending());
        servers.advanceMs(250);
        pollToTheEnd();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(List.of(1, 1, 1, 9876, 9876, 9876), servers.asked);
        assertEquals(names(6), names());
    }

    @Test
    void shouldReportMissingTopicOrBroker()
    {
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        begin("localhost:9876");
        poll();
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, query.result());

        servers.topicStatus = ErrorCode.OK;
        servers.brokerCount = 0;
        query.begin("orders", servers.nanoTime());
        poll();
        assertEquals(ErrorCode.NO_BROKER, query.result());
    }

    @Test
    void shouldQueryOthersIfOneHasNoRoute()
    {
        servers.modes.put(1, Mode.KNOWS_NO_BROKER);
        begin("localhost:1;localhost:9876");
        poll();

        assertEquals(ErrorCode.OK, query.result());
        assertEquals(List.of("b0"), names());
        assertEquals(List.of(1, 9876), servers.asked);
    }

    @Test
    void shouldReportMissingRouteAfterOneQueryToEachServer()
    {
        servers.modes.put(1, Mode.KNOWS_NO_BROKER);
        servers.modes.put(2, Mode.SILENT);
        begin("localhost:1;localhost:2");
        poll();
        assertTrue(query.isPending());
        servers.advanceMs(250);
        poll();

        assertEquals(ErrorCode.NO_BROKER, query.result());
        assertEquals(List.of(1, 2), servers.asked);
    }

    private void begin(final String nameServers)
    {
        servers.context.nameServers(nameServers).conclude();
        query = Sessions.newQuery(servers.context, RouteScope.MASTERS);
        query.begin("orders", servers.nanoTime());
    }

    private void pollToTheEnd()
    {
        for (int i = 0; i < 20 && query.isPending(); i++)
        {
            query.poll(servers.nanoTime());
        }
    }

    private List<String> names()
    {
        return query.brokers().stream().map(BrokerInfo::name).toList();
    }

    private static List<String> names(final int count)
    {
        return IntStream.range(0, count).mapToObj((i) -> "b" + i).toList();
    }

    private void poll()
    {
        for (int i = 0; i < 3; i++)
        {
            query.poll(servers.nanoTime());
        }
    }
}
