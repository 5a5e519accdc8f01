package io.perigee.broker.timer;

import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.metadata.RowReader;
import io.perigee.broker.metadata.RowType;
import io.perigee.broker.metadata.RowWriter;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import org.agrona.collections.Long2ObjectHashMap;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Counts the waiting timers of each user. A timer's record names no user, so timers are counted in slots of due times,
 * and a slot is dropped at its end. Slots grow with the delay, so a user has some hundreds at most. A leader counts at
 * the append, and stores the changed slots at the end of the duty cycle. Part of the {@link TimerTable}.
 * <pre>
 *   record TIMER_USAGE   for each slot: owner i64, end i64, count i64
 *   row TIMER_USAGE      id 0; one such slot
 * </pre>
 */
final class TimerUsage
{
    private static final int SLOT_LENGTH = 3 * Long.BYTES;
    private static final int SLOTS_PER_RECORD = 128;
    private static final long MIN_SLOT_MS = 128;
    private static final int SLOTS_PER_DELAY = 16;

    private final Long2ObjectHashMap<Owner> owners = new Long2ObjectHashMap<>();
    private final ArrayList<Slot> changed = new ArrayList<>();
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[SLOTS_PER_RECORD * SLOT_LENGTH]);

    long count(final long ownerId, final long timeMs)
    {
        return owner(ownerId, timeMs).count;
    }

    /** A leader has appended a timer, which counts as one or with its length. */
    void add(final long ownerId, final int amount, final long dueMs, final long timeMs)
    {
        final long slotMs = Long.highestOneBit(Math.max(MIN_SLOT_MS, (dueMs - timeMs) / SLOTS_PER_DELAY));
        final Slot slot = owner(ownerId, timeMs).slot(dueMs | slotMs - 1);
        slot.set(slot.count + amount);
        if (!slot.isChanged)
        {
            slot.isChanged = true;
            changed.add(slot);
        }
    }

    /** Append the changed slots; those that find no room follow in a later cycle. */
    void appendChanged(final RecordWriter writer)
    {
        while (!changed.isEmpty())
        {
            final int count = Math.min(changed.size(), SLOTS_PER_RECORD);
            for (int i = 0; i < count; i++)
            {
                final Slot slot = changed.get(changed.size() - 1 - i);
                body.putLong(i * SLOT_LENGTH, slot.owner.id, LITTLE_ENDIAN);
                body.putLong(i * SLOT_LENGTH + Long.BYTES, slot.endMs, LITTLE_ENDIAN);
                body.putLong(i * SLOT_LENGTH + 2 * Long.BYTES, slot.count, LITTLE_ENDIAN);
            }

            if (writer.appendMetadata(RecordType.TIMER_USAGE, 0, body, count * SLOT_LENGTH) < 0)
            {
                return;
            }

            for (int i = 0; i < count; i++)
            {
                changed.remove(changed.size() - 1).isChanged = false;
            }
        }
    }

    /** Forget the counts that no committed record has. */
    void revert()
    {
        changed.forEach((slot) -> slot.isChanged = false);
        changed.clear();
        owners.values().forEach((owner) -> owner.byEnd.forEach((slot) -> slot.set(slot.committedCount)));
    }

    void apply(final RecordView record, final long timeMs)
    {
        for (int i = 0; i < record.bodyLength() / Long.BYTES; i += SLOT_LENGTH / Long.BYTES)
        {
            owner(TimerRecords.field(record, i), timeMs)
                .slot(TimerRecords.field(record, i + 1)).commit(TimerRecords.field(record, i + 2));
        }
    }

    void writeRows(final RowWriter rows, final long timeMs)
    {
        final List<Slot> slots = new ArrayList<>();
        owners.values().forEach((owner) -> slots.addAll(owner.byEnd));
        slots.removeIf((slot) -> slot.endMs < timeMs);
        rows.add(slots, (slot) ->
            rows.row(RowType.TIMER_USAGE, 0).putLong(slot.owner.id).putLong(slot.endMs).putLong(slot.count));
    }

    boolean readRow(final RowReader row)
    {
        if (RowType.TIMER_USAGE == row.type())
        {
            owner(row.getLong(), 0).slot(row.getLong()).commit(row.getLong());
        }

        return RowType.TIMER_USAGE == row.type();
    }

    /** Without the slots that have ended before a time. */
    private Owner owner(final long id, final long timeMs)
    {
        final Owner owner = owners.computeIfAbsent(id, Owner::new);
        while (!owner.byEnd.isEmpty() && owner.byEnd.peek().endMs < timeMs)
        {
            owner.slots.remove(owner.byEnd.poll().endMs).set(0);
        }

        return owner;
    }

    private static final class Owner
    {
        final long id;
        final Long2ObjectHashMap<Slot> slots = new Long2ObjectHashMap<>();
        final Queue<Slot> byEnd = new PriorityQueue<>(Comparator.comparingLong((slot) -> slot.endMs));
        long count;

        Owner(final long id)
        {
            this.id = id;
        }

        Slot slot(final long endMs)
        {
            Slot slot = slots.get(endMs);
            if (null == slot)
            {
                slot = new Slot(this, endMs);
                slots.put(endMs, slot);
                byEnd.add(slot);
            }

            return slot;
        }
    }

    private static final class Slot
    {
        final Owner owner;
        final long endMs;
        long count;
        long committedCount;
        boolean isChanged;

        Slot(final Owner owner, final long endMs)
        {
            this.owner = owner;
            this.endMs = endMs;
        }

        void set(final long newCount)
        {
            owner.count += newCount - count;
            count = newCount;
        }

        /** A leader may have counted further timers since. */
        void commit(final long newCount)
        {
            committedCount = newCount;
            set(Math.max(count, newCount));
        }
    }
}
