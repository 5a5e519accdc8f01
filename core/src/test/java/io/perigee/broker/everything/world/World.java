package io.perigee.broker.everything.world;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.everything.check.Checker;
import io.perigee.protocol.access.Identity;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

import static java.util.concurrent.TimeUnit.NANOSECONDS;

/** The processes and the time of one run. A call that waits runs the events of all processes on its stack. */
public final class World
{
    public static final String ORDERS = "orders";
    public static final String TRADES = "trades";
    public static final String PRICES = "prices";
    public static final int QUEUES = 2;

    public final Simulation simulation;
    public final RandomGenerator random;
    public final Checker checker;
    public final Cluster cluster;
    public final SimulatedNetwork network;
    public final Operator operator;
    /** Whether the faults have ended. */
    public boolean isHealed;
    /** Whether time is judged, so that no program may fail on purpose. */
    public boolean isCalm;
    /** When the sessions end that the correction of a program has left behind. They hold its queues until then. */
    public long takeoverNs = Long.MIN_VALUE;
    /** Whether senders of every kind have some messages that need several of Ethernet's frames. */
    public boolean hasLongMessages;
    /** Whether the brokers have a policy, in which Bob has all rights of a user. */
    public boolean hasPolicy;
    /** Null unless a feature {@linkplain #observePasses() observes} them. */
    public PassTap passes;
    /** The credentials of new processes; null for none. */
    public Identity identity;
    /** Runs inside the next call of a listener, which is slow therefore; null for none. */
    public Runnable slowCall;

    final List<Application> applications = new ArrayList<>();
    final List<ProgramThread> threads = new ArrayList<>();
    Application starting;
    /** The process whose code runs, which gets the lines of the log; null in other events. */
    Application running;
    boolean sharesLinks;
    boolean isEnded;

    private final Consumer<String> out;
    private Throwable failure;
    private int blockedCount;

    /** @param out gets a line for each event; null for none. */
    public World(
        final Simulation simulation,
        final Topology topology,
        final FrameLength frames,
        final Cores cores,
        final Consumer<String> out)
    {
        this.simulation = simulation;
        this.out = out;
        random = simulation.random("world");
        checker = new Checker(this::nowMs, this::note);
        cluster = new Cluster(simulation, checker, topology, frames);
        cluster.addSettings((ctx) -> ctx.cpuBudget(cores.budget));
        network = cluster.set.network;
        operator = new Operator(this);
    }

    /** Includes skipped time. */
    public long nowMs()
    {
        return NANOSECONDS.toMillis(simulation.nowNs() + simulation.queue().skippedNs());
    }

    public Application launch(final String name)
    {
        applications.add(new Application(this, name, applications.size() + 1));
        running = applications.get(applications.size() - 1);
        network.identify(running.address, identity);
        return running;
    }

    /** Before the first start: each process shares all its links, or with an odd seed those after the first ones. */
    public void shareLinks()
    {
        sharesLinks = true;
    }

    /**
     * Before the first start: the loads are too light for a large share, so make those of all readers large at random.
     *
     * @param smallTenths how often a review finds a share small.
     */
    public void useLargeShares(final int smallTenths)
    {
        final RandomGenerator shares = simulation.random("shares");
        cluster.addSettings((ctx) ->
            ctx.set(BrokerContext.LARGE_SHARE, (_) -> shares.nextInt(10) < smallTenths ? Long.MAX_VALUE : 0));
    }

    public void observePasses()
    {
        if (null == passes)
        {
            passes = new PassTap(cluster.swarm.segmentLength());
            network.tap(passes);
        }
    }

    public <T> T any(final List<T> choices)
    {
        return choices.get(random.nextInt(choices.size()));
    }

    /** Let wall clocks and delays advance at once. */
    public void skip(final long durationNs)
    {
        simulation.queue().skip(durationNs);
    }

    public void pass(final long durationNs)
    {
        await(() -> false, durationNs);
    }

    /** Returns false if the condition does not hold in time. */
    public boolean await(final BooleanSupplier isDone, final long timeoutNs)
    {
        final long endNs = simulation.nowNs() + timeoutNs;
        simulation.queue().schedule(timeoutNs, () -> {});
        while (!isDone.getAsBoolean())
        {
            if (simulation.nowNs() >= endNs)
            {
                return false;
            }
            step();
        }
        return true;
    }

    /** No listener is slow on top of a call that waits, which could not end before it. */
    void onListenerCall()
    {
        final Runnable call = slowCall;
        if (null != call && 0 == blockedCount && !(Thread.currentThread() instanceof ProgramThread))
        {
            slowCall = null;
            try
            {
                call.run();
            }
            catch (final RuntimeException | AssertionError ex)
            {
                fail(ex);
            }
        }
    }

    public void note(final Supplier<String> text)
    {
        if (null != out && !isEnded)
        {
            cluster.set.replicas.forEach((replica) ->
            {
                replica.notices.forEach((notice) -> out.accept("  " + replica.address() + " " + notice));
                replica.notices.clear();
            });
            out.accept(nowMs() + " " + text.get());
        }
    }

    /** A call of a client waits. */
    void block(final long durationNs)
    {
        if (Thread.currentThread() instanceof ProgramThread thread)
        {
            thread.sleepNs(durationNs);
            return;
        }
        blockedCount++;
        applications.forEach(Application::checkWishes);
        pass(durationNs);
        blockedCount--;
    }

    ProgramThread idleThread()
    {
        for (final ProgramThread thread : threads)
        {
            if (thread.isIdle())
            {
                return thread;
            }
        }
        final ProgramThread thread = new ProgramThread(this);
        threads.add(thread);
        thread.start();
        return thread;
    }

    void fail(final Throwable cause)
    {
        failure = null == failure ? cause : failure;
    }

    /** The first failure; null without one. */
    Throwable failure()
    {
        return null == checker.violation() ? failure : new AssertionError(checker.violation());
    }

    private void step()
    {
        final Application waiting = running;
        running = null;
        try
        {
            simulation.queue().runNext();
        }
        catch (final RuntimeException | AssertionError ex)
        {
            fail(ex);
        }
        running = waiting;
        if (null != failure())
        {
            throw new AssertionError("the run has failed", failure());
        }
    }
}
