package io.perigee.client;

import io.perigee.client.annotation.Internal;
import io.perigee.client.internal.lowlatency.admin.CreatingRoutes;
import io.perigee.client.internal.lowlatency.admin.DefaultAdmin;
import io.perigee.client.internal.lowlatency.admin.LastValueLookup;
import io.perigee.client.internal.lowlatency.processor.DefaultProcessor;
import io.perigee.client.internal.lowlatency.publish.DefaultFeed;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.lowlatency.request.DefaultRequester;
import io.perigee.client.internal.lowlatency.request.DefaultResponder;
import io.perigee.client.internal.lowlatency.service.DefaultServiceInstance;
import io.perigee.client.internal.lowlatency.service.ServiceSetup;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.RouteQueries;
import io.perigee.client.internal.lowlatency.session.SendDrain;
import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import io.perigee.client.internal.lowlatency.subscribe.PolledSubscriber;
import io.perigee.client.internal.lowlatency.subscribe.QueueSubscriber;
import io.perigee.client.internal.lowlatency.subscribe.ReportingListener;
import io.perigee.client.internal.lowlatency.transaction.DefaultTransactionPublisher;
import io.perigee.client.internal.lowlatency.transaction.DefaultTransactionSession;
import io.perigee.client.internal.shared.BorrowedTransport;
import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.ReplyInbox;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.client.internal.shared.TopicRoutes;
import io.perigee.client.internal.shared.TransactionSession;
import io.perigee.client.internal.shared.testing.ClientObserver;
import io.perigee.client.internal.shared.thread.AdminAgent;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.warmup.ClientWarmUp;
import io.perigee.client.internal.shared.warmup.OpenedKinds;
import io.perigee.client.internal.shared.warmup.PolledTraffic;
import io.perigee.client.internal.shared.warmup.WarmUpTime;
import io.perigee.client.internal.shared.warmup.WarmUpTraffic;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ServiceNames;
import io.perigee.transport.TransportException;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

import static io.perigee.protocol.access.SystemTopics.WARM_UP_PREFIX;

/**
 * Opens publishers, subscribers and admins on one transport. They connect when they are polled.
 * <pre>{@code
 * try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers("127.0.0.1:9876"));
 *     Publisher publisher = client.addPublisher("orders", 0))
 * {
 *     publisher.awaitConnected(Duration.ofSeconds(5));
 *     publisher.offer(buffer, 0, length);
 * }
 * }</pre>
 * Publishers, subscribers and admins belong to one thread each; the client may be shared.
 */
public final class PerigeeClient implements AutoCloseable
{
    /**
     * The message length limit of the auxiliary client, which this client creates internally to carry message traces
     * and replies to requests. The high limit costs no memory, because buffers grow only to the length of the messages
     * that actually arrive.
     */
    private static final int LONGEST_MESSAGE_BYTES = 64 * 1024 * 1024;
    private static final long SCRATCH_KEEP_ALIVE_NS = TimeUnit.MILLISECONDS.toNanos(5);
    private static final long SCRATCH_LOOKUP_NS = TimeUnit.MILLISECONDS.toNanos(50);

    private final ClientContext context;
    private final Queue<Runnable> closeActions = new ConcurrentLinkedQueue<>();
    private final Map<Class<?>, Object> parts = new ConcurrentHashMap<>();
    private final OpenedKinds opened = new OpenedKinds();
    private volatile boolean isClosed;

    private PerigeeClient(final ClientContext context)
    {
        this.context = context;
    }

    /**
     * Create a client. Nothing is sent yet.
     *
     * @param context the settings, which this call validates and completes.
     * @return a client, to be closed after everything that it has opened.
     * @throws PerigeeException if a setting is not valid, the transport cannot be set up, or the JVM lacks a flag.
     */
    public static PerigeeClient connect(final ClientContext context)
    {
        final ClientRuntime runtime = ClientRuntime.current();
        try
        {
            runtime.conclude(context);
        }
        catch (final TransportException ex)
        {
            throw new PerigeeException(ex.code(), ex.getMessage(), ex);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, ex.getMessage(), ex);
        }

        final PerigeeClient client = new PerigeeClient(context);
        client.onClose(() -> runtime.onClose(context.nanoClock()));
        if (context.get(ClientContext.LOGS_FAULTS))
        {
            client.onClose(runtime.startMonitor(context.nanoClock(), context.monitor()));
        }
        ClientObserver.ALL.forEach((observer) -> observer.onStarted(client, context, () -> !client.isClosed));

        return client;
    }

    /**
     * Open a publisher that sends to a topic at one of its brokers. Returns at once; {@link Publisher#poll()} connects.
     * Messages with keys always go to the first broker by name, so they wait while that one is away.
     *
     * @param topic   to send to.
     * @param queueId of the sends that name no queue.
     * @return the publisher, owned by the thread that uses it.
     * @throws PerigeeException if the topic's name is empty or much too long.
     */
    public Publisher addPublisher(final String topic, final int queueId)
    {
        return addPublisher(NameChecks.checkTopic(topic), "", queueId);
    }

    /**
     * Open a publisher that sends to a topic at a given broker. Returns at once; {@link Publisher#poll()} connects.
     *
     * @param topic      to send to; empty if {@link Publisher#addTopic(String)} names the topics.
     * @param brokerName that has the queues.
     * @param queueId    of the sends that name no queue.
     * @return the publisher, owned by the thread that uses it.
     * @throws PerigeeException if the topic's name is much too long.
     */
    public Publisher addPublisher(final String topic, final String brokerName, final int queueId)
    {
        return newPublisher(topic, brokerName, queueId, false).reporter(reporter("publisher", topic)).ofApplication();
    }

    /**
     * Open a publisher for a topic at a given broker, which stores each message once even if sessions are lost: see
     * {@link Publisher}. Returns at once; {@link Publisher#poll()} connects.
     *
     * @param topic      to send to; empty if {@link Publisher#addTopic(String)} names the topics.
     * @param brokerName that has the queues; empty for the first one that is found.
     * @param queueId    of the sends that name no queue.
     * @return the publisher, owned by the thread that uses it. It has at most 16,384 sends in flight.
     * @throws PerigeeException if the topic's name is much too long.
     */
    public Publisher addIdempotentPublisher(final String topic, final String brokerName, final int queueId)
    {
        return newPublisher(topic, brokerName, queueId, true).reporter(reporter("publisher", topic)).ofApplication();
    }

    /**
     * Open an instance of a feed at the only broker of a topic. Returns at once. The instance starts when it is polled,
     * and so fences the former one.
     *
     * @param name of 1 to 120 letters, digits, '%', '|', '-' and '_'.
     * @return the feed, owned by the thread that uses it. It stops if the topic is at several brokers.
     */
    public Feed addFeed(final String name, final String topic)
    {
        return addFeed(name, topic, "");
    }

    /**
     * Open an instance of a feed at a given broker, like {@link #addFeed(String, String)}. Each broker keeps its own
     * position for a name.
     */
    public Feed addFeed(final String name, final String topic, final String brokerName)
    {
        return new DefaultFeed(context, NameChecks.checkFeed(name), brokerName,
            newPublisher(NameChecks.checkTopic(topic), brokerName, 0, true)
                .reporter(FaultReporter.of(context, "feed '" + name + "'")).ofApplication());
    }

    /** Open an idempotent publisher that the close of the client does not poll, because an agent owns it. */
    @Internal
    public Publisher addAgentPublisher(final String topic, final String brokerName)
    {
        return newPublisher(topic, brokerName, 0, true).reporter(reporter("publisher", topic));
    }

    /**
     * Open a subscriber that reads the topics of a subscription. Returns at once;
     * {@link Subscriber#poll(MessageHandler, int)} connects.
     *
     * @return the subscriber, owned by the thread that uses it.
     */
    public Subscriber addSubscriber(final Subscription subscription)
    {
        return newSubscriber(subscription, reporter("subscriber", subscription));
    }

    /**
     * Open a processor, which turns input messages into output messages at the same broker, exactly once. Returns at
     * once; {@link Processor#poll} connects.
     *
     * @param subscription with a group.
     * @return the processor, owned by the thread that uses it.
     */
    public Processor addProcessor(final Subscription subscription)
    {
        return addProcessor(subscription, ProcessorListener.NONE);
    }

    /**
     * Open a processor, which turns input messages into output messages exactly once, like
     * {@link #addProcessor(Subscription)}. The listener is notified when outputs are stored, and when inputs will be
     * delivered again after a failure.
     */
    public Processor addProcessor(final Subscription subscription, final ProcessorListener listener)
    {
        subscription.check();
        if (subscription.returnsCredit())
        {
            throw new PerigeeException(
                ErrorCode.CONFIGURATION_INVALID, "a processor keeps no messages: remove returnsCredit");
        }
        final FaultReporter reporter = reporter("processor", subscription);
        final DefaultProcessor processor = new DefaultProcessor(context, ReportingListener.wrap(subscription, reporter),
            Objects.requireNonNull(listener, "the listener is null"));
        ((PolledSubscriber)processor.subscriber()).guard()
            .reporter(reporter.sample(processor::fault, processor::faultDetail));
        return processor;
    }

    /**
     * Open a subscriber that commits its consumed offsets atomically with the output messages that it produces. A
     * {@link Processor} does that too, but this subscriber lets the application compute the outputs in other threads
     * than the polling one.
     */
    @Internal
    public StepSubscriber addStepSubscriber(final Subscription subscription)
    {
        subscription.check();
        return new DefaultProcessor(context, subscription, ProcessorListener.NONE);
    }

    /**
     * Open a publisher that sends to a topic in transactions. Returns at once; {@link TransactionPublisher#poll()}
     * connects.
     *
     * @param brokerName that has the queues; empty for the first one that is found.
     * @param group      the producer group. The broker may ask any producer of this group for the outcome of an
     *                   undecided transaction.
     * @return the publisher, owned by the thread that uses it.
     * @throws PerigeeException if the name of the topic or group is empty or much too long.
     */
    public TransactionPublisher addTransactionPublisher(
        final String topic, final String brokerName, final String group, final TransactionHandler handler)
    {
        NameChecks.checkGroup(group);
        Objects.requireNonNull(handler, "the handler is null");
        return new DefaultTransactionPublisher(context,
            newPublisher(NameChecks.checkTopic(topic), brokerName, 0, true).paired(),
            group, handler, reporter("transaction publisher", topic));
    }

    /**
     * Open a requester, which sends requests to a topic and receives their replies. Returns at once;
     * {@link Requester#poll} connects.
     *
     * @param brokerName that has the queues; empty for the first one that is found.
     * @param timeout    after which a request fails with NO_REPLY.
     * @return the requester, owned by the thread that uses it.
     * @throws PerigeeException if the topic's name is empty or much too long, or the timeout is not positive.
     */
    public Requester addRequester(final String topic, final String brokerName, final Duration timeout)
    {
        if (timeout.isNegative() || timeout.isZero())
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "the timeout of requests must be more than 0");
        }
        final PerigeeClient replies = auxiliary();
        return new DefaultRequester(context, newPublisher(NameChecks.checkTopic(topic), brokerName, 0, true).paired(),
            (broker, tag) -> new ReplyInbox(broker, tag, replies::addSubscriber, replies::admin, context.nanoClock()),
            timeout, reporter("requester", topic));
    }

    /**
     * Open a responder, which reads requests and replies to them. Returns at once; {@link Responder#poll} connects.
     *
     * @return the responder, owned by the thread that uses it.
     */
    public Responder addResponder(final Subscription subscription)
    {
        final PolledSubscriber subscriber = newSubscriber(subscription, reporter("responder", subscription));
        final FaultReporter ofReplies = reporter("responder", subscription);
        return new DefaultResponder(context, subscriber, subscriber.guard(), subscriber::stopPoll,
            (broker) -> newPublisher(Replies.TOPIC, broker, Replies.QUEUE_ID, true).reporter(ofReplies),
            new OwnTopicCreation(Replies.TOPIC, this::admin, context.nanoClock()));
    }

    /**
     * Start an instance of a {@link Service}, a deterministic state machine that consumes messages and produces others.
     * A second instance with the same name processes the same inputs as a backup, and takes over if the first one
     * fails. Returns at once; {@link ServiceInstance#poll()} connects.
     *
     * @param name    of 1 to 64 letters, digits, '-' and '_'. The topics NAME%progress, NAME%snapshots and NAME%ticks
     *                are created if they are missing.
     * @param inputs  the subscription to the service's input messages, which must be equal in all instances. This call
     *                switches it to reading {@linkplain Subscription#inLogOrder() in the order of the broker's log},
     *                and it must not be changed afterwards. Its start position applies only when the service runs for
     *                the first time, and its listener is not called.
     * @param service the state machine in its initial state. The object must not be shared with another instance.
     * @return the instance, owned by the thread that uses it.
     * @throws PerigeeException if the name is not valid, or the inputs cannot be read in log order.
     */
    public ServiceInstance addService(final String name, final Subscription inputs, final Service service)
    {
        return new DefaultServiceInstance(
            new ServiceSetup(context, new ServiceNames(name), inputs, service, this::newSubscriber),
            (broker) -> newPublisher("", broker, 0, false).checkingLastValues(),
            new OwnTopicCreation(Replies.TOPIC, this::admin, context.nanoClock()));
    }

    /**
     * Open an object that looks up which brokers have a topic, and notifies the listener when that changes. Returns at
     * once.
     *
     * @return the routes, owned by the thread that uses them.
     */
    @Internal
    public TopicRoutes followRoutes(final TopicRoutes.Listener listener)
    {
        return new RouteQueries(context, listener);
    }

    /**
     * Open an object that looks up which brokers have a topic, and notifies the listener when that changes. A topic
     * that does not exist is created at all brokers, if they are configured to create topics automatically
     * ({@code perigee.broker.auto.create.queues}). Returns at once.
     *
     * @return the routes, owned by the thread that uses them.
     */
    @Internal
    public TopicRoutes followOrCreateRoutes(final TopicRoutes.Listener listener)
    {
        return new CreatingRoutes(context, listener, this::admin);
    }

    /**
     * Open a session that commits and rolls back the transactions of a producer group at a broker, and receives that
     * broker's checks of undecided transactions. Returns at once.
     *
     * @return the session, owned by the thread that uses it.
     */
    @Internal
    public TransactionSession addTransactionSession(
        final String brokerName, final String group, final TransactionSession.Listener listener)
    {
        return new DefaultTransactionSession(context, brokerName, group, listener);
    }

    /**
     * Get the last message with a key from a topic that keeps last values. The call blocks: it queries the broker of
     * the key, and keeps that session for a minute. Any thread may call it.
     *
     * @param key     the message's whole keys field, of 1 to 1,024 bytes.
     * @param timeout for each answer.
     * @return null if the key has no value.
     * @throws PerigeeException if the topic keeps no last values, or the broker of the key does not answer.
     */
    public StoredMessage lastValue(final String topic, final String key, final Duration timeout)
    {
        try (Admin routes = admin())
        {
            return LastValueLookup.find(context, topic, key,
                routes.timeout(timeout).brokers(NameChecks.checkTopic(topic)),
                (broker) -> adminAgent().ask(broker, timeout, (at) -> at.lastValue(topic, key)));
        }
    }

    /**
     * The background agent that holds one admin session for each broker, which the admin calls of all threads share. It
     * is closed together with this client.
     */
    @Internal
    public AdminAgent adminAgent()
    {
        return part(AdminAgent.class, (client) ->
        {
            final AdminAgent agent = new AdminAgent(context, this::admin);
            onClose(agent::close);
            return agent;
        });
    }

    /**
     * Open an admin, which describes and changes any one broker. Returns at once.
     *
     * @return the admin, owned by the thread that uses it.
     */
    public Admin admin()
    {
        return admin("");
    }

    /**
     * Open an admin, which describes and changes a given broker. While the broker's master is unavailable, a slave
     * answers the queries. Returns at once.
     *
     * @return the admin, owned by the thread that uses it.
     */
    public Admin admin(final String brokerName)
    {
        return new DefaultAdmin(context, brokerName, Connection.ANY_REPLICA, this::newSubscriber);
    }

    /**
     * Open an admin, which describes and changes one master or slave from {@link Admin#replicas(String)}. Returns at
     * once.
     *
     * @return the admin, owned by the thread that uses it.
     */
    public Admin admin(final BrokerInfo replica)
    {
        return new DefaultAdmin(context, replica.name(), replica.replicaId(), this::newSubscriber);
    }

    /**
     * Have the JVM compile the code of this client's publishers and subscribers, so that their first messages are as
     * fast as later ones. Call it after opening them, from any thread. It blocks for less than 5 s, while scratch
     * publishers and subscribers of the same kinds pass short messages through the topic {@code %WARM_UP%BROKER}. It
     * calls no handler of the application, and changes none of its topics, offsets or counters.
     *
     * @return the outcome. A warm-up that fails or is interrupted logs one sentence, and throws nothing.
     */
    public WarmUpResult warmUp()
    {
        final PerigeeClient scratch = scratch();
        return new ClientWarmUp(context).run(opened, admin(), scratch::admin, (brokers, time, traffics) ->
            brokers.forEach((broker) -> openScratch(scratch, broker, time, traffics)));
    }

    /** Warm up with other traffic, at the brokers that this client uses. */
    @Internal
    public WarmUpResult warmUp(final ClientWarmUp.Opener opener)
    {
        return new ClientWarmUp(context).run(opened, admin(), scratch()::admin, opener);
    }

    /**
     * The counters of this client, for an application's own metrics. Each call returns the same object. Subscribers
     * measure their lag only after the first call.
     */
    public ClientCounters counters()
    {
        return context.monitor().counters().watch();
    }

    /** The settings with which this client was connected, validated and with the defaults filled in. */
    public ClientContext context()
    {
        return context;
    }

    /**
     * Create a second client, which carries the message traces and the replies for this one. It shares this client's
     * transport and clocks, and accepts messages of any length. It ends with this client, and need not be closed.
     */
    @Internal
    public PerigeeClient auxiliary()
    {
        return new PerigeeClient(borrowedContext().maxMessageLengthBytes(LONGEST_MESSAGE_BYTES)
            .monitor(context.monitor()).set(ClientContext.LOGS_FAULTS, false).conclude());
    }

    /**
     * Get the helper object of the given class that all users of this client share. The first call for a class creates
     * the object with the factory; later calls return the same object.
     */
    @Internal
    public <T> T part(final Class<T> type, final Function<PerigeeClient, T> factory)
    {
        return type.cast(parts.computeIfAbsent(type, (key) -> factory.apply(this)));
    }

    /**
     * Run an action when the client closes, before the transport is released; at once if it is closed.
     *
     * @param action that closes something which was opened with this client.
     */
    @Internal
    public void onClose(final Runnable action)
    {
        closeActions.add(action);
        if (isClosed && closeActions.remove(action))
        {
            action.run();
        }
    }

    /**
     * Wait for the accepted sends of all publishers, requesters and responders as {@link Publisher#close()} does, and
     * then {@link #closeNow()}. Any thread may call this. It polls those objects that no other thread polls, so their
     * handlers can run in the closing thread.
     *
     * @throws PerigeeException if the close of one of those objects would throw. The client is closed nevertheless.
     */
    @Override
    public void close()
    {
        try
        {
            SendDrain.run(context, context.monitor().beginClose());
        }
        finally
        {
            closeNow();
        }
    }

    /**
     * Close all publishers, subscribers and other objects of this client, without waiting for their sends or storing
     * their pending offset commits, and release the transport. Any thread may call this, and further calls have no
     * effect. It waits up to {@code perigee.client.close.timeout} for calls that other threads are making on those
     * objects. If such a call takes longer, or a publisher still has an uncommitted {@link MessageClaim}, the transport
     * is released later, when that call or claim ends.
     */
    public void closeNow()
    {
        isClosed = true;
        try
        {
            Runnable action;
            while (null != (action = closeActions.poll()))
            {
                action.run();
            }
        }
        finally
        {
            context.monitor().close(context::release, context.closeTimeoutNs());
        }
    }

    private ClientContext borrowedContext()
    {
        return new ClientContext().setAll(context)
            .transport(new BorrowedTransport(context.transport(), () -> {})).datagrams(context.datagrams())
            .nanoClock(context.nanoClock()).epochClock(context.epochClock()).random(context.random())
            .idleStrategy(context.idleStrategy());
    }

    private void openScratch(
        final PerigeeClient scratch, final String broker, final WarmUpTime time, final List<WarmUpTraffic> traffics)
    {
        final PolledTraffic traffic =
            new PolledTraffic(broker, scratch::addSubscriber, time, scratch.context.monitor()::check);
        traffics.add(traffic);
        opened.publishers().forEach((isIdempotent) -> traffic.add(isIdempotent ?
            scratch.addIdempotentPublisher(traffic.topic(), "", 0) : scratch.addPublisher(traffic.topic(), 0)));
        opened.subscriptions(traffic).forEach(traffic::add);
    }

    /** A client with its own counters and no log, whose frequent periodic work shows the compilers its branches. */
    private PerigeeClient scratch()
    {
        final PerigeeClient scratch = new PerigeeClient(borrowedContext().monitor(ClientMonitor.withoutLog())
            .set(ClientContext.NAMESPACE, "").set(ClientContext.GAPS, GapPolicy.SKIP)
            .maxInFlight(PolledTraffic.MAX_IN_FLIGHT).clientId(WARM_UP_PREFIX + ClientRuntime.current().processId())
            .set(ClientContext.KEEP_ALIVE_INTERVAL, Math.min(context.keepAliveIntervalNs(), SCRATCH_KEEP_ALIVE_NS))
            .set(ClientContext.ROUTE_INTERVAL, SCRATCH_LOOKUP_NS).conclude());
        if (context.monitor().counters().isWatched())
        {
            scratch.counters();
        }
        return scratch;
    }

    /**
     * Create a publisher whose error logging is still switched off. The caller either switches it on, or wraps the
     * publisher in another object that reports the errors itself.
     */
    private DefaultPublisher newPublisher(
        final String topic, final String brokerName, final int queueId, final boolean isIdempotent)
    {
        opened.onPublisher(topic, brokerName, isIdempotent);
        return new DefaultPublisher(
            context, topic.isEmpty() ? "" : NameChecks.checkTopic(topic), brokerName, queueId, isIdempotent);
    }

    private Subscriber newSubscriber(final Subscription subscription)
    {
        subscription.check();
        return newSubscriber(subscription, FaultReporter.NONE);
    }

    private PolledSubscriber newSubscriber(final Subscription subscription, final FaultReporter reporter)
    {
        opened.onSubscriber(subscription);
        final Subscription reported = ReportingListener.wrap(subscription, reporter);
        final PolledSubscriber subscriber = subscription.isInLogOrder() ?
            new LogSubscriber(context, reported) : new QueueSubscriber(context, reported);
        subscriber.guard().reporter(reporter.sample(subscriber::fault, subscriber::faultDetail));
        return subscriber;
    }

    private FaultReporter reporter(final String kind, final String topic)
    {
        return FaultReporter.of(context, topic.isEmpty() ? kind : kind + " of '" + topic + "'");
    }

    private FaultReporter reporter(final String kind, final Subscription subscription)
    {
        subscription.check();
        return FaultReporter.of(context, kind + " of '" + subscription.topics().get(0).name() + "'" +
            (subscription.hasGroup() ? " in group '" + subscription.group() + "'" : ""));
    }
}
