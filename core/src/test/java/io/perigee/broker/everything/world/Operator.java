package io.perigee.broker.everything.world;

import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Reading;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.protocol.Permission;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** Makes administrative requests, and knows the state that the brokers must have without faults. */
public final class Operator
{
    public final Application process;
    public PerigeeException lastFailure;

    private final World world;
    private final Map<String, Consumer<Admin>> setup = new LinkedHashMap<>();
    private PerigeeClient client;

    Operator(final World world)
    {
        this.world = world;
        process = world.launch("operator");
        require("resume", Admin::resumeBroker);
        requireTopic(World.ORDERS, World.QUEUES);
    }

    /** Add a step to the setup of each broker. It must be repeatable. */
    public void require(final String name, final Consumer<Admin> step)
    {
        setup.put(name, step);
    }

    public void requireTopic(final String topic, final int queueCount)
    {
        require(topic, (admin) ->
        {
            if (admin.listTopics().stream().noneMatch((known) -> topic.equals(known.name())))
            {
                admin.forceCreateTopic(topic, queueCount);
            }
            else
            {
                admin.forceAlterTopic(topic, queueCount, queueCount, Permission.READ_WRITE);
            }
        });
    }

    /** The topics of the run that faults may change. */
    public List<String> topics()
    {
        return Stream.of(World.ORDERS, World.TRADES, World.PRICES).filter(setup::containsKey).toList();
    }

    /** Try to undo all administrative changes at a broker. */
    public void trySetUp(final String broker)
    {
        attempt(broker, this::setUp);
    }

    /** Try to undo the changes of one topic. */
    public void trySetUp(final String broker, final String topic)
    {
        attempt(broker, setup.get(topic));
    }

    public void setUp()
    {
        world.cluster.brokers.forEach((broker) -> insist(broker, this::setUp));
    }

    /** Returns false if the request has failed, or its outcome is unknown. */
    public boolean attempt(final String broker, final Consumer<Admin> request)
    {
        client = null == client ? process.connect() : client;
        try (Admin admin = client.admin(broker).timeout(Duration.ofMillis(500)))
        {
            request.accept(admin);
            world.note(() -> "the operator is done at " + broker);
            return true;
        }
        catch (final PerigeeException ex)
        {
            world.note(() -> "the operator fails at " + broker + ": " + ex.code());
            lastFailure = ex;
            return false;
        }
    }

    /** Reset groups. A request without an answer can take effect until its session ends. */
    public void move(final List<Reading> groups, final BrokerLog log, final Runnable reset)
    {
        final List<Runnable> ends = groups.stream().map((group) -> group.onMove(log)).toList();
        try
        {
            reset.run();
            ends.forEach(Runnable::run);
        }
        catch (final PerigeeException ex)
        {
            world.simulation.queue().schedule(SECONDS.toNanos(2), () -> ends.forEach(Runnable::run));
            throw ex;
        }
    }

    /** Repeat a request that must succeed soon. */
    public void insist(final String broker, final Consumer<Admin> request)
    {
        final long endNs = world.simulation.nowNs() + SECONDS.toNanos(20);
        while (!attempt(broker, request))
        {
            world.checker.require(world.simulation.nowNs() < endNs, Verdict.STUCK,
                () -> "the operator gets " + lastFailure.code() + " from " + world.cluster.set.replicas);
            world.block(MILLISECONDS.toNanos(50));
        }
    }

    private void setUp(final Admin admin)
    {
        setup.values().forEach((step) -> step.accept(admin));
    }
}
