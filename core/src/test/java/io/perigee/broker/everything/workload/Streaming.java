package io.perigee.broker.everything.workload;

import io.perigee.broker.TestIdentities;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.PassTap.Path;
import io.perigee.broker.everything.world.World;
import io.perigee.client.PerigeeClient;
import io.perigee.sim.SimulatedGroups;
import io.perigee.sim.server.SimulatedServer;

import java.util.ArrayList;
import java.util.List;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** The features that read log streams. Only the messages that their {@link Path} has carried count as progress. */
final class Streaming
{
    /** More than the brokers of any run, with those that are added. */
    private static final int MAX_BROKERS = 32;

    private Streaming()
    {
    }

    /** A subscriber that starts again from the first message from time to time. */
    static List<Workload> late(final World world)
    {
        final Workload reader = new Reader(world, Path.LATE_STREAM)
        {
            @Override
            void act()
            {
                super.act();
                if (!world.isHealed && 0 == random.nextInt(3))
                {
                    process.exit();
                    start();
                }
            }
        };
        return List.of(reader, new Feed(world));
    }

    /** Two or three subscribers of one client, of which the last one freezes at times. */
    static List<Workload> ofProcess(final World world)
    {
        world.useLargeShares(1);
        final Reader first = new Reader(world, Path.PROCESS_STREAM);
        final List<Workload> workloads = new ArrayList<>(List.of(first));
        for (int i = world.random.nextInt(1, 3); i > 0; i--)
        {
            final Reader guest = new Reader(world, Path.PROCESS_STREAM);
            guest.host = first;
            guest.freezes = 1 == i;
            workloads.add(guest);
        }
        workloads.add(new Feed(world));
        return workloads;
    }

    /** Two consumers of one process, in different groups. */
    static List<Workload> ofClassicProcess(final World world)
    {
        world.useLargeShares(1);
        final Workload first = new ClassicReader(world, "");
        final Workload second = new ClassicReader(world, "_guest");
        second.host = first;
        return List.of(first, second, new Feed(world));
    }

    /** The orders are in the shared stream, for the readers of all features. All brokers may have one group. */
    static List<Workload> shared(final World world)
    {
        final boolean hasOneGroup = world.random.nextBoolean();
        for (int number = 1; number <= MAX_BROKERS; number++)
        {
            world.network.groups().share(SimulatedServer.address(number), hasOneGroup ? "all" : "group" + number);
        }
        world.cluster.addSettings((ctx) -> ctx.set(BrokerContext.SHARED_TOPICS, World.ORDERS + ":unencrypted"));
        final Reader second = new Reader(world, Path.SHARED_STREAM);
        second.freezes = true;
        return List.of(new GroupReader(world), second, new ClassicReader(world, "_classic"), new Feed(world));
    }

    /** A subscriber that polls often enough for any source. Under a policy it may be a user, who may have a rate. */
    private static class Reader extends Subscribing
    {
        boolean freezes;

        private final Path path;
        private PerigeeClient client;
        private long thawNs;

        Reader(final World world, final Path path)
        {
            super(world, Selection.ALL, false);
            this.path = path;
            world.observePasses();
        }

        @Override
        PerigeeClient connect()
        {
            if (host instanceof final Reader owner)
            {
                return owner.client;
            }
            if (world.hasPolicy && random.nextBoolean())
            {
                world.network.identify(process.address, TestIdentities.BOB);
            }
            process.pollOften();
            client = super.connect();
            return client;
        }

        @Override
        void act()
        {
            super.act();
            if (freezes && !world.isHealed && 0 == random.nextInt(3))
            {
                thawNs = world.simulation.nowNs() + random.nextLong(MILLISECONDS.toNanos(900));
            }
        }

        @Override
        boolean isFrozen()
        {
            return world.simulation.nowNs() < thawNs;
        }

        @Override
        void onConsumed()
        {
            progress += world.passes.messageCount(process, path) > 0 ? 1 : 0;
        }
    }

    /** It also disturbs the multicast groups while the faults last. */
    private static final class GroupReader extends Reader
    {
        GroupReader(final World world)
        {
            super(world, Path.SHARED_STREAM);
        }

        @Override
        public void attend()
        {
            final SimulatedGroups groups = world.network.groups();
            super.attend();
            groups.heal();
            groups.capacity(world.isHealed || random.nextInt(4) > 0 ? 4_096 : random.nextInt(1, 64));
            switch (world.isHealed ? -1 : random.nextInt(12))
            {
                case 0, 1 -> groups.loss(random.nextDouble(0.3));
                case 2 -> groups.dropAll(true);
                case 3 -> groups.drop(process.address, true);
                case 4 -> groups.refuse(process.address, true);
                default ->
                {
                }
            }
        }
    }

    private static final class ClassicReader extends ConcurrentPushing
    {
        private final String suffix;

        /** @param suffix of the name of its group. */
        ClassicReader(final World world, final String suffix)
        {
            super(world, Selection.ALL);
            this.suffix = suffix;
            world.observePasses();
        }

        @Override
        void open()
        {
            name = name.endsWith(suffix) ? name : name + suffix;
            process.pollOften();
            super.open();
        }

        @Override
        void onConsumed()
        {
            progress += world.passes.messageCount(process, Path.PROCESS_STREAM) > 0 ? 1 : 0;
        }
    }

    /** Keeps the orders flowing, since a subscriber changes its source only between messages. */
    private static final class Feed extends Publishing
    {
        Feed(final World world)
        {
            super(world, World.ORDERS, true);
        }

        @Override
        void connect()
        {
            super.connect();
            process.repeat(80, () ->
            {
                if (isActive())
                {
                    sendOnce();
                }
            });
        }

        @Override
        Sent create()
        {
            return create(random.nextInt(Long.BYTES, 1_000));
        }
    }
}
