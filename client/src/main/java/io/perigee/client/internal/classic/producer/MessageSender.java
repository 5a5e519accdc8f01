package io.perigee.client.internal.classic.producer;

import io.perigee.client.ClientContext;
import io.perigee.client.KeyBroker;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Validators;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQBrokerException;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.impl.CommunicationMode;
import io.perigee.client.internal.classic.hook.MessageTrace;
import io.perigee.client.internal.classic.hook.SendHooks;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.TaskThreads;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.client.producer.SendCallback;
import io.perigee.client.producer.SendResult;
import io.perigee.client.producer.SendStatus;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.remoting.exception.RemotingException;
import io.perigee.remoting.exception.RemotingTimeoutException;
import io.perigee.remoting.exception.RemotingTooMuchRequestException;
import org.agrona.BitUtil;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicIntegerArray;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

/**
 * A running producer, as the threads of the application use it. A send takes these steps:
 * <ol>
 * <li>Run the hooks, and encode the message.</li>
 * <li>Find the route, and the queue if the caller chooses it. An asynchronous send does not wait for the route.</li>
 * <li>Wait for room among the sends in flight, and pass the send to the {@link ClientInstance}.</li>
 * <li>Wait for the outcome, or let it start the callback.</li>
 * </ol>
 */
public final class MessageSender implements AutoCloseable
{
    /** Of {@code backPressureForAsyncSendSize}. Only with this value does the limit follow the {@link SendPace}. */
    public static final int DEFAULT_MAX_BYTES = 100 * 1024 * 1024;

    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final long GRACE_MS = 500;
    private static final int TURN_COUNT = 64;
    /** Gives each counter a cache line of its own: the threads of a pool have consecutive ids. */
    private static final int TURN_STRIDE = BitUtil.CACHE_LINE_LENGTH / Integer.BYTES;
    /** The name that a worker has while it runs callbacks. */
    private static final String CALLBACK_THREAD = "PerigeeCallback";

    private final ClientRuntime runtime = ClientRuntime.current();
    private final DefaultMQProducer settings;
    private final ClientInstance instance;
    private final NanoClock clock;
    private final InFlightLimit limit;
    /** Null if the application has chosen the limit of bytes in flight. */
    private final SendPace pace;
    private final SendOrigin origin;
    private final TaskThreads callbackThreads;
    /** Callbacks of a run of stored sends, until they are handed over together. Guarded by the agent's cycle. */
    private final List<Runnable> stored = new ArrayList<>();
    /** Each thread takes the queues in turn. Many threads share counters, so that a thread holds no state. */
    private final AtomicIntegerArray turns;
    /** Null without a trace. */
    private final MessageTrace trace;
    private final boolean takesAnyBroker;
    /** Sends that have failed without a caller or a callback that gets the failure. */
    private final AtomicLong unreportedCount = new AtomicLong();
    private volatile Executor callbackExecutor;
    /** Null without hooks and trace. */
    private volatile SendHooks hooks;
    private volatile boolean isClosed;

    /**
     * @param instance that this producer has joined, and leaves at its end.
     */
    public MessageSender(final DefaultMQProducer settings, final ClientInstance instance, final NanoClock clock)
    {
        final int attemptTimeoutMs = settings.getSendMsgMaxTimeoutPerRequest();
        this.settings = settings;
        this.instance = instance;
        this.clock = clock;
        final int turn = 0xFFFF & runtime.random().nextInt();
        this.turns = new AtomicIntegerArray(
            IntStream.range(0, TURN_COUNT * TURN_STRIDE).map((index) -> turn + index / TURN_STRIDE).toArray());
        this.limit = new InFlightLimit(
            settings.getBackPressureForAsyncSendNum(), settings.getBackPressureForAsyncSendSize());
        this.pace = DEFAULT_MAX_BYTES != settings.getBackPressureForAsyncSendSize() ?
            null : new SendPace(TimeUnit.MILLISECONDS.toNanos(settings.getSendMsgTimeout()), clock.nanoTime());
        // Not a thread of the callbacks, which may wait for a send that is held until the selector has run.
        final Executor selectorThread = runtime.newExecutor(clock, CALLBACK_THREAD);
        this.origin = new SendOrigin(
            attemptTimeoutMs < 0 ? Long.MAX_VALUE : TimeUnit.MILLISECONDS.toNanos(attemptTimeoutMs),
            settings.getRetryResponseCodes(), selectorThread, this::callBackStored);
        this.callbackThreads =
            new TaskThreads(settings.getClientCallbackExecutorThreads(), (number) -> CALLBACK_THREAD, clock)
                .forCallbacks();
        this.callbackExecutor = callbackThreads;
        this.takesAnyBroker = KeyBroker.NAMED == instance.client().context().get(ClientContext.KEY_BROKER);
        this.trace = MessageTrace.start(settings, instance.client());
        if (settings.isCallbackOnPollingThread())
        {
            callbackThreads.pollWith(instance.pollingTurn());
        }
    }

    /** Wait for the sends in flight, as long as a send may take, and end. */
    @Override
    public void close()
    {
        instance.pollingTurn().leave();
        limit.awaitEmpty(settings.getSendMsgTimeout());
        isClosed = true;
        instance.abandonRequests(origin);
        if (null != trace)
        {
            trace.close();
        }
        instance.leave();
        // Sends with a longer timeout than that of the producer may still call back.
        callbackThreads.close();
    }

    public PerigeeClient client()
    {
        return instance.client();
    }

    SendOrigin origin()
    {
        return origin;
    }

    boolean isClosed()
    {
        return isClosed;
    }

    public void callbackExecutor(final ExecutorService executor)
    {
        callbackExecutor = null == executor ? callbackThreads : executor;
    }

    /** Run these hooks of the application from now on, and the trace if there is one. */
    public void hooks(final SendHooks registered)
    {
        final SendHooks all = registered.withTrace(trace);
        hooks = SendHooks.NONE == all ? null : all;
    }

    /** Null without hooks and trace. */
    SendHooks hooks()
    {
        return hooks;
    }

    /** That of a broker of a topic that this producer has sent to, or null. */
    String address(final MessageQueue queue)
    {
        return instance.route(queue.getTopic()).address(queue.getBrokerName());
    }

    /**
     * The queues of a topic.
     *
     * @param endsWithFault whether to fail when no broker has the topic; false if it was just created.
     */
    public List<MessageQueue> queues(final String topic, final long timeoutMs, final boolean endsWithFault)
        throws MQClientException
    {
        try
        {
            final ProducerRoute route = instance.route(topic);
            if (!endsWithFault)
            {
                instance.submit(route);
            }
            final long deadlineNs = clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
            final KnownQueues known = await(route, Destination.ALL, deadlineNs - clock.nanoTime(), endsWithFault);
            if (route.startWarmUp())
            {
                instance.submit(new ConnectionWait(route));
                route.awaitWarmUp(deadlineNs - clock.nanoTime());
            }
            return Destination.copyOf(known.list());
        }
        catch (final InterruptedException ex)
        {
            Thread.currentThread().interrupt();
            throw MQAdminMethods.failure(
                new PerigeeException(ErrorCode.INTERRUPTED, "waiting for the route of " + topic, ex));
        }
    }

    public SendResult send(final Message msg, final Destination destination, final long timeoutMs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        return null == hooks ? sendAndWait(msg, destination, timeoutMs) : sendWithHooks(msg, destination, timeoutMs);
    }

    private SendResult sendWithHooks(final Message msg, final Destination destination, final long timeoutMs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        final HookedSend hooked = beginHooks(msg, destination, timeoutMs, CommunicationMode.SYNC);
        try
        {
            return hooked.onResult(sendAndWait(msg, hooked.destination(), hooked.remainingMs()));
        }
        catch (final Exception ex)
        {
            hooked.onFailure(ex);
            throw ex;
        }
    }

    private SendResult sendAndWait(final Message msg, final Destination destination, final long timeoutMs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        final SendOperation send =
            prepare(msg, destination, timeoutMs, 1 + settings.getRetryTimesWhenSendFailed(), true);
        // Of two half messages a check would commit the one that is left, and a recall would miss a delayed one.
        send.retryUnlessOk(settings.isRetryAnotherBrokerWhenNotStoreOK() &&
            !(msg instanceof HalfMessage) && !send.message().isDelayed());

        return awaitResult(send, timeoutMs);
    }

    /**
     * Recall a delayed message, and return its id. No hook runs, and a broker that takes no messages is asked too.
     */
    public String recall(final String topic, final String recallHandle, final long timeoutMs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        Validators.checkTopic(topic);
        final RecallHandle handle = RecallHandle.parse(Namespace.of(client().context()), topic, recallHandle);
        final long startNs = clock.nanoTime();
        final long deadlineNs = startNs + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        final MessageQueue queue = new MessageQueue(topic, handle.brokerName(), 0);
        final ProducerRoute route = instance.route(topic);
        await(route, Destination.queue(queue), deadlineNs - startNs, true);
        final EncodedMessage recall = EncodedMessage.recall(handle);
        acquire(recall, deadlineNs, timeoutMs);

        final SendResult result =
            awaitResult(new SendOperation(origin, route, recall, queue, 0, 1, startNs, deadlineNs), timeoutMs);
        if (SendStatus.SEND_OK != result.getSendStatus())
        {
            throw rethrown(SendFailure.refused(ErrorCode.SLAVE_NOT_AVAILABLE, topic, handle.brokerName()));
        }

        return handle.msgId();
    }

    private SendResult awaitResult(final SendOperation send, final long timeoutMs)
        throws MQClientException, RemotingException, MQBrokerException, InterruptedException
    {
        instance.sendAndPoll(releasing(send));
        try
        {
            return runtime.get(send, TimeUnit.MILLISECONDS.toNanos(timeoutMs + GRACE_MS));
        }
        catch (final ExecutionException ex)
        {
            throw rethrown(send.isOutOfRetries() && ex.getCause() instanceof final MQBrokerException last ?
                SendFailure.outOfRetries(send, last, clock.nanoTime()) : ex.getCause());
        }
        catch (final TimeoutException ex)
        {
            throw new RemotingTimeoutException(send.route().brokers(), timeoutMs, ex);
        }
    }

    public void sendOneway(final Message msg, final Destination destination, final long timeoutMs)
        throws MQClientException, RemotingException, InterruptedException
    {
        // A refused message is not stored, so another broker can take it, as during a drain.
        final int maxAttempts = 1 + settings.getRetryTimesWhenSendFailed();
        if (null == hooks)
        {
            startOneway(prepare(msg, destination, timeoutMs, maxAttempts, true));
            return;
        }
        final HookedSend hooked = beginHooks(msg, destination, timeoutMs, CommunicationMode.ONEWAY);
        try
        {
            startOneway(prepare(msg, hooked.destination(), hooked.remainingMs(), maxAttempts, true));
            hooked.onResult(null);
        }
        catch (final Exception ex)
        {
            hooked.onFailure(ex);
            throw ex;
        }
    }

    private void startOneway(final SendOperation send)
    {
        final int lengthBytes = send.message().lengthBytes();
        send.whenEnded((result, failure) ->
        {
            if (null != failure)
            {
                logUnreported(failure);
            }
            release(lengthBytes, failure);
        });
        instance.send(send);
    }

    /** Only each power of two gets a line, so that an outage does not fill the log. */
    private void logUnreported(final Throwable failure)
    {
        final long count = unreportedCount.incrementAndGet();
        if (1 == Long.bitCount(count))
        {
            LOGGER.log(System.Logger.Level.WARNING, "producer group " + settings.getProducerGroup() + " has had " +
                count + " failures of sends that are one-way or have no callback. The last: " + failure.getMessage());
        }
    }

    public void sendAsync(
        final Message msg, final Destination destination, final long timeoutMs, final SendCallback callback)
    {
        if (null == hooks)
        {
            startAsync(msg, destination, timeoutMs, callback);
            return;
        }
        try
        {
            final HookedSend hooked = beginHooks(msg, destination, timeoutMs, CommunicationMode.ASYNC);
            startAsync(msg, hooked.destination(), hooked.remainingMs(), hooked.before(callback));
        }
        catch (final MQClientException | InterruptedException ex)
        {
            failAsync(callback, ex);
        }
    }

    private void startAsync(
        final Message msg, final Destination destination, final long timeoutMs, final SendCallback callback)
    {
        try
        {
            final SendOperation send =
                prepare(msg, destination, timeoutMs, 1 + settings.getRetryTimesWhenSendAsyncFailed(), false);
            send.whenEnded(new Callback(callback, send.message().lengthBytes()));
            instance.send(send);
        }
        catch (final MQClientException | RemotingException | InterruptedException ex)
        {
            failAsync(callback, ex);
        }
    }

    private void failAsync(final SendCallback callback, final Exception failure)
    {
        if (failure instanceof InterruptedException)
        {
            Thread.currentThread().interrupt();
        }
        execute(() -> callBack(callback, null, failure));
    }

    /** As in RocketMQ, no hook runs for a message that is not valid, or whose route or selector fails at once. */
    private HookedSend beginHooks(
        final Message msg, final Destination wanted, final long timeoutMs, final CommunicationMode mode)
        throws MQClientException, InterruptedException
    {
        final Destination destination = destinationOf(msg, wanted);
        final HookedSend hooked = new HookedSend(settings, client().context(), msg, mode, timeoutMs);
        final ProducerRoute route = instance.route(msg.getTopic());
        if (CommunicationMode.ASYNC != mode)
        {
            await(route, destination, TimeUnit.MILLISECONDS.toNanos(timeoutMs), true);
        }
        hooked.begin(hooks, route, destination, turns.get(turnIndex()));
        return hooked;
    }

    private SendOperation prepare(
        final Message msg,
        final Destination wanted,
        final long timeoutMs,
        final int maxAttempts,
        final boolean waitsForRoute)
        throws MQClientException, RemotingTooMuchRequestException, InterruptedException
    {
        final long startNs = clock.nanoTime();
        final long deadlineNs = startNs + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        final Destination destination = destinationOf(msg, wanted);
        final EncodedMessage message = EncodedMessage.of(msg, settings);
        final ProducerRoute route = instance.route(msg.getTopic());
        final KnownQueues known = waitsForRoute ? await(route, destination, deadlineNs - startNs, true) : route.known();
        final boolean isDecided = known.sufficeFor(destination);
        final MessageQueue queue = isDecided ? destination.queue(route.topic(), known.list()) : null;
        if (Thread.interrupted())
        {
            throw new InterruptedException();
        }
        acquire(message, deadlineNs, timeoutMs);

        final int number = null == queue ? turns.getAndIncrement(turnIndex()) : 0;
        final SendOperation send =
            new SendOperation(origin, route, message, queue, number, maxAttempts, startNs, deadlineNs);
        send.takeAnyBroker(takesAnyBroker);
        return isDecided ? send : send.decideLater(destination.snapshot());
    }

    private int turnIndex()
    {
        return (int)(runtime.callerThreadId() % TURN_COUNT) * TURN_STRIDE;
    }

    /** A reply has its queue, whatever the caller wants. */
    private Destination destinationOf(final Message msg, final Destination wanted)
    {
        if (null == msg || !Replies.TOPIC.equals(msg.getTopic()))
        {
            return wanted;
        }
        final Destination destination = ReplyDestination.of(msg, wanted);
        final ProducerRoute route = instance.route(Replies.TOPIC);
        if (!route.known().sufficeFor(destination))
        {
            instance.submit(route);
        }
        return destination;
    }

    private void acquire(final EncodedMessage message, final long deadlineNs, final long timeoutMs)
        throws RemotingTooMuchRequestException, InterruptedException
    {
        if (!tryAcquire(message.lengthBytes()) && !awaitRoom(message, deadlineNs))
        {
            throw new RemotingTooMuchRequestException("send timed out after " + timeoutMs +
                " ms because too many sends are in flight: " + limit.sends() +
                " sends (backPressureForAsyncSendNum, backPressureForAsyncSendSize)");
        }
    }

    private boolean tryAcquire(final int lengthBytes)
    {
        return limit.tryAcquire(lengthBytes, SendPace.MIN_BYTES) || limit.tryAcquire(lengthBytes, pacedBytes());
    }

    private long pacedBytes()
    {
        return null == pace ? Long.MAX_VALUE : pace.maxBytes(clock.nanoTime());
    }

    private void release(final int lengthBytes, final Throwable failure)
    {
        if (null != pace && null == failure)
        {
            pace.onStored(lengthBytes);
        }
        limit.release(lengthBytes);
    }

    private boolean awaitRoom(final EncodedMessage message, final long deadlineNs) throws InterruptedException
    {
        // A callback must not wait: the room may be held by the sends whose callbacks wait for its thread.
        if (TaskThreads.isInCallback() && limit.tryAcquireReserve(message.lengthBytes()))
        {
            return true;
        }
        instance.pollingTurn().leave();
        while (true)
        {
            final long maxBytes = pacedBytes();
            final long remainingNs = deadlineNs - clock.nanoTime();
            final long waitNs = Long.MAX_VALUE == maxBytes ? remainingNs : Math.min(remainingNs, SendPace.REVIEW_NS);
            final boolean hasRoom = limit.acquire(message.lengthBytes(), maxBytes, waitNs);
            if (hasRoom || waitNs == remainingNs)
            {
                return hasRoom;
            }
        }
    }

    private SendOperation releasing(final SendOperation send)
    {
        final int lengthBytes = send.message().lengthBytes();
        send.whenEnded((result, failure) -> release(lengthBytes, failure));
        return send;
    }

    static KnownQueues await(
        final ProducerRoute route, final Destination destination, final long timeoutNs, final boolean endsWithFault)
        throws MQClientException, InterruptedException
    {
        final KnownQueues known = route.await(destination, timeoutNs, endsWithFault);
        if (!known.sufficeFor(destination))
        {
            throw SendFailure.noRoute(route, known.fault());
        }
        return known;
    }

    private void callBackStored()
    {
        if (!stored.isEmpty())
        {
            final Runnable[] run = stored.toArray(new Runnable[stored.size()]);
            stored.clear();
            start(run);
        }
    }

    /** Throws nothing: the thread that has ended these sends has other sends to end. */
    private void start(final Runnable[] callbacks)
    {
        if (callbackThreads == callbackExecutor)
        {
            logged(() -> callbackThreads.executeAll(callbacks));
            return;
        }
        for (final Runnable callback : callbacks)
        {
            logged(() -> execute(callback));
        }
    }

    private static void logged(final Runnable start)
    {
        try
        {
            start.run();
        }
        catch (final RuntimeException | OutOfMemoryError ex)
        {
            LOGGER.log(System.Logger.Level.WARNING, "a SendCallback could not be started", ex);
        }
    }

    /** Run a callback in a thread for callbacks. */
    void execute(final Runnable callback)
    {
        final Executor executor = callbackExecutor;
        if (callbackThreads == executor)
        {
            executor.execute(callback);
            return;
        }

        // An executor may run a task in its caller, which would stall the I/O of all clients.
        final AtomicReference<Thread> caller = new AtomicReference<>(Thread.currentThread());
        try
        {
            executor.execute(() ->
            {
                if (Thread.currentThread() == caller.get())
                {
                    callbackThreads.execute(callback);
                }
                else
                {
                    callback.run();
                }
            });
            caller.set(null);
        }
        catch (final RejectedExecutionException ex)
        {
            callbackThreads.execute(callback); // the application's own executor has ended or is full
        }
    }

    private void callBack(final SendCallback callback, final SendResult result, final Throwable failure)
    {
        try
        {
            if (null != callback && null == failure)
            {
                callback.onSuccess(result);
            }
            else if (null != callback)
            {
                callback.onException(failure);
            }
            else if (null != failure)
            {
                logUnreported(failure);
            }
        }
        catch (final Throwable ex)
        {
            ClientRuntime.current().onListenerFailure(ex);
            LOGGER.log(System.Logger.Level.WARNING, "a SendCallback threw", ex);
        }
    }

    /** The exception of a failed send, with the stack of the thread that waited for it. */
    private static RuntimeException rethrown(final Throwable failure)
        throws MQClientException, RemotingException, MQBrokerException
    {
        failure.setStackTrace(new Throwable().getStackTrace());
        if (failure instanceof MQClientException)
        {
            throw (MQClientException)failure;
        }
        if (failure instanceof MQBrokerException)
        {
            throw (MQBrokerException)failure;
        }
        if (failure instanceof RemotingException)
        {
            throw (RemotingException)failure;
        }
        return new IllegalStateException(failure);
    }

    /** Takes the outcome of an asynchronous send to a thread for callbacks. */
    private final class Callback implements SendOperation.Outcome, Runnable
    {
        private final SendCallback callback;
        private final int lengthBytes;
        private SendResult result;
        private Throwable failure;

        Callback(final SendCallback callback, final int lengthBytes)
        {
            this.callback = callback;
            this.lengthBytes = lengthBytes;
        }

        @Override
        public void onEnded(final SendResult sendResult, final Throwable sendFailure)
        {
            result = sendResult;
            failure = sendFailure;
            if (null == sendFailure)
            {
                // Only an answer brings a result: an asynchronous send keeps none from an earlier attempt.
                stored.add(this);
            }
            else
            {
                start(new Runnable[]{this});
            }
        }

        @Override
        public void run()
        {
            // Only now, so that callbacks that wait for a thread are bounded too.
            release(lengthBytes, failure);
            callBack(callback, result, failure);
        }
    }
}
