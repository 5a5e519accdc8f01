package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.Admin;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.journal.JournalContext;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.PerigeeServer;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.message.Message;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.time.Duration;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** A request that tools make at each broker fails at all of them, or at none. */
@Tag("system")
@Timeout(120)
class WholeToolsTest extends AwayBrokerFixture
{
    @Test
    void shouldNotDeleteATopicWhileAnotherBrokerIsAway()
    {
        final Command delete = Command.request(RequestCode.DELETE_TOPIC_IN_BROKER).with("topic", topic);
        stopSecond();
        try (RawClient raw = new RawClient(address("b0")); Admin admin = fixture.client().admin("b0"))
        {
            assertTrue(String.valueOf(raw.call(delete).remark()).contains(REMOVE));
            assertEquals(2, admin.describeTopic(topic).readQueueCount());

            startSecond();
            Await.until(() -> ResultCode.SUCCESS == raw.call(delete).code());
        }
    }

    @Test
    @SuppressWarnings("deprecation")
    void shouldNotFindAPartOfAKeyWhoseOtherMessageIsDamaged(@TempDir final Path data) throws Exception
    {
        try (PerigeeServer third = PerigeeServer.launch(fixture.secondBroker(data).set(BrokerContext.NAME, "third")
            .set(JournalContext.SEGMENT_LENGTH, 1 << 20).set(BrokerContext.MAX_MESSAGE_LENGTH, 256 << 10)
            .topic(topic, 1)))
        {
            assertTrue(third.awaitReady(Duration.ofSeconds(60)));
            Await.until(() -> 5 == fixture.producer().fetchPublishMessageQueues(topic).size());
            fixture.producer().send(new Message(topic, "", "key", new byte[1]), queues.get(0));
            try (RawClient raw = new RawClient(address("third")))
            {
                // The first messages leave the tail window, and the damage hits the second.
                for (int i = 0; i < 40; i++)
                {
                    final Command send = send().with("i", "KEYS\1" + (1 == i ? "key" : "other"));
                    assertEquals(ResultCode.SUCCESS, raw.call(send.body(new byte[100_000])).code());
                }
            }
            assertEquals(2,
                fixture.producer().queryMessage(topic, "key", 32, 0, Long.MAX_VALUE).getMessageList().size());
            try (FileChannel segment = FileChannel.open(data.resolve("commitlog/" + "0".repeat(20)), WRITE))
            {
                segment.write(ByteBuffer.wrap(new byte[]{ 1 }), 150_000);
            }

            assertThrows(
                MQClientException.class, () -> fixture.producer().queryMessage(topic, "key", 32, 0, Long.MAX_VALUE));
            assertFalse(fixture.notices(ErrorCode.CORRUPT.label()).isEmpty());
        }
    }
}
