package io.perigee.perf.load;

import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Sizes;
import io.perigee.process.RunException;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;
import java.util.SplittableRandom;

/**
 * The messages of a load. Topic, queue, key, tag, length and content follow from a message's sequence, so a subscriber
 * can check them. A sequence has the number of the producer in its upper bits, and counts that producer's messages in
 * the others.
 * <pre>
 * | intended send time, or 0 if the message is not timed | sequence | payload ... | sequence, if there is room |
 * </pre>
 */
final class Traffic
{
    static final int SEQUENCE_OFFSET = Long.BYTES;

    private static final int NUMBER_BITS = 48;
    private static final int HEADER_LENGTH = 2 * Long.BYTES;
    private static final int LENGTH_BITS = 16;
    private static final long GOLDEN_RATIO = 0x9E37_79B9_7F4A_7C15L;

    private final int topics;
    private final int queues;
    private final int keys;
    private final int watchedKeys;
    private final int tags;
    private final int payloadCount;
    private final int maxLength;
    private final int[] lengths;
    private final UnsafeBuffer payloads;

    Traffic(final LoadSettings settings)
    {
        topics = settings.get(LoadKey.TOPICS);
        queues = settings.get(LoadKey.QUEUES);
        keys = settings.get(LoadKey.KEYS);
        watchedKeys = settings.get(LoadKey.WATCHED_KEYS);
        tags = settings.get(LoadKey.TAGS);
        payloadCount = settings.get(LoadKey.PAYLOADS);
        final Sizes sizes = Sizes.of(settings);
        maxLength = sizes.max();
        lengths = new int[sizes.min() == maxLength ? 1 : 1 << LENGTH_BITS];
        Arrays.setAll(lengths, (i) -> sizes.at((double)i / lengths.length));
        payloads = new UnsafeBuffer(newPayloads(settings));
    }

    static long firstSequence(final int producer)
    {
        return (long)producer << NUMBER_BITS;
    }

    static int producer(final long sequence)
    {
        return (int)(sequence >>> NUMBER_BITS);
    }

    /** Of a whole body. */
    static long sequence(final byte[] body)
    {
        return ByteBuffer.wrap(body).order(ByteOrder.nativeOrder()).getLong(SEQUENCE_OFFSET);
    }

    static long number(final long sequence)
    {
        return sequence & (1L << NUMBER_BITS) - 1;
    }

    /** Eight letters, one for each four bits of the index. */
    static long keyLetters(final int index)
    {
        long letters = index & 0xFFFF_FFFFL;
        letters = (letters | letters << 16) & 0x0000_FFFF_0000_FFFFL;
        letters = (letters | letters << 8) & 0x00FF_00FF_00FF_00FFL;
        letters = (letters | letters << 4) & 0x0F0F_0F0F_0F0F_0F0FL;
        return letters + 0x6161_6161_6161_6161L;
    }

    static String keyText(final int index)
    {
        return new String(keyBytes(index), StandardCharsets.US_ASCII);
    }

    static byte[] keyBytes(final int index)
    {
        return ByteBuffer.allocate(Long.BYTES).order(ByteOrder.nativeOrder()).putLong(keyLetters(index)).array();
    }

    static String tagText(final int index)
    {
        return "tag-" + index;
    }

    int topics()
    {
        return topics;
    }

    int queues()
    {
        return queues;
    }

    int tags()
    {
        return tags;
    }

    boolean hasKeys()
    {
        return keys > 0;
    }

    int topic(final long sequence)
    {
        return 1 == topics ? 0 : (int)(number(sequence) % topics);
    }

    /** A key has one queue. Messages without a key go to the queues in turn. */
    int queue(final long sequence)
    {
        if (1 == queues)
        {
            return 0;
        }
        return hasKeys() ? (int)((hash(key(sequence)) >>> 32) * queues >>> 32) : (int)(inTopic(sequence) % queues);
    }

    int key(final long sequence)
    {
        return (int)(LoadKey.UNIQUE == keys ?
            inTopic(sequence) + (producer(sequence) * GOLDEN_RATIO >>> 32) : inTopic(sequence) % keys);
    }

    int tag(final long sequence)
    {
        return (int)((hash(sequence) >>> 16 & 0xFFFF) * tags >>> 16);
    }

    String keyOrEmpty(final long sequence)
    {
        return hasKeys() ? keyText(key(sequence)) : "";
    }

    String tagOrEmpty(final long sequence)
    {
        return tags > 0 ? tagText(tag(sequence)) : "";
    }

    /** Whether a whole body belongs to this key and tag, which are null or empty if it has none. */
    boolean hasLabels(final byte[] body, final String key, final String tag)
    {
        return keyOrEmpty(sequence(body)).equals(Objects.toString(key, "")) &&
            tagOrEmpty(sequence(body)).equals(Objects.toString(tag, ""));
    }

    int length(final long sequence)
    {
        return 1 == lengths.length ? maxLength : lengths[(int)(hash(sequence) >>> 32) & lengths.length - 1];
    }

    /** How many of a producer's messages before this number a subscription must get. */
    long wantedBefore(final long number)
    {
        if (0 == watchedKeys)
        {
            return number;
        }
        final long round = (long)keys * topics;
        final long wanted = (long)watchedKeys * topics;
        return number / round * wanted + Math.min(number % round, wanted);
    }

    /** A copy of the payloads, in which one thread {@linkplain #stamp stamps} its bodies. */
    UnsafeBuffer newBodies()
    {
        return new UnsafeBuffer(payloads.byteArray().clone());
    }

    int bodyOffset(final long sequence)
    {
        return 1 == payloadCount ? 0 : (int)(number(sequence) % payloadCount) * maxLength;
    }

    void stamp(final UnsafeBuffer bodies, final int offset, final int length, final long sequence, final long timeNs)
    {
        if (hasTrailer(length))
        {
            bodies.putLong(offset + length - Long.BYTES, sequence);
        }
        bodies.putLong(offset, timeNs);
        bodies.putLong(offset + SEQUENCE_OFFSET, sequence);
    }

    /** Restore the payload under the last stamp, because the next body may be longer. */
    void unstamp(final UnsafeBuffer bodies, final int offset, final int length)
    {
        bodies.putLong(offset + length - Long.BYTES, payloads.getLong(offset + length - Long.BYTES));
    }

    /** Whether a body has the length and the end that belong to its sequence. */
    boolean isWhole(final DirectBuffer buffer, final int offset, final int length)
    {
        if (length < HEADER_LENGTH)
        {
            return false;
        }
        final long sequence = buffer.getLong(offset + SEQUENCE_OFFSET);
        return length(sequence) == length &&
            (!hasTrailer(length) || sequence == buffer.getLong(offset + length - Long.BYTES));
    }

    /** Whether a whole body has all bytes of its payload. */
    boolean hasPayload(final DirectBuffer buffer, final int offset, final int length)
    {
        final int start = bodyOffset(buffer.getLong(offset + SEQUENCE_OFFSET));
        final int end = hasTrailer(length) ? length - Long.BYTES : length;
        long difference = 0;
        int i = HEADER_LENGTH;
        for (; i + Long.BYTES <= end; i += Long.BYTES)
        {
            difference |= buffer.getLong(offset + i) ^ payloads.getLong(start + i);
        }
        for (; i < end; i++)
        {
            difference |= buffer.getByte(offset + i) ^ payloads.getByte(start + i);
        }
        return 0 == difference;
    }

    private static boolean hasTrailer(final int length)
    {
        return length >= HEADER_LENGTH + Long.BYTES;
    }

    private long inTopic(final long sequence)
    {
        return 1 == topics ? number(sequence) : number(sequence) / topics;
    }

    /** The seed is fixed, so that all hosts have the same payloads. */
    private byte[] newPayloads(final LoadSettings settings)
    {
        if (!settings.get(LoadKey.PAYLOAD_FILE).isEmpty())
        {
            try
            {
                return Arrays.copyOf(Files.readAllBytes(Path.of(settings.get(LoadKey.PAYLOAD_FILE))), maxLength);
            }
            catch (final IOException ex)
            {
                throw new RunException("the payload file cannot be read: " + ex.getMessage(), ex);
            }
        }
        final byte[] bytes = new byte[payloadCount * maxLength];
        final long randomLength = (long)maxLength * settings.get(LoadKey.RANDOM_PERCENT) / 100;
        final SplittableRandom random = new SplittableRandom(0);
        for (int i = 0; i < bytes.length; i++)
        {
            bytes[i] = (byte)(i % maxLength < randomLength ? random.nextInt() : 'p');
        }
        return bytes;
    }

    private static long hash(final long value)
    {
        final long product = value * GOLDEN_RATIO;
        return (product ^ product >>> 32) * GOLDEN_RATIO;
    }
}
