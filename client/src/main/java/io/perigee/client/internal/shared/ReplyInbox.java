package io.perigee.client.internal.shared;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.NanoClock;

import java.util.function.Function;

/**
 * Reads the replies of one requester at one broker, from the end of their queue. Creates the topic where it is missing.
 * Belongs to one thread.
 */
public final class ReplyInbox implements SubscriptionListener, AutoCloseable
{
    private final String brokerName;
    private final String tag;
    private final Function<Subscription, Subscriber> subscribers;
    private final OwnTopicCreation creation;
    private Subscriber subscriber;
    private boolean isStarted;
    private boolean isDenied;
    private int gapCount;

    /**
     * @param subscribers opens one that takes messages of any length, because a longer one would block the queue.
     * @param admins      opens an admin for the broker of a name.
     */
    public ReplyInbox(
        final String brokerName,
        final String tag,
        final Function<Subscription, Subscriber> subscribers,
        final Function<String, Admin> admins,
        final NanoClock clock)
    {
        this.brokerName = brokerName;
        this.tag = tag;
        this.subscribers = subscribers;
        this.creation = new OwnTopicCreation(Replies.TOPIC, admins, clock);
        subscribe();
    }

    /** Returns the number of replies. */
    public int poll(final MessageHandler handler, final int limit)
    {
        final int count = subscriber.poll(handler, limit);
        final boolean isConnected = subscriber.isConnected();
        final boolean isMissing = !isConnected && ErrorCode.TOPIC_NOT_FOUND == subscriber.fault();
        isDenied = AccessRefusals.contains(fault()) && (isDenied || null != subscriber.refusal(Replies.TOPIC));
        isStarted = isConnected || isStarted && !isMissing;
        if (creation.poll(isMissing ? brokerName : null) && !isStarted)
        {
            // Sooner than the next attempt of the subscriber.
            subscriber.closeNow();
            subscribe();
        }
        return count;
    }

    /** Whether it has its place in the queue, so that it misses no later reply, also after a reconnect. */
    public boolean isStarted()
    {
        return isStarted && !isDenied();
    }

    public boolean isConnected()
    {
        return subscriber.isConnected() && !isDenied();
    }

    /** Whether it cannot start until an operator has created the topic, or granted access. */
    public boolean isRefused()
    {
        return creation.isRefused() || isDenied();
    }

    /** Whether access control refuses the session or the topic. */
    public boolean isDenied()
    {
        return isDenied;
    }

    /** Null as long as none was found. */
    public BrokerInfo broker()
    {
        return subscriber.broker();
    }

    public ErrorCode fault()
    {
        return subscriber.fault();
    }

    /** Why it has not started. */
    public PerigeeException failure()
    {
        if (isDenied())
        {
            return new PerigeeException(fault(), subscriber.faultDetail());
        }
        return isRefused() ? new PerigeeException(ErrorCode.TOPIC_NOT_FOUND, creation.explanation()) :
            new PerigeeException(ErrorCode.OK == fault() ? ErrorCode.BROKER_UNREACHABLE : fault(),
            "subscribing to " + Replies.TOPIC + " at " + brokerName);
    }

    /** Rises whenever replies may have been skipped. */
    public int gapCount()
    {
        return gapCount;
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long from, final long to, final ErrorCode code)
    {
        gapCount++;
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
        gapCount++;
    }

    @Override
    public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
        gapCount++;
    }

    @Override
    public void close()
    {
        creation.close();
        subscriber.closeNow();
    }

    private void subscribe()
    {
        subscriber = subscribers.apply(
            new Subscription().broker(brokerName).topic(Replies.TOPIC).queue(Replies.QUEUE_ID).tags(tag).fromLatest()
            .skipGaps(true).decompress(false).listener(this));
    }
}
