package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.gateway.GatewayContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.DataDirectoryCheck;
import io.perigee.journal.storage.JournalException;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.GatewayProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.command.console.ConsoleOptions;
import io.perigee.server.command.console.ConsoleServer;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.PlaceParser.PositionConverter;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import static io.perigee.journal.JournalContext.ACCEPT_LOSS_FROM;
import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.server.PerigeeServerContext.WARM_UP;

/**
 * {@code perigee dev}: runs a server until it is interrupted.
 */
@Command(
    name = "dev",
    description = "Run NameServer, broker and media driver in one process, with a topic 'demo'.")
final class DevCommand implements Callable<Integer>
{
    static final String TOPIC = "demo";
    static final int QUEUE_COUNT = 4;

    private final Terminal terminal;

    @Mixin
    private ServerOptions options;

    @Mixin
    private SecurityOptions security;

    @Option(
        names = "--data", paramLabel = "DIR",
        description = "Data directory. Default: " + DefaultDirectories.USUAL + "/dev.")
    private Path dataDirectory;

    @Option(
        names = "--port", paramLabel = "PORT",
        description = "UDP port of the NameServer; the broker uses the next two. 0 selects free ones. " +
            "Default: 9876.")
    private Integer port;

    @Option(
        names = "--accept-loss-from", paramLabel = "POSITION", converter = PositionConverter.class,
        description = ServerOptions.ACCEPT_LOSS_FROM_TEXT)
    private Long acceptLossFrom;

    @Option(
        names = "--console", paramLabel = "PORT", arity = "0..1", fallbackValue = ConsoleOptions.PORT_DEFAULT,
        description = "Also serve the web console, on this TCP port of 127.0.0.1. Default: ${FALLBACK-VALUE}.")
    private Integer consolePort;

    @Mixin
    private ConsoleOptions consoleOptions;

    @Option(
        names = "--gateway",
        description = "Also serve RocketMQ's clients, on TCP port 19876; with --port, on a free one.")
    private boolean hasGateway;

    DevCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        final PerigeeServerContext context = security.applyTo(options.newContext())
            .topic(TOPIC, QUEUE_COUNT);
        ServerOptions.applyDirectory(context, dataDirectory, DefaultDirectories.DEV, terminal);
        ServerOptions.apply(context, PORT, port);
        ServerOptions.apply(context, ACCEPT_LOSS_FROM, acceptLossFrom);
        ServerOptions.apply(context, WARM_UP, WARM_UP.isConfigured() ? null : 0L);
        acceptAnyFileSystem(context, terminal);

        if (null == consolePort && consoleOptions.areGiven())
        {
            throw new CommandException(
                ErrorCode.COMMAND_INVALID, "--token-file, --schema and --allow-writes go with --console only");
        }

        if (hasGateway && SecurityMode.OFF != context.securityMode())
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--gateway cannot use the credentials of a broker",
                "Run '" + Terminal.COMMAND + " gateway' with its own. See docs/gateway.md.");
        }

        // The console has all rights through shared memory, and presents the certificate of a secured broker.
        final Path credentials =
            SecurityMode.OFF == context.securityMode() ? null : Path.of(context.get(PerigeeServerContext.CREDENTIALS));
        try (ConsoleServer console = null == consolePort ? null : consoleOptions.listen(
            ConsoleOptions.LOOPBACK, consolePort, "--console", List.of(), credentials, terminal))
        {
            return ServerOptions.run(context, terminal, this::startGateway, (server) -> onReady(server, console));
        }
    }

    /** A trial runs on a file system that a broker would refuse, too, and warns about it. */
    static PerigeeServerContext acceptAnyFileSystem(final PerigeeServerContext context, final Terminal terminal)
    {
        try
        {
            new DataDirectoryCheck(new JournalContext().setAll(context)).checkFileSystem();
        }
        catch (final JournalException ex)
        {
            terminal.err().println("warning " + ex.getMessage());
        }
        return context.set(JournalContext.IS_TRIAL, true);
    }

    private GatewayProcess startGateway(final PerigeeServer server)
    {
        if (!hasGateway)
        {
            return null;
        }
        final GatewayContext context = new GatewayContext().client(ClientOptions.context(server.nameServer()));
        ServerOptions.apply(
            context, GatewayContext.PORT, null == port || GatewayContext.PORT.isConfigured() ? null : 0);
        final PerigeeServerContext own = new PerigeeServerContext().ignoreProperties()
            .set(PerigeeServerContext.SECURITY_MODE, server.context().get(PerigeeServerContext.SECURITY_MODE))
            .set(PerigeeServerContext.HTTP_ADDRESS, null == server.httpAddress() ? "off" : "");
        return GatewayProcess.launch(context, own, terminal.err());
    }

    private AutoCloseable onReady(final PerigeeServer server, final ConsoleServer console)
    {
        printReady(server);
        if (null == console)
        {
            return null;
        }

        console.connect(ClientOptions.named(ClientOptions.context(server.nameServer()), "console"));
        terminal.out().println("Console:  " + console.describe());
        terminal.out().flush();

        return console::disconnect;
    }

    private void printReady(final PerigeeServer server)
    {
        final PrintStream out = terminal.out();
        final String nameServer = ClientContext.NAMESERVERS.defaultText().equals(server.nameServer()) ?
            "" : " --nameserver " + server.nameServer();
        out.println("Try:  " + Terminal.COMMAND + " sub " + TOPIC + nameServer + "     " +
            Terminal.COMMAND + " pub " + TOPIC + " 'hello'" + nameServer);
        out.flush();
    }
}
