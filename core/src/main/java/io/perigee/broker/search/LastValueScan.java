package io.perigee.broker.search;

import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.RecordSearch;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;

/**
 * One pass over the last values of a topic, which finds the first keys that contain a text. The table changes between
 * its slices, so a key that is added meanwhile may be missing. It allocates nothing for a key. Part of delivery.
 */
final class LastValueScan implements Comparator<LastValue>
{
    private static final int SLOTS_PER_SLICE = 64;
    private static final int LENGTH_PER_SLICE = 16 * 1024;

    private final TopicValues topic;
    private final KeyText text;
    private final FoundRecords found;
    /** In the order of their keys. */
    private final ArrayList<LastValue> first = new ArrayList<>();
    private final UnsafeBuffer bytes = new UnsafeBuffer(0, 0);
    private final RecordView record = new RecordView();
    private int nextSlot;

    LastValueScan(final TopicValues topic, final SearchRequest search)
    {
        this.topic = topic;
        text = new KeyText(search.key, search.keyLength);
        found = search.records;
    }

    /** Do a slice; true when the answer is complete. */
    boolean step()
    {
        final int endSlot = Math.min(topic.slotCount(), nextSlot + SLOTS_PER_SLICE);
        int length = 0;
        while (nextSlot < endSlot && length < LENGTH_PER_SLICE)
        {
            final LastValue value = topic.slot(nextSlot++);
            length += value.length();
            if (matches(value))
            {
                enter(value);
            }
        }
        if (nextSlot < topic.slotCount())
        {
            return false;
        }

        for (final LastValue value : first)
        {
            // Its key may have been deleted, and its slot reused.
            if (!found.isFull() && matches(value))
            {
                found.addPreview(record, record.position(), 0);
            }
        }
        return true;
    }

    @Override
    public int compare(final LastValue one, final LastValue other)
    {
        final int start = view(one).keysOffset();
        final int end = start + record.keysLength();
        final int otherStart = view(other).keysOffset();

        return Arrays.compareUnsigned(
            one.record(), start, end, other.record(), otherStart, otherStart + record.keysLength());
    }

    private void enter(final LastValue value)
    {
        found.matchCount++;
        if (RecordSearch.MAX_ROWS == first.size())
        {
            if (compare(value, first.get(first.size() - 1)) > 0)
            {
                return;
            }
            first.remove(first.size() - 1);
        }

        final int index = Collections.binarySearch(first, value, this);
        first.add(index < 0 ? -index - 1 : index, value);
    }

    /** A free slot still has its last marker. */
    private boolean matches(final LastValue value)
    {
        return !value.isMarker() && text.isInKeyOf(view(value));
    }

    private RecordView view(final LastValue value)
    {
        bytes.wrap(value.record());
        return record.wrap(bytes, 0);
    }
}
