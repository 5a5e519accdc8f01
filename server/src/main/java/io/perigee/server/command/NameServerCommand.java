package io.perigee.server.command;

import io.perigee.server.ConfigFile;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.Systemd;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.aeron.AeronServerContext;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.OutputStreamWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.Callable;

import static io.perigee.server.PerigeeServerContext.PORT;

/**
 * {@code perigee nameserver}: runs a NameServer until it is interrupted.
 */
@Command(
    name = "nameserver",
    description = "Run a NameServer, which tells clients where the brokers are.")
final class NameServerCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private SecurityOptions security;

    @Option(
        names = "--port", paramLabel = "PORT",
        description = "UDP port. 0 selects a free one. Default: 9876.")
    private Integer port;

    @Option(
        names = "--bind", paramLabel = "HOST",
        description = "Address to listen at. Default: 127.0.0.1.")
    private String bindHost;

    @Option(names = "--http", paramLabel = "ADDRESS")
    private String httpAddress;

    @Option(
        names = "--config", paramLabel = "FILE",
        description = "Settings, in HOCON or as properties; options win. See docs/reference/configuration.md.")
    private Path configFile;

    NameServerCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        ConfigFile.apply(configFile);
        final PerigeeServerContext context = security.applyTo(new PerigeeServerContext().configFile(configFile));
        ServerOptions.apply(context, PORT, port);
        ServerOptions.apply(context, AeronServerContext.BIND_HOST, bindHost);
        ServerOptions.apply(context, PerigeeServerContext.HTTP_ADDRESS, httpAddress);

        try (NameServerProcess nameServer = NameServerProcess.launch(
            context, new OutputStreamWriter(terminal.err(), StandardCharsets.UTF_8)))
        {
            terminal.out().println(
                "ready  nameserver " + nameServer.address() + ServerOptions.httpText(nameServer.httpAddress()));
            terminal.out().flush();
            Systemd.notifyReady(terminal.err());
            terminal.shutdownSignal().await();
        }

        return ExitCode.OK;
    }
}
