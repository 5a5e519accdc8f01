package io.perigee.faultlab.scale;

import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntSupplier;

/**
 * A process with producers, push consumers and lite pull consumers in equal parts, all with default settings. For each
 * number on its standard input it adds clients up to that number. Each producer then sends a message, and each consumer
 * must receive all messages so far.
 */
public final class ClassicClients
{
    private static final String TOPIC = "shared";
    private static final int QUEUE_COUNT = 4;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final String nameServer;
    private final List<DefaultMQProducer> producers = new ArrayList<>();
    /** The number of messages that each consumer has received. */
    private final List<IntSupplier> consumers = new ArrayList<>();
    private int sentCount;

    private ClassicClients(final String nameServer)
    {
        this.nameServer = nameServer;
    }

    public static void main(final String[] args)
    {
        final ClassicClients clients = new ClassicClients(args[0]);
        try (BufferedReader input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)))
        {
            for (String line = input.readLine(); null != line; line = input.readLine())
            {
                final int count = Integer.parseInt(line);
                clients.growTo(count);
                clients.exchange();
                System.out.println(working(count));
            }
        }
        catch (final Exception ex)
        {
            ex.printStackTrace();
        }
        System.exit(1);
    }

    /** The line that reports success. */
    static String working(final int count)
    {
        return count + " clients work";
    }

    private void growTo(final int count) throws MQClientException
    {
        for (int i = producers.size() + consumers.size(); i < count; i++)
        {
            switch (i % 3)
            {
                case 0 -> addProducer("client-" + i);
                case 1 -> addPushConsumer("client-" + i);
                default -> addLitePullConsumer("client-" + i);
            }
        }
    }

    private void addProducer(final String name) throws MQClientException
    {
        final DefaultMQProducer producer = new DefaultMQProducer(name);
        producer.setNamesrvAddr(nameServer);
        producer.setInstanceName(name);
        producer.start();
        if (producers.isEmpty())
        {
            producer.createTopic("", TOPIC, QUEUE_COUNT, 0, null);
        }
        producers.add(producer);
    }

    private void addPushConsumer(final String name) throws MQClientException
    {
        final AtomicInteger received = new AtomicInteger();
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(name);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            received.addAndGet(messages.size());
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        consumer.start();
        consumers.add(received::get);
    }

    private void addLitePullConsumer(final String name) throws MQClientException
    {
        final AtomicInteger received = new AtomicInteger();
        final DefaultLitePullConsumer consumer = new DefaultLitePullConsumer(name);
        consumer.setNamesrvAddr(nameServer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.start();
        consumers.add(() -> received.addAndGet(consumer.poll(0).size()));
    }

    private void exchange() throws Exception
    {
        for (final DefaultMQProducer producer : producers)
        {
            producer.send(new Message(TOPIC, new byte[100]));
            sentCount++;
        }
        for (final IntSupplier consumer : consumers)
        {
            if (!Deadline.after(TIMEOUT).await(() -> consumer.getAsInt() >= sentCount))
            {
                throw new RunException("a consumer has " + consumer.getAsInt() + " of " + sentCount + " messages");
            }
        }
    }
}
