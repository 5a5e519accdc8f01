package io.perigee.client.internal.admin;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.protocol.AuthorizeEncoder;
import io.perigee.protocol.BrokerAlterEncoder;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupDeleteEncoder;
import io.perigee.protocol.GroupDescribeEncoder;
import io.perigee.protocol.GroupQueryEncoder;
import io.perigee.protocol.LastValuesRequestEncoder;
import io.perigee.protocol.LatencyQueryEncoder;
import io.perigee.protocol.MemberRequestEncoder;
import io.perigee.protocol.OffsetResetEncoder;
import io.perigee.protocol.ReplicaRequestEncoder;
import io.perigee.protocol.TopicAlterEncoder;
import io.perigee.protocol.TopicCreateEncoder;
import io.perigee.protocol.TopicDeleteEncoder;
import io.perigee.transport.session.BrokerSession;

import java.nio.charset.StandardCharsets;
import java.util.function.LongSupplier;

/**
 * Writes the requests of an admin.
 */
final class AdminProxy extends RequestProxy
{
    private static final int MAX_KEY_LENGTH = 1024;

    private final ReplicaRequestEncoder replicaEncoder = new ReplicaRequestEncoder();
    private final AuthorizeEncoder authorizeEncoder = new AuthorizeEncoder();
    private final TopicCreateEncoder topicCreateEncoder = new TopicCreateEncoder();
    private final TopicAlterEncoder topicAlterEncoder = new TopicAlterEncoder();
    private final TopicDeleteEncoder topicDeleteEncoder = new TopicDeleteEncoder();
    private final BrokerAlterEncoder brokerAlterEncoder = new BrokerAlterEncoder();
    private final GroupDeleteEncoder groupDeleteEncoder = new GroupDeleteEncoder();
    private final GroupDescribeEncoder groupDescribeEncoder = new GroupDescribeEncoder();
    private final GroupQueryEncoder groupQueryEncoder = new GroupQueryEncoder();
    private final OffsetResetEncoder offsetResetEncoder = new OffsetResetEncoder();

    AdminProxy(final BrokerSession session, final Namespace namespace)
    {
        super(session, namespace);
    }

    long authorize(final String token)
    {
        authorizeEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).token(token);
        return write(authorizeEncoder.encodedLength());
    }

    long topicCreate(final String topic, final int queueCount)
    {
        topicCreateEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .queueCount(queueCount).maxAutoQueues(0).topicName(namespace.qualify(topic));
        return write(topicCreateEncoder.encodedLength());
    }

    /**
     * @param permission -1 to leave it as it is, as a queue count of 0 does.
     */
    long topicAlter(
        final String topic, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        topicAlterEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .readQueueCount(readQueueCount)
            .writeQueueCount(writeQueueCount)
            .permission(permission)
            .topicName(namespace.qualify(topic));
        return write(topicAlterEncoder.encodedLength());
    }

    /**
     * @param maxKeys -1 to change nothing.
     */
    long lastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        return write(new LastValuesRequestEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .maxKeys(maxKeys).maxLengthBytes(maxLengthBytes).topicName(namespace.qualify(topic)).encodedLength());
    }

    long topicDelete(final String topic)
    {
        topicDeleteEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).topicName(namespace.qualify(topic));
        return write(topicDeleteEncoder.encodedLength());
    }

    /**
     * @param permission -1 to leave it as it is.
     */
    long brokerAlter(final int permission)
    {
        brokerAlterEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).permission(permission);
        return write(brokerAlterEncoder.encodedLength());
    }

    /**
     * @param group    name; empty to ask by id.
     * @param firstRow how many rows are known.
     */
    long groupQuery(final String group, final int groupId, final int firstRow)
    {
        groupQueryEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder)
            .groupId(groupId).firstRow(firstRow).groupName(namespace.qualify(group));
        return write(groupQueryEncoder.encodedLength());
    }

    long groupDelete(final String group)
    {
        groupDeleteEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).groupName(namespace.qualify(group));
        return write(groupDeleteEncoder.encodedLength());
    }

    long groupDescribe(final String group)
    {
        groupDescribeEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).groupName(namespace.qualify(group));
        return write(groupDescribeEncoder.encodedLength());
    }

    /**
     * @param isLast whether this is the last queue of the reset.
     */
    long offsetReset(
        final int topicId, final int queueId, final int groupId, final long queueOffset, final boolean isLast)
    {
        offsetResetEncoder
            .wrapAndApplyHeader(scratch, 0, headerEncoder)
            .queueOffset(queueOffset)
            .topicId(topicId)
            .queueId(queueId)
            .groupId(groupId)
            .last(isLast ? 1 : 0);
        return write(offsetResetEncoder.encodedLength());
    }

    long member(final int action, final int memberId, final String address)
    {
        return write(new MemberRequestEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .action(action).memberId(memberId).address(address).encodedLength());
    }

    long replica(final int action, final int requiredSlaves)
    {
        replicaEncoder.wrapAndApplyHeader(scratch, 0, headerEncoder).action(action).requiredSlaves(requiredSlaves);
        return write(replicaEncoder.encodedLength());
    }

    /** Check a key, and return what writes the search for it. */
    LongSupplier keySearch(
        final int kind,
        final int topicId,
        final String key,
        final int maxCount,
        final long beginTimestampMs,
        final long endTimestampMs)
    {
        final int length = key.getBytes(StandardCharsets.UTF_8).length;
        if (0 == length || length > MAX_KEY_LENGTH)
        {
            throw new PerigeeException(ErrorCode.REQUEST_INVALID,
                "a key to search for must have 1 to " + MAX_KEY_LENGTH + " bytes, and this one has " + length);
        }

        return () -> search(
            kind, topicId, 0, key, beginTimestampMs, endTimestampMs, 0, Math.min(maxCount, Admin.MAX_FOUND));
    }

    long latencyQuery(final int stage, final long fromNs)
    {
        return write(new LatencyQueryEncoder().wrapAndApplyHeader(scratch, 0, headerEncoder)
            .fromNs(fromNs)
            .stage(stage)
            .encodedLength());
    }
}
