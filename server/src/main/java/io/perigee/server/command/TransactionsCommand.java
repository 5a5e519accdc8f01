package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.print.QueryResultTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;

/** {@code perigee transactions}: lists open transactions; its verbs show or end one. */
@Command(name = "transactions", description = "List open transactions, show the message of one, or end it.")
final class TransactionsCommand implements Callable<Integer>
{
    private static final String ID = "Id of the transaction, as the list has it.";

    static final class ListOptions
    {
        @Option(names = "--group", paramLabel = "G", defaultValue = "", description = "List only this producer group.")
        private String group;
        @Option(
            names = "--limit", paramLabel = "N", defaultValue = "100",
            description = "List so many of each broker at most, the oldest first (default: ${DEFAULT-VALUE}).")
        private int limit;
    }

    private final Terminal terminal;
    @Mixin
    private ClientOptions client;
    @Mixin
    private ListOptions listed;

    TransactionsCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        return list(client, listed);
    }

    @Command(name = "list", aliases = "ls", description = "List open transactions, as without a verb.")
    int list(@Mixin final ClientOptions options, @Mixin final ListOptions selection)
    {
        final int limit = selection.limit;
        if (limit < 1)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--limit is " + limit + ", but must be 1 or more");
        }
        return options.request(terminal, "", (brokers) ->
        {
            final Table table =
                new Table(brokers.column(), "ID", "GROUP", "TOPIC", "QUEUE", "AGE MS=ageMs", "CHECKS");
            brokers.request((admin) -> admin.listTransactions(selection.group, limit)).forEach((broker, transactions) ->
            {
                transactions.forEach((open) -> table.row(broker, HexFormat.of().toHexDigits(open.id()), open.group(),
                    open.topic(), open.queueId(), open.ageMs(), open.checkCount()));
                if (limit == transactions.size())
                {
                    terminal.err().println("broker " + broker + " may have more: raise --limit");
                }
            });
            return table.text(options.isJson());
        });
    }

    @Command(name = "show", description = "Show the half message of a transaction.")
    int show(@Mixin final ClientOptions options, @Parameters(paramLabel = "ID", description = ID) final String id)
    {
        final long number = parse(id);
        return options.request(terminal, "", (brokers) ->
        {
            final List<StoredMessage> half = List.of(find(brokers, number, Admin::halfMessage));
            return options.isJson() ? QueryResultTable.json(half) : QueryResultTable.text(brokers.column(), half);
        });
    }

    @Command(name = "commit", description = "Commit a transaction: consumers get its message.")
    int commit(@Mixin final ClientOptions options, @Parameters(paramLabel = "ID", description = ID) final String id)
    {
        return end(options, parse(id), true);
    }

    @Command(name = "rollback", description = "Roll a transaction back: its message is never delivered.")
    int rollback(@Mixin final ClientOptions options, @Parameters(paramLabel = "ID", description = ID) final String id)
    {
        return end(options, parse(id), false);
    }

    private int end(final ClientOptions options, final long id, final boolean isCommit)
    {
        final String outcome = isCommit ? "committed" : "rolled back";
        final String name = HexFormat.of().toHexDigits(id);
        return options.request(terminal, "", (brokers) -> find(brokers, id, (admin, ended) ->
        {
            admin.endTransaction(ended, isCommit);
            return options.isJson() ?
                new JsonText().beginObject().field("id", name).field("outcome", outcome).endObject().toString() :
                outcome + " " + name;
        }));
    }

    /** The result of the one broker that has the transaction. */
    private static <T> T find(final BrokerAdmins brokers, final long id, final BiFunction<Admin, Long, T> request)
    {
        final List<PerigeeException> denials = new ArrayList<>();
        final Map<String, Optional<T>> results = brokers.request((admin) ->
        {
            try
            {
                return Optional.of(request.apply(admin, id));
            }
            catch (final PerigeeException ex)
            {
                // A broker without the transaction cannot tell its group, and denies it, too.
                if (ErrorCode.ACCESS_DENIED == ex.code())
                {
                    denials.add(ex);
                }
                else if (ErrorCode.TRANSACTION_NOT_FOUND != ex.code())
                {
                    throw ex;
                }
                return Optional.empty();
            }
        });

        return results.values().stream().flatMap(Optional::stream).findAny().orElseGet(() ->
        {
            final String sentence = "no open transaction " + HexFormat.of().toHexDigits(id) + " was found";
            brokers.checkAllAnswered(sentence);
            throw denials.isEmpty() ? new CommandException(ErrorCode.TRANSACTION_NOT_FOUND, sentence) : denials.get(0);
        });
    }

    private static long parse(final String id)
    {
        if (!id.matches("[0-9a-fA-F]{16}"))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "the id of a transaction has 16 hexadecimal digits",
                "See:  " + Terminal.COMMAND + " transactions");
        }
        return HexFormat.fromHexDigitsToLong(id);
    }
}
