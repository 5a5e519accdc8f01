package io.perigee.gateway.consume;

import io.perigee.gateway.cluster.Broker;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.RequestCode;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.HandlerTable;
import io.perigee.gateway.request.Need;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import static io.perigee.gateway.consume.Requests.then;

/**
 * Serves the offsets of groups and of queues.
 */
final class Offsets
{
    private static final Need SEE_TOPIC = (request) ->
    {
        final String topic = request.command().text("topic");
        if (!request.caller().seesTopic(topic))
        {
            request.caller().require(Right.READ, topic);
        }
    };

    private final Function<Broker, BrokerGroups> brokers;
    private final QueueLocks locks;

    Offsets(final Function<Broker, BrokerGroups> brokers, final QueueLocks locks)
    {
        this.brokers = brokers;
        this.locks = locks;
    }

    void addRequests(final HandlerTable requests)
    {
        requests.atBroker(RequestCode.QUERY_CONSUMER_OFFSET, Consuming.CONSUME, this::query);
        requests.atBroker(RequestCode.UPDATE_CONSUMER_OFFSET, Consuming.CONSUME, this::commit);
        requests.atBroker(RequestCode.SEARCH_OFFSET_BY_TIMESTAMP, SEE_TOPIC, this::search);
        requests.atBroker(RequestCode.GET_MIN_OFFSET, SEE_TOPIC, (request) ->
            answerQueueQuery(request, range(request).thenApply(GroupSession.Range::minOffset)));
        requests.atBroker(RequestCode.GET_MAX_OFFSET, SEE_TOPIC, (request) ->
            answerQueueQuery(request, range(request).thenApply(GroupSession.Range::maxOffset)));
    }

    private void query(final Request request)
    {
        final BrokerGroups groups = brokers.apply(request.broker());
        final String group = Requests.group(request);
        final QueueName name = Requests.queue(request);
        final boolean mayAssumeZero = !"false".equals(request.command().text("setZeroIfNotFound", ""));
        final boolean isServed = null != groups.find(group, name) || groups.isClustering(group);
        final CompletableFuture<Long> committed = isServed ?
            groups.queue(request.caller().owner(), group, name).load() :
            groups.session().committed(group, name).thenApply(GroupOffset::queueOffset);
        then(request, committed, (offset) ->
        {
            if (GroupOffset.NONE == offset && mayAssumeZero)
            {
                final boolean needsAll =
                    locks.isLocked(request.broker(), group, name) || !groups.hasPushConsumer(group);
                then(request, groups.startOffset(request.caller().owner(), group, name, false, needsAll),
                    (start) -> answerQuery(request, start));
            }
            else
            {
                answerQuery(request, offset);
            }
        });
    }

    private void answerQuery(final Request request, final long offset)
    {
        brokers.apply(request.broker()).staleOffsets()
            .of(request.connection(), Requests.group(request), Requests.queue(request)).onQuery(offset);
        reply(request, offset);
    }

    /** As in RocketMQ, a missing queue counts as empty. */
    private void answerQueueQuery(final Request request, final CompletableFuture<Long> query)
    {
        query.whenComplete((offset, failure) -> request.attempt(() ->
        {
            if (null == failure)
            {
                brokers.apply(request.broker()).staleOffsets().onQueueQuery(request.connection(),
                    Requests.queue(request), RequestCode.GET_MIN_OFFSET == request.command().code());
                reply(request, offset);
                return;
            }

            final ErrorCode code = Futures.code(failure);
            if (ErrorCode.TOPIC_NOT_FOUND != code && ErrorCode.QUEUE_NOT_FOUND != code)
            {
                throw Futures.cause(failure);
            }
            reply(request, 0);
        }));
    }

    /** A push consumer cannot seek: its lower offset is a late commit, which must not move the group back. */
    private void commit(final Request request)
    {
        final BrokerGroups groups = brokers.apply(request.broker());
        final String group = Requests.group(request);
        final long offset = request.command().longValue("commitOffset");
        final QueueName name = Requests.queue(request);
        // Consumers commit one-way; a tool that sets an offset awaits the response.
        final GroupQueue queue = request.command().isOneWay() ?
            groups.resume(request, group, name, offset, false) : groups.queue(request.caller().owner(), group, name);
        then(request, queue.commit(offset, !groups.hasPushConsumer(group)), (stored) ->
        {
            // A group that stayed joined would ignore the tool's next commit after a reset or a recreation.
            final CompletableFuture<?> left =
                request.command().isOneWay() ? CompletableFuture.completedFuture(null) : groups.releaseIfIdle(group);
            left.whenComplete((ignored, failure) -> request.reply(Command.success()));
        });
    }

    /** The upper boundary is the last message of a time or before it. */
    private void search(final Request request)
    {
        final int upper = "upper".equalsIgnoreCase(request.command().text("boundaryType", "")) ? 1 : 0;
        final long timestampMs = Math.min(request.command().longValue("timestamp"), Long.MAX_VALUE - 1);
        answerQueueQuery(request, brokers.apply(request.broker()).session()
            .offsetAt(Requests.queue(request), timestampMs + upper).thenApply((offset) -> Math.max(0, offset - upper)));
    }

    private CompletableFuture<GroupSession.Range> range(final Request request)
    {
        return brokers.apply(request.broker()).session().range(Requests.queue(request));
    }

    private static void reply(final Request request, final long offset)
    {
        request.reply(GroupOffset.NONE == offset ?
            Command.response(ResultCode.QUERY_NOT_FOUND, "the group has no offset in this queue") :
            Command.success().with("offset", offset));
    }
}
