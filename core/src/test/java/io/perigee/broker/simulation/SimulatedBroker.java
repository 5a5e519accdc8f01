package io.perigee.broker.simulation;

import io.perigee.broker.Broker;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.history.History;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.sim.SimulatedActor;
import io.perigee.sim.SimulatedClock;
import io.perigee.sim.SimulatedHost;
import io.perigee.sim.SimulatedNetwork;
import io.perigee.sim.Simulation;
import io.perigee.sim.TraceKind;
import io.perigee.sim.server.SimulatedCounters;
import io.perigee.sim.server.SimulatedNameServer;
import io.perigee.transport.ServerTransport;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.broker.config.BrokerContext.INCARNATION;
import static io.perigee.broker.config.BrokerContext.THREADING;
import static io.perigee.journal.JournalContext.NEW_LOG_ID;
import static io.perigee.journal.JournalContext.SEGMENT_LENGTH;
import static io.perigee.nameserver.RegistrationContext.BEAT_INTERVAL;
import static io.perigee.nameserver.RegistrationContext.RESEND_INTERVAL;
import static org.junit.jupiter.api.Assertions.assertEquals;

/**
 * The broker's process and its restarts. The agents are stepped one by one in any order, as threads would run them, and
 * each of them may pause.
 */
final class SimulatedBroker
{
    private static final int PORT = 9000;
    private static final Path DIRECTORY = Path.of("/sim/data");
    private static final Path LOG_DIRECTORY = DIRECTORY.resolve("commitlog");
    private static final int AGENT_COUNT = 10;
    private static final int FLUSHER = 5;
    private static final int HOUSEKEEPING = BrokerObservations.HOUSEKEEPING;
    private static final long IDLE_MAX_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long RESTART_MAX_NS = TimeUnit.MILLISECONDS.toNanos(300);
    private static final long DISK_HICCUP_MAX_NS = TimeUnit.MILLISECONDS.toNanos(20);

    private final Simulation simulation;
    private final SimulatedNetwork network;
    private final BrokerSwarm swarm;
    private final History history;
    private final String name;
    private final String address;
    private final RandomGenerator random;
    private final SimulatedClock clock;
    private final SimulatedStorageIo storage = new SimulatedStorageIo();
    private final FaultyStorageIo faultyStorage = new FaultyStorageIo(storage);
    private final SimulatedActor[] agents = new SimulatedActor[AGENT_COUNT];
    private SimulatedHost host;
    private SimulatedCounters counters = new SimulatedCounters();
    private BrokerObservations observations;
    private Broker broker;
    private RegistrationAgent registration;
    private Throwable failure;
    private boolean isLaunching;
    private boolean areStallsOff;
    private long lives;
    private final SnapshotDamage snapshotDamage;
    private final QueueDamage queueDamage;
    private DurableLog durableLog;
    private long answersUntilDeath;
    private boolean isAckAwaited;
    private boolean isDeathPowerLoss;
    private boolean isCheckpointAwaited;

    SimulatedBroker(
        final Simulation simulation,
        final SimulatedNetwork network,
        final BrokerSwarm swarm,
        final History history,
        final String name,
        final String address)
    {
        this.simulation = simulation;
        this.network = network;
        this.swarm = swarm;
        this.history = history;
        this.name = name;
        this.address = address;
        random = simulation.random(name);
        clock = simulation.clock(name);
        snapshotDamage = new SnapshotDamage(simulation.trace(), random, storage, DIRECTORY);
        queueDamage = new QueueDamage(simulation.trace(), random, storage, DIRECTORY);
        for (int i = 0; i < AGENT_COUNT; i++)
        {
            final int agent = i;
            agents[i] = simulation.actor(name + '-' + i, () -> step(agent)).idleMaxNs(IDLE_MAX_NS);
        }

        simulation.queue().schedule(0, this::start);
    }

    int actorId()
    {
        return agents[0].id();
    }

    String address()
    {
        return address;
    }

    SimulatedClock clock()
    {
        return clock;
    }

    FaultyStorageIo storage()
    {
        return faultyStorage;
    }

    boolean isUp()
    {
        return null != broker;
    }

    boolean isDispatched()
    {
        return null != broker && broker.dispatchPosition() == broker.commitPosition();
    }

    long appendPosition()
    {
        return counters.get(BrokerCounters.TYPE_APPEND);
    }

    long commitPosition()
    {
        return counters.get(BrokerCounters.TYPE_COMMIT);
    }

    long durablePosition()
    {
        return counters.get(BrokerCounters.TYPE_DURABLE);
    }

    /** Where the log begins: what lies before may have been removed. */
    long minPosition()
    {
        final TwoSlotFile file = TwoSlotFile.open(
            storage, DIRECTORY.resolve(DirectoryLayout.CHECKPOINT_FILE), Checkpoint.MAGIC, Checkpoint.VERSION);
        final long minPosition = Checkpoint.decode(file.payload(), 0).minPosition();
        file.close();
        return minPosition;
    }

    DurableLog durableLog()
    {
        return durableLog;
    }

    /** From now on no agent stands still longer than its work takes. */
    void stopStalls()
    {
        areStallsOff = true;
        answersUntilDeath = 0;
        isCheckpointAwaited = false;
        faultyStorage.forgetDeath();
        storage.failForce(0);
    }

    void die(final boolean isPowerLoss)
    {
        if (null != host)
        {
            simulation.trace().record(
                isPowerLoss ? TraceKind.BROKER_POWER_LOST : TraceKind.BROKER_KILLED, actorId(), durablePosition());
            leave(isPowerLoss);
        }
    }

    void close()
    {
        if (null != broker)
        {
            simulation.trace().record(TraceKind.BROKER_CLOSED, actorId(), durablePosition());
            registration.onClose();
            broker.close();
            checkFailure();
            if (null != host)
            {
                leave(false);
            }
        }
    }

    /** The whole process pauses. */
    void hang(final long durationNs)
    {
        simulation.trace().record(TraceKind.BROKER_HUNG, actorId(), durationNs);
        for (final SimulatedActor agent : agents)
        {
            agent.pause(durationNs);
        }
    }

    /** What is not committed is cut off the log, as after an election. */
    void endTerm()
    {
        if (null != broker)
        {
            simulation.trace().record(TraceKind.TERM_ENDED, actorId(), broker.term());
            broker.endTerm();
            wakeAll();
        }
    }

    /** Die in the middle of one of the next accesses to the storage; this may also be one of a recovery. */
    void dieInStorage(final boolean isPowerLoss)
    {
        faultyStorage.dieAfter(random.nextLong(1, 12), () ->
        {
            simulation.trace().record(
                isLaunching ? TraceKind.BROKER_DIED_IN_RECOVERY : TraceKind.BROKER_DIED_IN_STORAGE, actorId(), 0);
            die(isPowerLoss);
        });
    }

    /** Die just after one of the next answers, whose promise must hold. */
    void dieAnswering(final boolean isPowerLoss)
    {
        isAckAwaited = random.nextBoolean();
        answersUntilDeath = random.nextLong(1, 12);
        isDeathPowerLoss = isPowerLoss;
    }

    /** Die in the middle of the next checkpoint. */
    void dieInCheckpoint(final boolean isPowerLoss)
    {
        isCheckpointAwaited = true;
        isDeathPowerLoss = isPowerLoss;
    }

    /** Something was promised: that a message is stored, or something else. */
    void onAnswer(final boolean isAck)
    {
        if (isAck == isAckAwaited && answersUntilDeath > 0 && 0 == --answersUntilDeath)
        {
            // The frame is still being written.
            simulation.queue().schedule(0, () ->
            {
                simulation.trace().record(TraceKind.BROKER_DIED_ANSWERING, actorId(), isAck ? 1 : 0);
                die(isDeathPowerLoss);
            });
        }
    }

    void damageSnapshot()
    {
        snapshotDamage.flipBit(actorId());
    }

    void damageQueue()
    {
        queueDamage.want();
    }

    void failForce()
    {
        storage.failForce(random.nextLong(1, 4));
    }

    private void leave(final boolean isPowerLoss)
    {
        history.onBrokerDied(isPowerLoss, durablePosition());
        if (counters.get(BrokerCounters.TYPE_CHECKPOINT_RUNNING) > 0)
        {
            simulation.trace().record(TraceKind.BROKER_DIED_IN_CHECKPOINT, actorId(), durablePosition());
        }

        host.crash();
        host = null;
        broker = null;
        registration = null;
        answersUntilDeath = 0;
        faultyStorage.forgetDeath();
        storage.failForce(0);
        if (isPowerLoss)
        {
            storage.crash(random);
        }
        else
        {
            storage.kill();
        }
        queueDamage.apply(actorId());

        simulation.queue().schedule(random.nextLong(1, RESTART_MAX_NS), this::start);
    }

    private void start()
    {
        lives++;
        host = network.host(address, actorId(), this::wakeAll);
        counters = new SimulatedCounters();
        observations = new BrokerObservations(simulation.trace(), actorId(), counters, swarm.segmentLength());
        if (null == durableLog || !swarm.hasRetention())
        {
            durableLog = new DurableLog(storage, LOG_DIRECTORY, swarm.segmentLength(), this::durablePosition);
        }
        final ServerTransport transport = host.serverTransport(PORT);
        isLaunching = true;
        try
        {
            final Broker launched = Broker.launch(newContext(transport));
            assertEquals(AGENT_COUNT, launched.agentCount(), "each agent of the broker needs an actor");
            // The process may have died during the step.
            if (null != host)
            {
                broker = launched;
                registration = new RegistrationAgent(newRegistrationContext(transport));
                if (!areStallsOff && 0 == random.nextInt(4))
                {
                    // Clients reconnect before the first force is done.
                    agents[FLUSHER].pause(random.nextLong(1, DISK_HICCUP_MAX_NS));
                }

                simulation.trace().record(TraceKind.BROKER_STARTED, actorId(), broker.term());
                observations.begin();
            }
        }
        catch (final RuntimeException ex)
        {
            onStartFailed(ex);
        }

        isLaunching = false;
        wakeAll();
    }

    private void onStartFailed(final RuntimeException ex)
    {
        // Without a host the process has died, and its exceptions do not count.
        if (null != host)
        {
            if (!isExpected(ex))
            {
                throw ex;
            }

            simulation.trace().record(TraceKind.FORCE_FAILED, actorId(), lives);
            die(false);
        }
    }

    private int step(final int agent)
    {
        if (null == broker)
        {
            return 0;
        }

        final boolean isIdleFromStart = !broker.isReady() && agent == HOUSEKEEPING;
        if (BrokerObservations.HOUSEKEEPING == agent && swarm.hasRetention())
        {
            // Read the records before retention removes them.
            durableLog.end(Long.MAX_VALUE);
        }

        int workCount = broker.invoke(agent);
        if (HOUSEKEEPING == agent && null != broker)
        {
            workCount += registration.doWork();
        }

        checkFailure();
        if (null != broker)
        {
            observations.onStep(agent);
            if (isCheckpointAwaited && counters.get(BrokerCounters.TYPE_CHECKPOINT_RUNNING) > 0)
            {
                isCheckpointAwaited = false;
                dieInStorage(isDeathPowerLoss);
            }
        }

        if (workCount > 0 || isIdleFromStart)
        {
            wakeAll();
        }

        if (!areStallsOff)
        {
            stall(agent, workCount);
        }

        return workCount;
    }

    private void stall(final int agent, final int workCount)
    {
        // Each force takes time, sometimes much. The other agents pause rarely.
        if (FLUSHER == agent && workCount > 0)
        {
            final boolean isHiccup = 0 == random.nextInt(50);
            agents[agent].pause(random.nextLong(20_000, isHiccup ? DISK_HICCUP_MAX_NS : 500_000));
        }
        else if (0 == random.nextInt(500))
        {
            agents[agent].pause(random.nextLong(100_000, 5_000_000));
        }
    }

    private void wakeAll()
    {
        for (final SimulatedActor agent : agents)
        {
            agent.wake();
        }
    }

    private void checkFailure()
    {
        if (null != failure)
        {
            throw new AssertionError("the broker reported an error", failure);
        }
    }

    private void onError(final Throwable error)
    {
        // Exceptions after the death of the process do not count.
        if (null != host && snapshotDamage.isReported(error))
        {
            simulation.trace().record(TraceKind.SNAPSHOT_REFUSED, actorId(), lives);
        }
        else if (null != host && !queueDamage.isReported(error, actorId()) && !isExpected(error))
        {
            failure = error;
        }
    }

    private void onTermination(final ErrorCode code)
    {
        if (null != host && ErrorCode.STORAGE_FAILED == code)
        {
            simulation.trace().record(TraceKind.FORCE_FAILED, actorId(), lives);
            die(false);
        }
    }

    private static boolean isExpected(final Throwable error)
    {
        return error instanceof JournalException && error.getMessage().contains("simulated");
    }

    private BrokerContext newContext(final ServerTransport transport)
    {
        final BrokerContext context = new BrokerContext()
            .journal(new JournalContext()
                .set(JournalContext.DIRECTORY, DIRECTORY)
                .set(SEGMENT_LENGTH, swarm.segmentLength())
                .storageIo(faultyStorage)
                .set(NEW_LOG_ID, 1_000L * actorId() + lives)
                .epochClock(clock))
            .transport(transport)
            .counterFactory(counters)
            .nanoClock(clock)
            .epochClock(clock)
            .errorHandler(this::onError)
            .terminationHook(this::onTermination)
            .set(THREADING, ThreadingMode.INVOKER)
            .set(FLUSH_MODE, swarm.flushMode())
            .set(BrokerContext.NAME, name)
            .set(INCARNATION, lives);
        swarm.apply(context);
        return context;
    }

    private RegistrationContext newRegistrationContext(final ServerTransport transport)
    {
        return new RegistrationContext()
            .nanoClock(clock)
            .transport(host.datagramTransport())
            .nameServers(SimulatedNameServer.addresses())
            .topics(broker.topics())
            .address(transport.address())
            .term(() -> broker.isReady() ? broker.term() : 0)
            .brokerName(name)
            .incarnation(lives)
            .set(BEAT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(300))
            .set(RESEND_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20))
            .errorHandler(this::onError);
    }
}
