package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.replica.RecordStream;
import io.perigee.journal.replica.SegmentRepair;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.PositionName;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StorageIo;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.file.Path;

/**
 * The master that this broker has replaced, as a source of repairs. It has the records before the promotion, but
 * never serves its old log again, so an operator copies its segments into {@code aside}. They cannot replace the files
 * of this log: they may have other damage, and differ after the promotion. Waits for the disk.
 */
final class OldMaster
{
    private static final int CHUNK_LENGTH = 4096;

    private final BrokerContext ctx;
    private final CommitLog log;
    private final StorageIo storageIo;
    private final int segmentLength;
    /** 0 unless this broker is a promoted master. */
    private final long promotionPosition;
    private final long giveUpNs;
    /** Null until the first copy is read. */
    private RecordStream records;

    OldMaster(final BrokerContext ctx, final CommitLog log)
    {
        this.ctx = ctx;
        this.log = log;
        storageIo = ctx.journal().storageIo();
        segmentLength = ctx.journal().get(JournalContext.SEGMENT_LENGTH);
        final StoredRole.State role = ctx.roleFile().state();
        final boolean isPromoted = StoredRole.State.PROMOTED == role || StoredRole.State.MASTER == role;
        promotionPosition = isPromoted ? log.identity().promotionPosition() : 0;
        giveUpNs = ctx.nanoClock().nanoTime() + ctx.get(BrokerContext.SLAVE_ABSENCE);
    }

    /** Any agent. */
    boolean mayHave(final long position)
    {
        return position < promotionPosition;
    }

    boolean isAwaited(final long position, final long nowNs)
    {
        return mayHave(position) && nowNs - giveUpNs < 0;
    }

    /** What an operator does about a damaged record. */
    String fix(final long position)
    {
        final Path copy = copyOf(position);
        final String step = storageIo.exists(copy) ?
            copy + " does not repair it, so check that it is readable, intact and of this log, and add the next " +
            "segment if the damage continues there" :
            "copy its file " + DirectoryLayout.COMMIT_LOG + '/' + copy.getFileName() +
            " (below its aside/LOGID once it has started again) to " + copy;
        return step + "; it is given up after " + BrokerContext.SLAVE_ABSENCE;
    }

    /** Repair one stretch of damage from the copies. Returns its end, or its start if they do not have it. */
    long repair(final long start)
    {
        if (!mayHave(start) || !storageIo.exists(copyOf(start)))
        {
            return start;
        }

        records = null == records ? new RecordStream(segmentLength) : records;
        final long end = matchingEnd(start);
        records.begin(start, false, 0);
        try (SegmentRepair segments = new SegmentRepair(ctx.journal()))
        {
            while (records.position() < end && hasNext())
            {
                segments.repair(records);
                records.advance();
            }
            if (segments.repairedCount() > 0)
            {
                ctx.counters().repairedRecords().getAndAdd(segments.repairedCount());
                ctx.noticeHandler().accept("repaired the log from position " + start + " to " + records.position() +
                    " with the records of " + copyOf(start) + ": check the device");
            }
        }
        return records.position();
    }

    /** The copied records belong to this log if its next valid record continues their chain of CRCs. */
    private long matchingEnd(final long start)
    {
        records.begin(start, false, 0);
        try (LogReader reader = log.newReader())
        {
            while (mayHave(records.position()) && hasNext())
            {
                final int crc = RecordLayout.crc(records.buffer(), records.offset());
                records.advance();
                if (reader.verifiedAt(records.position()) > 0)
                {
                    return crc == RecordLayout.prevCrc(reader.buffer(), reader.offset()) ? records.position() : start;
                }
            }
        }
        return start;
    }

    private boolean hasNext()
    {
        while (!records.hasNext() && RecordDefect.NONE == records.defect())
        {
            final int offset = (int)(records.receivedPosition() & segmentLength - 1);
            // Zero past the end of the file.
            final ByteBuffer chunk = ByteBuffer.allocate(Math.min(CHUNK_LENGTH, segmentLength - offset));
            try (StorageFile file = storageIo.openForReading(copyOf(records.receivedPosition())))
            {
                file.read(offset, chunk);
            }
            catch (final JournalException ex)
            {
                // A missing or unreadable copy must not stop the broker. The fix reports it.
                return false;
            }
            records.add(new UnsafeBuffer(chunk), 0, chunk.capacity());
        }
        return records.hasNext();
    }

    private Path copyOf(final long position)
    {
        return ctx.journal().get(JournalContext.DIRECTORY).resolve(DirectoryLayout.ASIDE)
            .resolve(PositionName.of(position & -segmentLength));
    }
}
