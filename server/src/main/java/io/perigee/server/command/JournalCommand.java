package io.perigee.server.command;

import io.perigee.journal.JournalContext;
import io.perigee.journal.inspect.BackupReport;
import io.perigee.journal.inspect.InspectedRecord;
import io.perigee.journal.inspect.JournalBackup;
import io.perigee.journal.inspect.JournalFile;
import io.perigee.journal.inspect.JournalInspector;
import io.perigee.journal.inspect.JournalReport;
import io.perigee.journal.inspect.OutsideLogException;
import io.perigee.journal.log.LogIdentity;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.journal.upgrade.JournalUpgrade;
import io.perigee.journal.upgrade.OldDirectory;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.print.JournalReportPrinter;
import io.perigee.server.command.print.RecordText;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.PlaceParser.PositionConverter;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import org.agrona.collections.MutableBoolean;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Path;
import java.util.function.Predicate;

/**
 * {@code perigee journal}: inspects data directories, also of running brokers.
 */
@Command(
    name = "journal",
    description = "List the files of a data directory, verify them, print a record, make a backup, or upgrade it.",
    footer = {"", "Exits with 1 if data is damaged."})
final class JournalCommand implements Runnable
{
    private static final String DIRECTORY_DESCRIPTION = "The data directory; its broker may be running.";

    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    JournalCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public void run()
    {
        throw new ParameterException(
            spec.commandLine(), "a verb is missing: verify, ls, dump, backup, upgrade or index rebuild");
    }

    @Command(
        name = "verify",
        description = "Check every record of a data directory for damage, without changing it.",
        footer = {"", "Exits with 0 if it is whole, with 1 if it has defects."})
    int verify(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = DIRECTORY_DESCRIPTION) final Path directory,
        @Option(names = "--quick", description = "Check only what a start checks, and not the older records.")
        final boolean isQuick,
        @Option(names = "--deep", description = "Check every record. That is the default.") final boolean isDeep)
    {
        if (isQuick && isDeep)
        {
            throw new ParameterException(spec.subcommands().get("verify"), "--quick does not go with --deep");
        }
        final InspectionProgress progress = new InspectionProgress(terminal, "verified");
        checkIsDataDirectory(directory);
        final OldDirectory old = OldDirectory.find(context(directory));
        final JournalReport report =
            null == old ? inspector(directory).verify(!isQuick, progress) : old.verify(progress);
        if (null != old)
        {
            terminal.err().println(needOfUpgrade(directory));
        }
        new JournalReportPrinter(terminal, output.isJson()).print(directory, report);
        return exitCode(report);
    }

    @Command(
        name = "ls",
        description = "List the files of a data directory, with the first position or queue entry of each.")
    int list(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = DIRECTORY_DESCRIPTION) final Path directory)
    {
        checkIsDataDirectory(directory);
        if (JournalUpgrade.isDue(context(directory)))
        {
            terminal.err().println(needOfUpgrade(directory));
        }
        final Table table = new Table("FILE", "KIND", "SIZE=", "=bytes", "STARTS AT=position");
        for (final JournalFile file : new JournalInspector(new FileStorageIo(), directory).files())
        {
            table.row(file.name(), file.kind(), Sizes.text(file.lengthBytes()), file.lengthBytes(),
                file.position() < 0 ? null : file.position());
        }
        terminal.out().println(table.text(output.isJson()));
        return ExitCode.OK;
    }

    @Command(
        name = "dump",
        description = "Print the record or message at a position of the log, or all records from there on.",
        footer = {"", "Exits with 0 if a valid record or message starts there, with 1 if none does."})
    int dump(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = DIRECTORY_DESCRIPTION) final Path directory,
        @Option(
            names = "--at", paramLabel = "POSITION", converter = PositionConverter.class,
            description = "Position in the log, in bytes, as printed by errors and other verbs.")
        final Long position,
        @Option(
            names = "--from", paramLabel = "POSITION", converter = PositionConverter.class,
            description = "Print all records from this position on.")
        final Long fromPosition,
        @Option(names = "--hex", description = "Also print the bytes.") final boolean isHex)
    {
        if ((null == position) == (null == fromPosition))
        {
            throw new ParameterException(spec.subcommands().get("dump"), "name a position with either --at or --from");
        }

        final JournalInspector inspector = inspector(directory);
        final MutableBoolean isValid = new MutableBoolean(true);
        final Predicate<InspectedRecord> printer = (record) ->
        {
            final RecordText text = new RecordText(record);
            terminal.out().println(output.isJson() ?
                text.json(isHex) : text.lines(isHex) + (null == position ? System.lineSeparator() : ""));
            isValid.set(record.isValid());
            return !terminal.out().checkError() && !terminal.shutdownSignal().isRequested();
        };
        try
        {
            if (null == position)
            {
                inspector.records(fromPosition, printer);
            }
            else
            {
                printer.test(inspector.record(position));
            }
        }
        catch (final OutsideLogException ex)
        {
            throw new ParameterException(spec.subcommands().get("dump"), ex.getMessage(), ex);
        }
        return isValid.get() ? ExitCode.OK : ExitCode.FAILED;
    }

    @Command(
        name = "backup",
        description = "Copy a data directory, and verify the copy. The broker can keep running.",
        footer = {"", "Exits with 0 if the copy is whole, with 1 if it has the defects of the original."})
    int backup(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = DIRECTORY_DESCRIPTION) final Path directory,
        @Parameters(paramLabel = "TO", description = "Directory for the copy: one that does not exist or is empty.")
        final Path target)
    {
        inspector(directory);
        final InspectionProgress progress = new InspectionProgress(terminal, "copied and verified");
        final BackupReport report = new JournalBackup(new FileStorageIo(), directory, target, progress).run();
        new JournalReportPrinter(terminal, output.isJson()).print(directory, target, report);
        return exitCode(report.verification());
    }

    @Command(
        name = "upgrade",
        description = "Convert a data directory of an older version, as the start of a broker does.",
        footer = {"", "Exits with 0 if the directory has today's format afterwards."})
    int upgrade(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = "The data directory; its broker must be stopped.")
        final Path directory,
        @Option(
            names = "--accept-loss-from", paramLabel = "POSITION", converter = PositionConverter.class,
            description = "Give up the log from the position that a refused upgrade has named.")
        final Long acceptLossFrom) throws IOException
    {
        return new OfflineUpgrade(terminal, output.isJson(), directory)
            .run(null == acceptLossFrom ? -1 : acceptLossFrom);
    }

    private int exitCode(final JournalReport report)
    {
        return !report.isComplete() ? ExitCode.INTERRUPTED : report.isWhole() ? ExitCode.OK : ExitCode.FAILED;
    }

    /** Rejects a directory that does not have today's format. */
    static JournalInspector inspector(final Path directory)
    {
        checkIsDataDirectory(directory);
        if (JournalUpgrade.isDue(context(directory)))
        {
            throw new CommandException(ErrorCode.JOURNAL_INVALID, needOfUpgrade(directory),
                "Upgrade it first. For a backup before that, stop its broker and copy it with 'cp -a'.");
        }
        final FileStorageIo storageIo = new FileStorageIo();
        // Throws for a newer format.
        LogIdentity.read(storageIo, directory);
        return new JournalInspector(storageIo, directory);
    }

    static void checkIsDataDirectory(final Path directory)
    {
        if (!new JournalInspector(new FileStorageIo(), directory).isDataDirectory())
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE,
                directory + " is not a data directory: there is no log in it", "Name the DIR of 'dev --data DIR'.");
        }
    }

    static JournalContext context(final Path directory)
    {
        return new JournalContext().set(JournalContext.DIRECTORY, directory);
    }

    private static String needOfUpgrade(final Path directory)
    {
        final OldDirectory old = OldDirectory.find(context(directory));
        return directory + (null == old ? " has an unfinished upgrade: 'perigee journal upgrade' or the next start " +
            "of a broker completes it" : " has the old format " + old.format() + ": 'perigee journal upgrade' or " +
            "the next start of a broker upgrades it");
    }
}
