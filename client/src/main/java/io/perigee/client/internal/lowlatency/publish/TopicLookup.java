package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.BrokerInfo;
import io.perigee.client.GroupAssignment.Queue;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.KeyRoute;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.access.Right;
import org.agrona.DirectBuffer;

import java.util.List;

/**
 * A topic whose id and queues are looked up in each session, and again from time to time.
 */
final class TopicLookup implements PublishedTopic
{
    private final String name;
    private final TopicLookups owner;
    private int topicId;
    /** Its id in an earlier session; 0 if it had none, or that is checked. */
    private int formerId;
    private int queueCount;
    private boolean isWritable = true;
    private boolean keepsLastValues;
    /** Whether it is known to have changed since the last answer. */
    private boolean isOutdated;
    private boolean isQueued;
    private long requestedNs;
    private ErrorCode fault = ErrorCode.OK;
    private boolean followsRoute;
    /** Why a query has brought no complete route with this broker. */
    private ErrorCode routeFault = ErrorCode.OK;
    /** Null until a complete route is known. */
    private KeyRoute route;
    private boolean hasOtherBrokers;
    private Queue lastKeyQueue;

    TopicLookup(final String name, final TopicLookups owner)
    {
        this.name = name;
        this.owner = owner;
    }

    @Override
    public String name()
    {
        return name;
    }

    @Override
    public boolean isResolved()
    {
        return 0 != topicId;
    }

    @Override
    public int queueCount()
    {
        return queueCount;
    }

    @Override
    public boolean isWritable()
    {
        return isWritable;
    }

    @Override
    public boolean keepsLastValues()
    {
        return keepsLastValues;
    }

    @Override
    public ErrorCode fault()
    {
        return fault;
    }

    @Override
    public String explanation()
    {
        return ErrorCode.ACCESS_DENIED == fault ? explanation(fault) : owner.connection().explanation();
    }

    @Override
    public ErrorCode refusal()
    {
        return !isResolved() && AccessRefusals.contains(fault) ? fault : owner.connection().refusal();
    }

    @Override
    public String explanation(final ErrorCode refusal)
    {
        final Connection connection = owner.connection();
        return connection.isRefused() ? connection.refusalExplanation() : switch (refusal)
        {
            case ACCESS_DENIED -> connection.needs(Right.WRITE, name);
            case QUOTA_EXCEEDED -> AccessRefusals.WAITING_QUOTA;
            case KEY_AT_OTHER_BROKER -> null == lastKeyQueue ? "" :
                "it is queue " + lastKeyQueue.queueId() + " of '" + name + "' at " + lastKeyQueue.broker();
            default -> "";
        };
    }

    @Override
    public void refresh()
    {
        isOutdated = true;
        clearFault();
        owner.restart(this);
    }

    @Override
    public boolean forgetId()
    {
        if (isResolved())
        {
            topicId = 0;
            refresh();
        }
        return ErrorCode.OK == fault;
    }

    @Override
    public int queueOfKey(final DirectBuffer key, final int offset, final int length)
    {
        final boolean needsRoute = isResolved() && (keepsLastValues || !owner.takesNamedBroker());
        if (needsRoute && null == route && !followRoute())
        {
            return (int)Publisher.BACK_PRESSURED;
        }
        if (!needsRoute || !hasOtherBrokers)
        {
            return KeyRoute.withinBroker(key, offset, length, queueCount);
        }
        lastKeyQueue = route.queueOf(key, offset, length);
        return isOwnBroker(lastKeyQueue.broker()) ?
            lastKeyQueue.queueId() : (int)Publisher.KEY_AT_OTHER_BROKER;
    }

    /** Whether its last values wait for a route that is due soon. Other topics need one only for their first key. */
    boolean awaitsRoute()
    {
        return keepsLastValues && !followRoute() && ErrorCode.NAMESERVER_UNREACHABLE != routeFault;
    }

    /** Returns whether the route is known. */
    private boolean followRoute()
    {
        if (!followsRoute)
        {
            followsRoute = true;
            owner.followRoute(this);
        }
        return null != route;
    }

    /** Why keys cannot be placed; OK if they can, or no query has failed. */
    ErrorCode routeFault()
    {
        return null == route ? routeFault : ErrorCode.OK;
    }

    /** The last complete route stays in use while the NameServers are away. */
    void onRoute(final List<BrokerInfo> brokers, final ErrorCode code)
    {
        if (brokers.stream().anyMatch((broker) -> isOwnBroker(broker.name())))
        {
            route = new KeyRoute(name, brokers);
            hasOtherBrokers = brokers.size() > 1 && !route.isEmpty();
        }
        else
        {
            routeFault = ErrorCode.NAMESERVER_UNREACHABLE == code ? code : ErrorCode.ROUTE_INCOMPLETE;
        }
    }

    private boolean isOwnBroker(final String brokerName)
    {
        return owner.connection().broker().name().equals(brokerName);
    }

    @Override
    public int maxLengthBytes()
    {
        return owner.maxLengthBytes();
    }

    @Override
    public long timeMs()
    {
        return owner.timeMs();
    }

    /** The result of an offer without a session, or while the topic is not resolved. */
    long unresolved()
    {
        return ErrorCode.TOPIC_NOT_FOUND == fault ? Publisher.TOPIC_NOT_FOUND :
            ErrorCode.OK == refusal() ? Publisher.NOT_CONNECTED : Publisher.REFUSED;
    }

    /** The result of an offer to a queue that is not one of the topic's. */
    long unknownQueue(final int queueId)
    {
        return isOutdated && queueId >= 0 ? Publisher.NOT_CONNECTED : Publisher.QUEUE_NOT_FOUND;
    }

    boolean isOf(final TopicLookups lookups)
    {
        return owner == lookups;
    }

    int topicId()
    {
        return topicId;
    }

    /** Whether its id from an earlier session is no longer valid. Each change is reported once. */
    boolean takeIdChange()
    {
        final boolean isChanged =
            0 != formerId && formerId != topicId && (isResolved() || ErrorCode.TOPIC_NOT_FOUND == fault);
        formerId = 0;
        return isChanged;
    }

    void onSessionEnded()
    {
        formerId = 0 == formerId ? topicId : formerId;
        topicId = 0;
        clearFault();
    }

    void clearFault()
    {
        fault = ErrorCode.OK;
    }

    /** Whether it waits for its turn to be requested. */
    boolean isQueued()
    {
        return isQueued;
    }

    void isQueued(final boolean isWaiting)
    {
        isQueued = isWaiting;
    }

    long requestedNs()
    {
        return requestedNs;
    }

    void onRequested(final long nowNs)
    {
        requestedNs = nowNs;
    }

    void onNotice(final TopicReplyDecoder notice)
    {
        if (topicId == notice.topicId())
        {
            keepsLastValues = notice.keepsLastValues() > 0;
        }
    }

    void onReply(final TopicReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        if (ErrorCode.OK == status && isResolved() && topicId != reply.topicId())
        {
            // Sends with the old id are refused before the next answer, so no new send overtakes their repetition.
            forgetId();
        }
        else if (ErrorCode.OK == status && reply.topicId() > 0 && reply.queueCount() > 0)
        {
            isOutdated = false;
            topicId = reply.topicId();
            queueCount = reply.writeQueueCount();
            isWritable = Permission.isWritable(reply.permission() & reply.brokerPermission());
            keepsLastValues = reply.keepsLastValues() > 0;
            clearFault();
        }
        else
        {
            if (ErrorCode.TOPIC_NOT_FOUND == status)
            {
                topicId = 0;
                queueCount = 0;
                keepsLastValues = false;
            }
            fault = ErrorCode.OK == status ? ErrorCode.FRAME_INVALID : status;
        }
    }
}
