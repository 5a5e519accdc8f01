package io.perigee.testkit;

import io.perigee.client.ClientContext;
import io.perigee.client.internal.shared.testing.SimulatedProcess;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.server.SimulatedServer;
import org.agrona.concurrent.IdleStrategy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

import static io.perigee.client.ClientContext.ROUTE_INTERVAL;
import static io.perigee.testkit.TestkitError.Code.NEVER_HAPPENED;

/** The process of one producer, consumer or PerigeeClient. Events take the place of its threads. */
final class SimulatedClient implements SimulatedProcess, IdleStrategy
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long REST_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_HAND_OVER_NS = TimeUnit.MICROSECONDS.toNanos(100);
    /** A period between two queries must not be longer than {@link VirtualTime#SETTLE_NS}. */
    private static final long MAX_ROUTE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    /** Readings of a clock that stands still, after which the application is taken to poll in a loop. */
    private static final int SPIN_READINGS = 100;
    private static final long MAX_SPIN_NS = TimeUnit.MINUTES.toNanos(2);

    final Node node;

    private final VirtualTime time;
    private final SimulatedActor actor;
    private final SimulatedHost host;
    private final SimulatedClock clock;
    private final RandomGenerator random;
    private final List<IntSupplier> duties = new ArrayList<>();
    private final List<BooleanSupplier> wishes = new ArrayList<>();
    private final List<Runnable> heldTasks = new ArrayList<>();
    private final List<Runnable> killActions = new ArrayList<>();
    private boolean isWanted;
    private boolean isStepping;
    private long readNs;
    private int readings;
    private long spinNs;

    SimulatedClient(final VirtualTime time, final SimulatedNetwork network, final int number)
    {
        final String address = "10.1." + (number >> 8) + "." + (number & 0xFF);
        this.time = time;
        actor = time.simulation.actor(address, this::step).idleMaxNs(REST_NS);
        host = network.host(address, actor);
        clock = time.simulation.clock(address);
        random = time.simulation.random(address);
        node = new Node("client " + number, address, actor, this::kill, null);
    }

    void configure(final ClientContext context, final String nameServer)
    {
        context.nameServers(nameServer).transportLauncher(host::clientTransport).datagrams(host.datagramTransport())
            .nanoClock(this).epochClock(clock).random(random).idleStrategy(() -> this)
            .clientId(null == context.clientId() ? node.address : context.clientId())
            .set(ClientContext.ADMIN_TOKEN, SimulatedServer.ADMIN_TOKEN)
            .set(ROUTE_INTERVAL, Math.min(MAX_ROUTE_INTERVAL_NS, context.get(ROUTE_INTERVAL)));
    }

    /** Step a duty of the application. */
    void poll(final IntSupplier duty)
    {
        duties.add(() ->
        {
            final int workCount = time.runAs(node, duty);
            time.keepBusy(workCount > 0 ? VirtualTime.QUIET_NS : 0);
            return workCount;
        });
        actor.wake();
    }

    /** Notice what other threads would be woken for. Called before each event. */
    void check()
    {
        if (!node.isRunning())
        {
            return;
        }

        boolean isWantedNow = false;
        for (int i = 0; i < wishes.size(); i++)
        {
            isWantedNow |= wishes.get(i).getAsBoolean();
        }
        if (isWantedNow)
        {
            time.keepBusy(REST_NS);
            if (!isWanted)
            {
                actor.wake();
            }
        }
        isWanted = isWantedNow;
        actor.idleMaxNs(isWanted ? PAUSE_NS : REST_NS);

        while (!heldTasks.isEmpty())
        {
            execute(heldTasks.remove(0));
        }
    }

    @Override
    public void add(final IntSupplier agent, final BooleanSupplier wantsCycle)
    {
        duties.add(agent);
        wishes.add(wantsCycle);
    }

    @Override
    public void execute(final Runnable task)
    {
        time.keepBusy(VirtualTime.QUIET_NS);
        time.simulation.queue().schedule(random.nextLong(1, MAX_HAND_OVER_NS), () ->
        {
            if (node.isRunning())
            {
                time.runAs(node, () ->
                {
                    task.run();
                    return 0;
                });
            }
            else
            {
                heldTasks.add(task);
            }
        });
    }

    @Override
    public void schedule(final long delayNs, final Runnable task)
    {
        time.simulation.queue().schedule(delayNs, () ->
        {
            if (node.isRunning())
            {
                task.run();
            }
            else if (!actor.isStopped())
            {
                schedule(delayNs, task);
            }
        });
    }

    @Override
    public void onTimer(final long delayNs)
    {
        time.keepBusy(delayNs + VirtualTime.QUIET_NS);
    }

    @Override
    public void onKill(final Runnable action)
    {
        killActions.add(action);
    }

    @Override
    public void onClose()
    {
        actor.stop();
        wishes.clear();
        time.onChange(node + " closes");
    }

    @Override
    public long nanoTime()
    {
        time.checkThread();
        if (readNs != time.nowNs())
        {
            readNs = time.nowNs();
            readings = 0;
            spinNs = 0;
        }
        if (++readings >= SPIN_READINGS && wishes.isEmpty() && !isStepping)
        {
            spin();
        }

        return clock.nanoTime();
    }

    @Override
    public void idle(final int workCount)
    {
        idle();
    }

    @Override
    public void idle()
    {
        time.checkThread();
        time.advance(PAUSE_NS, false);
    }

    @Override
    public void reset()
    {
    }

    /** Let the others run, without a duty of this client: the application is within one of its methods. */
    private void spin()
    {
        isStepping = true;
        try
        {
            idle();
        }
        finally
        {
            isStepping = false;
        }

        readNs = time.nowNs();
        readings = 0;
        spinNs += PAUSE_NS;
        if (spinNs > MAX_SPIN_NS)
        {
            throw new TestkitError(NEVER_HAPPENED, "The loop at " +
                TestkitError.callerIn(new Throwable().getStackTrace()) + " has polled for 2m of virtual time",
                "for a longer wait use cluster.await(limit, condition)");
        }
    }

    private int step()
    {
        if (isStepping)
        {
            return 0;
        }

        isStepping = true;
        try
        {
            int workCount = 0;
            for (int i = 0; i < duties.size() && !actor.isStopped(); i++)
            {
                workCount += duties.get(i).getAsInt();
            }
            return workCount;
        }
        finally
        {
            isStepping = false;
        }
    }

    private void kill()
    {
        actor.stop();
        host.crash();
        killActions.forEach(Runnable::run);
    }
}
