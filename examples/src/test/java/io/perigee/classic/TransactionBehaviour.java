package io.perigee.classic;

import io.perigee.client.exception.MQClientException;
import io.perigee.client.hook.EndTransactionContext;
import io.perigee.client.hook.EndTransactionHook;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.SendStatus;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.client.producer.TransactionSendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

import static io.perigee.client.producer.LocalTransactionState.COMMIT_MESSAGE;
import static io.perigee.client.producer.LocalTransactionState.ROLLBACK_MESSAGE;
import static io.perigee.client.producer.LocalTransactionState.UNKNOW;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Messages in transactions. */
interface TransactionBehaviour extends Behaviour
{
    @Test
    default void shouldDeliverTheMessagesOfCommittedTransactionsOnly() throws Exception
    {
        final Application app = app();
        final TransactionMQProducer producer = startTransactions(new Database());
        final List<String> committed = new ArrayList<>();
        for (int i = 0; i < 3 * app.queues.size(); i++)
        {
            final Message message = app.newMessage();
            final LocalTransactionState state = 0 == i % 3 ? ROLLBACK_MESSAGE : COMMIT_MESSAGE;
            final TransactionSendResult result = producer.sendMessageInTransaction(message, state);
            assertEquals(SendStatus.SEND_OK, result.getSendStatus());
            assertEquals(state, result.getLocalTransactionState());
            assertEquals(message.getTransactionId(), result.getTransactionId());
            assertTrue(app.queues.contains(result.getMessageQueue()));
            if (COMMIT_MESSAGE == state)
            {
                committed.add(Inbox.text(message));
            }
        }
        producer.shutdown();
        committed.addAll(app.sendToEachQueue(1));
        app.newConsumer("*").start();

        app.inbox.expect(committed);
    }

    @Test
    default void shouldCheckWithAnotherProducerOfTheGroupAfterARestart() throws Exception
    {
        final Application app = app();
        final Database database = new Database();
        final TransactionMQProducer first = startTransactions(database);
        final List<Message> messages = new ArrayList<>();
        for (int i = 0; i < app.queues.size(); i++)
        {
            final byte[] body = new byte[0 == i ? 300_000 : 10];
            new Random(i).nextBytes(body);
            messages.add(new Message(app.topic, "tag", "key-" + i, body));
            messages.get(i).putUserProperty(MessageConst.PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS, "2");
            assertEquals(UNKNOW, first.sendMessageInTransaction(messages.get(i), null).getLocalTransactionState());
        }
        first.shutdown();
        app.cluster.restartBroker();
        app.newConsumer("tag").start();
        database.isKnown = true;
        startTransactions(database);

        for (int i = 0; i < messages.size(); i++)
        {
            final MessageExt delivered = app.inbox.next();
            final Message sent = messages.get(Integer.parseInt(delivered.getKeys().substring("key-".length())));
            final MessageExt checked = database.checked.remove(sent.getTransactionId());
            assertEquals(sent.getTransactionId(), delivered.getMsgId());
            assertArrayEquals(sent.getBody(), delivered.getBody());
            assertArrayEquals(sent.getBody(), checked.getBody());
            assertEquals(app.topic + " tag", checked.getTopic() + " " + checked.getTags());
            assertTrue(Integer.parseInt(checked.getProperty(MessageConst.PROPERTY_TRANSACTION_CHECK_TIMES)) > 0);
        }
    }

    @Test
    default void shouldGiveAMessageANewTransactionIdForEachAttempt() throws Exception
    {
        final Application app = app();
        final TransactionMQProducer producer = startTransactions(new Database());
        final Message message = app.newMessage();
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_DELAY_TIME_LEVEL, "0");
        final String firstId = producer.sendMessageInTransaction(message, ROLLBACK_MESSAGE).getTransactionId();

        assertNotEquals(firstId, producer.sendMessageInTransaction(message, ROLLBACK_MESSAGE).getTransactionId());
        app.newConsumer("*").start();
        app.inbox.expect(List.of(app.send(message, app.firstQueue())));
    }

    @Test
    default void shouldGiveAForwardedMessageATransactionIdOfItsOwn() throws Exception
    {
        final Application app = app();
        final TransactionMQProducer producer = startTransactions(new Database());
        app.newConsumer("*").start();
        final String id = app.producer.send(app.newMessage()).getMsgId();

        assertNotEquals(id, producer.sendMessageInTransaction(app.inbox.next(), ROLLBACK_MESSAGE).getTransactionId());
    }

    @Test
    default void shouldRefuseInvalidTransactionsBeforeTheLocalOne() throws Exception
    {
        final Application app = app();
        final Database database = new Database();
        final TransactionMQProducer producer = app.newTransactionProducer();
        assertRefused("TransactionListener is null", producer, app.newMessage());
        producer.setTransactionListener(database);
        assertRefused("call start() first", producer, app.newMessage());
        producer.start();
        final Message delayed = app.newMessage();
        MessageAccessor.putProperty(delayed, MessageConst.PROPERTY_TIMER_DELAY_MS, "10");
        assertRefused("cannot be delayed", producer, delayed);
        final Message immune = app.newMessage();
        immune.putUserProperty(MessageConst.PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS, "soon");

        assertEquals(ResponseCode.MESSAGE_ILLEGAL, assertRefused("PG-2025", producer, immune).getResponseCode());
        assertEquals(0, database.executions);
    }

    @Test
    default void shouldNotSendAPlainMessageWhenAHookRemovesTheGroup() throws Exception
    {
        final TransactionMQProducer producer = startTransactions(new Database());
        producer.getDefaultMQProducerImpl().registerSendMessageHook(HookBehaviour.sendHook(
            (send) -> send.getMessage().getProperties().remove(MessageConst.PROPERTY_PRODUCER_GROUP), (send) -> {}));

        assertRefused("PG-2025", producer, app().newMessage());
    }

    @Test
    default void shouldRunEndHooksForLocalTransactionsAndChecks() throws Exception
    {
        final Application app = app();
        final Database database = new Database();
        database.isKnown = true;
        final TransactionMQProducer producer = startTransactions(database);
        final List<EndTransactionContext> ends = new CopyOnWriteArrayList<>();
        producer.registerEndTransactionHook(endHook((end) ->
        {
            throw new IllegalStateException("of the test");
        }));
        producer.getDefaultMQProducerImpl().registerEndTransactionHook(endHook(ends::add));
        final Message open = checkedSoon();

        final String first = producer.sendMessageInTransaction(app.newMessage(), ROLLBACK_MESSAGE).getMsgId();
        final String second = producer.sendMessageInTransaction(open, UNKNOW).getMsgId();
        app.newConsumer("*").start();

        app.inbox.expect(List.of(Inbox.text(open)));
        assertEquals(
            List.of(first + " ROLLBACK_MESSAGE false", second + " UNKNOW false", second + " COMMIT_MESSAGE true"),
            ends.stream().map((end) -> end.getMsgId() + " " + end.getTransactionState() + " " +
            end.isFromTransactionCheck()).distinct().toList());
        for (final EndTransactionContext end : ends)
        {
            assertEquals(List.of(app.group, app.topic, end.getMsgId()),
                List.of(end.getProducerGroup(), end.getMessage().getTopic(), end.getTransactionId()));
            assertNotNull(end.getBrokerAddr());
        }
        assertEquals(ends.get(1).getBrokerAddr(), ends.get(2).getBrokerAddr());
    }

    @Test
    @SuppressWarnings("deprecation")
    default void shouldAnswerChecksWithTheOlderListener() throws Exception
    {
        final Application app = app();
        final TransactionMQProducer both = startTransactions(new Database());
        both.setTransactionCheckListener((message) -> COMMIT_MESSAGE);
        app.newConsumer("*").start();
        final Message first = checkedSoon();
        both.sendMessageInTransaction(first, UNKNOW);
        app.inbox.expect(List.of(Inbox.text(first)));

        final Message second = checkedSoon();
        both.sendMessageInTransaction(second, UNKNOW);
        both.shutdown();
        final TransactionMQProducer onlyOlder = app.newTransactionProducer();
        onlyOlder.setTransactionCheckListener((message) -> COMMIT_MESSAGE);
        onlyOlder.start();
        app.inbox.expect(List.of(Inbox.text(second)));
    }

    private Message checkedSoon()
    {
        final Message message = app().newMessage();
        message.putUserProperty(MessageConst.PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS, "1");
        return message;
    }

    private static EndTransactionHook endHook(final Consumer<EndTransactionContext> action)
    {
        return new EndTransactionHook()
        {
            @Override
            public String hookName()
            {
                return "test";
            }

            @Override
            public void endTransaction(final EndTransactionContext context)
            {
                action.accept(context);
            }
        };
    }

    private TransactionMQProducer startTransactions(final Database database) throws MQClientException
    {
        final TransactionMQProducer producer = app().newTransactionProducer();
        producer.setTransactionListener(database);
        producer.start();

        return producer;
    }

    private static MQClientException assertRefused(
        final String text, final TransactionMQProducer producer, final Message message)
    {
        final MQClientException refusal =
            assertThrows(MQClientException.class, () -> producer.sendMessageInTransaction(message, COMMIT_MESSAGE));
        assertTrue(refusal.getMessage().contains(text), refusal.getMessage());

        return refusal;
    }

    /** Answers with the argument of the send. */
    final class Database implements TransactionListener
    {
        final Map<String, MessageExt> checked = new ConcurrentHashMap<>();
        volatile boolean isKnown;
        int executions;

        @Override
        public LocalTransactionState executeLocalTransaction(final Message msg, final Object arg)
        {
            executions++;
            return (LocalTransactionState)arg;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(final MessageExt msg)
        {
            checked.put(msg.getTransactionId(), msg);
            return isKnown ? COMMIT_MESSAGE : UNKNOW;
        }
    }
}
