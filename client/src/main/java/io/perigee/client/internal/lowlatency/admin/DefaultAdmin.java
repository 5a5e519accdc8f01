package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.ClientInfo;
import io.perigee.client.FeedStatus;
import io.perigee.client.FoundMessages;
import io.perigee.client.LastValueInfo;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.RecordList;
import io.perigee.client.StageLatency;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.TopicInfo;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.lowlatency.session.BrokerQuery;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.client.internal.lowlatency.session.SoleBroker;
import io.perigee.client.internal.shared.CallGuard;
import io.perigee.client.internal.shared.Guard;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValueBounds;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ProtocolVersion;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.WaitingQueue;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Right;
import io.perigee.settings.SettingValue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntToLongFunction;

import static io.perigee.client.internal.shared.AccessRefusals.NEEDS_ADMIN;
import static io.perigee.client.internal.shared.AccessRefusals.NEEDS_MONITOR;

/**
 * Administers one broker. Requests that were not answered when a session is lost are written again in the next one: all
 * of them may be repeated.
 */
public final class DefaultAdmin implements Admin
{
    /** How long a deletion waits for members: a close has no answer, and a request in another session can pass it. */
    private static final long LEAVING_NS = TimeUnit.SECONDS.toNanos(1);
    private static final long LEAVING_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long POLICY_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final long CONNECTED_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);

    private final ClientContext context;
    private final Connection connection;
    private final CallSession session;
    private final BlockingCalls calls;
    private final MessageSearches searches;
    private final boolean isNamed;

    /**
     * @param brokerName  to ask; empty for any.
     * @param subscribers makes the subscribers that read messages which a search has found.
     */
    public DefaultAdmin(
        final ClientContext context,
        final String brokerName,
        final int brokerId,
        final Function<Subscription, Subscriber> subscribers)
    {
        this(context, new CallSession(context, brokerName, brokerId, () -> {}, DefaultAdmin::onSessionEnded),
            new MessageSearches(context, brokerName, subscribers), !brokerName.isEmpty(),
            new CallGuard(context.monitor()).resting(), Guard.NONE);
    }

    private DefaultAdmin(
        final ClientContext context,
        final CallSession session,
        final MessageSearches searches,
        final boolean isNamed,
        final CallGuard use,
        final Guard guard)
    {
        this.context = context;
        this.session = session;
        this.searches = searches;
        this.isNamed = isNamed;
        this.connection = session.connection();
        this.calls = new BlockingCalls(context, session, use, guard);
    }

    @Override
    public Admin share(final Guard guard)
    {
        return new DefaultAdmin(context, session, searches, isNamed, calls.use, guard);
    }

    @Override
    public Admin timeout(final Duration newTimeout)
    {
        calls.timeout = newTimeout;
        return this;
    }

    @Override
    public TopicInfo createTopic(final String topic, final int queueCount)
    {
        if (queueCount > 0)
        {
            checkCreation(topic);
        }
        return forceCreateTopic(topic, queueCount);
    }

    @Override
    public TopicInfo useTopic(final String topic)
    {
        return calls.get(
            TopicCalls.create(topic, TopicCalls.AUTOMATIC, 0), topic, connection.needs(Right.WRITE, topic));
    }

    void checkCreation(final String topic)
    {
        new KeyMoveCheck(context, calls).checkCreation(this, NameChecks.checkTopic(topic));
    }

    @Override
    public TopicInfo forceCreateTopic(final String topic, final int queueCount)
    {
        if (queueCount < 1)
        {
            throw new PerigeeException(ErrorCode.QUEUE_COUNT_INVALID, topic);
        }
        return calls.get(TopicCalls.create(topic, queueCount, 0), topic, connection.needs(Right.MANAGE, topic));
    }

    @Override
    public TopicInfo alterTopic(
        final String topic, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        return alter(topic, TopicCalls.alter(topic, readQueueCount, writeQueueCount, permission));
    }

    @Override
    public TopicInfo forceAlterTopic(
        final String topic, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        return alter(topic, TopicCalls.alter(topic, readQueueCount, writeQueueCount, permission, true));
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
    public StoredMessage lastValue(final String topic, final String key)
    {
        checkWhole(topic);
        final List<RecordList.Row> rows = searches.records(calls, RecordSearch.LAST_VALUE, topic, key, 0, 0).rows();
        return rows.isEmpty() ? null : rows.get(0).message();
    }

    @Override
    public RecordList listLastValues(final String topic, final String keyPart)
    {
        checkWhole(topic);
        return searches.records(calls, RecordSearch.LAST_VALUES, topic, keyPart, 0, 0);
    }

    @Override
    public RecordList listDelayed(
        final String topic, final String keyPart, final long fromTimestampMs, final long fromPosition)
    {
        checkWhole(topic);
        return searches.records(calls, RecordSearch.DELAYED, topic, keyPart, fromTimestampMs, fromPosition);
    }

    @Override
    public void deleteTopic(final String topic)
    {
        checkWhole(topic);
        delete(TopicCalls.delete(topic), topic, ErrorCode.TOPIC_NOT_FOUND, connection.needs(Right.MANAGE, topic));
    }

    @Override
    public void drainBroker()
    {
        alterBroker(Permission.READ);
    }

    @Override
    public void removeBroker(final String brokerName)
    {
        calls.get(ReplicaCalls.remove(brokerName), brokerName, NEEDS_ADMIN);
    }

    @Override
    public void resumeBroker()
    {
        new KeyMoveCheck(context, calls).checkResumption(this);
        forceResumeBroker();
    }

    @Override
    public void forceResumeBroker()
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
        return calls.get(TopicCalls.describe(topic), topic, connection.needs(Right.READ, topic));
    }

    @Override
    public List<TopicInfo> listTopics()
    {
        checkWhole("");
        return TopicCalls.list(calls);
    }

    @Override
    public QueueOffsets queueOffsets(final String topic, final int queueId)
    {
        checkWhole(topic);
        return read(QueueCalls.range(topic, describeTopic(topic).topicId(), queueId), topic, queueId);
    }

    @Override
    public List<Group> listGroups()
    {
        checkWhole("");
        return GroupCalls.list(calls);
    }

    @Override
    public Group describeGroup(final String group)
    {
        checkWhole("");
        return GroupCalls.describe(calls, group);
    }

    @Override
    public void deleteGroup(final String group)
    {
        checkWhole("");
        final Deadline leaving = new Deadline(context, Math.min(LEAVING_NS, Deadline.nanos(calls.timeout)));
        while (true)
        {
            try
            {
                delete(
                    GroupCalls.delete(group), group, ErrorCode.GROUP_NOT_FOUND, connection.needs(Right.MANAGE, group));
                return;
            }
            catch (final PerigeeException ex)
            {
                if (ErrorCode.GROUP_IN_USE != ex.code() || leaving.isOver())
                {
                    throw ex;
                }
            }
            for (final Deadline pause = new Deadline(context, LEAVING_PAUSE_NS); !pause.isOver(); pause.idle(0))
            {
                pause.checkInterrupt();
            }
        }
    }

    @Override
    public Backlog backlog(final int topicId, final int queueId, final long queueOffset)
    {
        return measure(topicId, queueId, queueOffset).backlog();
    }

    @Override
    public MessageLocation locate(final int topicId, final int queueId, final long queueOffset)
    {
        return measure(topicId, queueId, queueOffset).first();
    }

    @Override
    public long committedOffset(final String group, final String topic, final int queueId)
    {
        checkWhole(topic);
        final int topicId = describeTopic(topic).topicId();
        final int groupId = calls.get(GroupCalls.id(group), group, connection.needs(Right.GROUPS, group));
        return read(QueueCalls.committed(topicId, queueId, groupId), topic, queueId)
            .queueOffset();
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
        checkWhole(topic);
        reset(group, describeTopic(topic), queueOffsets);
    }

    @Override
    public List<TransactionInfo> listTransactions(final String group, final int maxCount)
    {
        checkWhole("");
        return TransactionCalls.list(calls, group, maxCount);
    }

    @Override
    public StoredMessage halfMessage(final long transactionId)
    {
        checkWhole("");
        return TransactionCalls.read(calls, transactionId);
    }

    @Override
    public void endTransactions(final List<Long> transactionIds, final boolean isCommit)
    {
        checkWhole("");
        TransactionCalls.end(calls, transactionIds, isCommit);
    }

    @Override
    public List<BrokerInfo> replicas(final String topic)
    {
        return new BrokerQuery(context).await(topic, calls.timeout).stream()
            .filter((replica) -> !replica.isAway()).toList();
    }

    @Override
    public List<BrokerInfo> brokers(final String topic)
    {
        return BrokerInfo.onePerName(new BrokerQuery(context).await(topic, calls.timeout));
    }

    @Override
    public Replica describeReplica()
    {
        return calls.get(ReplicaCalls.replica(ReplicaAction.QUERY, 0), "", NEEDS_MONITOR);
    }

    @Override
    public MemberState members(final int action, final int memberId, final String address)
    {
        return calls.get(ReplicaCalls.member(action, memberId, address), "",
            ReplicaAction.QUERY == action ? NEEDS_MONITOR : NEEDS_ADMIN);
    }

    @Override
    public Replica promote()
    {
        return calls.get(ReplicaCalls.replica(ReplicaAction.PROMOTE, 0), "", NEEDS_ADMIN);
    }

    @Override
    public Replica promoteWithLoss()
    {
        return calls.get(ReplicaCalls.replica(ReplicaAction.PROMOTE_WITH_LOSS, 0), "", NEEDS_ADMIN);
    }

    @Override
    public void trimLog(final long position)
    {
        checkWhole("");
        calls.get(ReplicaCalls.replica(ReplicaAction.TRIM, 0, position), "", NEEDS_ADMIN);
    }

    @Override
    public void giveUpDamage()
    {
        checkWhole("");
        calls.get(ReplicaCalls.replica(ReplicaAction.GIVE_UP_DAMAGE, 0, 0), "", NEEDS_ADMIN);
    }

    @Override
    public void requireSlaves(final int count)
    {
        calls.get(ReplicaCalls.replica(ReplicaAction.REQUIRE_SLAVES, count), count + " slaves", NEEDS_ADMIN);
    }

    @Override
    public List<StageLatency> stageLatencies()
    {
        return ReplicaCalls.latencies(calls);
    }

    @Override
    public List<ClientInfo> listClients(final String topic)
    {
        checkWhole(topic);
        return calls.get(ClientCalls.list(topic.isEmpty() ? "" : NameChecks.checkTopic(topic)), "", NEEDS_MONITOR);
    }

    @Override
    public boolean disconnectClient(final ClientInfo client)
    {
        return calls.get(ClientCalls.disconnect(client), "", NEEDS_ADMIN);
    }

    @Override
    public List<WaitingQueue> listWaitingQueues()
    {
        checkWhole("");
        return calls.get(GroupCalls.waits(new ArrayList<>()), "", "");
    }

    @Override
    public List<FeedStatus> listFeeds()
    {
        checkWhole("");
        return FeedCalls.list(calls);
    }

    @Override
    public void deleteFeed(final String name)
    {
        checkWhole("");
        delete(FeedCalls.delete(name), name, ErrorCode.FEED_NOT_FOUND, NEEDS_ADMIN);
    }

    @Override
    public List<SettingValue> listSettings()
    {
        return calls.get(ReplicaCalls.settings(new ArrayList<>()), "", NEEDS_MONITOR);
    }

    @Override
    public AccessStatus applyPolicy(final Policy policy)
    {
        checkWhole("");
        return calls.await(calls.start(AccessCalls.apply(policy.encode(), 0), Retry.FAILOVER, POLICY_PAUSE_NS))
            .ifDenied(NEEDS_ADMIN).get().access();
    }

    @Override
    public Policy policy()
    {
        final EncodedPolicy policy = calls.get(AccessCalls.policy(), "", NEEDS_ADMIN);
        return EncodedPolicy.EMPTY == policy ? Policy.EMPTY : policy.decode();
    }

    @Override
    public AccessStatus accessStatus()
    {
        return calls.get(AccessCalls.status(), "", NEEDS_MONITOR).access();
    }

    @Override
    public String protocolVersion()
    {
        return String.valueOf(ProtocolVersion.CURRENT);
    }

    @Override
    public FoundMessages queryMessage(
        final String topic,
        final String key,
        final int maxCount,
        final long beginTimestampMs,
        final long endTimestampMs)
    {
        checkWhole(topic);
        if (maxCount < 1)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID, "the number of messages must be 1 or more");
        }
        final int topicId = describeTopic(topic).topicId();
        final Call<QueueCalls.Found> search =
            QueueCalls.byKey(RequestProxy.SEARCH_KEY, topicId, key, maxCount, beginTimestampMs, endTimestampMs);

        return searches.admit(calls,
            () -> searches.find(calls, topic, search, (message) -> message.hasKey(key)));
    }

    @Override
    public FoundMessages queryByUniqueId(final String topic, final String uniqueId)
    {
        checkWhole(topic);
        final int topicId = describeTopic(topic).topicId();
        final Call<QueueCalls.Found> search = QueueCalls.byKey(
            RequestProxy.SEARCH_UNIQUE_ID, topicId, uniqueId, MAX_FOUND, Long.MIN_VALUE, Long.MAX_VALUE);

        return searches.admit(calls,
            () -> searches.find(calls, topic, search, (message) -> uniqueId.equals(message.uniqueId())));
    }

    @Override
    public StoredMessage messageAt(final InetSocketAddress address, final long position)
    {
        return searches.admit(calls, () -> searches.at(calls, address, position));
    }

    @Override
    public StoredMessage messageAt(final long position)
    {
        checkWhole("");
        return searches.admit(calls, () -> searches.at(calls, position));
    }

    @Override
    public MessageLocation searchOffset(final String topic, final int queueId, final long timestampMs)
    {
        return searchOffset(topic, queueId, Instant.ofEpochMilli(timestampMs));
    }

    @Override
    public MessageLocation searchOffset(final String topic, final int queueId, final Instant time)
    {
        checkWhole(topic);
        final Call<QueueCalls.Found> search = QueueCalls.byTime(describeTopic(topic).topicId(), queueId, time);
        return searches.admit(calls, () -> read(search, topic, queueId)).first();
    }

    @Override
    public AdminRequest requestCreateTopic(final String topic, final int queueCount)
    {
        return request(TopicCalls.create(topic, queueCount, 0));
    }

    @Override
    public AdminRequest requestOwnTopic(final String topic)
    {
        return request(TopicCalls.createOwn(topic, 0));
    }

    @Override
    public AdminRequest requestTopic(final String topic)
    {
        return request(TopicCalls.describe(topic));
    }

    @Override
    public AdminRequest requestMaxOffset(final int topicId, final int queueId)
    {
        return request(QueueCalls.query(topicId, queueId, 0, RequestProxy.OFFSET_MAX));
    }

    @Override
    public AdminRequest requestQueryMessage(final int topicId, final String key, final int maxCount)
    {
        return request(
            QueueCalls.byKey(RequestProxy.SEARCH_KEY, topicId, key, maxCount, Long.MIN_VALUE, Long.MAX_VALUE));
    }

    @Override
    public AdminRequest requestMessageAt(final long position)
    {
        return request(QueueCalls.byPosition(position));
    }

    @Override
    public AdminRequest requestSearchOffset(final int topicId, final int queueId, final long timestampMs)
    {
        return request(QueueCalls.byTime(topicId, queueId, timestampMs));
    }

    @Override
    public boolean isConnected()
    {
        return !calls.use.isClientClosed() && connection.session().hasHeardWithin(CONNECTED_SILENCE_NS);
    }

    @Override
    public int poll()
    {
        return calls.poll();
    }

    @Override
    public void close()
    {
        calls.close();
    }

    /**
     * Refuse a call that would cover only a part, unless the program has chosen its broker.
     *
     * @param topic of the call; empty if it concerns all brokers.
     */
    private void checkWhole(final String topic)
    {
        if (isNamed)
        {
            return;
        }

        final String name = topic.isEmpty() ? "" : NameChecks.checkTopic(topic);
        calls.pollUntil(connection.session()::isOpen);
        final String broker = connection.broker().name();
        try (SoleBroker sole = new SoleBroker(context, List.of(name)))
        {
            // NameServers that are down or have just started must not stop the administration of a lone broker.
            final Deadline patience = new Deadline(context, Deadline.nanos(calls.timeout) / 2);
            calls.pollUntil(() -> sole.poll() || patience.isOver());
            if (sole.hasOtherThan(broker))
            {
                throw new PerigeeException(ErrorCode.BROKER_NOT_NAMED, sole.explain(broker));
            }
        }
    }

    private TopicInfo alter(final String topic, final Call<TopicInfo> change)
    {
        checkWhole(topic);
        return calls.get(change, topic, connection.needs(Right.MANAGE, topic));
    }

    private LastValueInfo lastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        checkWhole(topic);
        return calls.get(TopicCalls.lastValues(topic, maxKeys, maxLengthBytes), topic,
            connection.needs(UNCHANGED == maxKeys ? Right.READ : Right.MANAGE, topic));
    }

    private void resetAllQueues(final String group, final String topic, final IntToLongFunction offsetOfQueue)
    {
        checkWhole(topic);
        final TopicInfo info = describeTopic(topic);
        final SortedMap<Integer, Long> queueOffsets = new TreeMap<>();
        for (int queueId = 0; queueId < info.queueCount(); queueId++)
        {
            queueOffsets.put(queueId, offsetOfQueue.applyAsLong(queueId));
        }
        reset(group, info, queueOffsets);
    }

    private void reset(final String group, final TopicInfo topic, final SortedMap<Integer, Long> queueOffsets)
    {
        final int groupId = calls.get(GroupCalls.id(group), group, connection.needs(Right.MANAGE, group));
        if (0 == groupId)
        {
            throw new PerigeeException(ErrorCode.GROUP_NOT_FOUND, group);
        }
        // The members rejoin after the last queue, and repeat what they have not committed.
        final boolean concernsMembers = !topic.name().equals(DEAD_LETTER_TOPIC_PREFIX + group) || describeGroup(group)
            .queues().stream().anyMatch((queue) -> topic.topicId() == queue.topicId() && !queue.owner().isEmpty());
        for (final int queueId : queueOffsets.keySet())
        {
            final boolean isLast = concernsMembers && queueId == queueOffsets.lastKey();
            calls.get(QueueCalls.reset(topic.topicId(), queueId, groupId, queueOffsets.get(queueId), isLast),
                topic.name() + "/" + queueId, connection.needs(Right.MANAGE, group));
        }
    }

    private int alterBroker(final int permission)
    {
        checkWhole("");
        return calls.get(
            ReplicaCalls.permission(permission), "", UNCHANGED == permission ? NEEDS_MONITOR : NEEDS_ADMIN);
    }

    /** A repeated deletion may have been executed before its session was lost. */
    private void delete(final Call<?> call, final String name, final ErrorCode notFound, final String needs)
    {
        final PendingCall<?> deletion = calls.start(call);
        final Result<?> result = calls.await(deletion);
        if (!deletion.isRepeated() || notFound != result.status())
        {
            result.ifDenied(needs).about(name).get();
        }
    }

    private <T> T read(final Call<T> call, final String topic, final int queueId)
    {
        return calls.get(call, topic + "/" + queueId, connection.needs(Right.READ, topic));
    }

    private QueueCalls.Found measure(final int topicId, final int queueId, final long queueOffset)
    {
        return calls.get(QueueCalls.search((out) -> out.backlog(topicId, queueId, queueOffset)),
            "topic id " + topicId + ", queue " + queueId, "");
    }

    private AdminRequest request(final Call<?> call)
    {
        return new AdminCall(calls.start(call, Retry.NEVER, 0));
    }

    private static void onSessionEnded(final Connection connection)
    {
        if (connection.isRefused())
        {
            connection.calls().failWaiting(connection.fault(), connection.explanation());
        }
    }
}
