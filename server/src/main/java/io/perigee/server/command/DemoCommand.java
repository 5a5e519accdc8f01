package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.client.HotThread;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Publisher;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.journal.JournalContext;
import io.perigee.journal.storage.JournalException;
import io.perigee.platform.host.PrivateDirectory;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.platform.thread.PlacementException;
import io.perigee.platform.thread.ThreadPlacement;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.BrokerPlacement;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.InputFile;
import io.perigee.server.terminal.LineReader;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import org.HdrHistogram.Histogram;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import static io.perigee.broker.config.BrokerContext.FLUSH_MODE;
import static io.perigee.server.PerigeeServerContext.CORES;
import static io.perigee.server.PerigeeServerContext.PORT;

/**
 * {@code perigee demo}: publishes a text file and consumes it in another client, with a server in the same process.
 */
@Command(
    name = "demo",
    description = "Publish a text file line by line, consume it, compare, and show the latency.")
final class DemoCommand implements Callable<Integer>
{
    private static final String FILE_DEFAULT = "LICENSE";
    private static final int MAX_LINE_LENGTH = 4 * 1024 * 1024;
    private static final int MAX_LINES = 1_000_000;
    private static final int MAX_FILE_MIB = 256;
    private static final int QUEUE_ID = 0;
    private static final int WARM_UP_QUEUE_ID = 3;
    private static final List<byte[]> WARM_UP = Collections.nCopies(20_000, new byte[64]);
    private static final long WARM_UP_INTERVAL_NS = TimeUnit.MICROSECONDS.toNanos(50);
    private static final long INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_DURATION_NS = TimeUnit.SECONDS.toNanos(3);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 100};
    private static final double NS_PER_US = 1e3;

    private final Terminal terminal;
    private String notPlaced = "threads are not placed";

    @Mixin
    private ServerOptions options;

    @Mixin
    private SecurityOptions security;

    @Option(
        names = "--file", paramLabel = "F",
        description = "Text file to publish. Default: the LICENSE of this distribution.")
    private Path file;

    @Option(
        names = "--data", paramLabel = "DIR",
        description = "Data directory, to be kept. Default: a temporary one.")
    private Path dataDirectory;

    @Option(
        names = "--port", paramLabel = "PORT", defaultValue = "0",
        description = "UDP port of the NameServer; the broker uses the next two. Default: free ones.")
    private int port;

    DemoCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call() throws IOException
    {
        final List<byte[]> lines =
            readLines(null == file ? Path.of(System.getProperty("perigee.home", ""), FILE_DEFAULT) : file);
        final Path directory = null == dataDirectory ? newTemporaryDirectory() : dataDirectory;
        try (PerigeeServer server = PerigeeServer.launch(DevCommand.acceptAnyFileSystem(newContext()
            .set(JournalContext.DIRECTORY, directory)
            .set(PORT, port)
            .topic(DevCommand.TOPIC, DevCommand.QUEUE_COUNT)
            .faultHandler(terminal.shutdownSignal()::request), terminal)))
        {
            ServerOptions.awaitReady(server);
            terminal.out().println("server     NameServer " + server.nameServer() + ", broker " +
                server.address().host() + ":" + server.address().requestPort() + ", media driver " +
                server.driverDirectory() + ", all in this process");
            terminal.out().println("cores      " +
                (null == server.coreLayout() ? notPlaced : BrokerPlacement.text(server.coreLayout())));
            terminal.out().flush();
            run(server, lines);
            ServerOptions.checkFault(server);
        }
        catch (final JournalException ex)
        {
            throw JournalException.Kind.FULL != ex.kind() ? ex : new CommandException(ErrorCode.STORAGE_FULL,
                "the disk of " + directory + " is too small", "Free some space, or name another one with --data.", ex);
        }
        finally
        {
            if (null == dataDirectory)
            {
                PrivateDirectory.delete(directory);
            }
        }

        return terminal.shutdownSignal().isRequested() ? ExitCode.INTERRUPTED : ExitCode.OK;
    }

    private static Path newTemporaryDirectory()
    {
        try
        {
            return Files.createTempDirectory("perigee-demo-");
        }
        catch (final IOException ex)
        {
            throw new CommandException(ErrorCode.DATA_DIRECTORY_NOT_WRITABLE,
                "no directory can be created in " + System.getProperty("java.io.tmpdir") + " (java.io.tmpdir)",
                "Name a writable one with --data.", ex);
        }
    }

    /** Threads are placed if that is possible, unless the user has chosen. */
    private PerigeeServerContext newContext()
    {
        final PerigeeServerContext context = security.applyTo(options.newContext());
        if (!options.hasCores())
        {
            try
            {
                ThreadPlacement.layout(CoreLayout.AUTO);
                context.set(CORES, CoreLayout.AUTO);
            }
            catch (final PlacementException ex)
            {
                notPlaced = ex.getMessage();
            }
        }

        return context;
    }

    @SuppressWarnings("try")
    private void run(final PerigeeServer server, final List<byte[]> lines)
    {
        final ClientContext context = new ClientContext().nameServers(server.nameServer());
        try (HotThread ignore = HotThread.place(server.context().get(CORES));
            PerigeeClient sending = PerigeeClient.connect(context.clientId("demo-publisher"));
            Publisher publisher = sending.addPublisher(DevCommand.TOPIC, QUEUE_ID))
        {
            publisher.awaitConnected(CONNECT_TIMEOUT);
            exchange(server, publisher, WARM_UP, WARM_UP_QUEUE_ID, WARM_UP_INTERVAL_NS);
            final long intervalNs = Math.min(INTERVAL_NS, MAX_DURATION_NS / lines.size());
            final DemoExchange exchange = exchange(server, publisher, lines, QUEUE_ID, intervalNs);
            if (!terminal.shutdownSignal().isRequested())
            {
                print(server, exchange, lines, intervalNs);
            }
        }
    }

    private DemoExchange exchange(
        final PerigeeServer server,
        final Publisher publisher,
        final List<byte[]> bodies,
        final int queueId,
        final long intervalNs)
    {
        final ClientContext context = new ClientContext().nameServers(server.nameServer()).clientId("demo-subscriber");
        try (PerigeeClient receiving = PerigeeClient.connect(context);
            Subscriber subscriber = receiving.addSubscriber(
                new Subscription().topic(DevCommand.TOPIC).queue(queueId).fromLatest()))
        {
            subscriber.awaitConnected(CONNECT_TIMEOUT);
            final DemoExchange exchange = new DemoExchange(publisher, subscriber, bodies, queueId, intervalNs);
            exchange.run(terminal.shutdownSignal());
            return exchange;
        }
    }

    private void print(
        final PerigeeServer server, final DemoExchange exchange, final List<byte[]> lines, final long intervalNs)
    {
        final long bytes = lines.stream().mapToLong((line) -> line.length).sum();
        final String flush = FLUSH_MODE.format(server.context().get(FLUSH_MODE));
        terminal.out().printf(Locale.ROOT, "published  %,d lines (%,d bytes) of %s to %s/%d, offsets %d to %d%n",
            lines.size(), bytes, null == file ? FILE_DEFAULT : file, DevCommand.TOPIC, QUEUE_ID,
            exchange.firstOffset(), exchange.firstOffset() + lines.size() - 1);
        terminal.out().printf(Locale.ROOT,
            "consumed   %,d messages in another client: the same bytes in the same order%n%n", lines.size());
        terminal.out().print(new Table("LATENCY", "P50", "P90", "P99", "P99.9", "MAX")
            .row(latencies("stored (flush " + flush + ")", exchange.stored()))
            .row(latencies("consumed", exchange.consumed())));
        terminal.out().printf(Locale.ROOT, "%.0f messages a second, from the time at which each was due.%n",
            TimeUnit.SECONDS.toNanos(1) / (double)intervalNs);
        terminal.out().println("Flush sync waits for the disk with each message; compare with --flush async.");
    }

    private static Object[] latencies(final String name, final Histogram histogram)
    {
        final List<String> cells = new ArrayList<>(List.of(name));
        for (final double percentile : PERCENTILES)
        {
            cells.add(String.format(Locale.ROOT, "%.1f us", histogram.getValueAtPercentile(percentile) / NS_PER_US));
        }
        return cells.toArray();
    }

    private static List<byte[]> readLines(final Path source) throws IOException
    {
        final List<byte[]> lines = new ArrayList<>();
        long lengthBytes = 0;
        try (LineReader reader = new LineReader(InputFile.open(source), MAX_LINE_LENGTH))
        {
            for (byte[] line = reader.next(); null != line; line = reader.next())
            {
                lines.add(line);
                lengthBytes += line.length;
                if (reader.isCut(line))
                {
                    throw new CommandException(ErrorCode.MESSAGE_TOO_LARGE, "line " + lines.size() + " of " + source +
                        " is longer than " + MAX_LINE_LENGTH + " bytes", "Name a file with shorter lines.");
                }
                if (lines.size() > MAX_LINES || lengthBytes > (long)MAX_FILE_MIB << 20)
                {
                    throw new CommandException(ErrorCode.FILE_UNREADABLE, "the file " + source + " has more than " +
                        MAX_LINES + " lines or " + MAX_FILE_MIB + " MiB", "Name a shorter file, or use 'pub --lines'.");
                }
            }
        }
        if (lines.isEmpty())
        {
            throw new CommandException(
                ErrorCode.FILE_UNREADABLE, "the file " + source + " is empty", "Name a file with at least one line.");
        }
        return lines;
    }
}
