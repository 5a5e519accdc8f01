package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.classic.consumer.dispatch.CachedMessage;
import io.perigee.client.internal.classic.consumer.dispatch.DecimalText;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.classic.message.CommonProperty;
import io.perigee.client.internal.classic.message.MessageExtReader;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.common.message.MessageClientExt;
import io.perigee.common.message.MessageConst;
import io.perigee.journal.record.RecordView;

/**
 * Copies records into messages as they arrive. When a message leaves its {@link QueueIntake}, it gets its decompressed
 * body and the properties that a consumer adds. Belongs to the I/O thread.
 */
final class QueueReader
{
    private final MessageExtReader reader = new MessageExtReader();
    private final DecimalText minOffsetText = new DecimalText();
    private final DecimalText maxOffsetText = new DecimalText();
    private final Namespace namespace;
    private boolean isRetryTopic;
    private long minOffset;
    private long maxOffset;

    QueueReader(final Namespace namespace)
    {
        this.namespace = namespace;
    }

    MessageClientExt copy(final RecordView view, final Subscriber subscriber, final QueueWindow window)
    {
        return reader.readAsStored(view, window.queue().getTopic(), subscriber.broker());
    }

    /** The next messages to {@link #complete} are of this queue. */
    void begin(final Subscriber subscriber, final QueueWindow window)
    {
        isRetryTopic = window.queue().getTopic().startsWith(Subscription.RETRY_TOPIC_PREFIX);
        minOffset = Math.max(0, subscriber.minOffset(window.topicId(), window.queue().getQueueId()));
        maxOffset = subscriber.maxOffset(window.topicId(), window.queue().getQueueId());
    }

    void complete(final CachedMessage cached)
    {
        final MessageClientExt message = (MessageClientExt)cached.message();
        reader.restoreBody(message);
        cached.measureBody();

        final long queueOffset = cached.queueOffset();
        CommonProperty.MIN_OFFSET.put(message, minOffsetText.of(Math.min(minOffset, queueOffset)));
        CommonProperty.MAX_OFFSET.put(message, maxOffsetText.of(Math.max(maxOffset, queueOffset + 1)));
        final String originalTopic = isRetryTopic ? message.getProperty(MessageConst.PROPERTY_RETRY_TOPIC) : null;
        if (null != originalTopic)
        {
            message.setTopic(namespace.strip(originalTopic));
        }
    }
}
