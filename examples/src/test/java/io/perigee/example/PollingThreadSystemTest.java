package io.perigee.example;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListener;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;

import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * Callbacks and listeners on the polling thread that block, send, throw and shut down.
 */
@Tag("system")
@Timeout(value = 30, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class PollingThreadSystemTest
{
    private static ServerFixture server;

    private final DefaultMQProducer producer = new DefaultMQProducer("producer");
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer();
    private final BlockingQueue<Object> outcomes = new LinkedBlockingQueue<>();
    private final CompletableFuture<Object> gate = new CompletableFuture<>();
    /** For the next callback or listener that runs on the polling thread. */
    private final AtomicReference<Callable<?>> action = new AtomicReference<>();
    private String name;
    private MessageQueue queue;

    @BeforeAll
    static void launch(@TempDir final Path directory) throws Exception
    {
        server = new ServerFixture(directory, 0);
    }

    @AfterAll
    static void close()
    {
        server.close();
    }

    @BeforeEach
    void before(final TestInfo test) throws Exception
    {
        name = test.getTestMethod().orElseThrow().getName();
        producer.setNamesrvAddr(server.nameServer());
        producer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.setSendMsgTimeout((int)ServerFixture.TIMEOUT.toMillis());
        producer.setClientCallbackExecutorThreads(2);
        producer.setCallbackOnPollingThread(true);
        producer.start();
        producer.createTopic("", name, 1, null);
        queue = producer.fetchPublishMessageQueues(name).get(0);
    }

    @AfterEach
    void after()
    {
        gate.complete("");
        consumer.shutdown();
        producer.shutdown();
    }

    @Test
    void shouldLetCallbacksBlockSendAndShutDown() throws Exception
    {
        final SendCallback callback = new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult result)
            {
                act(result.getQueueOffset());
            }

            @Override
            public void onException(final Throwable failure)
            {
                outcomes.add(failure);
            }
        };
        final Runnable send = () -> call(() ->
        {
            producer.send(message(), callback);
            return null;
        });

        final long last = untilActed(send, () -> outcomes.add(producer.send(message()).getQueueOffset()));
        assertEquals(last + 1, outcomes.take());
        untilActed(send, gate::join);
        send.run();
        outcomes.take();
        gate.complete("");
        untilActed(send, () ->
        {
            producer.shutdown();
            return outcomes.add("shut down");
        });
        assertEquals("shut down", outcomes.take());
    }

    @Test
    void shouldLetConcurrentListenersBlockSendAndShutDown() throws Exception
    {
        start((MessageListenerConcurrently)(messages, context) ->
        {
            act(messages.get(0).getQueueOffset());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });

        final long blocked = untilActed(this::send, gate::join);
        send();
        assertEquals(blocked + 1, outcomes.take());
        final long sending = untilActed(this::send, () -> producer.send(message()));
        assertEquals(sending + 1, outcomes.take());
        gate.complete("");
        final long last = untilActed(this::send, () ->
        {
            consumer.shutdown();
            return outcomes.add("shut down");
        });
        assertEquals("shut down", outcomes.take());
        assertEquals(last, committed());
    }

    @Test
    void shouldKeepTheOrderAfterAListenerThrows() throws Exception
    {
        consumer.setSuspendCurrentQueueTimeMillis(10);
        start((MessageListenerOrderly)(messages, context) ->
        {
            act(messages.get(0).getQueueOffset());
            return ConsumeOrderlyStatus.SUCCESS;
        });

        final long failed = untilActed(this::send, () ->
        {
            send();
            send();
            throw new IllegalStateException("of the application");
        });
        final List<Object> offsets = new ArrayList<>();
        while (offsets.size() < 3)
        {
            offsets.add(outcomes.take());
        }
        consumer.shutdown();

        assertEquals(List.of(failed, failed + 1, failed + 2), offsets);
        assertEquals(failed + 3, committed());
    }

    /** Send messages one by one, until the action has begun. Returns the offset of the last one. */
    private long untilActed(final Runnable send, final Callable<?> next) throws InterruptedException
    {
        action.set(next);
        long offset;
        do
        {
            send.run();
            offset = (Long)outcomes.take();
        }
        while (null != action.get());
        return offset;
    }

    private void act(final long offset)
    {
        final boolean isPolling =
            Arrays.stream(new Throwable().getStackTrace()).anyMatch((frame) -> "serve".equals(frame.getMethodName()));
        final Callable<?> next = isPolling ? action.getAndSet(null) : null;
        outcomes.add(offset);
        if (null != next)
        {
            call(next);
        }
    }

    private void start(final MessageListener listener) throws Exception
    {
        consumer.setConsumerGroup(name);
        consumer.setNamesrvAddr(server.nameServer());
        consumer.setMqClientApiTimeout((int)ServerFixture.TIMEOUT.toMillis());
        consumer.setListenerOnPollingThread(true);
        consumer.setMessageListener(listener);
        consumer.subscribe(name, "*");
        consumer.start();
    }

    private long committed() throws Exception
    {
        final DefaultLitePullConsumer reader = new DefaultLitePullConsumer(name);
        reader.setNamesrvAddr(server.nameServer());
        reader.start();
        try
        {
            return reader.committed(queue);
        }
        finally
        {
            reader.shutdown();
        }
    }

    private void send()
    {
        call(() -> producer.send(message()));
    }

    private Message message()
    {
        return new Message(name, new byte[1]);
    }

    private static void call(final Callable<?> task)
    {
        try
        {
            task.call();
        }
        catch (final Exception ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
