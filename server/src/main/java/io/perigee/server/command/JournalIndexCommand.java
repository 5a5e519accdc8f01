package io.perigee.server.command;

import io.perigee.journal.inspect.KeyIndexRebuild;
import io.perigee.journal.storage.FileStorageIo;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.OutputOptions;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.nio.file.Path;

/**
 * {@code perigee journal index}: the key index of a stopped broker.
 */
@Command(name = "index", description = "Rebuild the key index from the log.")
final class JournalIndexCommand implements Runnable
{
    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    JournalIndexCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public void run()
    {
        throw new ParameterException(spec.commandLine(), "a verb is missing: rebuild");
    }

    @Command(
        name = "rebuild",
        description = "Delete the files of the key index, and rebuild them from the log. The broker must be stopped.",
        footer = {"", "Exits with 0 if the whole log was read, with 1 if a part of it is damaged."})
    int rebuild(
        @Mixin final OutputOptions output,
        @Parameters(paramLabel = "DIR", description = "The data directory of a stopped broker.") final Path directory)
    {
        JournalCommand.inspector(directory);
        final KeyIndexRebuild.Report report =
            new KeyIndexRebuild(new FileStorageIo(), directory, new InspectionProgress(terminal, "indexed")).run();
        terminal.out().println(output.isJson() ? json(directory, report) : text(directory, report));
        return !report.isComplete() ? ExitCode.INTERRUPTED :
            0 == report.damagedStretches() ? ExitCode.OK : ExitCode.FAILED;
    }

    private static String text(final Path directory, final KeyIndexRebuild.Report report)
    {
        return "index of " + directory + ": " + report.files() + " files, keys of the log from " +
            report.firstPosition() + " to " + report.indexedPosition() + (0 == report.damagedStretches() ? "" :
            "; " + report.damagedStretches() + " damaged stretches were left out");
    }

    private static String json(final Path directory, final KeyIndexRebuild.Report report)
    {
        return new JsonText().beginObject()
            .field("directory", directory)
            .field("complete", report.isComplete())
            .field("files", report.files())
            .field("firstPosition", report.firstPosition())
            .field("indexedPosition", report.indexedPosition())
            .field("damagedStretches", report.damagedStretches())
            .endObject().toString();
    }
}
