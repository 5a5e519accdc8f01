package io.perigee.client.internal.admin;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.Fixture;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CreatingRoutesTest implements TopicRoutes.Listener
{
    private final Fixture fixture = new Fixture();
    private final List<String> answers = new ArrayList<>();
    private final List<String> opened = new ArrayList<>();
    private String answeringBroker = "b0";
    private PerigeeClient client;
    private TopicRoutes routes;

    @BeforeEach
    void before()
    {
        fixture.datagrams.brokerCount(2);
        fixture.datagrams.topicStatus(ErrorCode.TOPIC_NOT_FOUND);
        client = fixture.client();
        routes = new CreatingRoutes(client.context(), this, this::admin);
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> brokers, final ErrorCode code)
    {
        answers.add(code + " " + brokers.size());
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> brokers)
    {
        answers.add("partial " + brokers.size());
    }

    @Test
    void shouldReportAPartialRouteUntilItHasAllCreators()
    {
        routes.add("fresh");
        assertEquals(List.of(), pass(200));

        fixture.datagrams.topicStatus(ErrorCode.OK);
        fixture.datagrams.topicBrokerCount(1);
        assertEquals(List.of("partial 1"), pass(200));
        fixture.datagrams.topicBrokerCount(2);
        pass(50);
        assertEquals("OK 2", answers.get(answers.size() - 1));
    }

    @Test
    void shouldReportAMissingTopicWhenItsRouteDoesNotCome()
    {
        routes.add("fresh");

        assertEquals(List.of("TOPIC_NOT_FOUND 0"), pass(5000));
        assertEquals(List.of("b0", "b1"), opened);
    }

    @Test
    void shouldAskAgainIfNoBrokerHasAnswered()
    {
        answeringBroker = "silent";
        routes.add("fresh");
        assertEquals(List.of("TOPIC_NOT_FOUND 0"), pass(2500));
        assertTrue(routes.explanation("fresh").startsWith("No broker has answered"));

        answeringBroker = "b0";
        pass(2000);
        assertEquals(List.of("b0", "b1", "b0", "b1", "b0", "b1"), opened);
        assertEquals("", routes.explanation("fresh"));
        pass(5000);
        assertEquals(6, opened.size());
    }

    /** The one fake broker answers for all names. */
    private Admin admin(final String brokerName)
    {
        opened.add(brokerName);
        return client.admin(answeringBroker);
    }

    /** The different answers in a time. */
    private List<String> pass(final int ms)
    {
        answers.clear();
        for (int i = 0; i < ms; i++)
        {
            routes.poll();
            fixture.clock.advanceMs(1);
        }
        return answers.stream().distinct().toList();
    }
}
