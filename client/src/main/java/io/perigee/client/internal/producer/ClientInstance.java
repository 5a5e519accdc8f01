package io.perigee.client.internal.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.Namespace;
import io.perigee.client.internal.testing.SimulatorThread;
import io.perigee.client.internal.thread.CompileBoundary;
import io.perigee.client.internal.thread.PollingTurn;
import io.perigee.client.internal.thread.SharedAgent;
import io.perigee.client.producer.DefaultMQProducer;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.ToIntFunction;

/**
 * What the producers of a process share if they have equal settings for connections: an agent, and a low-latency client
 * with one publisher for each broker. The first producer opens it, and the last one closes it.
 */
public final class ClientInstance
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    /** The open instances by their settings; guarded by the class. */
    private static final Map<List<Object>, ClientInstance> INSTANCES = new HashMap<>();

    private final ConcurrentHashMap<String, TopicRoute> routes = new ConcurrentHashMap<>();
    private final PerigeeClient client;
    private final ProducerAgent agent;
    private final SharedAgent runner;
    private final ToIntFunction<SendOperation> offer;
    /** Whether a thread polls for the answer to its send; one at a time, so that many do not take all cores. */
    private final AtomicBoolean isPolled = new AtomicBoolean();
    /** Null before the first request. Guarded by this. */
    private ReplyAgent replies;
    private int producerCount = 1;
    private volatile boolean isClosed;

    /**
     * An instance with its first producer.
     *
     * @param client that the agent uses, to be closed after it.
     */
    ClientInstance(final PerigeeClient client, final ProducerAgent agent)
    {
        this.client = client;
        this.agent = agent;
        this.offer = agent::offer;
        this.runner = new SharedAgent(agent, client, agent::isExpecting);
        // A simulation stands still while its thread polls.
        isPolled.set(null != SimulatorThread.current());
        runner.start();
    }

    /** Makes the client of a new instance. */
    public interface Connector
    {
        PerigeeClient connect() throws MQClientException;
    }

    /**
     * The instance for a further producer.
     *
     * @param shared settings; producers for which they are equal share an instance.
     */
    public static synchronized ClientInstance join(
        final DefaultMQProducer settings, final List<Object> shared, final Connector connector) throws MQClientException
    {
        final ClientInstance open = INSTANCES.get(shared);
        if (null != open)
        {
            open.producerCount++;
            return open;
        }

        final PerigeeClient client = connector.connect();
        final ProducerAgent agent = new ProducerAgent(
            (brokerName) -> client.addIdempotentPublisher("", brokerName, 0), client::followOrCreateRoutes,
            new LatencyFaults(settings), client.context().nanoClock());
        final ClientInstance instance = new ClientInstance(client, agent);
        INSTANCES.put(shared, instance);
        return instance;
    }

    /** A producer has ended. */
    void leave()
    {
        final boolean isLast;
        synchronized (ClientInstance.class)
        {
            producerCount--;
            isLast = 0 == producerCount;
            if (isLast)
            {
                INSTANCES.values().remove(this);
            }
        }
        if (isLast)
        {
            runner.close(this::release);
        }
    }

    private void release()
    {
        final ReplyAgent open;
        synchronized (this)
        {
            isClosed = true;
            open = replies;
        }
        agent.abandonCommands();
        if (null != open)
        {
            open.close();
        }
        client.close();
    }

    /** The receiver of replies, which starts with the first call. */
    synchronized ReplyAgent replies() throws MQClientException
    {
        if (isClosed)
        {
            throw new MQClientException("the producer is shut down", null);
        }
        replies = null == replies ? new ReplyAgent(client) : replies;
        return replies;
    }

    /**
     * Start a send, and wait briefly for its answer in this thread: to be woken would take longer, and so would waking
     * the I/O thread, which is needed only if the answer is late.
     */
    void sendAndPoll(final SendOperation send)
    {
        offer(send);
        if (!send.isDone() && isPolled.compareAndSet(false, true))
        {
            final long startNs = System.nanoTime();
            do
            {
                Thread.yield();
                exchange();
            }
            while (!send.isDone() && System.nanoTime() - startNs < POLL_NS);
            isPolled.set(false);
        }
        if (!send.isDone())
        {
            runner.pollingTurn().leave();
            runner.wake();
        }
    }

    /** Start a send whose answer the I/O thread reads. */
    void send(final SendOperation send)
    {
        offer(send);
        runner.wake();
    }

    PollingTurn pollingTurn()
    {
        return runner.pollingTurn();
    }

    private void offer(final SendOperation send)
    {
        try
        {
            CompileBoundary.call(offer, send);
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
        }
        if (isClosed)
        {
            agent.abandonCommands();
        }
    }

    private void exchange()
    {
        try
        {
            agent.exchange();
        }
        catch (final RuntimeException ex)
        {
            onFailure(ex);
        }
    }

    private static void onFailure(final Throwable failure)
    {
        LOGGER.log(System.Logger.Level.WARNING, "I/O of producers", failure);
    }

    public PerigeeClient client()
    {
        return client;
    }

    /** The route of a topic, which is followed from now on. */
    TopicRoute route(final String topic)
    {
        final TopicRoute known = routes.get(topic);
        if (null != known)
        {
            return known;
        }
        final TopicRoute route = new TopicRoute(topic, Namespace.of(client.context()));
        final TopicRoute other = routes.putIfAbsent(topic, route);
        if (null != other)
        {
            return other;
        }
        submit(route);
        return route;
    }

    void submit(final ProducerCommand command)
    {
        agent.submit(command);
        runner.wake();
        if (isClosed)
        {
            agent.abandonCommands();
        }
    }
}
