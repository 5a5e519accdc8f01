package io.perigee.client.internal.producer;

import io.perigee.client.BrokerInfo;
import io.perigee.client.Publisher;
import io.perigee.client.internal.AccessRefusals;
import io.perigee.client.internal.TopicRoutes;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.thread.CompileBoundary;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The I/O of producers: follows the routes of their topics, connects to the brokers, and gives each send to one of
 * them. It never waits. A cycle belongs to one thread: the I/O thread, or one that sends.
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

    /** As long as the sends of all producers in flight, which each of them bounds. */
    private final ConcurrentLinkedQueue<ProducerCommand> commands = new ConcurrentLinkedQueue<>();
    private final Function<String, Publisher> publishers;
    private final TopicRoutes topicRoutes;
    private final LatencyFaults faults;
    private final NanoClock clock;
    private final Map<String, TopicRoute> routes = new HashMap<>();
    private final Map<String, BrokerSends> brokersByName = new HashMap<>();
    private final List<BrokerSends> brokers = new ArrayList<>();
    private final Set<HeldSends> held = new LinkedHashSet<>();
    private final List<WarmUp> warmUps = new ArrayList<>();
    /** Topics whose first query is not answered yet. */
    private final Set<String> unanswered = new HashSet<>();
    private long nowNs;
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
        this.publishers = publishers;
        this.topicRoutes = topicRoutes.apply(this);
        this.faults = faults;
        this.clock = clock;
        this.nowNs = clock.nanoTime();
        this.nextTickNs = nowNs;
        this.polledNs = nowNs;
    }

    @Override
    public int doWork()
    {
        nowNs = clock.nanoTime();
        final int workCount = executeCommands(COMMAND_LIMIT) + topicRoutes.poll() + pollBrokers(false);
        if (!warmUps.isEmpty())
        {
            warmUps.removeIf((warmUp) -> warmUp.poll(nowNs));
        }
        if (nowNs - nextTickNs >= 0)
        {
            onTick();
            nextTickNs = nowNs + Math.max(TICK_INTERVAL_NS, MIN_TICK_PAUSE * (clock.nanoTime() - nowNs));
        }
        return workCount;
    }

    /**
     * Exchange messages with the connected brokers in the thread of a sender, which is faster than to wait for the I/O
     * thread. All else is left to that thread: an interrupt of the sender would close a channel that it uses.
     */
    int exchange()
    {
        nowNs = clock.nanoTime();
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
        nowNs = send.startNs() - nowNs > 0 ? send.startNs() : nowNs;
        if (commands.isEmpty())
        {
            onSend(send);
        }
        else
        {
            submit(send);
            CompileBoundary.call(ProducerAgent::executeSends, this);
        }
        if (nowNs - polledNs >= SENDER_POLL_INTERVAL_NS)
        {
            return pollBrokers(true);
        }
        if (!isExpecting)
        {
            isExpecting = true;
        }
        return null == send.target() ? 0 : send.target().broker().offerWaiting();
    }

    private int executeSends()
    {
        int count = 0;
        for (; count < COMMAND_LIMIT && commands.peek() instanceof SendOperation; count++)
        {
            commands.remove().execute(this);
        }
        return count;
    }

    private int pollBrokers(final boolean areConnectedOnly)
    {
        int workCount = 0;
        boolean isAnyExpecting = !held.isEmpty() || !unanswered.isEmpty() || !warmUps.isEmpty();
        for (int i = 0; i < brokers.size(); i++)
        {
            final BrokerSends broker = brokers.get(i);
            workCount += areConnectedOnly && !broker.isConnected() ? 0 : broker.poll();
            isAnyExpecting |= broker.isExpecting();
        }
        polledNs = nowNs;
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
        warmUps.forEach((warmUp) -> warmUp.abandon(nowNs));
        held.forEach((sends) -> sends.close(nowNs));
        routes.values().forEach((route) -> route.abandon(nowNs));
        brokers.forEach((broker) -> broker.close(nowNs));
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
        final TopicRoute route = routes.get(topic);
        if (ErrorCode.OK == code)
        {
            route.onRoute(found, true, this::broker);
        }
        else
        {
            route.refusal(topicRoutes.refusal(topic));
            route.onNoRoute(code, ErrorCode.NAMESERVER_UNREACHABLE == code ?
                "Asked " + topicRoutes.nameServers() : topicRoutes.explanation(topic));
        }
        onAnswered(route);
    }

    @Override
    public void onPartialRoute(final String topic, final List<BrokerInfo> found)
    {
        final TopicRoute route = routes.get(topic);
        route.onRoute(found, false, this::broker);
        onAnswered(route);
    }

    /** Hand over a command. Called by any thread. */
    void submit(final ProducerCommand command)
    {
        commands.add(command);
    }

    /** Abandon what is submitted after the end. Called by any thread. */
    void abandonCommands()
    {
        ProducerCommand command;
        while (null != (command = commands.poll()))
        {
            command.abandon(clock.nanoTime());
        }
    }

    /** Time of the current cycle. */
    long nowNs()
    {
        return nowNs;
    }

    LatencyFaults faults()
    {
        return faults;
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
    void onRoute(final TopicRoute route)
    {
        routes.put(route.topic(), route);
        unanswered.add(route.topic());
        topicRoutes.add(route.topic());
    }

    /** A new send, which waits if its queue is not chosen yet, or that of an earlier send. */
    void onSend(final SendOperation send)
    {
        final Map<TopicRoute, HeldSends> heldByRoute = send.producer().held();
        HeldSends sends = heldByRoute.isEmpty() ? null : heldByRoute.get(send.route());
        if (null == sends && null == send.undecided() && !send.awaitsTopic())
        {
            if (choose(send))
            {
                send.target().broker().offerOrAdd(send);
            }
            return;
        }
        if (null == sends)
        {
            sends = new HeldSends(send.producer(), send.route());
            heldByRoute.put(send.route(), sends);
            send.route().held().add(sends);
            held.add(sends);
        }
        sends.add(send, this);
    }

    void onWarmUp(final WarmUp warmUp)
    {
        warmUps.add(warmUp);
    }

    void onReleased(final HeldSends sends)
    {
        held.remove(sends);
    }

    /** Give a send to a broker, for its first or a further attempt. */
    void dispatch(final SendOperation send)
    {
        if (choose(send))
        {
            send.target().broker().enqueue(send);
        }
    }

    /** Returns false if there is no broker for the send, which has failed then. */
    private boolean choose(final SendOperation send)
    {
        final boolean isChosen = null != send.choose(nowNs);
        if (!isChosen)
        {
            send.completeExceptionally(SendFailure.refused(
                send.route().isEmpty() ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND,
                send.route().topic(), ""));
        }
        return isChosen;
    }

    /** The message is not stored, or that is not known. */
    void onRefused(final SendOperation send, final ErrorCode code)
    {
        if (ErrorCode.TOPIC_NOT_FOUND == code)
        {
            topicRoutes.forget(send.route().topic(), send.target().broker().name());
        }
        if (SendFailure.changesRoute(code))
        {
            topicRoutes.refresh(send.route().topic());
        }
        if (send.onRefused(code, nowNs))
        {
            dispatch(send);
        }
        else
        {
            send.completeExceptionally(AccessRefusals.contains(code) ? SendFailure.denied(send, code) :
                SendFailure.refused(code, send.route().topic(), send.target().broker().name()));
        }
    }

    private void onAnswered(final TopicRoute route)
    {
        unanswered.remove(route.topic());
        List.copyOf(route.held()).forEach((sends) -> sends.release(this));
    }

    private int executeCommands(final int limit)
    {
        int count = 0;
        ProducerCommand command;
        while (count < limit && null != (command = commands.poll()))
        {
            command.execute(this);
            count++;
        }
        return count;
    }

    private BrokerSends broker(final String name)
    {
        return brokersByName.computeIfAbsent(name, (key) ->
        {
            final BrokerSends broker = new BrokerSends(name, publishers.apply(name), this);
            brokers.add(broker);
            return broker;
        });
    }

    private void onTick()
    {
        if (!held.isEmpty())
        {
            List.copyOf(held).forEach((sends) -> sends.onTick(this));
        }
        for (int i = 0; i < brokers.size(); i++)
        {
            brokers.get(i).onTick(nowNs);
        }
    }
}
