package io.perigee.client.internal.classic.hook;

import io.perigee.client.ClientConfig;
import io.perigee.client.ClientContext;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.client.internal.shared.Namespace;
import io.perigee.client.internal.shared.OwnTopicCreation;
import io.perigee.client.internal.shared.thread.SharedRunner;
import io.perigee.common.message.MessageConst;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The message trace of a producer or consumer. Any thread adds records without waiting, and an I/O thread publishes
 * them in batches. Records that find no room are dropped and counted.
 */
public final class MessageTrace implements Agent
{
    /** Of all records that wait, in characters. */
    private static final int MAX_WAITING_LENGTH = 4 * 1024 * 1024;
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");
    private static final String DEFAULT_TOPIC = "RMQ_SYS_TRACE_TOPIC";
    /** Of a batch with several records, in characters. */
    private static final int BATCH_LENGTH = 32 * 1024;
    private static final int MAX_UTF8_BYTES_PER_CHAR = 3;
    private static final int BATCHES_PER_CYCLE = 8;
    private static final long LINGER_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Without a session for so long, any other broker will do. */
    private static final long MOVE_NS = TimeUnit.SECONDS.toNanos(10);
    private static final long WARNING_INTERVAL_NS = TimeUnit.MINUTES.toNanos(1);

    private final Queue<TraceRecord> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicInteger waitingLength = new AtomicInteger();
    /** Sends whose records are still to come. */
    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicLong droppedCount = new AtomicLong();
    private final PerigeeClient client;
    private final NanoClock clock;
    private final String topic;
    private final OwnTopicCreation creation;
    private final SharedRunner runner;
    /** Null until the first record. */
    private Publisher publisher;
    /** Waits for room in the publisher; null for none. */
    private OutgoingMessage batch;
    private ErrorCode lastRefusal = ErrorCode.OK;
    private long flushNs;
    private long connectedNs;
    private long nextWarningNs;

    private MessageTrace(final PerigeeClient owner, final String topic)
    {
        this.client = owner.auxiliary();
        this.clock = client.context().nanoClock();
        this.topic = Namespace.of(client.context()).qualify(topic);
        this.creation = new OwnTopicCreation(this.topic, client::admin, clock);
        this.runner = new SharedRunner(this, owner.context(), () -> false);
        this.flushNs = clock.nanoTime();
        this.nextWarningNs = flushNs;
    }

    /**
     * Start the trace of a client.
     *
     * @param client which must be open until {@link #close()} has returned.
     * @return null if the settings do not enable it.
     */
    public static MessageTrace start(final ClientConfig settings, final PerigeeClient client)
    {
        if (!settings.isEnableTrace())
        {
            return null;
        }
        final MessageTrace trace = new MessageTrace(client, topicOf(settings));
        trace.runner.start();
        return trace;
    }

    public static String topicOf(final ClientConfig settings)
    {
        final String custom = settings.getTraceTopic();
        return null == custom || custom.isBlank() ? DEFAULT_TOPIC : custom;
    }

    /** Publish the records that wait, within the close timeout, and end. Idempotent. */
    public void close()
    {
        runner.close(() -> CloseHelper.closeAll(creation, this::closePublisher));
    }

    @Override
    public int doWork()
    {
        if (null == publisher && waiting.isEmpty())
        {
            return 0;
        }

        final long nowNs = clock.nanoTime();
        int workCount = pollPublisher(nowNs);
        for (int i = 0; i < BATCHES_PER_CYCLE && publisher.isConnected() && publishBatch(nowNs); i++)
        {
            workCount++;
        }
        if (nowNs - nextWarningNs >= 0 && (droppedCount.get() > 0 || isBlocked() || isRefused()))
        {
            nextWarningNs = nowNs + WARNING_INTERVAL_NS;
            warn();
        }
        return workCount;
    }

    /** Runs in a thread of its own, so it may wait. */
    @Override
    public void onClose()
    {
        final IdleStrategy idleStrategy = client.context().idleStrategy().get();
        final long deadlineNs = clock.nanoTime() + client.context().get(ClientContext.CLOSE_TIMEOUT);
        while (hasWork() && !isBlocked() && clock.nanoTime() - deadlineNs < 0)
        {
            flushNs = clock.nanoTime();
            idleStrategy.idle(doWork());
        }
        droppedCount.addAndGet(waiting.size());
        if (droppedCount.get() > 0)
        {
            warn();
        }
    }

    @Override
    public String roleName()
    {
        return "message trace";
    }

    /** The trace of a client that reads the trace would never end. */
    boolean covers(final String messageTopic)
    {
        return !topic.equals(Namespace.of(client.context()).qualify(messageTopic));
    }

    /** A send has begun (1), or has added its records (-1). The close waits for it. */
    void onOpenSends(final int change)
    {
        openCount.addAndGet(change);
    }

    void add(final TraceRecord record)
    {
        final int length = record.text().length();
        final int total = waitingLength.addAndGet(length);
        if (total > MAX_WAITING_LENGTH)
        {
            waitingLength.addAndGet(-length);
            droppedCount.incrementAndGet();
            return;
        }
        waiting.add(record);
        if (total >= BATCH_LENGTH && total - length < BATCH_LENGTH)
        {
            runner.wake();
        }
    }

    private boolean hasWork()
    {
        return openCount.get() > 0 || !waiting.isEmpty() || null != batch ||
            null != publisher && publisher.inFlight() > 0;
    }

    /** Whether only an operator can make the trace work. */
    private boolean isBlocked()
    {
        return creation.isRefused() || null != publisher && ErrorCode.OK != publisher.topic().refusal();
    }

    private boolean isRefused()
    {
        return ErrorCode.OK != lastRefusal;
    }

    private void closePublisher()
    {
        if (null != publisher)
        {
            publisher.closeNow();
        }
    }

    private int pollPublisher(final long nowNs)
    {
        if (null == publisher || !publisher.isConnected() && nowNs - connectedNs >= MOVE_NS)
        {
            closePublisher();
            publisher = client.addAgentPublisher(topic, "").ackHandler(
                (sequence, count, status, queueId, queueOffset, position, recordLengthBytes) ->
                lastRefusal = 0 == status ? lastRefusal : ErrorCode.of(status));
            connectedNs = nowNs;
        }
        final int workCount = publisher.poll();
        connectedNs = publisher.isConnected() ? nowNs : connectedNs;
        if (creation.poll(ErrorCode.TOPIC_NOT_FOUND == publisher.topic().fault() ? publisher.broker().name() : null))
        {
            publisher.topic().refresh();
        }
        return workCount;
    }

    private boolean publishBatch(final long nowNs)
    {
        if (null == batch)
        {
            if (waiting.isEmpty() || nowNs - flushNs < 0 && waitingLength.get() < BATCH_LENGTH)
            {
                return false;
            }
            batch = nextBatch();
            flushNs = waiting.isEmpty() ? nowNs + LINGER_NS : flushNs;
        }

        final long result = publisher.offer(batch);
        if (Publisher.MESSAGE_TOO_LARGE == result)
        {
            lastRefusal = ErrorCode.MESSAGE_TOO_LARGE;
        }
        else if (result < 0)
        {
            return false;
        }
        batch = null;
        return true;
    }

    private OutgoingMessage nextBatch()
    {
        final int maxLength = Math.min(BATCH_LENGTH, publisher.maxMessageLengthBytes() / MAX_UTF8_BYTES_PER_CHAR);
        final int maxKeysLength = publisher.maxAttributesLengthBytes() / MAX_UTF8_BYTES_PER_CHAR;
        final StringBuilder text = new StringBuilder();
        final Set<String> keys = new LinkedHashSet<>();
        int keysLength = 0;
        TraceRecord next;
        while (null != (next = waiting.peek()))
        {
            keysLength += next.keys().stream().mapToInt((key) -> key.length() + 1).sum();
            if (!text.isEmpty() && (text.length() + next.text().length() > maxLength || keysLength > maxKeysLength))
            {
                break;
            }
            text.append(waiting.remove().text());
            keys.addAll(next.keys());
        }
        waitingLength.addAndGet(-text.length());

        final byte[] keyBytes = String.join(MessageConst.KEY_SEPARATOR, keys).getBytes(StandardCharsets.UTF_8);
        final byte[] body = text.toString().getBytes(StandardCharsets.UTF_8);
        return new OutgoingMessage()
            .keys(new UnsafeBuffer(keyBytes), 0, keyBytes.length).body(new UnsafeBuffer(body), 0, body.length);
    }

    private String describe(final ErrorCode code)
    {
        return !AccessRefusals.contains(code) ? code.sentence() + " (" + code.label() + ")" :
            MQAdminMethods.failure(new PerigeeException(code, publisher.topic().explanation(code))).getErrorMessage();
    }

    private void warn()
    {
        final ErrorCode code = isRefused() || null == publisher ? lastRefusal : publisher.fault();
        final String reason = creation.isRefused() ? creation.explanation() : ErrorCode.OK == code ?
            "the broker takes them too slowly" : describe(code);
        LOGGER.log(System.Logger.Level.WARNING, "the message trace in " + topic + " is incomplete, with " +
            droppedCount.getAndSet(0) + " records dropped: " + reason);
        lastRefusal = ErrorCode.OK;
    }
}
