package io.perigee.broker.simulation;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.journal.storage.StoragePages;
import io.perigee.sim.NetworkSettings;
import org.agrona.BitUtil;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static io.perigee.broker.config.BrokerContext.CHECKPOINT_INTERVAL;
import static io.perigee.broker.config.BrokerContext.CHECKPOINT_LENGTH;
import static io.perigee.broker.config.BrokerContext.DELAY_LEVELS;
import static io.perigee.broker.config.BrokerContext.FLUSH_INTERVAL;
import static io.perigee.broker.config.BrokerContext.HOT_TAIL_LENGTH;
import static io.perigee.broker.config.BrokerContext.KEEP_ALIVE_INTERVAL;
import static io.perigee.broker.config.BrokerContext.LARGE_MESSAGES;
import static io.perigee.broker.config.BrokerContext.MAX_GROUPS;
import static io.perigee.broker.config.BrokerContext.MAX_IN_FLIGHT;
import static io.perigee.broker.config.BrokerContext.MAX_LONG_POLL;
import static io.perigee.broker.config.BrokerContext.MAX_MESSAGE_LENGTH;
import static io.perigee.broker.config.BrokerContext.MAX_PULLS;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES;
import static io.perigee.broker.config.BrokerContext.MAX_QUEUES_PER_TOPIC;
import static io.perigee.broker.config.BrokerContext.MAX_SESSIONS;
import static io.perigee.broker.config.BrokerContext.MAX_TOPICS;
import static io.perigee.broker.config.BrokerContext.OFFSETS_INTERVAL;
import static io.perigee.broker.config.BrokerContext.REASSEMBLY_TIMEOUT;
import static io.perigee.broker.config.BrokerContext.RING_CAPACITY;
import static io.perigee.broker.config.BrokerContext.SESSION_TIMEOUT;
import static io.perigee.broker.config.BrokerContext.SLAB_LENGTH;
import static io.perigee.broker.config.BrokerContext.SLOW_CLIENT_TIMEOUT;
import static io.perigee.journal.JournalContext.QUEUE_FILE_ENTRIES;
import static io.perigee.journal.JournalContext.QUEUE_PAGE_POOL;
import static io.perigee.journal.JournalContext.RETENTION_INTERVAL;
import static io.perigee.journal.JournalContext.RETENTION_LENGTH;

/**
 * Random settings of one run. Limits are small, so that they are reached often, and each kind of fault is on or off and
 * has its own frequency.
 *
 * @param network            until the faults end.
 * @param flushMode          of the broker.
 * @param segmentLength      of the log.
 * @param ringCapacity       of the broker.
 * @param slabLength         of the broker.
 * @param maxInFlight        per session.
 * @param topicCount         number of topics.
 * @param queuesPerTopic     number of queues of each topic.
 * @param publisherCount     number of publishing clients.
 * @param subscriberCount    number of reading clients, half of them in groups.
 * @param hasRivals          whether each group has two or three members.
 * @param maxBodyLength      of a message.
 * @param smallBodyLength    upper limit of a short body.
 * @param largeProbability   that a message is longer than a frame.
 * @param batchProbability   that messages are sent as a batch.
 * @param faultIntervalNs    mean time between two faults.
 * @param powerLossShare     share of the broker's crashes that are power losses.
 * @param checkpointIntervalNs of the broker.
 * @param checkpointLength   of the broker.
 * @param retentionSegments  kept by retention; 0 for all.
 * @param trustedTailLength  of the broker.
 * @param keepAliveIntervalNs of brokers and clients.
 */
public record BrokerSwarm(
    NetworkSettings network,
    FlushMode flushMode,
    int segmentLength,
    int ringCapacity,
    int slabLength,
    int maxInFlight,
    int topicCount,
    int queuesPerTopic,
    int publisherCount,
    int subscriberCount,
    boolean hasRivals,
    int maxBodyLength,
    int smallBodyLength,
    double largeProbability,
    double batchProbability,
    long faultIntervalNs,
    double powerLossShare,
    long checkpointIntervalNs,
    long checkpointLength,
    int retentionSegments,
    long trustedTailLength,
    long keepAliveIntervalNs)
{
    private static final int MIN_SEGMENT_LENGTH = 8192;
    private static final int CLUSTER_PRODUCERS = 10;
    private static final int CLUSTER_CHECKPOINT_FACTOR = 16;
    private static final int SMALL_BODY_LENGTH = 200;
    private static final int MAX_ATTRIBUTES_LENGTH = 64;
    private static final int TRUSTED_TAIL_LENGTH = 64 * 1024;
    private static final long MIN_CHECKPOINT_LENGTH = 1024;
    /** The first retry has the third delay. */
    private static final List<Long> DELAYS_NS = Stream.of(1, 1, 20, 200).map(TimeUnit.MILLISECONDS::toNanos).toList();
    /** More than what stands in a frame beside a body. */
    private static final int FRAME_OVERHEAD = 256;

    public static BrokerSwarm draw(final RandomGenerator random)
    {
        final NetworkSettings network = NetworkSettings.swarm(random);
        final int segmentLength = MIN_SEGMENT_LENGTH << random.nextInt(3);
        final int maxBodyLength = random.nextInt(segmentLength / 4, segmentLength - 512);
        final int fullFrameLength = Math.min(maxBodyLength, network.maxFrameLengthBytes() - FRAME_OVERHEAD);
        // Room for little more than two frames.
        final int minSlabLength = BitUtil.findNextPositivePowerOfTwo(2 * network.maxFrameLengthBytes());
        return new BrokerSwarm(
            network,
            random.nextInt(4) == 0 ? FlushMode.ASYNC : FlushMode.SYNC,
            segmentLength,
            1 << random.nextInt(2, 9),
            random.nextBoolean() ? minSlabLength : minSlabLength << random.nextInt(1, 4),
            random.nextInt(2, 64),
            random.nextInt(1, 4),
            random.nextInt(1, 5),
            random.nextInt(1, 4),
            random.nextInt(2, 5),
            random.nextInt(3) > 0,
            maxBodyLength,
            0 == random.nextInt(3) ? fullFrameLength : SMALL_BODY_LENGTH,
            random.nextBoolean() ? 0.02 : 0.2,
            random.nextBoolean() ? 0 : random.nextDouble() * 0.5,
            TimeUnit.MILLISECONDS.toNanos(random.nextLong(20, 400)),
            random.nextDouble(),
            TimeUnit.MILLISECONDS.toNanos(random.nextLong(1, 150)),
            MIN_CHECKPOINT_LENGTH << random.nextInt(7),
            0 == random.nextInt(3) ? random.nextInt(3, 24) : 0,
            random.nextBoolean() ? TRUSTED_TAIL_LENGTH : random.nextInt(TRUSTED_TAIL_LENGTH),
            TimeUnit.MILLISECONDS.toNanos(100));
    }

    /**
     * Settings for several brokers, whose messages nothing may destroy: brokers in async flush do not lose power, and
     * retention removes nothing.
     */
    static BrokerSwarm drawCluster(final RandomGenerator random)
    {
        final BrokerSwarm drawn = draw(random);
        return new BrokerSwarm(
            drawn.network,
            drawn.flushMode,
            drawn.segmentLength,
            drawn.ringCapacity,
            drawn.slabLength,
            drawn.maxInFlight,
            1,
            drawn.queuesPerTopic,
            CLUSTER_PRODUCERS,
            0,
            false,
            drawn.maxBodyLength,
            drawn.smallBodyLength,
            drawn.largeProbability,
            0,
            drawn.faultIntervalNs,
            drawn.isSync() ? drawn.powerLossShare : 0,
            CLUSTER_CHECKPOINT_FACTOR * drawn.checkpointIntervalNs,
            CLUSTER_CHECKPOINT_FACTOR * drawn.checkpointLength,
            0,
            drawn.trustedTailLength,
            TimeUnit.MILLISECONDS.toNanos(250));
    }

    /** The same settings on a network with another longest frame. The broker enlarges a slab that is too short. */
    public BrokerSwarm withFrameLength(final int lengthBytes)
    {
        return new BrokerSwarm(
            network.withFrameLength(lengthBytes), flushMode, segmentLength, ringCapacity, slabLength, maxInFlight,
            topicCount, queuesPerTopic, publisherCount, subscriberCount, hasRivals, maxBodyLength, smallBodyLength,
            largeProbability, batchProbability, faultIntervalNs, powerLossShare, checkpointIntervalNs, checkpointLength,
            retentionSegments, trustedTailLength, keepAliveIntervalNs);
    }

    /** Set everything that is small or random, so that it wraps, rolls and runs out all the time. */
    void apply(final BrokerContext context)
    {
        context.journal()
            .set(QUEUE_PAGE_POOL, 256 * 1024L)
            .set(QUEUE_FILE_ENTRIES, 200);
        context.set(FLUSH_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20))
            .set(SESSION_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(800))
            .set(KEEP_ALIVE_INTERVAL, keepAliveIntervalNs())
            .set(SLOW_CLIENT_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(600))
            .set(MAX_LONG_POLL, TimeUnit.MILLISECONDS.toNanos(200))
            .set(REASSEMBLY_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(500))
            .set(OFFSETS_INTERVAL, TimeUnit.MILLISECONDS.toNanos(20))
            .set(DELAY_LEVELS, DELAYS_NS)
            .set(CHECKPOINT_INTERVAL, checkpointIntervalNs())
            .set(CHECKPOINT_LENGTH, checkpointLength());
        context.journal().set(RETENTION_LENGTH, (long)retentionSegments() * segmentLength())
            .set(RETENTION_INTERVAL, TimeUnit.MILLISECONDS.toNanos(2));
        applyLimits(context);
        for (int topic = 0; topic < topicCount(); topic++)
        {
            context.initialTopic(topicName(topic), queuesPerTopic());
        }
    }

    private void applyLimits(final BrokerContext context)
    {
        context.set(RING_CAPACITY, ringCapacity)
            .set(SLAB_LENGTH, slabLength)
            .set(MAX_MESSAGE_LENGTH, maxBodyLength)
            .set(BrokerContext.MAX_ATTRIBUTES_LENGTH, MAX_ATTRIBUTES_LENGTH)
            .set(LARGE_MESSAGES, 2)
            .set(MAX_SESSIONS, 64)
            .set(MAX_IN_FLIGHT, maxInFlight)
            .set(MAX_PULLS, 64)
            .set(MAX_TOPICS, 16)
            .set(MAX_QUEUES_PER_TOPIC, 16)
            .set(MAX_QUEUES, 64)
            .set(MAX_GROUPS, 16)
            .set(HOT_TAIL_LENGTH, trustedTailLength);
    }

    public boolean isSync()
    {
        return FlushMode.SYNC == flushMode;
    }

    /** Longest batch that segments of this length can store as a whole, with the headers of its records. */
    int maxBatchLength()
    {
        return Math.min(maxBodyLength, (segmentLength - StoragePages.PAGE_LENGTH - 512) / 2);
    }

    /** Members of a group that must consume all messages; none where some can get lost. */
    int consumerCount()
    {
        return hasRivals() && isSync() && !hasRetention() ? 3 : 0;
    }

    boolean hasRetention()
    {
        return retentionSegments > 0;
    }

    int queueCount()
    {
        return topicCount * queuesPerTopic;
    }

    static String topicName(final int topic)
    {
        return "topic-" + topic;
    }
}
