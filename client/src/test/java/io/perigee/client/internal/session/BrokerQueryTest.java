package io.perigee.client.internal.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.FakeDatagrams;
import io.perigee.client.Fixture;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class BrokerQueryTest
{
    private final Fixture fixture = new Fixture();
    private final FakeDatagrams servers = fixture.datagrams;

    @Test
    void shouldCombineAnswersOfAllServers()
    {
        servers.server(1, FakeDatagrams.Mode.KNOWS_ONE_BROKER).server(2, FakeDatagrams.Mode.KNOWS_NO_BROKER);
        servers.brokerCount(3);
        assertEquals(List.of("b0", "b1", "b2"), names("localhost:1;localhost:2;localhost:9876"));
        assertEquals(0, servers.openPorts());
    }

    @Test
    void shouldNotWaitLongForSilentServer()
    {
        servers.server(1, FakeDatagrams.Mode.SILENT);
        final long startNs = fixture.clock.nanoTime();
        assertEquals(List.of("b0"), names("localhost:1;localhost:9876"));
        assertEquals(300, (fixture.clock.nanoTime() - startNs) / 1_000_000, 20);
        assertEquals(0, servers.openPorts());
    }

    @Test
    void shouldReportMissingTopicAndMissingServers()
    {
        servers.topicStatus(ErrorCode.TOPIC_NOT_FOUND);
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, assertThrows(PerigeeException.class,
            () -> names("localhost:1;localhost:9876")).code());
        servers.server(9876, FakeDatagrams.Mode.REFUSES);
        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, assertThrows(PerigeeException.class, this::query).code());
    }

    @Test
    void shouldWaitBrieflyForACompleteRouteAndThenReportThatItIsNot()
    {
        servers.server(9876, FakeDatagrams.Mode.HAS_JUST_STARTED).brokerCount(2);
        final long startNs = fixture.clock.nanoTime();
        assertEquals(ErrorCode.ROUTE_INCOMPLETE,
            assertThrows(PerigeeException.class, () -> names("localhost:1;localhost:9876")).code());
        assertEquals(2500, (fixture.clock.nanoTime() - startNs) / 1_000_000, 100);

        servers.server(1, FakeDatagrams.Mode.ANSWERS);
        assertEquals(List.of("b0", "b1"), query());
        assertEquals(0, servers.openPorts());
    }

    private List<String> names(final String nameServers)
    {
        fixture.context.nameServers(nameServers).conclude();
        return query();
    }

    private List<String> query()
    {
        return new BrokerQuery(fixture.context).await("orders", Duration.ofSeconds(5)).stream()
            .map(BrokerInfo::name).toList();
    }
}
