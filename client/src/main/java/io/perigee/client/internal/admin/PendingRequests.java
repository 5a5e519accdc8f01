package io.perigee.client.internal.admin;

import io.perigee.protocol.AccessReplyDecoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorReplyDecoder;
import io.perigee.protocol.GroupInfoDecoder;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.LastValuesReplyDecoder;
import io.perigee.protocol.LatencyReplyDecoder;
import io.perigee.protocol.MemberReplyDecoder;
import io.perigee.protocol.MessageHeaderDecoder;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.PolicyPartDecoder;
import io.perigee.protocol.ReplicaReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TransactionInfoDecoder;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.transport.FrameAction;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The requests of an admin that wait for their answers.
 */
final class PendingRequests
{
    private final BrokerSession session;
    private final List<PendingRequest> pending = new ArrayList<>();
    private final MessageHeaderDecoder headerDecoder = new MessageHeaderDecoder();
    private final TopicReplyDecoder topicReplyDecoder = new TopicReplyDecoder();
    private final GroupReplyDecoder groupReplyDecoder = new GroupReplyDecoder();
    private final GroupInfoDecoder groupInfoDecoder = new GroupInfoDecoder();
    private final OffsetReplyDecoder offsetReplyDecoder = new OffsetReplyDecoder();
    private final MessageQueryReplyDecoder queryReplyDecoder = new MessageQueryReplyDecoder();
    private final ReplicaReplyDecoder replicaReplyDecoder = new ReplicaReplyDecoder();
    private final ErrorReplyDecoder errorReplyDecoder = new ErrorReplyDecoder();

    PendingRequests(final BrokerSession session)
    {
        this.session = session;
    }

    /**
     * @param writer writes the request, as for {@link PendingRequest}.
     */
    PendingRequest add(final LongSupplier writer)
    {
        final PendingRequest request = new PendingRequest(writer);
        pending.add(request);
        return request;
    }

    /** Write the requests that are not written yet, and forget those that are done. Returns how many were written. */
    int write()
    {
        int count = 0;
        for (int i = 0; i < pending.size() && session.isOpen(); i++)
        {
            count += pending.get(i).write() ? 1 : 0;
        }
        pending.removeIf(PendingRequest::isDone);

        return count;
    }

    void onSessionEnded()
    {
        pending.forEach(PendingRequest::onSessionEnded);
    }

    /** There will be no session for the requests. */
    void onRefused(final ErrorCode code, final String explanation)
    {
        pending.removeIf(PendingRequest::isDone);
        pending.forEach((request) -> request.onDone(code, explanation));
    }

    /** The request is not written any more, and its answer is ignored. */
    void remove(final PendingRequest request)
    {
        pending.remove(request);
    }

    void clear()
    {
        pending.clear();
    }

    FrameAction onFrame(final int templateId, final DirectBuffer buffer, final int offset)
    {
        switch (templateId)
        {
            case TopicReplyDecoder.TEMPLATE_ID ->
            {
                topicReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(topicReplyDecoder.requestSequence()).onTopic(topicReplyDecoder);
            }
            case LastValuesReplyDecoder.TEMPLATE_ID -> onLastValues(buffer, offset);
            case AccessReplyDecoder.TEMPLATE_ID -> onAccess(buffer, offset);
            case PolicyPartDecoder.TEMPLATE_ID -> onPolicyPart(buffer, offset);
            case GroupReplyDecoder.TEMPLATE_ID ->
            {
                groupReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(groupReplyDecoder.requestSequence()).onGroup(groupReplyDecoder);
            }
            case GroupInfoDecoder.TEMPLATE_ID ->
            {
                groupInfoDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(groupInfoDecoder.requestSequence()).onGroupInfo(groupInfoDecoder);
            }
            case OffsetReplyDecoder.TEMPLATE_ID ->
            {
                offsetReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(offsetReplyDecoder.requestSequence()).onOffset(offsetReplyDecoder);
            }
            case MessageQueryReplyDecoder.TEMPLATE_ID ->
            {
                queryReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(queryReplyDecoder.requestSequence()).onFound(queryReplyDecoder);
            }
            case ReplicaReplyDecoder.TEMPLATE_ID ->
            {
                replicaReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(replicaReplyDecoder.requestSequence()).onReplica(replicaReplyDecoder);
            }
            case MemberReplyDecoder.TEMPLATE_ID ->
            {
                final MemberReplyDecoder reply =
                    new MemberReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(reply.requestSequence()).onMember(reply);
            }
            case LatencyReplyDecoder.TEMPLATE_ID ->
            {
                final LatencyReplyDecoder reply =
                    new LatencyReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(reply.requestSequence()).onLatency(reply);
            }
            case TransactionInfoDecoder.TEMPLATE_ID ->
            {
                final TransactionInfoDecoder reply =
                    new TransactionInfoDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(reply.requestSequence()).onTransactions(reply);
            }
            case TransactionReplyDecoder.TEMPLATE_ID ->
            {
                final TransactionReplyDecoder reply =
                    new TransactionReplyDecoder().wrapAndApplyHeader(buffer, offset, headerDecoder);
                find(reply.requestSequence()).onTransaction(reply);
            }
            case ErrorReplyDecoder.TEMPLATE_ID -> onError(buffer, offset);
            default -> session.end(ErrorCode.FRAME_INVALID, "unexpected frame of template " + templateId);
        }

        return FrameAction.CONTINUE;
    }

    private void onError(final DirectBuffer buffer, final int offset)
    {
        errorReplyDecoder.wrapAndApplyHeader(buffer, offset, headerDecoder);
        final ErrorCode code = ErrorCode.of(errorReplyDecoder.status());
        find(errorReplyDecoder.correlationId()).onDone(code, errorReplyDecoder.explanation());
    }

    private void onLastValues(final DirectBuffer buffer, final int offset)
    {
        final LastValuesReplyDecoder reply = new LastValuesReplyDecoder();
        find(reply.wrapAndApplyHeader(buffer, offset, headerDecoder).requestSequence()).onLastValues(reply);
    }

    private void onAccess(final DirectBuffer buffer, final int offset)
    {
        final AccessReplyDecoder reply = new AccessReplyDecoder();
        find(reply.wrapAndApplyHeader(buffer, offset, headerDecoder).requestSequence()).onAccess(reply);
    }

    private void onPolicyPart(final DirectBuffer buffer, final int offset)
    {
        final PolicyPartDecoder reply = new PolicyPartDecoder();
        find(reply.wrapAndApplyHeader(buffer, offset, headerDecoder).requestSequence()).onPolicyPart(reply);
    }

    /** The request that an answer belongs to; a dummy if there is none. */
    private PendingRequest find(final long requestSequence)
    {
        for (final PendingRequest request : pending)
        {
            if (request.isAnsweredBy(requestSequence))
            {
                return request;
            }
        }

        return new PendingRequest(() -> 0);
    }
}
