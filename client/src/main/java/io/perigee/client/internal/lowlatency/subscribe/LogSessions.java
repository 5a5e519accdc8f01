package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogProgress;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogRange;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogStream;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import io.perigee.transport.session.SessionHandshake;

import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The start of a subscriber in log order: each pair of sessions continues at the bookmark. If that would skip a
 * message, the subscriber stops for good.
 */
final class LogSessions extends SessionPair
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(250);

    final LogProgress progress;
    final LogStream delivery;

    private final LogBounds bounds;

    /** Whether the session is known to be with the only broker of the topics, or with the named one. */
    private boolean isAtItsBroker;
    private long pauseEndNs;
    private boolean isDescribed;
    private boolean hasBounds;

    LogSessions(final ClientContext context, final Subscription subscription)
    {
        super(context, subscription, Connection.ANY_REPLICA);
        progress = new LogProgress(subscription.bookmark());
        final LogRange range = new LogRange(subscription, topics);
        delivery = new LogStream(context, subscription, topics, progress, range, this::onRefusal);
        bounds = new LogBounds(this, subscription.period(), range, this::onCut);
        isAtItsBroker = null == soleBroker;
    }

    @Override
    LogStream delivery()
    {
        return delivery;
    }

    @Override
    void onOpen()
    {
        pauseEndNs = requestPollNs;
        delivery.connect(connection.broker(), requestPollNs);
    }

    @Override
    void onEnded(final ErrorCode code)
    {
        isDescribed = false;
        hasBounds = false;
    }

    @Override
    boolean isReading()
    {
        return (delivery.isConfirmed() || delivery.isAtEnd()) && delivery.session().isOpen();
    }

    @Override
    void reportProgress(final boolean isBehind)
    {
        if (isBehind)
        {
            delivery.reportProgress();
        }
    }

    @Override
    void sample(final CounterTable.Levels out)
    {
        out.lagBytes(Math.max(0, delivery.lagBytes()));
    }

    @Override
    int pollDelivery(final long nowNs, final MessageHandler handler, final int limit)
    {
        final int delivered = delivery.poll(nowNs, handler, limit);
        if (!delivery.isConfirmed())
        {
            pollStart();
        }
        return delivered;
    }

    @Override
    void pollRequests()
    {
        connection.poll(requestPollNs, FRAME_LIMIT);
        if (session.isOpen() && !isDescribed && requestPollNs - pauseEndNs >= 0)
        {
            describe();
        }
        if (!isAtItsBroker)
        {
            checkBroker();
        }
        hasBounds = session.isOpen() && isDescribed && !delivery.isAtEnd() && bounds.poll(requestPollNs);
        followDelivery();
    }

    private void pollStart()
    {
        if (hasBounds && isAtItsBroker && !isStopped() && session.isOpen() &&
            delivery.session().isOpen())
        {
            final SessionHandshake lane = delivery.session().handshake();
            if (lane.logId() == session.handshake().logId() && lane.term() == session.handshake().term())
            {
                delivery.pull();
            }
            else
            {
                // The ids of the topics may mean others now.
                session.end(ErrorCode.TERM_ENDED, "");
            }
        }
    }

    private void checkBroker()
    {
        if (soleBroker.hasAllRoutes() && session.isOpen())
        {
            isAtItsBroker = !soleBroker.hasOtherThan(connection.broker().name());
            if (!isAtItsBroker)
            {
                session.end(ErrorCode.TOPIC_CHANGED, "the topics are at " + soleBroker.brokers());
            }
        }
        else if (isDescribed)
        {
            connection.fault(soleBroker.fault(), "");
        }
    }

    private void describe()
    {
        isDescribed = describeMissing(session.handshake().maxInFlight());
        if (isDescribed)
        {
            bounds.begin(!progress.isKnown(), requestPollNs);
        }
    }

    /** The master may keep more than this replica. */
    private void onCut(final String explanation)
    {
        isDescribed = false;
        stopOrWait(ErrorCode.PERIOD_INCOMPLETE, explanation);
    }

    @Override
    void onDescription(final TopicSubscription topic, final Answer answer)
    {
        final long logId = session.handshake().logId();
        final boolean isSameLog = logId == progress.logId();
        if (ErrorCode.ACCESS_DENIED == answer.status())
        {
            pause(ErrorCode.ACCESS_DENIED, connection.needs(Right.READ, topic.name()));
        }
        else if (!isReplaced(topic, answer))
        {
            final ErrorCode status = topic.onReply(answer.topic(), logId, false, SubscriptionListener.NONE);
            if (ErrorCode.OK == status)
            {
                topics.onDescribed(topic);
            }
            else
            {
                pause(status, topic.name());
            }
        }
        else if (!isAtItsBroker && !isSameLog && ErrorCode.OK != answer.status())
        {
            // Without a route, this may be another broker than that of the bookmark.
            pause(answer.status(), topic.name());
        }
        else
        {
            stopOrWait(isSameLog ? ErrorCode.TOPIC_DELETED : ErrorCode.BOOKMARK_OF_OTHER_LOG,
                "'" + topic.name() + (ErrorCode.OK != answer.status() ? "' does not exist" :
                isSameLog ? "' is a new topic" : "' is in log " + logId));
        }
    }

    /** Whether the broker lacks the topic that the bookmark was made for. Ids only rise within a log. */
    private boolean isReplaced(final TopicSubscription topic, final Answer answer)
    {
        if (0 == progress.lastTopicId() || ErrorCode.OK != answer.status())
        {
            return 0 != progress.lastTopicId() && ErrorCode.TOPIC_NOT_FOUND == answer.status();
        }

        final int topicId = answer.topic().topicId();
        return wasConnected() ? topicId != topic.topicId() : topicId > progress.lastTopicId();
    }

    private void onRefusal(final ErrorCode code, final String detail)
    {
        switch (code)
        {
            // The next session finds out which topic it is.
            case TOPIC_NOT_FOUND -> session.end(ErrorCode.TOPIC_CHANGED, "");
            case ACCESS_DENIED -> connection.fault(code, Stream.of(topics.topics())
                .map((topic) -> connection.needs(Right.READ, topic.name())).collect(Collectors.joining("; ")));
            default ->
            {
                if (code.kind().stopsClient())
                {
                    stop(code, detail);
                }
                else
                {
                    connection.fault(code, detail);
                }
            }
        }
    }

    /** A slave, a follower or a former leader may only be late. */
    private void stopOrWait(final ErrorCode code, final String detail)
    {
        final boolean isFormerLeader = 0 != connection.broker().memberId() &&
            session.handshake().logId() == progress.logId() && session.handshake().term() < progress.term();
        if (connection.broker().isMaster() && !isFormerLeader)
        {
            stop(code, detail);
        }
        else
        {
            pause(ErrorCode.OFFSET_NOT_AVAILABLE, detail);
        }
    }

    private void pause(final ErrorCode code, final String detail)
    {
        connection.fault(code, detail);
        pauseEndNs = requestPollNs + RETRY_NS;
    }

    private void stop(final ErrorCode code, final String detail)
    {
        stopForGood(code, !progress.isKnown() ? detail :
            detail + (detail.isEmpty() ? "" : "; ") + "stopped at " + progress.bookmark());
    }
}
