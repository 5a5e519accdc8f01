package io.perigee.broker.search;

import io.perigee.broker.session.Session;
import io.perigee.journal.index.KeyLookup;
import io.perigee.journal.index.MessageKeys;
import io.perigee.platform.invariant.Transitions;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One search that a client has asked for, and what was found. Preallocated and reused; it goes from hand to hand, and
 * its state names the owner:
 * <pre>
 *     FREE ──ingress──► CLAIMED ──ack──► SUBMITTED ──housekeeping──► ANSWERED ──ack──► FREE
 * </pre>
 * Delivery does the searches for last values, and ack answers a refused one itself. Only the owner may write to it; the
 * others read the state, which is published last.
 */
public final class SearchRequest
{
    /** By one of the producer's keys. */
    public static final int KIND_KEY = MessageKeys.KIND_KEY;
    /** By the unique id. */
    public static final int KIND_UNIQUE_ID = MessageKeys.KIND_UNIQUE_ID;
    /** The message at a log position. */
    public static final int KIND_POSITION = 3;
    /** The first message of a queue at or after a time. */
    public static final int KIND_TIME = 4;
    /** The first message of a queue at or after a queue offset, and how much follows from there. */
    public static final int KIND_BACKLOG = 5;
    /** The {@linkplain BoundSearch bound} of a period at a time. */
    public static final int KIND_TIME_BOUND = 10;
    /** The same at a queue offset. */
    public static final int KIND_OFFSET_BOUND = 11;
    /** As the queue of a bound. */
    public static final int ALL_QUEUES = -1;
    /** As many messages as are wanted if nothing is said. */
    public static final int COUNT_DEFAULT = 32;

    enum State
    {
        FREE, CLAIMED, SUBMITTED, ANSWERED
    }

    private static final Transitions<State> TRANSITIONS = new Transitions<State>()
        .from(State.FREE, State.CLAIMED)
        .from(State.CLAIMED, State.SUBMITTED, State.FREE)
        .from(State.SUBMITTED, State.ANSWERED)
        .from(State.ANSWERED, State.FREE);

    /** The text that is searched for. */
    public final UnsafeBuffer key = new UnsafeBuffer(new byte[MessageKeys.MAX_KEY_LENGTH]);
    Session session;
    public int keyLength;
    public int kind;
    public int topicId;
    public int queueId;
    public int maxCount;
    public long beginTimestampMs;
    public long endTimestampMs;
    /** Log position, or queue offset. */
    public long position;
    /** The end of the log when the sequencer met the search, and the earliest store time of later records. */
    long appendPosition;
    long nextStoreTimestampUs;

    public int status;
    public boolean isCut;
    /** Length of the messages from the found one to the end of its queue; by position, of its payload. */
    public long backlogBytes;
    /** Time since the found message was stored; for a bound, the time until it may be final. */
    public long ageMs;
    /** Of the last message before a bound. */
    long lastPosition;
    public int rowCount;
    /** Null for the kinds that find locations. */
    FoundRecords records;
    /** Null unless it lists delayed messages. */
    DelayedScan delayed;
    private final long[] positions = new long[KeyLookup.MAX_COUNT];
    private final long[] queueOffsets = new long[KeyLookup.MAX_COUNT];
    private final long[] storeTimestampsUs = new long[KeyLookup.MAX_COUNT];
    private final int[] topicIds = new int[KeyLookup.MAX_COUNT];
    private final int[] queueIds = new int[KeyLookup.MAX_COUNT];

    private volatile State state = State.FREE;

    boolean isBound()
    {
        return KIND_TIME_BOUND == kind || KIND_OFFSET_BOUND == kind;
    }

    State state()
    {
        return state;
    }

    /** Pass it to the next owner. */
    void transition(final State newState)
    {
        state = TRANSITIONS.check(state, newState);
    }

    /** Return it to its pool. */
    void release()
    {
        records = null;
        delayed = null;
        clearAnswer();
        transition(State.FREE);
    }

    private void clearAnswer()
    {
        status = 0;
        isCut = false;
        backlogBytes = 0;
        ageMs = 0;
        lastPosition = 0;
        rowCount = 0;
    }

    void addRow(
        final long rowPosition,
        final long queueOffset,
        final long storeTimestampUs,
        final int rowTopicId,
        final int rowQueueId)
    {
        positions[rowCount] = rowPosition;
        queueOffsets[rowCount] = queueOffset;
        storeTimestampsUs[rowCount] = storeTimestampUs;
        topicIds[rowCount] = rowTopicId;
        queueIds[rowCount] = rowQueueId;
        rowCount++;
    }

    public long position(final int row)
    {
        return positions[row];
    }

    public long queueOffset(final int row)
    {
        return queueOffsets[row];
    }

    public long storeTimestampUs(final int row)
    {
        return storeTimestampsUs[row];
    }

    public int topicId(final int row)
    {
        return topicIds[row];
    }

    public int queueId(final int row)
    {
        return queueIds[row];
    }
}
