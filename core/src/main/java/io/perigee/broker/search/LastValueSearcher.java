package io.perigee.broker.search;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.lastvalue.QueueValues;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.journal.record.RecordView;
import io.perigee.pipeline.Duty;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordSearch;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Does the searches for last values. They take turns, one slice in a cycle, so that a single key does not wait for a
 * list. Part of delivery, which owns the table.
 */
public final class LastValueSearcher implements Duty
{
    private final BrokerContext ctx;
    private final Queue<SearchRequest> submitted;
    private final LastValueFeed feed;
    private final Queue<Turn> turns = new ArrayDeque<>();

    public LastValueSearcher(final BrokerContext ctx, final SearchRequestPool requests, final LastValueFeed feed)
    {
        this.ctx = ctx;
        this.submitted = requests.forDelivery;
        this.feed = feed;
    }

    @Override
    public int perform(final long nowNs)
    {
        final SearchRequest search = submitted.poll();
        final Turn turn = null == search ? turns.poll() : new Turn(search, nowNs);
        if (null == turn)
        {
            return 0;
        }

        final boolean isReady = ctx.positions().dispatch().get() >= turn.targetPosition;
        final ErrorCode status =
            isReady ? turn.step() : nowNs - turn.deadlineNs >= 0 ? ErrorCode.INDEX_NOT_READY : null;
        if (null == status)
        {
            turns.add(turn);
            return isReady ? 1 : 0;
        }

        turn.search.status = status.status();
        turn.search.transition(SearchRequest.State.ANSWERED);
        return 1;
    }

    @Override
    public String roleName()
    {
        return "last-values";
    }

    private final class Turn
    {
        private final SearchRequest search;
        /** The dispatcher can be behind the acknowledgements, above all after a start. */
        private final long targetPosition = Math.min(ctx.positions().commit().get(), ctx.replica().visiblePosition);
        private final long deadlineNs;
        private LastValueScan scan;

        private Turn(final SearchRequest search, final long nowNs)
        {
            this.search = search;
            deadlineNs = nowNs + Searcher.MAX_WAIT_NS;
        }

        /** Returns null if it needs another turn. */
        private ErrorCode step()
        {
            feed.drain();
            final TopicValues topic = feed.table().topic(search.topicId);
            if (null == topic)
            {
                return ErrorCode.LAST_VALUES_NOT_KEPT;
            }
            if (RecordSearch.LAST_VALUES == search.kind)
            {
                scan = null == scan ? new LastValueScan(topic, search) : scan;
                return scan.step() ? ErrorCode.OK : null;
            }

            if (RecordSearch.QUEUE_VALUES == search.kind)
            {
                topic.queues().stream().filter((queue) -> queue.queueId() >= search.queueId).forEach(this::addQueue);
            }
            else
            {
                add(topic.find(search.key, 0, search.keyLength));
            }
            return ErrorCode.OK;
        }

        private void addQueue(final QueueValues queue)
        {
            final int first = queue.queueId() == search.queueId ? queue.indexOf(search.position) : 0;
            for (int i = first; i < queue.size() && !search.records.isFull(); i++)
            {
                add(queue.value(i));
            }
        }

        private void add(final LastValue value)
        {
            if (null != value && !value.isMarker())
            {
                search.records.addWhole(new RecordView().wrap(new UnsafeBuffer(value.record()), 0));
            }
        }
    }
}
