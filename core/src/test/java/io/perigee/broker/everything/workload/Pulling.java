package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPullConsumer;
import io.perigee.client.consumer.PullResult;
import io.perigee.client.consumer.PullStatus;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.exception.RemotingException;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@link DefaultMQPullConsumer}, whose application keeps the offsets. After a restore it rereads the queues that the
 * client was not reading. In some runs it is a short job that restarts often.
 */
final class Pulling extends Workload
{
    private enum Restart
    {
        NEVER, BEFORE_PULLS, AFTER_PULLS
    }

    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private final Map<MessageQueue, Integer> takeBackCounts = new HashMap<>();
    private final Set<MessageQueue> readQueues = new HashSet<>();
    private final Restart restart;
    private final Reading reading;
    private DefaultMQPullConsumer consumer;
    private ReaderCursor cursor;
    /** Whether a turn passes between the fetch of a stored offset and the first pull. */
    private boolean fetchesFirst;
    private boolean isLastLife;

    Pulling(final World world)
    {
        super(world);
        skipsGaps = true;
        restart = world.any(List.of(Restart.values()));
        reading = new Reading(checker, "pull", World.ORDERS, Selection.ALL);
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    /** The application decides when it pulls. */
    @Override
    public int trips()
    {
        return 0;
    }

    @Override
    void open()
    {
        fetchesFirst = Restart.AFTER_PULLS == restart || Restart.NEVER == restart && random.nextBoolean();
        isLastLife = world.isHealed;
        offsets.clear();
        readQueues.clear();
        takeBackCounts.clear();
        cursor = new ReaderCursor(reading, process.name, ReaderCursor.Order.ASCENDING);
        reading.addReports(process.reports);
        consumer = new DefaultMQPullConsumer(name);
        process.start(consumer, consumer::start, consumer::shutdown);
    }

    @Override
    void act()
    {
        if (Restart.BEFORE_PULLS == restart && !world.isHealed && !offsets.isEmpty() && !hasNewMessages())
        {
            return;
        }
        tryRestart(Restart.BEFORE_PULLS == restart);
        pullQueues();
        if (tryRestart(Restart.AFTER_PULLS == restart))
        {
            pullQueues();
        }
    }

    private boolean hasNewMessages()
    {
        return offsets.keySet().stream().anyMatch((queue) ->
            checker.log(queue.getBrokerName()).queue(World.ORDERS, queue.getQueueId()).size() > offsets.get(queue));
    }

    private boolean tryRestart(final boolean isWanted)
    {
        final boolean restarts = isWanted && !readQueues.isEmpty() && !isLastLife;
        if (restarts)
        {
            process.exit();
            start();
        }
        return restarts;
    }

    private void pullQueues()
    {
        for (final String broker : world.isHealed ? world.cluster.brokers : List.of(world.any(world.cluster.brokers)))
        {
            try
            {
                for (int queueId = 0; queueId < World.QUEUES; queueId++)
                {
                    pull(new MessageQueue(World.ORDERS, broker, queueId));
                }
            }
            catch (final MQClientException | RemotingException | MQBrokerException | InterruptedException ex)
            {
                world.note(() -> process.name + " fails: " + ex);
            }
        }
    }

    private void pull(final MessageQueue queue)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        final int takeBackCount = checker.log(queue.getBrokerName()).takeBackCount;
        if (takeBackCount != takeBackCounts.getOrDefault(queue, 0))
        {
            takeBackCounts.put(queue, takeBackCount);
            if (!readQueues.contains(queue))
            {
                offsets.put(queue, 0L);
            }
        }
        final long offset =
            offsets.containsKey(queue) ? offsets.get(queue) : Math.max(0, consumer.fetchConsumeOffset(queue, true));
        if (null == offsets.put(queue, offset) && fetchesFirst)
        {
            return;
        }
        final PullResult result = consumer.pull(queue, "*", offset, world.isHealed ? 1_000 : 32, 200);
        world.note(() -> process.name + " pulls " + Place.of(queue) + "#" + offset + ": " + result);
        if (!readQueues.contains(queue) && takeBackCount != checker.log(queue.getBrokerName()).takeBackCount)
        {
            return;
        }
        if (PullStatus.OFFSET_ILLEGAL == result.getPullStatus())
        {
            readQueues.remove(queue);
            cursor.onGapReported(Place.of(queue));
        }
        if (PullStatus.FOUND == result.getPullStatus())
        {
            readQueues.add(queue);
            for (final MessageExt message : result.getMsgFoundList())
            {
                final Sent sent = checker.sends.identify(message.getFlag(), message.getBody());
                cursor.onMessage(sent, Place.of(queue), message.getQueueOffset());
                reading.onConsumed(sent);
                progress++;
            }
        }
        offsets.put(queue, result.getNextBeginOffset());
        consumer.updateConsumeOffset(queue, result.getNextBeginOffset());
    }
}
