package io.perigee.broker;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.journal.JournalContext;
import io.perigee.journal.replica.LogCopy;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.NetworkSettings;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedLink;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.HeapCounters;
import io.perigee.transport.Lane;
import io.perigee.transport.ServerTransport;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.status.CountersReader;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.LARGE_MESSAGES;
import static io.perigee.broker.config.BrokerContext.MAX_ATTRIBUTES_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;
import static io.perigee.broker.config.BrokerContext.RING_CAPACITY;
import static io.perigee.broker.config.BrokerContext.SLAB_LENGTH;
import static io.perigee.broker.config.BrokerContext.THREADING;

/**
 * A broker on simulated storage and an instant network, with small limits and a manual clock.
 */
public final class BrokerFixture implements AutoCloseable
{
    static final int SEGMENT_LENGTH = 64 * 1024;
    static final int MAX_MESSAGE_LENGTH = 16 * 1024;
    static final String TOPIC = "orders";

    final SimulatedStorageIo storage;
    public final List<Throwable> errors = new ArrayList<>();
    public final List<ErrorCode> terminations = new ArrayList<>();
    private final FlushMode flushMode;
    private final Consumer<BrokerContext> settings;
    private BrokerContext context;
    private HeapCounters counters;
    private SimulatedNetwork network;
    private ServerTransport transport;
    private SimulatedHost clients;
    private Broker broker;
    private long nowNs = 1_000_000_000L;
    private long epochBaseMs = 1_700_000_000_000L;

    BrokerFixture(final FlushMode flushMode)
    {
        this(flushMode, (ctx) -> {});
    }

    /**
     * A broker with other settings.
     *
     * @param flushMode of the broker.
     * @param settings  applied to every context after those of the fixture.
     */
    BrokerFixture(final FlushMode flushMode, final Consumer<BrokerContext> settings)
    {
        this.flushMode = flushMode;
        this.settings = settings;
        this.storage = new SimulatedStorageIo();
        start();
    }

    /**
     * A broker that was launched, and not stepped yet.
     *
     * @param flushMode of the broker.
     * @param settings  applied after those of the fixture; they must set the storage.
     * @param nowNs     start of its clock.
     */
    public BrokerFixture(final FlushMode flushMode, final Consumer<BrokerContext> settings, final long nowNs)
    {
        this.flushMode = flushMode;
        this.settings = settings;
        this.storage = null;
        this.nowNs = nowNs;
        launch();
    }

    void start()
    {
        launch();
        runUntilIdle();
    }

    /**
     * Start the broker and step nothing yet.
     */
    void launch()
    {
        network = new SimulatedNetwork(new Simulation(0), NetworkSettings.instant());
        transport = network.host("10.0.0.1", 0, () -> {}).serverTransport(1);
        clients = network.host("10.0.0.2", 0, () -> {});
        counters = new HeapCounters();
        final BrokerContext ctx = new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, Path.of("/data"))
                .set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
                .storageIo(storage)
                .epochClock(this::epochMs))
            .transport(transport)
            .counterFactory(counters)
            .nanoClock(() -> nowNs)
            .epochClock(new FineClock())
            .errorHandler(errors::add)
            .terminationHook(terminations::add)
            .set(THREADING, ThreadingMode.INVOKER)
            .set(FLUSH_MODE, flushMode)
            .initialTopic(TOPIC, 2)
            .set(RING_CAPACITY, 16)
            .set(SLAB_LENGTH, 16 * 1024)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, MAX_MESSAGE_LENGTH)
            .set(MAX_ATTRIBUTES_LENGTH, 1024)
            .set(LARGE_MESSAGES, 2)
            .set(MAX_GROUPS, 4)
            .set(MAX_TOPICS, 4);
        settings.accept(ctx);
        context = ctx;
        broker = Broker.launch(ctx);
    }

    /** Kill the broker and start another one. The page cache survives. */
    void killAndStart()
    {
        storage.kill();
        start();
    }

    /** Start again without data, so that the current settings create the log. */
    void startWithNewLog()
    {
        stop();
        new LogCopy(context.journal()).delete();
        start();
    }

    public void stop()
    {
        broker.close();
    }

    /** Step the broker until it is idle. */
    public void runUntilIdle()
    {
        int idleCycles = 0;
        for (int i = 0; i < 10_000 && idleCycles < 3; i++)
        {
            idleCycles = 0 == cycle(1_000) ? idleCycles + 1 : 0;
        }
    }

    public void step(final int agent)
    {
        broker.invoke(agent);
        nowNs += 1_000;
    }

    /**
     * Let time pass, then step every agent once.
     *
     * @return amount of work.
     */
    public int cycle(final long durationNs)
    {
        nowNs += durationNs;
        return broker.invoke();
    }

    /** Let time pass while only one agent runs. */
    void stepFor(final int agent, final long durationNs)
    {
        final long endNs = nowNs + durationNs;
        while (nowNs < endNs)
        {
            nowNs += 10_000_000L;
            step(agent);
        }
    }

    /** Let time pass, in steps that no timer can miss. */
    void pass(final long durationNs)
    {
        final long endNs = nowNs + durationNs;
        while (nowNs < endNs)
        {
            cycle(10_000_000L);
        }
        runUntilIdle();
    }

    /** Pause the whole process. */
    void pause(final long durationNs)
    {
        nowNs += durationNs;
        runUntilIdle();
    }

    public Broker broker()
    {
        return broker;
    }

    void requireSlaves(final int count)
    {
        context.replica().requiredSlaves = count;
        runUntilIdle();
    }

    BrokerPositions positions()
    {
        return context.positions();
    }

    /**
     * Open a link to the broker.
     *
     * @return the client's end.
     */
    SimulatedLink connect(final Lane lane)
    {
        return (SimulatedLink)clientTransport().connect(address(), lane);
    }

    ClientTransport clientTransport()
    {
        return clients.clientTransport();
    }

    /** Value of the only counter of a type. */
    public long counter(final int typeId)
    {
        final CountersReader reader = counters.reader();
        final int counterId = reader.findByTypeIdAndRegistrationId(typeId, 0);

        return reader.getCounterValue(counterId);
    }

    public SimulatedNetwork network()
    {
        return network;
    }

    public BrokerAddress address()
    {
        return transport.address();
    }

    public long nowNs()
    {
        return nowNs;
    }

    public long epochMs()
    {
        return epochBaseMs + nowNs / 1_000_000L;
    }

    /** Let time pass while no broker runs. */
    void passStopped(final long durationMs)
    {
        nowNs += durationMs * 1_000_000L;
    }

    void stepWallClock(final long stepMs)
    {
        epochBaseMs += stepMs;
    }

    @Override
    public void close()
    {
        stop();
    }

    private final class FineClock implements EpochClock, EpochMicroClock
    {
        @Override
        public long time()
        {
            return epochMs();
        }

        @Override
        public long microTime()
        {
            return epochBaseMs * 1_000 + nowNs / 1_000;
        }
    }
}
