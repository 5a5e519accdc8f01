package io.perigee.gateway.session;

import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.internal.Names;
import io.perigee.client.internal.session.RequestProxy;
import io.perigee.client.internal.transaction.TransactionProxy;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupReplyDecoder;
import io.perigee.protocol.HalfSend;
import io.perigee.protocol.Limit;
import io.perigee.protocol.MessageQueryReplyDecoder;
import io.perigee.protocol.OffsetReplyDecoder;
import io.perigee.protocol.TopicReplyDecoder;
import io.perigee.protocol.TransactionReplyDecoder;
import io.perigee.transport.session.BrokerSession;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * The requests of many consumer groups to one broker, in one session. The session is the only member of each group
 * that it joins. Futures fail with a {@link PerigeeException}.
 */
public final class GroupSession
{
    private final Map<String, Membership> memberships = new HashMap<>();
    private final RequestSession requests;
    private final BrokerSession session;
    private final ConsumerProxy proxy;
    private final TransactionProxy transactions;

    /** @param onSessionOpen runs at the start of each session, which has no memberships. */
    public GroupSession(final ClientContext context, final String brokerName, final Runnable onSessionOpen)
    {
        requests = new RequestSession(context, brokerName, () ->
        {
            memberships.clear();
            onSessionOpen.run();
        });
        session = requests.connection.session();
        proxy = new ConsumerProxy(session, requests.connection.namespace());
        transactions = new TransactionProxy(session, requests.connection.namespace(), "");
    }

    public int poll(final long nowNs)
    {
        return requests.poll(nowNs);
    }

    public boolean isOpen()
    {
        return session.isOpen();
    }

    public void close()
    {
        requests.connection.close();
    }

    /** Join a group, unless the session is its member already. Fails with GROUP_TAKEN if it has another one. */
    public CompletableFuture<Membership> join(final String group)
    {
        return requests.run(() -> membership(group));
    }

    public CompletableFuture<Void> leave(final String group)
    {
        return requests.run(() -> !memberships.containsKey(group) ? completedFuture(null) :
            groupReply(proxy.groupLeave(group), group).thenRun(() -> memberships.remove(group)));
    }

    /** Read a group's offset without joining it. */
    public CompletableFuture<GroupOffset> committed(final String group, final QueueName name)
    {
        return requests.run(() -> groupReply(proxy.groupDescribe(Names.checkGroup(group)), group)
            .thenCompose((found) -> find(name)
            .thenCompose((queue) -> query(queue, found.groupId(), RequestProxy.OFFSET_COMMITTED))));
    }

    /** Move a group from its last known offset. Fails with OFFSETS_RESET if it was reset since then. */
    public CompletableFuture<GroupOffset> commit(
        final String group, final GroupOffset last, final long queueOffset, final boolean mayMoveBack)
    {
        return asMember(group, (member) -> offsetReply(proxy.offsetCommit(member, last, queueOffset), last.queue())
            .thenCompose((stored) -> mayMoveBack && stored.queueOffset() > queueOffset ?
            offsetReply(proxy.offsetReset(member, last.queue(), queueOffset), last.queue()) : completedFuture(stored)));
    }

    /**
     * Have a message retried.
     *
     * @param delayLevel 0 for the next one, negative for a dead letter.
     */
    public CompletableFuture<?> sendBack(
        final String group, final MessageLocation message, final int delayLevel, final int maxRetries)
    {
        return asMember(group, (member) -> offsetReply(proxy.sendBack(member, message, delayLevel, maxRetries), null));
    }

    public CompletableFuture<Range> range(final QueueName name)
    {
        return requests.run(() -> find(name).thenCompose(this::queryRange));
    }

    /** The offset of the first message that was stored at a time or later; the end of the queue if there is none. */
    public CompletableFuture<Long> offsetAt(final QueueName name, final long timestampMs)
    {
        return requests.run(() -> find(name).thenCompose((queue) -> !queue.exists() ? completedFuture(0L) :
            searchReply(proxy.offsetByTime(queue.topicId(), queue.queueId(), timestampMs))
            .thenApply(MessageLocation::queueOffset)));
    }

    public CompletableFuture<MessageLocation> messageAt(final long position)
    {
        return requests.run(() -> searchReply(proxy.messageAt(position)));
    }

    /** The same, with the length of its payload: 0 from an older broker. */
    public CompletableFuture<Map.Entry<MessageLocation, Long>> messageAndLengthAt(final long position)
    {
        return requests.run(() -> requests.answer(proxy.messageAt(position), MessageQueryReplyDecoder.class,
            (reply) -> Map.entry(location(reply), Math.max(0, reply.backlogBytes()))));
    }

    public CompletableFuture<String> topicName(final int topicId)
    {
        return requests.run(() -> topicReply(proxy.topicDescribe("", topicId), "", TopicReplyDecoder::topicName))
            .thenApply(requests.connection.namespace()::strip);
    }

    public CompletableFuture<Integer> readQueueCount(final String topic)
    {
        return requests.run(() -> describe(topic, TopicReplyDecoder::readQueueCount));
    }

    /** Have a missing topic created, if the broker does that at a first use. */
    public CompletableFuture<?> useTopic(final String topic, final int maxQueues)
    {
        return requests.run(() -> topicReply(proxy.topicUse(topic, maxQueues), topic, TopicReplyDecoder::topicId));
    }

    /** The topic of an open transaction; null if it has ended. */
    public CompletableFuture<String> topicOfTransaction(final long id)
    {
        return requests.run(() -> readTopicId(id))
            .thenCompose((topicId) -> 0 == topicId ? completedFuture(null) : topicName(topicId));
    }

    /** The replica that the session is open with; null if there is none. */
    BrokerInfo replica()
    {
        return session.isOpen() ? requests.connection.broker() : null;
    }

    private <T> CompletableFuture<T> asMember(
        final String group, final Function<Membership, CompletableFuture<T>> request)
    {
        return requests.run(() -> membership(group).thenCompose(request));
    }

    private CompletableFuture<Membership> membership(final String group)
    {
        final Membership known = memberships.get(group);
        return null != known ? completedFuture(known) :
            groupReply(proxy.groupJoin(Names.checkGroup(group)), group).thenApply((joined) ->
            {
                memberships.put(group, joined);
                return joined;
            });
    }

    private CompletableFuture<Integer> readTopicId(final long transactionId)
    {
        if (session.handshake().schemaVersion() < HalfSend.SCHEMA_VERSION)
        {
            throw new PerigeeException(ErrorCode.TRANSACTIONS_UNSUPPORTED, "");
        }

        return requests.answer(transactions.read(transactionId, 0), TransactionReplyDecoder.class, (reply) ->
        {
            if (ErrorCode.TRANSACTION_ENDED.status() == reply.status())
            {
                return 0;
            }

            check(reply.status(), String.format("%016x", transactionId));
            final UnsafeBuffer part = new UnsafeBuffer();
            reply.wrapPart(part);

            return new RecordView().wrap(part, 0).topicId();
        });
    }

    private CompletableFuture<QueueId> find(final QueueName name)
    {
        return describe(name.topic(), TopicReplyDecoder::topicId)
            .exceptionallyCompose((ex) -> name.holdsRetries() && ErrorCode.TOPIC_NOT_FOUND == Futures.code(ex) ?
            completedFuture(0) : CompletableFuture.failedFuture(ex))
            .thenApply((topicId) -> new QueueId(session.handshake().logId(), topicId, name.queueId()));
    }

    private <T> CompletableFuture<T> describe(final String topic, final Function<TopicReplyDecoder, T> field)
    {
        return topicReply(proxy.topicDescribe(Names.checkTopic(topic), 0), topic, field);
    }

    private CompletableFuture<Range> queryRange(final QueueId queue)
    {
        return query(queue, 0, RequestProxy.OFFSET_MIN).thenCombine(query(queue, 0, RequestProxy.OFFSET_MAX),
            (min, max) -> new Range(queue, min.queueOffset(), max.queueOffset()));
    }

    private CompletableFuture<GroupOffset> query(final QueueId queue, final int groupId, final int kind)
    {
        return queue.exists() ? offsetReply(proxy.offsetQuery(queue.topicId(), queue.queueId(), groupId, kind), queue) :
            completedFuture(new GroupOffset(queue, 0, 0));
    }

    private <T> CompletableFuture<T> topicReply(
        final long sequence, final String topic, final Function<TopicReplyDecoder, T> field)
    {
        return requests.answer(sequence, TopicReplyDecoder.class, (reply) ->
        {
            check(reply.status(), topic);
            return field.apply(reply);
        });
    }

    private CompletableFuture<Membership> groupReply(final long sequence, final String group)
    {
        return requests.answer(sequence, GroupReplyDecoder.class, (reply) ->
        {
            check(reply.status(), reply.reachedLimit() > 0 ? Limit.describe(reply.reachedLimit()) : group);
            return new Membership(reply.groupId(), reply.generation());
        });
    }

    private CompletableFuture<GroupOffset> offsetReply(final long sequence, final QueueId queue)
    {
        return requests.answer(sequence, OffsetReplyDecoder.class, (reply) ->
        {
            check(reply.status(), Limit.describe(reply.reachedLimit()));
            return new GroupOffset(queue, reply.queueOffset(), reply.resetEpoch());
        });
    }

    private CompletableFuture<MessageLocation> searchReply(final long sequence)
    {
        return requests.answer(sequence, MessageQueryReplyDecoder.class, GroupSession::location);
    }

    private static MessageLocation location(final MessageQueryReplyDecoder reply)
    {
        check(reply.status(), "");
        final MessageQueryReplyDecoder.MessagesDecoder row = reply.messages();
        if (!row.hasNext())
        {
            throw new PerigeeException(ErrorCode.MESSAGE_NOT_FOUND, "");
        }
        row.next();
        return new MessageLocation(
            row.topicId(), row.queueId(), row.queueOffset(), row.position(), row.storeTimestampMs());
    }

    private static void check(final int status, final String detail)
    {
        if (ErrorCode.OK.status() != status)
        {
            throw new PerigeeException(ErrorCode.of(status), detail);
        }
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
