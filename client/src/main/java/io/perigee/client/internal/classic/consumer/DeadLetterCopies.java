package io.perigee.client.internal.classic.consumer;

import io.perigee.client.AckHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.Publisher;
import io.perigee.client.internal.classic.consumer.dispatch.FailedMessage;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.protocol.ErrorCode;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Stores dead letters that the broker cannot copy, because the original has expired or is damaged: the consumer
 * publishes its own copy. It has a session only while it has such messages. Belongs to the I/O thread.
 */
final class DeadLetterCopies implements AckHandler
{
    /** Properties of a delivery, and the keys, which a record holds apart. */
    private static final Set<String> NOT_COPIED = Set.of(
        MessageConst.PROPERTY_MIN_OFFSET, MessageConst.PROPERTY_MAX_OFFSET,
        MessageConst.PROPERTY_CONSUME_START_TIMESTAMP, MessageConst.PROPERTY_KEYS);

    private final ArrayDeque<FailedMessage> waiting = new ArrayDeque<>();
    private final Long2ObjectHashMap<FailedMessage> sent = new Long2ObjectHashMap<>();
    private final Supplier<Publisher> publishers;
    private final Namespace namespace;
    private final ConsumerLog log;
    private Publisher publisher;

    /**
     * @param publishers opens one for the dead letters of the group at the broker.
     */
    DeadLetterCopies(final Supplier<Publisher> publishers, final Namespace namespace, final ConsumerLog log)
    {
        this.publishers = publishers;
        this.namespace = namespace;
        this.log = log;
    }

    void add(final FailedMessage failed)
    {
        waiting.add(failed);
    }

    boolean isEmpty()
    {
        return waiting.isEmpty() && sent.isEmpty();
    }

    int poll()
    {
        if (isEmpty())
        {
            close();
            return 0;
        }

        publisher = null == publisher ? publishers.get().ackHandler(this) : publisher;
        int workCount = publisher.poll();
        while (!waiting.isEmpty() && trySend(waiting.peek()))
        {
            waiting.remove();
            workCount++;
        }
        return workCount;
    }

    void close()
    {
        if (null != publisher)
        {
            publisher.closeNow();
            publisher = null;
        }
    }

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int status,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        for (int i = 0; i < count; i++)
        {
            end(sent.remove(sequence + i), ErrorCode.of(status));
        }
    }

    private boolean trySend(final FailedMessage failed)
    {
        final long result = publisher.isConnected() ? offer(failed) : Publisher.NOT_CONNECTED;
        if (result > 0)
        {
            sent.put(result, failed);
            return true;
        }

        final ErrorCode fault = Publisher.MESSAGE_TOO_LARGE == result ? ErrorCode.MESSAGE_TOO_LARGE : publisher.fault();
        if (ErrorCode.OK != fault)
        {
            end(failed, fault);
        }
        return ErrorCode.OK != fault;
    }

    private long offer(final FailedMessage failed)
    {
        final MessageExt message = failed.message().message();
        final Map<String, String> properties = new TreeMap<>(message.getProperties());
        properties.keySet().removeAll(NOT_COPIED);
        properties.values().removeIf(Objects::isNull);
        final String topic = failed.window().queue().getTopic();
        if (!topic.startsWith(MessageConst.RETRY_TOPIC_PREFIX))
        {
            properties.put(MessageConst.PROPERTY_RETRY_TOPIC, namespace.qualify(topic));
            properties.put(MessageConst.PROPERTY_ORIGIN_MESSAGE_ID, message.getMsgId());
        }

        final byte[] keys = Objects.requireNonNullElse(message.getKeys(), "").getBytes(StandardCharsets.UTF_8);
        final byte[] body = Objects.requireNonNullElse(message.getBody(), new byte[0]);
        final OutgoingMessage copy = new OutgoingMessage().userFlag(message.getFlag())
            .keys(new UnsafeBuffer(keys), 0, keys.length).body(new UnsafeBuffer(body), 0, body.length);
        try
        {
            properties.forEach(copy::property);
        }
        catch (final IllegalArgumentException ex)
        {
            return Publisher.MESSAGE_TOO_LARGE;
        }
        return publisher.offer(copy);
    }

    private void end(final FailedMessage failed, final ErrorCode code)
    {
        log.onDeadLetterCopied(failed, code);
        failed.window().onSentBack(failed, ErrorCode.OK == code);
    }
}
