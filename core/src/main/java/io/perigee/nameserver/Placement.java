package io.perigee.nameserver;

import io.perigee.protocol.ClusterName;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The fact that a broker has a topic, or had it. The placement with an empty topic name is the broker's
 * <i>membership</i> of the cluster. Datagrams, records and snapshots hold placements in one layout, little-endian:
 * <pre>
 *   revision i64, logId i64, readQueueCount i32, writeQueueCount i32,
 *   then broker name, topic name and cluster, each as a length u8 and UTF-8
 * </pre>
 *
 * @param brokerName      of a master and its replicas.
 * @param topicName       empty in a membership.
 * @param revision        higher for a later placement of the same names. The upper 32 bits are its generation.
 * @param logId           of the broker's log that had the topic.
 * @param readQueueCount  0 if the placement has ended; 1 in a membership that has not.
 * @param writeQueueCount the same.
 * @param cluster         empty unless it is a membership.
 */
public record Placement(
    String brokerName,
    String topicName,
    long revision,
    long logId,
    int readQueueCount,
    int writeQueueCount,
    String cluster)
{
    private static final int FIXED_LENGTH = 2 * Long.BYTES + 2 * Integer.BYTES + 3;
    private static final long GENERATION = 1L << Integer.SIZE;

    /** The bytes of placements, one after the other. */
    public static byte[] encode(final List<Placement> placements)
    {
        final ByteBuffer bytes = ByteBuffer.allocate(placements.stream().mapToInt(Placement::length).sum())
            .order(ByteOrder.LITTLE_ENDIAN);
        for (final Placement placement : placements)
        {
            bytes.putLong(placement.revision).putLong(placement.logId)
                .putInt(placement.readQueueCount).putInt(placement.writeQueueCount);
            for (final String name : List.of(placement.brokerName, placement.topicName, placement.cluster))
            {
                final byte[] text = name.getBytes(StandardCharsets.UTF_8);
                bytes.put((byte)text.length).put(text);
            }
        }
        return bytes.array();
    }

    /**
     * Safe for arbitrary input.
     *
     * @return null if the bytes are not a list of valid placements.
     */
    public static List<Placement> decode(final byte[] encoded)
    {
        final ByteBuffer bytes = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        final List<Placement> placements = new ArrayList<>();
        try
        {
            while (bytes.hasRemaining())
            {
                final long revision = bytes.getLong();
                final long logId = bytes.getLong();
                final int readQueueCount = bytes.getInt();
                final int writeQueueCount = bytes.getInt();
                placements.add(new Placement(
                    name(bytes), name(bytes), revision, logId, readQueueCount, writeQueueCount, name(bytes)));
            }
        }
        catch (final BufferUnderflowException ignore)
        {
            return null;
        }
        return placements.stream().allMatch(Placement::isValid) ? placements : null;
    }

    public boolean isMembership()
    {
        return topicName.isEmpty();
    }

    public boolean hasEnded()
    {
        return 0 == readQueueCount;
    }

    /** The membership that ends this one, with all placements of its broker. */
    public Placement removal()
    {
        return new Placement(brokerName, "", nextGeneration(), logId, 0, 0, cluster);
    }

    /** The membership that follows this removal. */
    public Placement readmission()
    {
        return new Placement(brokerName, "", revision + 1, logId, 1, 1, cluster);
    }

    /** The first revision of its generation. */
    long generation()
    {
        return revision & -GENERATION;
    }

    long nextGeneration()
    {
        return generation() + GENERATION;
    }

    Placement withRevision(final long newRevision)
    {
        return new Placement(brokerName, topicName, newRevision, logId, readQueueCount, writeQueueCount, cluster);
    }

    int length()
    {
        return FIXED_LENGTH + (brokerName + topicName + cluster).getBytes(StandardCharsets.UTF_8).length;
    }

    boolean isValid()
    {
        return !brokerName.isEmpty() && ReplyEncoder.fitsName(brokerName) && revision >= 0 &&
            revision < Long.MAX_VALUE / 2 && readQueueCount >= 0 && writeQueueCount >= 0 &&
            (isMembership() ? ClusterName.isValid(cluster) : ReplyEncoder.fitsName(topicName) && cluster.isEmpty());
    }

    private static String name(final ByteBuffer bytes)
    {
        final byte[] text = new byte[Byte.toUnsignedInt(bytes.get())];
        bytes.get(text);
        return new String(text, StandardCharsets.UTF_8);
    }
}
