package io.perigee.gateway.produce;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.producer.RecallHandle;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.common.message.MessageConst;
import io.perigee.gateway.message.BrokerProperties;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.request.Refusals;
import io.perigee.gateway.request.Request;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;

import java.util.Base64;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The recall of a delayed message. Its handle has the five words that RocketMQ's clients read, and then Perigee's own.
 */
final class Recall extends Send
{
    private final RecallHandle handle;

    Recall(final Request request)
    {
        super(request, NameChecks.checkTopic(request.command().text("topic")), 0);
        handle = parse(request.command().text("recallHandle"));
        if (null == handle || !topic.equals(handle.topic()) || !request.broker().name().equals(handle.brokerName()))
        {
            throw Refusals.of(ErrorCode.RECALL_INVALID, "the handle is not one of " + topic + " at this broker");
        }
        request.chargeWaiting(Delay.RECALL, handle.dueTime());
    }

    static String text(final RecallHandle handle)
    {
        return Base64.getUrlEncoder().encodeToString(String.join(" ", "v1", handle.topic(), handle.brokerName(),
            Long.toString(handle.dueTime()), handle.msgId(), handle.text()).getBytes(UTF_8));
    }

    @Override
    long offer(final DefaultPublisher publisher, final PublishedTopic target, final int toQueueId)
    {
        if (!target.isResolved())
        {
            return ErrorCode.TOPIC_NOT_FOUND == target.fault() ? Publisher.TOPIC_NOT_FOUND : Publisher.NOT_CONNECTED;
        }
        return publisher.recall(target, handle.dueTime(), handle.position(), true);
    }

    @Override
    void describe(final Command response, final long queueOffset, final long position)
    {
        // Without a region, the client does not trace the recall.
        response.with("msgId", handle.msgId()).with(MessageConst.PROPERTY_MSG_REGION, BrokerProperties.REGION);
    }

    private static RecallHandle parse(final String text)
    {
        try
        {
            final String words = new String(Base64.getUrlDecoder().decode(text), UTF_8);
            return RecallHandle.decode(words.substring(words.lastIndexOf(' ') + 1));
        }
        catch (final IllegalArgumentException ex)
        {
            return null;
        }
    }
}
