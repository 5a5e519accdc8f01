package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.Feed;
import io.perigee.client.MessageBatch;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

import java.time.Duration;

/**
 * The application's side of a feed: checks the positions, leaves out repeats, and waits for room. Its publisher sends,
 * and the {@link FeedSession} of that publisher opens the feed and repeats sends.
 */
public final class DefaultFeed implements Feed
{
    /** A program that only offers still reads its answers this often. */
    private static final long POLL_INTERVAL_US = 100;

    private final OutgoingMessage bodyOnly = new OutgoingMessage();
    private final ClientContext context;
    private final String name;
    private final DefaultPublisher publisher;
    private final PublisherSessions sessions;
    private final FeedSession feed;
    private final CallGuard guard;
    private final Deadline waits;
    /** The born time of the last message before the last poll of an offer. */
    private long polledUs;
    /** The last position that was sent or left out. */
    private long offeredPosition;
    /** Whether that position was left out. */
    private boolean isRepeat;
    private boolean hasLoggedRepeat;

    /** @param publisher an idempotent one for the topic at that broker, which was not polled yet. */
    public DefaultFeed(
        final ClientContext context, final String name, final String brokerName, final DefaultPublisher publisher)
    {
        this.context = context;
        this.name = name;
        this.publisher = publisher;
        sessions = publisher.sessions();
        feed = new FeedSession(context, name, publisher.topic().name(), brokerName, sessions);
        sessions.feed = feed;
        guard = publisher.guard();
        waits = new Deadline(context, 0);
    }

    @Override
    public long awaitPosition(final Duration timeout)
    {
        final Deadline deadline = new Deadline(context, timeout);
        try
        {
            if (feed.position() < 0 && !publisher.isClosed())
            {
                publisher.awaitConnected(timeout);
            }
        }
        finally
        {
            throwIfStopped();
        }

        for (int workCount = poll(); publisher.inFlight() > 0 || publisher.isClosed(); workCount = poll())
        {
            checkOpen();
            sessions.connection.check(deadline);
            deadline.idle(workCount);
        }
        return feed.position();
    }

    @Override
    public long position()
    {
        return feed.position();
    }

    @Override
    public PublishedTopic topic()
    {
        return publisher.topic();
    }

    @Override
    public PublishedTopic addTopic(final String topic)
    {
        return publisher.addTopic(topic);
    }

    @Override
    public void offer(final long position, final OutgoingMessage message)
    {
        for (long result = tryOffer(position, message); result < 0; result = tryOffer(position, message))
        {
            awaitRoom(result, position, null == message.topic() ? topic() : message.topic());
        }
        pollIfDue();
    }

    @Override
    public void offer(final long position, final DirectBuffer buffer, final int offset, final int length)
    {
        offer(position, bodyOnly.body(buffer, offset, length));
    }

    @Override
    public void offerBatch(
        final long position, final PublishedTopic target, final int queueId, final MessageBatch batch)
    {
        long result;
        while ((result = tryOfferBatch(position, target, queueId, batch)) < 0)
        {
            awaitRoom(result, position, target);
        }
        pollIfDue();
    }

    @Override
    public long tryOffer(final long position, final OutgoingMessage message)
    {
        if (Delay.NONE != message.delayKind())
        {
            throw new IllegalArgumentException("a feed sends no delayed messages: use a publisher");
        }

        final long outer = guard.enter();
        try
        {
            final long result = begin(position);
            return 0 != result ? result : onResult(position, publisher.offer(message));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public long tryOfferBatch(
        final long position, final PublishedTopic target, final int queueId, final MessageBatch batch)
    {
        final long outer = guard.enter();
        try
        {
            final long result = begin(position);
            return 0 != result ? result : onResult(position, publisher.offerBatch(target, queueId, batch));
        }
        finally
        {
            guard.leave(outer);
        }
    }

    @Override
    public int poll()
    {
        final int workCount = publisher.poll();
        throwIfStopped();
        return workCount;
    }

    @Override
    public boolean isConnected()
    {
        return publisher.isConnected();
    }

    @Override
    public ErrorCode fault()
    {
        return null == feed.failure() ? publisher.fault() : feed.failure().code();
    }

    @Override
    public int maxMessageLengthBytes()
    {
        return publisher.maxMessageLengthBytes();
    }

    @Override
    public void close()
    {
        publisher.close();
    }

    @Override
    public void closeNow()
    {
        publisher.closeNow();
    }

    /** Returns 0 if the message is to be sent, and otherwise the result of its offer. */
    private long begin(final long position)
    {
        throwIfStopped();
        if (position < Math.max(1, offeredPosition))
        {
            throw new PerigeeException(ErrorCode.FEED_POSITION_INVALID, "feed '" + name + "' was offered " + position +
                (0 == offeredPosition ? "" : " after " + offeredPosition));
        }
        if (publisher.isClosed() || feed.position() < 0)
        {
            return publisher.isClosed() ? Publisher.CLOSED : Publisher.NOT_CONNECTED;
        }
        if (position == offeredPosition || position <= feed.position())
        {
            onRepeat(position);
            return position;
        }

        sessions.sends.feedPosition(position);
        return 0;
    }

    private long onResult(final long position, final long result)
    {
        if (result < 0)
        {
            return result;
        }
        offeredPosition = position;
        isRepeat = false;
        feed.onSent(position);
        return position;
    }

    private void onRepeat(final long position)
    {
        offeredPosition = position;
        isRepeat = true;
        if (!hasLoggedRepeat)
        {
            hasLoggedRepeat = true;
            guard.reporter().warn("it leaves out position " + position + " and later repeats. The broker has stored " +
                "up to " + feed.position() + ". If the source has started its numbers again, use a new name.");
        }
    }

    /** The born time saves a second reading of the clock. A repeat has none, so it always polls. */
    private void pollIfDue()
    {
        final long bornUs = sessions.sends.lastBornTimestampUs();
        if (isRepeat || Math.abs(bornUs - polledUs) >= POLL_INTERVAL_US)
        {
            polledUs = bornUs;
            poll();
        }
    }

    private void awaitRoom(final long result, final long position, final PublishedTopic target)
    {
        checkOpen();
        if (!OfferResults.isPending(result) && Publisher.REFUSED != result)
        {
            throw new PerigeeException(OfferResults.codeOf(result, target),
                "position " + position + " of feed '" + name + "' for '" + target.name() + "' is not sent");
        }
        waits.checkInterrupt();
        waits.idle(poll());
    }

    private void checkOpen()
    {
        if (publisher.isClosed())
        {
            throw new PerigeeException(ErrorCode.CLIENT_CLOSED, "feed '" + name + "' is closed");
        }
    }

    private void throwIfStopped()
    {
        final PerigeeException failure = feed.failure();
        if (null != failure)
        {
            throw new PerigeeException(failure.code(), failure.getMessage());
        }
    }
}
