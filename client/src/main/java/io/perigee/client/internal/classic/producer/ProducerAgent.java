package io.perigee.client.internal.classic.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.Publisher;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.session.NameServerQuery;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.CachedNanoClock;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The duty cycle that the producers of a client share. It never waits. A cycle belongs to one thread: the I/O thread,
 * or a sender, which runs only the parts of steps 1 and 3 that move messages.
 * <ol>
 * <li>Execute the submitted commands in their order. Sends go to {@link HeldSends}.</li>
 * <li>Apply the answers to route queries, and release the sends that were held for them.</li>
 * <li>Poll each {@link BrokerSends}, which reads answers and offers waiting sends.</li>
 * <li>End warm-ups, and at each tick the sends and attempts whose time is over.</li>
 * </ol>
 */
final class ProducerAgent implements Agent, TopicRoutes.Listener
{
    /** Higher than the number of sends offered in a cycle, so that sends wait where producers take turns. */
    private static final int COMMAND_LIMIT = 512;
    private static final long TICK_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(5);
    /** A sender polls the brokers if no thread has done so for this long. */
    private static final long SENDER_POLL_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** Times the length of a tick, which is long while many sends time out. */
    private static final int MIN_TICK_PAUSE = 10;
    /** A pause of the process makes a tick long too, and must not put off the timeouts that follow. */
    private static final long MAX_TICK_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    final SendRouter router;
    /** As long as the sends of all producers in flight, which each of them bounds. */
    private final ConcurrentLinkedQueue<ProducerCommand> commands = new ConcurrentLinkedQueue<>();
    private final TopicRoutes topicRoutes;
    private final NanoClock clock;
    /** The time of the current cycle, which all stages read. */
    private final CachedNanoClock cycle = new CachedNanoClock();
    private final HeldSends held;
    private final Map<String, ProducerRoute> routes = new HashMap<>();
    private final List<ConnectionWait> warmUps = new ArrayList<>();
    /** Topics whose first query is not answered yet. */
    private final Set<String> unanswered = new HashSet<>();
    private long nextTickNs;
    private long polledNs;
    private volatile boolean isExpecting;

    /**
     * @param publishers  opens a publisher to the broker of a name.
     * @param topicRoutes makes what follows the routes.
     * @param faults      decides how long slow brokers are avoided.
     */
    ProducerAgent(
        final Function<String, Publisher> publishers,
        final Function<TopicRoutes.Listener, TopicRoutes> topicRoutes,
        final LatencyFaults faults,
        final NanoClock clock)
    {
        this.topicRoutes = topicRoutes.apply(this);
        this.clock = clock;
        this.router = new SendRouter(publishers, this.topicRoutes, faults, cycle);
        this.held = new HeldSends(router, commands, cycle);
        cycle.update(clock.nanoTime());
        this.nextTickNs = cycle.nanoTime();
        this.polledNs = cycle.nanoTime();
    }

    @Override
    public int doWork()
    {
        final long nowNs = clock.nanoTime();
        cycle.update(nowNs);
        final int workCount = executeCommands(COMMAND_LIMIT) + topicRoutes.poll() + pollBrokers(false);
        if (!warmUps.isEmpty())
        {
            warmUps.removeIf((warmUp) -> warmUp.poll(nowNs));
        }
        if (nowNs - nextTickNs >= 0)
        {
            held.onTick();
            router.brokers.forEach(BrokerSends::onTick);
            final long endNs = clock.nanoTime();
            nextTickNs = Math.min(
                nowNs + Math.max(TICK_INTERVAL_NS, MIN_TICK_PAUSE * (endNs - nowNs)), endNs + MAX_TICK_PAUSE_NS);
        }
        return workCount;
    }

    /**
     * Exchange messages with the connected brokers in the thread of a sender, which is faster than to wait for the I/O
     * thread. All else is left to that thread: an interrupt of the sender would close a channel that it uses.
     */
    int exchange()
    {
        cycle.update(clock.nanoTime());
        return executeSends() + pollBrokers(true);
    }

    /**
     * Give a new send to the transport in the thread of its sender. Answers are read only from time to time, so that
     * many come at once.
     *
     * @return how much was done.
     */
    int offer(final SendOperation send)
    {
        cycle.advance(Math.max(0, send.startNs() - cycle.nanoTime()));
        if (commands.isEmpty())
        {
            held.passOrHold(send);
        }
        else
        {
            submit(send);
            executeSends();
        }
        if (cycle.nanoTime() - polledNs >= SENDER_POLL_INTERVAL_NS)
        {
            return pollBrokers(true);
        }
        if (!isExpecting)
        {
            isExpecting = true;
        }
        return null == send.target() ? 0 : router.brokerOf(send).offerWaiting();
    }

    private int executeSends()
    {
        int count = 0;
        for (; count < COMMAND_LIMIT && commands.peek() instanceof SendOperation; count++)
        {
            execute(commands.remove());
        }
        return count;
    }

    private int pollBrokers(final boolean areConnectedOnly)
    {
        int workCount = 0;
        boolean isAnyExpecting = !held.isEmpty() || !unanswered.isEmpty() || !warmUps.isEmpty();
        for (int i = 0; i < router.brokers.size(); i++)
        {
            final BrokerSends sends = router.brokers.get(i);
            workCount += areConnectedOnly && !sends.broker.isConnected() ? 0 : sends.poll();
            isAnyExpecting |= sends.isExpecting();
        }
        polledNs = cycle.nanoTime();
        if (isExpecting != isAnyExpecting)
        {
            isExpecting = isAnyExpecting;
        }
        return workCount;
    }

    @Override
    public void onClose()
    {
        executeCommands(Integer.MAX_VALUE);
        warmUps.forEach(ConnectionWait::abandon);
        held.close();
        routes.values().forEach(ProducerRoute::abandon);
        router.brokers.forEach((sends) -> sends.close(cycle.nanoTime()));
        topicRoutes.close();
    }

    @Override
    public String roleName()
    {
        return "perigee-producer";
    }

    @Override
    public void onRoute(final String topic, final List<BrokerInfo> found, final ErrorCode code)
    {
        final ProducerRoute route = routes.get(topic);
        if (ErrorCode.OK == code)
        {
            route.onRoute(found, true, router::broker);
        }
        else
        {
            route.refusal(topicRoutes.refusal(topic));
            route.onNoRoute(code, NameServerQuery.isUnanswered(code) ?
                "Asked " + topicRoutes.nameServers() : topicRoutes.explanation(topic));
        }
        onAnswered(route);
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> found)
    {
        final ProducerRoute route = routes.get(topic);
        route.onRoute(found, false, router::broker);
        onAnswered(route);
    }

    /** Hand over a command. Called by any thread. */
    void submit(final ProducerCommand command)
    {
        commands.add(command);
    }

    /** Abandon the commands that come after the end, at which held sends have failed. Called by any thread. */
    void abandonCommands()
    {
        ProducerCommand command;
        while (null != (command = commands.poll()))
        {
            if (command instanceof final SendOperation send)
            {
                send.completeExceptionally(SendFailure.abandoned(send, clock.nanoTime()));
            }
            else if (command instanceof final ProducerRoute route)
            {
                route.abandon();
            }
            else if (command instanceof final ConnectionWait warmUp)
            {
                warmUp.abandon();
            }
        }
    }

    /**
     * Whether answers are expected soon, so that the thread should poll often. A command may wait because a sender had
     * the cycle when the I/O thread was woken for it.
     */
    boolean isExpecting()
    {
        return isExpecting || !commands.isEmpty();
    }

    /** Follow a route, or ask for it again. */
    void follow(final ProducerRoute route)
    {
        routes.put(route.topic(), route);
        unanswered.add(route.topic());
        topicRoutes.add(route.topic());
    }

    private void onAnswered(final ProducerRoute route)
    {
        unanswered.remove(route.topic());
        held.onRoute(route);
    }

    private int executeCommands(final int limit)
    {
        int count = 0;
        ProducerCommand command;
        while (count < limit && null != (command = commands.poll()))
        {
            execute(command);
            count++;
        }
        return count;
    }

    private void execute(final ProducerCommand command)
    {
        if (command instanceof final SendOperation send)
        {
            held.passOrHold(send);
        }
        else if (command instanceof final ProducerRoute route)
        {
            follow(route);
        }
        else if (command instanceof final ConnectionWait warmUp)
        {
            warmUp.start(cycle.nanoTime());
            warmUps.add(warmUp);
        }
        else
        {
            held.onSelected((HeldSends.Line)command);
        }
    }
}
