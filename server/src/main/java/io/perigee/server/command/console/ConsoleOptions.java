package io.perigee.server.command.console;

import io.perigee.server.command.sbe.SbeSchemas;
import io.perigee.server.terminal.Terminal;
import org.agrona.CloseHelper;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.List;

/**
 * Options of verbs that serve the console.
 */
public final class ConsoleOptions
{
    public static final String PORT_DEFAULT = "9870";
    public static final String LOOPBACK = "127.0.0.1";

    @Option(
        names = "--schema", paramLabel = "FILE",
        description = "SBE schema in XML, with which the console decodes messages; repeatable.")
    private List<Path> schemaFiles = List.of();

    @Option(
        names = "--allow-writes",
        description = "Let the console create topics, send test messages, reset consumer groups and resend dead " +
            "letters.")
    private boolean areWritesAllowed;

    @Option(
        names = "--token-file", paramLabel = "FILE",
        description = "File with the login token, which is then not printed; created if missing. Default: a new " +
            "token in the link.")
    private Path tokenFile;

    public boolean areGiven()
    {
        return areWritesAllowed || !schemaFiles.isEmpty() || null != tokenFile;
    }

    /**
     * Read the schemas, and listen.
     *
     * @param portOption  that the user changes if the port is in use.
     * @param hostNames   that browsers may use for the console, besides {@code localhost} and IP addresses.
     * @param credentials for HTTPS; null for plain HTTP.
     * @param terminal    will get the link, and receives warnings and the lines of the audit log.
     */
    public ConsoleServer listen(
        final String bindHost,
        final int port,
        final String portOption,
        final List<String> hostNames,
        final Path credentials,
        final Terminal terminal)
    {
        // The token of a file outlasts the process, so no output may keep it.
        final boolean isInLink = null == tokenFile && LinkOutput.tryKeepPrivate(terminal.outFile());
        final LoginToken token =
            isInLink && null == credentials ? LoginToken.inLinkOnly() : LoginToken.open(tokenFile, isInLink);
        ConsoleSecurity security = null;
        try
        {
            security = null == credentials ? null : new ConsoleSecurity(credentials, terminal.err()::println);
            return new ConsoleServer(bindHost, port, portOption,
                new AccessRules(bindHost, hostNames, areWritesAllowed), new SbeSchemas(schemaFiles), token, security);
        }
        catch (final RuntimeException ex)
        {
            CloseHelper.quietCloseAll(security, token);
            throw ex;
        }
    }
}
