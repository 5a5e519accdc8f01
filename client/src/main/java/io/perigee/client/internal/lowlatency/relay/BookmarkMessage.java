package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.Step;
import io.perigee.journal.record.PropertiesCodec;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.FilterLimits;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

/**
 * The last message of each step of a relay, reusable. Its key is {@link #KEY}, its flag is "PGR" and the version, and
 * its body is little-endian:
 * <pre>
 *    0  bookmark           28   all messages of the source up to here are copied
 *   28  topicsHash         i32  {@link RelaySetup#topicsHash()}
 *   32  instance           i64  random id of the writer; {@link #NO_INSTANCE} after a reset
 *   40  storeTimeMs        i64  of the last copied message, at the source
 *   48  completeMs         i64  the same, or the writer's time when it had read the whole log
 *   56  valuesPosition     i64  last values from here up to the bookmark are still to be copied
 *   64  lastTargetTopicId  i32  the highest id of the relay's topics at the target
 *   68  target log ids     i64  each: those that the target has had, the newest last
 * </pre>
 * The property {@code values} has the code of a {@link ValueState} for each topic, in the order of their names at the
 * source. Topics past its end are unmanaged.
 * <p>
 * A relay that keeps up sends a step for each message, so most steps end with a <i>short</i> bookmark. It has the key
 * {@link #SHORT_KEY}, and takes all other fields from the last full bookmark. Its key and body fill 8 bytes:
 * <pre>
 *   body       position  u56
 *   high flag  laterMs   u16  storeTimeMs and completeMs, less the storeTimeMs of the full bookmark
 *   low flag   distance  u16  its queue offset less that of the full bookmark
 * </pre>
 */
public final class BookmarkMessage
{
    static final String KEY = "bookmark";
    static final String SHORT_KEY = "+";
    static final long NO_INSTANCE = 0;
    /** As the position of values: none is left to copy. */
    static final long NO_VALUES = Long.MAX_VALUE;

    private static final int FORMAT = 0x50475201;
    private static final String STATES = "values";
    private static final int STATES_OFFSET = 2 * Short.BYTES + STATES.length();
    private static final int MAX_LOG_IDS = 16;
    private static final int POSITION_OFFSET = 16;
    private static final int TOPICS_HASH_OFFSET = 28;
    private static final int INSTANCE_OFFSET = 32;
    private static final int STORE_TIME_OFFSET = 40;
    private static final int COMPLETE_OFFSET = 48;
    private static final int VALUES_OFFSET = 56;
    private static final int TARGET_TOPIC_OFFSET = 64;
    private static final int LOG_IDS_OFFSET = 68;
    private static final int SHORT_LENGTH = 7;
    private static final int MAX_DISTANCE = 0xFFFF;
    /** The longest time of the source between two full bookmarks. */
    private static final long MAX_LATER_MS = 1000;
    /** As the log id, term and instance of a short bookmark that is read without its full one. */
    private static final long OF_FULL = Long.MAX_VALUE;

    long logId;
    long term;
    long position;
    int lastTopicId;
    int topicsHash;
    long instance;
    long storeTimeMs;
    long completeMs;
    long valuesPosition = NO_VALUES;
    int lastTargetTopicId;
    /** Whether the topic at the target has room for the key of short bookmarks. */
    boolean mayBeShort;

    private final UnsafeBuffer body = new UnsafeBuffer(new byte[LOG_IDS_OFFSET + MAX_LOG_IDS * Long.BYTES]);
    private final UnsafeBuffer properties =
        new UnsafeBuffer(new byte[STATES_OFFSET + FilterLimits.MAX_LOG_ORDER_TOPICS]);
    private final OutgoingMessage message =
        new OutgoingMessage().userFlag(FORMAT).keys(new UnsafeBuffer(KEY.getBytes(US_ASCII)), 0, KEY.length());
    private final UnsafeBuffer shortBody = new UnsafeBuffer(new byte[Long.BYTES]);
    private final OutgoingMessage shortMessage = new OutgoingMessage()
        .keys(new UnsafeBuffer(SHORT_KEY.getBytes(US_ASCII)), 0, SHORT_KEY.length()).body(shortBody, 0, SHORT_LENGTH);
    /** The body of the last full bookmark that was encoded. */
    private final UnsafeBuffer full = new UnsafeBuffer(new byte[body.capacity()]);
    private String fullStates;
    private int distance;
    private int length = LOG_IDS_OFFSET;
    private String states = "";

    /** Safe for arbitrary messages: returns null for any other format. A short bookmark gives only its position. */
    public static BookmarkMessage decode(final RecordView record)
    {
        if (!isShort(record))
        {
            return decodeFull(record);
        }
        final BookmarkMessage read = new BookmarkMessage();
        read.moveTo(new Bookmark(OF_FULL, OF_FULL, shortPosition(record), 0));
        read.instance = OF_FULL;
        return read;
    }

    static BookmarkMessage decodeFull(final RecordView record)
    {
        final BookmarkMessage read = new BookmarkMessage();
        final UnsafeBuffer body = read.body;
        read.length = record.bodyLength();
        if (FORMAT != record.userFlag() || read.length <= LOG_IDS_OFFSET || read.length > body.capacity() ||
            0 != (read.length - LOG_IDS_OFFSET) % Long.BYTES)
        {
            return null;
        }

        body.putBytes(0, record.buffer(), record.bodyOffset(), read.length);
        try
        {
            read.moveTo(Bookmark.decode(body, 0));
        }
        catch (final PerigeeException ignore)
        {
            return null;
        }
        read.topicsHash = body.getInt(TOPICS_HASH_OFFSET, LITTLE_ENDIAN);
        read.instance = body.getLong(INSTANCE_OFFSET, LITTLE_ENDIAN);
        read.storeTimeMs = body.getLong(STORE_TIME_OFFSET, LITTLE_ENDIAN);
        read.completeMs = body.getLong(COMPLETE_OFFSET, LITTLE_ENDIAN);
        read.valuesPosition = body.getLong(VALUES_OFFSET, LITTLE_ENDIAN);
        read.lastTargetTopicId = body.getInt(TARGET_TOPIC_OFFSET, LITTLE_ENDIAN);
        final int states = PropertiesCodec.find(
            record.buffer(), record.propertiesOffset(), record.propertiesLength(), STATES.getBytes(US_ASCII));
        read.states(PropertiesCodec.NOT_FOUND == states ? "" : record.buffer().getStringWithoutLengthAscii(
            states, Math.min(FilterLimits.MAX_LOG_ORDER_TOPICS, PropertiesCodec.valueLength(record.buffer(), states))));
        return read;
    }

    /**
     * Move a full bookmark to the place of a later short one. Safe for arbitrary messages.
     *
     * @param queueOffset of the full bookmark.
     * @return false if the message is no short bookmark that continues this one.
     */
    boolean advance(final long queueOffset, final RecordView record)
    {
        if (!isShort(record) || record.queueOffset() - queueOffset != (record.userFlag() & MAX_DISTANCE))
        {
            return false;
        }
        position = shortPosition(record);
        storeTimeMs += record.userFlag() >>> Short.SIZE;
        completeMs = storeTimeMs;
        return true;
    }

    public Bookmark bookmark()
    {
        return new Bookmark(logId, term, position, lastTopicId);
    }

    /** Whether an operator's order has written it. */
    public boolean isReset()
    {
        return NO_INSTANCE == instance;
    }

    void moveTo(final Bookmark bookmark)
    {
        logId = bookmark.logId();
        term = bookmark.term();
        position = bookmark.position();
        lastTopicId = bookmark.lastTopicId();
    }

    /** The lowest position that a message after the bookmark can have. */
    long nextPosition()
    {
        return 0 == term ? position : position + 1;
    }

    /** @param rank as in {@link RelaySetup#rank}. */
    ValueState valueState(final int rank)
    {
        return rank < states.length() ? ValueState.of((byte)states.charAt(rank)) : ValueState.UNMANAGED;
    }

    void valueState(final int rank, final ValueState state)
    {
        final StringBuilder codes = new StringBuilder(states);
        while (codes.length() <= rank)
        {
            codes.append((char)ValueState.UNMANAGED.code);
        }
        codes.setCharAt(rank, (char)state.code);
        states(codes.toString());
    }

    /** The states of other topics mean nothing for these. */
    void topics(final int hash)
    {
        states(hash == topicsHash ? states : "");
        topicsHash = hash;
    }

    long[] targetLogIds()
    {
        return IntStream.range(0, (length - LOG_IDS_OFFSET) / Long.BYTES)
            .mapToLong((i) -> body.getLong(LOG_IDS_OFFSET + i * Long.BYTES, LITTLE_ENDIAN)).toArray();
    }

    /**
     * A promotion or a restore gives the target a new id, and its messages at the source still name an older one. The
     * ancestors after a known id are those that the relay has missed. Earlier ones can belong to another broker, whose
     * backup has become the target.
     */
    void addTargetLogIds(final TargetState target)
    {
        final List<Long> known = LongStream.of(targetLogIds()).boxed().toList();
        final Stream<Long> missed = target.ancestorIds().stream().dropWhile((id) -> !known.contains(id));
        final long[] ids = Stream.of(known.stream(), missed, Stream.of(target.logId()))
            .flatMap((part) -> part).distinct().mapToLong(Long::longValue).toArray();
        length = LOG_IDS_OFFSET;
        for (int i = Math.max(0, ids.length - MAX_LOG_IDS); i < ids.length; i++)
        {
            body.putLong(length, ids[i], LITTLE_ENDIAN);
            length += Long.BYTES;
        }
    }

    /** The bytes that it adds to a step. */
    int lengthInStep()
    {
        return Step.lengthOf(KEY.length() + message.propertiesLength() + length);
    }

    /** Valid until the next call. The results must be stored one after the other, because a short one counts them. */
    OutgoingMessage encode()
    {
        Bookmark.encode(body, 0, logId, term, position, lastTopicId);
        body.putInt(TOPICS_HASH_OFFSET, topicsHash, LITTLE_ENDIAN);
        body.putLong(INSTANCE_OFFSET, instance, LITTLE_ENDIAN);
        body.putLong(STORE_TIME_OFFSET, storeTimeMs, LITTLE_ENDIAN);
        body.putLong(COMPLETE_OFFSET, completeMs, LITTLE_ENDIAN);
        body.putLong(VALUES_OFFSET, valuesPosition, LITTLE_ENDIAN);
        body.putInt(TARGET_TOPIC_OFFSET, lastTargetTopicId, LITTLE_ENDIAN);

        final long laterMs = storeTimeMs - full.getLong(STORE_TIME_OFFSET, LITTLE_ENDIAN);
        if (mayBeShort && completeMs == storeTimeMs && laterMs >= 0 && laterMs < MAX_LATER_MS &&
            distance < MAX_DISTANCE && states.equals(fullStates) && hasFieldsOfFull())
        {
            shortBody.putLong(0, position, LITTLE_ENDIAN);
            return shortMessage.userFlag((int)laterMs << Short.SIZE | ++distance);
        }
        full.putBytes(0, body, 0, length);
        fullStates = states;
        distance = 0;
        return message.body(body, 0, length);
    }

    /** Whether only the position and the times differ from the last full bookmark. */
    private boolean hasFieldsOfFull()
    {
        return isAsInFull(0, POSITION_OFFSET) && isAsInFull(POSITION_OFFSET + Long.BYTES, STORE_TIME_OFFSET) &&
            isAsInFull(VALUES_OFFSET, length);
    }

    private boolean isAsInFull(final int start, final int end)
    {
        return Arrays.equals(body.byteArray(), start, end, full.byteArray(), start, end);
    }

    private static boolean isShort(final RecordView record)
    {
        return SHORT_LENGTH == record.bodyLength() && 1 == record.keysLength() && 0 == record.propertiesLength() &&
            SHORT_KEY.charAt(0) == record.buffer().getByte(record.keysOffset());
    }

    private static long shortPosition(final RecordView record)
    {
        return record.buffer().getLong(record.keysOffset(), LITTLE_ENDIAN) >>> Byte.SIZE;
    }

    private void states(final String codes)
    {
        states = codes.replaceAll("[^a-z]", "-").replaceFirst("-+$", "");
        message.properties(
            properties, 0, states.isEmpty() ? 0 : PropertiesCodec.append(properties, 0, 0, STATES, states));
    }
}
