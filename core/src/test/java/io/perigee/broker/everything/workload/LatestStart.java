package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.ReaderCursor;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.sim.SimulatedClock;

import java.util.List;
import java.util.stream.Stream;

/**
 * A group that starts at the latest message or at a time, before the faults. That start applies once: the group must
 * get all later messages, also after restarts and from an added broker.
 */
final class LatestStart
{
    private LatestStart()
    {
    }

    static List<Workload> withSubscribers(final World world)
    {
        return List.of(new Subscribers(world));
    }

    static List<Workload> withConsumer(final World world)
    {
        return List.of(new Listener(world));
    }

    /** A group loses its start with its offsets. */
    private static Stream<Violation> debts(final World world, final Stream<Violation> all)
    {
        return world.checker.mayLoseQueues() ? Stream.empty() : all;
    }

    private static final class Subscribers extends Subscribing
    {
        private final boolean isByTime = random.nextBoolean();
        private boolean hasStarted;

        Subscribers(final World world)
        {
            super(world, Selection.ALL, true);
        }

        @Override
        public void burst()
        {
            if (!hasStarted)
            {
                hasStarted = true;
                checker.group(name, World.ORDERS, Selection.ALL).startNow();
            }
        }

        @Override
        public Stream<Violation> debts()
        {
            return LatestStart.debts(world, super.debts());
        }

        @Override
        ReaderCursor.Order order()
        {
            return ReaderCursor.Order.ANY;
        }

        @Override
        Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
        {
            return super.subscribe(client, isByTime ?
                subscription.fromTime(SimulatedClock.EPOCH_START_MS + world.nowMs()) : subscription.fromLatest());
        }
    }

    private static final class Listener extends ConcurrentPushing
    {
        private boolean hasStarted;

        Listener(final World world)
        {
            super(world, Selection.ALL);
        }

        @Override
        public void burst()
        {
            if (!hasStarted)
            {
                hasStarted = true;
                reading.startNow();
            }
        }

        @Override
        public Stream<Violation> debts()
        {
            return LatestStart.debts(world, super.debts());
        }

        @Override
        void configure(final DefaultMQPushConsumer consumer)
        {
            super.configure(consumer);
            consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_LAST_OFFSET);
        }
    }
}
