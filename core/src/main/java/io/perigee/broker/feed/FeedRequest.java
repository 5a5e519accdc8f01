package io.perigee.broker.feed;

import io.perigee.broker.request.ClientSession;
import io.perigee.broker.request.Clients;
import io.perigee.broker.request.Request;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.request.Server;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.FeedReplyEncoder;
import io.perigee.protocol.FeedRequestDecoder;
import io.perigee.protocol.FeedState;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageHeaderEncoder;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

import java.util.concurrent.TimeUnit;

/**
 * Starts, resumes or closes an instance of a feed, or deletes its name. The answer waits for the end of the log, so the
 * position in it is as safe as an acknowledged message.
 */
final class FeedRequest extends Request
{
    /** Leaves a quarter of the names to the other users. */
    private static final int MAX_FEEDS_OF_USER = FeedLayout.MAX_FEEDS / 4 * 3;

    private final FeedCoordinator feeds;
    private long instanceId;
    /** Of the frame, and then of the answer. */
    private long position;
    private int epoch;
    private boolean isClosing;
    private String name;
    private String topic;
    /** The session of the instance that this one has replaced; null for none. */
    private ClientSession fenced;

    FeedRequest(final FeedCoordinator feeds)
    {
        super(FeedRequestDecoder.TEMPLATE_ID);
        this.feeds = feeds;
    }

    @Override
    public RequestKind decode(final DirectBuffer buffer, final int offset, final MessageHeaderDecoder header)
    {
        final FeedRequestDecoder frame = new FeedRequestDecoder().wrapAndApplyHeader(buffer, offset, header);
        instanceId = frame.instanceId();
        position = frame.position();
        epoch = frame.epoch();
        isClosing = 1 == frame.isClosing();
        name = frame.feedName();
        topic = frame.topicName();
        return 0 == instanceId ? RequestKind.FEED_DELETE : RequestKind.FEED_OPEN;
    }

    @Override
    public String topicName()
    {
        return topic;
    }

    @Override
    public String groupName()
    {
        return null;
    }

    @Override
    public String changeDetail()
    {
        return "feed " + Clients.shortened(name);
    }

    @Override
    public boolean storesMessage()
    {
        return RequestKind.FEED_OPEN == kind && ErrorCode.OK.status() == status;
    }

    @Override
    public boolean serve(final Server server, final long nowNs)
    {
        if (!Names.isGroup(name))
        {
            return finish(ErrorCode.FEED_NAME_INVALID);
        }

        isDurable = true;
        final Feed feed = feeds.table.findOrNew(name);
        if (RequestKind.FEED_DELETE == kind)
        {
            return delete(feed);
        }
        if (isClosing)
        {
            final long end = session == feed.session ? feeds.end(feed, FeedState.CLOSED) : 0;
            return end >= 0 || refuseAppend(end);
        }
        if (null != feed.status && null != session.user && session.user.id() != feed.status.ownerId())
        {
            session.onRefusal(kind.action(), topic, null, ErrorCode.FEED_OF_OTHER_USER);
            return finish(ErrorCode.FEED_OF_OTHER_USER);
        }
        if (null != feed.status && instanceId == feed.status.instanceId())
        {
            return resume(feed);
        }
        if (0 == epoch)
        {
            return start(feed);
        }
        return finish(null == feed.status ? ErrorCode.FEED_NOT_FOUND :
            feed.status.epoch() < epoch ? ErrorCode.FEED_POSITION_LOST : ErrorCode.PRODUCER_REPLACED);
    }

    /** The former instance learns at once that it is fenced, even if it has nothing to send. */
    @Override
    public void complete(final Clients clients)
    {
        super.complete(clients);
        if (null != fenced && session != fenced)
        {
            clients.end(fenced, ErrorCode.PRODUCER_REPLACED);
        }
    }

    @Override
    public int encode(final MutableDirectBuffer buffer, final MessageHeaderEncoder header)
    {
        return new FeedReplyEncoder().wrapAndApplyHeader(buffer, 0, header)
            .position(position).epoch(epoch).status(status).encodedLength();
    }

    private boolean start(final Feed feed)
    {
        // A mistyped topic must not end the running instance.
        if (null == feeds.topics.byName(topic))
        {
            return finish(ErrorCode.TOPIC_NOT_FOUND);
        }
        final long ownerId = null != feed.status ? feed.status.ownerId() : null == session.user ? 0 : session.user.id();
        if (null == feed.status && !hasRoomForName(ownerId))
        {
            return finish(ErrorCode.TOO_MANY_FEEDS);
        }
        if (!feeds.statuses.hasTopic())
        {
            return feeds.statuses.createTopic(this);
        }
        if (null != feed.status && FeedState.OPEN == feed.status.state())
        {
            fenced = feed.session;
            final long end = feeds.end(feed, FeedState.LOST);
            if (end < 0)
            {
                fenced = null;
                return refuseAppend(end);
            }
        }

        return open(feed, new Status(FeedState.OPEN, feeds.table.lastEpoch() + 1, feeds.writer.storeTimestampMs(),
            instanceId, ownerId, TimeUnit.NANOSECONDS.toMillis(session.timeoutNs())));
    }

    private boolean resume(final Feed feed)
    {
        if (feed.position < position)
        {
            position = feed.position;
            return finish(ErrorCode.FEED_POSITION_LOST);
        }
        return FeedState.OPEN == feed.status.state() ?
            attach(feed) : open(feed, feed.status.to(FeedState.OPEN, feeds.writer.storeTimestampMs()));
    }

    private boolean open(final Feed feed, final Status next)
    {
        final long end = feeds.statuses.append(feed, next);
        return end < 0 ? refuseAppend(end) : attach(feed);
    }

    private boolean attach(final Feed feed)
    {
        feeds.attach(feed, session);
        position = feed.position;
        epoch = feed.status.epoch();
        return true;
    }

    private boolean delete(final Feed feed)
    {
        if (null == feed.status || FeedState.OPEN == feed.status.state())
        {
            return finish(null == feed.status ? ErrorCode.FEED_NOT_FOUND : ErrorCode.FEED_IN_USE);
        }
        final Status deleted = feed.status.to(FeedState.DELETED, feeds.writer.storeTimestampMs());
        final long end = feeds.statuses.append(feed, deleted);
        return end >= 0 || refuseAppend(end);
    }

    private boolean hasRoomForName(final long ownerId)
    {
        final int count = feeds.table.count();
        return count < FeedLayout.MAX_FEEDS && (0 == ownerId || count < MAX_FEEDS_OF_USER ||
            feeds.table.all().stream().filter((feed) -> ownerId == feed.status.ownerId()).count() < MAX_FEEDS_OF_USER);
    }
}
