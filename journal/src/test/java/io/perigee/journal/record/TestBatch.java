package io.perigee.journal.record;

import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogAppender;
import io.perigee.journal.log.LogFixture;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.random.RandomGenerator;

/** Writes messages as a batch record, or each as a record of its own. */
public record TestBatch(
    long producerId, long sequence, long storeTimestampMs, List<TestMessage> messages, boolean isPacked)
{
    public static final long TERM = 1;
    public static final int TOPIC_ID = 7;
    public static final int QUEUES = 3;
    private static final int EPOCH = 5;
    private static final int MAX_BODY_LENGTH = 50;

    public TestBatch(final long producerId, final long sequence, final long storeMs, final List<TestMessage> messages)
    {
        this(producerId, sequence, storeMs, messages, false);
    }

    /**
     * Entries of all forms, with and without a producer id.
     *
     * @param nextOffsets of the queues of {@link #TOPIC_ID}; they are raised.
     */
    public static TestBatch random(final RandomGenerator random, final long[] nextOffsets, final int maxCount)
    {
        final long storeTimestampMs = random.nextLong(1L << 40, 1L << 41);
        // Also around the delay from which a record needs the extension.
        final long bornMs = storeTimestampMs - (0 == random.nextInt(4) ? Integer.MAX_VALUE : random.nextInt(1000));
        final boolean isPacked = random.nextBoolean();
        final int variety = random.nextInt(1, 8);
        final List<TestMessage> messages = new ArrayList<>();
        for (int i = random.nextInt(2, maxCount + 1); i > 0; i--)
        {
            final boolean isOdd = 0 == random.nextInt(variety);
            final int queueId = isOdd ? random.nextInt(QUEUES) : 0;
            messages.add(new TestMessage(TOPIC_ID, queueId, nextOffsets[queueId]++,
                isOdd && random.nextBoolean() ? random.nextInt() : -1, isOdd && !isPacked ? random.nextInt() : -2,
                bornMs + (messages.isEmpty() ? 0 : random.nextInt(Short.MIN_VALUE, Short.MAX_VALUE + 1)),
                isOdd && random.nextBoolean() ? "key" + random.nextInt(40) : "",
                isOdd && random.nextBoolean() ? "01006101006" + random.nextInt(3) : "", randomHex(random)));
        }
        final boolean isIdempotent = random.nextBoolean();
        return new TestBatch(isIdempotent ? random.nextLong(1, Long.MAX_VALUE) : 0,
            isIdempotent ? random.nextLong(1L << 50) : 0, storeTimestampMs, messages, isPacked);
    }

    /** Append it, and return the position of each message. */
    public List<Long> append(final CommitLog log)
    {
        final LogAppender appender = log.appender();
        final int offset = LogFixture.claim(log, length() - RecordLayout.HEADER_LENGTH);
        final long position = appender.position();
        write(appender.header(), appender.buffer(), offset);
        appender.publish(0);

        final List<Long> positions = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++)
        {
            positions.add(position + distance(i));
        }
        return positions;
    }

    public int length()
    {
        return distance(messages.size());
    }

    public int distance(final int index)
    {
        final UnsafeBuffer entries = entries();
        int distance = BatchLayout.FIRST_ENTRY_OFFSET;
        for (int i = 0; i < index; i++)
        {
            distance += BatchLayout.entryLength(entries, distance - BatchLayout.FIRST_ENTRY_OFFSET);
        }
        return distance;
    }

    /** The batch record, with CRCs of 0. */
    UnsafeBuffer record()
    {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[length()]);
        final RecordHeaderEncoder header = headerOf(buffer, 0);
        write(header, buffer, 0);
        header.publish(buffer.capacity(), 0, 0);
        return buffer;
    }

    /** The record that a message has alone, as it is delivered, with CRCs of 0. */
    UnsafeBuffer alone(final int index, final long position)
    {
        final TestMessage message = messages.get(index);
        final long bornDelayMs = storeTimestampMs - message.bornTimestampMs();
        final boolean isExtended = RecordHeaderEncoder.needsExtension(producerId, sequence, epoch(), 0, bornDelayMs);
        final int payloadLength = (isExtended ? RecordLayout.EXTENSION_LENGTH : 0) + message.payload().length;
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[RecordLayout.recordLength(payloadLength)]);
        final RecordHeaderEncoder header = headerOf(buffer, -payloadLength & RecordLayout.UNUSED_LENGTH_MASK);
        describe(header.type(RecordType.MESSAGE), message)
            .bornDelayAndLengths(bornDelayMs, message.keys().length(), message.propertiesLength());
        if (isExtended)
        {
            header.extension(producerId, 0 == producerId ? 0 : sequence + index, epoch(), 0, message.bornTimestampMs());
        }
        buffer.putBytes(RecordLayout.headerLength(buffer, 0), message.payload());
        header.publish(buffer.capacity(), 0, position);
        return buffer;
    }

    /** Write all but length and CRC. */
    public void write(final RecordHeaderEncoder header, final UnsafeBuffer buffer, final int record)
    {
        describe(header.type(isPacked ? RecordType.PACKED_BATCH : RecordType.BATCH), messages.get(0))
            .bornDelayAndLengths(0, 0, 0)
            .extension(producerId, sequence, epoch(), 0, messages.get(0).bornTimestampMs());
        final UnsafeBuffer entries = entries();
        buffer.putBytes(record + BatchLayout.FIRST_ENTRY_OFFSET, entries, 0, entries.capacity());
    }

    private UnsafeBuffer entries()
    {
        final UnsafeBuffer entries = unpackedEntries();
        if (!isPacked)
        {
            return entries;
        }
        final BatchPacker packer = new BatchPacker();
        final UnsafeBuffer packed = new UnsafeBuffer(new byte[
            packer.plan(entries, 0, entries.capacity(), messages.get(0).topicId(), messages.get(0).queueId())]);
        packed.setMemory(0, packed.capacity(), (byte)-1);
        packer.write(packed, 0);
        return packed;
    }

    private UnsafeBuffer unpackedEntries()
    {
        final long bornMs = messages.get(0).bornTimestampMs();
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BatchLayout.MAX_LENGTH]);
        int distance = BatchLayout.FIRST_ENTRY_OFFSET;
        for (int i = 0; i < messages.size(); i++)
        {
            final TestMessage message = messages.get(i);
            final byte[] payload = message.payload();
            final int entry = distance - BatchLayout.FIRST_ENTRY_OFFSET;
            buffer.putBytes(BatchLayout.putEntry(buffer, entry, distance, i, isFull(i), payload.length,
                (int)(message.bornTimestampMs() - bornMs)), payload);
            if (isFull(i))
            {
                BatchLayout.putQueue(buffer, entry, message.queueId(), message.queueOffset());
                BatchLayout.putFields(buffer, entry, message.topicId(), message.tagHash(), message.userFlag(),
                    message.keys().length(), message.propertiesLength());
            }
            distance += BatchLayout.entryLength(isFull(i), payload.length);
        }
        return new UnsafeBuffer(buffer, 0, distance - BatchLayout.FIRST_ENTRY_OFFSET);
    }

    private boolean isFull(final int index)
    {
        final TestMessage first = messages.get(0);
        final TestMessage message = messages.get(index);
        return !message.equals(new TestMessage(first.topicId(), first.queueId(), first.queueOffset() + index,
            first.tagHash(), first.userFlag(), message.bornTimestampMs(), "", "", message.body()));
    }

    private int epoch()
    {
        return 0 == producerId ? 0 : EPOCH;
    }

    private RecordHeaderEncoder describe(final RecordHeaderEncoder header, final TestMessage message)
    {
        return header.termAndTopic(TERM, message.topicId())
            .queueOffset(message.queueOffset())
            .storeTimestampAndQueue(storeTimestampMs, message.queueId())
            .tagHashAndUserFlag(message.tagHash(), message.userFlag());
    }

    private static RecordHeaderEncoder headerOf(final UnsafeBuffer buffer, final int unusedLength)
    {
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(buffer);
        header.moveTo(0, unusedLength, 0);
        return header;
    }

    private static String randomHex(final RandomGenerator random)
    {
        final byte[] bytes = new byte[random.nextInt(MAX_BODY_LENGTH)];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
