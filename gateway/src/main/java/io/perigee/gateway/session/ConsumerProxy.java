package io.perigee.gateway.session;

import io.perigee.client.MessageLocation;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.protocol.GroupDescribeEncoder;
import io.perigee.protocol.GroupJoinEncoder;
import io.perigee.protocol.GroupLeaveEncoder;
import io.perigee.protocol.OffsetCommitEncoder;
import io.perigee.protocol.OffsetResetEncoder;
import io.perigee.protocol.SendBackEncoder;
import io.perigee.protocol.TopicCreateEncoder;
import io.perigee.transport.session.BrokerSession;

/**
 * Writes the frames of an only member.
 */
final class ConsumerProxy extends RequestProxy
{
    ConsumerProxy(final BrokerSession session, final Namespace namespace)
    {
        super(session, namespace);
    }

    long topicUse(final String topic, final int maxQueues)
    {
        return write(new TopicCreateEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .queueCount(0).maxAutoQueues(maxQueues).topicName(namespace.qualify(topic)).encodedLength());
    }

    long groupJoin(final String group)
    {
        return write(new GroupJoinEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .memberId(0).subscriptionHash(0).tagsHash(0).groupName(namespace.qualify(group)).encodedLength());
    }

    long groupLeave(final String group)
    {
        return write(new GroupLeaveEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .groupName(namespace.qualify(group)).encodedLength());
    }

    long groupDescribe(final String group)
    {
        return write(new GroupDescribeEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .groupName(namespace.qualify(group)).encodedLength());
    }

    long offsetCommit(final Membership member, final GroupOffset last, final long queueOffset)
    {
        return write(new OffsetCommitEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .generation(member.generation())
            .queueOffset(queueOffset)
            .topicId(last.queue().topicId())
            .queueId(last.queue().queueId())
            .groupId(member.groupId())
            .durable(0)
            .logId(last.queue().logId())
            .resetEpoch(last.resetEpoch())
            .encodedLength());
    }

    /** It is never the last queue of a reset, so the session continues. */
    long offsetReset(final Membership member, final QueueId queue, final long queueOffset)
    {
        return write(new OffsetResetEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .queueOffset(queueOffset)
            .topicId(queue.topicId())
            .queueId(queue.queueId())
            .groupId(member.groupId())
            .last(0)
            .encodedLength());
    }

    long sendBack(final Membership member, final MessageLocation message, final int delayLevel, final int maxRetries)
    {
        return write(new SendBackEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .position(message.position())
            .topicId(message.topicId())
            .queueId(message.queueId())
            .groupId(member.groupId())
            .delayLevel(delayLevel)
            .maxReconsumeCount(maxRetries)
            .encodedLength());
    }
}
