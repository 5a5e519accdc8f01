package io.perigee.journal.upgrade;

import io.perigee.journal.JournalContext;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageIo;
import io.perigee.journal.storage.StorageLock;
import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Upgrades a data directory to today's format, in steps of one segment. If it fails or is closed before the new files
 * are verified, the directory is as it was. After a crash the next upgrade begins again or completes this one. For one
 * thread.
 */
public final class JournalUpgrade implements AutoCloseable
{
    private static final long PROGRESS_INTERVAL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final int PERCENT = 100;

    private final JournalContext context;
    private final StorageIo storageIo;
    private final Path directory;
    private final UpgradeDirectory newFiles;
    private final Consumer<String> noticeHandler;
    private StorageLock lock;
    private StorageLock identityLock;
    private boolean isLockFileNew;
    /** Whether there may be new files that do not count. */
    private boolean isConverting;
    private int oldFormat;
    private OldLog log;
    private Conversion conversion;
    private long nextProgressNs;
    private Result result;

    /**
     * What an upgrade has done.
     *
     * @param oldFormat     of the directory; 0 if nothing was left to convert.
     * @param logBytes      that were converted.
     * @param messages      that were converted.
     * @param movedMessages that have another position now, so that their old offset ids find nothing.
     */
    public record Result(int oldFormat, long logBytes, long messages, long movedMessages)
    {
    }

    /**
     * Create. Touches no file.
     *
     * @param context       that is concluded. Its name and segment length must be those of the directory.
     * @param noticeHandler gets a sentence at the start, every two seconds, and at the end.
     */
    public JournalUpgrade(final JournalContext context, final Consumer<String> noticeHandler)
    {
        this.context = context;
        this.noticeHandler = noticeHandler;
        storageIo = context.storageIo();
        directory = context.get(JournalContext.DIRECTORY);
        newFiles = new UpgradeDirectory(storageIo, directory);
    }

    /** Whether the directory of a context has an old format or an unfinished upgrade. Changes nothing. */
    public static boolean isDue(final JournalContext context)
    {
        return null != OldDirectory.find(context) ||
            new UpgradeDirectory(context.storageIo(), context.get(JournalContext.DIRECTORY)).isCommitted();
    }

    /**
     * Do the next step, until there is a {@link #result()}. Waits for the disk.
     *
     * @throws JournalException if the directory is refused or the disk fails; the upgrade is closed then.
     */
    public void doWork(final long nowNs)
    {
        try
        {
            if (null == lock)
            {
                nextProgressNs = nowNs + PROGRESS_INTERVAL_NS;
                begin();
            }
            else if (log.hasNext())
            {
                reportProgress(nowNs);
                conversion.convertSegment();
            }
            else
            {
                complete();
            }
        }
        catch (final JournalException ex)
        {
            final JournalException failure = isConverting && JournalException.Kind.FULL == ex.kind() ?
                new JournalException(ex.kind(), "the disk of " + directory + " became full during the upgrade, so " +
                    "the directory keeps its old format: free some space, or move it to a larger disk", ex) : ex;
            CloseHelper.close(failure::addSuppressed, this);
            throw failure;
        }
    }

    /** Null until the directory has today's format. */
    public Result result()
    {
        return result;
    }

    /** Unlock the directory, and delete the new files unless they count. */
    @Override
    public void close()
    {
        try
        {
            // Its last entries may find no space, and are not needed.
            CloseHelper.quietCloseAll(conversion, log);
            if (isConverting)
            {
                isConverting = false;
                newFiles.discard();
            }
            if (isLockFileNew)
            {
                isLockFileNew = false;
                storageIo.delete(directory.resolve(DirectoryLayout.LOCK_FILE));
            }
        }
        finally
        {
            CloseHelper.closeAll(identityLock, lock);
        }
    }

    private void begin()
    {
        lockDirectory();
        if (newFiles.isCommitted())
        {
            noticeHandler.accept("completing the interrupted upgrade of " + directory);
            newFiles.install();
        }
        final OldDirectory old = OldDirectory.find(context);
        if (null == old)
        {
            result = new Result(0, 0, 0, 0);
            return;
        }

        // First, as these files take space.
        newFiles.discard();
        oldFormat = old.format();
        log = old.newLog();
        old.checkUpgrade(context, log);
        conversion = new Conversion(context, log, newFiles.path());
        isConverting = true;
        newFiles.create(old.newIdentity(context));
        noticeHandler.accept("upgrading " + directory + " from format " + oldFormat + " to " +
            LogIdentity.FORMAT_VERSION + ": " + OldDirectory.mibText(logLength()) + " of log");
    }

    /** Takes both locks that the old versions take. */
    private void lockDirectory()
    {
        new DataDirectoryCheck(context).checkFileSystem();
        final Path lockFile = directory.resolve(DirectoryLayout.LOCK_FILE);
        final boolean isMissing = !storageIo.exists(lockFile);
        lock = storageIo.lock(lockFile);
        isLockFileNew = isMissing;
        final Path identityFile = directory.resolve(DirectoryLayout.IDENTITY_FILE);
        identityLock = storageIo.exists(identityFile) ? storageIo.lock(identityFile) : null;
    }

    private void reportProgress(final long nowNs)
    {
        if (nowNs - nextProgressNs >= 0)
        {
            nextProgressNs = nowNs + PROGRESS_INTERVAL_NS;
            final long done = log.position() - log.minPosition();
            noticeHandler.accept("converted " + done / OldDirectory.MIB + " of " +
                OldDirectory.mibText(logLength()) + " (" + done * PERCENT / logLength() + " %)");
        }
    }

    private void complete()
    {
        conversion.complete();
        // The lock would stay with the file that is replaced.
        CloseHelper.closeAll(conversion, log, identityLock);
        identityLock = null;
        isConverting = false;
        newFiles.commit();
        newFiles.install();

        final long moved = conversion.movedMessages();
        result = new Result(oldFormat, logLength(), conversion.messages(), moved);
        noticeHandler.accept("upgraded " + directory + " to format " + LogIdentity.FORMAT_VERSION + ": " +
            conversion.messages() + " messages" + (0 == moved ? "" : "; " + moved + " have moved by 40 bytes, " +
            "as the one before was born over 24 days from its store time: their old offset ids find nothing"));
    }

    private long logLength()
    {
        return log.endPosition() - log.minPosition();
    }
}
