package io.perigee.broker.samples;

import io.perigee.client.Admin;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import org.agrona.concurrent.UnsafeBuffer;

import java.lang.reflect.Method;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;

/**
 * The client of the script {@code write}, which compiles it with the jars of a released version. Arguments: the
 * NameServer, then the steps.
 */
public final class SampleClient
{
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int TWO_HOURS_LEVEL = 18;

    private final String nameServer;
    private final PerigeeClient client;
    private final Admin admin;
    private final DefaultMQProducer producer = new DefaultMQProducer("samples");
    /** Whether messages that are sent together have one user flag, so that they can be packed. */
    private boolean sharesFlags;

    private SampleClient(final String nameServer) throws Exception
    {
        this.nameServer = nameServer;
        // The class of the context differs between the versions.
        final Method connect = Arrays.stream(PerigeeClient.class.getMethods())
            .filter((method) -> "connect".equals(method.getName()) && 1 == method.getParameterCount())
            .findFirst().orElseThrow();
        final Object context = connect.getParameterTypes()[0].getConstructor().newInstance();
        context.getClass().getMethod("nameServers", String.class).invoke(context, nameServer);
        client = (PerigeeClient)connect.invoke(null, context);
        admin = client.admin().timeout(TIMEOUT);
        producer.setNamesrvAddr(nameServer);
        producer.start();
    }

    public static void main(final String[] args) throws Exception
    {
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) ->
        {
            failure.printStackTrace();
            System.exit(1);
        });
        final SampleClient sample = new SampleClient(args[0]);
        for (final String step : List.of(args).subList(1, args.length))
        {
            switch (step.split("=")[0])
            {
                case "begin" -> sample.begin();
                case "fill" -> sample.fill();
                case "finish" -> sample.finish();
                case "retry" -> sample.retry();
                case "broadcast" -> sample.broadcast(step.split("=")[1]);
                case "delay" -> sample.delay();
                case "runs" -> sample.runs();
                case "share-flags" -> sample.sharesFlags = true;
                case "long-run" -> sample.sendTogether(
                    IntStream.range(1_000, 1_400).mapToObj((i) -> order("orders", i, i % 9)).toList(), 1);
                case "retry-run" -> sample.retryRun();
                case "list" -> Listing.of(sample.client, () -> LockSupport.parkNanos(1_000_000))
                    .forEach(System.out::println);
                default -> throw new IllegalArgumentException(step);
            }
        }
        sample.producer.shutdown();
        sample.client.close();
    }

    /** Retention later deletes all records of the topics "early" and "idle", and of the group "archive". */
    private void begin() throws Exception
    {
        admin.createTopic("early", 2);
        admin.createTopic("idle", 1);
        admin.createTopic("orders", 3);
        for (int i = 0; i < 7; i++)
        {
            send(order("early", i, 0), i % 2);
        }
        consume("archive", "early", 0, 3);
        for (int i = 0; i < 60; i++)
        {
            send(order("orders", i, 0 == i % 4 ? 9_000 + i : 0), i % 3);
        }
        sendOddOnes("orders");
        consume("billing", "orders", 1, 11);
    }

    private void fill() throws Exception
    {
        for (int i = 100; i < 190; i++)
        {
            send(order("orders", i, 0 == i % 3 ? 17_000 + i : 0), i % 2);
        }
    }

    /** Follows the last checkpoint of a broker that is killed. */
    private void finish() throws Exception
    {
        admin.createTopic("fills", 2);
        for (int i = 200; i < 220; i++)
        {
            send(order(0 == i % 3 ? "orders" : "fills", i, 0), i % 2);
        }
        sendOddOnes("fills");
        consume("late", "fills", 1, 4);
        consume("billing", "orders", 0, 2);
    }

    /** Sends that wait together: idempotent ones with keys and tags for several queues, then plain ones. */
    private void runs() throws Exception
    {
        admin.createTopic("early", 2);
        admin.createTopic("orders", 3);
        for (int i = 0; i < 4; i++)
        {
            send(order("early", i, 0), 0);
        }
        sendTogether(IntStream.range(0, 150).mapToObj((i) -> order("orders", i, 0)).toList(), 3);
        try (Publisher publisher = client.addPublisher("orders", 1))
        {
            publisher.awaitConnected(TIMEOUT);
            for (int i = 0; i < 250; i++)
            {
                final UnsafeBuffer body = new UnsafeBuffer(("tick " + i).getBytes(StandardCharsets.UTF_8));
                while (publisher.offer(body, 0, body.capacity()) < 0)
                {
                    publisher.poll();
                }
            }
            publisher.awaitAnswers(TIMEOUT);
        }
        consume("billing", "orders", 1, 11);
    }

    /** One message is due at once, and of two that wait two hours the last is recalled. Older clients lack the API. */
    private void delay() throws Exception
    {
        admin.createTopic("later", 1);
        Object result = null;
        for (final String body : List.of("due", "waiting", "recalled"))
        {
            final Message message = new Message("later", body.getBytes(StandardCharsets.UTF_8));
            message.getProperties().put("TIMER_DELAY_SEC", "due".equals(body) ? "0" : "7200");
            result = producer.send(message);
        }
        producer.getClass().getMethod("recallMessage", String.class, String.class)
            .invoke(producer, "later", result.getClass().getMethod("getRecallHandle").invoke(result));
    }

    private void retryRun() throws Exception
    {
        admin.createTopic("checks", 1);
        send(order("orders", 200, 0), 0);
        sendTogether(IntStream.range(270, 330).mapToObj((i) -> order("orders", i, 0)).toList(), 1);
        sendTogether(IntStream.range(300, 303).mapToObj((i) -> order("checks", i, 0)).toList(), 1);
        failChecks();
    }

    private void sendTogether(final List<Message> messages, final int queueCount) throws Exception
    {
        final CountDownLatch stored = new CountDownLatch(messages.size());
        final SendCallback callback = new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult result)
            {
                stored.countDown();
            }

            @Override
            public void onException(final Throwable failure)
            {
                failure.printStackTrace();
                System.exit(1);
            }
        };
        for (int i = 0; i < messages.size(); i++)
        {
            messages.get(i).setFlag(sharesFlags ? 7 : messages.get(i).getFlag());
            producer.send(messages.get(i), queue(messages.get(i).getTopic(), i % queueCount), callback);
        }
        stored.await();
    }

    private void retry() throws Exception
    {
        admin.createTopic("checks", 1);
        final int first = 300 + (int)admin.queueOffsets("checks", 0).maxOffset();
        for (int i = first; i < first + 3; i++)
        {
            send(order("checks", i, 0), 0);
        }
        failChecks();
    }

    /** Consumes the first three checks, and stores the offsets in a directory. Older clients lack the API. */
    private void broadcast(final String directory) throws Exception
    {
        System.setProperty("perigee.client.localOffsetStoreDir", directory);
        final CountDownLatch seen = new CountDownLatch(3);
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("screens");
        final Class<?> model = consumer.getClass().getMethod("getMessageModel").getReturnType();
        consumer.getClass().getMethod("setMessageModel", model)
            .invoke(consumer, model.getField("BROADCASTING").get(null));
        consumer.getClass().getMethod("setInstanceName", String.class).invoke(consumer, "left");
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("checks", "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            seen.countDown();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.getClass().getMethod("setAwaitTerminationMillisWhenShutdown", long.class).invoke(consumer, 10_000);
        consumer.start();
        seen.await();
        consumer.shutdown();
    }

    /** Three messages wait two hours for their retry. */
    private void failChecks() throws Exception
    {
        final CountDownLatch seen = new CountDownLatch(3);
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("risk");
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("checks", "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            context.setDelayLevelWhenNextConsume(TWO_HOURS_LEVEL);
            seen.countDown();
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();
        seen.await();
        while (admin.queueOffsets("checks", 0).maxOffset() != admin.committedOffset("risk", "checks", 0))
        {
            Thread.sleep(10);
        }
        consumer.shutdown();
    }

    /** A batch, a message without tag and keys, every value of a byte, and long properties and keys. */
    private void sendOddOnes(final String topic) throws Exception
    {
        producer.send(List.of(order(topic, 90, 0), order(topic, 91, 0), order(topic, 92, 0)), queue(topic, 0));
        final byte[] bytes = new byte[256];
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)i;
        }
        send(new Message(topic, bytes), 1);
        final Message wide = order(topic, 93, 0);
        wide.putUserProperty("note", "\u20ac".repeat(6_700));
        send(wide, 1);

        final UnsafeBuffer keys = new UnsafeBuffer(("wide " + "k".repeat(39_995)).getBytes(StandardCharsets.UTF_8));
        try (Publisher publisher = client.addPublisher(topic, 1))
        {
            publisher.awaitConnected(TIMEOUT);
            final OutgoingMessage message = new OutgoingMessage().keys(keys, 0, keys.capacity()).body(keys, 0, 4);
            while (publisher.offer(message) < 0)
            {
                publisher.poll();
            }
            publisher.awaitAnswers(TIMEOUT);
        }
    }

    private static Message order(final String topic, final int number, final int fillLength)
    {
        final Message message = new Message(topic, 0 == number % 2 ? "buy" : "sell", "id" + number + " desk" +
            number % 5, ("order " + number + ".".repeat(fillLength)).getBytes(StandardCharsets.UTF_8));
        message.setFlag(number - 5);
        message.putUserProperty("venue", "X" + number % 7);
        return message;
    }

    private void send(final Message message, final int queueId) throws Exception
    {
        producer.send(message, queue(message.getTopic(), queueId));
    }

    private static MessageQueue queue(final String topic, final int queueId)
    {
        return new MessageQueue(topic, "b0", queueId);
    }

    private void consume(final String group, final String topic, final int queueId, final int count)
    {
        try (Subscriber member =
            client.addSubscriber(new Subscription().topic(topic).queue(queueId).fromEarliest().group(group)))
        {
            int left = count;
            while (left > 0)
            {
                left -= member.poll((message) -> member.commit(queueId, message.queueOffset() + 1), 1);
            }
            member.awaitCommits(TIMEOUT);
        }
    }
}
