package io.perigee.client.internal.lowlatency.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ScriptedNameServers;
import io.perigee.client.ScriptedNameServers.Mode;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class PartialRoutesTest implements TopicRoutes.Listener
{
    private final ScriptedNameServers servers = new ScriptedNameServers();
    private final List<String> answers = new ArrayList<>();
    private RouteQueries routes;

    @BeforeEach
    void before()
    {
        servers.brokerCount = 3;
        servers.isReversed = true;
        routes = new RouteQueries(servers.context.nameServers("localhost:1;localhost:9876").conclude(), this);
        routes.add("orders");
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        answers.add(code + " " + brokers.stream().map(BrokerInfo::name).toList());
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
    {
        answers.add("partial " + brokers.stream().map(BrokerInfo::name).toList());
    }

    @Test
    void shouldPreferTheCompleteRouteOfAnotherNameServer()
    {
        servers.modes.put(1, Mode.HAS_JUST_STARTED);

        assertEquals(List.of("OK [b0, b1, b2]"), pass(100));
    }

    @Test
    void shouldReportPartialRoutesUntilOneIsComplete()
    {
        servers.modes.put(9876, Mode.HAS_JUST_STARTED);
        servers.topicStatus = ErrorCode.TOPIC_NOT_FOUND;
        assertEquals(List.of("partial []"), pass(100));
        servers.topicStatus = ErrorCode.OK;
        assertEquals(List.of("partial [b0]"), pass(10_000));
        servers.modes.put(9876, Mode.ANSWERS);
        assertEquals(List.of("OK [b0, b1, b2]"), pass(600));
    }

    @Test
    void shouldDropABrokerThatACompleteRouteLacks()
    {
        pass(100);
        servers.brokerCount = 2;
        routes.refresh("orders");

        assertEquals(List.of("OK [b0, b1]"), pass(100));
    }

    @Test
    void shouldNotAskForARemovedTopic()
    {
        pass(100);
        routes.remove("orders");

        assertEquals(List.of(), pass(61_000));
    }

    /** The different answers in a time. */
    private List<String> pass(final int ms)
    {
        answers.clear();
        for (int i = 0; i < ms; i += 5)
        {
            routes.poll();
            servers.advanceMs(5);
        }
        return answers.stream().distinct().toList();
    }
}
