package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.SharedTable;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.PollingTurn;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.client.producer.DefaultMQProducer;

import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;

/**
 * What the producers of a process share if they have equal settings for connections: an agent, and a low-latency client
 * with one publisher for each broker. The first producer opens it, and the last one closes it. A send takes two steps:
 * <ol>
 * <li>The sender offers it to the {@link ProducerAgent} in its own thread, if it can take the agent's cycle. Otherwise
 * the send is submitted as a command for the next cycle.</li>
 * <li>A synchronous sender polls briefly for its answer. The I/O thread reads all other answers.</li>
 * </ol>
 */
public final class ClientInstance
{
    private final ClientRuntime runtime = ClientRuntime.current();
    private final ConcurrentHashMap<String, ProducerRoute> routes = new ConcurrentHashMap<>();
    private final PerigeeClient client;
    private final ProducerAgent agent;
    private final SharedRunner runner;
    private final ToIntFunction<SendOperation> offer;
    /** Null before the first request. Written under the lock of this. */
    private volatile ReplyAgent replies;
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
        this.runner = new SharedRunner(agent, client.context(), agent::isExpecting);
        runner.start();
    }

    /**
     * The instance for a further producer.
     *
     * @param shared settings; producers for which they are equal share an instance.
     */
    public static ClientInstance join(
        final DefaultMQProducer settings,
        final Supplier<Object> shared,
        final SharedTable.Opener<PerigeeClient, MQClientException> connector) throws MQClientException
    {
        return ClientRuntime.current().share(shared, () ->
        {
            final PerigeeClient client = connector.open();
            return new ClientInstance(client, new ProducerAgent(
                (brokerName) -> client.addAgentPublisher("", brokerName), client::followOrCreateRoutes,
                new LatencyFaults(settings), client.context().nanoClock()));
        });
    }

    /** A producer has ended. */
    void leave()
    {
        if (runtime.unshare(this))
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

    /** Fail the requests of a producer that have no outcome yet. */
    void abandonRequests(final SendOrigin producer)
    {
        if (null != replies)
        {
            replies.abandon(producer);
        }
    }

    /**
     * Start a send, and wait briefly for its answer in this thread: to be woken would take longer, and so would waking
     * the I/O thread, which is needed only if the answer is late.
     */
    void sendAndPoll(final SendOperation send)
    {
        offer(send);
        if (!send.isDone())
        {
            runner.pollBriefly(ProducerAgent::exchange, agent, send::isDone);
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
        if (SharedRunner.NOT_STEPPED == runner.tryStep(offer, send))
        {
            agent.submit(send);
        }
        if (isClosed)
        {
            agent.abandonCommands();
        }
    }

    public PerigeeClient client()
    {
        return client;
    }

    /** The route of a topic, which is followed from now on. */
    ProducerRoute route(final String topic)
    {
        final ProducerRoute known = routes.get(topic);
        if (null != known)
        {
            if (known.forgetAbsence())
            {
                submit(known);
            }
            return known;
        }
        final ProducerRoute route = new ProducerRoute(topic, Namespace.of(client.context()));
        final ProducerRoute other = routes.putIfAbsent(topic, route);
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
