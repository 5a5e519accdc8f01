package io.perigee.classic;

import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.protocol.ResponseCode;
import org.junit.jupiter.api.function.Executable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * The clients of one test, with a topic at all brokers and a producer. Clients wait longer than by default, because
 * the machine may be busy.
 */
final class Application implements AutoCloseable
{
    static final int QUEUES_OF_A_BROKER = 4;
    static final int TIMEOUT_MS = 20_000;

    final TestCluster cluster;
    final String topic;
    final String group;
    /** Those of the topic, in the order that selectors must see. */
    final List<MessageQueue> queues;
    /** Of the default listener of all consumers. */
    final Inbox inbox;
    final DefaultMQProducer producer;

    private final Deque<Runnable> shutdowns = new ArrayDeque<>();
    private int sentCount;

    Application(final TestCluster cluster, final String name)
    {
        this.cluster = cluster;
        inbox = new Inbox(cluster);
        topic = name + "-topic";
        group = name + "-group";
        queues = queues(topic, QUEUES_OF_A_BROKER);
        producer = as(Users.OWNER, newProducer());
    }

    /** Calls a shutdown on an interrupted thread, and checks that the thread is still interrupted. */
    static void interrupted(final Runnable shutdown)
    {
        Thread.currentThread().interrupt();
        try
        {
            shutdown.run();
        }
        finally
        {
            assertTrue(Thread.interrupted(), "the interrupt was swallowed");
        }
    }

    void start() throws MQClientException
    {
        producer.start();
        producer.createTopic("", topic, QUEUES_OF_A_BROKER, null);
    }

    List<MessageQueue> queues(final String ofTopic, final int countOfABroker)
    {
        return cluster.topology().brokerNames().stream().flatMap((broker) ->
            IntStream.range(0, countOfABroker).mapToObj((id) -> new MessageQueue(ofTopic, broker, id))).toList();
    }

    MessageQueue firstQueue()
    {
        return queues.get(0);
    }

    /** At another broker than the first queue, if there are several. */
    MessageQueue lastQueue()
    {
        return queues.get(queues.size() - 1);
    }

    /** Not started. It shares no routes with other producers. */
    DefaultMQProducer newProducer()
    {
        final DefaultMQProducer added = connect(Users.WRITER, new DefaultMQProducer("producers"));
        added.setInstanceName(group + "-" + shutdowns.size());
        added.setSendMsgTimeout(TIMEOUT_MS);
        shutdowns.push(added::shutdown);

        return added;
    }

    /** Not started, and without a listener. */
    TransactionMQProducer newTransactionProducer()
    {
        final TransactionMQProducer added = connect(Users.TRANSACTOR, new TransactionMQProducer(group));
        added.setSendMsgTimeout(TIMEOUT_MS);
        shutdowns.push(added::shutdown);
        return added;
    }

    /** Not started. It reads from the first offset into the inbox. */
    DefaultMQPushConsumer newConsumer(final String expression) throws MQClientException
    {
        final DefaultMQPushConsumer added = connect(Users.READER, new DefaultMQPushConsumer(group));
        added.subscribe(topic, expression);
        added.registerMessageListener(inbox);
        shutdowns.push(added::shutdown);

        return added;
    }

    /** Not started. It reads from the first offset. */
    DefaultLitePullConsumer newLitePullConsumer()
    {
        final DefaultLitePullConsumer added = connect(Users.READER, new DefaultLitePullConsumer(group));
        shutdowns.push(added::shutdown);

        return added;
    }

    /** Not started. */
    DefaultMQPullConsumer newPullConsumer()
    {
        final DefaultMQPullConsumer added = connect(Users.READER, new DefaultMQPullConsumer(group));
        shutdowns.push(added::shutdown);

        return added;
    }

    /** Make a client that is not started one of the {@link Users}, if the cluster is secured. */
    <T extends MQAdminMethods> T as(final String user, final T client)
    {
        client.setCredentials(cluster.credentials(user));
        return client;
    }

    /** With a body that no other message has. */
    Message newMessage()
    {
        return new Message(topic, String.format("m%05d", sentCount++).getBytes(StandardCharsets.UTF_8));
    }

    /** Returns the body. */
    String send(final Message message, final MessageQueue queue) throws Exception
    {
        assertEquals(queue, producer.send(message, queue).getMessageQueue());

        return Inbox.text(message);
    }

    /** Returns the bodies, which are sorted. */
    List<String> send(final MessageQueue queue, final int count) throws Exception
    {
        final List<String> bodies = new ArrayList<>();
        while (bodies.size() < count)
        {
            bodies.add(send(newMessage(), queue));
        }

        return bodies;
    }

    /** Returns the bodies, which are sorted. */
    List<String> sendToEachQueue(final int count) throws Exception
    {
        final List<String> bodies = new ArrayList<>();
        for (final MessageQueue queue : queues)
        {
            bodies.addAll(send(queue, count));
        }

        return bodies;
    }

    void sendUntilRefused(final DefaultMQProducer sender) throws Exception
    {
        final long deadlineMs = cluster.nowMs() + TIMEOUT_MS;
        while (cluster.nowMs() < deadlineMs)
        {
            sender.send(newMessage());
        }
    }

    /** Check that a call fails with NO_PERMISSION long before its timeout, and names code, cause and fix. */
    void expectRefusal(final ErrorCode code, final String cause, final Executable call)
    {
        final long startMs = cluster.nowMs();
        final Exception failure = assertThrows(Exception.class, call, cause);

        assertTrue(cluster.nowMs() - startMs < TIMEOUT_MS / 4, () -> "too late: " + failure);
        for (final String text : List.of(code.label(), cause, code.hint()))
        {
            assertTrue(failure.getMessage().contains(text), () -> text + " is not in " + failure);
        }
        assertEquals(ResponseCode.NO_PERMISSION, failure instanceof final MQBrokerException ofBroker ?
            ofBroker.getResponseCode() : ((MQClientException)failure).getResponseCode());
    }

    @Override
    public void close()
    {
        shutdowns.forEach(Runnable::run);
    }

    private <T extends MQAdminMethods> T connect(final String user, final T client)
    {
        client.setNamesrvAddr(cluster.nameServers());
        client.setMqClientApiTimeout(TIMEOUT_MS);

        return as(user, client);
    }
}
