package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.common.message.MessageExt;

import java.util.stream.Stream;

/** A member of a group with a concurrent listener. */
class ConcurrentPushing extends Pushing
{
    Reading reading;

    private final Selection selection;

    ConcurrentPushing(final World world, final Selection selection)
    {
        super(world, World.ORDERS, selection.selector());
        this.selection = selection;
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        reading = null == reading ? checker.group(name, World.ORDERS, selection) : reading;
        final Application life = process;
        final ReaderCursor cursor = new ReaderCursor(reading, life.name, ReaderCursor.Order.ANY);
        reading.addReports(life.reports);
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            final Place place = Place.of(context.getMessageQueue());
            messages.forEach((message) -> cursor.onMessage(identify(message), place, message.getQueueOffset()));
            final long startMs = world.nowMs();
            life.onListenerCall();
            if (!life.isAlive() || messages.stream().anyMatch((each) -> fails(each, world.nowMs() > startMs)))
            {
                messages.forEach((message) -> reading.onFailed(identify(message)));
                return ConsumeConcurrentlyStatus.RECONSUME_LATER;
            }
            messages.forEach((message) -> reading.onConsumed(identify(message)));
            onConsumed();
            return ConsumeConcurrentlyStatus.CONSUME_SUCCESS;
        });
    }

    void onConsumed()
    {
        progress++;
    }

    boolean fails(final MessageExt message, final boolean wasSlow)
    {
        return false;
    }
}
