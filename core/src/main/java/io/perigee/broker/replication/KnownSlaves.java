package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.TwoSlotFile;
import io.perigee.protocol.ErrorCode;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Keeps the ids of the slaves and mirrors, also over a restart, so that a repair waits for an absent one. The file has
 * rows of id i32 and an unused i32; a shorter rest has no meaning. Part of the {@link FetchLoader}.
 */
final class KnownSlaves
{
    /** Id of replicas that may exist, and that this broker has never served. */
    static final int UNNAMED = 0;
    /** Id of a member of the Raft group, and of a master that repairs its log. */
    static final int MEMBER = -1;

    private static final String FILE_NAME = "slaves";
    private static final int MAGIC = 0x56534750;
    private static final int FILE_VERSION = 1;
    private static final int ROW_LENGTH = 8;
    /** Slave timeouts after a start in which unnamed replicas can connect. */
    private static final int CONNECT_TIMEOUTS = 3;
    private static final int MAX_COUNT = 2 * LogShipper.MAX_FETCHES;

    private final List<Slave> slaves = new ArrayList<>();
    private final BrokerContext ctx;
    private final StorageIo storageIo;
    private final Path path;
    private final long absenceNs;
    /** From then on the list is complete. */
    private final long completeNs;
    private boolean isChanged;
    private boolean awaitsUnnamed;
    private long nextWriteNs;

    /** Waits for the disk. */
    KnownSlaves(final BrokerContext ctx)
    {
        this.ctx = ctx;
        storageIo = ctx.journal().storageIo();
        path = ctx.journal().get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ASIDE).resolve(FILE_NAME);
        absenceNs = ctx.get(BrokerContext.SLAVE_ABSENCE);

        final long nowNs = ctx.nanoClock().nanoTime();
        nextWriteNs = nowNs;
        completeNs = nowNs + CONNECT_TIMEOUTS * ctx.get(BrokerContext.SLAVE_TIMEOUT);
        final boolean isComplete = !storageIo.exists(path) || read(nowNs);
        // A promoted slave has never served its former master and the other slaves.
        if (!isComplete || ctx.journal().get(JournalContext.PROMOTION_EPOCH) > 0)
        {
            onSeen(UNNAMED, nowNs);
        }
        publishIds(nowNs);
    }

    /** Take note of the open fetches. Waits for the disk after a change. */
    void update(final FetchSession[] fetches, final long nowNs)
    {
        for (final FetchSession fetch : fetches)
        {
            if (ErrorCode.OK == fetch.status && MEMBER != fetch.replicaId)
            {
                onSeen(fetch.replicaId, nowNs);
            }
        }
        forgetAbsent(nowNs);
        if (isChanged || awaitsUnnamed && nowNs - completeNs >= 0)
        {
            publishIds(nowNs);
        }
        if (isChanged && nowNs - nextWriteNs >= 0)
        {
            write(nowNs);
        }
    }

    private Slave find(final int id)
    {
        for (int i = 0; i < slaves.size(); i++)
        {
            if (id == slaves.get(i).id)
            {
                return slaves.get(i);
            }
        }

        return null;
    }

    private void onSeen(final int id, final long nowNs)
    {
        Slave slave = find(id);
        if (null == slave)
        {
            if (MAX_COUNT == slaves.size())
            {
                slaves.remove(Collections.max(slaves, Comparator.comparingLong((other) -> nowNs - other.seenNs)));
            }
            slave = new Slave(id);
            slaves.add(slave);
            isChanged = true;
        }
        slave.seenNs = nowNs;
    }

    private void forgetAbsent(final long nowNs)
    {
        for (int i = slaves.size() - 1; i >= 0; i--)
        {
            if (nowNs - slaves.get(i).seenNs > absenceNs)
            {
                slaves.remove(i);
                isChanged = true;
            }
        }
    }

    /** After a promotion the other slaves get time to connect, before a damaged record counts as lost. */
    private void publishIds(final long nowNs)
    {
        awaitsUnnamed = nowNs - completeNs < 0 && null != find(UNNAMED);
        ctx.replica().slaveIds = slaves.stream().filter((slave) -> UNNAMED != slave.id || awaitsUnnamed)
            .map((slave) -> UNNAMED == slave.id ? -1 : slave.id).toList();
    }

    /** Returns false if the file is damaged, or of another version. */
    private boolean read(final long nowNs)
    {
        try (TwoSlotFile file = TwoSlotFile.openForReading(storageIo, path, MAGIC))
        {
            final boolean isReadable = FILE_VERSION == file.version();
            for (int row = 0; isReadable && row + ROW_LENGTH <= file.payloadLength(); row += ROW_LENGTH)
            {
                onSeen(file.payload().getInt(row, LITTLE_ENDIAN), nowNs);
            }
            isChanged = false;

            return isReadable && 0 == file.damagedSlots();
        }
    }

    private void write(final long nowNs)
    {
        final UnsafeBuffer rows = new UnsafeBuffer(new byte[slaves.size() * ROW_LENGTH]);
        for (int i = 0; i < slaves.size(); i++)
        {
            rows.putInt(i * ROW_LENGTH, slaves.get(i).id, LITTLE_ENDIAN);
        }

        try (TwoSlotFile file = open())
        {
            file.write(rows, 0, rows.capacity());
            isChanged = false;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            nextWriteNs = nowNs + BrokerContext.FULL_DISK_PAUSE_NS;
        }
    }

    private TwoSlotFile open()
    {
        storageIo.createDirectories(path.getParent(), true);

        return storageIo.exists(path) ? TwoSlotFile.open(storageIo, path, MAGIC, FILE_VERSION) :
            TwoSlotFile.create(storageIo, path, MAGIC, FILE_VERSION);
    }

    private static final class Slave
    {
        private final int id;
        /** When it was connected last, or when this broker has started. */
        private long seenNs;

        private Slave(final int id)
        {
            this.id = id;
        }
    }
}
