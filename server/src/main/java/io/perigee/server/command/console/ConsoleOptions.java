package io.perigee.server.command.console;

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
        description = "Let the console reset consumer groups and resend dead letters, for users who have the link " +
            "that it prints.")
    private boolean areWritesAllowed;

    public boolean areGiven()
    {
        return areWritesAllowed || !schemaFiles.isEmpty();
    }

    /**
     * Read the schemas, and listen.
     *
     * @param portOption that the user changes if the port is in use.
     * @param hostNames  that browsers may use for the console, besides {@code localhost} and IP addresses.
     */
    public ConsoleServer listen(
        final String bindHost, final int port, final String portOption, final List<String> hostNames)
    {
        return new ConsoleServer(bindHost, port, portOption,
            new AccessRules(bindHost, hostNames, areWritesAllowed), new SbeSchemas(schemaFiles));
    }
}
