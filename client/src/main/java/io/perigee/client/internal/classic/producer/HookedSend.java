package io.perigee.client.internal.classic.producer;

import io.perigee.client.ClientContext;
import io.perigee.client.Validators;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.hook.SendMessageContext;
import io.perigee.client.impl.CommunicationMode;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.common.message.MessageType;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * One send of a producer that has hooks: fills their context before and after it.
 */
final class HookedSend
{
    private final SendMessageContext context = new SendMessageContext();
    private final ClientContext client;
    private final long timeoutMs;
    private final long startNs;
    private ProducerRoute route;
    private Destination destination;
    private Runnable after;

    /**
     * Check the message, and give it its unique id.
     */
    HookedSend(
        final DefaultMQProducer settings,
        final ClientContext client,
        final Message message,
        final CommunicationMode mode,
        final long timeoutMs)
        throws MQClientException
    {
        this.client = client;
        this.timeoutMs = timeoutMs;
        this.startNs = client.nanoClock().nanoTime();
        for (final Message part : null == message ? Collections.singletonList(message) : SendHooks.messagesOf(message))
        {
            Validators.checkMessage(part, settings.getMaxMessageSize());
            MessageClientIDSetter.setUniqID(part);
        }
        context.setProducerGroup(settings.getProducerGroup());
        context.setNamespace(settings.getNamespace());
        context.setBornHost(settings.getClientIP());
        context.setCommunicationMode(mode);
        context.setMessage(message);
        context.setMsgType(typeOf(message));
    }

    /**
     * Choose the queue if the route allows it, and run the hooks.
     *
     * @param number of the first choice, if any queue will do.
     */
    void begin(final SendHooks hooks, final ProducerRoute topicRoute, final Destination wanted, final int number)
        throws MQClientException
    {
        route = topicRoute;
        destination = wanted;
        final KnownQueues known = route.known();
        if (known.sufficeFor(wanted))
        {
            final List<MessageQueue> queues = known.list();
            final MessageQueue queue = wanted.queue(route.topic(), queues);
            // A selector must not run twice.
            destination = null == queue ? wanted : Destination.queue(queue);
            onQueue(null == queue ? queues.get((number & Integer.MAX_VALUE) % queues.size()) : queue);
        }
        after = hooks.before(context, client.epochClock());
    }

    Destination destination()
    {
        return destination;
    }

    long remainingMs()
    {
        return timeoutMs - TimeUnit.NANOSECONDS.toMillis(client.nanoClock().nanoTime() - startNs);
    }

    /**
     * @param result null for a one-way send.
     */
    SendResult onResult(final SendResult result)
    {
        if (null != result)
        {
            onQueue(result.getMessageQueue());
        }
        context.setSendResult(result);
        after.run();
        return result;
    }

    void onFailure(final Throwable failure)
    {
        context.setException(
            failure instanceof final Exception ex ? ex : new MQClientException("the send has failed", failure));
        after.run();
    }

    /**
     * A callback that runs the hooks first.
     *
     * @param callback null for none.
     */
    SendCallback before(final SendCallback callback)
    {
        return new SendCallback()
        {
            @Override
            public void onSuccess(final SendResult result)
            {
                onResult(result);
                if (null != callback)
                {
                    callback.onSuccess(result);
                }
            }

            @Override
            public void onException(final Throwable failure)
            {
                onFailure(failure);
                if (null != callback)
                {
                    callback.onException(failure);
                }
            }
        };
    }

    private void onQueue(final MessageQueue queue)
    {
        context.setMq(new MessageQueue(queue));
        context.setBrokerAddr(route.address(queue.getBrokerName()));
    }

    private static MessageType typeOf(final Message message)
    {
        if (message instanceof HalfMessage)
        {
            return MessageType.Trans_Msg_Half;
        }
        return Stream.of(MessageConst.PROPERTY_DELAY_TIME_LEVEL, MessageConst.PROPERTY_TIMER_DELAY_MS,
            MessageConst.PROPERTY_TIMER_DELAY_SEC, MessageConst.PROPERTY_TIMER_DELIVER_MS).map(message::getProperty)
            .anyMatch((value) -> null != value && !"0".equals(value)) ? MessageType.Delay_Msg : MessageType.Normal_Msg;
    }
}
