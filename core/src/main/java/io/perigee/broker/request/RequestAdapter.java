package io.perigee.broker.request;

import io.perigee.broker.search.SearchRequest;
import io.perigee.broker.search.SearchRequestPool;
import io.perigee.broker.session.Authorization;
import io.perigee.protocol.AuthorizeDecoder;
import io.perigee.protocol.BrokerAlterDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDeleteDecoder;
import io.perigee.protocol.GroupDescribeDecoder;
import io.perigee.protocol.GroupJoinDecoder;
import io.perigee.protocol.GroupPollDecoder;
import io.perigee.protocol.GroupQueryDecoder;
import io.perigee.protocol.GroupStartAction;
import io.perigee.protocol.GroupStartDecoder;
import io.perigee.protocol.LatencyQueryDecoder;
import io.perigee.protocol.LeaseRequestDecoder;
import io.perigee.protocol.MemberRequestDecoder;
import io.perigee.protocol.MemberState;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryDecoder;
import io.perigee.protocol.OffsetCommitDecoder;
import io.perigee.protocol.OffsetQueryDecoder;
import io.perigee.protocol.OffsetResetDecoder;
import io.perigee.protocol.ReplicaAction;
import io.perigee.protocol.ReplicaRequestDecoder;
import io.perigee.protocol.SendBackDecoder;
import io.perigee.protocol.TopicAlterDecoder;
import io.perigee.protocol.TopicCreateDecoder;
import io.perigee.protocol.TopicDeleteDecoder;
import io.perigee.protocol.TopicDescribeDecoder;
import org.agrona.DirectBuffer;

/**
 * Reads requests about topics, groups, offsets and stored messages into ring events. Part of ingress. It checks the
 * form only; the sequencer decides.
 */
public final class RequestAdapter
{
    private static final int OFFER = 2;

    private final MessageHeaderDecoder header = new MessageHeaderDecoder();
    private final TopicCreateDecoder createTopic = new TopicCreateDecoder();
    private final TopicAlterDecoder alterTopic = new TopicAlterDecoder();
    private final TopicDeleteDecoder deleteTopic = new TopicDeleteDecoder();
    private final BrokerAlterDecoder alterBroker = new BrokerAlterDecoder();
    private final TopicDescribeDecoder describeTopic = new TopicDescribeDecoder();
    private final GroupJoinDecoder joinGroup = new GroupJoinDecoder();
    private final GroupDeleteDecoder deleteGroup = new GroupDeleteDecoder();
    private final GroupDescribeDecoder describeGroup = new GroupDescribeDecoder();
    private final GroupPollDecoder pollGroup = new GroupPollDecoder();
    private final GroupQueryDecoder queryGroup = new GroupQueryDecoder();
    private final GroupStartDecoder groupStart = new GroupStartDecoder();
    private final LeaseRequestDecoder lease = new LeaseRequestDecoder();
    private final OffsetCommitDecoder commit = new OffsetCommitDecoder();
    private final OffsetQueryDecoder query = new OffsetQueryDecoder();
    private final OffsetResetDecoder reset = new OffsetResetDecoder();
    private final SendBackDecoder sendBack = new SendBackDecoder();
    private final MessageQueryDecoder messageQuery = new MessageQueryDecoder();
    private final ReplicaRequestDecoder replica = new ReplicaRequestDecoder();
    private final AuthorizeDecoder authorize = new AuthorizeDecoder();
    private final LatencyQueryDecoder latency = new LatencyQueryDecoder();
    private final SearchRequestPool searchRequests;
    private final Authorization authorization;

    /**
     * @param adminToken of the operator; empty if there is none.
     */
    public RequestAdapter(final SearchRequestPool searchRequests, final String adminToken)
    {
        this.searchRequests = searchRequests;
        this.authorization = new Authorization(adminToken);
    }

    /**
     * Read a frame.
     *
     * @param event      to fill; it has no kind afterwards if there is nothing to answer.
     * @param templateId of the frame.
     * @param buffer     that holds it.
     * @param offset     where it starts.
     * @return OK, or why the session must end.
     */
    ErrorCode read(final BrokerEvent event, final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case OffsetCommitDecoder.TEMPLATE_ID -> read(event, commit.wrapAndApplyHeader(buffer, offset, header));
            case OffsetQueryDecoder.TEMPLATE_ID -> read(event, query.wrapAndApplyHeader(buffer, offset, header));
            case OffsetResetDecoder.TEMPLATE_ID -> read(event, reset.wrapAndApplyHeader(buffer, offset, header));
            case SendBackDecoder.TEMPLATE_ID -> read(event, sendBack.wrapAndApplyHeader(buffer, offset, header));
            case TopicDescribeDecoder.TEMPLATE_ID ->
                read(event, describeTopic.wrapAndApplyHeader(buffer, offset, header));
            case TopicCreateDecoder.TEMPLATE_ID -> read(event, createTopic.wrapAndApplyHeader(buffer, offset, header));
            case TopicAlterDecoder.TEMPLATE_ID -> read(event, alterTopic.wrapAndApplyHeader(buffer, offset, header));
            case TopicDeleteDecoder.TEMPLATE_ID -> read(event, deleteTopic.wrapAndApplyHeader(buffer, offset, header));
            case BrokerAlterDecoder.TEMPLATE_ID ->
                read(event, alterBroker.wrapAndApplyHeader(buffer, offset, header));
            case GroupJoinDecoder.TEMPLATE_ID -> read(event, joinGroup.wrapAndApplyHeader(buffer, offset, header));
            case GroupDeleteDecoder.TEMPLATE_ID -> read(event, deleteGroup.wrapAndApplyHeader(buffer, offset, header));
            case GroupDescribeDecoder.TEMPLATE_ID ->
                read(event, describeGroup.wrapAndApplyHeader(buffer, offset, header));
            case GroupPollDecoder.TEMPLATE_ID -> read(event, pollGroup.wrapAndApplyHeader(buffer, offset, header));
            case GroupQueryDecoder.TEMPLATE_ID -> read(event, queryGroup.wrapAndApplyHeader(buffer, offset, header));
            case GroupStartDecoder.TEMPLATE_ID -> read(event, groupStart.wrapAndApplyHeader(buffer, offset, header));
            case LeaseRequestDecoder.TEMPLATE_ID -> read(event, lease.wrapAndApplyHeader(buffer, offset, header));
            case MessageQueryDecoder.TEMPLATE_ID ->
                read(event, messageQuery.wrapAndApplyHeader(buffer, offset, header));
            case ReplicaRequestDecoder.TEMPLATE_ID -> read(event, replica.wrapAndApplyHeader(buffer, offset, header));
            case MemberRequestDecoder.TEMPLATE_ID ->
                read(event, new MemberRequestDecoder().wrapAndApplyHeader(buffer, offset, header));
            case LatencyQueryDecoder.TEMPLATE_ID -> read(event, latency.wrapAndApplyHeader(buffer, offset, header));
            case AuthorizeDecoder.TEMPLATE_ID -> authorization.onToken(
                event.session, authorize.wrapAndApplyHeader(buffer, offset, header).token());
            default ->
            {
                return ErrorCode.REQUEST_INVALID;
            }
        }
        if (isChange(event) && !authorization.isGranted(event.session))
        {
            event.status = ErrorCode.NOT_AUTHORIZED.status();
        }

        return ErrorCode.OK;
    }

    /** Whether the request is reserved for operators. */
    private static boolean isChange(final BrokerEvent event)
    {
        return null != event.kind && switch (event.kind)
        {
            case TOPIC_ALTER, TOPIC_DELETE, GROUP_DELETE, OFFSET_RESET -> true;
            // Without a number of queues it is an automatic creation.
            case TOPIC_CREATE -> 0 != event.writeQueueCount;
            case BROKER_ALTER -> event.permission >= 0;
            case REPLICA, MEMBER -> ReplicaAction.QUERY != event.action;
            default -> false;
        };
    }

    private static void read(final BrokerEvent event, final OffsetCommitDecoder commit)
    {
        event.kind = EventKind.OFFSET_COMMIT;
        event.topicId = commit.topicId();
        event.queueId = commit.queueId();
        event.groupId = commit.groupId();
        event.generation = commit.generation();
        event.argument = commit.queueOffset();
        event.isDurable = 0 != commit.durable();
        // Fields that an older client does not send are negative.
        event.logId = Math.max(0, commit.logId());
        event.resetEpoch = commit.resetEpoch();
    }

    private static void read(final BrokerEvent event, final OffsetResetDecoder reset)
    {
        event.kind = EventKind.OFFSET_RESET;
        event.topicId = reset.topicId();
        event.queueId = reset.queueId();
        event.groupId = reset.groupId();
        event.argument = reset.queueOffset();
        event.isDurable = true;
        event.isLastReset = 0 != reset.last();
    }

    private static void read(final BrokerEvent event, final OffsetQueryDecoder query)
    {
        event.kind = EventKind.OFFSET_QUERY;
        event.topicId = query.topicId();
        event.queueId = query.queueId();
        event.groupId = query.groupId();
        event.argument = query.kind();
    }

    private static void read(final BrokerEvent event, final SendBackDecoder message)
    {
        event.kind = EventKind.SEND_BACK;
        event.argument = message.position();
        event.topicId = message.topicId();
        event.queueId = message.queueId();
        event.groupId = message.groupId();
        event.delayLevel = message.delayLevel();
        event.maxReconsumeCount = message.maxReconsumeCount();
    }

    private void read(final BrokerEvent event, final MessageQueryDecoder messages)
    {
        event.kind = EventKind.MESSAGE_QUERY;
        final SearchRequest search = searchRequests.claim();
        event.search = search;
        if (null == search)
        {
            event.status = ErrorCode.SEARCH_BUSY.status();
            return;
        }
        search.kind = messages.kind();
        search.topicId = messages.topicId();
        search.queueId = messages.queueId();
        search.maxCount = messages.maxCount();
        search.beginTimestampMs = messages.beginTimestampMs();
        search.endTimestampMs = messages.endTimestampMs();
        search.position = messages.position();
        search.keyLength = messages.getKey(search.key, 0, search.key.capacity());
    }

    private static void read(final BrokerEvent event, final TopicDescribeDecoder describe)
    {
        event.kind = EventKind.TOPIC_DESCRIBE;
        event.topicId = describe.topicId();
        event.name = describe.topicName();
    }

    private static void read(final BrokerEvent event, final TopicCreateDecoder create)
    {
        event.kind = EventKind.TOPIC_CREATE;
        event.writeQueueCount = create.queueCount();
        event.name = create.topicName();
    }

    private static void read(final BrokerEvent event, final TopicAlterDecoder change)
    {
        event.kind = EventKind.TOPIC_ALTER;
        event.readQueueCount = change.readQueueCount();
        event.writeQueueCount = change.writeQueueCount();
        event.permission = change.permission();
        event.name = change.topicName();
    }

    private static void read(final BrokerEvent event, final TopicDeleteDecoder delete)
    {
        event.kind = EventKind.TOPIC_DELETE;
        event.name = delete.topicName();
    }

    private static void read(final BrokerEvent event, final BrokerAlterDecoder change)
    {
        event.kind = EventKind.BROKER_ALTER;
        event.permission = change.permission();
    }

    private static void read(final BrokerEvent event, final GroupJoinDecoder join)
    {
        event.kind = EventKind.GROUP_JOIN;
        // An older client does not send them: it is the only member.
        event.memberId = Math.max(0, join.memberId());
        event.subscriptionHash = join.subscriptionHash();
        event.tagsHash = Math.max(0, join.tagsHash());
        event.name = join.groupName();
    }

    private static void read(final BrokerEvent event, final GroupStartDecoder start)
    {
        event.kind = EventKind.GROUP_START;
        event.groupId = start.groupId();
        event.topicId = start.topicId();
        event.queueId = start.queueId();
        event.argument = start.argument();
        event.isDurable = GroupStartAction.READ != start.action();
        event.groupStart = new GroupStartRequest(start.action(), start.startId(), start.replacedId());
    }

    private static void read(final BrokerEvent event, final GroupPollDecoder poll)
    {
        event.kind = EventKind.GROUP_POLL;
        event.groupId = poll.groupId();
        event.generation = poll.generation();
    }

    private static void read(final BrokerEvent event, final GroupQueryDecoder query)
    {
        event.kind = EventKind.GROUP_QUERY;
        event.groupId = query.groupId();
        event.argument = query.firstRow();
        event.name = query.groupName();
    }

    private static void read(final BrokerEvent event, final LeaseRequestDecoder request)
    {
        event.kind = EventKind.LEASE;
        event.groupId = request.groupId();
        event.topicId = request.topicId();
        event.queueId = request.queueId();
        event.generation = request.generation();
        event.isRelease = 0 != request.release();
        event.isOffer = OFFER == request.release();
    }

    private static void read(final BrokerEvent event, final GroupDeleteDecoder delete)
    {
        event.kind = EventKind.GROUP_DELETE;
        event.name = delete.groupName();
    }

    private static void read(final BrokerEvent event, final GroupDescribeDecoder describe)
    {
        event.kind = EventKind.GROUP_DESCRIBE;
        event.name = describe.groupName();
    }

    private static void read(final BrokerEvent event, final ReplicaRequestDecoder request)
    {
        event.kind = EventKind.REPLICA;
        event.action = request.action();
        event.requiredSlaves = request.requiredSlaves();
    }

    private static void read(final BrokerEvent event, final LatencyQueryDecoder query)
    {
        event.kind = EventKind.LATENCY_QUERY;
        event.queueId = query.stage();
        event.queueOffset = Math.max(0, query.fromNs());
    }

    private static void read(final BrokerEvent event, final MemberRequestDecoder request)
    {
        event.kind = EventKind.MEMBER;
        event.action = request.action();
        event.memberId = request.memberId();
        event.name = request.address();
        event.member = MemberState.NONE;
        event.explanation = "";
    }
}
