package io.perigee.server.command;

import io.perigee.platform.address.HostNames;
import io.perigee.protocol.access.Principal;
import io.perigee.server.Exposure;
import io.perigee.server.command.console.ConsoleOptions;
import io.perigee.server.command.console.ConsoleServer;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * {@code perigee console}: serves the web console until it is interrupted.
 */
@Command(name = "console", description = "Serve a web page with topics, messages, groups, brokers and latencies.")
final class ConsoleCommand implements Callable<Integer>
{
    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ConsoleOptions options;

    @Mixin
    private OpenOption open;

    @Option(
        names = "--port", paramLabel = "PORT", defaultValue = ConsoleOptions.PORT_DEFAULT,
        description = "TCP port of the page; 0 selects a free one. Default: ${DEFAULT-VALUE}.")
    private int port;

    @Option(
        names = "--bind", paramLabel = "HOST", defaultValue = ConsoleOptions.LOOPBACK,
        description = "Address to listen on. Beyond loopback it needs --credentials, or --security off. " +
            "Default: ${DEFAULT-VALUE}.")
    private String bindHost;

    @Option(
        names = "--host", paramLabel = "NAME",
        description = "Host name under which browsers open the page, other than localhost; repeatable.")
    private List<String> hostNames = List.of();

    ConsoleCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        client.loadSettings();
        final Path credentials = client.credentials();
        final Path ofHttps = open.isChosen() ? null : credentials;
        if (null == credentials && !open.isChosen())
        {
            Exposure.requireLoopback(
                HostNames.SYSTEM.await(bindHost, 0).getAddress(), "the console", Principal.Kind.USER, "console");
        }
        try (ConsoleServer console = options.listen(bindHost, port, "--port", hostNames, ofHttps, terminal))
        {
            console.connect(ClientOptions.named(ClientOptions.context(client.nameServers(), credentials), "console"));
            final JsonText json = new JsonText().beginObject().field("console", console.link());
            if (null != console.tokenFile())
            {
                json.field("tokenFile", console.tokenFile().toString());
            }
            terminal.out().println(client.isJson() ? json.endObject() : "ready  console " + console.describe());
            terminal.out().flush();
            terminal.shutdownSignal().await();

            return ExitCode.OK;
        }
    }
}
