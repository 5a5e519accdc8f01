package io.perigee.faultlab.group;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;

/**
 * Sends numbered messages to two topics of the source, and checks that the target's log has each number once and in
 * order. One idempotent publisher sends them, so that is the order of the source's log.
 */
final class RelayLedger implements Agent
{
    static final List<String> TOPICS = List.of("orders", "fills");
    static final int QUEUES = 3;

    private static final int POLL_LIMIT = 1024;
    private static final int BODY_LENGTH = 100;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[BODY_LENGTH]);
    private final OutgoingMessage message = new OutgoingMessage().body(body, 0, BODY_LENGTH);
    private final Publisher publisher;
    private final List<PublishedTopic> topics;
    private final Subscriber copies;
    private int sentCount;
    private volatile int releasedCount;
    private volatile int copiedCount;
    private volatile Throwable failure;

    RelayLedger(final PerigeeClient source, final PerigeeClient target)
    {
        final Subscription subscription = new Subscription().broker(GroupRig.NAME);
        TOPICS.forEach(subscription::topic);
        copies = target.addSubscriber(subscription.inLogOrder());
        publisher = source.addIdempotentPublisher(TOPICS.get(0), "", 0);
        topics = TOPICS.stream().map(publisher::addTopic).toList();
        publisher.ackHandler((sequence, count, status, queueId, queueOffset, position, length) ->
        {
            if (ErrorCode.OK.status() != status)
            {
                onError(new AssertionError("a message was answered with " + ErrorCode.of(status)));
            }
        });
    }

    @Override
    public int doWork()
    {
        final int countBefore = sentCount;
        while (sentCount < releasedCount &&
            publisher.offer(message.topic(topics.get(sentCount % TOPICS.size())).queueId(sentCount % QUEUES)) > 0)
        {
            body.putInt(0, ++sentCount);
        }
        return sentCount - countBefore + publisher.poll() + copies.poll(this::onCopy, POLL_LIMIT);
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(publisher, copies);
    }

    @Override
    public String roleName()
    {
        return "relay-ledger";
    }

    void onError(final Throwable error)
    {
        failure = null == failure ? error : failure;
    }

    /** Send up to so many messages in all. */
    void release(final int count)
    {
        releasedCount = count;
    }

    /** @throws AssertionError after a wrong copy. */
    int copiedCount()
    {
        if (null != failure)
        {
            throw new AssertionError(failure.getMessage(), failure);
        }
        return copiedCount;
    }

    private void onCopy(final RecordView copy)
    {
        final int number = copy.buffer().getInt(copy.bodyOffset());
        if (number != copiedCount || number % QUEUES != copy.queueId() ||
            !TOPICS.get(number % TOPICS.size()).equals(copies.topic(copy.topicId())))
        {
            onError(new AssertionError("copy " + copiedCount + " is message " + number + ": " + copy));
        }
        copiedCount++;
    }
}
