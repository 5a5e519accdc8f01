package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.TransactionInfo;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.print.QueryResultTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.ProgressLines;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.BiFunction;

import static io.perigee.client.internal.lowlatency.admin.TransactionCalls.MAX_ENDS_IN_FLIGHT;

/** {@code perigee transactions}: lists open transactions; its verbs show one, or end one or those of a group. */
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

    static final class EndOptions
    {
        @Parameters(paramLabel = "ID", arity = "0..1", description = ID)
        private String id;

        @Option(names = "--group", paramLabel = "G", description = "End the transactions of this producer group.")
        private String group;

        @Option(
            names = "--older-than",
            paramLabel = "TIME",
            defaultValue = "10m",
            converter = DurationConverter.class,
            description = "With --group: leave younger ones to their producer (default: ${DEFAULT-VALUE}).")
        private Duration minAge;
    }

    private record Counts(int ended, int younger, List<Long> damaged)
    {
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
    int commit(@Mixin final ClientOptions options, @Mixin final EndOptions selection)
    {
        return end(options, selection, true);
    }

    @Command(name = "rollback", description = "Roll a transaction back: its message is never delivered.")
    int rollback(@Mixin final ClientOptions options, @Mixin final EndOptions selection)
    {
        return end(options, selection, false);
    }

    private int end(final ClientOptions options, final EndOptions selection, final boolean isCommit)
    {
        if ((null == selection.id) == (null == selection.group))
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "name either the id of a transaction or --group",
                "See:  " + Terminal.COMMAND + " transactions");
        }

        final String outcome = isCommit ? "committed" : "rolled back";
        if (null != selection.group)
        {
            // An empty name would select all groups.
            final String group = NameChecks.checkGroup(selection.group);
            return options.request(terminal, "", (brokers) ->
            {
                final Table table = new Table(brokers.column(), "GROUP", "OUTCOME", "ENDED", "YOUNGER");
                final Map<String, Counts> byBroker =
                    brokers.requestNamed((broker, admin) -> endGroup(broker, admin, group, selection.minAge, isCommit));
                byBroker.forEach((broker, counts) -> table.row(broker, group, outcome, counts.ended, counts.younger));
                checkNoneDamaged(brokers, byBroker);
                explain(group, byBroker.values(), brokers.silent().isEmpty());

                return table.text(options.isJson());
            });
        }

        final long id = parse(selection.id);
        final String name = HexFormat.of().toHexDigits(id);
        return options.request(terminal, "", (brokers) -> find(brokers, id, (admin, ended) ->
        {
            admin.endTransaction(ended, isCommit);
            return options.isJson() ?
                new JsonText().beginObject().field("id", name).field("outcome", outcome).endObject().toString() :
                outcome + " " + name;
        }));
    }

    private static void checkNoneDamaged(final BrokerAdmins brokers, final Map<String, Counts> byBroker)
    {
        final List<String> names =
            byBroker.keySet().stream().filter((broker) -> !byBroker.get(broker).damaged.isEmpty()).toList();
        if (names.isEmpty())
        {
            return;
        }

        final List<String> ids = names.stream().flatMap((broker) -> byBroker.get(broker).damaged.stream())
            .map(HexFormat.of()::toHexDigits).toList();
        final int ended = byBroker.values().stream().mapToInt(Counts::ended).sum();
        final String sentence = "committed " + ended + " of " + (ended + ids.size()) +
            " transactions, but not those whose message is damaged: " + String.join(", ", ids);
        brokers.checkAllAnswered(sentence);
        throw new CommandException(ErrorCode.RECORD_AWAITED, sentence,
            "Start the replica or restore the file that the broker's log names, and commit again. Or end each with '" +
            Terminal.COMMAND + " transactions rollback ID', or all with " + String.join(" and ",
            names.stream().map((broker) -> "'" + Terminal.COMMAND + " broker give-up " + broker + "'").toList()) + ".");
    }

    private void explain(final String group, final Collection<Counts> counts, final boolean haveAllAnswered)
    {
        final int younger = counts.stream().mapToInt(Counts::younger).sum();
        if (younger > 0)
        {
            terminal.err().println("producer group " + group + " keeps " + younger + " open that " +
                (1 == younger ? "is" : "are") + " younger than --older-than: wait, or lower that time");
        }
        else if (counts.stream().allMatch((ofBroker) -> 0 == ofBroker.ended))
        {
            terminal.err().println("producer group " + group + " has no open transaction" +
                (haveAllAnswered ? "" : " at the brokers that have answered"));
        }
    }

    private Counts endGroup(
        final String broker, final Admin admin, final String group, final Duration minAge, final boolean isCommit)
    {
        final ProgressLines progress = new ProgressLines(terminal);
        final List<TransactionInfo> all = admin.listTransactions(group, Integer.MAX_VALUE);
        final List<Long> old =
            all.stream().filter((open) -> open.ageMs() >= minAge.toMillis()).map(TransactionInfo::id).toList();
        final List<Long> damaged = new ArrayList<>();
        for (int first = 0; first < old.size(); first += MAX_ENDS_IN_FLIGHT)
        {
            final int ended = first - damaged.size();
            progress.printIfDue(() -> "broker " + broker + ": ended " + ended + " of " + old.size() + " transactions");
            final List<Long> step = old.subList(first, Math.min(old.size(), first + MAX_ENDS_IN_FLIGHT));
            if (!tryEnd(admin, step, isCommit))
            {
                // An end that is repeated succeeds again.
                step.stream().filter((id) -> !tryEnd(admin, List.of(id), isCommit)).forEach(damaged::add);
            }
        }

        return new Counts(old.size() - damaged.size(), all.size() - old.size(), damaged);
    }

    /** False if a damaged message stops a commit. One that waits for an absent replica never stops loading. */
    private static boolean tryEnd(final Admin admin, final List<Long> ids, final boolean isCommit)
    {
        try
        {
            admin.endTransactions(ids, isCommit);
            return true;
        }
        catch (final PerigeeException ex)
        {
            if (isCommit && List.of(ErrorCode.RECORD_AWAITED, ErrorCode.CORRUPT, ErrorCode.TRANSACTION_LOADING)
                .contains(ex.code()))
            {
                return false;
            }
            throw ex;
        }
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
                else if (ErrorCode.CORRUPT == ex.code())
                {
                    throw new CommandException(ex.code(), "the transaction " + HexFormat.of().toHexDigits(id) +
                        " has ended, because its damaged message was given up",
                        "If its producer has committed, send the message again with '" + Terminal.COMMAND + " pub'.");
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
