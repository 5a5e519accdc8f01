package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;

/**
 * Reads the progress messages and manifests that follow a snapshot, and stops rather than skip one. It reads by queue:
 * in log order, each step would wait until the broker has passed the whole backlog of inputs before it.
 */
final class ProgressReader implements SubscriptionListener, AutoCloseable
{
    private final ServiceSetup setup;
    private final String topic;
    private final Subscriber subscriber;
    /** Has the term of the snapshot's manifest, so the broker checks that it still has the progress before that. */
    private final Subscriber.Position start;
    /** 0 until the progress queue is at its start. */
    private int topicId;
    private PerigeeException stop;

    ProgressReader(final ServiceSetup setup, final String broker, final SnapshotReader snapshot)
    {
        final Subscriber.Position next = snapshot.nextManifest();
        this.setup = setup;
        topic = setup.names().progress();
        start = new Subscriber.Position(snapshot.manifest().progressEnd(), next.logId(), next.term());
        // The end of the progress queue must come with its messages, and a reader of the window learns it later.
        subscriber = setup.subscribe(new Subscription().broker(broker).directRead(false).topic(topic)
            .queue(ServiceNames.PROGRESS_QUEUE).queue(ServiceNames.MANIFEST_QUEUE)
            .fromOffset(next.queueOffset()).listener(this));
    }

    @Override
    public void onOffsetMoved(
        final String name, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        // The term distinguishes two losses at the same offset.
        final long term = subscriber.position(subscriber.topicId(name), queueId).term();
        stop(ErrorCode.OFFSET_TOO_SMALL == code ? ErrorCode.BOOKMARK_EXPIRED : ErrorCode.BOOKMARK_LOST,
            "at offset " + fromOffset + " of queue " + queueId + " in term " + term);
    }

    @Override
    public void onMessageDamaged(
        final String name, final int queueId, final long queueOffset, final long position, final String file)
    {
        stop(ErrorCode.LOG_DAMAGED, "at position " + position + " in " + file);
    }

    @Override
    public void onQueueEnded(final String name, final int queueId, final ErrorCode code)
    {
        stop(ErrorCode.TOPIC_DELETED, "after the deletion of queue " + queueId);
    }

    @Override
    public void close()
    {
        subscriber.closeNow();
    }

    /** @throws PerigeeException if the queues cannot continue. A message of the same poll is then void. */
    int poll(final MessageHandler handler, final int limit)
    {
        final int count = subscriber.poll(handler, limit);
        if (0 == topicId && subscriber.seek(subscriber.topicId(topic), ServiceNames.PROGRESS_QUEUE, start))
        {
            topicId = subscriber.topicId(topic);
        }
        if (null != stop)
        {
            throw stop;
        }
        return count;
    }

    ErrorCode fault()
    {
        return subscriber.fault();
    }

    String faultDetail()
    {
        return "reading " + topic + (subscriber.faultDetail().isEmpty() ? "" : ": " + subscriber.faultDetail());
    }

    /** The last one in which a broker had all progress that was read; null without a connection to the master. */
    ConfirmedTerm term()
    {
        final Subscriber.Position position =
            isAtMaster() ? subscriber.position(topicId, ServiceNames.PROGRESS_QUEUE) : null;
        return null == position ? null : new ConfirmedTerm(position.logId(), position.term());
    }

    /** Whether the master has reported an end of the progress queue, and it is not past this offset. */
    boolean endsBy(final long queueOffset)
    {
        return isAtMaster() && end() >= 0 && end() <= queueOffset;
    }

    /** Of the progress queue, as last reported; negative if it is not known. */
    long end()
    {
        return subscriber.maxOffset(topicId, ServiceNames.PROGRESS_QUEUE);
    }

    private boolean isAtMaster()
    {
        return 0 != topicId && subscriber.isConnected() && subscriber.broker().isMaster();
    }

    private void stop(final ErrorCode code, final String detail)
    {
        stop = null == stop ? setup.failure(code, "cannot read " + topic + " " + detail, null) : stop;
    }
}
