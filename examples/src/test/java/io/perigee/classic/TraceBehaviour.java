package io.perigee.classic;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

/**
 * The message trace, read as RocketMQ's tools do it.
 */
interface TraceBehaviour extends Behaviour
{
    @Test
    default void shouldTraceAMessageFromItsSendToItsListener() throws Exception
    {
        final Application app = app();
        final DefaultMQProducer producer = tracedProducer(null);
        final DefaultMQPushConsumer consumer = app.newConsumer("*");
        consumer.setEnableTrace(true);
        consumer.start();
        final String key = app.topic + "-key";
        final SendResult result = producer.send(new Message(app.topic, "a\1b", key, new byte[7]));
        app.inbox.next();
        final String id = result.getMsgId();

        final List<List<String>> records = awaitRecords("RMQ_SYS_TRACE_TOPIC", id, 3);
        final List<String> sent = records.get(0);
        final List<String> after = records.get(1);
        final List<String> before = records.get(2);
        assertEquals(List.of("Pub", sent.get(1), "DefaultRegion", "producers", app.topic, id, "a b", key, sent.get(8),
            "7", sent.get(10), "0", result.getOffsetMsgId(), "true"), sent);
        assertEquals(List.of("SubBefore", before.get(1), "DefaultRegion", app.group, before.get(4), id, "0", key),
            before);
        assertEquals(List.of("SubAfter", before.get(4), id, after.get(3), "true", key, "0", after.get(7), app.group),
            after);
        assertEquals(app.cluster.nowMs(), Long.parseLong(sent.get(1)), Application.TIMEOUT_MS);
        assertEquals(records, awaitRecords("RMQ_SYS_TRACE_TOPIC", key, 3));
    }

    @Test
    default void shouldPublishTheTraceOfEveryMessageBeforeAShutdownEnds() throws Exception
    {
        final Application app = app();
        final String traceTopic = app.topic + "-trace";
        app.producer.createTopic("", traceTopic, 1, null);
        final DefaultMQProducer producer = tracedProducer(traceTopic);
        final List<Message> messages = Stream.generate(app::newMessage).limit(300).toList();
        producer.send(messages.subList(0, 2));
        for (final Message message : messages.subList(2, messages.size()))
        {
            producer.send(message, (SendCallback)null);
        }
        producer.shutdown();

        // More ids than the key index takes of one message.
        for (int i = 1; i < messages.size(); i += 149)
        {
            final String id = MessageClientIDSetter.getUniqID(messages.get(i));
            assertEquals("true", awaitRecords(traceTopic, id, 1).get(0).get(13));
        }
    }

    @Test
    default void shouldTraceAcrossTheRestartOfABroker() throws Exception
    {
        final Application app = app();
        final String traceTopic = app.topic + "-trace";
        final DefaultMQProducer producer = tracedProducer(traceTopic);
        awaitRecords(traceTopic, producer.send(app.newMessage()).getMsgId(), 1);

        app.cluster.restartBroker();

        final String id = producer.send(app.newMessage()).getMsgId();
        assertEquals(id, awaitRecords(traceTopic, id, 1).get(0).get(5));
    }

    @Test
    default void shouldTraceTheEndOfATransaction() throws Exception
    {
        final Application app = app();
        final String traceTopic = app.topic + "-trace";
        final TransactionMQProducer producer = new TransactionMQProducer(app.group, null, true, traceTopic);
        producer.setNamesrvAddr(app.cluster.nameServers());
        app.as(Users.OWNER, producer);
        producer.setSendMsgTimeout(Application.TIMEOUT_MS);
        producer.setTransactionListener(new TransactionBehaviour.Database());
        producer.start();
        try
        {
            final String id = producer.sendMessageInTransaction(
                new Message(app.topic, "tag", "key", new byte[7]), LocalTransactionState.ROLLBACK_MESSAGE).getMsgId();

            final List<List<String>> records = awaitRecords(traceTopic, id, 2);
            final List<String> end = records.get(0);
            assertEquals(List.of("EndTransaction", end.get(1), "DefaultRegion", app.group, app.topic, id, "tag", "key",
                records.get(1).get(8), "2", id, "ROLLBACK_MESSAGE", "false"), end);
        }
        finally
        {
            producer.shutdown();
        }
    }

    @Test
    default void shouldRefuseATraceTopicThatIsNotValid()
    {
        assertThrows(MQClientException.class, () -> tracedProducer("no topic"));
    }

    private DefaultMQProducer tracedProducer(final String traceTopic) throws MQClientException
    {
        final DefaultMQProducer producer = app().newProducer();
        if (null != traceTopic)
        {
            app().as(Users.OWNER, producer); // It may have to create that topic.
        }
        producer.setEnableTrace(true);
        producer.setTraceTopic(traceTopic);
        producer.start();
        return producer;
    }

    /** The fields of the records that have a key, sorted by their kind. */
    private List<List<String>> awaitRecords(final String traceTopic, final String key, final int count)
    {
        final List<List<String>> records = new ArrayList<>();
        app().cluster.await("the trace of " + key + " is found", () ->
        {
            records.clear();
            app().producer.queryMessage(traceTopic, key, 64, 0, Long.MAX_VALUE).getMessageList().stream()
                .flatMap((message) -> Stream.of(Inbox.text(message).split("\2"))).sorted()
                .map((record) -> List.of(record.split("\1"))).filter((fields) -> fields.contains(key))
                .forEach(records::add);
            return records.size() >= count;
        });
        assertEquals(count, records.size());
        return records;
    }
}
