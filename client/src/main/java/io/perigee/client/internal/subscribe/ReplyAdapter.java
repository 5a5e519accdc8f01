package io.perigee.client.internal.subscribe;

import io.perigee.client.internal.subscribe.queue.OffsetCommits;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.GroupMembersDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.GroupStartReplyDecoder;
import io.perigee.protocol.LeaseReplyDecoder;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

/**
 * Passes the frames of a subscriber's request lane to the parts that wait for them.
 */
final class ReplyAdapter
{
    private final BrokerSession session;
    private final SubscriptionSetup setup;
    private final QueueLeases leases;
    private final OffsetCommits commits;
    private final SentBackMessages sentBack;
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final TopicReplyDecoder topicReplyDecoder = new TopicReplyDecoder();
    private final GroupReplyDecoder groupReplyDecoder = new GroupReplyDecoder();
    private final GroupMembersDecoder groupMembersDecoder = new GroupMembersDecoder();
    private final GroupStartReplyDecoder startReplyDecoder = new GroupStartReplyDecoder();
    private final LeaseReplyDecoder leaseReplyDecoder = new LeaseReplyDecoder();
    private final OffsetReplyDecoder offsetReplyDecoder = new OffsetReplyDecoder();
    private final MessageQueryReplyDecoder queryReplyDecoder = new MessageQueryReplyDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();

    ReplyAdapter(
        final BrokerSession session,
        final SubscriptionSetup setup,
        final QueueLeases leases,
        final OffsetCommits commits,
        final SentBackMessages sentBack)
    {
        this.session = session;
        this.setup = setup;
        this.leases = leases;
        this.commits = commits;
        this.sentBack = sentBack;
    }

    void onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID ->
                setup.onTopicReply(topicReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case GroupReplyDecoder.TEMPLATE_ID ->
            {
                groupReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                if (!leases.onPollReply(groupReplyDecoder))
                {
                    setup.onGroupReply(groupReplyDecoder);
                }
            }
            case GroupMembersDecoder.TEMPLATE_ID ->
                leases.onMembers(groupMembersDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case GroupStartReplyDecoder.TEMPLATE_ID ->
                setup.onStartReply(startReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case LeaseReplyDecoder.TEMPLATE_ID ->
                leases.onReply(leaseReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case OffsetReplyDecoder.TEMPLATE_ID ->
                onOffsetReply(offsetReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case MessageQueryReplyDecoder.TEMPLATE_ID ->
                onQueryReply(queryReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            case ErrorReplyDecoder.TEMPLATE_ID ->
                onErrorReply(errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder));
            default -> session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }
    }

    private void onOffsetReply(final OffsetReplyDecoder reply)
    {
        final long sequence = reply.requestSequence();
        final ErrorCode status = ErrorCode.of(reply.status());
        // An older broker sends no epoch.
        if (!setup.onOffset(sequence, status, reply.queueOffset(), Math.max(0, reply.resetEpoch())) &&
            !sentBack.onReply(sequence, status, reply.reachedLimit()))
        {
            switch (status)
            {
                case OK -> commits.onAccepted(sequence);
                case OFFSET_TOO_LARGE, LIMIT_REACHED ->
                    commits.onRefused(sequence, status, Limit.describe(reply.reachedLimit()));
                default -> session.end(status, "an offset was not committed");
            }
        }
    }

    private void onQueryReply(final MessageQueryReplyDecoder reply)
    {
        final ErrorCode status = ErrorCode.of(reply.status());
        final MessageQueryReplyDecoder.MessagesDecoder messages = reply.messages();
        setup.onOffset(reply.requestSequence(), status, messages.hasNext() ? messages.next().queueOffset() : 0, 0);
    }

    private void onErrorReply(final ErrorReplyDecoder reply)
    {
        final ErrorCode code = ErrorCode.of(reply.status());
        if (setup.isDone())
        {
            session.end(code, reply.explanation());
        }
        else
        {
            setup.onError(reply.correlationId(), code, reply.explanation());
        }
    }
}
