package io.perigee.client.internal.session;

import io.perigee.client.Fixture;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class RouteQueriesTest
{
    private final Fixture fixture = new Fixture();
    private final List<Integer> brokerCounts = new ArrayList<>();
    private final RouteQueries routes =
        new RouteQueries(fixture.context.conclude(), (topic, brokers, code) -> brokerCounts.add(brokers.size()));

    @Test
    void shouldFindLateBrokersOfANewTopicSoonAndThenQueryRarely()
    {
        routes.add("orders");
        fixture.datagrams.topicStatus(ErrorCode.TOPIC_NOT_FOUND);
        passSeconds(1);
        fixture.datagrams.topicStatus(ErrorCode.OK);
        passSeconds(3);

        fixture.datagrams.brokerCount(2);
        passSeconds(2);
        assertEquals(List.of(0, 1, 2), brokerCounts.stream().distinct().toList());

        passSeconds(300);
        brokerCounts.clear();
        passSeconds(60);
        assertEquals(List.of(2, 2), brokerCounts);
    }

    private void passSeconds(final int seconds)
    {
        for (int i = 0; i < 100 * seconds; i++)
        {
            routes.poll();
            fixture.clock.advanceMs(10);
        }
    }
}
