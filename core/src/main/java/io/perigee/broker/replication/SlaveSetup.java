package io.perigee.broker.replication;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.checkpoint.Checkpoint;
import io.perigee.journal.checkpoint.Snapshot;
import io.perigee.journal.checkpoint.SnapshotWriter;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.record.RecordDefect;
import io.perigee.journal.replica.LogCopy;
import io.perigee.journal.replica.RecordStream;
import io.perigee.journal.replica.ReplacedLog;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.protocol.ErrorCode;
import io.perigee.settings.ShellWord;
import io.perigee.transport.TransportException;
import org.agrona.CloseHelper;
import org.agrona.collections.LongHashSet;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.TimeUnit;

import static io.perigee.journal.replica.StoredRole.State.BRANCHED;
import static io.perigee.journal.replica.StoredRole.State.COPYING;
import static io.perigee.journal.replica.StoredRole.State.NONE;
import static io.perigee.journal.replica.StoredRole.State.OUTDATED;
import static io.perigee.journal.replica.StoredRole.State.REPLACED;
import static io.perigee.journal.replica.StoredRole.State.SLAVE;

/**
 * Makes a data directory that of a slave, before its broker is launched. Nothing is changed until the master has shown
 * the identity of its log. Each step may be repeated after a crash:
 * <pre>
 *   REPLACED ──keep aside──┬─► COPYING ──log up to a snapshot──► SLAVE ◄──new identity── BRANCHED
 *   OUTDATED ──delete──────┘
 * </pre>
 * An empty directory starts as COPYING, a backup of the master as SLAVE. The caller has locked the directory.
 * <p>
 * The copy outlasts its sessions. The next session continues the snapshot if its source has the same file, and the log
 * if the source has the same last record. A whole snapshot stays the end of the copy, whatever the source has since.
 */
public final class SlaveSetup implements AutoCloseable
{
    private static final long REPORT_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    /** So often a member that cannot continue the copy is passed over, as another one may be able to. */
    private static final int MAX_PASSES = 3;

    /** What the present session waits for. */
    private enum Stage
    {
        ORIGIN, SNAPSHOT, LOG
    }

    private final BrokerContext ctx;
    private final StorageIo storageIo;
    private final Path directory;
    private final Fetch fetch;
    private final LogCopy copy;
    private final boolean hasAlternatives;
    /** At which damage has ended a session. It may have happened in transit, or be repaired at the source. */
    private final LongHashSet damagedPositions = new LongHashSet();
    /** The snapshot at which the copy ends; null before the copy starts. */
    private Snapshot snapshot;
    /** Holds that snapshot until the log is copied; otherwise null. */
    private SnapshotWriter snapshotWriter;
    /** Address of the broker that sends the snapshot. */
    private String snapshotSource;
    /** Addresses of the members that were passed over since the last progress, once for each time. */
    private final List<String> passed = new ArrayList<>();
    /** Of the snapshot, when the present session was opened. */
    private StoredPart storedPart;
    private Stage stage = Stage.ORIGIN;
    /** Null before the log is requested. */
    private ReplacedLog replaced;
    /** End of the last damaged bytes that were copied; -1 until the same damage has arrived twice. */
    private long damageEndPosition = -1;
    private long nextReportNs;

    public SlaveSetup(final BrokerContext ctx)
    {
        this.ctx = ctx;
        storageIo = ctx.journal().storageIo();
        directory = ctx.journal().get(JournalContext.DIRECTORY);
        fetch = new Fetch(ctx);
        copy = new LogCopy(ctx.journal());
        hasAlternatives = fetch.session().hasAlternatives();
    }

    /**
     * Do a bounded part, until the stored role is SLAVE. Waits for the disk.
     *
     * @throws TransportException if the directory does not fit the master.
     */
    public int doWork(final long nowNs)
    {
        final MasterSession session = fetch.session();
        if (!session.isOpen())
        {
            // A member tries the next one instead.
            if (!hasAlternatives && ErrorCode.LOG_DIVERGED == session.endCode())
            {
                throw fetch.otherLog();
            }
            if (!hasAlternatives && session.isUnreachable() &&
                (BRANCHED == ctx.roleFile().state() || OUTDATED == ctx.roleFile().state()))
            {
                // The log is still complete: it can be read, and promoted.
                ctx.roleFile().store(SLAVE);
                return 1;
            }
            if (Stage.LOG == stage)
            {
                onLogEnd(session.endCode());
            }
            stage = Stage.ORIGIN;
            fetch.reportEnd();
            final int workCount = session.connect(nowNs);
            if (session.isOpen())
            {
                requestOrigin();
            }
            return workCount;
        }

        final int workCount = fetch.poll(nowNs);
        if (Stage.LOG == stage)
        {
            copyRecords(nowNs);
        }
        else if (Stage.SNAPSHOT == stage)
        {
            copySnapshot(fetch.origin());
        }
        else if (null != fetch.origin())
        {
            onOrigin(fetch.origin());
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
        }
        return workCount;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(fetch, copy, this::abandonSnapshot);
    }

    private void onLogEnd(final ErrorCode code)
    {
        if (ErrorCode.CORRUPT == code)
        {
            // The source cannot compare the logs at a damaged record, so the copy goes back to the segment's start.
            damagedPositions.add(fetch.records().position());
            copy.close();
        }
        else if (ErrorCode.LOG_DIVERGED == code && !passesOver())
        {
            abandonSnapshot();
            copy.delete();
        }
    }

    private void requestOrigin()
    {
        storedPart = null == snapshot ? StoredPart.NONE : StoredPart.of(snapshot, snapshotWriter.contentLength());
        if (storedPart.length() > 0 && !snapshotSource.equals(fetch.session().addressText()) && passesOver())
        {
            fetch.session().end(ErrorCode.OFFSET_NOT_AVAILABLE);
        }
        else
        {
            fetch.requestOrigin(storedPart);
        }
    }

    /** Whether to try the other members first, because the copy would lose its progress at the present one. */
    private boolean passesOver()
    {
        final String source = fetch.session().addressText();
        return hasAlternatives && Collections.frequency(passed, source) < MAX_PASSES && passed.add(source);
    }

    private void onOrigin(final Origin origin)
    {
        final LogIdentity master = origin.identity();
        final LogIdentity own = LogIdentity.read(storageIo, directory);
        final StoredRole.State state = ctx.roleFile().state();
        if (null != own && (own.replaces(master) || REPLACED == state && own.logId() == master.logId()))
        {
            fetch.session().end(ErrorCode.MASTER_REPLACED);
            return;
        }
        if (hasAlternatives && OUTDATED == state && null != own && own.logId() != master.logId())
        {
            fetch.session().end(ErrorCode.LOG_CHANGED);
            return;
        }
        checkFit(own, master);

        if (BRANCHED == state || NONE == state && null != own && !master.replaces(own))
        {
            (BRANCHED == state ? master : own.following()).write(storageIo, directory);
            ctx.roleFile().store(SLAVE);
        }
        else
        {
            continueCopy(origin, own, master);
        }
    }

    private void continueCopy(final Origin origin, final LogIdentity own, final LogIdentity master)
    {
        if (null != snapshot && own.logId() != master.logId())
        {
            dropSnapshot(ErrorCode.LOG_CHANGED);
        }
        else if (StoredPart.WHOLE == storedPart)
        {
            beginCopy(origin, master);
        }
        else if (0 == origin.skippedLength())
        {
            prepareCopy(own, master);
            beginSnapshot(origin);
        }
        else if (storedPart.length() == origin.skippedLength())
        {
            copySnapshot(origin);
        }
        else
        {
            dropSnapshot(ErrorCode.FRAME_INVALID);
        }
    }

    private void checkFit(final LogIdentity own, final LogIdentity master)
    {
        if (!hasAlternatives && copy.hasLog() &&
            (null == own || 0 == master.lastSharedTerm(own.logId()) && !master.replaces(own)))
        {
            throw fetch.otherLog();
        }
        if (master.segmentLength() != ctx.journal().get(JournalContext.SEGMENT_LENGTH))
        {
            throw fetch.refusal(ErrorCode.CONFIGURATION_INVALID, "has segments of another length: set " +
                JournalContext.SEGMENT_LENGTH + "=" + master.segmentLength());
        }
    }

    private void prepareCopy(final LogIdentity own, final LogIdentity master)
    {
        // The log of a slave may also have records that another branch lacks.
        if (null != own && COPYING != ctx.roleFile().state() && own.logId() != master.logId())
        {
            ctx.roleFile().store(REPLACED);
            final Path aside = copy.setAside(own);
            final long position = master.promotedAt(own);
            fetch.report("the old log is kept in " + aside + (position < 0 ? "" :
                "; 'journal dump " + ShellWord.of(aside) + " --from " + position +
                "' lists the records that only it has"));
        }

        if (COPYING != ctx.roleFile().state() || null == own || own.logId() != master.logId())
        {
            ctx.roleFile().store(COPYING);
            copy.delete();
            master.write(storageIo, directory);
        }
    }

    private void beginSnapshot(final Origin origin)
    {
        abandonSnapshot();
        snapshot = origin.snapshot();
        if (null == snapshot)
        {
            copy.delete();
            beginCopy(origin, origin.identity());
        }
        else
        {
            snapshotWriter = copy.beginSnapshot(snapshot);
            copySnapshot(origin);
        }
    }

    private void copySnapshot(final Origin origin)
    {
        if (Stage.SNAPSHOT != stage)
        {
            stage = Stage.SNAPSHOT;
            snapshotSource = fetch.session().addressText();
            passed.clear();
        }

        final ByteBuffer content = origin.takeContent();
        if (content.hasRemaining())
        {
            snapshotWriter.write(content);
        }
        if (origin.isComplete() && isSnapshotIntact())
        {
            beginCopy(origin, origin.identity());
        }
    }

    /** A source verifies its file only when it opens it, which can be an outage ago. */
    private boolean isSnapshotIntact()
    {
        try
        {
            snapshotWriter.verify(snapshot);
            return true;
        }
        catch (final JournalException damaged)
        {
            if (0 == fetch.origin().skippedLength())
            {
                throw damaged;
            }
            dropSnapshot(ErrorCode.FRAME_INVALID);
            return false;
        }
    }

    /** The next session asks for the newest snapshot. */
    private void dropSnapshot(final ErrorCode code)
    {
        abandonSnapshot();
        fetch.session().end(code);
    }

    private void abandonSnapshot()
    {
        final SnapshotWriter abandoned = snapshotWriter;
        snapshotWriter = null;
        snapshot = null;
        stage = Stage.ORIGIN;
        if (null != abandoned)
        {
            abandoned.abandon();
        }
    }

    private void beginCopy(final Origin origin, final LogIdentity master)
    {
        final long minPosition = origin.minPosition();
        final long endPosition = null == snapshot ? 0 : snapshot.position();
        if (minPosition < 0 || minPosition > endPosition || 0 != minPosition % master.segmentLength())
        {
            // Retention has passed the snapshot on its way.
            dropSnapshot(ErrorCode.OFFSET_TOO_SMALL);
            return;
        }

        final Checkpoint start = copy.begin(minPosition, endPosition);
        if (null == snapshot)
        {
            ctx.roleFile().store(SLAVE);
        }
        else
        {
            fetch.report("copying " + Math.max(0, endPosition - start.checkpointPosition()) + " bytes from " +
                fetch.session());
            stage = Stage.LOG;
            replaced = new ReplacedLog(ctx.journal(), master);
            // The source cannot compare the logs at a damaged record.
            final long lastTerm = damagedPositions.contains(start.checkpointPosition()) ? 0 : start.term();
            fetch.requestLog(master.logId(), start.checkpointPosition(), lastTerm, start.crc(), 0);
        }
    }

    /** Damage is copied as it is. The running broker then repairs it or reports it as lost, like its own. */
    private boolean acceptsDamage(final RecordStream records)
    {
        final long position = records.position();
        final boolean isRepeated = damageEndPosition >= 0 || damagedPositions.contains(position);
        // The source may never have as many bytes as a damaged length names.
        if (RecordDefect.NONE == records.defect() ? records.endPosition() <= snapshot.position() : !isRepeated)
        {
            return false;
        }

        records.acceptDamage(snapshot.position());
        final boolean isReplaced = replaced.replace(records);
        if (position != damageEndPosition)
        {
            fetch.report("copying the damaged record at position " + position + " of " + fetch.session() +
                (isReplaced ? " from the log that was set aside" : " as it is") + ": check that broker's device (" +
                ErrorCode.CORRUPT.label() + ")");
        }
        damageEndPosition = records.endPosition();
        return true;
    }

    private void copyRecords(final long nowNs)
    {
        // A snapshot of an earlier session may belong to records that this source lacks.
        final boolean isOfThisSession = StoredPart.WHOLE != storedPart;
        if (!isOfThisSession && fetch.isAccepted() && fetch.masterPosition() < snapshot.position())
        {
            if (!passesOver())
            {
                abandonSnapshot();
            }
            fetch.session().end(ErrorCode.OFFSET_NOT_AVAILABLE);
            return;
        }

        final RecordStream records = fetch.records();
        while (records.position() < snapshot.position() && (records.hasNext() || acceptsDamage(records)))
        {
            copy.append(records);
            records.advance();
            passed.clear();
        }

        fetch.acknowledge(0);
        ctx.positions().append().reset(records.position());
        final boolean isAtEnd = fetch.isAccepted() && records.position() >= snapshot.position();
        if (isAtEnd && !isOfThisSession && !copy.endsAt(snapshot))
        {
            dropSnapshot(ErrorCode.LOG_CHANGED);
        }
        else if (isAtEnd)
        {
            snapshotWriter.complete();
            snapshotWriter = null;
            copy.complete(snapshot);
            ctx.roleFile().store(SLAVE);
            fetch.report("copied the log: building its consume queues");
        }
        else if (nowNs - nextReportNs >= 0)
        {
            nextReportNs = nowNs + REPORT_INTERVAL_NS;
            fetch.report((snapshot.position() - records.position()) + " bytes left to copy");
        }
    }
}
