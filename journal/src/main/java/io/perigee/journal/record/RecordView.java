package io.perigee.journal.record;

import org.agrona.AsciiSequenceView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.Map;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.util.concurrent.TimeUnit.MICROSECONDS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Reads one record where it lies, without copying it. A view is valid only as long as the bytes under it are: a
 * consumer that wants to keep a message copies it. The view of a handler throws once the handler has returned.
 * <p>
 * {@link #check(DirectBuffer, int, int)} comes first for bytes that came over the network; all accessors rely on it.
 */
public final class RecordView
{
    /** Result of a check that failed. */
    public static final int INVALID = -1;
    /** Most bytes by which the origin of a retry exceeds the limits for attributes. */
    public static final int MAX_ORIGIN_LENGTH = 512;

    private final AsciiSequenceView sender;
    /** Null unless the view is that of a handler. */
    private final ViewLender lender;
    private boolean isExpired;
    private DirectBuffer buffer;
    private int offset;
    private int keysOffset;
    /** Null unless the message is an entry. Buffer and offset are then those of the header of its batch record. */
    private EntryReader entry;

    /** Create a view of no record. */
    public RecordView()
    {
        this(null, new AsciiSequenceView());
    }

    RecordView(final ViewLender lender, final AsciiSequenceView sender)
    {
        this.lender = lender;
        this.sender = sender;
    }

    /**
     * Check that a record lies within the given bytes and that its lengths make sense. It does not compute the CRC.
     *
     * @param maxLength bytes that there are from the offset on.
     * @return the length of the record in bytes, or {@link #INVALID}.
     */
    public static int check(final DirectBuffer buffer, final int offset, final int maxLength)
    {
        if (maxLength < RecordLayout.HEADER_LENGTH)
        {
            return INVALID;
        }

        final int length = RecordLayout.length(buffer, offset);
        final boolean isPlausible =
            length >= RecordLayout.HEADER_LENGTH &&
            length <= maxLength &&
            0 == (length & (RecordLayout.ALIGNMENT - 1)) &&
            RecordLayout.bodyLength(buffer, offset) >= 0 &&
            (short)RecordLayout.MAGIC == buffer.getShort(offset + RecordLayout.MAGIC_OFFSET, LITTLE_ENDIAN);

        return isPlausible ? length : INVALID;
    }

    /** Lay this view over a record. */
    public RecordView wrap(final DirectBuffer buffer, final int offset)
    {
        this.buffer = buffer;
        this.offset = offset;
        this.keysOffset = offset + RecordLayout.headerLength(buffer, offset);
        this.entry = null;
        this.isExpired = false;
        return this;
    }

    /**
     * The bytes that hold the record.
     *
     * @return the buffer that the offsets of this view are meant for.
     */
    public DirectBuffer buffer()
    {
        return isRecord() ? buffer : entry.shown();
    }

    /** Start of the record in the {@link #buffer()}. */
    public int offset()
    {
        return isRecord() ? offset : 0;
    }

    /**
     * Length of the record.
     *
     * @return bytes, header and padding included.
     */
    public int length()
    {
        return isRecord() ? RecordLayout.length(buffer, offset) : entry.expandedLength();
    }

    /**
     * What the record is for.
     *
     * @return one of the constants of {@link RecordType}.
     */
    public int type()
    {
        return isRecord() ? RecordLayout.type(buffer, offset) : RecordType.MESSAGE;
    }

    /** Topic of the message. */
    public int topicId()
    {
        return isRecord() ? RecordLayout.topicId(buffer, offset) : entry.topicId();
    }

    /**
     * Queue of the message.
     *
     * @return queue id within the topic.
     */
    public int queueId()
    {
        return isRecord() ? RecordLayout.queueId(buffer, offset) : entry.queueId();
    }

    /**
     * Number of the message in its queue.
     *
     * @return queue offset, counted from 0.
     */
    public long queueOffset()
    {
        return isRecord() ? RecordLayout.queueOffset(buffer, offset) : entry.queueOffset();
    }

    /** Position in the log of a record that was delivered. */
    public long position()
    {
        return isRecord() ? RecordLayout.deliveredPosition(buffer, offset) : entry.position();
    }

    /**
     * Term that the record was appended in.
     *
     * @return the term, 1 or more.
     */
    public long term()
    {
        return RecordLayout.term(header(), offset);
    }

    /** When the broker stored the message, in milliseconds since 1970. */
    public long storeTimestampMs()
    {
        return RecordLayout.storeTimestampMs(header(), offset);
    }

    /**
     * When the broker stored the message, in nanoseconds since 1970. The time has whole microseconds, and whole
     * milliseconds in a message from before version 0.7.
     */
    public long storeTimestampNs()
    {
        return MICROSECONDS.toNanos(RecordTimes.storeUs(header(), offset));
    }

    /** When the producer sent the message, in milliseconds since 1970. */
    public long bornTimestampMs()
    {
        return hasMicroseconds() ? Math.floorDiv(born(), RecordTimes.US_PER_MS) : born();
    }

    /** When the producer offered the message, by its own clock. The unit is that of {@link #storeTimestampNs()}. */
    public long bornTimestampNs()
    {
        return (hasMicroseconds() ? MICROSECONDS : MILLISECONDS).toNanos(born());
    }

    /**
     * Who has sent the message, as the broker has authenticated it: the name of a user, or {@code admin/NAME} or
     * {@code gateway/NAME} for the other certificates. Nothing is allocated, and the text is valid as long as this
     * view, so compare it with {@link String#contentEquals(CharSequence)}, and keep its {@code toString()}.
     *
     * @return an empty text if the sender had no certificate, as in shared memory.
     */
    public CharSequence sender()
    {
        return SenderField.name(header(), offset, sender);
    }

    /** The bytes that the sender takes in the header. */
    public int senderLength()
    {
        return SenderField.length(RecordLayout.flags(header(), offset));
    }

    /**
     * Producer of the message.
     *
     * @return producer id, 0 if it has none.
     */
    public long producerId()
    {
        return RecordLayout.isExtended(header(), offset) ?
            buffer.getLong(offset + RecordLayout.PRODUCER_ID_OFFSET, LITTLE_ENDIAN) : 0;
    }

    /**
     * Number that the producer gave the message.
     *
     * @return sequence of the producer, 0 if it has none. It has no meaning in a message of a feed.
     */
    public long producerSequence()
    {
        if (!isRecord())
        {
            return entry.producerSequence();
        }
        return RecordLayout.isExtended(buffer, offset) ?
            buffer.getLong(offset + RecordLayout.PRODUCER_SEQUENCE_OFFSET, LITTLE_ENDIAN) : 0;
    }

    /** Epoch of the producer, 0 if it has none. */
    public int producerEpoch()
    {
        return RecordLayout.isExtended(header(), offset) ?
            buffer.getInt(offset + RecordLayout.PRODUCER_EPOCH_OFFSET, LITTLE_ENDIAN) : 0;
    }

    /**
     * Hash of the message's tag.
     *
     * @return the tag's {@link String#hashCode()}, 0 without a tag.
     */
    public long tagHash()
    {
        return isRecord() ? RecordLayout.tagHash(buffer, offset) : (int)entry.tagAndFlag();
    }

    /**
     * Flag that the producer set.
     *
     * @return the user's flag.
     */
    public int userFlag()
    {
        return isRecord() ? buffer.getInt(offset + RecordLayout.USER_FLAG_OFFSET, LITTLE_ENDIAN) :
            (int)(entry.tagAndFlag() >> Integer.SIZE);
    }

    /**
     * How often the message was consumed in vain.
     *
     * @return 0 at the first attempt.
     */
    public int reconsumeCount()
    {
        return RecordLayout.isExtended(header(), offset) ?
            buffer.getInt(offset + RecordLayout.RECONSUME_COUNT_OFFSET, LITTLE_ENDIAN) : 0;
    }

    /** Start of the keys in the {@link #buffer()}. */
    public int keysOffset()
    {
        return isRecord() ? keysOffset : entry.keysOffset();
    }

    /** Length of the keys in bytes. */
    public int keysLength()
    {
        return isRecord() ? RecordLayout.keysLength(buffer, offset) : entry.keysLength();
    }

    /** Start of the properties in the {@link #buffer()}. */
    public int propertiesOffset()
    {
        return keysOffset() + keysLength();
    }

    /** Length of the properties in bytes. */
    public int propertiesLength()
    {
        return isRecord() ? RecordLayout.propertiesLength(buffer, offset) : entry.propertiesLength();
    }

    /** Start of the body in the {@link #buffer()}. */
    public int bodyOffset()
    {
        return isRecord() ? keysOffset + RecordLayout.attributesLength(buffer, offset) : entry.bodyOffset();
    }

    /** Length of the body in bytes. */
    public int bodyLength()
    {
        return isRecord() ? offset + RecordLayout.contentLength(buffer, offset) - bodyOffset() : entry.bodyLength();
    }

    /**
     * Length of the origin of a retry or dead letter: the last part of its properties, with {@code RETRY_TOPIC} and
     * {@code ORIGIN_MESSAGE_ID}. It can be read whatever the producer has written before it. The broker's copies are
     * delayed records or have the producer id -1, and have this length in place of an epoch.
     *
     * @return 0 for other messages.
     */
    public int originLength()
    {
        final boolean isCopy = -1 == producerId() || RecordType.DELAYED == type() || reconsumeCount() > 0;

        return isCopy ? Math.max(0, Math.min(producerEpoch(), propertiesLength())) : 0;
    }

    /**
     * Read all properties. Those of a producer that has not used the {@link PropertiesCodec} are left out.
     *
     * @param properties to put them into.
     */
    public void properties(final Map<String, String> properties)
    {
        final int ownLength = propertiesLength() - originLength();
        decode(propertiesOffset(), ownLength, properties);
        decode(propertiesOffset() + ownLength, originLength(), properties);
    }

    /**
     * Value of a property, which is a header of the message.
     *
     * @return null if there is none.
     */
    public String property(final String name)
    {
        final UnsafeBuffer value = new UnsafeBuffer(0, 0);
        return property(name.getBytes(StandardCharsets.UTF_8), value) ?
            value.getStringWithoutLengthUtf8(0, value.capacity()) : null;
    }

    /**
     * Find a property without allocation.
     *
     * @param name  in UTF-8.
     * @param value wraps the UTF-8 bytes of the value afterwards.
     * @return false if there is none.
     */
    public boolean property(final byte[] name, final DirectBuffer value)
    {
        final int originLength = originLength();
        final int ownLength = propertiesLength() - originLength;
        final int inOrigin = PropertiesCodec.find(buffer(), propertiesOffset() + ownLength, originLength, name);
        final int valueOffset = PropertiesCodec.NOT_FOUND != inOrigin ?
            inOrigin : PropertiesCodec.find(buffer(), propertiesOffset(), ownLength, name);
        if (PropertiesCodec.NOT_FOUND != valueOffset)
        {
            value.wrap(buffer(), valueOffset, PropertiesCodec.valueLength(buffer(), valueOffset));
        }
        return PropertiesCodec.NOT_FOUND != valueOffset;
    }

    /**
     * One line for a log or a debugger. Allocates.
     *
     * @return where the message stands and how long its body is.
     */
    @Override
    public String toString()
    {
        return null == buffer || isExpired ? "RecordView{}" : "RecordView{topicId=" + topicId() + ", queueId=" +
            queueId() + ", queueOffset=" + queueOffset() + ", position=" + position() + ", bodyLength=" +
            bodyLength() + "}";
    }

    /** Show the current entry of a reader of this batch record, until the next wrap. */
    void wrapEntries(final EntryReader reader, final DirectBuffer batchBuffer, final int batchOffset)
    {
        entry = reader;
        buffer = batchBuffer;
        offset = batchOffset;
    }

    /** Show the message of another view. A reference is rarely written, because the collector makes that slow. */
    void show(final RecordView source)
    {
        if (buffer != source.buffer)
        {
            buffer = source.buffer;
        }
        if (entry != source.entry)
        {
            entry = source.entry;
        }
        offset = source.offset;
        keysOffset = source.keysOffset;
        isExpired = false;
    }

    void expire()
    {
        isExpired = true;
    }

    boolean showsEntries()
    {
        return null != entry;
    }

    /** Whether the message has a record of its own. Each accessor calls this or {@link #header()}. */
    private boolean isRecord()
    {
        header();
        return null == entry;
    }

    private DirectBuffer header()
    {
        if (isExpired)
        {
            throw lender.onMisuse();
        }

        return buffer;
    }

    private boolean hasMicroseconds()
    {
        return RecordTimes.isFine(RecordLayout.flags(header(), offset));
    }

    private long born()
    {
        return RecordTimes.born(buffer, offset) + (isRecord() ? 0 : entry.bornOffset());
    }

    private void decode(final int start, final int length, final Map<String, String> properties)
    {
        if (PropertiesCodec.isValid(buffer(), start, length))
        {
            PropertiesCodec.decode(buffer(), start, length, properties);
        }
    }
}
