package io.perigee.server.command;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import static io.perigee.server.PerigeeServerContext.PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Members of a group in processes of their own share the queues of a topic.
 */
@Tag("system")
@Timeout(120)
class GroupSystemTest
{
    private static final String TOPIC = "orders";
    private static final int QUEUES = 4;
    /** The session timeout of clients, and some time for a busy machine. */
    private static final long MAX_PAUSE_MS = 8_000;

    @TempDir
    private Path directory;
    private final DefaultMQProducer producer = new DefaultMQProducer("producers");
    private final List<ChildCommand> members = new ArrayList<>();
    private final List<String> sent = new ArrayList<>();
    private PerigeeServer server;

    @AfterEach
    void close()
    {
        members.forEach(ChildCommand::close);
        producer.shutdown();
        if (null != server)
        {
            server.close();
        }
    }

    @Test
    @Tag("long")
    void shouldTakeOverTheQueuesOfAKilledMember() throws Exception
    {
        launch();

        final ChildCommand first = member("first");
        sendUntilReadBy(first, QUEUES);
        final ChildCommand second = member("second");
        sendUntilReadBy(second, QUEUES / 2);
        sendUntilReadBy(first, QUEUES / 2);
        final List<String> description =
            Commands.run("groups", "describe", "desk", "--nameserver", server.nameServer()).lines();
        assertTrue(description.get(1).matches("client-\\d+ +2 +\\d+ .*"), description.toString());
        assertTrue(description.get(3).matches("2 members +4 +\\d+ .*"), description.toString());
        assertTrue(description.get(6).matches("orders +0 +\\d+ +\\d+ +\\d+ .* client-\\d+"), description.toString());
        assertTrue(description.get(description.size() - 1).matches(".* client-\\d+ joined"), description.toString());
        final String list = Commands.run("groups", "--nameserver", server.nameServer()).lines().get(1);
        assertTrue(list.matches(" *desk +2 +4 +\\d+"), list);

        first.kill();
        final long killedNs = System.nanoTime();
        sendUntilReadBy(second, QUEUES);
        final long pauseMs = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNs);
        assertTrue(pauseMs < MAX_PAUSE_MS, pauseMs + " ms");

        final Set<String> read = new HashSet<>();
        while (read.size() < sent.size())
        {
            members.forEach((member) -> read.addAll(member.lines()));
            Thread.sleep(10);
        }
        assertEquals(new HashSet<>(sent), read);
    }

    @Test
    void shouldDivideTheQueuesOfAllBrokers() throws Exception
    {
        final PerigeeServerContext settings = new PerigeeServerContext().set(PORT, 0);
        try (NameServerProcess nameServer = NameServerProcess.launch(settings, Writer.nullWriter());
            ChildCommand b0 = broker("b0", nameServer.address());
            ChildCommand b1 = broker("b1", nameServer.address()))
        {
            assertTrue(b0.isAlive() && b1.isAlive());
            producer.setNamesrvAddr(nameServer.address());
            producer.start();
            producer.createTopic("", TOPIC, 1, 0, null);
            final Map<String, Set<String>> brokersByMember = new ConcurrentHashMap<>();
            final DefaultMQPushConsumer first = consumer("first", nameServer.address(), brokersByMember);
            final DefaultMQPushConsumer second = consumer("second", nameServer.address(), brokersByMember);
            try
            {
                final Set<Set<String>> divided = Set.of(Set.of("b0"), Set.of("b1"));
                while (!divided.equals(Set.copyOf(brokersByMember.values())))
                {
                    brokersByMember.clear();
                    for (int i = 0; i < 10; i++)
                    {
                        producer.send(new Message(TOPIC, new byte[1]));
                    }
                    Thread.sleep(100);
                }
            }
            finally
            {
                first.shutdown();
                second.shutdown();
            }
        }
    }

    @Test
    void shouldConsumeWhatIsSentWhileAMemberWaitsToJoin() throws Exception
    {
        launch();
        producer.createTopic("", "refunds", 1, 0, null);
        producer.send(new Message("refunds", "before".getBytes()));
        final BlockingQueue<String> bodies = new LinkedBlockingQueue<>();
        final MessageListenerOrderly listener = (messages, context) ->
        {
            bodies.add(new String(messages.get(0).getBody()));
            return ConsumeOrderlyStatus.SUCCESS;
        };
        final DefaultMQPushConsumer old = consumer("old", server.nameServer(), new ConcurrentHashMap<>());
        final DefaultMQPushConsumer updated = newConsumer(server.nameServer());
        updated.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        updated.registerMessageListener(listener);
        updated.start();
        try
        {
            updated.subscribe("refunds", "*");
            producer.send(new Message("refunds", "after".getBytes()));
            old.shutdown();

            assertEquals("after", bodies.poll(30, TimeUnit.SECONDS));
        }
        finally
        {
            old.shutdown();
            updated.shutdown();
        }
    }

    @Test
    void shouldRetryAForwardedMessageWithItsNewTopic() throws Exception
    {
        launch();
        final BlockingQueue<String> topics = new LinkedBlockingQueue<>();
        final DefaultMQPushConsumer consumer = newConsumer(server.nameServer());
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            topics.add(messages.get(0).getTopic());
            context.setDelayLevelWhenNextConsume(1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        try
        {
            final Message forwarded = new Message(TOPIC, new byte[1]);
            MessageAccessor.putProperty(forwarded, MessageConst.PROPERTY_RETRY_TOPIC, "earlier");
            producer.send(forwarded);

            assertEquals(List.of(TOPIC, TOPIC, TOPIC), List.of(topics.take(), topics.take(), topics.take()));
        }
        finally
        {
            consumer.shutdown();
        }
    }

    private void launch() throws Exception
    {
        server = Servers.launch(Servers.context(directory.resolve("data")).topic(TOPIC, QUEUES));
        producer.setNamesrvAddr(server.nameServer());
        producer.start();
    }

    private static DefaultMQPushConsumer newConsumer(final String nameServer) throws Exception
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("desk");
        consumer.setNamesrvAddr(nameServer);
        consumer.subscribe(TOPIC, "*");
        return consumer;
    }

    private static DefaultMQPushConsumer consumer(
        final String name, final String nameServer, final Map<String, Set<String>> brokersByMember) throws Exception
    {
        final DefaultMQPushConsumer consumer = newConsumer(nameServer);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            brokersByMember.computeIfAbsent(name, (key) -> ConcurrentHashMap.newKeySet())
                .add(context.getMessageQueue().getBrokerName());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        return consumer;
    }

    private ChildCommand broker(final String name, final String nameServer) throws Exception
    {
        return ChildCommand.broker(Files.createDirectory(directory.resolve(name)), List.of(), nameServer, name);
    }

    private ChildCommand member(final String name) throws Exception
    {
        final ChildCommand member = ChildCommand.start(Files.createDirectory(directory.resolve(name)), List.of(),
            "sub", TOPIC, "--group", "desk", "--raw", "--nameserver", server.nameServer());
        members.add(member);
        return member;
    }

    /** Send to all queues, until a member has read new messages of so many of them. */
    private void sendUntilReadBy(final ChildCommand member, final int queueCount) throws Exception
    {
        final int begin = sent.size();
        final List<MessageQueue> queues = producer.fetchPublishMessageQueues(TOPIC);
        final Set<Integer> queueIds = new HashSet<>();
        while (queueIds.size() < queueCount)
        {
            assertTrue(member.isAlive(), member::errors);
            for (final MessageQueue queue : queues)
            {
                final String body = sent.size() + " in " + queue.getQueueId();
                producer.send(new Message(TOPIC, body.getBytes()), queue);
                sent.add(body);
            }
            Thread.sleep(20);
            for (final String line : member.lines())
            {
                final int space = line.indexOf(' ');
                if (Integer.parseInt(line.substring(0, space)) >= begin)
                {
                    queueIds.add(Integer.parseInt(line.substring(line.length() - 1)));
                }
            }
        }
    }
}
