package io.perigee.client.internal.lowlatency.subscribe.queue;

import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.BoundCalls;
import io.perigee.client.internal.lowlatency.session.Calls;
import io.perigee.client.internal.lowlatency.session.Retry;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.GroupStartAction;

import java.util.Arrays;
import java.util.concurrent.TimeUnit;

/**
 * Replaces the start at a broker with an earlier one, and moves the group back in each queue that has messages between
 * the two. The start is stored last, so that the next member repeats a correction that was cut short.
 */
final class StartCorrection
{
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long NO_MOVE = -1;

    private final SubscriberProxy requests;
    private final BoundCalls<Integer> search;
    private final int topicId;
    private final int replacedId;
    private final long replacedMs;
    private final int startId;
    private final long startMs;
    /** For each queue where the group goes on. */
    private final long[] targets;
    /** There are two searches for each queue: for the earlier start, then for the replaced one. */
    private int answeredSearches;
    private long pollTimeNs;
    private long pauseEndNs;
    private int nextMove;

    StartCorrection(
        final Calls calls,
        final SubscriberProxy requests,
        final TopicSubscription topic,
        final int replacedId,
        final long replacedMs,
        final int startId,
        final long startMs,
        final long nowNs)
    {
        this.requests = requests;
        this.search = calls.bind(this::onFound);
        this.topicId = topic.topicId();
        this.replacedId = replacedId;
        this.replacedMs = replacedMs;
        this.startId = startId;
        this.startMs = startMs;
        this.targets = new long[topic.queueCount()];
        this.pauseEndNs = nowNs;
    }

    /** Returns the sequence of the request that stores the start; 0 or less as long as that was not sent. */
    long poll(final int groupId, final long nowNs)
    {
        pollTimeNs = nowNs;
        final int queueId = answeredSearches / 2;
        if (queueId < targets.length)
        {
            if (search.isEmpty() && nowNs - pauseEndNs >= 0)
            {
                search.add(
                    queueId, requests.offsetByTime(topicId, queueId, 0 == answeredSearches % 2 ? startMs : replacedMs));
            }
            return 0;
        }

        for (; nextMove < targets.length; nextMove++)
        {
            if (NO_MOVE != targets[nextMove] &&
                requests.moveBack(groupId, topicId, nextMove, targets[nextMove], replacedId) < 0)
            {
                return 0;
            }
        }
        final boolean isMoved = Arrays.stream(targets).anyMatch((target) -> NO_MOVE != target);
        return requests.groupStart(isMoved ? GroupStartAction.STORE_AND_RESTART : GroupStartAction.STORE,
            groupId, topicId, startId, startMs, replacedId);
    }

    private void onFound(final int queueId, final Answer answer)
    {
        final boolean isFound = ErrorCode.OK == answer.status();
        if (Retry.BUSY.covers(answer.status()))
        {
            pauseEndNs = pollTimeNs + RETRY_NS;
        }
        else if (0 == answeredSearches++ % 2)
        {
            targets[queueId] = isFound ? answer.queueOffset() : NO_MOVE;
        }
        else if (isFound && answer.queueOffset() <= targets[queueId])
        {
            targets[queueId] = NO_MOVE;
        }
    }
}
