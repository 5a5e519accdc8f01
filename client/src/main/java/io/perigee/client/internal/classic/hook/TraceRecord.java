package io.perigee.client.internal.classic.hook;

import io.perigee.client.consumer.listener.ConsumeReturnType;
import io.perigee.client.hook.ConsumeMessageContext;
import io.perigee.client.hook.EndTransactionContext;
import io.perigee.client.hook.SendMessageContext;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageClientIDSetter;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageType;

import java.util.ArrayList;
import java.util.List;

/**
 * One event of one message, in RocketMQ's format: the character 1 separates its fields, and the character 2 ends it.
 *
 * @param text with the character that ends it.
 * @param keys by which tools search for it: the id of the message, and its first keys.
 */
record TraceRecord(String text, List<String> keys)
{
    private static final char FIELD_END = 1;
    private static final char RECORD_END = 2;
    private static final String REGION = "DefaultRegion";
    private static final int MAX_KEYS = 16;
    private static final int MAX_KEYS_LENGTH = 512;

    record Sent(String topic, String id, String tags, String keys, int bodyLength)
    {
        Sent(final Message message)
        {
            this(message.getTopic(), MessageClientIDSetter.getUniqID(message), message.getTags(), message.getKeys(),
                null == message.getBody() ? 0 : message.getBody().length);
        }
    }

    /**
     * @param isFirst in its send: a batch has the offset message id of its first message only.
     */
    static TraceRecord sent(
        final SendMessageContext send, final Sent message, final boolean isFirst, final long startMs, final long costMs)
    {
        final SendResult result = send.getSendResult();
        return of(message.id, message.keys, "Pub", startMs, REGION, send.getProducerGroup(), message.topic, message.id,
            message.tags, message.keys, send.getBrokerAddr(), message.bodyLength, costMs, send.getMsgType().ordinal(),
            null != result && isFirst ? result.getOffsetMsgId() : "",
            null != result && SendStatus.SEND_OK == result.getSendStatus());
    }

    static TraceRecord ended(final EndTransactionContext end, final long nowMs)
    {
        final Message message = end.getMessage();
        return of(end.getMsgId(), message.getKeys(), "EndTransaction", nowMs, REGION, end.getProducerGroup(),
            message.getTopic(), end.getMsgId(), message.getTags(), message.getKeys(), end.getBrokerAddr(),
            MessageType.Trans_msg_Commit.ordinal(), end.getTransactionId(), end.getTransactionState(),
            end.isFromTransactionCheck());
    }

    /**
     * @param callId connects the events before and after a call of a listener.
     */
    static TraceRecord received(
        final ConsumeMessageContext call, final MessageExt message, final String callId, final long startMs)
    {
        final String id = message.getMsgId();
        return of(id, message.getKeys(), "SubBefore", startMs, REGION, call.getConsumerGroup(), callId, id,
            message.getReconsumeTimes(), message.getKeys());
    }

    static TraceRecord consumed(
        final ConsumeMessageContext call,
        final MessageExt message,
        final String callId,
        final ConsumeReturnType type,
        final long endMs,
        final long costMs)
    {
        final String id = message.getMsgId();
        return of(id, message.getKeys(), "SubAfter", callId, id, costMs, call.isSuccess(), message.getKeys(),
            type.ordinal(), endMs, call.getConsumerGroup());
    }

    /** A missing value is written as "null", as in RocketMQ, whose decoder fails on an empty last field. */
    private static TraceRecord of(final String id, final String keys, final Object... fields)
    {
        final StringBuilder text = new StringBuilder(256);
        for (int i = 0; i < fields.length; i++)
        {
            final boolean isLast = fields.length - 1 == i;
            final String field = String.valueOf(isLast && "".equals(fields[i]) ? null : fields[i]);
            text.append(field.replace(FIELD_END, ' ').replace(RECORD_END, ' ')).append(isLast ? RECORD_END : FIELD_END);
        }
        return new TraceRecord(text.toString(), split(null == keys ? id : id + MessageConst.KEY_SEPARATOR + keys));
    }

    private static List<String> split(final String all)
    {
        final List<String> keys = new ArrayList<>(2);
        int length = 0;
        for (final String key : String.valueOf(all).split(MessageConst.KEY_SEPARATOR))
        {
            if (!key.isEmpty() && keys.size() < MAX_KEYS && length + key.length() <= MAX_KEYS_LENGTH)
            {
                keys.add(key);
                length += key.length();
            }
        }
        return keys;
    }
}
