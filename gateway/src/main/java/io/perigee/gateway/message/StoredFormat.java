package io.perigee.gateway.message;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.access.SystemTopics;

import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.zip.CRC32;

/**
 * Encodes records as RocketMQ stores messages, which is also how its clients receive them. Big-endian:
 * <pre>
 *   size i32 | magic i32 | body CRC i32 | queue id i32 | flag i32 | queue offset i64 | position i64 | sysFlag i32
 *   born time i64 | born IP, port i32 | store time i64 | store IP, port i32 | reconsume times i32 | unused i64
 *   body (i32 length) | topic (u8 length) | properties (i16 length)
 * </pre>
 */
public final class StoredFormat
{
    /** The property in which a client's own retry has its count. */
    public static final String RECONSUME_TIME = "RECONSUME_TIME";

    private static final int MAGIC = 0xDAA320A7;
    /** Has a topic length of two bytes. Only retry and dead letter topics need it. */
    private static final int LONG_TOPIC_MAGIC = 0xDAA320AB;
    /** Without the two IP addresses. */
    private static final int FIXED_LENGTH = 83;
    private static final int COMMITTED = 8;
    private static final int IPV6_HOSTS = 16 | 32;

    private StoredFormat()
    {
    }

    /**
     * @param host  of the broker's port. It also stands for the producer's address, which a record does not have.
     * @param added properties, as {@link #text}.
     */
    public static byte[] encode(
        final RecordView record,
        final String topic,
        final InetSocketAddress host,
        final Compression compression,
        final byte[] added,
        final int sysFlag,
        final int reconsumeTimes)
    {
        final byte[] storedBody = new byte[record.bodyLength()];
        record.buffer().getBytes(record.bodyOffset(), storedBody);
        Compression.Body body = new Compression.Body(0, storedBody);
        int flags = sysFlag;
        byte[] text = SystemTopics.groupStart(topic) > 0 ? null : PropertyText.tryFormat(record, added);
        if (null == text)
        {
            final Map<String, String> properties = properties(record, added);
            body = compression.outwards(properties, storedBody);
            flags = 0 == sysFlag && BrokerProperties.isTransactional(properties) ? COMMITTED : sysFlag;
            final byte[] all = PropertyText.format(BrokerProperties.outwards(properties, record, topic))
                .getBytes(StandardCharsets.UTF_8);
            text = all.length <= Short.MAX_VALUE ? all : text(properties);
        }
        final CRC32 crc = new CRC32();
        crc.update(body.bytes());

        final byte[] name = topic.getBytes(StandardCharsets.UTF_8);
        final byte[] ip = host.getAddress().getAddress();
        final boolean isLong = name.length > Byte.MAX_VALUE;
        final ByteBuffer out = ByteBuffer.allocate(
            FIXED_LENGTH + 2 * ip.length + body.bytes().length + (isLong ? 1 : 0) + name.length + text.length);
        out.putInt(out.capacity()).putInt(isLong ? LONG_TOPIC_MAGIC : MAGIC)
            .putInt((int)crc.getValue() & Integer.MAX_VALUE)
            .putInt(record.queueId()).putInt(record.userFlag()).putLong(record.queueOffset()).putLong(record.position())
            .putInt(flags | body.sysFlag() | (Integer.BYTES == ip.length ? 0 : IPV6_HOSTS))
            .putLong(record.bornTimestampMs()).put(ip).putInt(0)
            .putLong(record.storeTimestampMs()).put(ip).putInt(host.getPort())
            .putInt(reconsumeTimes).putLong(0)
            .putInt(body.bytes().length).put(body.bytes());
        return (isLong ? out.putShort((short)name.length) : out.put((byte)name.length))
            .put(name).putShort((short)text.length).put(text).array();
    }

    /** The body of a response with these encoded messages. */
    public static byte[] join(final List<byte[]> messages)
    {
        if (1 == messages.size())
        {
            return messages.get(0);
        }
        final ByteBuffer out = ByteBuffer.allocate(messages.stream().mapToInt((message) -> message.length).sum());
        messages.forEach(out::put);
        return out.array();
    }

    /** A retry or dead letter that a client has sent itself has its count in a property; later ones add to it. */
    public static int reconsumeTimes(final RecordView record, final String topic)
    {
        final String sent = SystemTopics.groupStart(topic) > 0 ? record.property(RECONSUME_TIME) : null;
        return record.reconsumeCount() + (null != sent && sent.matches("\\d{1,9}") ? Integer.parseInt(sent) : 0);
    }

    /** A record can have more properties than this format. Then the shortest are kept. */
    public static byte[] text(final Map<String, String> properties)
    {
        final byte[] all = PropertyText.format(properties).getBytes(StandardCharsets.UTF_8);
        if (all.length <= Short.MAX_VALUE)
        {
            return all;
        }

        final ByteBuffer kept = ByteBuffer.allocate(Short.MAX_VALUE);
        properties.entrySet().stream()
            .map((property) -> PropertyText.format(Map.ofEntries(property)).getBytes(StandardCharsets.UTF_8))
            .sorted(Comparator.comparingInt((property) -> property.length))
            .takeWhile((property) -> property.length <= kept.remaining())
            .forEach(kept::put);
        return Arrays.copyOf(kept.array(), kept.position());
    }

    private static Map<String, String> properties(final RecordView record, final byte[] added)
    {
        final Map<String, String> properties = new LinkedHashMap<>();
        record.properties(properties);
        if (record.keysLength() > 0)
        {
            properties.put(
                "KEYS", record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()));
        }
        return PropertyText.parse(new String(added, StandardCharsets.UTF_8), properties);
    }
}
