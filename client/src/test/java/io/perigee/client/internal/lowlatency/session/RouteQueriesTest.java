package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.ScriptedNameServers;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RouteQueriesTest
{
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final List<Integer> brokerCounts = new ArrayList<>();
    private final RouteQueries routes =
        new RouteQueries(servers.context.conclude(), (topic, brokers, code) -> brokerCounts.add(brokers.size()));

    @Test
    void shouldFindLateBrokersOfANewTopicSoonAndThenQueryRarely()
    {
        routes.add("orders");
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        passSeconds(1);
        servers.topicStatus = ErrorCode.OK;
        passSeconds(3);

        servers.brokerCount = 2;
        passSeconds(2);
        assertEquals(List.of(0, 1, 2), brokerCounts.stream().distinct().toList());

        passSeconds(300);
        brokerCounts.clear();
        passSeconds(60);
        assertEquals(List.of(2, 2), brokerCounts);
    }

    @Test
    void shouldQueryManyNewTopicsAtOnce()
    {
        servers.modes.put(9876, ScriptedNameServers.Mode.SILENT);
        IntStream.range(0, 1000).forEach((i) -> routes.add("orders" + i));
        routes.poll();
        assertEquals(16, servers.openPorts.size());

        routes.remove("orders0");
        routes.refresh("orders1");
        servers.modes.put(9876, ScriptedNameServers.Mode.ANSWERS);
        servers.openPorts.forEach(ScriptedNameServers.Port::answerLastQuery);
        IntStream.range(0, 130).forEach((i) -> routes.poll());

        assertEquals(Collections.nCopies(999, 1), brokerCounts);
        assertEquals(List.of(), servers.openPorts);
    }

    private void passSeconds(final int seconds)
    {
        for (int i = 0; i < 100 * seconds; i++)
        {
            routes.poll();
            servers.advanceMs(10);
        }
    }
}
