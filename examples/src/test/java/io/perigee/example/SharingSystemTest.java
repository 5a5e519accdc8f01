package io.perigee.example;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.process.Await;
import io.perigee.transport.aeron.AeronClientContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Many producers and consumers in one process, against a real server.
 */
@Tag("system")
@Timeout(60)
class SharingSystemTest
{
    private static final String TOPIC = "TopicTest";
    private static final int PAIRS = 6;
    /** Both directions of two trunks and of the first producer's link; over UDP each has a log at both ends. */
    private static final int LOGS = 2 * 3;

    @TempDir
    private Path directory;
    private final List<Runnable> shutdowns = new ArrayList<>();
    private final ExecutorService callers = Executors.newFixedThreadPool(8);
    private ServerFixture server;

    @AfterEach
    void after()
    {
        callers.shutdownNow();
        shutdowns.forEach(Runnable::run);
        server.close();
        System.clearProperty(AeronClientContext.CHANNEL.name());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ipc", "udp"})
    void shouldShareStreamsAndReleaseThemOnAnInterruptedThread(final String channel) throws Exception
    {
        System.setProperty(AeronClientContext.CHANNEL.name(), channel);
        server = new ServerFixture(directory, 0);
        final Set<String> before = mappedLogs();
        final DefaultMQProducer first = producer(0);
        first.createTopic("", TOPIC, 1, null);
        final MessageQueue queue = first.fetchPublishMessageQueues(TOPIC).get(0);
        final CountDownLatch consumed = new CountDownLatch(PAIRS * PAIRS);
        for (int i = 1; i <= PAIRS; i++)
        {
            consumer(i, consumed);
            producer(i).send(new Message(TOPIC, new byte[100_000]));
        }
        consumed.await();

        final Callable<Long> maxOffset = () -> first.maxOffset(queue);
        for (final Future<Long> answer : callers.invokeAll(Collections.nCopies(100, maxOffset)))
        {
            assertEquals(PAIRS, answer.get());
        }
        final String id = first.send(new Message(TOPIC, new byte[1])).getOffsetMsgId();
        for (int i = 0; i < 20; i++)
        {
            assertEquals(PAIRS, first.viewMessage(id).getQueueOffset());
        }
        final Set<String> added = mappedLogs();
        added.removeAll(before);
        // A trunk is replaced if a busy machine keeps the broker from answering.
        assertTrue(!added.isEmpty() && added.size() <= ("udp".equals(channel) ? 4 : 2) * LOGS, added::toString);

        Thread.currentThread().interrupt();
        shutdowns.forEach(Runnable::run);
        assertTrue(Thread.interrupted());
        assertEquals(List.of(), Thread.getAllStackTraces().keySet().stream()
            .map(Thread::getName).filter((name) -> name.startsWith("perigee-io")).toList());
    }

    @ParameterizedTest
    @ValueSource(strings = {"ipc", "udp"})
    void shouldKeepNothingOfTheApplicationThatStartedTheFirstClients(final String channel) throws Exception
    {
        System.setProperty(AeronClientContext.CHANNEL.name(), channel);
        server = new ServerFixture(directory, 0);
        final Reference<ClassLoader> loader = runApplication(() ->
        {
            final CountDownLatch consumed = new CountDownLatch(1);
            final DefaultMQProducer producer = producer(0);
            producer.createTopic("", TOPIC, 1, null);
            consumer(0, consumed);
            producer.send(new Message(TOPIC, new byte[1]));
            consumed.await();
            return null;
        });
        final int applicationClientCount = shutdowns.size();
        final DefaultMQProducer staying = producer(0);
        shutdowns.subList(0, applicationClientCount).forEach(Runnable::run);
        shutdowns.subList(0, applicationClientCount).clear();

        Await.until(() ->
        {
            System.gc();
            return loader.refersTo(null);
        });
        assertEquals(1, staying.send(new Message(TOPIC, new byte[1])).getQueueOffset());
    }

    private static Reference<ClassLoader> runApplication(final Callable<Void> start) throws Exception
    {
        final FutureTask<Void> task = new FutureTask<>(start);
        final Thread thread = new Thread(task);
        thread.setContextClassLoader(new ClassLoader() {});
        final Reference<ClassLoader> loader = new WeakReference<>(thread.getContextClassLoader());
        thread.start();
        task.get();
        return loader;
    }

    private DefaultMQProducer producer(final int number) throws MQClientException
    {
        final DefaultMQProducer producer = new DefaultMQProducer("producer-" + number);
        shutdowns.add(producer::shutdown);
        producer.setNamesrvAddr(server.nameServer());
        producer.setInstanceName("producer-" + number);
        producer.setMaxMessageSize(200_000 + number);
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.setSendMsgTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.start();
        return producer;
    }

    private void consumer(final int number, final CountDownLatch consumed) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("group-" + number);
        shutdowns.add(consumer::shutdown);
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            consumed.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
    }

    private static Set<String> mappedLogs() throws IOException
    {
        try (Stream<String> lines = Files.lines(Path.of("/proc/self/maps")))
        {
            return lines.filter((line) -> line.endsWith(".logbuffer"))
                .map((line) -> line.substring(line.indexOf('/'))).collect(Collectors.toSet());
        }
    }
}
