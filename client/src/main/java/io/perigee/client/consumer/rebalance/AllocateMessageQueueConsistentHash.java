package io.perigee.client.consumer.rebalance;

import io.perigee.common.message.MessageQueue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Divides the queues by consistent hashing: few of them move when a member joins or leaves, but members have different
 * numbers of queues.
 */
public class AllocateMessageQueueConsistentHash extends AbstractAllocateMessageQueueStrategy
{
    private static final int DEFAULT_VIRTUAL_NODES = 10;

    private final int virtualNodeCnt;

    /**
     * Create a strategy with 10 virtual nodes on the hash ring for each member.
     */
    public AllocateMessageQueueConsistentHash()
    {
        this(DEFAULT_VIRTUAL_NODES);
    }

    /**
     * Create a strategy with a given number of virtual nodes on the hash ring for each member.
     *
     * @param virtualNodeCnt virtual nodes for each member, 0 or more.
     */
    public AllocateMessageQueueConsistentHash(final int virtualNodeCnt)
    {
        if (virtualNodeCnt < 0)
        {
            throw new IllegalArgumentException("illegal virtualNodeCnt :" + virtualNodeCnt);
        }
        this.virtualNodeCnt = virtualNodeCnt;
    }

    @Override
    public List<MessageQueue> allocate(
        final String consumerGroup, final String currentCID, final List<MessageQueue> mqAll, final List<String> cidAll)
    {
        final List<MessageQueue> result = new ArrayList<>();
        if (check(consumerGroup, currentCID, mqAll, cidAll))
        {
            final TreeMap<Long, String> ring = new TreeMap<>();
            for (final String member : cidAll)
            {
                for (int i = 0; i < Math.max(1, virtualNodeCnt); i++)
                {
                    ring.put(hash(member + "-" + i), member);
                }
            }
            for (final MessageQueue queue : mqAll)
            {
                final Map.Entry<Long, String> next = ring.ceilingEntry(hash(queue.toString()));
                if (currentCID.equals((null == next ? ring.firstEntry() : next).getValue()))
                {
                    result.add(queue);
                }
            }
        }

        return result;
    }

    @Override
    public String getName()
    {
        return "CONSISTENT_HASH";
    }

    private static long hash(final String text)
    {
        try
        {
            final byte[] digest = MessageDigest.getInstance("MD5").digest(text.getBytes(StandardCharsets.UTF_8));
            return Integer.toUnsignedLong(ByteBuffer.wrap(digest).getInt());
        }
        catch (final NoSuchAlgorithmException ex)
        {
            throw new IllegalStateException("every JVM has MD5", ex);
        }
    }
}
