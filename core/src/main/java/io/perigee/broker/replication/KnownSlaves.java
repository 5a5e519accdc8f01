package io.perigee.broker.replication;

import io.perigee.broker.append.VersionGate;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.state.Term;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordFormat;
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
import java.util.concurrent.TimeUnit;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

/**
 * Keeps the version of the records that each slave and mirror supports, so that an absent one holds the version gate,
 * also over a restart. The file has rows of id i32 and version i32. A master without slaves stores its term i32
 * instead: if the log ends in that term at the next start, no other program has served slaves since. The file lies in
 * {@code aside}, because version 0.2 rejects unknown files elsewhere. Part of the {@link FetchLoader}.
 */
final class KnownSlaves
{
    /** Id of replicas that may exist and may be of the first version: those of version 0.2 that name none, too. */
    static final int UNNAMED = 0;
    /** Id of a member of the Raft group, whose version the group keeps, and of a master that repairs its log. */
    static final int MEMBER = -1;
    static final long NO_TERM = -1;

    private static final String FILE_NAME = "slaves";
    private static final int MAGIC = 0x56534750;
    private static final int FILE_VERSION = 1;
    private static final int ROW_LENGTH = 8;
    private static final int MAX_COUNT = 2 * LogShipper.MAX_FETCHES;
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(10);

    private final List<Slave> slaves = new ArrayList<>();
    private final BrokerContext ctx;
    private final RecordVersions versions;
    private final StorageIo storageIo;
    private final Path path;
    private final long absenceNs;
    /** From this version on, no request waits for a raise. */
    private final int allTypesVersion;
    private final boolean isMaster;
    /** From then on the list is complete. */
    private final long completeNs;
    /** In which this master is known to have had no slave. */
    private long loneTerm = NO_TERM;
    private boolean isChanged;
    private boolean awaitsUnnamed;
    private long nextWriteNs;
    private long nextReportNs;
    private int reportedVersion;

    /**
     * Waits for the disk.
     *
     * @param lastTerm of the log of a master, 0 if that is empty; {@link #NO_TERM} in other roles.
     */
    KnownSlaves(final BrokerContext ctx, final long lastTerm)
    {
        this.ctx = ctx;
        versions = ctx.versions();
        storageIo = ctx.journal().storageIo();
        path = ctx.journal().get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ASIDE).resolve(FILE_NAME);
        absenceNs = ctx.get(BrokerContext.SLAVE_ABSENCE);
        allTypesVersion = Math.min(versions.format().version(), ctx.get(BrokerContext.FOUNDING_VERSION));
        // No older program has used a new log.
        reportedVersion = 0 == ctx.positions().append().get() ? allTypesVersion : versions.committed();
        final long nowNs = ctx.nanoClock().nanoTime();
        nextWriteNs = nowNs;
        nextReportNs = nowNs;

        final boolean isComplete = !storageIo.exists(path) || read(nowNs);
        // A promoted slave has never served its former master and the other slaves.
        if (!isComplete || ctx.journal().get(JournalContext.PROMOTION_EPOCH) > 0)
        {
            put(UNNAMED, RecordFormat.FIRST_VERSION, nowNs);
        }
        versions.ofSlaves(lowestVersion());

        isMaster = NO_TERM != lastTerm;
        ctx.replica().wasAlone = isMaster && slaves.isEmpty() && (0 == lastTerm || loneTerm == lastTerm);
        completeNs = nowNs + (ctx.replica().wasAlone ? 0 : VersionGate.connectTimeNs(ctx));
        publishIds(nowNs);
    }

    /** Take note of the open fetches, the oldest first. Waits for the disk after a change. */
    void update(final FetchSession[] fetches, final long nowNs)
    {
        int lowest = Integer.MAX_VALUE;
        for (final FetchSession fetch : fetches)
        {
            if (fetch.formatVersion < versions.required())
            {
                reportRefusal(fetch, nowNs);
            }
            else if (ErrorCode.OK == fetch.status && MEMBER != fetch.replicaId)
            {
                // A lost session of the same slave, or a clone of it, may have another version.
                final Slave known = fetch.isKnown ? find(fetch.replicaId) : null;
                final Slave slave = null == known ? put(fetch.replicaId, fetch.formatVersion, nowNs) : known;
                slave.seenNs = nowNs;
                fetch.isKnown = true;
                lowest = Math.min(lowest, fetch.formatVersion);
            }
        }
        forgetAbsent(nowNs);
        noteLoneTerm(nowNs);
        if (isChanged || awaitsUnnamed && nowNs - completeNs >= 0)
        {
            publishIds(nowNs);
        }
        lowest = Math.min(lowest, lowestVersion());
        if (lowest != versions.ofSlaves())
        {
            versions.ofSlaves(lowest);
        }

        if (isChanged && nowNs - nextWriteNs >= 0)
        {
            write(nowNs);
        }
        if (reportedVersion < versions.committed())
        {
            reportedVersion = versions.committed();
            ctx.noticeHandler().accept("the log has records of version " + reportedVersion +
                " now: a Perigee that does not support them can neither open nor copy it");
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

    private Slave put(final int id, final int version, final long nowNs)
    {
        final Slave before = find(id);
        isChanged |= null == before || version != before.version;
        slaves.remove(before);
        if (MAX_COUNT == slaves.size())
        {
            slaves.remove(Collections.max(slaves, Comparator.comparingLong((slave) -> nowNs - slave.seenNs)));
        }
        final Slave slave = new Slave(id, version, nowNs);
        slaves.add(slave);

        return slave;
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

    /** The number of a term that is not committed may be used again. */
    private void noteLoneTerm(final long nowNs)
    {
        final Term term = ctx.positions().term();
        if (isMaster && slaves.isEmpty() && loneTerm != term.number() && nowNs - completeNs >= 0 &&
            versions.committed() < allTypesVersion &&
            ctx.positions().commit().get() >= term.readyPosition())
        {
            loneTerm = term.number();
            isChanged = true;
        }
    }

    private int lowestVersion()
    {
        int lowest = versions.format().version();
        for (int i = 0; i < slaves.size(); i++)
        {
            lowest = Math.min(lowest, slaves.get(i).version);
        }

        // Older replicas are refused.
        return Math.max(lowest, versions.committed());
    }

    private void reportRefusal(final FetchSession fetch, final long nowNs)
    {
        if (nowNs - nextReportNs >= 0)
        {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
            ctx.noticeHandler().accept("refusing " + (fetch.replicaId > 0 ? "slave " + fetch.replicaId : "a replica") +
                ": it supports records up to version " + fetch.formatVersion + " and the log has version " +
                versions.required() + ", so upgrade it (" + ErrorCode.VERSION_UNSUPPORTED.label() + ")");
        }
    }

    /** Returns false if the file is damaged, or of another version. */
    private boolean read(final long nowNs)
    {
        try (TwoSlotFile file = TwoSlotFile.openForReading(storageIo, path, MAGIC))
        {
            final boolean isReadable = FILE_VERSION == file.version();
            for (int row = 0; isReadable && row + ROW_LENGTH <= file.payloadLength(); row += ROW_LENGTH)
            {
                put(file.payload().getInt(row, LITTLE_ENDIAN),
                    file.payload().getInt(row + Integer.BYTES, LITTLE_ENDIAN), nowNs);
            }
            if (isReadable && Integer.BYTES == file.payloadLength())
            {
                loneTerm = file.payload().getInt(0, LITTLE_ENDIAN);
            }
            isChanged = false;

            return isReadable && 0 == file.damagedSlots();
        }
    }

    private void write(final long nowNs)
    {
        final UnsafeBuffer rows = new UnsafeBuffer(new byte[Math.max(Integer.BYTES, slaves.size() * ROW_LENGTH)]);
        // A row takes its place.
        rows.putInt(0, (int)loneTerm, LITTLE_ENDIAN);
        for (int i = 0; i < slaves.size(); i++)
        {
            rows.putInt(i * ROW_LENGTH, slaves.get(i).id, LITTLE_ENDIAN);
            rows.putInt(i * ROW_LENGTH + Integer.BYTES, slaves.get(i).version, LITTLE_ENDIAN);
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
        private final int version;
        /** When it was connected last, or when this broker has started. */
        private long seenNs;

        private Slave(final int id, final int version, final long seenNs)
        {
            this.id = id;
            this.version = version;
            this.seenNs = seenNs;
        }
    }
}
