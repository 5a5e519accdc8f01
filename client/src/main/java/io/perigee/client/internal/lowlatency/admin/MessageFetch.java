package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * Reads messages whose locations are known, one after the other, through a subscriber. Used once, by one thread.
 */
final class MessageFetch implements SubscriptionListener, MessageHandler
{
    /** The broker sends one message, and the next one only after the next seek. */
    private static final int CREDIT_BYTES = 1;
    private static final String TOO_SLOW =
        "it is connected, but the link is too slow for the messages that were found; read them with a subscriber";

    private final ClientContext context;
    private final Function<Subscription, Subscriber> subscribers;
    private final String topic;
    private final List<MessageLocation> locations;
    private Subscriber subscriber;
    private MessageLocation wanted;
    private StoredMessage found;
    private boolean isGone;
    private PerigeeException damage;
    private boolean isCut;

    MessageFetch(
        final ClientContext context,
        final Function<Subscription, Subscriber> subscribers,
        final String topic,
        final List<MessageLocation> locations)
    {
        this.context = context;
        this.subscribers = subscribers;
        this.topic = topic;
        this.locations = locations;
    }

    /** Read the messages, in the order of the locations; those that were deleted since are missing. */
    List<StoredMessage> get(final Duration timeout)
    {
        final List<StoredMessage> messages = new ArrayList<>();
        if (!locations.isEmpty())
        {
            final Deadline deadline = new Deadline(context, timeout);
            try (Subscriber reading = subscribers.apply(subscription()))
            {
                subscriber = reading;
                reading.awaitConnected(timeout);
                long roomBytes = context.get(ClientContext.MAX_FOUND_BYTES);
                for (final MessageLocation location : locations)
                {
                    if (roomBytes <= 0)
                    {
                        isCut = true;
                        break;
                    }
                    await(location, deadline);
                    if (null != found)
                    {
                        messages.add(found);
                        roomBytes -= found.record().length();
                    }
                }
            }
        }
        return messages;
    }

    /** Whether the last locations were left out, because the messages before them are too long. */
    boolean isCut()
    {
        return isCut;
    }

    @Override
    public void onMessage(final RecordView message)
    {
        if (null == found && message.position() == wanted.position() && message.queueId() == wanted.queueId() &&
            message.queueOffset() == wanted.queueOffset())
        {
            found = new StoredMessage(topic, subscriber.broker(), message);
        }
    }

    @Override
    public void onOffsetMoved(
        final String movedTopic,
        final int queueId,
        final long fromOffset,
        final long toOffset,
        final ErrorCode code)
    {
        isGone |= null != wanted && queueId == wanted.queueId() && toOffset != wanted.queueOffset();
    }

    @Override
    public void onMessageDamaged(
        final String damagedTopic, final int queueId, final long queueOffset, final long position, final String file)
    {
        if (null != wanted && position == wanted.position())
        {
            damage = new PerigeeException(ErrorCode.CORRUPT,
                "offset " + queueOffset + " of queue " + queueId + " of '" + topic + "' in " + file);
        }
    }

    private Subscription subscription()
    {
        final Subscription subscription = new Subscription().decompress(false).topic(topic).fromLatest()
            .listener(this).skipGaps(true).creditBytes(CREDIT_BYTES);
        for (final MessageLocation location : locations)
        {
            subscription.queue(location.queueId());
        }
        return subscription;
    }

    private void await(final MessageLocation location, final Deadline deadline)
    {
        wanted = location;
        found = null;
        isGone = false;
        subscriber.seek(location.topicId(), location.queueId(), location.queueOffset());
        while (null == found && !isGone && !isPassed())
        {
            final int workCount = subscriber.poll(this, 1);
            if (null != damage)
            {
                throw damage;
            }
            if (null == found && !isGone)
            {
                final boolean isArriving = ErrorCode.OK == subscriber.fault() && subscriber.isConnected();
                deadline.check(subscriber.fault(), isArriving ? TOO_SLOW : subscriber.faultDetail());
                deadline.idle(workCount);
            }
        }
    }

    /** Whether another message has its offset, because a crash has taken back the wanted one. */
    private boolean isPassed()
    {
        return subscriber.nextOffset(wanted.topicId(), wanted.queueId()) > wanted.queueOffset();
    }
}
