package io.perigee.gateway;

import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
@Timeout(60)
class RoutesTest
{
    private final GatewayFixture fixture = GatewayFixture.shared();

    @Test
    void shouldListQueuesOfTopic() throws Exception
    {
        final String topic = fixture.newTopic(2);
        final String broker = fixture.brokerName();

        assertEquals(List.of(new MessageQueue(topic, broker, 0), new MessageQueue(topic, broker, 1)),
            fixture.producer().fetchPublishMessageQueues(topic));
    }

    @ParameterizedTest
    @CsvSource({ "missing,17", "%RETRY%new,0", "DefaultCluster,0", "DefaultCluster_REPLY_TOPIC,0" })
    void shouldMakeUpOnlyRoutesThatClientsExpect(final String topic, final int result)
    {
        fixture.brokerAddress();
        try (RawClient raw = fixture.rawNameServer())
        {
            assertEquals(
                result, raw.call(Command.request(RequestCode.GET_ROUTEINFO_BY_TOPIC).with("topic", topic)).code());
        }
    }
}
