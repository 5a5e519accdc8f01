package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.ConnectionHandler;
import io.perigee.client.internal.lowlatency.session.SoleBroker;
import io.perigee.client.internal.lowlatency.session.SourceCheck;
import io.perigee.client.internal.lowlatency.subscribe.delivery.PullStream;
import io.perigee.client.internal.lowlatency.subscribe.queue.SubscriberTopics;
import io.perigee.client.internal.lowlatency.subscribe.queue.TopicSubscription;
import io.perigee.client.internal.shared.CounterTable;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The two sessions of a subscriber, which start and end together: one for requests, and one for messages.
 * <ol>
 * <li>The request session opens, and the broker describes the topics. A subscriber that names no broker first checks
 * that they have a {@link SoleBroker}, and otherwise stops for good.
 * <li>A subclass opens the delivery session and supplies the start: the offsets of queues, or a bookmark.
 * <li>The subscriber is connected while it reads. The end of either session ends both, and the next pair continues
 * after the last message that was handed out.
 * </ol>
 */
abstract class SessionPair implements ConnectionHandler
{
    static final int FRAME_LIMIT = 64;

    /** While messages flow, the request lane has nothing urgent, and is kept off the hot path. */
    private static final long REQUEST_POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(500);

    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long SAMPLE_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(100);

    final CounterTable counters;
    final SubscriberTopics topics;
    final Connection connection;
    final BrokerSession session;
    final SourceCheck source;
    /** Null if the subscription names its broker. */
    final SoleBroker soleBroker;
    final NanoClock clock;
    /** The time of the last call of {@link #pollRequests()}. */
    long requestPollNs;

    private final SubscriptionListener listener;
    private final CounterTable.Levels levels;
    private final BoundCalls<TopicSubscription> describing;
    /** The fault of the source that the listener has got last. */
    private ErrorCode reportedFault = ErrorCode.OK;
    /** Why the subscriber has stopped for good; null while it runs. */
    private PerigeeException stop;
    private String stopDetail;
    private boolean areRoutesKnown;
    private boolean wasConnected;
    private boolean isConnected;
    private boolean hasCaughtUp;
    private long reportNs;
    private long sampleNs;

    /** @param brokerId the replica to connect to, or {@link Connection#ANY_REPLICA}. */
    SessionPair(final ClientContext context, final Subscription subscription, final int brokerId)
    {
        clock = context.nanoClock();
        counters = context.monitor().counters();
        levels = counters.addLevels();
        listener = subscription.listener();
        topics = new SubscriberTopics(subscription.topics());
        connection = new Connection(context, topics.topics()[0].name(), subscription.broker(), brokerId, this)
            .countReconnects();
        session = connection.session();
        describing = connection.calls().bind(this::onDescription);
        requestPollNs = clock.nanoTime();
        sampleNs = requestPollNs;
        soleBroker = SoleBroker.of(context, subscription);
        areRoutesKnown = null == soleBroker;
        source = new SourceCheck(connection, requestPollNs).soleBroker(soleBroker);
        if (!subscription.hasGroup())
        {
            connection.leaveStaleReplicas();
        }
    }

    abstract PullStream<?> delivery();

    /** The request session has opened, and no topic is described. */
    abstract void onOpen();

    abstract void onDescription(TopicSubscription topic, Answer answer);

    /** Poll the connection, and send the requests that are due. */
    abstract void pollRequests();

    /** Hand out messages, send the pulls that are due, and return the number of messages. */
    abstract int pollDelivery(long nowNs, MessageHandler messageHandler, int messageLimit);

    /** Whether the start is complete, and the delivery session is open. */
    abstract boolean isReading();

    /**
     * Called once a second while the subscriber is connected, so that the broker can list its lag.
     *
     * @param isBehind whether no poll of that second has run out of messages.
     */
    abstract void reportProgress(boolean isBehind);

    /** Write the levels that the application watches. */
    abstract void sample(CounterTable.Levels out);

    /** Both sessions have ended. */
    abstract void onEnded(ErrorCode code);

    /** Returns the number of messages that were handed out. */
    int poll(final MessageHandler messageHandler, final int messageLimit)
    {
        final int delivered = null == stop ? pollRunning(messageHandler, messageLimit) : 0;
        if (null != stop)
        {
            close();
            throw stop;
        }

        return delivered;
    }

    /** Each poll throws the first such error from now on. */
    final void stopForGood(final ErrorCode code, final String detail)
    {
        if (null == stop)
        {
            stopDetail = detail;
            stop = new PerigeeException(code, detail);
        }
    }

    /** Why the subscriber does not read all that it should; OK if it does. */
    final ErrorCode fault()
    {
        return null != stop ? stop.code() : ErrorCode.OK == ownFault() ? source.fault() : ownFault();
    }

    final String faultDetail()
    {
        final boolean isOnlyStale = ErrorCode.OK == ownFault() && ErrorCode.OK != source.fault();
        return null != stop ? stopDetail : isOnlyStale ? source.explanation() : ownFaultDetail();
    }

    /** The fault while the subscriber runs, apart from a stale replica. */
    ErrorCode ownFault()
    {
        return connection.fault();
    }

    String ownFaultDetail()
    {
        return connection.explanation();
    }

    final boolean isStopped()
    {
        return null != stop;
    }

    final boolean wasConnected()
    {
        return wasConnected;
    }

    private int pollRunning(final MessageHandler messageHandler, final int messageLimit)
    {
        final long nowNs = clock.nanoTime();
        if (!isConnected || hasUrgentRequests() || nowNs - requestPollNs >= REQUEST_POLL_INTERVAL_NS)
        {
            requestPollNs = nowNs;
            checkSoleBroker(nowNs);
            pollRequests();
            checkSource(nowNs);
            if (nowNs - sampleNs >= SAMPLE_INTERVAL_NS && counters.isWatched())
            {
                sampleNs = nowNs;
                sample(levels);
            }
        }
        else if (awaitsAnswers())
        {
            connection.poll(nowNs, FRAME_LIMIT);
        }
        if (delivery().session().isIdle())
        {
            return 0;
        }
        final int delivered = pollDelivery(nowNs, messageHandler, messageLimit);
        if (isConnected != isReading())
        {
            onReadingChanged(nowNs);
        }
        if (delivered > 0 && null != soleBroker)
        {
            soleBroker.onBusy();
        }
        hasCaughtUp |= 0 == delivered && !delivery().invoker().isAtLimit();
        if (isConnected && nowNs - reportNs >= REPORT_INTERVAL_NS)
        {
            reportNs = nowNs;
            reportProgress(!hasCaughtUp);
            hasCaughtUp = false;
        }
        followDelivery();
        delivery().invoker().rethrowFailure();
        return delivered;
    }

    /** Whether requests must be sent without waiting for the interval. */
    boolean hasUrgentRequests()
    {
        return false;
    }

    /** Whether answers must be read without waiting for the interval. */
    boolean awaitsAnswers()
    {
        return false;
    }

    final boolean isConnected()
    {
        return isConnected;
    }

    /** Returns false if there was no room for the request. */
    final boolean describe(final TopicSubscription topic)
    {
        return describing.add(topic, connection.calls().requests().topicDescribe(topic.name(), 0));
    }

    /** Request the descriptions that this session lacks, and return whether it has all. */
    final boolean describeMissing(final int maxUnanswered)
    {
        boolean hasAll = true;
        for (final TopicSubscription topic : topics.topics())
        {
            hasAll &= topic.isDescribed();
            if (!topic.isDescribed() && areRoutesKnown && null == stop && !describing.contains(topic) &&
                describing.size() < maxUnanswered)
            {
                describe(topic);
            }
        }
        return hasAll;
    }

    final int unansweredDescriptions()
    {
        return describing.size();
    }

    /** End the request session if the delivery session has ended. */
    final void followDelivery()
    {
        final BrokerSession lane = delivery().session();
        if (lane.isIdle() && session.isOpen())
        {
            session.end(lane.endCode(), lane.endExplanation());
        }
    }

    void close()
    {
        if (!connection.isClosed())
        {
            if (null != soleBroker)
            {
                soleBroker.close();
            }
            levels.close();
            connection.close();
            end(ErrorCode.SHUTTING_DOWN);
        }
    }

    @Override
    public final void onSessionOpen()
    {
        explainSessionEnd(session);
        Stream.of(topics.topics()).forEach(TopicSubscription::onSessionOpen);
        onOpen();
    }

    @Override
    public final void onSessionEnded(final ErrorCode code, final String explanation)
    {
        end(code);
        listener.onDisconnected(code, explanation);
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return connection.calls().onFrame(templateId, buffer, offset);
    }

    private void checkSoleBroker(final long nowNs)
    {
        if (null == soleBroker)
        {
            return;
        }

        areRoutesKnown = soleBroker.poll(nowNs);
        if (!wasConnected && soleBroker.brokers().size() > 1)
        {
            stopForGood(ErrorCode.BROKER_NOT_NAMED, "the topics are at " + String.join(", ", soleBroker.brokers()));
        }
        else if (!areRoutesKnown && session.isOpen())
        {
            connection.fault(soleBroker.fault(), "");
        }
    }

    private void checkSource(final long nowNs)
    {
        if (source.isDue(nowNs))
        {
            source.check(delivery().session(), isConnected, nowNs);
            reportSource();
        }
    }

    private void reportSource()
    {
        if (reportedFault == source.fault())
        {
            return;
        }
        reportedFault = source.fault();
        levels.isStale(ErrorCode.OK != reportedFault);
        if (ErrorCode.OK == reportedFault)
        {
            listener.onCurrent();
        }
        else
        {
            listener.onStale(reportedFault, source.explanation());
        }
    }

    private void onReadingChanged(final long nowNs)
    {
        isConnected = !isConnected;
        if (isConnected)
        {
            reportNs = requestPollNs;
            wasConnected = true;
            explainSessionEnd(delivery().session());
            connection.clearFailures();
            source.onConnected(delivery().session(), nowNs);
            listener.onConnected();
            reportSource();
        }
    }

    private void end(final ErrorCode code)
    {
        delivery().close();
        isConnected = false;
        onEnded(code);
    }

    private void explainSessionEnd(final BrokerSession opened)
    {
        if (connection.explainSessionEnd(opened))
        {
            listener.onSessionEndExplained(connection.lastSessionEnd());
        }
    }
}
