package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.check.WatchView;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.MessageQueue;
import io.perigee.remoting.protocol.heartbeat.MessageModel;

import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

/** A broadcasting consumer of last values, whose watch list changes. */
final class WatchPushing extends Pushing
{
    private final boolean isConflated;
    private final Set<String> awaited = new TreeSet<>();
    private DefaultMQPushConsumer consumer;
    private WatchView view;

    WatchPushing(final World world, final boolean isConflated)
    {
        super(world, World.PRICES,
            isConflated ? MessageSelector.byKeys().conflate() : MessageSelector.byKeys().fromLastValues());
        this.isConflated = isConflated;
    }

    @Override
    public Stream<String> waiting()
    {
        return awaited.stream().map((pattern) -> process.name + " is not watching " + pattern);
    }

    @Override
    public Stream<Violation> debts()
    {
        return view.debts();
    }

    @Override
    void configure(final DefaultMQPushConsumer started)
    {
        final WatchView own = new WatchView(checker, process.name, World.PRICES, isConflated);
        view = own;
        awaited.clear();
        consumer = started;
        consumer.setMessageModel(MessageModel.BROADCASTING);
        consumer.setInstanceName(process.name);
        consumer.setSnapshotListener(new Snapshots(own));
        consumer.setWatchListener((topic, pattern) -> progress += awaited.remove(pattern) ? 1 : 0);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            final Place place = Place.of(context.getMessageQueue());
            messages.forEach((message) -> own.onValue(identify(message), place, message.getQueueOffset()));
            // A repeated call keeps later messages in the cache. Only conflation allows the duplicate.
            return isConflated && 1 == messages.size() && !world.isHealed && 0 == random.nextInt(4) ?
                ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT : ConsumeOrderlyStatus.SUCCESS;
        });
    }

    @Override
    void act()
    {
        try
        {
            for (int i = 0; i < 3 && !world.isHealed && process.isRunning(); i++)
            {
                change(Watching.nextPattern(random, view));
            }
        }
        catch (final MQClientException ex)
        {
            throw new AssertionError(process.name + " cannot change its list", ex);
        }
    }

    private void change(final String pattern) throws MQClientException
    {
        if (view.has(pattern))
        {
            consumer.unwatch(World.PRICES, pattern);
            view.unwatch(pattern);
            awaited.remove(pattern);
        }
        else
        {
            view.watch(pattern);
            awaited.add(pattern);
            consumer.watch(World.PRICES, pattern);
        }
    }

    private record Snapshots(WatchView view) implements SnapshotListener
    {
        @Override
        public void onSnapshotStart(final MessageQueue queue)
        {
            view.onSnapshotStart(Place.of(queue));
        }

        @Override
        public void onSnapshotEnd(final MessageQueue queue)
        {
            view.onSnapshotEnd(Place.of(queue));
        }
    }
}
