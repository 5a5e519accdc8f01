package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.shared.Guard;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.Permission;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.WaitingQueue;
import io.perigee.protocol.access.Policy;
import io.perigee.settings.SettingValue;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;

/**
 * The administration client of a broker. It describes brokers, topics, groups and stored messages, changes topics, and
 * resets and deletes groups. To make changes from a host other than the broker's, the client needs the
 * {@link ClientContext#ADMIN_TOKEN}. Most methods wait for the answer, and throw a {@link PerigeeException} if none
 * arrives or it is an error. Methods whose names start with {@code request} do not wait: call {@link #poll()} until the
 * request is done. Only one thread may use an instance.
 * <p>
 * An admin that names no broker throws BROKER_NOT_NAMED instead of answering or changing a part: for a topic that
 * another broker has, and for lists, groups, transactions and policies if there are several brokers. It still creates
 * and describes topics, and lists the brokers.
 */
public interface Admin extends AutoCloseable
{
    /** Timeout of each method, unless {@link #timeout(Duration)} sets another one. */
    Duration TIMEOUT_DEFAULT = Duration.ofSeconds(5);
    /** The value to pass to {@link #alterTopic} as the permission, if the topic's permission is to stay as it is. */
    int UNCHANGED = -1;
    /** Largest number of messages that a search finds. */
    int MAX_FOUND = 64;
    /** Start of the name of the topic with the dead letters of a group; the name of the group follows. */
    String DEAD_LETTER_TOPIC_PREFIX = "%DLQ%";
    /** The value of a count that the broker does not report. */
    long UNKNOWN = -1;
    /** A special queue offset that means the first stored message of each queue. */
    long EARLIEST = TopicFilter.EARLIEST;
    /** A special queue offset that means the end of each queue. */
    long LATEST = TopicFilter.LATEST;

    /**
     * The state of one replica of a broker.
     *
     * @param role                 of the replica.
     * @param appendPosition       end of the replica's log.
     * @param durablePosition      up to which the log is on the replica's disk.
     * @param dispatchPosition     the log position up to which the replica delivers messages to consumers.
     * @param lastStoreTimestampMs the store time of the last record, if the replica is a slave.
     * @param requiredSlaves       the number of slaves that a master waits for.
     * @param peerCount            for a master, the number of slaves that count towards its required number of slaves;
     *                             for a slave, 1 if it is replicating from its master and 0 if not.
     * @param storage              the size of the replica's log and its disk usage.
     * @param obstacles            the conditions because of which the replica refuses sends or delays readers.
     * @param formatVersion        the version of the record format that the replica's log uses.
     */
    record Replica(
        ReplicaRole role,
        long appendPosition,
        long durablePosition,
        long dispatchPosition,
        long lastStoreTimestampMs,
        int requiredSlaves,
        int peerCount,
        Storage storage,
        List<Obstacle> obstacles,
        int formatVersion)
    {
    }

    /**
     * The size of a replica's log, and the usage of its file system as of the last retention check.
     *
     * @param logLengthBytes       from the start of the log to its end.
     * @param diskUsedBytes        the space that all files take in the file system that holds the log.
     * @param diskFreeBytes        that the broker can still use.
     * @param retentionTimeMs      the time for which messages are kept; 0 for no limit.
     * @param retentionLengthBytes the log length beyond which the oldest messages are deleted; 0 for no limit.
     * @param delayedMessages      the number of delayed messages and retries that are not due yet. Retention does not
     *                             delete them.
     * @param storedSteps          the number of steps (atomic multi-message sends) that the replica has appended as a
     *                             master or leader since its start.
     * @param refusedSteps         the number of steps (atomic multi-message sends) that the replica has refused since
     *                             its start.
     * @param logOrderReaders      the number of subscribers that read several queues of this replica in the order of
     *                             its log, instead of queue by queue.
     * @param logOrderLagBytes     how many bytes the slowest of the subscribers that read in the order of the log is
     *                             behind the log's end. Such a subscriber stops if it falls behind by the whole length
     *                             of the log.
     */
    record Storage(
        long logLengthBytes,
        long diskUsedBytes,
        long diskFreeBytes,
        long retentionTimeMs,
        long retentionLengthBytes,
        long delayedMessages,
        long storedSteps,
        long refusedSteps,
        int logOrderReaders,
        long logOrderLagBytes)
    {
    }

    /**
     * A consumer group at one broker.
     *
     * @param name           of the group.
     * @param members        the client ids of the members, in the order in which they have joined.
     * @param queues         the group's progress in each queue that it has consumed.
     * @param rebalances     the most recent rebalances since the broker was started, the newest last.
     * @param waitingRetries messages that the group has failed on and will get again; or {@link #UNKNOWN}.
     * @param deadLetters    the number of messages in the group's dead-letter topic {@code %DLQ%GROUP} that have been
     *                       neither resent nor consumed there by the group; or {@link #UNKNOWN}.
     * @param subscription   the members' subscription as readable text; empty if it is not known, or if the caller
     *                       lacks the access right {@code monitor}.
     */
    record Group(
        String name,
        List<String> members,
        List<GroupQueue> queues,
        List<Rebalance> rebalances,
        long waitingRetries,
        long deadLetters,
        String subscription)
    {
    }

    /**
     * A queue of a consumer group.
     *
     * @param topicId         of the topic; see {@link TopicInfo}.
     * @param queueId         within the topic.
     * @param committedOffset of the next message that the group will consume; -1 if it has committed none.
     * @param maxOffset       of the next message to be written.
     * @param lag             messages that the group has not consumed.
     * @param perSecond       messages per second that the member which reads the queue has consumed, averaged over the
     *                        last 10 s.
     * @param owner           id of the client that reads the queue; empty if none does.
     */
    record GroupQueue(
        int topicId, int queueId, long committedOffset, long maxOffset, long lag, int perSecond, String owner)
    {
    }

    /**
     * One rebalance, in which the members of a group have divided the queues among themselves again.
     *
     * @param timestampMs in milliseconds since the epoch.
     * @param reason      such as a member that joined, or a topic that was altered.
     */
    record Rebalance(long timestampMs, String reason)
    {
    }

    /**
     * The size and age of the messages from an offset of a queue to the end of that queue.
     *
     * @param bytes that the messages take in the log; an estimate for more than 256 messages.
     * @param ageMs time since the first message was stored; 0 if there is none.
     */
    record Backlog(long bytes, long ageMs)
    {
    }

    /**
     * Set the timeout of all methods called from now on.
     *
     * @return this.
     */
    Admin timeout(Duration newTimeout);

    /**
     * Create a second admin that uses this admin's session, so that another thread can make blocking calls on that
     * session. The guard lets only one thread at a time use the session. Only the original admin needs to be closed.
     */
    @Internal
    Admin share(Guard guard);

    /**
     * Create a topic. It is no error if it exists with the same number of queues.
     *
     * @param queueCount 1 or more.
     * @throws PerigeeException with KEYS_WOULD_MOVE if only other brokers have the topic, and it has last values;
     *                          with BROKER_AWAY if only a broker that is away can rule that out.
     */
    TopicInfo createTopic(String topic, int queueCount);

    /** Create a topic like {@link #createTopic}, also if that moves the keys of last values. */
    TopicInfo forceCreateTopic(String topic, int queueCount);

    /**
     * Change a topic. To remove queues without losing messages, lower the number to write, let consumers read the rest,
     * and then lower the number to read. Queues that are added again have their former messages.
     *
     * @param readQueueCount  queues that consumers read; 0 to leave the number as it is.
     * @param writeQueueCount queues that producers send to; 0 to leave the number as it is.
     * @param permission      bits of {@link Permission}; {@link #UNCHANGED} to leave it as it is.
     * @throws PerigeeException with QUEUES_UNREAD if a queue to remove has last values, or messages that a group has
     *                          not read or no group has; with QUEUES_UNREADABLE for more write queues than read queues;
     *                          with KEYS_WOULD_MOVE for another number of write queues if it has last values.
     */
    TopicInfo alterTopic(String topic, int readQueueCount, int writeQueueCount, int permission);

    /** Change a topic like {@link #alterTopic}, also if that hides messages from consumers or moves keys. */
    TopicInfo forceAlterTopic(String topic, int readQueueCount, int writeQueueCount, int permission);

    /**
     * Make a topic keep the last message of each key from now on, even after retention would delete it, or change the
     * limits of such a topic. The broker then rejects messages without a key, messages over the length limit, and
     * messages with a new key once the topic has its maximum number of keys. A message with an empty body deletes its
     * key.
     *
     * @param maxKeys        the largest number of keys that the topic may have at this broker, in all queues together;
     *                       0 to stop keeping the last message of each key, and to drop those that were kept.
     * @param maxLengthBytes the limit for key, properties and body together; 0 to keep the current limit, which is
     *                       initially 256.
     * @see Subscription#fromLastValues()
     */
    LastValueInfo keepLastValues(String topic, int maxKeys, int maxLengthBytes);

    /**
     * Get a topic's limits for keeping the last message of each key, and its current number of keys.
     */
    LastValueInfo describeLastValues(String topic);

    /**
     * Get the newest message with a given key from this broker, in a topic that keeps the last message of each key.
     * {@link PerigeeClient#lastValue} queries all brokers of the topic instead.
     *
     * @param key the message's whole keys field, of 1 to 1,024 bytes.
     * @return null if the key has no value.
     * @throws PerigeeException with {@link ErrorCode#LAST_VALUES_NOT_KEPT} if the topic does not keep the last message
     *                          of each key.
     */
    StoredMessage lastValue(String topic, String key);

    /**
     * List the clients of the connected replica, the slowest first, with those of its gateways. Each replica lists
     * only its own: {@link ClientInfo#merge} combines the lists. The caller needs the right {@code monitor}.
     *
     * @param topic to list only the connections that write or read it; empty for all.
     */
    List<ClientInfo> listClients(String topic);

    /**
     * End all connections of a client at the connected replica, within about a second. A running client then connects
     * again. Only a client with admin rights may do this.
     *
     * @param client from {@link #listClients}.
     * @return false if the client has no connection there.
     */
    boolean disconnectClient(ClientInfo client);

    /** List the settings with which the broker's process was started. */
    @Internal
    List<SettingValue> listSettings();

    /**
     * List the newest message of each key that contains the given text, in a topic that keeps the last message of each
     * key. Only the first matches are returned.
     */
    @Internal
    RecordList listLastValues(String topic, String keyPart);

    /**
     * List a topic's delayed messages that are not delivered yet, are due at the given time or later, and have keys
     * that contain the given text. Only the first matches are returned.
     */
    @Internal
    default RecordList listDelayed(final String topic, final String keyPart, final long fromTimestampMs)
    {
        return listDelayed(topic, keyPart, fromTimestampMs, 0);
    }

    /** The same without the messages that are due at the given time and were stored before the given log position. */
    @Internal
    RecordList listDelayed(String topic, String keyPart, long fromTimestampMs, long fromPosition);

    /**
     * Delete a topic with its messages and the offsets of all groups. A topic that is recreated under the same name
     * starts empty.
     *
     * @throws PerigeeException with {@link ErrorCode#TOPIC_NOT_FOUND} if there is no such topic.
     */
    void deleteTopic(String topic);

    /**
     * Make the broker refuse new messages, in preparation for maintenance. Producers send to other brokers, and
     * consumers read the remaining messages. The broker stays drained across restarts.
     */
    void drainBroker();

    /**
     * Remove another broker, which is {@linkplain BrokerInfo#isAway() away} for good, from the cluster and from all its
     * topics. The keys of those topics then move to other queues. A broker that runs, or returns, is drained, and
     * joins its topics again only with {@link #resumeBroker()}.
     *
     * @throws PerigeeException with {@link ErrorCode#NO_BROKER} if this broker has never stored that one.
     */
    void removeBroker(String brokerName);

    /**
     * Let the broker accept messages again. A broker that was removed joins its topics again.
     *
     * @throws PerigeeException with KEYS_WOULD_MOVE if it would join a topic that has last values.
     */
    void resumeBroker();

    /** Resume the broker like {@link #resumeBroker()}, also if that brings outdated last values back. */
    void forceResumeBroker();

    /**
     * Whether the broker is drained for maintenance, and so accepts no messages.
     */
    boolean isBrokerDrained();

    /**
     * Describe a topic.
     */
    TopicInfo describeTopic(String topic);

    /**
     * List all topics in the order of their creation.
     */
    List<TopicInfo> listTopics();

    /**
     * Get the first offset of a queue and its end.
     */
    QueueOffsets queueOffsets(String topic, int queueId);

    /**
     * List the consumer groups in the order of their creation.
     */
    List<Group> listGroups();

    /**
     * Describe a consumer group. This does not affect its members.
     *
     * @throws PerigeeException with {@link ErrorCode#GROUP_NOT_FOUND} if there is no such group.
     */
    Group describeGroup(String group);

    /**
     * Delete a consumer group with its offsets, and with the messages that wait for a retry. A group that is created
     * again starts like a new one. The dead letters of the group are kept, in the topic {@code %DLQ%GROUP}.
     *
     * @throws PerigeeException with {@link ErrorCode#GROUP_IN_USE} if the group has members, and with
     *                          {@link ErrorCode#GROUP_NOT_FOUND} if there is no such group.
     */
    void deleteGroup(String group);

    /**
     * Measure the size and age of the messages from an offset of a queue to its end.
     *
     * @param topicId     of the topic; see {@link TopicInfo}.
     * @param queueOffset such as the committed offset of a group.
     */
    Backlog backlog(int topicId, int queueId, long queueOffset);

    /** Get the log position and the store time of the message at an offset of a queue. */
    @Internal
    MessageLocation locate(int topicId, int queueId, long queueOffset);

    /**
     * Get the committed offset of a group in a queue, at which the group continues. The query does not affect the
     * member that reads the queue.
     *
     * @return -1 if the group has committed none, or there is no such group.
     */
    long committedOffset(String group, String topic, int queueId);

    /**
     * Set a group's offset in all queues of a topic, forwards or backwards. A member that reads a queue continues at
     * the new offset at once, and its earlier commits no longer count. If the call fails, some queues may be reset
     * already. A reset in the group's own dead-letter topic does not disturb members that do not read that topic.
     *
     * @param queueOffset the offset of the next message that the group is to consume, or {@link #EARLIEST} or
     *                    {@link #LATEST}. If it is outside a queue's range of offsets, the nearest valid offset is used
     *                    for that queue.
     */
    void resetOffsets(String group, String topic, long queueOffset);

    /**
     * Move a group to the messages that were stored at a time or later, in all queues of a topic: see
     * {@link #resetOffsets(String, String, long)}.
     *
     * @param timestampMs in milliseconds since the epoch.
     */
    void resetOffsetsByTime(String group, String topic, long timestampMs);

    /**
     * List the queues whose readers {@linkplain Subscription#skipGaps(boolean) wait at missing messages}, or for a
     * broker that may have the offsets of their group. A wait is listed within a second, and for up to 5 s after its
     * end.
     */
    List<WaitingQueue> listWaitingQueues();

    /** List the feeds of the broker by name, each with its last stored position. */
    List<FeedStatus> listFeeds();

    /**
     * Delete the name of a feed, so that its next start has the position 0 and may come from any user.
     *
     * @throws PerigeeException if the broker has no such feed, or the feed is open.
     */
    void deleteFeed(String name);

    /**
     * Set a group's offsets in selected queues of a topic, given by queue id: see
     * {@link #resetOffsets(String, String, long)}.
     */
    @Internal
    void resetQueues(String group, String topic, SortedMap<Integer, Long> queueOffsets);

    /**
     * List open transactions, in the order of their half messages in the log.
     *
     * @param group of their producers; empty for all.
     */
    List<TransactionInfo> listTransactions(String group, int maxCount);

    /**
     * Read the half message of an open transaction, which is the stored message that consumers get only after the
     * commit. In the returned record, the queue offset field holds the transaction id.
     *
     * @throws PerigeeException with TRANSACTION_NOT_FOUND if the broker does not know the transaction, or with a code
     *                          that names its outcome if it has already ended.
     */
    StoredMessage halfMessage(long transactionId);

    /**
     * Commit a transaction of any group, or roll it back. Needs the rights of an operator.
     *
     * @throws PerigeeException with TRANSACTION_NOT_FOUND if the broker does not know the transaction, or with another
     *                          code if it has already ended with a different outcome than the requested one.
     */
    default void endTransaction(final long transactionId, final boolean isCommit)
    {
        endTransactions(List.of(transactionId), isCommit);
    }

    /**
     * End transactions in the order of a list, with many requests in flight.
     *
     * @throws PerigeeException for the first one that fails, as {@link #endTransaction} does. Those before it have
     *                          ended. If the failed transaction is still open, the later ones are unchanged;
     *                          otherwise they can have ended too.
     */
    void endTransactions(List<Long> transactionIds, boolean isCommit);

    /**
     * List the brokers of the NameServers, with those that are {@linkplain BrokerInfo#isAway() away}.
     */
    default List<BrokerInfo> brokers()
    {
        return brokers("");
    }

    /**
     * List the brokers that have a topic: for each name the master, or a slave if no master is registered. Those
     * that are {@linkplain BrokerInfo#isAway() away} are listed too.
     *
     * @param topic empty for all brokers.
     */
    List<BrokerInfo> brokers(String topic);

    /**
     * List the registered masters and slaves that have a topic.
     *
     * @param topic empty for all.
     */
    List<BrokerInfo> replicas(String topic);

    /**
     * Describe the master or slave that this admin is connected to.
     */
    Replica describeReplica();

    /**
     * Query the state of a member of a broker's Raft replication group, or change that group's members or leader. A
     * change must be sent to the leader. For a transfer of the leadership the call returns once the transfer has
     * started; for any other change, once the change is committed.
     *
     * @param action   of {@link io.perigee.protocol.ReplicaAction}: QUERY, ADD_MEMBER, PROMOTE, REMOVE_MEMBER or
     *                 TRANSFER_LEADER.
     * @param memberId that the change concerns.
     * @param address  HOST:PORT of a member that is added; otherwise empty.
     * @return the state of the member that has answered.
     */
    @Internal
    MemberState members(int action, int memberId, String address);

    /**
     * Promote the slave that this admin was opened for with {@link PerigeeClient#admin(BrokerInfo)} to master. The
     * slave refuses as long as it can reach its master, and if it lacks old messages that its master has kept.
     *
     * @return the slave's state at the time of the promotion; it starts to serve as the master a little later.
     */
    Replica promote();

    /** The same, even if the slave lacks old messages. They are lost. */
    Replica promoteWithLoss();

    /**
     * Remove the segments before a log position from this one replica, whether their messages were read or not. Delayed
     * messages, open transactions and last values stay. The removal follows within seconds.
     */
    void trimLog(long position);

    /**
     * Let this one replica stop waiting for intact copies of the damaged records that it has reported with
     * {@code RECORD_AWAITED}. Delayed messages and transactions among them are lost, unless a running replica has them.
     */
    void giveUpDamage();

    /**
     * Set how many slaves must have a message before the master acknowledges it. The value applies until the master is
     * restarted.
     */
    void requireSlaves(int count);

    /**
     * Version of the protocol of the broker that has answered last, such as {@code 1.0}.
     */
    String protocolVersion();

    /**
     * Get the latencies that the broker has measured since its start on a sample of the messages, for each processing
     * stage, such as appending to the log or sending to consumers.
     *
     * @return the stages in the order of the pipeline; none if the broker takes no samples.
     */
    List<StageLatency> stageLatencies();

    /**
     * Replace the access control policy of this broker and its replicas; other brokers keep theirs. Only a client with
     * admin rights may do this. A broker that has no policy yet accepts one only when it has run for 6 s; this call
     * waits for that, within its timeout.
     *
     * @return the state of access control after the policy is committed. If the new policy equals the current one, the
     *         policy's version number does not change.
     */
    AccessStatus applyPolicy(Policy policy);

    /** The access policy of the broker; {@link Policy#EMPTY} if it has none. Only admins and gateways may read it. */
    Policy policy();

    /** The state of access control at the connected replica. The caller needs the right {@code monitor}. */
    AccessStatus accessStatus();

    /**
     * Search for messages by a key.
     *
     * @param key              one of the keys that the producer gave.
     * @param maxCount         1 to {@link #MAX_FOUND}; a larger number has the same effect.
     * @param beginTimestampMs messages stored at this time or later, in milliseconds since the epoch.
     * @param endTimestampMs   messages stored at this time or earlier.
     * @return the newest first; empty if there are none.
     */
    FoundMessages queryMessage(
        String topic, String key, int maxCount, long beginTimestampMs, long endTimestampMs);

    /**
     * Search for messages by the unique id that the producer's client gave. There are several if the message was sent
     * again.
     *
     * @return the newest first; empty if there are none.
     */
    FoundMessages queryByUniqueId(String topic, String uniqueId);

    /**
     * Get a message by the two parts of its offset message id, which encodes where the message is stored.
     *
     * @param address  the address part of the offset message id, which holds either the broker's network address or a
     *                 value that identifies the broker's log.
     * @param position the position of the message's record in the broker's log.
     */
    StoredMessage messageAt(InetSocketAddress address, long position);

    /**
     * Get the message at a position of the broker's log.
     */
    StoredMessage messageAt(long position);

    /**
     * Find the first message of a queue that was stored at a time or later.
     *
     * @param timestampMs in milliseconds since the epoch.
     * @return its location; if there is none, the offset of the next message to be written.
     */
    MessageLocation searchOffset(String topic, int queueId, long timestampMs);

    /** The same, exact to a microsecond. */
    MessageLocation searchOffset(String topic, int queueId, Instant time);

    /**
     * Send a request to create a topic, without waiting for the answer.
     *
     * @param queueCount the number of queues; 0 to use the broker's default, which works only if the broker is set to
     *                   create topics automatically.
     */
    AdminRequest requestCreateTopic(String topic, int queueCount);

    /** Describe a topic. The broker creates it if it does so at a first use, which needs no administrative right. */
    @Internal
    TopicInfo useTopic(String topic);

    /**
     * Send a request to create a topic with one queue for the client's internal use, without waiting for the answer. If
     * the client lacks the right to create topics, the topic is requested through the broker's automatic topic creation
     * instead.
     */
    @Internal
    AdminRequest requestOwnTopic(String topic);

    /** Send a request for the description of a topic, without waiting for the answer. */
    AdminRequest requestTopic(String topic);

    /**
     * Start a query for the offset at which a queue ends, without waiting for the answer.
     *
     * @return the request; its result is the offset of the next message to be written.
     */
    AdminRequest requestMaxOffset(int topicId, int queueId);

    /**
     * Send a request to search for messages by a key, without waiting for the answer. The broker compares only key
     * hashes, so the result can include messages with a different key.
     *
     * @param maxCount 1 to {@link #MAX_FOUND}.
     */
    @Internal
    AdminRequest requestQueryMessage(int topicId, String key, int maxCount);

    /**
     * Start to look up the message at a position of the broker's log.
     */
    @Internal
    AdminRequest requestMessageAt(long position);

    /**
     * Start to search for the first message of a queue that was stored at a time or later.
     *
     * @param timestampMs in milliseconds since the epoch.
     */
    @Internal
    AdminRequest requestSearchOffset(int topicId, int queueId, long timestampMs);

    /**
     * Whether this admin has a session with a broker, and has received something from that broker within the last
     * second. The value is updated only when the admin is polled.
     */
    boolean isConnected();

    /**
     * Send the started requests, and receive their answers. Never waits.
     *
     * @return how much was done; 0 if nothing.
     */
    int poll();

    /**
     * End the session. Unfinished requests never complete. Calling it again has no effect.
     */
    @Override
    void close();
}
