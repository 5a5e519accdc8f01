package io.perigee.example.trading;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyContext;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.selector.SelectMessageQueueByHash;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.example.trading.codec.BuyOrderDecoder;
import io.perigee.example.trading.codec.BuyOrderEncoder;
import io.perigee.example.trading.codec.EndOrderDecoder;
import io.perigee.example.trading.codec.EndOrderEncoder;
import io.perigee.example.trading.codec.EndReason;
import io.perigee.example.trading.codec.MessageHeaderDecoder;
import io.perigee.example.trading.codec.MessageHeaderEncoder;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Fills orders at fixed prices. An order that is not filled rests until it is cancelled, or until its time-out arrives
 * as a delayed message. All messages of an order have its id as their key and go to one queue, so it has one outcome.
 * An order is tried again after a temporary failure. A permanent failure stops the exchange, and leaves the order in
 * its queue.
 */
final class Exchange implements MessageListenerOrderly, AutoCloseable
{
    static final String TOPIC = "orders";
    static final long TIME_IN_FORCE_MS = 2_000;

    private static final long TIMEOUT_MS = 30_000;

    /** The recall handle of the time-out of each resting order. */
    private final Map<String, String> resting = new ConcurrentHashMap<>();
    private final Semaphore outcomes = new Semaphore(0);
    private final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("exchange");
    private final DefaultMQProducer producer;
    private final Map<String, Long> prices;
    private volatile Exception permanentFailure;

    Exchange(final DefaultMQProducer producer, final Map<String, Long> prices) throws MQClientException
    {
        this.producer = producer;
        this.prices = prices;
        consumer.setNamesrvAddr(producer.getNamesrvAddr());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener(this);
        consumer.start();
    }

    void buy(final String orderId, final String instrument, final long limit) throws Exception
    {
        final UnsafeBuffer body = newBody(BuyOrderEncoder.BLOCK_LENGTH);
        new BuyOrderEncoder().wrapAndApplyHeader(body, 0, new MessageHeaderEncoder())
            .limitCents(limit).orderId(orderId).instrument(instrument);
        send(new Message(TOPIC, "", orderId, body.byteArray()));
    }

    void cancel(final String orderId) throws Exception
    {
        send(end(orderId, EndReason.CANCELLED));
    }

    /** Throws an {@link IllegalStateException} as soon as the exchange has stopped. */
    void awaitOutcomes(final int count) throws InterruptedException, TimeoutException
    {
        final boolean isComplete = outcomes.tryAcquire(count, TIMEOUT_MS, TimeUnit.MILLISECONDS);
        if (null != permanentFailure)
        {
            throw new IllegalStateException("the exchange has stopped: " + permanentFailure, permanentFailure);
        }
        if (!isComplete)
        {
            throw new TimeoutException("orders without an outcome: " + resting.keySet());
        }
    }

    @Override
    public ConsumeOrderlyStatus consumeMessage(final List<MessageExt> messages, final ConsumeOrderlyContext context)
    {
        if (null != permanentFailure)
        {
            return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        }

        try
        {
            for (final MessageExt message : messages)
            {
                onMessage(new UnsafeBuffer(message.getBody()));
            }
            return ConsumeOrderlyStatus.SUCCESS;
        }
        catch (final Exception ex)
        {
            if (MQClientException.isTemporary(ex))
            {
                System.err.println("an order is tried again: " + ex.getMessage());
            }
            else
            {
                stop(ex);
            }
            return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
        }
    }

    @Override
    public void close()
    {
        consumer.shutdown();
    }

    private synchronized void stop(final Exception failure)
    {
        if (null == permanentFailure)
        {
            permanentFailure = failure;
            outcomes.release(Integer.MAX_VALUE / 2); // ends any wait for outcomes
        }
    }

    /** The header of an SBE message names its type. A type of a newer schema is left out. */
    private void onMessage(final UnsafeBuffer body) throws Exception
    {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(body, 0);
        if (BuyOrderDecoder.TEMPLATE_ID == header.templateId())
        {
            onOrder(new BuyOrderDecoder().wrapAndApplyHeader(body, 0, header));
        }
        else if (EndOrderDecoder.TEMPLATE_ID == header.templateId())
        {
            final EndOrderDecoder end = new EndOrderDecoder().wrapAndApplyHeader(body, 0, header);
            onEnd(end.orderId(), EndReason.CANCELLED == end.reason());
        }
    }

    private void onOrder(final BuyOrderDecoder order) throws Exception
    {
        final String orderId = order.orderId();
        final Long price = prices.get(order.instrument());
        if (null == price)
        {
            throw new IllegalArgumentException("order " + orderId + " is for " + order.instrument() +
                ", which has no price");
        }
        if (order.limitCents() >= price)
        {
            report(orderId, "is filled at " + price);
            return;
        }
        final Message timeout = end(orderId, EndReason.EXPIRED);
        timeout.setDelayTimeMs(TIME_IN_FORCE_MS);
        resting.put(orderId, send(timeout).getRecallHandle());
        System.out.printf("  %s rests: %s at %s%n", orderId, order.instrument(), order.limitCents());
    }

    /** A time-out that was due before its recall finds no order, and does nothing. */
    private void onEnd(final String orderId, final boolean isCancelled) throws Exception
    {
        final String handle = resting.remove(orderId);
        if (null != handle)
        {
            report(orderId, isCancelled ? "is cancelled" + recall(handle) : "has expired");
        }
    }

    private String recall(final String handle) throws Exception
    {
        try
        {
            producer.recallMessage(TOPIC, handle);
            return ", and its time-out is recalled";
        }
        catch (final MQBrokerException | MQClientException ex)
        {
            return ", but its time-out was not recalled: " + ex.getMessage();
        }
    }

    private void report(final String orderId, final String outcome)
    {
        System.out.printf("  %s %s%n", orderId, outcome);
        outcomes.release();
    }

    private SendResult send(final Message message) throws Exception
    {
        return producer.send(message, new SelectMessageQueueByHash(), message.getKeys());
    }

    private static Message end(final String orderId, final EndReason reason)
    {
        final UnsafeBuffer body = newBody(EndOrderEncoder.BLOCK_LENGTH);
        new EndOrderEncoder().wrapAndApplyHeader(body, 0, new MessageHeaderEncoder()).orderId(orderId).reason(reason);
        return new Message(TOPIC, "", orderId, body.byteArray());
    }

    private static UnsafeBuffer newBody(final int blockLength)
    {
        return new UnsafeBuffer(new byte[MessageHeaderEncoder.ENCODED_LENGTH + blockLength]);
    }
}
