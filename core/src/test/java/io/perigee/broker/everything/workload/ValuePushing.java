package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ValueView;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.MessageSelector;
import io.perigee.client.consumer.SnapshotListener;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.common.message.MessageQueue;

import java.util.stream.Stream;

/** Builds the state of the last values with an orderly listener. */
final class ValuePushing extends Pushing
{
    private ValueView view;

    ValuePushing(final World world)
    {
        super(world, World.PRICES, world.random.nextBoolean() ?
            MessageSelector.byTag("*").conflate() : MessageSelector.byTag("*").fromLastValues());
    }

    @Override
    public Stream<Violation> debts()
    {
        return view.debts();
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        view = new ValueView(checker, process.name, World.PRICES);
        final ValueView own = view;
        final Application life = process;
        consumer.setSnapshotListener(new Snapshots(own));
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            life.onListenerCall();
            final Place place = Place.of(context.getMessageQueue());
            messages.forEach((message) -> own.onValue(identify(message), place, message.getQueueOffset()));
            progress++;
            return ConsumeOrderlyStatus.SUCCESS;
        });
    }

    private record Snapshots(ValueView view) implements SnapshotListener
    {
        @Override
        public void onSnapshotStart(final MessageQueue queue)
        {
            view.onSnapshotStart(Place.of(queue));
        }

        @Override
        public void onSnapshotEnd(final MessageQueue queue)
        {
        }
    }
}
