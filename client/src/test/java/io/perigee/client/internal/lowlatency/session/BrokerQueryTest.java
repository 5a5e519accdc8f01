package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

class BrokerQueryTest
{
    private final ScriptedNameServers servers = new ScriptedNameServers();
    /** A blocking call sees the time pass. */
    private final ClientContext context = servers.context.nanoClock(() -> this.nowNs += 100_000);
    private long nowNs;

    @Test
    void shouldCombineAnswersOfAllServers()
    {
        servers.modes.put(1, Mode.KNOWS_ONE_BROKER);
        servers.modes.put(2, Mode.KNOWS_NO_BROKER);
        servers.brokerCount = 3;
        assertEquals(List.of("b0", "b1", "b2"), names("localhost:1;localhost:2;localhost:9876"));
        assertEquals(0, servers.openPorts.size());
    }

    @Test
    void shouldListBrokersForAnAdmin()
    {
        final Admin admin = PerigeeClient.connect(context).admin();
        servers.brokerCount = 3;
        assertEquals(List.of("b0", "b1", "b2"), admin.brokers().stream().map(BrokerInfo::name).toList());
        servers.modes.put(9876, Mode.REFUSES);
        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, assertThrows(PerigeeException.class, admin::brokers).code());
    }

    @Test
    void shouldNotWaitLongForSilentServer()
    {
        servers.modes.put(1, Mode.SILENT);
        assertEquals(List.of("b0"), names("localhost:1;localhost:9876"));
        assertEquals(300, nowNs / 1_000_000, 20);
        assertEquals(0, servers.openPorts.size());
    }

    @Test
    void shouldReportMissingTopicAndMissingServers()
    {
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        assertEquals(ErrorCode.TOPIC_NOT_FOUND, assertThrows(PerigeeException.class,
            () -> names("localhost:1;localhost:9876")).code());
        servers.modes.put(9876, Mode.REFUSES);
        assertEquals(ErrorCode.NAMESERVER_UNREACHABLE, assertThrows(PerigeeException.class, this::query).code());
    }

    @Test
    void shouldWaitBrieflyForACompleteRouteAndThenReportThatItIsNot()
    {
        servers.modes.put(9876, Mode.HAS_JUST_STARTED);
        servers.brokerCount = 2;
        assertEquals(ErrorCode.ROUTE_INCOMPLETE,
            assertThrows(PerigeeException.class, () -> names("localhost:1;localhost:9876")).code());
        assertEquals(2500, nowNs / 1_000_000, 100);

        servers.modes.put(1, Mode.ANSWERS);
        assertEquals(List.of("b0", "b1"), query());
        assertEquals(0, servers.openPorts.size());
    }

    private List<String> names(final String nameServers)
    {
        context.nameServers(nameServers).conclude();
        return query();
    }

    private List<String> query()
    {
        return new BrokerQuery(context).await("orders", Duration.ofSeconds(5)).stream()
            .map(BrokerInfo::name).toList();
    }
}
