package io.perigee.server.command;

import io.perigee.client.Admin;
import io.perigee.client.GroupAssignment;
import io.perigee.client.PerigeeClient;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.message.TopicReader;
import io.perigee.server.command.message.WatchInput;
import io.perigee.server.command.print.MessageLayout;
import io.perigee.server.command.print.MessagePrinter;
import io.perigee.server.terminal.DurationConverter;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.OutputPipe;
import io.perigee.server.terminal.Terminal;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.agrona.concurrent.IdleStrategy;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.time.Duration;
import java.util.concurrent.Callable;

/**
 * {@code perigee sub}: consumes a topic and prints its messages.
 */
@Command(
    name = "sub",
    description = "Consume a topic and print its messages.",
    footer = {
        "",
        "Exits with 0 after --count messages, with 3 when it ends with fewer or before the end of --until, when a",
        "broker of the topic did not answer, when messages are missing because they were damaged or removed, or when",
        "--schema cannot decode a body."})
final class SubCommand implements Callable<Integer>
{
    private static final int POLL_LIMIT = 512;
    /** A pipe gets one more message at a time after each so many, because a program may read more than it uses. */
    private static final int PIPE_GROWTH_COUNT = 1024;

    private final Terminal terminal;

    @Spec
    private CommandSpec spec;

    @Mixin
    private ClientOptions client;

    @Mixin
    private ReadOptions read;

    @Mixin
    private LogOrderOptions logOrder;

    @Mixin
    private PrintOptions print;

    @Option(
        names = "--log-order",
        description = "Read TOPIC, which may be a list such as orders,prices, in the order of the broker's log. " +
            "Prints a bookmark to stderr at the end.")
    private boolean isInLogOrder;

    @Option(
        names = "--speed", paramLabel = "SPEED", converter = LogOrderOptions.SpeedConverter.class,
        description = "Like --log-order, with the stored spacing at a speed such as 1x or 10x.")
    private Double speed;

    @Option(
        names = "--group", paramLabel = "G",
        description = "Consume as a member of this group: share its queues, commit, and continue at its offsets " +
            "unless --from is an offset.")
    private String group;

    @Option(names = "--count", paramLabel = "N", description = "Exit after this many messages. Default: never.")
    private long count = Long.MAX_VALUE;

    @Option(
        names = "--timeout", paramLabel = "T", converter = DurationConverter.class,
        description = "Exit after this time, such as 10s. Default: never.")
    private Duration timeout;

    @Option(
        names = "--skip-gaps",
        description = "Skip damaged and removed messages, and exit with 0. By default a group waits at them.")
    private boolean skipsGaps;

    @Option(names = "--fail-on-damage", description = "Exit with 3 if a message was skipped, also with --skip-gaps.")
    private boolean failsOnDamage;

    @Option(
        names = "--last-values",
        description = "Start with the last value of each key; with --until end, exit after those.")
    private boolean readsLastValues;

    @Option(
        names = "--conflate",
        description = "Like --last-values, and skip replaced values instead of falling behind.")
    private boolean conflates;

    @Option(
        names = "--watch-stdin",
        description = "Change the keys while running, by lines +PATTERN and -PATTERN of the standard input.")
    private boolean readsChanges;

    SubCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        if (count < 1)
        {
            throw new ParameterException(spec.commandLine(), "--count is at least 1, not " + count);
        }
        read.check(null != group);
        logOrder.check(read, isInLogOrder || null != speed, false);
        if (readsChanges)
        {
            read.changeKeys(null != group);
        }
        if (readsLastValues || conflates)
        {
            read.fromLastValues(conflates);
        }
        final MessageLayout layout = print.layout(terminal, client.isJson());

        final long startNs = System.nanoTime();
        try (PerigeeClient perigee = client.connect(); TopicReader reader = open(perigee);
            WatchInput changes = readsChanges ? new WatchInput(terminal.in(), terminal.err()) : null)
        {
            final MessagePrinter printer =
                new MessagePrinter(terminal.out(), "", read.areBrokersNamed(), layout, client.isJson());
            final boolean isTaken = consume(reader, changes, printer, new ReadWaiter(perigee.context()), startNs);
            final int exitCode = exitCode(reader, printer, isTaken);
            // A closed output has not taken all messages before the bookmark.
            if (isTaken && logOrder.isChosen())
            {
                reader.subscribers().forEach((only) -> terminal.err().println("bookmark " + only.bookmark()));
            }

            return ExitCode.OK == exitCode && print.hasUndecodedBodies() ? ExitCode.PARTIAL : exitCode;
        }
    }

    /** Divides queues as a push consumer with default settings does, so that both can share a group. */
    private TopicReader open(final PerigeeClient perigee)
    {
        if (null == group)
        {
            return read.open(terminal, perigee, logOrder, (it) -> null == speed ? it : it.speed(speed));
        }

        final GroupAssignment assignment = new GroupAssignment(
            "AVG", read.subscription().group(group), GroupAssignment::averagely, perigee.context().random());
        try (Admin admin = perigee.admin())
        {
            read.topics().forEach((topic) -> assignment.onRoute(topic, BrokerAdmins.brokers(admin, topic)));
        }
        return read.open(terminal, perigee, logOrder,
            (subscription) -> subscription.group(group).assignment(assignment).skipGaps(skipsGaps));
    }

    /** Returns false if the output has not taken all printed messages. Those are not committed. */
    private boolean consume(
        final TopicReader reader,
        final WatchInput changes,
        final MessagePrinter printer,
        final ReadWaiter waiter,
        final long startNs)
    {
        final OutputPipe pipe = null == group ? null : OutputPipe.of(terminal);
        while (wantsMore(printer, startNs) && !reader.isAtEnd())
        {
            if (null != changes)
            {
                changes.poll(reader);
            }
            final long endCount = null == pipe ? count :
                Math.min(count, printer.count() + 1 + printer.count() / PIPE_GROWTH_COUNT);
            final int received =
                reader.poll(printer::print, () -> (int)Math.min(POLL_LIMIT, endCount - printer.count()));
            if (!printer.flush() || null != pipe && received > 0 && !awaitRead(pipe, reader, printer, startNs))
            {
                return false;
            }
            reader.commit();
            if (null != group && read.hasFilter())
            {
                reader.commitExamined();
            }
            waiter.idleAtMost(received, reader.sleepNs());
        }

        return printer.flush();
    }

    /** Keeps the sessions open until the program has emptied the pipe. Returns false if it does not. */
    private boolean awaitRead(
        final OutputPipe pipe, final TopicReader reader, final MessagePrinter printer, final long startNs)
    {
        final IdleStrategy idleStrategy = new BackoffIdleStrategy();
        while (!pipe.isEmpty())
        {
            final boolean isStopping = isOver(startNs) || terminal.shutdownSignal().isRequested();
            if (pipe.isAbandoned() || isStopping && pipe.isStalled())
            {
                return pipe.isEmpty();
            }
            reader.poll(printer::print, () -> 0);
            idleStrategy.idle();
        }
        return true;
    }

    private boolean wantsMore(final MessagePrinter printer, final long startNs)
    {
        return printer.count() < count && !isOver(startNs) && !terminal.shutdownSignal().isRequested();
    }

    private boolean isOver(final long startNs)
    {
        return null != timeout && System.nanoTime() - startNs >= timeout.toNanos();
    }

    private int exitCode(final TopicReader reader, final MessagePrinter printer, final boolean isTaken)
    {
        if (!isTaken && null != group)
        {
            terminal.err().println("the output has not taken the last messages: group " + group + " keeps them");
            return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED : ExitCode.PARTIAL;
        }
        final int code = exitCodeOfEnd(reader, printer, isTaken);
        final boolean isPartial =
            read.hasSkipped() && (failsOnDamage || !skipsGaps) || reader.isWaiting() && printer.count() < count;
        return ExitCode.OK == code && isPartial ? ExitCode.PARTIAL : code;
    }

    private int exitCodeOfEnd(final TopicReader reader, final MessagePrinter printer, final boolean isTaken)
    {
        if (printer.count() >= count && (isTaken || !reader.hasEnd()))
        {
            return ExitCode.OK;
        }
        if (terminal.shutdownSignal().isRequested())
        {
            return ExitCode.INTERRUPTED;
        }
        if (reader.hasEnd() && !(isTaken && reader.isAtEnd()))
        {
            terminal.err().println(isTaken ?
                "--timeout has passed before the end of --until: raise it, or see 'perigee cluster health'" :
                "the output has not taken all messages before the end of --until");
            return ExitCode.PARTIAL;
        }

        return Long.MAX_VALUE == count && !read.isBrokerMissing() ? ExitCode.OK : ExitCode.PARTIAL;
    }
}
