package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.protocol.ErrorCode;
import org.apache.rocketmq.client.consumer.DefaultLitePullConsumer;
import org.apache.rocketmq.client.consumer.MessageSelector;
import org.apache.rocketmq.client.consumer.listener.ConsumeOrderlyStatus;
import org.apache.rocketmq.client.consumer.listener.MessageListenerOrderly;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.common.TopicConfig;
import org.apache.rocketmq.common.message.MessageRequestMode;
import org.apache.rocketmq.remoting.protocol.heartbeat.MessageModel;
import org.apache.rocketmq.remoting.protocol.subscription.SubscriptionGroupConfig;
import org.apache.rocketmq.tools.admin.DefaultMQAdminExt;
import org.apache.rocketmq.tools.command.topic.DeleteTopicSubCommand;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** These tests need RocketMQ's tools, which the runner of planted bugs lacks. */
@Tag("system")
@Timeout(120)
class AwayBrokerToolsTest extends AwayBrokerFixture
{
    @Test
    void shouldNotAddABrokerToATopicWithLastValues() throws Exception
    {
        try (Admin first = fixture.client().admin("b0"); Admin added = fixture.client().admin(SECOND))
        {
            first.createTopic("prices", 2);
            first.keepLastValues("prices", 10, 1024);
            Await.until(() -> ResultCode.SUCCESS == sendPrice());
            final DefaultMQAdminExt tool = tool();

            final String text = assertThrows(MQClientException.class,
                () -> tool.createAndUpdateTopicConfig(address(SECOND), new TopicConfig("prices", 2, 2))).getMessage();

            assertTrue(text.contains(ErrorCode.KEYS_WOULD_MOVE.label()), text);
            assertTrue(added.listTopics().stream().noneMatch((info) -> "prices".equals(info.name())));
            tool.createAndUpdateTopicConfig(address("b0"), new TopicConfig("prices", 2, 2));
        }
    }

    private int sendPrice()
    {
        try (RawClient raw = new RawClient(address("b0")))
        {
            return raw.call(send().with("b", "prices").with("i", "KEYS\1EURUSD").body(new byte[1])).code();
        }
    }

    @Test
    void shouldNotReportTheOtherBrokerAsTheWhole() throws Exception
    {
        sendToEachQueue();
        final DefaultMQAdminExt tool = tool();
        final SubscriptionGroupConfig group = new SubscriptionGroupConfig();
        group.setGroupName("risk");
        tool.createAndUpdateSubscriptionGroupConfig(address("b0"), group);
        tool.createAndUpdateSubscriptionGroupConfig(address(SECOND), group);
        tool.resetOffsetByTimestamp(topic, "risk", 0, true);
        stopSecond();

        assertNamesSecond(() -> tool.examineTopicStats(topic));
        assertNamesSecond(() -> tool.examineConsumeStats("risk"));
        assertNamesSecond(tool::fetchAllTopicList);
        assertNamesSecond(() -> tool.resetOffsetByTimestamp(topic, "risk", -1, true));
        assertThrows(MQClientException.class, () -> tool.queryMessage(topic, "key", 32, 0, Long.MAX_VALUE));

        startSecond();
        assertEquals(queues.size(), tool.examineConsumeStats("risk").computeTotalDiff());
        Await.until(() -> findsAllOrFails(tool));
        stopSecond();
        assertNamesSecond(() -> DeleteTopicSubCommand.deleteTopic(tool, "DefaultCluster", topic));
    }

    /** Returns false if the search fails, as it may just after a start. It must never find only a part. */
    private boolean findsAllOrFails(final DefaultMQAdminExt tool) throws InterruptedException
    {
        try
        {
            assertEquals(queues.size(), tool.queryMessage(topic, "key", 32, 0, Long.MAX_VALUE).getMessageList().size());
            return true;
        }
        catch (final MQClientException ignore)
        {
            return false;
        }
    }

    @Test
    @Tag("long")
    void shouldConsumeTheOtherBrokerAndTheAwayOneAfterItsReturn() throws Exception
    {
        sendToEachQueue();
        final DefaultMQAdminExt tool = tool();
        for (final String address : List.of(address("b0"), address(SECOND)))
        {
            tool.setMessageRequestMode(address, topic, "pop", MessageRequestMode.POP, 0, 10_000);
        }
        stopSecond();
        fixture.restartGateway();

        push("push", (consumer) -> consumer.subscribe(topic, MessageSelector.bySql("KEYS = 'key' or 1 = 1")));
        push("pop", (consumer) -> consumer.setClientRebalance(false));
        push("broadcast", (consumer) -> consumer.setMessageModel(MessageModel.BROADCASTING));
        push("orderly", (consumer) -> consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            record("orderly", messages);
            return ConsumeOrderlyStatus.SUCCESS;
        }));
        final DefaultLitePullConsumer lite = fixture.configure(new DefaultLitePullConsumer("lite"));
        clients.add(lite::shutdown);
        lite.setHeartbeatBrokerInterval(1_000);
        lite.subscribe(topic, "*");
        lite.start();

        awaitReceived(lite, 5 * 2);
        startSecond();
        awaitReceived(lite, 5 * 4);
    }

    private DefaultMQAdminExt tool() throws MQClientException
    {
        final DefaultMQAdminExt tool = fixture.configure(new DefaultMQAdminExt(30_000));
        clients.add(tool::shutdown);
        tool.start();
        return tool;
    }
}
