package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.consumer.MessageQueueListener;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.consumer.dispatch.MessageDispatcher;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.PollingTurn;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.collections.MutableReference;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;

import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import java.util.function.ToLongBiFunction;

/**
 * A consumer from its start to its shutdown: an agent on an I/O thread that the clients of the process share. Work that
 * can wait, or is code of the application, runs in threads that exist only while there is such work. A cycle takes
 * these steps:
 * <ol>
 * <li>Let the {@link MessageDispatcher} start the retries that are due.</li>
 * <li>Let the {@link BrokerConsumers} run the requests of the application, and consume from each broker.</li>
 * <li>Run the periodic tasks, and poll the group's subscription and the watch lists.</li>
 * <li>End the start when the brokers are connected, and the shutdown when the last commits are stored. Both have a
 * timeout.</li>
 * </ol>
 */
public final class RunningConsumer implements Agent, AutoCloseable
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    /** Shorter than the time after work in which the I/O thread gives an agent every cycle. */
    private static final long ALERT_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final Set<ErrorCode> FILTER_REFUSALS =
        EnumSet.of(ErrorCode.FILTER_INVALID, ErrorCode.FILTER_TOO_COMPLEX, ErrorCode.TOO_MANY_FILTERS);
    private static final Set<ErrorCode> KEY_REFUSALS = EnumSet.of(ErrorCode.TOO_MANY_PATTERNS);

    private final ConsumerOptions settings;
    private final ConsumerWatches watches;
    private final MessageDispatcher dispatcher;
    private final PerigeeClient client;
    private final NanoClock clock;
    /** Offsets of a broadcasting consumer; null if the broker stores them. */
    private final LocalOffsets localOffsets;
    private final AtomicBoolean isStoreDue = new AtomicBoolean();
    private final Executor background;
    private final GroupSubscription group;
    private final CacheLimits limits;
    private final SubscribedRoutes routes;
    private final BrokerConsumers consumers;
    private final PeriodicTasks periodic = new PeriodicTasks();
    private final SharedRunner runner;
    /** Why the consumer can never work, or null, when the start is over. */
    private final CompletableFuture<PerigeeException> started = new CompletableFuture<>();
    /** Whether queues are still held, when the consumer has left its group during an orderly call. */
    private final CompletableFuture<Boolean> left = new CompletableFuture<>();
    private final long startDeadlineNs;
    private long lastWorkNs;
    private String lastFailure;
    private boolean isLeaving;
    private volatile boolean isResting;
    private volatile boolean isClosed;

    /**
     * Nothing is sent yet.
     *
     * @param client which is closed with the consumer, or if this fails.
     * @throws MQClientException if another consumer uses the local offsets, or they cannot be read.
     */
    public RunningConsumer(
        final ConsumerOptions settings, final MessageDispatcher dispatcher, final PerigeeClient client)
        throws MQClientException
    {
        this.settings = settings;
        this.dispatcher = dispatcher;
        this.client = client;
        this.clock = client.context().nanoClock();
        this.background = threadOnDemand("PerigeeConsumer_");
        try
        {
            this.group = new GroupSubscription(settings, dispatcher, client.context(), background, this::execute);
            this.localOffsets = !settings.isBroadcasting() ? null : LocalOffsets.open(client.context(),
                settings.buildMQClientId(), settings.namespace().qualify(settings.getConsumerGroup()));
        }
        catch (final MQClientException | RuntimeException ex)
        {
            client.close();
            throw ex;
        }
        this.limits = new CacheLimits(settings);
        this.routes = new SubscribedRoutes((listener) -> client.followOrCreateRoutes(group.before(listener)));
        this.consumers =
            new BrokerConsumers(routes, this::consume, client.context().get(ClientContext.CLOSE_TIMEOUT));
        this.watches = new ConsumerWatches(settings, consumers, threadOnDemand("WatchListener_"));
        this.runner = new SharedRunner(this, client.context(), () -> !isStarted()).spread();
        this.lastWorkNs = clock.nanoTime();
        this.startDeadlineNs = lastWorkNs + TimeUnit.MILLISECONDS.toNanos(settings.getMqClientApiTimeout());

        final QueueReports reports = new QueueReports(routes::queues, threadOnDemand("MessageQueueListener_"));
        every(QueueReports.CHECK_INTERVAL_MS, () -> report(reports));
        every(settings.getPersistConsumerOffsetInterval(), this::storeOffsets);
        dispatcher.whenConsumed(this::wakeIfResting);
    }

    /**
     * Start the agent, and wait until the brokers of the topics are connected. After the timeout, or an interrupt,
     * which is kept, they connect in the background.
     *
     * @throws MQClientException if the brokers refuse the consumer for good; the caller closes it then.
     */
    public void start() throws MQClientException
    {
        runner.start();
        try
        {
            ClientRuntime.current().awaitable(started).get();
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            execute(this::endStart);
        }
        catch (final ExecutionException ex)
        {
            throw new IllegalStateException("the start always has a result", ex);
        }
        final PerigeeException refusal = started.join();
        if (null != refusal)
        {
            throw MQAdminMethods.failure(refusal);
        }
    }

    /** Whether {@link #start()} waits no longer. */
    public boolean isStarted()
    {
        return started.isDone();
    }

    public PerigeeClient client()
    {
        return client;
    }

    public ConsumerWatches watches()
    {
        return watches;
    }

    public PollingTurn pollingTurn()
    {
        return runner.pollingTurn();
    }

    /** Run a task in the I/O thread at once, and then from time to time. It must not wait. Called before the start. */
    public void every(final long intervalMs, final Runnable task)
    {
        periodic.add(task, intervalMs, clock.nanoTime());
    }

    /** An executor that runs one task at a time, and has no thread without tasks. It starts none after the end. */
    public Executor threadOnDemand(final String namePrefix)
    {
        final Executor thread = ClientRuntime.current().newExecutor(clock, namePrefix + settings.getConsumerGroup());
        return (task) -> thread.execute(() ->
        {
            if (!isClosed)
            {
                task.run();
            }
        });
    }

    public void suspend(final boolean isToBeSuspended)
    {
        consumers.suspend(isToBeSuspended);
        runner.wake();
    }

    /**
     * Consume these topics from now on, as all members of the group must. The consumer leaves the group, and joins it
     * again. Returns at once.
     */
    public void subscribe(final Map<String, SubscriptionExpression> subscription)
    {
        final Map<String, SubscriptionExpression> copy = new LinkedHashMap<>(subscription);
        final long nowNs = clock.nanoTime();
        execute(() ->
        {
            group.subscribe(copy, nowNs);
            consumers.subscribe(copy);
            watches.subscribe(copy);
        });
    }

    /**
     * Have a broker of the topic check a SQL filter or watch list, before that joins the subscription. Waits for the
     * answer. Without the topic or an answer in time, the filter counts as valid.
     *
     * @throws MQClientException if the broker refuses the filter.
     */
    public void check(final String topic, final SubscriptionExpression expression) throws MQClientException
    {
        if (!expression.isSql() && null == expression.keys())
        {
            return;
        }
        runner.pollingTurn().leave();
        final Subscription checked = new Subscription().topic(topic).queue(0).fromLatest();
        expression.addTo(checked);
        final Duration timeout = Duration.ofMillis(settings.getMqClientApiTimeout());
        try (Admin routes = client.admin().timeout(timeout);
            Subscriber probe = client.addSubscriber(
                checked.broker(routes.replicas(topic).stream().map(BrokerInfo::name).findFirst().orElse(""))))
        {
            probe.awaitConnected(timeout);
        }
        catch (final PerigeeException ex)
        {
            if ((expression.isSql() ? FILTER_REFUSALS : KEY_REFUSALS).contains(ex.code()))
            {
                throw MQAdminMethods.failure(ex);
            }
        }
    }

    /**
     * Consume these queues from now on, as long as no other member of the group does. Returns at once.
     *
     * @param expressions by topic; all messages of the other topics.
     */
    public void assign(final Set<MessageQueue> queues, final Map<String, SubscriptionExpression> expressions)
    {
        execute(assignTask(queues, expressions));
    }

    /**
     * Consume these queues from now on, and continue in one of them at an offset. What was dispatched of that queue
     * before is not consumed any more.
     */
    public void assign(
        final Set<MessageQueue> queues,
        final Map<String, SubscriptionExpression> expressions,
        final MessageQueue sought,
        final int topicId,
        final Subscriber.Position position)
    {
        final Runnable task = assignTask(queues, expressions);
        call(() ->
        {
            // One task: otherwise the group could start elsewhere in the queue.
            task.run();
            consumers.seek(sought, new TopicPosition(topicId, position));
            return null;
        });
    }

    private Runnable assignTask(
        final Set<MessageQueue> queues, final Map<String, SubscriptionExpression> expressions)
    {
        final Map<String, SubscriptionExpression> subscription = new TreeMap<>();
        queues.forEach((queue) -> subscription.put(
            queue.getTopic(), expressions.getOrDefault(queue.getTopic(), SubscriptionExpression.ALL_MESSAGES)));
        final long nowNs = clock.nanoTime();
        return () ->
        {
            group.assign(queues, subscription.keySet(), nowNs);
            consumers.assign(queues, subscription);
        };
    }

    /**
     * Whether a broker is connected with the current subscription.
     *
     * @throws MQClientException if it refuses a SQL filter.
     */
    public boolean hasAccepted(final String brokerName) throws MQClientException
    {
        final PerigeeException refusal =
            call(() -> null == consumers.current(brokerName) ? null : consumers.current(brokerName).filterRefusal());
        if (null != refusal)
        {
            throw MQAdminMethods.failure(refusal);
        }
        return call(() -> null != consumers.current(brokerName) && consumers.current(brokerName).isConnected());
    }

    /**
     * Check that a queue may be read.
     *
     * @throws MQClientException if its broker refuses the session, the group or the topic.
     */
    public void checkAccess(final MessageQueue queue) throws MQClientException
    {
        final PerigeeException refusal = call(() ->
        {
            final BrokerConsumer broker = consumers.current(queue.getBrokerName());
            return null == broker ? null : broker.accessRefusal(queue.getTopic());
        });
        if (null != refusal)
        {
            throw MQAdminMethods.failure(refusal);
        }
    }

    /** The queues that the consumer reads now. */
    public Set<MessageQueue> queues()
    {
        return call(this::readQueues);
    }

    /**
     * Continue at another offset. Messages of the queue that were dispatched before are not consumed any more.
     *
     * @return false if the queue is another member's.
     */
    public boolean seek(final MessageQueue queue, final long queueOffset)
    {
        return call(() -> consumers.seek(queue, TopicPosition.of(queueOffset)));
    }

    /**
     * Send a message back to its broker. Does not wait for the answer.
     *
     * @return false if the consumer does not read the queue.
     */
    boolean sendBack(final MessageQueue queue, final PendingSendBack request)
    {
        return call(() ->
        {
            final BrokerConsumer broker = consumers.broker(queue.getBrokerName());
            return null != broker && broker.sendBack(queue.getTopic(), queue.getQueueId(), request);
        });
    }

    /**
     * Commit what the dispatcher allows. Returns at once.
     *
     * @param isFlushing whether it is to be stored now.
     */
    public void commit(final boolean isFlushing)
    {
        execute(() ->
        {
            consumers.brokers().forEach(isFlushing ? BrokerConsumer::flush : BrokerConsumer::commit);
            if (isFlushing)
            {
                storeOffsets();
            }
        });
    }

    /** Offset that this consumer has committed last in a queue; negative if none. */
    public long committed(final MessageQueue queue)
    {
        return null == localOffsets ? ofBroker(queue, BrokerConsumer::committed) : localOffsets.offset(queue);
    }

    /** Offset of the first message of a queue that is not done; negative if it is not known. */
    public long position(final MessageQueue queue)
    {
        return ofBroker(queue, BrokerConsumer::position);
    }

    /**
     * Commit, and end. Does all of that on an interrupted thread, too. The agent outlives this call while an orderly
     * call holds a queue. Idempotent.
     */
    @Override
    public void close()
    {
        isClosed = true;
        if (null == localOffsets && dispatcher.mayHoldQueues() && !runner.isInCycle())
        {
            runner.pollingTurn().leave();
            execute(() -> isLeaving = true);
            if (ClientRuntime.current().awaitable(left).join())
            {
                return;
            }
        }
        closeAgent();
    }

    /** One cycle that throws its failure, as a simulation needs it. */
    public int step()
    {
        try
        {
            return dispatchAndConsume();
        }
        finally
        {
            final long nowNs = clock.nanoTime();
            periodic.poll(nowNs);
            group.poll(nowNs);
            watches.poll();
            if (!isStarted() &&
                (!consumers.isConnecting() && !group.awaitsQueues(this::readQueues) || nowNs - startDeadlineNs >= 0))
            {
                endStart();
            }
        }
    }

    @Override
    public int doWork()
    {
        final int workCount = logged(RunningConsumer::step);
        if (isLeaving && consumers.tryClose())
        {
            left.complete(consumers.isHolding());
            if (!consumers.isHolding())
            {
                closeAgent();
            }
        }
        final long nowNs = clock.nanoTime();
        lastWorkNs = workCount > 0 ? nowNs : lastWorkNs;
        if (isResting != nowNs - lastWorkNs >= ALERT_NS)
        {
            isResting = !isResting;
        }
        if (isResting && isDueSoon())
        {
            runner.wake();
        }
        return workCount;
    }

    /** Runs in a thread of its own, so it may wait. */
    @Override
    public void onClose()
    {
        started.complete(null);
        left.complete(false);
        final IdleStrategy idleStrategy = client.context().idleStrategy().get();
        while (!consumers.tryClose())
        {
            idleStrategy.idle(logged((consumer) -> consumer.consumers.doWork()));
        }
        consumers.endHolding();
    }

    @Override
    public String roleName()
    {
        return "consumer of group " + settings.getConsumerGroup();
    }

    /** A dispatcher can throw in every cycle, and the tasks, among them that of the close, must still run. */
    private int dispatchAndConsume()
    {
        int workCount = 0;
        try
        {
            workCount += dispatcher.doWork();
        }
        finally
        {
            workCount += consumers.doWork();
        }
        return workCount;
    }

    private void closeAgent()
    {
        runner.close(() -> CloseHelper.closeAll(localOffsets, client));
    }

    /** A failure may come again in every cycle, and is logged once. */
    private int logged(final ToIntFunction<RunningConsumer> cycle)
    {
        try
        {
            return cycle.applyAsInt(this);
        }
        catch (final RuntimeException ex)
        {
            if (!ex.toString().equals(lastFailure))
            {
                lastFailure = ex.toString();
                LOGGER.log(System.Logger.Level.WARNING, "I/O of " + roleName(), ex);
            }
            return 0;
        }
    }

    /** Whether time alone, or an answer that wakes no agent, will bring work before the next cycle of an idle one. */
    private boolean isDueSoon()
    {
        return !isStarted() || consumers.isChanging() || dispatcher.isDueSoon() ||
            settings.pullIntervalMs() > 0 && consumers.brokers().stream().anyMatch(BrokerConsumer::hasMessages);
    }

    private void wakeIfResting()
    {
        if (isResting)
        {
            runner.wake();
        }
    }

    private void endStart()
    {
        if (!isStarted())
        {
            PerigeeException refusal = null;
            try
            {
                group.onStarted();
                refusal = consumers.endStart();
            }
            finally
            {
                started.complete(refusal);
            }
        }
    }

    private void report(final QueueReports reports)
    {
        final MessageQueueListener listener = settings.getMessageQueueListener();
        if (null != listener && !group.isAssigned())
        {
            reports.check(
                readQueues(), (queue) -> consumers.broker(queue.getBrokerName()).topicId(queue.getTopic()), listener);
        }
    }

    private void storeOffsets()
    {
        if (null != localOffsets && localOffsets.isChanged() && isStoreDue.compareAndSet(false, true))
        {
            background.execute(() ->
            {
                isStoreDue.set(false);
                localOffsets.store();
            });
        }
    }

    private Set<MessageQueue> readQueues()
    {
        final Set<MessageQueue> queues = new TreeSet<>();
        consumers.brokers().forEach((broker) -> queues.addAll(broker.positions().keySet()));
        return queues;
    }

    private long ofBroker(final MessageQueue queue, final ToLongBiFunction<BrokerConsumer, MessageQueue> request)
    {
        return call(() ->
        {
            final BrokerConsumer broker = consumers.broker(queue.getBrokerName());
            return null == broker ? QueueWindow.UNKNOWN : request.applyAsLong(broker, queue);
        });
    }

    /** The I/O thread never waits, so the result comes soon, and an interrupt need not end the wait. */
    <T> T call(final Supplier<T> request)
    {
        if (runner.isInCycle())
        {
            return request.get();
        }
        runner.pollingTurn().leave();
        return ClientRuntime.current().awaitable(CompletableFuture.supplyAsync(request, this::execute)).join();
    }

    private void execute(final Runnable task)
    {
        consumers.execute(task);
        runner.wake();
    }

    private BrokerConsumer consume(final String brokerName, final Map<String, SubscriptionExpression> topics)
    {
        final Subscription ofBroker =
            group.at(brokerName, topics).creditBytes(limits.creditBytes(routes.queueCounts()));
        if (!settings.makesSteps())
        {
            return consume(brokerName, topics, (listener) -> client.addSubscriber(ofBroker.listener(listener)));
        }

        final MutableReference<StepSubscriber> steps = new MutableReference<>();
        return consume(brokerName, topics, (listener) ->
        {
            steps.set(client.addStepSubscriber(ofBroker.listener(listener)));
            return steps.get().subscriber();
        }).sendOutputsWith(steps.get());
    }

    private BrokerConsumer consume(
        final String brokerName,
        final Map<String, SubscriptionExpression> topics,
        final Function<SubscriptionListener, Subscriber> subscribers)
    {
        return new BrokerConsumer(settings, topics, subscribers,
            () -> client.addPublisher(Admin.DEAD_LETTER_TOPIC_PREFIX + settings.getConsumerGroup(), brokerName, 0),
            dispatcher, limits, localOffsets, clock);
    }
}
