package io.perigee.client.internal.lowlatency.service;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.StepTick;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;

/**
 * The time and the timers of a service. The time is the highest store time of the inputs, plus an offset that cancels
 * the steps of the broker's clock while a timer waits. Deadlines in the service's own state thus keep their meaning.
 * Only a tick sets an offset, and no tick of version 0.6 does. Any input clears it if no timer waits. In a snapshot:
 * <pre>
 *   only after a step: -1 i32, offset i64, key i64 and size i64 of the last step; number of timers i32, each i64
 * </pre>
 */
final class ServiceClock
{
    /** The body of a tick that lets a time which stands still continue from its store time. */
    static final byte CONTINUE = 1;
    /** The time stands still for a lead up to this, and does not go back. */
    static final long MAX_LEAD_MS = 10_000;
    /** The body of a tick that sets the time to its store time. Each timer keeps its remaining delay. */
    static final String RESET_TIME = "reset-time";

    private static final int HAS_OFFSET = -1;

    private final Timers timers = new Timers();
    private long timeMs;
    private long offsetMs;
    private long leadMs;
    private long stepKey;
    private long stepMs;

    static boolean isStep(final RecordView tick)
    {
        return StepTick.isStep(tick.buffer(), tick.bodyOffset(), tick.bodyLength());
    }

    long timeMs()
    {
        return timeMs;
    }

    /** Of the time against the store times. */
    long offsetMs()
    {
        return offsetMs;
    }

    /** Whether the store times have gone back without a step tick, as after a reboot. */
    boolean standsStill()
    {
        return leadMs > MAX_LEAD_MS;
    }

    long nextTimerMs()
    {
        return timers.nextMs();
    }

    void wakeAt(final long dueMs)
    {
        timers.add(Math.max(dueMs, timeMs + 1));
    }

    /** Advance to an input. Returns whether any timer was due. */
    boolean advance(final RecordView input, final boolean isTick)
    {
        final long storedMs = input.storeTimestampMs();
        if (isTick)
        {
            onTick(input, storedMs);
        }
        if (0 != offsetMs && Timers.NONE == timers.nextMs())
        {
            offsetMs = 0;
            timeMs = timeMs - storedMs > MAX_LEAD_MS ? storedMs : timeMs;
        }
        timeMs = Math.max(timeMs, storedMs + offsetMs);
        leadMs = timeMs - storedMs - offsetMs;

        return timers.removeDue(timeMs);
    }

    void save(final DataOutput out) throws IOException
    {
        if (0 != (offsetMs | stepKey | stepMs))
        {
            out.writeInt(HAS_OFFSET);
            out.writeLong(offsetMs);
            out.writeLong(stepKey);
            out.writeLong(stepMs);
        }
        timers.save(out);
    }

    void load(final long savedTimeMs, final DataInput in) throws IOException
    {
        timeMs = savedTimeMs;
        int count = in.readInt();
        if (HAS_OFFSET == count)
        {
            offsetMs = in.readLong();
            stepKey = in.readLong();
            stepMs = in.readLong();
            count = in.readInt();
        }
        for (; count > 0; count--)
        {
            timers.add(in.readLong());
        }
    }

    private void onTick(final RecordView tick, final long storedMs)
    {
        if (isStep(tick))
        {
            final long key = StepTick.key(tick.buffer(), tick.bodyOffset());
            offsetMs += key == stepKey ? stepMs : 0;
            stepKey = key;
            stepMs = StepTick.stepMs(tick.buffer(), tick.bodyOffset());
            offsetMs -= stepMs;
        }
        else if (1 == tick.bodyLength() && CONTINUE == tick.buffer().getByte(tick.bodyOffset()))
        {
            offsetMs = Math.max(offsetMs, timeMs - storedMs);
        }
        else if (RESET_TIME.length() == tick.bodyLength() &&
            RESET_TIME.equals(tick.buffer().getStringWithoutLengthAscii(tick.bodyOffset(), tick.bodyLength())))
        {
            timers.advance(Math.max(timeMs - storedMs, offsetMs));
            timeMs = storedMs;
            offsetMs = 0;
        }
    }
}
