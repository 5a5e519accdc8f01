package io.perigee.gateway.consume;

import io.perigee.client.MessageLocation;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.session.GroupOffset;
import io.perigee.gateway.session.GroupSession;
import io.perigee.gateway.session.QueueId;
import io.perigee.gateway.session.QueueName;
import io.perigee.gateway.session.QueueReadAhead;

import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

import static io.perigee.gateway.session.GroupOffset.NONE;
import static java.util.concurrent.CompletableFuture.completedFuture;

/**
 * A group's offset in one queue. Reads and commits reach the broker one after the other.
 * <p>
 * RocketMQ's commits have no epoch. So after a reset they are ignored until a client reads at the new offset.
 * <p>
 * If the queue loses messages that an orderly or lite pull consumer has not consumed, the broker stores that with the
 * offset, and such consumers wait until a reset.
 */
public final class GroupQueue
{
    private static final int MAX_STEPS = 256;

    /** Whose share of the queues it takes: that of the first request. */
    final Object owner;

    private final GroupSession session;
    private final String group;
    private final QueueName name;
    private CompletableFuture<?> lastStep = completedFuture(null);
    private int stepCount;
    private int holdCount;
    /** The broker's last answer; null before the first. */
    private GroupOffset stored;
    private boolean isCurrent;
    private boolean isClosed;
    /** By client, those that are due with the next read of the offset. */
    private final Map<Object, Check> checks = new HashMap<>();

    /** The group has got the messages before this offset. */
    private long reachedOffset;
    /** End of the queue, as far as a consumer that needs each message has seen it; 0 after a loss. */
    private long neededOffset;
    /** The highest offset that a client has committed since the last reset. */
    private long consumedOffset;
    /** Whether the last reader continues after a loss, so that its commits end the wait. */
    private boolean skipsLoss;
    private boolean hasPull;
    private boolean isChecked;
    private long unsentOffset = NONE;
    private long resetOffset = NONE;
    private LongConsumer resetListener;
    private Consumer<Throwable> failureListener = (failure) -> {};

    GroupQueue(final Object owner, final GroupSession session, final String group, final QueueName name)
    {
        this.owner = owner;
        this.session = session;
        this.group = group;
        this.name = name;
    }

    /** Whether the gateway is the group's member and has its offset, as of the last request. */
    public boolean isCurrent()
    {
        return isCurrent;
    }

    /** Join the group if necessary, and return its offset after all earlier commits. */
    public CompletableFuture<Long> load()
    {
        sendUnsent();
        return enqueue(() -> isCurrent ? completedFuture(stored) : fetch())
            .thenApply((last) -> NONE == resetOffset ? last.queueOffset() : resetOffset);
    }

    /** Store the first offset of a new group, and return the group's offset. */
    public CompletableFuture<Long> startAt(final long queueOffset)
    {
        return commit(queueOffset, false).thenCompose((ignored) -> load());
    }

    /**
     * Check a client's offset before it takes effect. Commits lag, so all offsets are checked up to the first pull.
     * After it, only those are that lie ahead of the messages which the group has got.
     *
     * @param isStale of the stored offset and whether the client is ahead; true counts as a reset to the stored one.
     */
    void check(
        final Object client,
        final long offset,
        final boolean isPull,
        final BiFunction<GroupOffset, Boolean, CompletableFuture<Boolean>> isStale)
    {
        if (!isChecked || NONE == resetOffset && isAhead(offset))
        {
            hasPull |= isPull;
            checks.merge(
                client, new Check(offset, isChecked, isStale), (due, added) -> due.offset > offset ? due : added);
            isCurrent = false;
        }
    }

    /** The end of the messages that the group has pulled; negative before its first pull. */
    long pulledOffset()
    {
        return !hasPull ? NONE : NONE == resetOffset ? reachedOffset : resetOffset;
    }

    /** Whether the broker has an offset of the group, as of its last answer. */
    boolean hasOffset()
    {
        return null != stored && NONE != stored.queueOffset();
    }

    void onPulled(final long offset, final long nextOffset)
    {
        reachedOffset = isAhead(offset) ? reachedOffset : Math.max(reachedOffset, nextOffset);
    }

    /**
     * Whether a reader must wait after a loss. Otherwise take note of the end of its queue.
     *
     * @param needsAll whether its consumer would not show a gap to the application.
     */
    public boolean waitsAfterLoss(final QueueReadAhead reader, final boolean needsAll)
    {
        skipsLoss = !needsAll || reader.skipsGaps();
        if (skipsLoss || null == stored)
        {
            return false;
        }
        if (!stored.isAfterLoss() && NONE == resetOffset && stored.queue().equals(reader.queue()))
        {
            neededOffset = Math.max(neededOffset, reader.maxOffset());
        }
        return stored.isAfterLoss();
    }

    /** Move the offset forward, with the next periodic commit. */
    public void advance(final long queueOffset)
    {
        if (NONE == resetOffset)
        {
            consumedOffset = Math.max(consumedOffset, queueOffset);
            unsentOffset = Math.max(unsentOffset, queueOffset);
        }
    }

    /**
     * Move the offset past a message if it is the group's next one, unless a reset may have put the group there.
     *
     * @return whether the group is past the message.
     */
    public CompletableFuture<Boolean> pass(final long queueOffset)
    {
        return enqueue(() -> fetch().thenCompose((last) -> queueOffset == last.queueOffset() && 0 == last.resetEpoch() ?
            session.commit(group, last, queueOffset + 1, false) : completedFuture(last)))
            .thenApply((last) -> last.queueOffset() > queueOffset);
    }

    /** The log has lost its messages from an offset on. That is a reset: commits past it would skip new messages. */
    public CompletableFuture<GroupOffset> onCut(final long cutOffset)
    {
        isCurrent = false;
        return enqueue(() -> fetch().thenCompose((last) ->
        {
            resetOffset = NONE == last.queueOffset() ? cutOffset : Math.min(cutOffset, last.queueOffset());
            unsentOffset = NONE;
            final boolean isLoss = last.isAfterLoss() || hasUnread() && cutOffset < neededOffset;
            return session.commit(group, last, resetOffset, true).thenCompose((moved) -> onRewound(moved, isLoss));
        }));
    }

    /** The offset of a reset that the caller must follow now; negative for none. */
    public long takeReset()
    {
        final long offset = resetOffset;
        resetOffset = NONE;
        return offset;
    }

    /** The listener gets the offset of a reset that a pull follows. Null for none. */
    public void onPulledReset(final LongConsumer listener)
    {
        resetListener = listener;
    }

    /** The listener gets the failures of the commits after {@link #advance}, for which no request waits. */
    void onFailedAdvance(final Consumer<Throwable> listener)
    {
        failureListener = listener;
    }

    /** Where a reader at this offset must continue because of a reset; negative if it may read on. */
    long redirect(final long queueOffset)
    {
        reachedOffset = NONE == resetOffset ? reachedOffset : resetOffset;
        if (null != resetListener && NONE != resetOffset)
        {
            resetListener.accept(resetOffset);
        }
        resetOffset = queueOffset == resetOffset ? NONE : resetOffset;
        return resetOffset;
    }

    /** @param delayLevel 0 for the next one, negative for a dead letter. */
    public CompletableFuture<?> sendBack(final MessageLocation message, final int delayLevel, final int maxRetries)
    {
        hold();
        return session.sendBack(group, message, delayLevel, maxRetries).whenComplete((ignored, failure) -> letGo());
    }

    /** Keep the group joined without members, until {@link #letGo()}. */
    public void hold()
    {
        holdCount++;
    }

    public void letGo()
    {
        holdCount--;
    }

    /** Whether the gateway has left the group. */
    public boolean isClosed()
    {
        return isClosed;
    }

    CompletableFuture<GroupOffset> commit(final long queueOffset, final boolean mayMoveBack)
    {
        unsentOffset = mayMoveBack ? NONE : unsentOffset;
        consumedOffset = NONE == resetOffset ? Math.max(consumedOffset, queueOffset) : consumedOffset;
        return NONE != resetOffset ? completedFuture(stored) : enqueue(() -> store(queueOffset, mayMoveBack));
    }

    /** Returns true if the broker has answered all commits. */
    public boolean flush()
    {
        if (0 == stepCount)
        {
            sendUnsent();
        }

        return 0 == stepCount;
    }

    /** Rejoin and reread the offset. */
    public CompletableFuture<?> reload()
    {
        isCurrent = false;
        return enqueue(this::fetch);
    }

    boolean isInUse()
    {
        return stepCount + holdCount > 0;
    }

    /** Whether the broker has never reported an offset, for example because the queue does not exist. */
    boolean isRefused()
    {
        return null == stored && !isInUse();
    }

    /** Completes when the last request is answered. */
    CompletableFuture<?> close()
    {
        isClosed = true;
        return settle();
    }

    /** Completes when the commits so far are answered. */
    CompletableFuture<?> settle()
    {
        sendUnsent();
        return lastStep;
    }

    private void sendUnsent()
    {
        if (NONE != unsentOffset)
        {
            commit(unsentOffset, false).exceptionally((failure) ->
            {
                failureListener.accept(failure);
                return null;
            });
            unsentOffset = NONE;
        }
    }

    private CompletableFuture<GroupOffset> store(final long queueOffset, final boolean mayMoveBack)
    {
        // An offset in a missing retry topic means that the broker has created it since.
        final boolean isKnown = isCurrent && (stored.queue().exists() || 0 == queueOffset);
        return (isKnown ? completedFuture(stored) : fetch()).thenCompose((last) ->
        {
            final boolean moves = NONE == resetOffset && last.queue().exists() && queueOffset != last.queueOffset() &&
                (skipsLoss || !last.isAfterLoss());
            return moves ? session.commit(group, last, queueOffset, mayMoveBack) : completedFuture(last);
        });
    }

    private CompletableFuture<GroupOffset> fetch()
    {
        return session.join(group).thenCompose((member) -> session.committed(group, name)).thenCompose((fetched) ->
        {
            // The clients' offsets also mean nothing in another log, or in a recreated topic.
            if (null != stored && (fetched.resetEpoch() > stored.resetEpoch() ||
                stored.queue().exists() && !stored.queue().equals(fetched.queue())))
            {
                resetOffset = Math.max(0, fetched.queueOffset());
                unsentOffset = NONE;
                return isUnreadLost(fetched.queue()).thenCompose((isLoss) -> onRewound(fetched, isLoss));
            }
            return completedFuture(fetched);
        }).thenCompose(this::runChecks);
    }

    /** Another log may continue the last one without a loss, as after most promotions. */
    private CompletableFuture<Boolean> isUnreadLost(final QueueId queue)
    {
        if (!hasUnread() || !queue.exists() || queue.equals(stored.queue()))
        {
            return completedFuture(false);
        }

        return queue.topicId() != stored.queue().topicId() ? completedFuture(true) :
            session.range(name).thenApply((range) -> range.maxOffset() < neededOffset);
    }

    private boolean hasUnread()
    {
        return null != stored && neededOffset > Math.max(consumedOffset, stored.queueOffset());
    }

    /** The offsets of the clients no longer count. */
    private CompletableFuture<GroupOffset> onRewound(final GroupOffset last, final boolean isLoss)
    {
        return (isLoss ? session.commitLoss(group, last) : completedFuture(last)).thenApply((answer) ->
        {
            neededOffset = 0;
            consumedOffset = 0;
            return answer;
        });
    }

    private boolean isAhead(final long offset)
    {
        return offset > reachedOffset && (null == stored || offset > stored.queueOffset());
    }

    private CompletableFuture<GroupOffset> runChecks(final GroupOffset fetched)
    {
        if (checks.isEmpty())
        {
            return completedFuture(fetched);
        }

        final Object client = checks.keySet().iterator().next();
        final Check check = checks.get(client);
        return check.isStale.apply(fetched, check.isAhead).thenCompose((isStale) ->
        {
            checks.remove(client, check);
            isChecked |= isStale || hasPull;
            reachedOffset = isStale ? 0 : Math.max(reachedOffset, check.offset);
            if (isStale)
            {
                checks.clear();
                resetOffset = Math.max(0, fetched.queueOffset());
                unsentOffset = NONE;
            }
            return runChecks(fetched);
        });
    }

    private CompletableFuture<GroupOffset> enqueue(final Supplier<CompletableFuture<GroupOffset>> step)
    {
        if (stepCount >= MAX_STEPS)
        {
            return CompletableFuture.failedFuture(
                new Refusal(ResultCode.SYSTEM_BUSY, MAX_STEPS + " requests of the group wait for " + name));
        }

        stepCount++;
        final CompletableFuture<GroupOffset> result =
            lastStep.thenCompose((ignored) -> step.get()).whenComplete((answer, failure) ->
            {
                stepCount--;
                isCurrent = null == failure && checks.isEmpty();
                stored = null == failure ? answer : stored;
            });
        lastStep = result.exceptionally((failure) -> null);
        return result;
    }

    private record Check(
        long offset, boolean isAhead, BiFunction<GroupOffset, Boolean, CompletableFuture<Boolean>> isStale)
    {
    }
}
