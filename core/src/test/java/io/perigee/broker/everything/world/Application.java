package io.perigee.broker.everything.world;

import io.perigee.client.ClientConfig;
import io.perigee.client.ClientContext;
import io.perigee.client.GapPolicy;
import io.perigee.client.KeyBroker;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultLitePullConsumer;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.internal.shared.BorrowedTransport;
import io.perigee.client.internal.shared.SharedTable;
import io.perigee.client.internal.shared.StreamSharing;
import io.perigee.client.internal.shared.testing.SimulatedProcess;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.sim.server.SimulatedServer;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.ForwardingTransport;
import io.perigee.transport.mux.MuxClientTransport;
import io.perigee.transport.mux.OverflowTransport;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.function.Executable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/** One life of a process with clients of either API. Events take the place of its threads. */
public final class Application implements SimulatedProcess, IdleStrategy
{
    public static final long SESSION_TIMEOUT_MS = 700;
    public static final long ORDERLY_LEASE_MS = 3_000;
    public static final long ROUTE_INTERVAL_NS = MILLISECONDS.toNanos(700);

    private static final long ALERT_NS = MILLISECONDS.toNanos(8);
    /** The I/O thread of a client polls for longer than this after its last work, and needs no wake-up meanwhile. */
    private static final long POLL_NS = MILLISECONDS.toNanos(2);
    private static final long REST_NS = MILLISECONDS.toNanos(40);
    /** The shortest ring of a stream that subscribers share. */
    private static final int RING_LENGTH = 64 * 1024;
    private static final List<String> WAITS =
        Stream.of(ErrorCode.values()).filter(WaitingQueue::isReason).map(ErrorCode::label).toList();

    public final String name;
    public final String address;
    public final SimulatedActor actor;
    /** Whether it reads mapped windows, so that no frame announces a message. */
    public boolean readsDirectly;
    /** The warnings of its log, and the exceptions and events that its program has got. */
    public final Set<String> reports = new LinkedHashSet<>();
    /** Whether its polls and listeners may {@link #sleep}. Each then runs in a thread, which is slower to simulate. */
    public boolean maySleep;
    /** Whether it runs a classic consumer that reads without being asked. */
    public boolean hasConsumer;
    /** Whether its program has chosen to skip missing messages. */
    public boolean skipsGaps;
    /** Set by each warning of its log. */
    public boolean hasWarned;

    private final World world;
    private final SimulatedHost host;
    private final SimulatedClock clock;
    private final RandomGenerator random;
    private final List<IntSupplier> duties = new ArrayList<>();
    private final List<BooleanSupplier> wishes = new ArrayList<>();
    private final List<Subscriber> subscribers = new ArrayList<>();
    private final List<Runnable> killActions = new ArrayList<>();
    private final ArrayDeque<Runnable> exitActions = new ArrayDeque<>();
    private final SharedTable<AutoCloseable> streams = new SharedTable<>();
    private ClientTransport trunks;
    private boolean isWanted;
    private boolean hasExited;
    private boolean isExiting;
    private int sleepingCount;
    private int callCount;
    private int clientCount;
    private long deadNs;
    private long workedNs;

    Application(final World world, final String name, final int number)
    {
        this.world = world;
        this.name = name + "." + number;
        address = "10.1." + (number >> 8) + "." + (number & 0xFF);
        actor = world.simulation.actor(this.name, this::step).coarse();
        host = world.network.host(address, actor);
        clock = world.simulation.clock(address);
        random = world.simulation.random(address);
    }

    public PerigeeClient connect()
    {
        return PerigeeClient.connect(configure(new ClientContext().transport(transport())));
    }

    /** Add a subscriber whose faults are judged. */
    public Subscriber subscribe(final PerigeeClient client, final Subscription subscription)
    {
        subscribers.add(client.addSubscriber(subscription));
        return subscribers.get(subscribers.size() - 1);
    }

    /** The open subscribers. */
    public Stream<Subscriber> subscribers()
    {
        return subscribers.stream().filter((each) -> !each.isClosed());
    }

    /** Run the start of a client of the classic API, which then belongs to this process. */
    public void start(final ClientConfig client, final Executable start, final Runnable shutdown)
    {
        client.setNamesrvAddr(SimulatedNameServer.ADDRESSES);
        client.setMqClientApiTimeout(300);
        client.setPersistConsumerOffsetInterval(random.nextInt(20, 1_000));
        hasConsumer |= client instanceof DefaultMQPushConsumer || client instanceof DefaultLitePullConsumer;
        world.starting = this;
        onExit(shutdown);
        try
        {
            start.execute();
        }
        catch (final Throwable failure)
        {
            throw new AssertionError(name + " does not start", failure);
        }
    }

    /** Step a duty, as a thread of its own would. */
    public void poll(final IntSupplier duty)
    {
        duties.add(maySleep ? new PollLoop(duty) : duty);
    }

    /** Step so often that its subscribers do not count as polling rarely. */
    public void pollOften()
    {
        wishes.add(() -> true);
    }

    /** Let virtual time pass inside a poll or a listener. The other threads of the process continue. */
    public void sleep(final long durationMs)
    {
        if (isExiting)
        {
            return;
        }
        world.note(() -> name + " sleeps for " + durationMs + " ms");
        sleepingCount++;
        ((ProgramThread)Thread.currentThread()).sleepNs(MILLISECONDS.toNanos(durationMs));
        sleepingCount--;
        actor.wake();
    }

    /** Step soon if a real process would be polling now. Steps without a wake-up are rare otherwise. */
    public void stepIfPolling()
    {
        if (readsDirectly || world.simulation.nowNs() - workedNs < POLL_NS)
        {
            actor.wake();
        }
    }

    /** Whether a call is in progress, so that no other thread may use its client. */
    public boolean isSleeping()
    {
        return sleepingCount > 0;
    }

    /** Whether one of its readers has waited at missing messages. */
    public boolean hasReportedWait()
    {
        return reports.stream().anyMatch((report) -> WAITS.stream().anyMatch(report::contains));
    }

    public void report(final String text)
    {
        world.note(() -> name + " gets the report: " + text);
        reports.add(text);
    }

    /** Repeat a task after random pauses. */
    public void repeat(final long maxPauseMs, final Runnable task)
    {
        schedule(random.nextLong(MILLISECONDS.toNanos(maxPauseMs)), () ->
        {
            task.run();
            repeat(maxPauseMs, task);
        });
    }

    public void onExit(final Runnable action)
    {
        exitActions.push(action);
    }

    public boolean isAlive()
    {
        return !actor.isStopped() && !hasExited;
    }

    public boolean isRunning()
    {
        return isAlive() && !actor.isPaused();
    }

    /** Called by listeners before they apply a message. It can take long. */
    public void onListenerCall()
    {
        callCount++;
        world.onListenerCall();
        if (0 == --callCount && hasExited)
        {
            kill();
        }
    }

    /** Close the clients, which may wait, and end when no listener runs. */
    public void exit()
    {
        isExiting = true;
        if (!world.isEnded && duties.stream().anyMatch((duty) -> duty instanceof PollLoop loop && loop.isPolling))
        {
            // Only the thread that polls a client may close it.
            kill();
            return;
        }
        while (!exitActions.isEmpty())
        {
            try
            {
                exitActions.pop().run();
            }
            catch (final PerigeeException ex)
            {
                // A sender without a handler reports its failed sends so.
                report(ex.getMessage());
            }
        }
        hasExited = true;
        if (0 == callCount)
        {
            kill();
        }
    }

    public void kill()
    {
        if (!actor.isStopped())
        {
            actor.stop();
            host.crash();
            killActions.forEach(Runnable::run);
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
        schedule(random.nextLong(1, 100_000), maySleep ? () -> world.idleThread().execute(this, task) : task);
    }

    @Override
    public boolean overlapsTasks()
    {
        return true;
    }

    @Override
    public void onTimer(final long delayNs)
    {
    }

    @Override
    public void onKill(final Runnable action)
    {
        killActions.add(action);
    }

    @Override
    public void onClose()
    {
    }

    @Override
    public long nanoTime()
    {
        return clock.nanoTime() + deadNs;
    }

    @Override
    public void idle(final int workCount)
    {
        idle();
    }

    /** The clients of a dead process are closed only to free their memory, so their timeouts pass at once. */
    @Override
    public void idle()
    {
        if (isAlive())
        {
            world.block(MILLISECONDS.toNanos(1));
        }
        else
        {
            deadNs += SECONDS.toNanos(1);
        }
    }

    @Override
    public void reset()
    {
    }

    ClientContext configure(final ClientContext context)
    {
        return context.nameServers(SimulatedNameServer.ADDRESSES).transportLauncher(ProcessTransport::new)
            .datagrams(host.datagramTransport()).nanoClock(this).epochClock(clock).random(random)
            .idleStrategy(() -> this).clientId(name + "-" + ++clientCount)
            .maxInFlight(random.nextInt(4, 100)).creditBytes(random.nextInt(4_096, 32_768))
            .set(ClientContext.ADMIN_TOKEN, SimulatedServer.ADMIN_TOKEN)
            .set(ClientContext.GAPS, skipsGaps ? GapPolicy.SKIP : GapPolicy.WAIT)
            .set(ClientContext.KEEP_ALIVE_INTERVAL, Cluster.KEEP_ALIVE_NS)
            .set(ClientContext.LONG_POLL, SECONDS.toNanos(1))
            .set(ClientContext.SESSION_TIMEOUT, MILLISECONDS.toNanos(SESSION_TIMEOUT_MS))
            .set(ClientContext.ORDERLY_LEASE, MILLISECONDS.toNanos(ORDERLY_LEASE_MS))
            .set(ClientContext.CONNECT_TIMEOUT, MILLISECONDS.toNanos(400))
            .set(ClientContext.NAMESERVER_TIMEOUT, MILLISECONDS.toNanos(200))
            .set(ClientContext.NAMESERVER_RESEND, MILLISECONDS.toNanos(50))
            .set(ClientContext.ROUTE_INTERVAL, ROUTE_INTERVAL_NS)
            .set(ClientContext.RECONNECT_MIN, MILLISECONDS.toNanos(20))
            .set(ClientContext.RECONNECT_MAX, MILLISECONDS.toNanos(200))
            .set(ClientContext.COMMIT_INTERVAL, MILLISECONDS.toNanos(100))
            .set(ClientContext.STREAM_RING_LENGTH, RING_LENGTH)
            .set(ClientContext.KEY_BROKER, KeyBroker.NAMED)
            .set(ClientContext.CLOSE_TIMEOUT, MILLISECONDS.toNanos(200));
    }

    /** Step soon if an agent has been woken. */
    void checkWishes()
    {
        final boolean wasWanted = isWanted;
        isWanted = false;
        for (final BooleanSupplier wish : wishes)
        {
            isWanted |= wish.getAsBoolean();
        }
        actor.idleMaxNs(isWanted ? ALERT_NS : REST_NS);
        if (isWanted && !wasWanted)
        {
            actor.wake();
        }
    }

    /** Run a task after a time, and after a pause of the process. */
    public void schedule(final long delayNs, final Runnable task)
    {
        world.simulation.queue().schedule(delayNs, () ->
        {
            if (isRunning())
            {
                world.running = this;
                task.run();
                checkWishes();
            }
            else if (isAlive())
            {
                schedule(random.nextLong(REST_NS), task);
            }
        });
    }

    private ClientTransport transport()
    {
        if (!world.sharesLinks)
        {
            return host.clientTransport();
        }
        if (null == trunks)
        {
            trunks = 0 == world.simulation.seed() % 2 ? new MuxClientTransport(host.clientTransport(), this) :
                new OverflowTransport(host.clientTransport(), this);
        }
        return new BorrowedTransport(trunks, () -> {});
    }

    private int step()
    {
        world.running = this;
        int workCount = 0;
        for (int i = 0; i < duties.size(); i++)
        {
            workCount += duties.get(i).getAsInt();
        }
        workedNs = workCount > 0 ? world.simulation.nowNs() : workedNs;
        checkWishes();
        return workCount;
    }

    /** The classic clients of a process share their log streams. */
    private final class ProcessTransport extends ForwardingTransport implements StreamSharing
    {
        ProcessTransport()
        {
            super(transport());
        }

        @Override
        public SharedTable<AutoCloseable> streams()
        {
            return streams;
        }

        @Override
        public ClientTransport lendTransport()
        {
            return transport();
        }

        @Override
        public void close()
        {
            target().close();
        }
    }

    private final class PollLoop implements IntSupplier, Runnable
    {
        private final IntSupplier duty;
        private boolean isPolling;
        private int workCount;

        PollLoop(final IntSupplier duty)
        {
            this.duty = duty;
        }

        @Override
        public int getAsInt()
        {
            workCount = 0;
            if (!isPolling && !isExiting)
            {
                world.idleThread().execute(Application.this, this);
            }
            return workCount;
        }

        @Override
        public void run()
        {
            isPolling = true;
            workCount = duty.getAsInt();
            isPolling = false;
        }
    }
}
