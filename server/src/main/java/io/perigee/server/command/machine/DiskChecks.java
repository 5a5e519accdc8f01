package io.perigee.server.command.machine;

import io.perigee.journal.DirectIo;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.storage.JournalException;
import io.perigee.journal.storage.StorageFile;
import io.perigee.journal.storage.StoragePages;
import io.perigee.journal.upgrade.JournalUpgrade;
import io.perigee.journal.upgrade.OldDirectory;
import io.perigee.server.DataDirectory;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Sizes;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;

/**
 * Checks the data directory of a broker as its start does, and measures how fast its disk forces data.
 */
public final class DiskChecks
{
    static final long SLOW_FORCE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final int FORCES = 50;
    private static final double NS_PER_MS = 1e6;

    private final FileStorageIo storageIo = new FileStorageIo();
    private final PerigeeServerContext context;
    private final Path directory;

    public DiskChecks(final PerigeeServerContext context)
    {
        this.context = context;
        this.directory = context.get(JournalContext.DIRECTORY).toAbsolutePath().normalize();
    }

    public List<Finding> run()
    {
        try
        {
            DataDirectory.check(directory);
            final JournalContext journal =
                new JournalContext().setAll(context).set(JournalContext.MAX_PAYLOAD_LENGTH, 0).conclude();
            final DataDirectoryCheck check = new DataDirectoryCheck(journal);
            check.checkFileSystem();
            final Finding upgrade = JournalUpgrade.isDue(journal) ? upgrade(journal) : null;
            if (null == upgrade)
            {
                check.checkContent();
            }
            final Finding usable = check.warnings().isEmpty() ?
                Finding.ok("data", directory + " is on " + storageIo.fileSystemType(directory)) :
                Finding.warning("data", String.join("; ", check.warnings()), "name another directory with --data");
            return null == upgrade ? List.of(usable, measure(journal)) : List.of(usable, upgrade, measure(journal));
        }
        catch (final CommandException | JournalException ex)
        {
            return List.of(Finding.failed("data", ex));
        }
    }

    static Finding force(final long medianNs, final boolean isDirect, final boolean isDirectWanted)
    {
        final String text = String.format(
            Locale.ROOT, "%.2f ms to write and force a page, %s direct I/O", medianNs / NS_PER_MS,
            isDirect ? "with" : "without");
        if (medianNs > SLOW_FORCE_NS)
        {
            return Finding.warning("disk", text, "use a faster disk, or acknowledge before the force: --flush async");
        }
        return isDirect || !isDirectWanted ? Finding.ok("disk", text) :
            Finding.warning("disk", text + ", so forces take longer under load", "use a directory on ext4 or xfs");
    }

    private Finding upgrade(final JournalContext journal)
    {
        final OldDirectory old = OldDirectory.find(journal);
        return null == old ?
            Finding.warning("format", "an upgrade was interrupted", "the next start completes it") :
            Finding.warning("format", "the data has the old format " + old.format() + ", and the next start upgrades " +
                "it with " + Sizes.text(old.checkUpgrade(journal)) + " of free space",
                "copy the directory first if you may go back to the old version");
    }

    /** The file has no name while it is measured, so that nothing is left after a crash. */
    private Finding measure(final JournalContext journal)
    {
        final Path file = DataDirectory.existing(DataDirectory.logs(directory))
            .resolve("doctor-" + ProcessHandle.current().pid());
        storageIo.create(file).close();
        final boolean isDirectWanted = DirectIo.ON == journal.get(JournalContext.DIRECT_IO);
        final boolean isDirect;
        final StorageFile pages;
        try
        {
            isDirect = isDirectWanted && storageIo.allowsDirectWrites(file);
            pages = journal.openForPages(file);
        }
        finally
        {
            storageIo.delete(file);
        }
        try (pages)
        {
            return force(medianForceNs(pages), isDirect, isDirectWanted);
        }
    }

    /** As segments are, the file is filled with zeros first. */
    private static long medianForceNs(final StorageFile file)
    {
        final ByteBuffer page = StoragePages.allocate(StoragePages.PAGE_LENGTH);
        for (int i = 0; i < FORCES; i++)
        {
            file.write((long)i * StoragePages.PAGE_LENGTH, page.clear());
        }
        file.force(0, (long)FORCES * StoragePages.PAGE_LENGTH);

        final long[] times = new long[FORCES];
        for (int i = 0; i < FORCES; i++)
        {
            final long startNs = System.nanoTime();
            final long position = (long)i * StoragePages.PAGE_LENGTH;
            file.write(position, page.clear());
            file.force(position, StoragePages.PAGE_LENGTH);
            times[i] = System.nanoTime() - startNs;
        }
        Arrays.sort(times);
        return times[FORCES / 2];
    }
}
