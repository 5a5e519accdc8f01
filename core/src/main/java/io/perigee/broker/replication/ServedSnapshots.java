package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotStore;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import org.agrona.CloseHelper;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The open files of the snapshots that copies fetch. Checkpoints delete a snapshot within seconds, so its file stays
 * open after a fetch, and a copy can continue it after an outage. Part of the {@link FetchLoader}.
 */
final class ServedSnapshots implements AutoCloseable
{
    private static final long KEPT_NS = TimeUnit.MINUTES.toNanos(10);

    /** In the order of their last use. */
    private final List<Served> files = new ArrayList<>();
    private final SnapshotStore store;

    ServedSnapshots(final SnapshotStore store)
    {
        this.store = store;
    }

    /** The snapshot of which a copy has a part, or else the newest; null without one. The caller releases it. */
    Served acquire(final StoredPart part)
    {
        Served served = files.stream().filter((each) -> part.isPartOf(each.header)).findAny().orElse(null);
        if (null == served && part.length() > 0)
        {
            served = tryOpen(part.position());
        }
        final long[] positions = store.positions();
        for (int i = positions.length - 1; i >= 0 && null == served; i--)
        {
            served = tryOpen(positions[i]);
        }
        if (null != served)
        {
            served.uploadCount++;
        }
        return served;
    }

    /** @param served as {@link #acquire} has returned it. */
    void release(final Served served, final long nowNs)
    {
        if (null != served)
        {
            served.uploadCount--;
            served.releasedNs = nowNs;
            files.remove(served);
            files.add(served);
        }
    }

    /** Close the files that no copy has used for long. A deleted file keeps its space while it is open. */
    void expire(final long nowNs, final boolean isDiskLow)
    {
        for (int i = files.size() - 1, idleCount = 0; i >= 0; i--)
        {
            final Served served = files.get(i);
            if (0 == served.uploadCount &&
                (isDiskLow || nowNs - served.releasedNs >= KEPT_NS || ++idleCount > BrokerContext.MAX_SLAVES))
            {
                files.remove(i).file.close();
            }
        }
    }

    boolean isEmpty()
    {
        return files.isEmpty();
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(files.stream().map((served) -> served.file).toList());
        files.clear();
    }

    private Served tryOpen(final long position)
    {
        final StorageFile file = store.tryOpen(position);
        if (null == file)
        {
            return null;
        }
        try
        {
            final Served served = new Served(file, SnapshotStore.readHeader(file, position));
            files.add(served);
            return served;
        }
        catch (final JournalException unreadable)
        {
            file.close();
            return null;
        }
    }

    static final class Served
    {
        final StorageFile file;
        final Snapshot header;
        private int uploadCount;
        private long releasedNs;

        private Served(final StorageFile file, final Snapshot header)
        {
            this.file = file;
            this.header = header;
        }
    }
}
