package io.perigee.gateway.produce;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.internal.classic.producer.RecallHandle;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.message.IncomingMessage;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.Delay;

import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A plain, delayed or half message.
 */
class MessageSend extends Send
{
    private final OutgoingMessage message;
    private final long bornTimestampMs;
    private final String uniqueId;

    MessageSend(final Request request, final IncomingMessage incoming)
    {
        super(request, incoming.topic(), incoming.queueId());
        message = incoming.toOutgoing().isHalf(null != incoming.transactionGroup());
        bornTimestampMs = incoming.bornTimestampMs();
        uniqueId = incoming.properties().get(MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX);
        if (Delay.NONE != message.delayKind())
        {
            request.chargeWaiting(message.delayKind(), message.delay());
            request.chargeWaitingBytes(message.delayKind(), message.delay(), incoming.lengthBytes());
        }
    }

    @Override
    boolean hasKeys()
    {
        return message.keysLength() > 0;
    }

    @Override
    List<OutgoingMessage> keyedMessages()
    {
        return message.isHalf() || Delay.NONE != message.delayKind() ? List.of() : List.of(message);
    }

    @Override
    long offer(final DefaultPublisher publisher, final PublishedTopic target, final int toQueueId)
    {
        publisher.nextBornTimestampUs(TimeUnit.MILLISECONDS.toMicros(bornTimestampMs));
        return publisher.offer(message.topic(target).queueId(toQueueId));
    }

    @Override
    void describe(final Command response, final long queueOffset, final long position)
    {
        response.with("msgId", broker.messageId(position)).with("transactionId", uniqueId);
        if (Delay.NONE == message.delayKind())
        {
            response.with("queueOffset", queueOffset);
        }
        else
        {
            response.with("queueOffset", 0).with("recallHandle", Recall.text(
                new RecallHandle(topic, broker.name(), queueOffset, position, null == uniqueId ? "" : uniqueId)));
        }
    }
}
