package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Risk;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.Topology;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeOrderlyStatus;
import io.perigee.client.consumer.listener.MessageListenerOrderly;
import io.perigee.common.message.MessageExt;

import java.util.stream.Stream;

/** A member of a group with an orderly listener, which fails now and then. */
final class OrderlyPushing extends Pushing
{
    private Reading reading;

    OrderlyPushing(final World world)
    {
        super(world, World.ORDERS, Selection.ALL.selector());
    }

    @Override
    public Stream<Violation> debts()
    {
        return reading.debts();
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        reading = checker.group(name, World.ORDERS, Selection.ALL);
        final Application life = process;
        final ReaderCursor cursor = new ReaderCursor(reading, life.name, ReaderCursor.Order.GAPLESS);
        reading.addReports(life.reports);
        consumer.registerMessageListener((MessageListenerOrderly)(messages, context) ->
        {
            final Place place = Place.of(context.getMessageQueue());
            final long startMs = world.nowMs();
            cursor.onOrderlyCall(place, () -> !life.actor.isStopped() && !mayHaveLost(place, startMs));
            life.onListenerCall();
            cursor.onOrderlyReturn(place);
            if (!life.isAlive() || !world.isCalm && 0 == random.nextInt(20))
            {
                return ConsumeOrderlyStatus.SUSPEND_CURRENT_QUEUE_A_MOMENT;
            }
            for (final MessageExt message : messages)
            {
                cursor.onMessage(identify(message), place, message.getQueueOffset());
                reading.onConsumed(identify(message));
            }
            progress++;
            return ConsumeOrderlyStatus.SUCCESS;
        });
    }

    /** A call starts within a session timeout of its lease's renewal. A master lacks the leases of its slaves. */
    private boolean mayHaveLost(final Place place, final long callStartMs)
    {
        return checker.risks.contains(Risk.LEASES) &&
            (world.nowMs() - callStartMs >= Application.ORDERLY_LEASE_MS - Application.SESSION_TIMEOUT_MS ||
            checker.log(place.broker()).mayLackLeases || Topology.SLAVES == world.cluster.topology);
    }
}
