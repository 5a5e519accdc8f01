package io.perigee.testkit;

import io.perigee.client.MQAdmin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.protocol.access.Policy;
import org.junit.jupiter.api.function.ThrowingConsumer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.random.RandomGenerator;

/**
 * Brokers, by default one Raft group of three, and a NameServer, with simulated disks, network and time. They share one
 * thread with the test, and with every producer, consumer and {@link PerigeeClient} that is started in that thread. The
 * seed decides all delays and the order of all events, so a test without a clock or randomness of its own repeats
 * exactly.
 * <p>
 * Time passes only while the test waits: in {@link #advance}, in {@link #await}, and in blocking calls of clients.
 * Listeners and callbacks run during these waits, and may use all methods here. If they wait themselves, the earlier
 * wait does not end before theirs. Faults take effect at once, and last until they are undone. No other thread may use
 * the cluster or its clients.
 */
public final class SimulatedCluster
{
    private final VirtualTime time;
    private final Topology topology;
    private final RandomGenerator random;

    SimulatedCluster(final VirtualTime time, final Topology topology)
    {
        this.time = time;
        this.topology = topology;
        random = time.simulation.random("test");
    }

    /**
     * Run a simulation without {@link PerigeeSimulation}, in a thread of its own, and wait for its end.
     *
     * @param seed   any number.
     * @param topics as in {@link PerigeeSimulation#topics()}.
     * @param test   to run.
     * @throws AssertionError with the seed, and with the failure as its cause.
     */
    public static void run(final long seed, final List<String> topics, final ThrowingConsumer<SimulatedCluster> test)
    {
        try (SimulationRun run = new SimulationRun(seed, new Setup(topics, List.of())))
        {
            run.call(() -> test.accept(run.cluster()));
        }
    }

    /** The address to give to clients. It exists only in the thread of the simulation. */
    public String nameServer()
    {
        return ClientRuntime.SIMULATED_NAME_SERVER;
    }

    /** The processes of all brokers, those of b0 first. */
    public List<Node> members()
    {
        time.checkThread();
        return topology.members.stream().map((member) -> member.node).toList();
    }

    /** The leader of b0. */
    public Node leader()
    {
        return leader("b0");
    }

    /**
     * The member that leads a majority of a broker's group, or its only process. Waits until there is one.
     *
     * @throws TestkitError if none is elected.
     */
    public Node leader(final String brokerName)
    {
        time.checkThread();
        if (topology.members.stream().noneMatch((member) -> member.brokerName.equals(brokerName)))
        {
            throw new IllegalArgumentException("there is no broker '" + brokerName + "': the names start at b0");
        }

        time.await(() -> null != topology.leader(brokerName), VirtualTime.DEFAULT_LIMIT, "No leader was elected",
            "most members of " + brokerName + " must run and reach each other");
        return topology.leader(brokerName);
    }

    /** The process of the NameServer. */
    public Node nameServerNode()
    {
        return topology.nameServerNode;
    }

    /** The process of a producer or consumer that has been started. */
    public Node node(final MQAdmin client)
    {
        time.checkThread();
        return topology.processOf(client).node;
    }

    /** The process of a client, with its publishers and subscribers. */
    public Node node(final PerigeeClient client)
    {
        time.checkThread();
        return topology.processOf(client).node;
    }

    /**
     * End a process as {@code kill -9} does. A broker keeps its disk. A client commits nothing more, its listeners are
     * not called again, and it need not be shut down. A listener that is waiting ends with an {@link Error}.
     */
    public void kill(final Node node)
    {
        apply("kill", node).kill();
        time.holdCaller();
    }

    /** Start a broker or the NameServer again, after a kill if it still runs. Does not wait until it is ready. */
    public void restart(final Node node)
    {
        apply("restart", node).restart();
    }

    /** Stop a process without ending its connections, as a long garbage collection does. */
    public void pause(final Node node)
    {
        apply("pause", node).actor.pause(VirtualTime.FOREVER_NS);
        time.holdCaller();
    }

    /** Let a paused process continue. */
    public void resume(final Node node)
    {
        apply("resume", node).actor.pause(0);
    }

    /** Cut the network between two processes, in both directions. */
    public void partition(final Node one, final Node other)
    {
        topology.partition(apply("partition " + one + " from", other), topology.checked(one));
    }

    /** Cut the network between a process and all others, also clients that start later. */
    public void isolate(final Node node)
    {
        topology.isolate(apply("isolate", node));
    }

    /** Limit the network of a process, in each direction; 0 ends the limit. Frames wait, and none is lost. */
    public void limitRate(final Node node, final long bytesPerSecond)
    {
        topology.limitRate(apply("limit the rate of", node), bytesPerSecond);
    }

    /** Undo all partitions. Connections that crossed one are lost, and opened again. */
    public void heal()
    {
        time.checkThread();
        time.onChange("heal");
        topology.heal();
    }

    /**
     * Give all brokers a policy, and wait until they have stored it. From the first call on, a client that starts with
     * the credentials {@code NAME.pem} is the user NAME, or with {@code admin.pem} an admin; the file is not read.
     * Other clients keep their rights.
     */
    public void applyPolicy(final Policy policy)
    {
        time.checkThread();
        topology.applyPolicy(policy);
    }

    /** Let virtual time pass. Idle periods take almost no real time. */
    public void advance(final Duration duration)
    {
        time.checkThread();
        time.advance(VirtualTime.nanos(duration), true);
    }

    /**
     * Let virtual time pass until a condition holds, for at most ten minutes.
     *
     * @param condition is evaluated after each event.
     * @throws TestkitError if it does not hold in time.
     */
    public void await(final BooleanSupplier condition)
    {
        await(VirtualTime.DEFAULT_LIMIT, condition);
    }

    /** The same with another limit. */
    public void await(final Duration limit, final BooleanSupplier condition)
    {
        time.checkThread();
        time.await(condition, limit, "The condition did not hold", "check it, or pass a longer limit to await");
    }

    /** Run a task after some virtual time, during a later wait: a fault in the middle of a send, or a periodic job. */
    public void schedule(final Duration delay, final Runnable task)
    {
        time.checkThread();
        time.schedule(VirtualTime.nanos(delay), task);
    }

    /**
     * Take the place of the thread that polls the publishers and subscribers of a client, until that is closed.
     *
     * @param duty one cycle, such as {@code () -> subscriber.poll(handler, 10)}; it returns 0 if it had no work.
     */
    public void poll(final PerigeeClient client, final IntSupplier duty)
    {
        time.checkThread();
        topology.processOf(client).poll(duty);
    }

    /** The virtual time of day, which the timestamps of messages have. It starts at the same instant in every run. */
    public Instant now()
    {
        time.checkThread();
        return Instant.ofEpochMilli(time.epochMs());
    }

    /** Random numbers for the test, from the seed. */
    public RandomGenerator random()
    {
        time.checkThread();
        return random;
    }

    /** A checksum of all events so far, with their times and bytes. A replay that differs in it has another input. */
    public int traceHash()
    {
        time.checkThread();
        return time.simulation.trace().hash();
    }

    private Node apply(final String verb, final Node node)
    {
        time.checkThread();
        time.onChange(verb + " " + topology.checked(node));
        return node;
    }
}
