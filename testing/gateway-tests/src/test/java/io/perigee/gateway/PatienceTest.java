package io.perigee.gateway;

import io.perigee.broker.Broker;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.testkit.process.Await;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.junit.jupiter.api.Assertions.assertFalse;

@Tag("system")
@Timeout(60)
@SuppressWarnings("deprecation")
class PatienceTest
{
    @Test
    void shouldLetBrokerPauseOnlyWhileGatewayIsItsOnlyClient() throws Exception
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final Broker broker = fixture.server().broker();
            final String topic = fixture.newTopic(1);
            fixture.producer().send(new Message(topic, new byte[1]));
            fixture.pull(topic, 0);
            Await.until(broker::hasOnlyPatientClients);

            try (Subscriber subscriber = fixture.client().addSubscriber(new Subscription().topic(topic).fromEarliest()))
            {
                Await.until(() -> subscriber.poll((record) -> {}, 1) > 0);
                assertFalse(broker.hasOnlyPatientClients());
            }
            Await.until(broker::hasOnlyPatientClients);
        }
    }
}
