package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.gateway.GatewayContext;
import io.perigee.server.ConfigFile;
import io.perigee.server.GatewayProcess;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Systemd;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.concurrent.Callable;

/**
 * {@code perigee gateway}: runs a gateway until it is interrupted.
 */
@Command(name = "gateway", description = "Run a gateway for unmodified RocketMQ clients and tools.")
final class GatewayCommand implements Callable<Integer>
{
    /** The distance between the default ports. */
    private static final int BROKER_PORT_OFFSET = 35;

    private final Terminal terminal;

    @Option(names = {"-n", "--nameserver"}, paramLabel = "HOST[:PORT]", description = ClientOptions.NAMESERVER_TEXT)
    private String nameServer;

    @Option(
        names = "--port", paramLabel = "PORT",
        description = "TCP port that RocketMQ clients use as their NameServer. 0 selects free ones. Default: 19876.")
    private Integer port;

    @Option(
        names = "--broker-port", paramLabel = "PORT",
        description = "TCP port for the first broker; the others follow 4 apart. Default: --port plus 35.")
    private Integer brokerPort;

    @Option(names = "--bind", paramLabel = "HOST", descriptionKey = "gateway.bind")
    private String bindHost;

    @Option(names = "--advertise", paramLabel = "HOST", descriptionKey = "gateway.advertise")
    private String advertisedHost;

    @Option(names = "--http", paramLabel = "ADDRESS", descriptionKey = "gateway.http")
    private String httpAddress;

    @Mixin
    private SecurityOptions security;

    @Option(
        names = "--secrets", paramLabel = "FILE",
        description = "The secret keys of the users, as lines USER = SECRET.")
    private Path secrets;

    @Option(
        names = "--config", paramLabel = "FILE",
        description = "Settings, in HOCON or as properties; options win. See docs/reference/configuration.md.")
    private Path configFile;

    GatewayCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        ConfigFile.apply(configFile);
        final String nameServers = ClientOptions.nameServers(nameServer);
        final GatewayContext context = new GatewayContext().client(new ClientContext().nameServers(nameServers));
        ServerOptions.apply(context, GatewayContext.PORT, port);
        if (null != port && !GatewayContext.BROKER_PORT.isConfigured())
        {
            context.set(GatewayContext.BROKER_PORT, port + BROKER_PORT_OFFSET);
        }
        ServerOptions.apply(context, GatewayContext.BROKER_PORT, brokerPort);
        ServerOptions.apply(context, GatewayContext.HOST, bindHost);
        ServerOptions.apply(context, GatewayContext.ADVERTISED_HOST, advertisedHost);
        ServerOptions.apply(context, GatewayContext.SECRETS, absolute(secrets));

        final PerigeeServerContext server = security.applyTo(new PerigeeServerContext());
        ServerOptions.apply(server, PerigeeServerContext.HTTP_ADDRESS, httpAddress);

        try (GatewayProcess gateway = GatewayProcess.launch(context, server, terminal.err()))
        {
            terminal.out().println("ready  gateway " + gateway.address() + "  nameserver " + nameServers +
                ServerOptions.httpText(gateway.httpAddress()));
            terminal.out().flush();
            Systemd.notifyReady(terminal.err());
            terminal.shutdownSignal().await();
        }

        return ExitCode.OK;
    }

    /** An empty name, as from an unset variable, must not mean "no file". */
    private static String absolute(final Path file)
    {
        return null == file ? null : file.toAbsolutePath().toString();
    }
}
