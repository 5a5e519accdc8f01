package io.perigee.gateway;

import io.perigee.client.KeyQueues;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

@Tag("system")
class LastValueSendTest
{
    @Test
    void shouldStoreAKeyInItsQueueAndReportThatQueue() throws Exception
    {
        final GatewayFixture fixture = GatewayFixture.shared();
        final String topic = fixture.newTopic(4);
        fixture.admin((admin) -> admin.keepLastValues(topic, 10, 1024));
        for (int i = 0; i < 16; i++)
        {
            final Message message = new Message(topic, "", "order-" + i / 4, new byte[1]);
            final SendResult result =
                0 == i % 2 ? fixture.producer().send(message) : fixture.producer().send(List.of(message));

            assertEquals(KeyQueues.indexOf(message.getKeys(), 4), result.getMessageQueue().getQueueId());
        }
    }
}
