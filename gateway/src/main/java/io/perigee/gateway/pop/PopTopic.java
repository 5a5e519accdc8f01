package io.perigee.gateway.pop;

import io.perigee.client.PerigeeException;
import io.perigee.gateway.consume.BrokerGroups;
import io.perigee.gateway.consume.Consuming;
import io.perigee.gateway.consume.Requests;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.Budget;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.RemotingConnection;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.gateway.session.Filter;
import io.perigee.gateway.session.QueueName;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntSupplier;

/**
 * The pops of one group in one topic of a broker. They are served in their order, from the queues in turn, with the
 * filter of the newest.
 */
final class PopTopic
{
    /** After the last pop, and after the last message has become visible. */
    private static final long IDLE_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long DESCRIBE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);

    /** Whose share of the popped topics it takes: that of the first pop. */
    final Object owner;
    final String group;
    final Loop loop;
    final BrokerGroups groups;
    final IntSupplier maxRetries;
    final Budget invisibleBytes;

    private final String topic;
    private final Budget heldPops;
    private final ArrayDeque<Pop> pops = new ArrayDeque<>();
    private final List<PopQueue> queues = new ArrayList<>();
    private Filter filter;
    private int turn;
    private long lastPopNs;
    private long nextDescribeNs;

    PopTopic(
        final Object owner,
        final Loop loop,
        final BrokerGroups groups,
        final String group,
        final String topic,
        final IntSupplier maxRetries,
        final Budget heldPops,
        final Budget invisibleBytes)
    {
        this.owner = owner;
        this.loop = loop;
        this.groups = groups;
        this.group = group;
        this.topic = topic;
        this.maxRetries = maxRetries;
        this.heldPops = heldPops;
        this.invisibleBytes = invisibleBytes;
        nextDescribeNs = loop.nowNs();
    }

    void add(final Pop pop)
    {
        if (!heldPops.hasRoom(pop.owner))
        {
            throw new Refusal(ResultCode.POLLING_FULL, "too many pops of this client wait");
        }
        filter = null != filter && pop.isNotification() ? filter : pop.filter;
        lastPopNs = loop.nowNs();
        if (!tryAnswer(pop))
        {
            heldPops.take(pop.owner, 1);
            pops.add(pop);
        }
        describeIfDue();
    }

    /** Null if it is not popped. */
    PopQueue queue(final int queueId)
    {
        return queueId >= 0 && queueId < queues.size() ? queues.get(queueId) : null;
    }

    long waitingCount(final int queueId)
    {
        return pops.stream().filter((pop) -> queueId == pop.queueId && !pop.isNotification()).count();
    }

    void serve()
    {
        pops.removeIf((pop) ->
        {
            final boolean isOver = tryAnswer(pop);
            if (isOver)
            {
                heldPops.take(pop.owner, -1);
            }
            return isOver;
        });
    }

    /** Serve what time has changed. Returns false if the topic is no longer popped, and has released everything. */
    boolean scan()
    {
        if (!pops.isEmpty())
        {
            lastPopNs = loop.nowNs();
            describeIfDue();
        }
        final long idleStartNs = loop.nowNs() - IDLE_NS;
        if (queues.stream().anyMatch(PopQueue::isReleased) ||
            lastPopNs - idleStartNs < 0 && queues.stream().noneMatch((queue) -> queue.hidesAfter(idleStartNs)))
        {
            removeQueuesFrom(0);
            endPops((pop) -> pop.reply(loop.epochMs(), 0));
        }
        queues.forEach(PopQueue::scan);
        serve();
        return !queues.isEmpty() || !pops.isEmpty();
    }

    /** Returns true if the broker has the offsets of all queues. */
    boolean flush()
    {
        return 0 == queues.stream().filter((queue) -> !queue.flush()).count();
    }

    private boolean tryAnswer(final Pop pop)
    {
        final RemotingConnection connection = pop.request.connection();
        if (!connection.isOpen())
        {
            return true;
        }
        try
        {
            pop.request.broker().checkServedHere();
            // The policy may have changed while the pop was held.
            Consuming.CONSUME.check(pop.request);
            // A reset ends the session, so the offsets are in doubt without one.
            if (connection.isWritable() && groups.session().isOpen() && !queues.isEmpty())
            {
                fill(pop);
            }
        }
        catch (final RuntimeException ex)
        {
            if (!pop.hasResult())
            {
                Requests.fail(pop.request, ex);
                return true;
            }
        }

        final boolean isDue = pop.hasResult() || loop.nowNs() - pop.deadlineNs >= 0 && !awaitsBroker(pop);
        if (isDue)
        {
            pop.reply(loop.epochMs(), queues.stream().mapToLong(PopQueue::remainingCount).sum());
        }
        return isDue;
    }

    private boolean awaitsBroker(final Pop pop)
    {
        return loop.nowNs() - pop.brokerDeadlineNs < 0 &&
            (queues.isEmpty() || !groups.session().isOpen() || queues.stream().anyMatch(PopQueue::awaitsBroker));
    }

    private void fill(final Pop pop)
    {
        if (pop.queueId >= queues.size())
        {
            throw new PerigeeException(ErrorCode.QUEUE_NOT_FOUND, new QueueName(topic, pop.queueId).toString());
        }
        if (Pop.ALL_QUEUES != pop.queueId)
        {
            queues.get(pop.queueId).fill(pop, filter);
            return;
        }
        final boolean isRepeated = pop.isOrderly && queues.stream().anyMatch((queue) -> queue.isRepeatedBy(pop));
        for (int i = 0; i < queues.size() && pop.hasRoom(); i++)
        {
            turn = (turn + 1) % queues.size();
            if (!isRepeated || queues.get(turn).isRepeatedBy(pop))
            {
                queues.get(turn).fill(pop, filter);
            }
        }
    }

    private void describeIfDue()
    {
        if (loop.nowNs() - nextDescribeNs >= 0)
        {
            nextDescribeNs = loop.nowNs() + DESCRIBE_INTERVAL_NS;
            groups.session().readQueueCount(topic).thenAccept(this::onQueueCount).exceptionally((failure) ->
            {
                nextDescribeNs = loop.nowNs();
                endPops((pop) -> Requests.fail(pop.request, failure));
                return null;
            });
        }
    }

    private void onQueueCount(final int count)
    {
        if (queues.isEmpty() && pops.isEmpty())
        {
            // The scan may have dropped this topic.
            nextDescribeNs = loop.nowNs();
            return;
        }
        removeQueuesFrom(count);
        while (queues.size() < count)
        {
            final QueueName name = new QueueName(topic, queues.size());
            queues.add(new PopQueue(this, name, groups.queue(owner, group, name)));
        }
        serve();
    }

    private void removeQueuesFrom(final int queueId)
    {
        while (queues.size() > queueId)
        {
            queues.remove(queues.size() - 1).close();
        }
    }

    private void endPops(final Consumer<Pop> answer)
    {
        pops.forEach((pop) -> heldPops.take(pop.owner, -1));
        pops.forEach(answer);
        pops.clear();
    }
}
