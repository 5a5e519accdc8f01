package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.OriginProperty;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordHeaderEncoder;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordTimes;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

/**
 * The property {@link #NAME} of the copies of one topic. It lists each place that a message has come from, the first
 * one first, as {@code BROKER:LOG_ID/TOPIC} with commas between them. A message is never copied to a place on its list,
 * so relays cannot make a loop. The relay of an archive adds {@code @POSITION:STORE_TIME:QUEUE_OFFSET:MICROSECONDS} to
 * its place; the last number belongs to the store time, and older copies lack it.
 * <p>
 * The mark is the first property of a copy. It is found there even if the producer's own properties are not
 * well-formed. A mark in any other place was sent by an application, and is dropped.
 */
public final class OriginMark
{
    public static final String NAME = OriginProperty.NAME;

    private static final byte[] NAME_BYTES = NAME.getBytes(US_ASCII);
    private static final int VALUE_OFFSET = OriginProperty.VALUE_OFFSET;
    private static final byte SEPARATOR = ',';
    private static final byte DETAILS = '@';
    private static final int MAX_DETAILS_LENGTH = 52;
    private static final Pattern LAST_PLACE =
        Pattern.compile("(?:(.*),)?[^,@]*@(\\d{1,18}):(\\d{1,15}):(\\d{1,18})(?::(\\d{1,3}))?");
    private static final int HEADER_LENGTH = RecordLayout.maxRecordLength(0);

    private final ExpandableArrayBuffer properties = new ExpandableArrayBuffer();
    private final byte[] origin;
    private final byte[][] targets;
    private final boolean hasDetails;
    /** Of the whole properties of a message that has none of its own. */
    private final UnsafeBuffer alone;

    /** @param targets the places that stand for the target's topic. */
    OriginMark(final String origin, final List<String> targets, final boolean hasDetails)
    {
        this.hasDetails = hasDetails;
        this.origin = origin.getBytes(UTF_8);
        this.targets = targets.stream().map((target) -> target.getBytes(UTF_8)).toArray(byte[][]::new);
        alone = new UnsafeBuffer(new byte[VALUE_OFFSET + this.origin.length]);
        PropertiesCodec.append(alone, 0, 0, NAME, origin);
        properties.putBytes(0, alone, 0, VALUE_OFFSET);
    }

    /**
     * Rebuild the original of a copy in an archive: with its properties, position, store time and queue offset. It has
     * no sender, because the broker of the archive has checked only the relay.
     *
     * @return null for any other message.
     */
    public static RecordView original(final RecordView copy)
    {
        final DirectBuffer source = copy.buffer();
        final int value = copy.propertiesOffset() + VALUE_OFFSET;
        if (0 == OriginProperty.length(source, copy.propertiesOffset(), copy.propertiesLength()))
        {
            return null;
        }
        final int markEnd = value + PropertiesCodec.valueLength(source, value);
        final Matcher mark = LAST_PLACE.matcher(source.getStringWithoutLengthUtf8(value, markEnd - value));
        if (!mark.matches())
        {
            return null;
        }

        final UnsafeBuffer record = new UnsafeBuffer(new byte[HEADER_LENGTH + copy.length()]);
        final int properties = HEADER_LENGTH + copy.keysLength();
        record.putBytes(HEADER_LENGTH, source, copy.keysOffset(), copy.keysLength());
        final int earlierLength =
            null == mark.group(1) ? 0 : PropertiesCodec.append(record, properties, 0, NAME, mark.group(1));
        final int restLength = copy.bodyOffset() + copy.bodyLength() - markEnd;
        record.putBytes(properties + earlierLength, source, markEnd, restLength);

        final int contentLength = properties + earlierLength + restLength;
        final int length = BitUtil.align(contentLength, RecordLayout.ALIGNMENT);
        final long storeMs = Long.parseLong(mark.group(3));
        final long storeUs =
            storeMs * RecordTimes.US_PER_MS + (null == mark.group(5) ? 0 : Long.parseLong(mark.group(5)));
        final RecordHeaderEncoder header = new RecordHeaderEncoder();
        header.wrap(record);
        header.moveTo(0, length - contentLength, 0);
        header.type(RecordType.MESSAGE).termAndTopic(copy.term(), copy.topicId())
            .queueOffset(Long.parseLong(mark.group(4))).storeTimestampAndQueue(storeMs, copy.queueId())
            .tagHashAndUserFlag(copy.tagHash(), copy.userFlag())
            .bornDelayAndLengths(0, copy.keysLength(), earlierLength + copy.bodyOffset() - markEnd)
            .extension(0, 0, 0, 0, RecordTimes.bornField(storeUs, NANOSECONDS.toMicros(copy.bornTimestampNs())))
            .stamp(SenderField.NONE);
        header.publish(length, 0, Long.parseLong(mark.group(2)));
        return new RecordView().wrap(record, 0);
    }

    static String place(final String broker, final long logId, final String topic)
    {
        return broker + ':' + logId + '/' + topic;
    }

    /** The most bytes that a copy has more than its original. */
    static int maxLength(final String broker, final String topic)
    {
        return VALUE_OFFSET + place(broker, Long.MAX_VALUE, topic).getBytes(UTF_8).length + MAX_DETAILS_LENGTH;
    }

    /**
     * Give a copy the properties of its original, with the source added to the mark. Allocates only for longer
     * properties than ever before.
     *
     * @return false if the message has come from the target.
     */
    boolean apply(final RecordView message, final OutgoingMessage copy)
    {
        final int length = message.propertiesLength();
        if (0 == length && !hasDetails)
        {
            copy.propertiesWithOrigin(alone, 0, alone.capacity());
            return true;
        }

        final DirectBuffer buffer = message.buffer();
        final int offset = message.propertiesOffset();
        final boolean isCopy = OriginProperty.length(buffer, offset, length) > 0;
        final int value = isCopy ? offset + VALUE_OFFSET : PropertiesCodec.find(buffer, offset, length, NAME_BYTES);
        final boolean hasMark = PropertiesCodec.NOT_FOUND != value;
        final int markStart = hasMark ? value - VALUE_OFFSET : offset;
        final int markEnd = hasMark ? value + PropertiesCodec.valueLength(buffer, value) : offset;
        int end = VALUE_OFFSET;
        if (isCopy)
        {
            if (namesTarget(buffer, value, markEnd))
            {
                return false;
            }
            end = append(end, buffer, value, markEnd);
            properties.putByte(end++, SEPARATOR);
        }
        properties.putBytes(end, origin);
        end += origin.length;
        if (hasDetails)
        {
            end = append(end, DETAILS, message.position());
            end = append(end, (byte)':', message.storeTimestampMs());
            end = append(end, (byte)':', message.queueOffset());
            end = append(end, (byte)':', NANOSECONDS.toMicros(message.storeTimestampNs()) % RecordTimes.US_PER_MS);
        }
        properties.putShort(VALUE_OFFSET - Short.BYTES, (short)(end - VALUE_OFFSET), LITTLE_ENDIAN);
        end = append(append(end, buffer, offset, markStart), buffer, markEnd, offset + length);
        copy.propertiesWithOrigin(properties, 0, end);
        return true;
    }

    private boolean namesTarget(final DirectBuffer buffer, final int start, final int end)
    {
        int place = start;
        for (int i = start; i <= end; i++)
        {
            if (end == i || SEPARATOR == buffer.getByte(i) || DETAILS == buffer.getByte(i))
            {
                for (final byte[] target : targets)
                {
                    if (target.length == i - place && startsWith(buffer, place, target))
                    {
                        return true;
                    }
                }
                place = i + 1;
            }
        }
        return false;
    }

    private int append(final int offset, final DirectBuffer source, final int start, final int end)
    {
        if (end > start)
        {
            properties.putBytes(offset, source, start, end - start);
        }
        return offset + end - start;
    }

    private int append(final int offset, final byte prefix, final long number)
    {
        properties.putByte(offset, prefix);
        return offset + 1 + properties.putLongAscii(offset + 1, number);
    }

    private static boolean startsWith(final DirectBuffer buffer, final int offset, final byte[] text)
    {
        int i = 0;
        while (i < text.length && text[i] == buffer.getByte(offset + i))
        {
            i++;
        }
        return text.length == i;
    }
}
