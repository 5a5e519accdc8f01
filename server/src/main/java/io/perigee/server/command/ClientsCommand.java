package io.perigee.server.command;

import io.perigee.client.ClientInfo;
import io.perigee.server.command.admin.ClientList;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.concurrent.Callable;

/** {@code perigee clients}: lists the connected clients; its verb disconnects one. */
@Command(name = "clients", description = "List the connected clients, the slowest first, or disconnect one.")
final class ClientsCommand implements Callable<Integer>
{
    static final class ListOptions
    {
        @Option(
            names = "--topic", paramLabel = "T", defaultValue = "",
            description = "List only the connections that write or read this topic.")
        private String topic;
    }

    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ListOptions listed;

    ClientsCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        return list(client, listed);
    }

    @Command(name = "list", aliases = "ls", description = "List the connected clients, as without a verb.")
    int list(@Mixin final ClientOptions options, @Mixin final ListOptions selection)
    {
        return options.requestReplicas(terminal, selection.topic,
            (replicas) -> ClientList.read(replicas, selection.topic).text(options.isJson()));
    }

    @Command(name = "disconnect", description = "End all connections of a client. It connects again by itself.")
    int disconnect(
        @Mixin final ClientOptions options,
        @Parameters(paramLabel = "CLIENT", description = "Its id, or its name if no other has that.") final String id)
    {
        return options.requestReplicas(terminal, "", (replicas) ->
        {
            final ClientInfo ended = ClientList.disconnect(replicas, id);
            return options.isJson() ? ClientList.nameAsJson(ended) :
                "disconnected " + ended.id() + " (" + Table.printable(ended.name()) + ")";
        });
    }
}
