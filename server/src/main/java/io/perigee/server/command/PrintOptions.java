package io.perigee.server.command;

import io.perigee.server.command.print.DecodedLayout;
import io.perigee.server.command.print.MessageFormat;
import io.perigee.server.command.print.MessageLayout;
import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.List;

/** The arguments of {@code perigee sub} that choose how it prints a message. */
final class PrintOptions
{
    @Spec(Spec.Target.MIXEE)
    private CommandSpec spec;

    @Option(names = "--raw", description = "Print only the bodies, each with a newline.")
    private boolean isRaw;

    @Option(
        names = {"-f", "--format"}, paramLabel = "FORMAT", converter = MessageFormat.Converter.class,
        description = "Print each message as in '%%k %%v\\n': %%v body, %%k key, %%g tag, %%h headers, %%h{NAME} one " +
            "of them, %%t topic, %%b broker, %%p queue, %%o offset, %%d time. See docs/reference/commands.md.")
    private MessageFormat format;

    @Option(
        names = "--schema", paramLabel = "FILE",
        description = "Decode the bodies by this SBE schema, and print a line of JSON for each; repeatable.")
    private List<Path> schemaFiles = List.of();

    @Option(names = "--csv", description = "With --schema: print CSV, with a column for each field.")
    private boolean isCsv;

    private DecodedLayout decoded;

    /** Returns null for the usual lines or JSON. Throws if the options contradict each other, or a schema is bad. */
    MessageLayout layout(final Terminal terminal, final boolean isJson)
    {
        refuseIf(null != format && (isRaw || isJson), "--format goes with neither --raw nor --output json");
        refuseIf(isCsv && schemaFiles.isEmpty(), "--csv needs --schema");
        refuseIf(isCsv && isJson, "--csv does not go with --output json");
        if (schemaFiles.isEmpty())
        {
            return isRaw ? new MessageFormat("%v\n") : format;
        }

        refuseIf(null != format || isRaw, "--schema goes with neither --format nor --raw");
        decoded = new DecodedLayout(new SbeSchemas(schemaFiles), isCsv, terminal.err());

        return decoded;
    }

    boolean hasUndecodedBodies()
    {
        return null != decoded && decoded.hasFailed();
    }

    private void refuseIf(final boolean isRefused, final String text)
    {
        if (isRefused)
        {
            throw new ParameterException(spec.commandLine(), text);
        }
    }
}
