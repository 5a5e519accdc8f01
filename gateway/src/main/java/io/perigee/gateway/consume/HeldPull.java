package io.perigee.gateway.consume;

import io.perigee.client.StoredMessage;
import io.perigee.gateway.client.Member;
import io.perigee.gateway.client.Selector;
import io.perigee.gateway.remoting.Command;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.request.Request;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.Futures;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.QueueReadAhead;
import io.perigee.protocol.ErrorCode;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One pull of a client. It waits for its subscription, for the gateway to join its group, and for messages.
 */
final class HeldPull
{
    private static final int COMMITS = 1;
    private static final int WAITS = 2;
    private static final int HAS_SUBSCRIPTION = 4;
    private static final int LITE = 16;
    /** A client starts to pull before it sends the heartbeat with its new subscription. */
    private static final long HEARTBEAT_WAIT_MS = 1000;
    /** Until the client is queried for that subscription. */
    private static final long QUERY_WAIT_MS = 200;
    /** For more messages that are on their way. */
    private static final long FILL_WAIT_MS = 20;
    /** The same in a pull that does not wait for new messages: a tool takes a short answer for all that is stored. */
    private static final long STORED_FILL_WAIT_MS = 1000;
    /** Until the client gets the offset after messages that do not match, so that it can commit it. */
    private static final long SKIP_WAIT_MS = 1000;
    /** For the broker, in a pull that does not wait for new messages. */
    private static final long BROKER_WAIT_MS = 5000;
    /** Until it makes room for another pull, if its client has too many. */
    private static final long TURN_MS = 1000;
    /** Until a held pull reports a reset, so that its client rebalances once for the resets at all brokers. */
    private static final long RESET_WAIT_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long MAX_WAIT_MS = 60_000;

    private final HeldPulls pulls;
    private final BrokerGroups groups;
    private final Request request;
    private final HeldPulls.Key key;
    private final Batch batch;
    private final int flags;
    private final long offset;
    private final long startNs;
    private final long waitMs;
    private Filter filter;
    /** Null if the client keeps its offsets itself. */
    private GroupQueue groupQueue;
    private QueueReadAhead reader;
    private ClientOffsets client;

    /** Where a client continues that is past the end of the queue. */
    private long returnOffset = GroupOffset.NONE;
    /** Of the queue when the pull came, unless it waits for new messages. */
    private long endOffset = Long.MAX_VALUE;
    private long resetDueNs;
    private boolean hasSoughtGroup;
    private boolean awaitsBroker;
    private boolean isOver;

    HeldPull(final HeldPulls pulls, final BrokerGroups groups, final Request request)
    {
        final Command command = request.command();
        this.pulls = pulls;
        this.groups = groups;
        this.request = request;
        key = new HeldPulls.Key(request.connection(), Requests.group(request), Requests.queue(request));
        batch = new Batch(request, pulls.cluster.name());
        flags = command.intValue("sysFlag");
        offset = command.longValue("queueOffset");
        startNs = pulls.loop.nowNs();
        resetDueNs = startNs;
        waitMs = has(WAITS) ? Math.min(MAX_WAIT_MS, command.longValue("suspendTimeoutMillis", 0)) : 0;
    }

    /** Answer if that is possible now. */
    void serve()
    {
        if (isOver || awaitsBroker)
        {
            return;
        }
        try
        {
            request.broker().checkServedHere();
            if (!key.connection().isOpen())
            {
                end();
            }
            else if (key.connection().isWritable() && (null != reader || begin()))
            {
                read();
            }
        }
        catch (final RuntimeException ex)
        {
            fail(ex);
        }
    }

    /** Returns false if the pull has not had its time. */
    boolean tryEndTurn(final Refusal refusal)
    {
        final boolean isDue = !awaitsBroker && hasWaited(TURN_MS);
        if (isDue)
        {
            fail(refusal);
        }
        return isDue;
    }

    private boolean begin()
    {
        final Command command = request.command();
        filter = has(HAS_SUBSCRIPTION) ?
            Filter.of(command.text("expressionType", ""), command.text("subscription", "")) : subscribedFilter();
        if (null == filter)
        {
            return false;
        }

        client = groups.staleOffsets().of(key.connection(), key.group(), key.queue());
        client.onPull(offset, pulls.loop.nowNs());
        if (has(COMMITS) || groups.isClustering(key.group()))
        {
            groupQueue = groups.resume(request, key.group(), key.queue(), offset, true);
            groupQueue.advance(has(COMMITS) ? command.longValue("commitOffset") : GroupOffset.NONE);
        }
        reader = pulls.takeReader(key, filter, offset);
        if (null == reader)
        {
            reader = groups.readers().open(request.caller().owner(), key.queue(), filter, offset);
            if (null != groupQueue)
            {
                // The topic may have been recreated since the last reader.
                groupQueue.reload();
            }
        }
        reader.listen(this::serve);
        return true;
    }

    /** The newest subscription of the group, as in RocketMQ; null while its heartbeat may still come. */
    private Filter subscribedFilter()
    {
        Selector newest = null;
        for (final Member member : groups.members(key.group()))
        {
            final Selector selector = member.subscriptions().get(key.queue().topic());
            final boolean isNewer = null != selector && (null == newest || selector.version() > newest.version());
            newest = isNewer && member.reads(key.queue().topic()) ? selector : newest;
        }

        if (null != newest && newest.version() >= request.command().longValue("subVersion", 0))
        {
            return Filter.of(newest.type(), newest.expression());
        }
        if (null != newest && "TAG".equals(request.command().text("expressionType", "")))
        {
            // The heartbeat can be 30 s late. The client compares the tags too, so all messages are a safe answer.
            return Filter.of("TAG", "*");
        }
        if (hasWaited(QUERY_WAIT_MS))
        {
            groups.refreshSubscriptions(key.group(), key.connection());
        }
        if (hasWaited(HEARTBEAT_WAIT_MS))
        {
            throw new Refusal(null == newest ? ResultCode.SUBSCRIPTION_NOT_EXIST : ResultCode.SUBSCRIPTION_NOT_LATEST,
                "no heartbeat of group '" + key.group() + "' has brought this subscription yet");
        }
        return null;
    }

    private void read()
    {
        final boolean hasGroup = null != groupQueue && !groupQueue.isClosed();
        if (hasGroup && !groupQueue.isCurrent())
        {
            await(groupQueue.load());
        }
        else if (hasGroup && groupQueue.waitsAfterLoss(reader, mayNeedAll()))
        {
            throw reader.reportWait(key.group(), ErrorCode.WAITS_AFTER_LOSS);
        }
        else
        {
            readOrMove(hasGroup);
        }
    }

    private void readOrMove(final boolean hasGroup)
    {
        final long resetOffset = hasGroup ? groupQueue.redirect(offset) : GroupOffset.NONE;
        final long movedOffset = resetOffset >= 0 ? resetOffset : reader.movedOffset();
        if (hasGroup && resetOffset < 0 && reader.isCut() && movedOffset < offset)
        {
            await(groupQueue.onCut(movedOffset));
        }
        else if (!hasGroup && isInFormerTopic())
        {
            moveTo(reader.minOffset());
        }
        else if (resetOffset >= 0)
        {
            moveUnlessHeld(resetOffset);
        }
        else if (movedOffset >= 0)
        {
            followReader(hasGroup);
        }
        else
        {
            deliver();
        }
    }

    /** Whether the client may be an orderly or lite pull consumer, which would not show a gap to its application. */
    private boolean mayNeedAll()
    {
        return has(LITE) || pulls.locks.isLocked(request.broker(), key.group(), key.queue()) ||
            client.mayHaveFormerLock(pulls.loop.nowNs());
    }

    /** The offset of the pull is not in the queue. */
    private void followReader(final boolean hasGroup)
    {
        if (isPastRemovedMessages())
        {
            returnFromEnd();
        }
        else if (reader.removedCount() > 0)
        {
            passRemoved(hasGroup);
        }
        else
        {
            moveTo(reader.movedOffset());
        }
    }

    /**
     * An orderly or lite pull consumer would not show the gap to its application, so its pull fails. A group without an
     * offset only starts at 0.
     */
    private void passRemoved(final boolean hasGroup)
    {
        final boolean isStart = 0 == offset && (!hasGroup || !groupQueue.hasOffset()) && !client.hasPulled();
        final boolean mayNeedAll = mayNeedAll() && !reader.skipsGaps();
        if (mayNeedAll && null == groupQueue && !hasSoughtGroup && groups.members(key.group()).isEmpty())
        {
            seekGroup();
            return;
        }
        if (!isStart && hasGroup && mayNeedAll)
        {
            awaitOperator();
            return;
        }
        if (!isStart)
        {
            reader.reportRemoved(key.group());
        }
        moveTo(reader.movedOffset());
    }

    /** Before the first heartbeat at this gateway, only a stored offset shows that a pull belongs to a group. */
    private void seekGroup()
    {
        hasSoughtGroup = true;
        await(groups.session().committed(key.group(), key.queue()).handle((stored, failure) ->
        {
            if (null != failure && ErrorCode.GROUP_NOT_FOUND != Futures.code(failure))
            {
                throw Futures.cause(failure);
            }
            if (null == failure && GroupOffset.NONE != stored.queueOffset())
            {
                groupQueue = groups.resume(request, key.group(), key.queue(), offset, true);
            }
            return stored;
        }));
    }

    /** The client first gets the offset after the messages that do not match, so that it commits that. */
    private void awaitOperator()
    {
        if (reader.offset() > offset)
        {
            reply(Command.response(ResultCode.PULL_RETRY_IMMEDIATELY, "no message matches"), reader.offset());
        }
        else
        {
            throw reader.reportWait(null == groupQueue ? "" : key.group());
        }
    }

    /** After a reset, RocketMQ holds a pull until a message comes or its time ends. */
    private void moveUnlessHeld(final long nextOffset)
    {
        final boolean isAtEnd = reader.movedOffset() < 0 && offset == reader.maxOffset();
        if (!isAtEnd || hasWaited(waitMs) || pulls.loop.nowNs() - resetDueNs >= 0)
        {
            moveTo(nextOffset);
        }
    }

    private boolean isInFormerTopic()
    {
        return client.isOfFormerTopic(reader.queue(), offset) && offset > reader.minOffset();
    }

    /** Push and lite pull consumers cannot choose an offset past the end, so the queue was once longer. */
    private boolean isPastRemovedMessages()
    {
        return reader.movedOffset() >= 0 && !reader.isCut() && offset > reader.maxOffset() &&
            (has(LITE) || groups.hasPushConsumer(key.group()));
    }

    /** Any message that the group has not committed may be a new one. */
    private void returnFromEnd()
    {
        if (GroupOffset.NONE == returnOffset)
        {
            await(groups.session().committed(key.group(), key.queue())
                .thenAccept((stored) -> returnOffset = Math.max(reader.minOffset(), stored.queueOffset())));
        }
        else
        {
            moveTo(returnOffset);
        }
    }

    private void moveTo(final long nextOffset)
    {
        reply(Command.response(ResultCode.PULL_OFFSET_MOVED, "the offset has moved"), nextOffset);
    }

    private void deliver()
    {
        if (null == reader.peek() && reader.isAtDamage())
        {
            awaitOperator();
        }
        else if (null == reader.peek())
        {
            awaitMessages();
        }
        else if (!reader.isFilling(batch.maxCount()) || hasWaited(waitMs > 0 ? FILL_WAIT_MS : STORED_FILL_WAIT_MS))
        {
            // The policy may have changed while the pull was held.
            Consuming.CONSUME.check(request);
            for (StoredMessage message = reader.peek(); null != message && batch.hasRoom(); message = reader.advance())
            {
                batch.add(message);
                groups.retryCounts().onDelivery(message);
            }
            reply(batch.toResponse(), reader.offset());
        }
    }

    private void awaitMessages()
    {
        final boolean isAtEnd = offset <= endOffset && reader.offset() >= endOffset;
        final boolean hasSkipped = reader.offset() > offset;
        resetDueNs = pulls.loop.nowNs() + RESET_WAIT_NS;
        if (waitMs <= 0 && Long.MAX_VALUE == endOffset)
        {
            await(groups.session().range(key.queue()).thenAccept((range) -> onEnd(range.maxOffset())));
        }
        else if (isAtEnd || hasWaited(waitMs > 0 ? waitMs : BROKER_WAIT_MS) || hasSkipped && hasWaited(SKIP_WAIT_MS))
        {
            reply(hasSkipped ? Command.response(ResultCode.PULL_RETRY_IMMEDIATELY, "no message matches") :
                Command.response(ResultCode.PULL_NOT_FOUND, "no new message"), reader.offset());
        }
    }

    private void onEnd(final long queueOffset)
    {
        endOffset = queueOffset;
        if (null != reader)
        {
            reader.readTo(queueOffset);
        }
    }

    private void await(final CompletableFuture<?> answer)
    {
        awaitsBroker = true;
        answer.whenComplete((ignored, failure) ->
        {
            awaitsBroker = false;
            if (null == failure)
            {
                serve();
            }
            else
            {
                fail(failure);
            }
        });
    }

    private void reply(final Command response, final long nextOffset)
    {
        if (null != groupQueue)
        {
            groupQueue.onPulled(offset, nextOffset);
        }
        else if (!client.hasPulled() && !client.hasStartedHere() && Math.min(offset, nextOffset) > reader.minOffset())
        {
            groups.staleOffsets().report(key.connection(), key.group(), key.queue(), offset);
        }
        client.onPulled(reader.queue(), nextOffset);
        request.reply(response.with("nextBeginOffset", nextOffset).with("suggestWhichBrokerId", 0)
            .with("minOffset", reader.minOffset()).with("maxOffset", reader.maxOffset()));
        if (ResultCode.PULL_OFFSET_MOVED != response.code())
        {
            pulls.keepReader(key, filter, reader);
            reader = null;
        }
        end();
    }

    private void fail(final Throwable failure)
    {
        end();
        if (batch.lacksLibrary())
        {
            pulls.onMissingLibrary();
        }
        Requests.fail(request, failure);
    }

    private void end()
    {
        isOver = true;
        pulls.onEnd(request, this);
        if (null != reader)
        {
            reader.close();
        }
    }

    private boolean has(final int flag)
    {
        return 0 != (flags & flag);
    }

    private boolean hasWaited(final long timeMs)
    {
        return pulls.loop.nowNs() - startNs >= TimeUnit.MILLISECONDS.toNanos(timeMs);
    }
}
