package io.perigee.faultlab.cluster;

import io.perigee.broker.history.History;
import io.perigee.broker.history.MessageContent;
import io.perigee.broker.history.SentMessages;
import io.perigee.broker.history.SentMessages.Outcome;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.message.Message;
import io.perigee.faultlab.experiment.Counts;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerProcess;
import io.perigee.journal.record.RecordView;
import io.perigee.perf.scenario.LatencyRecorder;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shutdown;
import org.HdrHistogram.Histogram;
import org.agrona.concurrent.UnsafeBuffer;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

import static io.perigee.faultlab.process.BrokerCluster.QUEUES;
import static io.perigee.faultlab.process.BrokerCluster.TOPIC;

/**
 * Classic producers that send from one thread at a rate, and the check of all that they have sent. Used by one thread.
 */
final class ClassicLoad implements AutoCloseable
{
    /**
     * How often a message may be stored: once for each attempt of its producer. When producers are idempotent, this is
     * 1: no duplicates.
     */
    static final int MAX_COPIES = 3;
    /** Time after a fault in which a producer may still send to the lost broker. */
    static final long ELSEWHERE_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int PRODUCERS = 2;
    private static final int BODY_LENGTH = 100;
    private static final int BURST = 64;
    private static final int POLL_LIMIT = 512;
    private static final long IDLE_NS = 50_000;
    private static final long CHECK_NS = 10_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final Duration START_TIMEOUT = Duration.ofSeconds(40);

    private final BrokerCluster cluster;
    private final Counts counts;
    private final long ratePerSecond;
    private final History history;
    private final List<DefaultMQProducer> producers = new ArrayList<>();
    /** By id of the message, less one. */
    private final List<ClassicSend> sends = new ArrayList<>();
    private final long[][] lastIds;
    private long faultNs = Long.MAX_VALUE;

    /**
     * Start the producers, and wait until they know all queues.
     *
     * @param cluster              to send to.
     * @param ratePerSecond        of all producers together.
     * @param areSlowBrokersAvoided as in {@code setSendLatencyFaultEnable}.
     * @param counts               of the run.
     */
    ClassicLoad(
        final BrokerCluster cluster,
        final long ratePerSecond,
        final boolean areSlowBrokersAvoided,
        final Counts counts) throws MQClientException
    {
        this.cluster = cluster;
        this.counts = counts;
        this.ratePerSecond = ratePerSecond;
        final int queueCount = cluster.brokerCount() * QUEUES;
        history = History.ofClassicProducers(queueCount);
        lastIds = new long[queueCount][PRODUCERS];
        for (int i = 0; i < PRODUCERS; i++)
        {
            final DefaultMQProducer producer = new DefaultMQProducer("faultlab-" + i);
            producer.setNamesrvAddr(cluster.nameServers());
            producer.setSendLatencyFaultEnable(areSlowBrokersAvoided);
            producers.add(producer);
            producer.start();
            final Deadline deadline = Deadline.after(TIMEOUT);
            while (knownQueues(producer) < queueCount)
            {
                require(!deadline.isOver(), "a producer does not know all queues");
                LockSupport.parkNanos(IDLE_NS);
            }
        }
    }

    /** Number of queues that a producer knows: none before the first broker has registered the topic. */
    private static int knownQueues(final DefaultMQProducer producer)
    {
        try
        {
            return producer.fetchPublishMessageQueues(TOPIC).size();
        }
        catch (final MQClientException ex)
        {
            return 0;
        }
    }

    /** Send for a time. */
    void drive(final Duration duration)
    {
        drive(duration, () -> false);
    }

    /**
     * Send until a condition holds, which is evaluated every ten milliseconds.
     *
     * @return false if the time has passed before.
     */
    boolean drive(final Duration timeout, final BooleanSupplier isDone)
    {
        final Deadline deadline = Deadline.after(timeout);
        final long startNs = System.nanoTime();
        long checkNs = startNs;
        long scheduled = 0;
        while (!deadline.isOver())
        {
            final long nowNs = System.nanoTime();
            if (nowNs - checkNs >= 0)
            {
                Shutdown.check();
                if (isDone.getAsBoolean())
                {
                    return true;
                }
                checkNs = nowNs + CHECK_NS;
            }
            final long due = Math.round((double)(nowNs - startNs) * ratePerSecond / TimeUnit.SECONDS.toNanos(1));
            for (int i = 0; i < BURST && scheduled < due; i++, scheduled++)
            {
                send();
            }
            if (scheduled >= due)
            {
                LockSupport.parkNanos(IDLE_NS);
            }
        }
        return isDone.getAsBoolean();
    }

    /** Send until a broker that was started is ready. */
    void awaitReady(final BrokerProcess broker)
    {
        drive(START_TIMEOUT, () -> broker.isReady() || !broker.isAlive());
        broker.awaitReady(Duration.ofMillis(1));
    }

    /** A broker is killed or stopped now. Sends that are in flight may be stored late, twice or not at all. */
    void onFault()
    {
        faultNs = System.nanoTime();
    }

    /** Wait until all sends have succeeded or failed. */
    void awaitOutcomes()
    {
        require(Deadline.after(TIMEOUT).await(() -> sends.stream().allMatch(ClassicSend::isDone)),
            "sends have no outcome");
    }

    /** What was sent; and what is stored, after {@link #check()}. */
    History history()
    {
        return history;
    }

    /** Latencies of stored messages that were sent in a time. */
    Histogram latencies(final long fromNs, final long toNs)
    {
        final Histogram histogram = LatencyRecorder.newHistogram();
        sends.stream().filter((send) -> isBetween(send, fromNs, toNs) && null == send.failure())
            .forEach((send) -> histogram.recordValue(Math.min(send.latencyNs(), LatencyRecorder.HIGHEST_NS)));
        return histogram;
    }

    /** Fail if a message that was sent in a time has failed. */
    void checkAllStored(final long fromNs, final long toNs)
    {
        final List<ClassicSend> failed = sends.stream()
            .filter((send) -> isBetween(send, fromNs, toNs) && null != send.failure()).toList();
        if (!failed.isEmpty())
        {
            final ClassicSend first = failed.get(0);
            throw new AssertionError(failed.size() + " sends failed, the first one " +
                TimeUnit.NANOSECONDS.toMillis(first.startNs() - Math.min(faultNs, first.startNs())) +
                " ms after the fault: " + first.failure());
        }
    }

    /**
     * Read all queues after all outcomes, and fail if an acknowledged message is missing, or its queue has another
     * order.
     */
    void check()
    {
        for (int i = 0; i < sends.size(); i++)
        {
            final ClassicSend send = sends.get(i);
            if (null == send.failure())
            {
                history.onAcknowledged(i + 1, queue(BrokerCluster.indexOf(send.queue().getBrokerName()),
                    send.queue().getQueueId()), send.queueOffset(), SentMessages.UNKNOWN, history.era());
            }
            else
            {
                history.sent().onOutcome(i + 1, Outcome.UNKNOWN);
                counts.count("sends without an answer");
            }
        }

        final long[] ends = new long[lastIds.length];
        try (PerigeeClient client = cluster.connect())
        {
            for (int broker = 0; broker < cluster.brokerCount(); broker++)
            {
                read(client, broker, ends);
            }
        }
        history.verify(ends);
        counts.add("messages acknowledged", history.acknowledgedCount());
        counts.add("messages read", history.readCount());
    }

    @Override
    public void close()
    {
        producers.forEach(DefaultMQProducer::shutdown);
    }

    private void send()
    {
        final long id = history.sent().add(0, 0, BODY_LENGTH);
        final byte[] body = new byte[BODY_LENGTH];
        MessageContent.writeBody(new UnsafeBuffer(body), 0, id, BODY_LENGTH);
        final Message message = new Message(TOPIC, MessageContent.tag(id), body);
        message.setFlag(MessageContent.userFlag(id));
        for (int i = 0; i < MAX_COPIES; i++)
        {
            history.sent().onSent(id);
        }
        final ClassicSend send = new ClassicSend(System.nanoTime());
        sends.add(send);
        try
        {
            producers.get(producer(id)).send(message, send);
        }
        catch (final Exception ex)
        {
            throw new RunException("a producer does not run: " + ex.getMessage(), ex);
        }
    }

    private void read(final PerigeeClient client, final int broker, final long[] ends)
    {
        final String name = BrokerCluster.brokerName(broker);
        final Subscription subscription = new Subscription().broker(name).topic(TOPIC).fromEarliest();
        try (Admin admin = client.admin(name); Subscriber subscriber = client.addSubscriber(subscription))
        {
            for (int queueId = 0; queueId < QUEUES; queueId++)
            {
                ends[queue(broker, queueId)] = admin.queueOffsets(TOPIC, queueId).maxOffset();
            }
            final long[] next = new long[ends.length];
            final boolean isOver = Deadline.after(TIMEOUT).await(() ->
            {
                int count;
                do
                {
                    count = subscriber.poll((message) -> onMessage(broker, message, next), POLL_LIMIT);
                }
                while (count > 0);
                return Arrays.equals(next, queue(broker, 0), queue(broker, QUEUES),
                    ends, queue(broker, 0), queue(broker, QUEUES));
            });
            require(isOver, "the queues of " + name + " cannot be read to their ends " + Arrays.toString(ends) +
                ", but to " + Arrays.toString(next) + "; " + subscriber.fault());
        }
    }

    private void onMessage(final int broker, final RecordView message, final long[] next)
    {
        final int queue = queue(broker, message.queueId());
        require(message.queueOffset() == next[queue], "a reader of queue " + queue + " received offset " +
            message.queueOffset() + " instead of " + next[queue]);
        next[queue]++;
        final long id = history.onRead(queue, message, history.era());
        final long[] last = lastIds[queue];
        if (id > last[producer(id)])
        {
            last[producer(id)] = id;
        }
        else
        {
            counts.count("messages stored late or again by a retry");
            require(wasInFlightAtFault(sends.get((int)id - 1)), "message " + id + " of queue " + queue +
                " comes after " + last[producer(id)] + ", which its producer sent later");
        }
    }

    /** Only these messages are sent again, and so may be out of order. */
    private boolean wasInFlightAtFault(final ClassicSend send)
    {
        return Long.MAX_VALUE != faultNs && send.endNs() - faultNs >= 0 && send.startNs() - faultNs < ELSEWHERE_NS;
    }

    private static boolean isBetween(final ClassicSend send, final long fromNs, final long toNs)
    {
        return send.startNs() - fromNs >= 0 && send.startNs() - toNs < 0;
    }

    private static int producer(final long id)
    {
        return (int)(id % PRODUCERS);
    }

    /** Number of a queue among those of all brokers. */
    static int queue(final int broker, final int queueId)
    {
        return broker * QUEUES + queueId;
    }

    private static void require(final boolean isTrue, final String message)
    {
        if (!isTrue)
        {
            throw new AssertionError(message);
        }
    }
}
