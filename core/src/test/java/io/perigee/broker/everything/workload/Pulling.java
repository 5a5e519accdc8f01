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
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** A {@link DefaultMQPullConsumer}, whose application keeps the offsets. After a restore it reads everything again. */
final class Pulling extends Workload
{
    private final Map<MessageQueue, Long> offsets = new HashMap<>();
    private final Map<MessageQueue, Integer> takeBackCounts = new HashMap<>();
    private final Reading reading;
    private DefaultMQPullConsumer consumer;
    private ReaderCursor cursor;
    /** Whether a turn passes between the fetch of a stored offset and the first pull. */
    private boolean fetchesFirst;

    Pulling(final World world)
    {
        super(world);
        reading = new Reading(checker, "pull", World.ORDERS, Selection.ALL);
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    @Override
    void open()
    {
        fetchesFirst = random.nextBoolean();
        offsets.clear();
        takeBackCounts.clear();
        cursor = new ReaderCursor(reading, process.name, ReaderCursor.Order.ANY);
        consumer = new DefaultMQPullConsumer(name);
        process.start(consumer, consumer::start, consumer::shutdown);
    }

    @Override
    void act()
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
            offsets.put(queue, 0L);
        }
        final long offset =
            offsets.containsKey(queue) ? offsets.get(queue) : Math.max(0, consumer.fetchConsumeOffset(queue, true));
        if (null == offsets.put(queue, offset) && fetchesFirst)
        {
            return;
        }
        final PullResult result = consumer.pull(queue, "*", offset, world.isHealed ? 1_000 : 32, 200);
        world.note(() -> process.name + " pulls " + Place.of(queue) + "#" + offset + ": " + result);
        if (PullStatus.FOUND == result.getPullStatus())
        {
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
