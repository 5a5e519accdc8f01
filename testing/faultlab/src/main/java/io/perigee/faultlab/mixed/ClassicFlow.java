package io.perigee.faultlab.mixed;

import io.perigee.client.ClientConfig;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.process.RunException;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/** A producer of the classic API, an orderly consumer, and a concurrent one that asks for retries. */
public final class ClassicFlow implements SendCallback
{
    private static final String TOPIC = "classic";
    private static final int RETRIED_SHARE = 10;

    private final Flows flows;
    private final Consumer<ClientConfig> settings;
    private final Tally ordered;
    private final Tally retried;

    private ClassicFlow(final Flows flows, final Consumer<ClientConfig> settings)
    {
        this.flows = flows;
        this.settings = settings;
        ordered = flows.tally("messages of an orderly listener", true);
        retried = flows.tally("messages of a listener with retries", false);
    }

    /** @param settings give each client its NameServers and credentials. */
    public static void addTo(final Flows flows, final Consumer<ClientConfig> settings)
    {
        try
        {
            new ClassicFlow(flows, settings).start();
        }
        catch (final MQClientException ex)
        {
            throw new RunException("a client of the classic API does not start: " + ex.getMessage(), ex);
        }
    }

    @Override
    public void onSuccess(final SendResult result)
    {
        if (SendStatus.SEND_OK != result.getSendStatus())
        {
            ordered.fail("a send has ended with " + result.getSendStatus());
        }
    }

    @Override
    public void onException(final Throwable failure)
    {
        ordered.fail("a send has failed: " + failure);
    }

    private void start() throws MQClientException
    {
        flows.topic(TOPIC);
        final DefaultMQPushConsumer orderly = consumer("orderly");
        orderly.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            messages.forEach((message) -> ordered.onArrived(number(message)));
            return ConsumeOrderlyStatus.SUCCESS;
        });
        orderly.start();

        final DefaultMQPushConsumer retrying = consumer("retrying");
        retrying.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            if (0 == number(messages.get(0)) % RETRIED_SHARE && 0 == messages.get(0).getReconsumeTimes())
            {
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            retried.onArrived(number(messages.get(0)));
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
        retrying.start();

        final DefaultMQProducer producer = new DefaultMQProducer(TOPIC);
        settings.accept(producer);
        producer.setSendMsgTimeout((int)MixedLoad.TIMEOUT.toMillis());
        flows.<AutoCloseable>own(producer::shutdown);
        producer.start();
        flows.repeat(TOPIC, MixedLoad.RATE, (number) -> send(producer, number));
    }

    private DefaultMQPushConsumer consumer(final String group) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer(group);
        settings.accept(consumer);
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        flows.<AutoCloseable>own(consumer::shutdown);
        return consumer;
    }

    private boolean send(final DefaultMQProducer producer, final long number)
    {
        ordered.expect(number);
        retried.expect(number);
        try
        {
            producer.send(
                new Message(TOPIC, "", "key-" + number, ByteBuffer.allocate(Long.BYTES).putLong(number).array()), this);
        }
        catch (final Exception ex)
        {
            onException(ex);
        }
        return true;
    }

    private static long number(final MessageExt message)
    {
        return ByteBuffer.wrap(message.getBody()).getLong();
    }
}
