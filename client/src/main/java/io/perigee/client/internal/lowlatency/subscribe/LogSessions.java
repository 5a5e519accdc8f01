package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogProgress;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogStream;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;
import io.perigee.transport.session.SessionHandshake;

import java.util.Set;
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

    /** Null if the subscription names its broker, and after the check. */
    private SoleBroker soleBroker;
    private long pauseEndNs;
    private boolean isDescribed;
    private boolean wasConnected;
    private PerigeeException stop;
    private String stopDetail;

    LogSessions(final ClientContext context, final Subscription subscription)
    {
        super(context, subscription, Connection.ANY_REPLICA);
        progress = new LogProgress(subscription.bookmark());
        delivery = new LogStream(context, subscription, topics, progress, this::onRefusal);
        soleBroker = subscription.broker().isEmpty() ? new SoleBroker(context, subscription.topics()) : null;
    }

    @Override
    int poll(final MessageHandler messageHandler, final int messageLimit)
    {
        final int delivered = null == stop ? super.poll(messageHandler, messageLimit) : 0;
        if (null != stop)
        {
            close();
            throw stop;
        }
        return delivered;
    }

    @Override
    LogStream delivery()
    {
        return delivery;
    }

    ErrorCode fault()
    {
        if (null != stop)
        {
            return stop.code();
        }
        return isOnlyStale() ? source.fault() : connection.fault();
    }

    String faultDetail()
    {
        if (null != stop)
        {
            return stopDetail;
        }
        return isOnlyStale() ? source.explanation() : connection.explanation();
    }

    @Override
    void close()
    {
        if (!connection.isClosed())
        {
            endBrokerCheck();
            super.close();
        }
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
    }

    @Override
    boolean isReading()
    {
        return delivery.isConfirmed() && delivery.session().isOpen();
    }

    @Override
    void onConnected()
    {
        wasConnected = true;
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
        if (null != soleBroker)
        {
            checkBroker();
        }
        followDelivery();
    }

    private boolean isOnlyStale()
    {
        return ErrorCode.OK == connection.fault() && ErrorCode.OK != source.fault();
    }

    private void pollStart()
    {
        if (isDescribed && null == soleBroker && null == stop && session.isOpen() && delivery.session().isOpen())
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
        final boolean isComplete = soleBroker.poll();
        final Set<String> brokers = soleBroker.brokers();
        if (brokers.size() > 1)
        {
            stop(ErrorCode.BROKER_NOT_NAMED, String.join(", ", brokers));
        }
        else if (isComplete && session.isOpen() && !brokers.contains(connection.broker().name()))
        {
            session.end(ErrorCode.TOPIC_CHANGED, "the topics are at " + brokers);
        }
        else if (isComplete && session.isOpen())
        {
            endBrokerCheck();
        }
        else if (isDescribed)
        {
            connection.fault(soleBroker.fault(), "");
        }
    }

    private void endBrokerCheck()
    {
        if (null != soleBroker)
        {
            soleBroker.close();
            soleBroker = null;
        }
    }

    private void describe()
    {
        isDescribed = describeMissing(session.handshake().maxInFlight());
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
        else if (null != soleBroker && !isSameLog && ErrorCode.OK != answer.status())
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
        return wasConnected ? topicId != topic.topicId() : topicId > progress.lastTopicId();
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
        if (null == stop)
        {
            stopDetail = !progress.isKnown() ? detail :
                detail + (detail.isEmpty() ? "" : "; ") + "stopped at " + progress.bookmark();
            stop = new PerigeeException(code, stopDetail);
        }
    }
}
