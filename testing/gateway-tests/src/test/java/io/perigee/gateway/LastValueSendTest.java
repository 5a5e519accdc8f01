package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.KeyQueues;
import io.perigee.server.PerigeeServer;
import org.apache.rocketmq.client.exception.MQBrokerException;
import org.apache.rocketmq.client.producer.SendResult;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

        final List<Message> mixed =
            List.of(new Message(topic, "", "a", new byte[1]), new Message(topic, "", "b", new byte[1]));
        final String text = assertThrows(MQBrokerException.class, () -> fixture.producer().send(mixed)).getMessage();
        assertTrue(text.contains("belong to several queues"), text);
    }

    @Test
    @SuppressWarnings("deprecation")
    void shouldMoveAKeyToItsBroker(@TempDir final Path directory) throws Exception
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final String topic = fixture.newTopic(2);
            fixture.admin((admin) -> admin.keepLastValues(topic, 10, 1024));
            try (PerigeeServer second = PerigeeServer.launch(fixture.secondBroker(directory).topic(topic, 3));
                Admin admin = fixture.client().admin("second").timeout(Duration.ofSeconds(30)))
            {
                fixture.awaitSecondBroker(second);
                admin.keepLastValues(topic, 10, 1024);
                final List<MessageQueue> queues = fixture.producer().fetchPublishMessageQueues(topic);
                assertEquals(5, queues.size());
                for (int i = 0; i < 25; i++)
                {
                    final Message message = new Message(topic, "", "order-" + i / 5, new byte[1]);
                    final MessageQueue named = queues.get(i % 5);
                    final SendResult result = 0 == i % 2 ?
                        fixture.producer().send(message, named) : fixture.producer().send(List.of(message), named);

                    assertEquals(i % 5, result.getQueueOffset());
                    assertEquals(
                        i % 5 + 1, fixture.producer().maxOffset(queues.get(KeyQueues.indexOf(message.getKeys(), 5))));
                    assertEquals(
                        message.getKeys(), fixture.producer().viewMessage(topic, result.getOffsetMsgId()).getKeys());
                }
            }
        }
    }
}
