package io.perigee.client.internal.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.LastValueInfo;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LastValuesReplyDecoder;
import io.perigee.protocol.LatencyReplyDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MemberReplyDecoder;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.ReplicaReplyDecoder;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionReplyDecoder;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * A request, from its call until its answer has arrived.
 */
final class PendingRequest implements AdminRequest
{
    private final LongSupplier writer;
    private final List<MessageLocation> locations = new ArrayList<>();
    private final List<Admin.GroupQueue> groupRows = new ArrayList<>();
    private ErrorCode acceptedIfRepeated = ErrorCode.OK;
    private long sequence;
    private boolean isRepeated;
    private boolean isDone;
    private ErrorCode status = ErrorCode.OK;
    private String explanation = "";
    private String need = "";
    private long reachedLimit = Limit.NONE;
    private TopicInfo topic;
    private LastValueInfo lastValues;
    private int topicCount;
    private int brokerPermission;
    private long queueOffset = -1;
    private int groupId;
    private int groupCount;
    private int nextId;
    private int rowCount;
    private String groupName = "";
    private long waitingRetries;
    private long deadLetters;
    private boolean isCut;
    private Admin.Backlog backlog;
    private Admin.Replica replica;
    private MemberState member;
    private LatencyRequests.Part latency;
    private TransactionRequests.Page transactions;
    private byte[] part;
    private AccessStatus access;
    private AccessRequests.Part policyPart;

    /**
     * @param writer writes the request, and returns its sequence, or a negative transport result.
     */
    PendingRequest(final LongSupplier writer)
    {
        this.writer = writer;
    }

    /** Return a request that has succeeded, or throw its error. */
    static PendingRequest check(final PendingRequest request, final String detail)
    {
        if (ErrorCode.OK != request.status())
        {
            final String subject = request.explanation().isEmpty() ? detail : request.explanation();
            final String limit = Limit.describe(request.reachedLimit);
            throw new PerigeeException(
                request.status(), limit + (limit.isEmpty() || subject.isEmpty() ? "" : ": ") + subject);
        }

        return request;
    }

    @Override
    public boolean isDone()
    {
        return isDone;
    }

    @Override
    public ErrorCode status()
    {
        return status;
    }

    @Override
    public TopicInfo topic()
    {
        return topic;
    }

    @Override
    public long queueOffset()
    {
        return queueOffset;
    }

    @Override
    public List<MessageLocation> locations()
    {
        return List.copyOf(locations);
    }

    @Override
    public boolean isCut()
    {
        return isCut;
    }

    /** Of a search for a queue offset. */
    Admin.Backlog backlog()
    {
        return backlog;
    }

    /**
     * Treat an error as success if the request had to be repeated: the broker may have executed it before the session
     * was lost.
     *
     * @return this.
     */
    PendingRequest acceptIfRepeated(final ErrorCode code)
    {
        acceptedIfRepeated = code;
        return this;
    }

    Admin.Replica replica()
    {
        return replica;
    }

    /** Set the explanation of a denial for which the broker sends none. */
    PendingRequest ifDenied(final String text)
    {
        need = text;
        return this;
    }

    String explanation()
    {
        final boolean hasNoDetail = explanation.isEmpty() || status.sentence().equals(explanation);
        return ErrorCode.ACCESS_DENIED == status && hasNoDetail ? need : explanation;
    }

    /** The highest id of a topic of the broker. */
    int topicCount()
    {
        return topicCount;
    }

    /** What the broker allows for all topics. */
    int brokerPermission()
    {
        return brokerPermission;
    }

    int groupId()
    {
        return groupId;
    }

    /** The highest id of a group of the broker. */
    int groupCount()
    {
        return groupCount;
    }

    /** The id from which a listing of topics or groups can go on; 0 or less if the broker names none. */
    int nextId()
    {
        return nextId;
    }

    String groupName()
    {
        return groupName;
    }

    long waitingRetries()
    {
        return waitingRetries;
    }

    long deadLetters()
    {
        return deadLetters;
    }

    /** How many members and queues the group has. */
    int rowCount()
    {
        return rowCount;
    }

    /** Rows of the answer: members with the topic id 0, queues, and rebalances with the topic id -1. */
    List<Admin.GroupQueue> groupRows()
    {
        return groupRows;
    }

    /** Write the request, unless it waits for its answer. */
    boolean write()
    {
        if (0 == sequence && !isDone)
        {
            sequence = Math.max(0, writer.getAsLong());
            return 0 != sequence;
        }

        return false;
    }

    boolean isAnsweredBy(final long requestSequence)
    {
        return 0 != sequence && sequence == requestSequence && !isDone;
    }

    /** It is written again in the next session. */
    void onSessionEnded()
    {
        isRepeated |= 0 != sequence;
        sequence = 0;
        locations.clear();
    }

    void onDone(final ErrorCode code, final String text)
    {
        status = isRepeated && acceptedIfRepeated == code ? ErrorCode.OK : code;
        explanation = text;
        isDone = true;
    }

    void onTopic(final TopicReplyDecoder reply)
    {
        // The name comes last. An older broker sends one number of queues and no permissions.
        final int queueCount = reply.queueCount();
        final int readQueueCount = reply.readQueueCount();
        final int writeQueueCount = reply.writeQueueCount();
        final int permission = reply.permission() & reply.brokerPermission();
        final int topicId = reply.topicId();
        final String name = reply.topicName();
        topic = readQueueCount < 0 ? new TopicInfo(name, topicId, queueCount) :
            new TopicInfo(name, topicId, readQueueCount, writeQueueCount, permission);
        brokerPermission = reply.brokerPermission();
        topicCount = reply.topicCount();
        nextId = reply.nextTopicId();
        reachedLimit = reply.reachedLimit();
        onDone(ErrorCode.of(reply.status()), "");
    }

    LastValueInfo lastValues()
    {
        return lastValues;
    }

    void onLastValues(final LastValuesReplyDecoder reply)
    {
        lastValues = new LastValueInfo(reply.maxKeys(), reply.maxLengthBytes(), reply.keyCount());
        reachedLimit = reply.reachedLimit();
        onDone(ErrorCode.of(reply.status()), "");
    }

    void onGroup(final GroupReplyDecoder reply)
    {
        groupId = reply.groupId();
        reachedLimit = reply.reachedLimit();
        onDone(ErrorCode.of(reply.status()), "");
    }

    void onGroupInfo(final GroupInfoDecoder reply)
    {
        groupId = reply.groupId();
        groupCount = reply.groupCount();
        nextId = reply.nextGroupId();
        rowCount = reply.rowCount();
        waitingRetries = Math.max(Admin.UNKNOWN, reply.waitingRetries());
        deadLetters = Math.max(Admin.UNKNOWN, reply.deadLetters());
        ErrorCode code = ErrorCode.of(reply.status());
        for (final GroupInfoDecoder.RowsDecoder row : reply.rows())
        {
            // An older broker does not send the lag.
            code = row.lag() < 0 ? ErrorCode.VERSION_UNSUPPORTED : code;
            groupRows.add(new Admin.GroupQueue(row.topicId(), row.queueId(), row.queueOffset(), row.maxQueueOffset(),
                row.lag(), row.perSecond(), row.clientId()));
        }
        groupName = reply.groupName();
        onDone(code, "");
    }

    MemberState member()
    {
        return member;
    }

    void onMember(final MemberReplyDecoder reply)
    {
        member = MemberState.decode(reply);
        onDone(ErrorCode.of(reply.status()), reply.explanation());
    }

    LatencyRequests.Part latency()
    {
        return latency;
    }

    void onLatency(final LatencyReplyDecoder reply)
    {
        latency = LatencyRequests.Part.decode(reply);
        onDone(ErrorCode.OK, "");
    }

    TransactionRequests.Page transactions()
    {
        return transactions;
    }

    void onTransactions(final TransactionInfoDecoder reply)
    {
        transactions = TransactionRequests.Page.decode(reply);
        onDone(ErrorCode.of(reply.status()), "");
    }

    /** Of the record of a half message. */
    byte[] part()
    {
        return part;
    }

    void onTransaction(final TransactionReplyDecoder reply)
    {
        part = new byte[reply.partLength()];
        reply.getPart(part, 0, part.length);
        onDone(ErrorCode.of(reply.status()), "");
    }

    AccessStatus access()
    {
        return access;
    }

    void onAccess(final AccessReplyDecoder reply)
    {
        access = AccessRequests.decode(reply);
        onDone(ErrorCode.of(reply.status()), reply.explanation());
    }

    AccessRequests.Part policyPart()
    {
        return policyPart;
    }

    void onPolicyPart(final PolicyPartDecoder reply)
    {
        policyPart = AccessRequests.Part.decode(reply);
        onDone(ErrorCode.of(reply.status()), "");
    }

    void onReplica(final ReplicaReplyDecoder reply)
    {
        final ReplicaRole[] roles = ReplicaRole.values();
        final Admin.Storage storage = reply.logLengthBytes() < 0 ? null : new Admin.Storage(reply.logLengthBytes(),
            reply.diskUsedBytes(), reply.diskFreeBytes(), reply.retentionTimeMs(), reply.retentionLengthBytes(),
            reply.delayedMessages());
        replica = new Admin.Replica(
            reply.role() >= 0 && reply.role() < roles.length ? roles[reply.role()] : ReplicaRole.SLAVE,
            reply.appendPosition(), reply.durablePosition(), reply.dispatchPosition(), reply.lastStoreTimestampMs(),
            reply.requiredSlaves(), reply.peerCount(), storage, Obstacle.of(reply.obstacles()),
            Math.max(1, reply.formatVersion()), Math.max(1, reply.supportedVersion()));
        onDone(ErrorCode.of(reply.status()), "");
    }

    void onOffset(final OffsetReplyDecoder reply)
    {
        queueOffset = reply.queueOffset();
        reachedLimit = reply.reachedLimit();
        onDone(ErrorCode.of(reply.status()), "");
    }

    /** The answer to a search may come in parts. */
    void onFound(final MessageQueryReplyDecoder reply)
    {
        final ErrorCode code = ErrorCode.of(reply.status());
        final int remaining = reply.remaining();
        isCut = 0 != reply.cut();
        backlog = new Admin.Backlog(reply.backlogBytes(), reply.ageMs());
        for (final MessageQueryReplyDecoder.MessagesDecoder message : reply.messages())
        {
            locations.add(new MessageLocation(message.topicId(), message.queueId(), message.queueOffset(),
                message.position(), message.storeTimestampMs()));
        }
        if (remaining <= 0)
        {
            onDone(code, "");
        }
    }
}
