package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;
import java.util.Map;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

@Tag("system")
@Timeout(60)
class EarlyConsumerTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();

    @Test
    void shouldCauseTwoRebalancesWhenASubscribedTopicIsCreated()
    {
        final String name = GatewayFixture.newName("early");
        try (RawClient raw = fixture.rawBroker(); RawClient nameServer = fixture.rawNameServer())
        {
            raw.call(Command.request(RequestCode.HEART_BEAT).json(Map.of("clientID", "raw", "consumerDataSet",
                List.of(Map.of("groupName", name, "subscriptionDataSet", List.of(Map.of("topic", name)))))));
            assertEquals(RequestCode.NOTIFY_CONSUMER_IDS_CHANGED, raw.nextRequest().code());
            final Command query = Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", name);
            assertNotEquals(ResultCode.SUCCESS, nameServer.call(query).code());

            fixture.admin((admin) -> admin.createTopic(name, 1));

            assertEquals(name, raw.nextRequest().text("consumerGroup"));
            assertEquals(ResultCode.SUCCESS, nameServer.call(query).code());
            assertEquals(name, raw.nextRequest().text("consumerGroup"));
        }
    }
}
