package io.perigee.broker.state;

import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.HintFile;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * The file {@code DIR/clock}, which carries {@link ReplicaState#timerBaseMs} over a restart or a restore within one
 * boot of the host. Part of housekeeping.
 * <pre>
 *   0  id of the boot  i64
 *   8  base, in ms     i64
 * </pre>
 */
public final class TimerBaseFile
{
    private static final int BASE_OFFSET = 8;
    /** The base of a follower varies with the delay of its leader's frames. */
    private static final long MIN_CHANGE_MS = 10;
    private static final long FULL_DISK_PAUSE_NS = TimeUnit.SECONDS.toNanos(10);

    private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[BASE_OFFSET + Long.BYTES]);
    private final HintFile file;
    private final ReplicaState replica;
    private long storedMs = ReplicaState.NO_BASE;
    private boolean isFull;
    private long fullNs;

    /** Read the file, and publish its base if it is of this boot. */
    public TimerBaseFile(final JournalContext journal, final long bootId, final ReplicaState replica)
    {
        this.replica = replica;
        file = HintFile.clock(journal.storageIo(), journal.get(JournalContext.DIRECTORY));
        buffer.putLong(0, bootId, LITTLE_ENDIAN);

        final DirectBuffer stored = file.read();
        if (null != stored && bootId == stored.getLong(0, LITTLE_ENDIAN))
        {
            storedMs = stored.getLong(BASE_OFFSET, LITTLE_ENDIAN);
            replica.timerBaseMs = storedMs;
        }
    }

    /** Store the base if it has changed. Waits for the disk. */
    public void update(final long nowNs)
    {
        final long baseMs = replica.timerBaseMs;
        if (baseMs == storedMs || ReplicaState.NO_BASE != storedMs && Math.abs(baseMs - storedMs) < MIN_CHANGE_MS ||
            isFull && nowNs - fullNs < FULL_DISK_PAUSE_NS)
        {
            return;
        }

        try (file)
        {
            buffer.putLong(BASE_OFFSET, baseMs, LITTLE_ENDIAN);
            isFull = !file.tryWrite(buffer, buffer.capacity());
            fullNs = nowNs;
            storedMs = isFull ? storedMs : baseMs;
        }
    }
}
