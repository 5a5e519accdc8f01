package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.admin.ClientCalls;
import io.perigee.client.internal.lowlatency.admin.FailoverCalls;
import io.perigee.client.internal.lowlatency.admin.GroupCalls;
import io.perigee.client.internal.lowlatency.admin.GroupCalls.Membership;
import io.perigee.client.internal.lowlatency.admin.GroupStartCalls;
import io.perigee.client.internal.lowlatency.admin.QueueCalls;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.admin.TransactionCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.RequestProxy;
import io.perigee.client.internal.lowlatency.session.SourceCheck;
import io.perigee.client.internal.shared.start.StartReading;
import io.perigee.protocol.ClientRow;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.BrokerSession;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

import static io.perigee.gateway.session.Futures.run;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * The requests of many consumer groups to one broker, in one session. The session is the only member of each group
 * that it joins. Futures fail with a {@link PerigeeException}.
 */
public final class GroupSession
{
    private final Map<String, Membership> memberships = new HashMap<>();
    private final FailoverCalls requests;
    private final BrokerSession session;

    /** @param onSessionOpen runs at the start of each session, which has no memberships. */
    public GroupSession(final ClientContext context, final String brokerName, final Runnable onSessionOpen)
    {
        requests = new FailoverCalls(context, brokerName, () ->
        {
            memberships.clear();
            onSessionOpen.run();
        });
        session = requests.session();
    }

    public int poll(final long nowNs)
    {
        return requests.poll(nowNs);
    }

    public boolean isOpen()
    {
        return session.isOpen();
    }

    /** Whether the consumers of this broker may be missing new messages. */
    public SourceCheck source()
    {
        return requests.source();
    }

    public void close()
    {
        requests.close();
    }

    /** Join a group, unless the session is its member already. Fails with GROUP_TAKEN if it has another one. */
    public CompletableFuture<Membership> join(final String group)
    {
        return run(requests, () -> membership(group));
    }

    public CompletableFuture<Void> leave(final String group)
    {
        return run(requests, () -> !memberships.containsKey(group) ? Call.value(ErrorCode.OK) :
            GroupCalls.leave(group).about(group)).thenRun(() -> memberships.remove(group));
    }

    /** What this broker has stored about a group in a topic. */
    public CompletableFuture<StartReading> start(final String group, final String topic)
    {
        return run(requests, () -> GroupStartCalls.read(group, topic));
    }

    /** Read a group's offset without joining it. */
    public CompletableFuture<GroupOffset> committed(final String group, final QueueName name)
    {
        return run(requests, () -> GroupCalls.id(group).about(group)
            .then((groupId) -> find(name).then((queue) -> committed(groupId, queue))));
    }

    /** Move a group from its last known offset. Fails with OFFSETS_RESET if it was reset since then. */
    public CompletableFuture<GroupOffset> commit(
        final String group, final GroupOffset last, final long queueOffset, final boolean mayMoveBack)
    {
        final QueueId queue = last.queue();
        return run(requests, () -> membership(group).then((member) -> QueueCalls
            .offset((out) -> out.offsetCommit(queue.topicId(), queue.queueId(), member.groupId(), member.generation(),
                queueOffset, queue.logId(), last.resetEpoch(), 0))
            .then((stored) -> !mayMoveBack || stored.queueOffset() <= queueOffset ? Call.value(stored) :
                QueueCalls.reset(queue.topicId(), queue.queueId(), member.groupId(), queueOffset, false))
            .map((stored) -> offsetIn(queue, stored))));
    }

    /** Store with the offset of a group that it waits, because unread messages are lost. */
    public CompletableFuture<GroupOffset> commitLoss(final String group, final GroupOffset last)
    {
        final QueueId queue = last.queue();
        return run(requests, () -> membership(group).then((member) -> QueueCalls
            .offset((out) -> out.offsetCommit(queue.topicId(), queue.queueId(), member.groupId(), member.generation(),
                GroupOffset.NONE, queue.logId(), last.resetEpoch(),
                RequestProxy.COMMIT_DURABLE | RequestProxy.COMMIT_AFTER_LOSS))
            .map((stored) -> offsetIn(queue, stored))));
    }

    /**
     * Have a message retried.
     *
     * @param delayLevel 0 for the next one, negative for a dead letter.
     */
    public CompletableFuture<?> sendBack(
        final String group, final MessageLocation message, final int delayLevel, final int maxRetries)
    {
        return run(requests, () -> membership(group).then((member) -> QueueCalls.offset((out) -> out.sendBack(
            message.topicId(), message.queueId(), member.groupId(), message.position(), delayLevel, maxRetries))));
    }

    public CompletableFuture<Range> range(final QueueName name)
    {
        return run(requests, () -> find(name).then((queue) -> !queue.exists() ? Call.value(new Range(queue, 0, 0)) :
            QueueCalls.range(name.topic(), queue.topicId(), queue.queueId())
            .map((offsets) -> new Range(queue, offsets.minOffset(), offsets.maxOffset()))));
    }

    /** The offset of the first message that was stored at a time or later; the end of the queue if there is none. */
    public CompletableFuture<Long> offsetAt(final QueueName name, final long timestampMs)
    {
        return run(requests, () -> find(name).then((queue) -> !queue.exists() ? Call.value(0L) :
            QueueCalls.byTime(queue.topicId(), queue.queueId(), timestampMs)
            .map((found) -> found.first().queueOffset())));
    }

    public CompletableFuture<MessageLocation> messageAt(final long position)
    {
        return messageAndLengthAt(position).thenApply(Map.Entry::getKey);
    }

    /** The same, with the length of its payload. */
    public CompletableFuture<Map.Entry<MessageLocation, Long>> messageAndLengthAt(final long position)
    {
        return run(requests, () -> QueueCalls.byPosition(position)
            .map((found) -> Map.entry(found.first(), found.backlog().bytes())));
    }

    public CompletableFuture<String> topicName(final int topicId)
    {
        return run(requests, () -> TopicCalls.name(topicId).map(requests.namespace()::strip));
    }

    public CompletableFuture<Integer> readQueueCount(final String topic)
    {
        return run(requests, () -> TopicCalls.describe(topic).about(topic).map(TopicInfo::readQueueCount));
    }

    /** Have a missing topic created, if the broker does that at a first use. */
    public CompletableFuture<?> useTopic(final String topic, final int maxQueues)
    {
        return run(requests, () -> TopicCalls.create(topic, TopicCalls.AUTOMATIC, maxQueues).about(topic));
    }

    /** Create a topic of traces, replies or a group, with one queue. */
    public CompletableFuture<?> createTopic(final String topic)
    {
        return run(requests, () -> TopicCalls.createOwn(topic, 1).about(topic));
    }

    /** The topic of an open transaction; null if it has ended. */
    public CompletableFuture<String> topicOfTransaction(final long id)
    {
        return run(requests, () -> TransactionCalls.topicId(id).recover(ErrorCode.TRANSACTION_ENDED, 0))
            .thenCompose((topicId) -> 0 == topicId ? completedFuture(null) : topicName(topicId));
    }

    /** Report the changed rows of the gateway's clients that fit one frame. They last as long as the session. */
    public CompletableFuture<ClientCalls.Orders> report(final List<ClientRow> changes)
    {
        return run(requests, () -> ClientCalls.report(changes));
    }

    /** Changes with each session; 0 without one. */
    public long sessionId()
    {
        return isOpen() ? session.sessionId() : 0;
    }

    /** The replica that the session is open with; null if there is none. */
    BrokerInfo replica()
    {
        return requests.replica();
    }

    private Call<Membership> membership(final String group)
    {
        if (memberships.containsKey(group))
        {
            return Call.value(memberships.get(group));
        }
        return GroupCalls.join(group).handle((joined) ->
        {
            if (joined.isOk())
            {
                memberships.put(group, joined.value());
            }
            return Call.done(joined.limit().isEmpty() ? joined.about(group) : joined);
        });
    }

    private Call<QueueId> find(final QueueName name)
    {
        final Call<Integer> topicId = TopicCalls.describe(name.topic()).about(name.topic()).map(TopicInfo::topicId);
        return (name.holdsRetries() ? topicId.recover(ErrorCode.TOPIC_NOT_FOUND, 0) : topicId)
            .map((id) -> new QueueId(session.handshake().logId(), id, name.queueId()));
    }

    private static GroupOffset offsetIn(final QueueId queue, final QueueCalls.Offset stored)
    {
        return new GroupOffset(queue, stored.queueOffset(), stored.resetEpoch(), stored.isAfterLoss());
    }

    private static Call<GroupOffset> committed(final int groupId, final QueueId queue)
    {
        return !queue.exists() ? Call.value(new GroupOffset(queue, 0, 0, false)) :
            QueueCalls.committed(queue.topicId(), queue.queueId(), groupId)
            .map((stored) -> offsetIn(queue, stored));
    }

    /**
     * The offsets of a queue.
     *
     * @param queue     that has them.
     * @param minOffset of its first message.
     * @param maxOffset of the next message to be stored.
     */
    public record Range(QueueId queue, long minOffset, long maxOffset)
    {
    }
}
