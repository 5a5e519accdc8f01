package io.perigee.client.utils;

import io.perigee.client.TraceParent;
import io.perigee.client.common.ClientErrorCode;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.Replies;
import io.perigee.common.MixAll;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;

import java.util.List;

/**
 * Creates the reply messages for requests that a consumer has received.
 */
public final class MessageUtil
{
    private static final List<String> COPIED = List.of(
        MessageConst.PROPERTY_CORRELATION_ID, MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT,
        MessageConst.PROPERTY_MESSAGE_TTL, TraceParent.PROPERTY, TraceParent.STATE_PROPERTY);

    private MessageUtil()
    {
    }

    /**
     * Create the reply to a request. Any producer can send it, with a send method that names no queue. The reply goes
     * to the broker of the request, and its tag is the address of the requester. It has the request's W3C trace
     * context.
     *
     * @param requestMessage the request, exactly as a consumer has received it.
     * @throws MQClientException if the given message is not a request that a consumer has received.
     */
    public static Message createReplyMessage(final Message requestMessage, final byte[] body) throws MQClientException
    {
        if (!(requestMessage instanceof final MessageExt request) || null == request.getBrokerName() ||
            null == getReplyToClient(request) || null == request.getProperty(MessageConst.PROPERTY_CORRELATION_ID))
        {
            throw new MQClientException(ClientErrorCode.CREATE_REPLY_MESSAGE_EXCEPTION,
                "create reply message fail: pass a message that was sent with request(), as the consumer has got it");
        }

        final Message reply = new Message(Replies.TOPIC, getReplyToClient(request), body);
        COPIED.stream().filter(request::hasProperty)
            .forEach((name) -> MessageAccessor.putProperty(reply, name, request.getProperty(name)));
        MessageAccessor.putProperty(reply, MessageConst.PROPERTY_MESSAGE_TYPE, MixAll.REPLY_MESSAGE_FLAG);
        MessageAccessor.putProperty(reply, Replies.BROKER_PROPERTY, request.getBrokerName());
        return reply;
    }

    /**
     * The address of the client that waits for the reply to a request message; null if the message is not a request.
     */
    public static String getReplyToClient(final Message msg)
    {
        return msg.getProperty(MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT);
    }
}
