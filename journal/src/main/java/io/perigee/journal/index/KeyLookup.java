package io.perigee.journal.index;

import io.perigee.journal.log.MessageReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordView;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One search for the messages of a key, the newest first, in bounded slices. It verifies every message in the log:
 * checksum, topic and key. Owned by the housekeeping agent and used again and again.
 */
public final class KeyLookup
{
    /** Messages that one search can find. */
    public static final int MAX_COUNT = 64;
    /** Messages that one search checks at most. */
    public static final int MAX_CANDIDATES = 16 * 1024;
    /** Messages that one slice checks, if it does nothing else. */
    static final int CANDIDATES_PER_SLICE = 32;
    /** A part of the index without a match costs as many reads from the disk as so many messages. */
    static final int CANDIDATES_PER_RUN = 8;

    private final KeyIndex index;
    private final MessageReader reader;
    private final RepairingReader repairing;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[MessageKeys.MAX_KEY_LENGTH]);
    private final long[] positions = new long[MAX_COUNT];
    private int keyLength;
    private int kind;
    private int topicId;
    private long fromMs;
    private long toMs;
    private int maxCount;
    private int count;
    private int candidates;
    private long hash;
    private long before;
    private long indexedPosition;
    private boolean isCut;
    private boolean isDamaged;
    private boolean hasLost;
    private boolean hasGap;

    KeyLookup(final KeyIndex index, final MessageReader reader, final RepairingReader repairing)
    {
        this.index = index;
        this.reader = reader;
        this.repairing = repairing;
    }

    /**
     * Set the key to search for.
     *
     * @param keyKind   {@link MessageKeys#KIND_KEY} or {@link MessageKeys#KIND_UNIQUE_ID}.
     * @param topic     id of the topic.
     * @param keyBuffer that holds the text; it is copied.
     * @param keyOffset start of the text.
     * @param length    of the text in bytes, at most {@link MessageKeys#MAX_KEY_LENGTH}.
     * @return this.
     */
    public KeyLookup key(
        final int keyKind, final int topic, final DirectBuffer keyBuffer, final int keyOffset, final int length)
    {
        kind = keyKind;
        topicId = topic;
        keyLength = length;
        key.putBytes(0, keyBuffer, keyOffset, length);
        hash = index.keyHash().hash(kind, topicId, key, 0, length);
        return this;
    }

    /**
     * Begin the search.
     *
     * @param fromStoreTimestampMs messages stored at this time or later.
     * @param toStoreTimestampMs   messages stored at this time or earlier.
     * @param limit                so many messages at most, and no more than {@link #MAX_COUNT}.
     * @return this.
     */
    public KeyLookup begin(final long fromStoreTimestampMs, final long toStoreTimestampMs, final int limit)
    {
        fromMs = fromStoreTimestampMs;
        toMs = toStoreTimestampMs;
        maxCount = Math.min(limit, MAX_COUNT);
        count = 0;
        candidates = 0;
        isCut = false;
        isDamaged = false;
        hasLost = false;
        hasGap = false;
        before = Long.MAX_VALUE;
        indexedPosition = index.indexedPosition();
        return this;
    }

    /**
     * Search a bounded part of the index.
     *
     * @return true once the search has ended.
     */
    public boolean doWork()
    {
        final boolean isOver = search();
        reader.release();
        return isOver;
    }

    private boolean search()
    {
        int cost = 0;
        while (cost < CANDIDATES_PER_SLICE && count < maxCount)
        {
            final KeyIndexRun run = index.runBefore(before);
            isDamaged |= index.indexedPosition() < indexedPosition || null != run && index.awaitsRepair(run);
            if (null == run || isDamaged)
            {
                return true;
            }
            hasGap = hasGap || run.hasGapIn(fromMs, toMs) && index.awaitsRestore(run);
            final long entry = run.overlaps(fromMs, toMs) ? run.floor(hash, bound(run)) : KeyIndexEntry.NONE;
            if (KeyIndexRun.DAMAGED == entry)
            {
                index.discard(run);
                isDamaged = true;
                return true;
            }
            if (KeyIndexEntry.NONE == entry)
            {
                before = run.beginPosition;
                cost += CANDIDATES_PER_RUN;
                continue;
            }

            before = index.segmentStart(run) + KeyIndexEntry.segmentOffset(entry);
            if (isWanted())
            {
                positions[count] = before;
                count++;
            }
            cost++;
            candidates++;
            if (candidates >= MAX_CANDIDATES && count < maxCount)
            {
                isCut = true;
                return true;
            }
        }
        return count >= maxCount;
    }

    /**
     * Messages that were found.
     *
     * @return 0 to {@link #MAX_COUNT}.
     */
    public int count()
    {
        return count;
    }

    /**
     * Where a message is.
     *
     * @param i 0 for the newest, up to {@link #count()} less one.
     * @return its position in the log.
     */
    public long position(final int i)
    {
        return positions[i];
    }

    /** Whether the search has ended early, so that there may be older messages. */
    public boolean isCut()
    {
        return isCut;
    }

    /**
     * Whether the search has found damage that is being repaired: the result is incomplete. Search again
     * later.
     */
    public boolean isDamaged()
    {
        return isDamaged;
    }

    /** Whether the index names a message of the key that is damaged, and that no replica has. */
    public boolean hasLost()
    {
        return hasLost;
    }

    /** Whether the search has passed damage that the index has left out, and that may have a message of the key. */
    public boolean hasGap()
    {
        return hasGap && (0 == count || MessageKeys.KIND_UNIQUE_ID != kind);
    }

    /** The largest entry of the key before the last result. */
    private long bound(final KeyIndexRun run)
    {
        final long offset = before - index.segmentStart(run) - RecordLayout.ALIGNMENT;
        return before >= run.endPosition ? KeyIndexEntry.last(hash) : KeyIndexEntry.of(hash, (int)offset);
    }

    private boolean isWanted()
    {
        if (reader.verifiedAt(before) <= 0 || !reader.message().isAtMessage())
        {
            final int result = repairing.readAround(before);
            isDamaged |= RepairingReader.REPAIRING == result;
            hasLost |= RepairingReader.LOST == result;
            return false;
        }
        final RecordView message = reader.message().view();
        return topicId == message.topicId() &&
            message.storeTimestampMs() >= fromMs && message.storeTimestampMs() <= toMs &&
            MessageKeys.matches(message.buffer(), message.offset(), kind, key, 0, keyLength);
    }
}
