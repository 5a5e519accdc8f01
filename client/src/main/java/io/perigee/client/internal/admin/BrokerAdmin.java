package io.perigee.client.internal.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.FoundMessages;
import io.perigee.client.LastValueInfo;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.StageLatency;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.Names;
import io.perigee.client.internal.session.BrokerQuery;
import io.perigee.client.internal.session.Connection;
import io.perigee.client.internal.session.ConnectionHandler;
import io.perigee.client.internal.session.Deadline;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValueBounds;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Right;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntToLongFunction;
import java.util.function.LongSupplier;

import static io.perigee.client.ClientContext.ADMIN_TOKEN;
import static io.perigee.client.internal.AccessRefusals.NEEDS_ADMIN;
import static io.perigee.client.internal.AccessRefusals.NEEDS_MONITOR;
import static io.perigee.client.internal.admin.PendingRequest.check;

/**
 * Administers one broker. Requests that were not answered when a session is lost are written again in the next one: all
 * of them may be repeated.
 */
public final class BrokerAdmin implements Admin, ConnectionHandler
{
    private static final int FRAME_LIMIT = 16;
    private static final int LAST_VALUES_SCHEMA_VERSION = 12;
    private static final long CONNECTED_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientContext context;
    private final Connection connection;
    private final BrokerSession session;
    private final AdminProxy requests;
    private final PendingRequests pending;
    private final GroupRequests groups;
    private final MessageSearches searches;
    private final TransactionRequests transactions;
    private final AccessRequests access;
    private Duration timeout = TIMEOUT_DEFAULT;
    private boolean isTokenDue;
    private boolean isClosed;

    /**
     * @param brokerName  to ask; empty for any.
     * @param subscribers makes the subscribers that read messages which a search has found.
     */
    public BrokerAdmin(
        final ClientContext context,
        final String brokerName,
        final int brokerId,
        final Function<Subscription, Subscriber> subscribers)
    {
        this.context = context;
        this.connection = new Connection(context, "", brokerName, brokerId, this);
        this.session = connection.session();
        this.requests = new AdminProxy(session, connection.namespace());
        this.pending = new PendingRequests(session);
        this.groups = new GroupRequests(connection, requests, this::send);
        this.searches = new MessageSearches(context, this, requests, connection, brokerName, subscribers);
        this.transactions = new TransactionRequests(context, this, connection);
        this.access = new AccessRequests(context, this, connection);
    }

    @Override
    public Admin timeout(final Duration newTimeout)
    {
        timeout = newTimeout;
        return this;
    }

    @Override
    public TopicInfo createTopic(final String topic, final int queueCount)
    {
        if (queueCount < 1)
        {
            throw new PerigeeException(ErrorCode.QUEUE_COUNT_INVALID, topic);
        }
        return await(requestCreateTopic(topic, queueCount), topic).topic();
    }

    @Override
    public TopicInfo alterTopic(
        final String topic, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        final String name = Names.checkTopic(topic);
        return await(
            manage(name, () -> requests.topicAlter(name, readQueueCount, writeQueueCount, permission)), topic).topic();
    }

    @Override
    public LastValueInfo keepLastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        if (maxKeys < 0)
        {
            throw new PerigeeException(
                ErrorCode.LAST_VALUE_LIMITS_INVALID, LastValueBounds.explain(topic, maxKeys, maxLengthBytes, 0));
        }
        return lastValues(topic, maxKeys, maxLengthBytes);
    }

    @Override
    public LastValueInfo describeLastValues(final String topic)
    {
        return lastValues(topic, UNCHANGED, 0);
    }

    @Override
    public void deleteTopic(final String topic)
    {
        final String name = Names.checkTopic(topic);
        await(manage(name, () -> requests.topicDelete(name)).acceptIfRepeated(ErrorCode.TOPIC_NOT_FOUND), topic);
    }

    @Override
    public void drainBroker()
    {
        alterBroker(Permission.READ);
    }

    @Override
    public void resumeBroker()
    {
        alterBroker(Permission.READ_WRITE);
    }

    @Override
    public boolean isBrokerDrained()
    {
        return !Permission.isWritable(alterBroker(UNCHANGED));
    }

    @Override
    public TopicInfo describeTopic(final String topic)
    {
        return await(requestTopic(topic), topic).topic();
    }

    @Override
    public List<TopicInfo> listTopics()
    {
        return TopicList.read((topicId) -> add(() -> requests.topicDescribe("", topicId)), this::awaitDone);
    }

    @Override
    public QueueOffsets queueOffsets(final String topic, final int queueId)
    {
        final int topicId = describeTopic(topic).topicId();
        final String detail = topic + "/" + queueId;
        final String need = connection.needs(Right.READ, topic);
        return new QueueOffsets(
            topic,
            queueId,
            await(requestOffset(topicId, queueId, 0, RequestProxy.OFFSET_MIN).ifDenied(need), detail).queueOffset(),
            await(requestOffset(topicId, queueId, 0, RequestProxy.OFFSET_MAX).ifDenied(need), detail).queueOffset());
    }

    @Override
    public List<Group> listGroups()
    {
        return groups.list();
    }

    @Override
    public Group describeGroup(final String group)
    {
        return groups.describe(Names.checkGroup(group));
    }

    @Override
    public void deleteGroup(final String group)
    {
        final String name = Names.checkGroup(group);
        await(manage(name, () -> requests.groupDelete(name)).acceptIfRepeated(ErrorCode.GROUP_NOT_FOUND), group);
    }

    @Override
    public Backlog backlog(final int topicId, final int queueId, final long queueOffset)
    {
        final PendingRequest measured = searches.search(() -> requests.backlog(topicId, queueId, queueOffset));
        return check(measured, "topic id " + topicId + ", queue " + queueId).backlog();
    }

    @Override
    public long committedOffset(final String group, final String topic, final int queueId)
    {
        return await(
            requestOffset(describeTopic(topic).topicId(), queueId, groups.id(group), RequestProxy.OFFSET_COMMITTED)
            .ifDenied(connection.needs(Right.READ, topic)), topic + "/" + queueId).queueOffset();
    }

    @Override
    public void resetOffsets(final String group, final String topic, final long queueOffset)
    {
        resetAllQueues(group, topic, (queueId) -> queueOffset);
    }

    @Override
    public void resetOffsetsByTime(final String group, final String topic, final long timestampMs)
    {
        resetAllQueues(group, topic, (queueId) -> searchOffset(topic, queueId, timestampMs).queueOffset());
    }

    @Override
    public void resetQueues(final String group, final String topic, final SortedMap<Integer, Long> queueOffsets)
    {
        groups.reset(group, describeTopic(topic), queueOffsets);
    }

    @Override
    public List<TransactionInfo> listTransactions(final String group, final int maxCount)
    {
        return transactions.list(group, maxCount);
    }

    @Override
    public StoredMessage halfMessage(final long transactionId)
    {
        return transactions.read(transactionId);
    }

    @Override
    public void endTransaction(final long transactionId, final boolean isCommit)
    {
        transactions.end(transactionId, isCommit);
    }

    @Override
    public List<BrokerInfo> replicas(final String topic)
    {
        return new BrokerQuery(context).await(topic, timeout);
    }

    @Override
    public Replica describeReplica()
    {
        return await(add(() -> requests.replica(ReplicaAction.QUERY, 0)).ifDenied(NEEDS_MONITOR), "").replica();
    }

    @Override
    public MemberState members(final int action, final int memberId, final String address)
    {
        return await(add(() -> requests.member(action, memberId, address))
            .ifDenied(ReplicaAction.QUERY == action ? NEEDS_MONITOR : NEEDS_ADMIN), "").member();
    }

    @Override
    public Replica promote()
    {
        return await(add(() -> requests.replica(ReplicaAction.PROMOTE, 0)).ifDenied(NEEDS_ADMIN), "").replica();
    }

    @Override
    public void requireSlaves(final int count)
    {
        await(add(() -> requests.replica(ReplicaAction.REQUIRE_SLAVES, count)).ifDenied(NEEDS_ADMIN),
            count + " slaves");
    }

    @Override
    public List<StageLatency> stageLatencies()
    {
        return LatencyRequests.collect(requests, this::send);
    }

    @Override
    public AccessStatus applyPolicy(final Policy policy)
    {
        return access.apply(policy);
    }

    @Override
    public Policy policy()
    {
        return access.read();
    }

    @Override
    public AccessStatus accessStatus()
    {
        return access.status();
    }

    @Override
    public String protocolVersion()
    {
        return session.handshake().protocolVersion();
    }

    @Override
    public FoundMessages queryMessage(
        final String topic,
        final String key,
        final int maxCount,
        final long beginTimestampMs,
        final long endTimestampMs)
    {
        if (maxCount < 1)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID, "the number of messages must be 1 or more");
        }
        final int topicId = describeTopic(topic).topicId();
        final LongSupplier search =
            requests.keySearch(RequestProxy.SEARCH_KEY, topicId, key, maxCount, beginTimestampMs, endTimestampMs);

        return searches.find(topic, search, (message) -> message.hasKey(key));
    }

    @Override
    public FoundMessages queryByUniqueId(final String topic, final String uniqueId)
    {
        final int topicId = describeTopic(topic).topicId();
        final LongSupplier search = requests.keySearch(
            RequestProxy.SEARCH_UNIQUE_ID, topicId, uniqueId, MAX_FOUND, Long.MIN_VALUE, Long.MAX_VALUE);

        return searches.find(topic, search, (message) -> uniqueId.equals(message.uniqueId()));
    }

    @Override
    public StoredMessage messageAt(final InetSocketAddress address, final long position)
    {
        return searches.at(address, position);
    }

    @Override
    public StoredMessage messageAt(final long position)
    {
        return searches.at(position);
    }

    @Override
    public MessageLocation searchOffset(final String topic, final int queueId, final long timestampMs)
    {
        final int topicId = describeTopic(topic).topicId();
        final PendingRequest found = searches.search(() -> requests.offsetByTime(topicId, queueId, timestampMs));
        return check(found.ifDenied(connection.needs(Right.READ, topic)), topic + "/" + queueId).locations().get(0);
    }

    @Override
    public PendingRequest requestCreateTopic(final String topic, final int queueCount)
    {
        final String name = Names.checkTopic(topic);
        return manage(name, () -> requests.topicCreate(name, queueCount));
    }

    @Override
    public PendingRequest requestTopic(final String topic)
    {
        final String name = Names.checkTopic(topic);
        return add(() -> requests.topicDescribe(name, 0)).ifDenied(connection.needs(Right.READ, name));
    }

    @Override
    public AdminRequest requestMaxOffset(final int topicId, final int queueId)
    {
        return requestOffset(topicId, queueId, 0, RequestProxy.OFFSET_MAX);
    }

    @Override
    public AdminRequest requestQueryMessage(final int topicId, final String key, final int maxCount)
    {
        return add(requests.keySearch(RequestProxy.SEARCH_KEY, topicId, key, maxCount, Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public AdminRequest requestMessageAt(final long position)
    {
        return add(() -> requests.messageAt(position));
    }

    @Override
    public AdminRequest requestSearchOffset(final int topicId, final int queueId, final long timestampMs)
    {
        return add(() -> requests.offsetByTime(topicId, queueId, timestampMs));
    }

    @Override
    public boolean isConnected()
    {
        return session.hasHeardWithin(CONNECTED_SILENCE_NS);
    }

    @Override
    public int poll()
    {
        if (isClosed)
        {
            return 0;
        }

        int workCount = connection.poll(context.nanoClock().nanoTime(), FRAME_LIMIT);
        if (isTokenDue && session.isOpen())
        {
            isTokenDue = requests.authorize(context.get(ADMIN_TOKEN)) <= 0;
        }
        workCount += isTokenDue ? 0 : pending.write();

        return workCount;
    }

    @Override
    public void close()
    {
        isClosed = true;
        connection.close();
        pending.clear();
    }

    @Override
    public void onSessionOpen()
    {
        isTokenDue = !context.get(ADMIN_TOKEN).isEmpty();
        connection.clearFailures();
    }

    @Override
    public void onSessionEnded(final ErrorCode code, final String explanation)
    {
        pending.onSessionEnded();
        access.onSessionEnded();
        if (connection.isRefused())
        {
            pending.onRefused(code, explanation);
        }
    }

    @Override
    public FrameAction onSessionFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        return pending.onFrame(templateId, buffer, offset);
    }

    Duration timeout()
    {
        return timeout;
    }

    /** Send a request, and wait for its answer. */
    PendingRequest send(final LongSupplier writer)
    {
        return awaitDone(add(writer));
    }

    /** Afterwards the session has the version of the broker. */
    void awaitSession()
    {
        pollUntil(session::isOpen);
    }

    String topicName(final int topicId)
    {
        return connection.namespace().strip(
            await(add(() -> requests.topicDescribe("", topicId)), "topic id " + topicId).topic().name());
    }

    private LastValueInfo lastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        final String name = Names.checkTopic(topic);
        awaitSession();
        if (session.handshake().schemaVersion() < LAST_VALUES_SCHEMA_VERSION)
        {
            throw new PerigeeException(ErrorCode.VERSION_UNSUPPORTED,
                "broker " + session.handshake().brokerName() + " has no last values; they need version 0.3");
        }

        final PendingRequest request = awaitDone(add(() -> requests.lastValues(name, maxKeys, maxLengthBytes))
            .ifDenied(connection.needs(UNCHANGED == maxKeys ? Right.READ : Right.MANAGE, name)));
        final String detail = ErrorCode.LAST_VALUE_LIMITS_INVALID != request.status() ? topic :
            LastValueBounds.explain(topic, maxKeys, maxLengthBytes, request.lastValues().keyCount());
        return check(request, detail).lastValues();
    }

    private void resetAllQueues(final String group, final String topic, final IntToLongFunction offsetOfQueue)
    {
        final TopicInfo info = describeTopic(topic);
        final SortedMap<Integer, Long> queueOffsets = new TreeMap<>();
        for (int queueId = 0; queueId < info.queueCount(); queueId++)
        {
            queueOffsets.put(queueId, offsetOfQueue.applyAsLong(queueId));
        }
        groups.reset(group, info, queueOffsets);
    }

    private int alterBroker(final int permission)
    {
        return await(add(() -> requests.brokerAlter(permission))
            .ifDenied(UNCHANGED == permission ? NEEDS_MONITOR : NEEDS_ADMIN), "").brokerPermission();
    }

    private PendingRequest requestOffset(final int topicId, final int queueId, final int groupId, final int kind)
    {
        return add(() -> requests.offsetQuery(topicId, queueId, groupId, kind));
    }

    private PendingRequest add(final LongSupplier writer)
    {
        return pending.add(writer);
    }

    private PendingRequest manage(final String name, final LongSupplier writer)
    {
        return add(writer).ifDenied(connection.needs(Right.MANAGE, name));
    }

    private PendingRequest await(final PendingRequest request, final String detail)
    {
        return check(awaitDone(request), detail);
    }

    private PendingRequest awaitDone(final PendingRequest request)
    {
        try
        {
            pollUntil(request::isDone);
            return request;
        }
        finally
        {
            // A change that has failed for its caller must not be written by a later call.
            pending.remove(request);
        }
    }

    private void pollUntil(final BooleanSupplier isDone)
    {
        if (isClosed)
        {
            throw new IllegalStateException("the admin is closed");
        }

        final Deadline deadline = new Deadline(context, timeout);
        connection.clearFault();
        while (!isDone.getAsBoolean())
        {
            final int workCount = poll();
            if (!isDone.getAsBoolean())
            {
                connection.check(deadline);
                deadline.idle(workCount);
            }
        }
    }
}
