package io.perigee.client.internal.lowlatency.admin;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientFixture;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.TopicCreateEncoder;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class CreatingRoutesTest extends ClientFixture implements TopicRoutes.Listener
{
    private final List<String> answers = new ArrayList<>();
    private final List<String> opened = new ArrayList<>();
    private final List<Server> brokers = List.of(broker, new Server(1));
    /** The time of the client, which stands still while it is not polled. */
    private long nowNs;
    private final PerigeeClient client = PerigeeClient.connect(context.nanoClock(() -> nowNs));
    private final TopicRoutes routes = new CreatingRoutes(context, this, this::admin);

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> route, final ErrorCode code)
    {
        answers.add(code + " " + route.size());
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> route)
    {
        answers.add("partial " + route.size());
    }

    @Test
    void shouldReportAPartialRouteUntilItHasAllCreators()
    {
        createWithoutARoute();
        assertEquals(List.of(), pass(200));

        broker.admin().createTopic("fresh", 1);
        // Until the NameServer itself takes the route for complete.
        passMs(2_000);
        assertEquals(List.of("partial 1"), pass(200));
        brokers.get(1).admin().createTopic("fresh", 1);
        pass(100);
        assertEquals("OK 2", answers.get(answers.size() - 1));
    }

    @Test
    void shouldReportAMissingTopicWhenItsRouteDoesNotCome()
    {
        createWithoutARoute();

        assertEquals(List.of("TOPIC_NOT_FOUND 0"), pass(5000));
        assertEquals(List.of("b0", "b1"), opened);
    }

    @Test
    void shouldAskAgainIfNoBrokerHasAnswered()
    {
        brokers.forEach((each) -> each.isSilent = true);
        routes.add("fresh");
        assertEquals(List.of("TOPIC_NOT_FOUND 0"), pass(2500));
        assertTrue(routes.explanation("fresh").startsWith("No broker has answered"));

        brokers.forEach((each) -> each.isSilent = false);
        pass(2000);
        assertEquals(List.of("b0", "b1", "b0", "b1"), opened);
        assertEquals("", routes.explanation("fresh"));
        pass(5000);
        assertEquals(4, opened.size());
    }

    /** Both brokers confirm the creation, but of another topic. */
    private void createWithoutARoute()
    {
        brokers.forEach((each) -> each.restart((ctx) -> ctx.set(BrokerContext.AUTO_CREATE_QUEUES, 1)));
        edit(TopicCreateEncoder.TEMPLATE_ID, 2, (frame) -> new TopicCreateEncoder().wrap(frame, 0).topicName("other"));
        routes.add("fresh");
    }

    private Admin admin(final String brokerName)
    {
        opened.add(brokerName);
        return client.admin(brokerName);
    }

    /** The different answers in a time. */
    private List<String> pass(final int ms)
    {
        answers.clear();
        passMs(ms, () ->
        {
            nowNs += TimeUnit.MILLISECONDS.toNanos(10);
            routes.poll();
        });
        return answers.stream().distinct().toList();
    }
}
