package io.perigee.client.internal.consumer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.consumer.dispatch.DecimalText;
import io.perigee.client.internal.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.message.CommonProperty;
import io.perigee.client.internal.message.MessageReader;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Makes messages of the records that wait in a queue, with the properties that a consumer adds. Belongs to the I/O
 * thread.
 */
final class QueueReader
{
    private final MessageReader reader = new MessageReader();
    private final DecimalText minOffsetText = new DecimalText();
    private final DecimalText maxOffsetText = new DecimalText();
    private final UnsafeBuffer head = new UnsafeBuffer(0, 0);
    private final RecordView view = new RecordView();
    private final Namespace namespace;
    private BrokerInfo broker;
    private String topic;
    private boolean isRetryTopic;
    private long minOffset;
    private long maxOffset;

    QueueReader(final Namespace namespace)
    {
        this.namespace = namespace;
    }

    /** The next records are of this queue. */
    void begin(final Subscriber subscriber, final QueueWindow window)
    {
        broker = subscriber.broker();
        topic = window.queue().getTopic();
        isRetryTopic = topic.startsWith(Subscription.RETRY_TOPIC_PREFIX);
        minOffset = Math.max(0, subscriber.minOffset(window.topicId(), window.queue().getQueueId()));
        maxOffset = subscriber.maxOffset(window.topicId(), window.queue().getQueueId());
    }

    CachedMessage read(final QueueIntake.HeldRecord record)
    {
        head.wrap(record.head());
        final MessageClientExt message = reader.read(view.wrap(head, 0), record.body(), topic, broker);
        final long queueOffset = record.queueOffset();
        CommonProperty.MIN_OFFSET.put(message, minOffsetText.of(Math.min(minOffset, queueOffset)));
        CommonProperty.MAX_OFFSET.put(message, maxOffsetText.of(Math.max(maxOffset, queueOffset + 1)));
        final String originalTopic = isRetryTopic ? message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC) : null;
        if (null != originalTopic)
        {
            message.setTopic(namespace.strip(originalTopic));
        }
        return new CachedMessage(message, queueOffset, record.lengthBytes(), record.whenDone());
    }
}
