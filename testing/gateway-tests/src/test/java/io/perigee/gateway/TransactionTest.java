package io.perigee.gateway;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.process.Await;
import io.perigee.protocol.HalfSend;
import org.apache.rocketmq.client.producer.LocalTransactionState;
import org.apache.rocketmq.client.producer.TransactionListener;
import org.apache.rocketmq.client.producer.TransactionMQProducer;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageExt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

@Tag("system")
@Timeout(60)
class TransactionTest implements TransactionListener
{
    private final List<MessageExt> checked = new CopyOnWriteArrayList<>();

    @Test
    void shouldDeliverOnlyCommittedMessagesOfNewTopic() throws Exception
    {
        try (GatewayFixture fixture =
            new GatewayFixture((server) -> server.set(BrokerContext.AUTO_CREATE_QUEUES, 1), (gateway) -> {}))
        {
            final TransactionMQProducer producer = fixture.configure(new TransactionMQProducer("payments"));
            producer.setTransactionListener(this);
            producer.setSendMsgTimeout(30_000);
            producer.start();
            try
            {
                for (final String state : List.of("ROLLBACK_MESSAGE", "COMMIT_MESSAGE", "UNKNOW"))
                {
                    final Message message = new Message("orders", state, new byte[10_000]);
                    message.putUserProperty("CHECK_IMMUNITY_TIME_IN_SECONDS", "UNKNOW".equals(state) ? "1" : "60");
                    producer.sendMessageInTransaction(message, null);
                }

                assertEquals(List.of("COMMIT_MESSAGE", "UNKNOW"),
                    fixture.readNatively("orders", 2).stream().map((message) -> message.getTags()).toList());
                assertEquals("orders", checked.get(0).getTopic());
                assertEquals("DefaultCluster", checked.get(0).getProperty("CLUSTER"));
                assertArrayEquals(new byte[10_000], checked.get(0).getBody());
                assertEquals(List.of(), fixture.admin((admin) -> admin.listTransactions("", 10)));
            }
            finally
            {
                producer.shutdown();
            }
        }
    }

    @Test
    void shouldCommitAtThePortOfTheNameServerRightAfterRestart() throws Exception
    {
        try (GatewayFixture fixture = new GatewayFixture((server) -> {}, (gateway) -> {}))
        {
            final String topic = fixture.newTopic(1);
            final Message half = new Message(topic, "half", new byte[1]);
            half.getProperties().putAll(Map.of("TRAN_MSG", "true", "PGROUP", topic));
            final Command end = Command.request(RequestCode.END_TRANSACTION).with("producerGroup", topic)
                .with("tranStateTableOffset", fixture.producer().send(half).getQueueOffset())
                .with("commitOrRollback", 8).with("fromTransactionCheck", true).with("bname", fixture.brokerName());

            final long startNs = System.nanoTime();
            fixture.restartGateway();
            try (RawClient raw = fixture.rawNameServer())
            {
                Await.until(() ->
                {
                    final boolean isAccepted = ResultCode.SUCCESS == raw.call(end).code();
                    assertTrue(isAccepted || System.nanoTime() - startNs >= Duration.ofSeconds(1).toNanos(),
                        "refused without waiting for the broker");
                    return isAccepted;
                });
                assertEquals(ResultCode.REQUEST_CODE_NOT_SUPPORTED, raw.call(end.with("bname", "other")).code());
            }

            assertEquals("half", fixture.pull(topic, 0).getTags());
        }
    }

    @Test
    @Tag("long")
    void shouldCheckTransactionThatBeganElsewhere()
    {
        final GatewayFixture fixture = GatewayFixture.shared();
        final String topic = fixture.newTopic(1);
        try (Publisher publisher = fixture.client().addIdempotentPublisher(topic, "", 0);
            RawClient raw = fixture.rawBroker())
        {
            publisher.awaitConnected(Duration.ofSeconds(30));
            publisher.offer(new OutgoingMessage().isHalf(true)
                .property(HalfSend.GROUP, topic).property(HalfSend.IMMUNITY, "1"));
            raw.call(Command.request(RequestCode.HEART_BEAT)
                .json(Map.of("clientID", "heir", "producerDataSet", List.of(Map.of("groupName", topic)))));

            final Command end = Command.request(RequestCode.END_TRANSACTION)
                .with("tranStateTableOffset", raw.nextRequest().text("tranStateTableOffset"));
            assertEquals(ResultCode.SYSTEM_ERROR,
                raw.call(end.with("producerGroup", "other").with("commitOrRollback", 12)).code());
            assertEquals(0, fixture.admin((admin) -> admin.listTransactions(topic, 1)).get(0).checkCount());
            raw.call(end.with("producerGroup", topic).with("commitOrRollback", 0).with("fromTransactionCheck", true));
            Await.until(() -> 1 == fixture.admin((admin) -> admin.listTransactions(topic, 1)).get(0).checkCount());
            raw.call(end.with("producerGroup", topic).with("commitOrRollback", 8));

            assertEquals(topic, fixture.readNatively(topic, 1).get(0).getProperty(HalfSend.GROUP));
        }
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
    {
        return LocalTransactionState.valueOf(message.getTags());
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt message)
    {
        checked.add(message);
        return LocalTransactionState.COMMIT_MESSAGE;
    }
}
