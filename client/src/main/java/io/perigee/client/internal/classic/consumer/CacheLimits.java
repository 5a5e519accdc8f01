package io.perigee.client.internal.classic.consumer;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Bounds the messages that a consumer keeps in the heap. A limit for several queues is divided equally among them, so
 * that a paused or slow queue cannot take the room of the others. Belongs to the I/O thread.
 */
public final class CacheLimits
{
    private static final long KIB = 1024;
    private static final long MIB = KIB * KIB;
    private static final long MIN_CREDIT_BY_COUNT_BYTES = 64 * KIB;
    private static final long MIN_CREDIT_BYTES = 4 * KIB;

    /** The cached messages of one or more queues. */
    static final class Usage
    {
        private int queueCount;
        private long count;
        private long lengthBytes;

        private void add(final int queues, final long messages, final long bytes)
        {
            queueCount += queues;
            count += messages;
            lengthBytes += bytes;
        }
    }

    /** The part of one queue. */
    final class Share
    {
        private final Usage ofQueue = new Usage();
        private final Usage ofTopic;

        private Share(final Usage ofTopic)
        {
            this.ofTopic = ofTopic;
            add(1, 0, 0);
        }

        /** The queue has these messages now. */
        void update(final int count, final long lengthBytes)
        {
            add(0, count - ofQueue.count, lengthBytes - ofQueue.lengthBytes);
        }

        /** A waiting message has entered its window, and its decompressed body has added so many bytes. */
        void onAdmitted(final int addedBytes)
        {
            add(0, 1, addedBytes);
        }

        /** The queue is not read any more: the others share its room. Idempotent. */
        void leave()
        {
            add(-ofQueue.queueCount, 0, 0);
        }

        /** Whether the queue may get another message. One without any may, however long that is. */
        boolean hasRoom()
        {
            return 0 == ofQueue.count ||
                ofQueue.count < settings.getPullThresholdForQueue() &&
                ofQueue.lengthBytes < settings.getPullThresholdSizeForQueue() * MIB &&
                isBelow(settings.maxCountOfTopic(), ofQueue.count, ofTopic.count, ofTopic) &&
                isBelow(settings.maxMebibytesOfTopic() * MIB, ofQueue.lengthBytes, ofTopic.lengthBytes, ofTopic) &&
                isBelow(settings.maxCountOfAll(), ofQueue.count, ofAll.count, ofAll);
        }

        private void add(final int queues, final long messages, final long bytes)
        {
            ofQueue.add(queues, messages, bytes);
            ofTopic.add(queues, messages, bytes);
            ofAll.add(queues, messages, bytes);
        }
    }

    private final ConsumerOptions settings;
    private final Map<String, Usage> byTopic = new HashMap<>();
    private final Usage ofAll = new Usage();

    public CacheLimits(final ConsumerOptions settings)
    {
        this.settings = settings;
    }

    /** Another queue of a topic is read. */
    Share join(final String topic)
    {
        return new Share(byTopic.computeIfAbsent(topic, (name) -> new Usage()));
    }

    /**
     * Credit of each queue. It bounds the records that wait for room, and leaves half of each length limit to messages
     * that grow when they are decompressed.
     *
     * @param queueCounts of each topic, at all brokers together.
     */
    int creditBytes(final Collection<Integer> queueCounts)
    {
        final int most = queueCounts.stream().mapToInt(Integer::intValue).max().orElse(1);
        final int all = queueCounts.stream().mapToInt(Integer::intValue).sum();
        final long count = Math.min(settings.getPullThresholdForQueue(),
            Math.min(share(settings.maxCountOfTopic(), most), share(settings.maxCountOfAll(), all)));
        final long lengthBytes = Math.min(
            settings.getPullThresholdSizeForQueue() * MIB, share(settings.maxMebibytesOfTopic() * MIB, most));

        return (int)Math.max(
            MIN_CREDIT_BYTES, Math.min(Math.max(MIN_CREDIT_BY_COUNT_BYTES, count * KIB), lengthBytes / 2));
    }

    /** The total counts too: queues may have filled up when they were fewer. */
    private static boolean isBelow(final long limit, final long ofQueue, final long total, final Usage queues)
    {
        return limit < 0 || total < limit && (ofQueue + 1) * queues.queueCount <= limit;
    }

    private static long share(final long limit, final int queueCount)
    {
        return limit < 0 ? Long.MAX_VALUE : limit / Math.max(1, queueCount);
    }
}
