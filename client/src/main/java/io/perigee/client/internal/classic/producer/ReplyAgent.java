package io.perigee.client.internal.classic.producer;

import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.internal.classic.message.MessageExtReader;
import io.perigee.client.internal.shared.Replies;
import io.perigee.client.internal.shared.ReplyInbox;
import io.perigee.client.internal.shared.thread.ClientRuntime;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageAccessor;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageQueue;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Receives the replies for the producers of a {@link ClientInstance}, at each broker that they may send a request to,
 * and ends requests at their timeouts. Runs in an I/O thread.
 */
final class ReplyAgent implements Agent
{
    private static final int POLL_LIMIT = 256;

    private final Map<String, Broker> brokers = new ConcurrentHashMap<>();
    private final Map<Long, PendingRequest> pending = new ConcurrentHashMap<>();
    private final Set<PendingRequest> byDeadline;
    private final AtomicLong lastId = new AtomicLong();
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private final MessageExtReader reader = new MessageExtReader();
    private final PerigeeClient client;
    private final NanoClock clock;
    private final String tag;
    private final SharedRunner runner;
    private volatile boolean isAwaited;

    /**
     * @param owner which must be open until {@link #close()} has returned.
     */
    ReplyAgent(final PerigeeClient owner)
    {
        this.client = owner.auxiliary();
        this.clock = client.context().nanoClock();
        this.tag = Replies.tag(client.context());
        final long startNs = clock.nanoTime();
        this.byDeadline = new ConcurrentSkipListSet<>(Comparator
            .<PendingRequest>comparingLong((request) -> request.deadlineNs - startNs)
            .thenComparingLong((request) -> request.id));
        this.runner = new SharedRunner(this, owner.context(), () -> isAwaited);
        runner.start();
    }

    /** Mark a message as a request, and wait for its reply from now on. */
    PendingRequest add(final SendOrigin producer, final Message message, final long timeoutMs, final long deadlineNs)
    {
        final PendingRequest request =
            new PendingRequest(lastId.incrementAndGet(), producer, message.getTopic(), timeoutMs, deadlineNs);
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_MESSAGE_REPLY_TO_CLIENT, tag);
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_CORRELATION_ID, Long.toString(request.id));
        MessageAccessor.putProperty(message, MessageConst.PROPERTY_MESSAGE_TTL, Long.toString(timeoutMs));
        pending.put(request.id, request);
        byDeadline.add(request);
        request.whenComplete((reply, failure) ->
        {
            pending.remove(request.id);
            byDeadline.remove(request);
        });
        ClientRuntime.current().onTimer(clock, deadlineNs - clock.nanoTime());
        return request;
    }

    /** End the requests of a producer. */
    void abandon(final SendOrigin producer)
    {
        byDeadline.stream().filter((request) -> producer == request.producer).forEach((request) ->
            request.onException(new MQClientException("the producer was shut down before the reply came", null)));
    }

    /**
     * Wait until no reply from the broker of one of some queues can be missed.
     *
     * @return the same list if that holds for all queues; otherwise those for which it does.
     */
    List<MessageQueue> awaitAny(final List<MessageQueue> queues, final long timeoutNs)
        throws MQClientException, InterruptedException
    {
        if (queues.stream().allMatch((queue) -> broker(queue).isStarted))
        {
            return queues;
        }
        lock.lockInterruptibly();
        try
        {
            long remainingNs = timeoutNs;
            while (true)
            {
                final List<MessageQueue> ready = ready(queues);
                if (!ready.isEmpty())
                {
                    return ready;
                }
                if (remainingNs <= 0 || queues.stream().allMatch((queue) -> broker(queue).isRefused))
                {
                    final PerigeeException failure = broker(queues.get(0)).failure;
                    throw MQAdminMethods.failure(null != failure ? failure :
                        new PerigeeException(ErrorCode.BROKER_UNREACHABLE, "subscribing to " + Replies.TOPIC));
                }
                isAwaited = true;
                runner.wake();
                remainingNs = ClientRuntime.current().awaitNanos(changed, remainingNs);
            }
        }
        finally
        {
            isAwaited = lock.hasWaiters(changed);
            lock.unlock();
        }
    }

    void close()
    {
        runner.close(() -> brokers.values().forEach(Broker::close));
    }

    @Override
    public int doWork()
    {
        int workCount = 0;
        for (final Broker broker : brokers.values())
        {
            workCount += broker.poll();
        }
        final Iterator<PendingRequest> requests = byDeadline.iterator();
        PendingRequest next;
        while (requests.hasNext() && clock.nanoTime() - (next = requests.next()).deadlineNs >= 0)
        {
            next.expire();
            workCount++;
        }
        return workCount;
    }

    @Override
    public String roleName()
    {
        return "replies";
    }

    /** Those at connected brokers, if there are some. */
    private List<MessageQueue> ready(final List<MessageQueue> queues)
    {
        final List<MessageQueue> started = queues.stream().filter((queue) -> broker(queue).isStarted).toList();
        final List<MessageQueue> connected = started.stream().filter((queue) -> broker(queue).isConnected).toList();
        return connected.isEmpty() ? started : connected;
    }

    private Broker broker(final MessageQueue queue)
    {
        return brokers.computeIfAbsent(queue.getBrokerName(), Broker::new);
    }

    /** The inbox at one broker, with its state for the threads of the application. */
    private final class Broker
    {
        private final String name;
        private ReplyInbox inbox;
        private ErrorCode fault = ErrorCode.OK;
        private volatile boolean isStarted;
        private volatile boolean isConnected;
        private volatile boolean isRefused;
        private volatile PerigeeException failure;

        Broker(final String name)
        {
            this.name = name;
        }

        int poll()
        {
            if (null == inbox)
            {
                inbox = new ReplyInbox(name, tag, client::addSubscriber, client::admin, clock);
            }
            final int count = inbox.poll(this::onReply, POLL_LIMIT);
            if (isStarted == inbox.isStarted() && isConnected == inbox.isConnected() &&
                isRefused == inbox.isRefused() && fault == inbox.fault())
            {
                return count;
            }

            lock.lock();
            try
            {
                fault = inbox.fault();
                failure = inbox.failure();
                isRefused = inbox.isRefused();
                isConnected = inbox.isConnected();
                isStarted = inbox.isStarted();
                changed.signalAll();
            }
            finally
            {
                lock.unlock();
            }
            return count + 1;
        }

        void close()
        {
            if (null != inbox)
            {
                inbox.close();
            }
        }

        private void onReply(final RecordView record)
        {
            final PendingRequest request = pending.get(Replies.requestId(record));
            if (null != request)
            {
                final Message reply = reader.read(record, Replies.TOPIC, inbox.broker());
                MessageAccessor.clearProperty(reply, MessageConst.PROPERTY_TAGS);
                MessageAccessor.clearProperty(reply, Replies.BROKER_PROPERTY);
                request.complete(reply);
            }
        }
    }
}
