package io.perigee.server.command;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.process.Await;
import io.perigee.server.NameServerProcess;
import io.perigee.server.Servers;
import io.perigee.server.terminal.ExitCode;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * A listener always fails on some messages, and the broker is killed while they are retried.
 */
@Tag("system")
@Timeout(120)
class RetrySystemTest
{
    private static final String TOPIC = "orders";
    private static final int COUNT = 100_010;
    private static final int FAILING = 10_001;
    private static final int BATCH = 100;
    private static final int RETRIES = 3;

    @TempDir
    private Path directory;
    private final NameServerProcess nameServer = Servers.nameServer();
    private final DefaultMQProducer producer = new DefaultMQProducer("producers");
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("desk");
    private final Map<String, Integer> calls = new ConcurrentHashMap<>();
    private final Set<String> topics = ConcurrentHashMap.newKeySet();
    private ChildCommand broker;

    @AfterEach
    void close()
    {
        consumer.shutdown();
        producer.shutdown();
        broker.close();
        nameServer.close();
    }

    @Test
    @Tag("long")
    void shouldKeepFailingMessagesAsDeadLettersAndConsumeTheOthersOnce() throws Exception
    {
        startBroker();
        producer.setNamesrvAddr(nameServer.address());
        producer.start();
        producer.createTopic("", TOPIC, 2, 0, null);
        consumer.setNamesrvAddr(nameServer.address());
        consumer.setMaxReconsumeTimes(RETRIES);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) -> consume(messages.get(0)));
        consumer.start();

        final Set<String> failing = new TreeSet<>();
        final List<Message> batch = new ArrayList<>();
        for (int i = 0; i < COUNT; i++)
        {
            final String body = (0 == i % FAILING ? "fails " : "works ") + i;
            batch.add(new Message(TOPIC, body.getBytes()));
            if (BATCH == batch.size() || COUNT - 1 == i)
            {
                producer.send(batch);
                batch.clear();
            }
            if (0 == i % FAILING)
            {
                failing.add(body);
            }
        }
        awaitCalls(failing, 2);
        broker.close();
        startBroker();
        awaitCalls(failing, 1 + RETRIES);

        final Set<String> dead = new TreeSet<>();
        while (!failing.equals(dead) || calls.size() < COUNT)
        {
            final Commands.Result read =
                Commands.run("sub", "%DLQ%desk", "--until", "end", "--raw", "--nameserver", nameServer.address());
            dead.addAll(ExitCode.OK == read.exitCode() ? read.lines() : List.of());
            Thread.sleep(50);
        }
        final String description = Commands.run("groups", "describe", "desk", "-n", nameServer.address()).out();
        assertTrue(description.matches("(?s).*WAITING RETRIES +DEAD LETTERS\\s+\\d+ +[1-9]\\d*\\s*"), description);
        final List<String> repeated = new ArrayList<>();
        calls.forEach((body, count) ->
        {
            if (count > 1 && !failing.contains(body))
            {
                repeated.add(body);
            }
        });
        assertEquals(List.of(), repeated);
        assertEquals(COUNT, calls.size());
        assertEquals(Set.of(TOPIC), topics);
    }

    private ConsumeConcurrentlyStatus consume(final MessageExt message)
    {
        final String body = new String(message.getBody());
        topics.add(message.getTopic());
        calls.merge(body, 1, Integer::sum);
        return body.startsWith("fails") ?
            ConsumeConcurrentlyStatus.RECONSUME_LATER : ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
    }

    private void awaitCalls(final Set<String> bodies, final int count)
    {
        Await.until(() -> bodies.stream().allMatch((body) -> calls.getOrDefault(body, 0) >= count));
    }

    private void startBroker()
    {
        broker = ChildCommand.broker(
            directory, List.of("perigee.broker.delay.levels=1s 1s 1s 1500ms"), nameServer.address(), "b1");
    }
}
