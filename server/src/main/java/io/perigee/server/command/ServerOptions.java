package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.FlushMode;
import io.perigee.gateway.GatewayContext;
import io.perigee.journal.JournalContext;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ReplicaRole;
import io.perigee.server.ConfigFile;
import io.perigee.server.DataDirectory;
import io.perigee.server.GatewayProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Systemd;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.warmup.WarmUp;
import io.perigee.settings.Setting;
import io.perigee.settings.Settings;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import org.agrona.CloseHelper;
import picocli.CommandLine.Option;

import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ListResourceBundle;
import java.util.Locale;
import java.util.ResourceBundle;
import java.util.concurrent.CancellationException;
import java.util.function.Function;

/**
 * Options of verbs that start a server.
 */
final class ServerOptions
{
    static final String ACCEPT_LOSS_FROM_TEXT =
        "Drop the log from this position on. Only the position that a rejected start has named is accepted.";

    private static final Duration READY_TIMEOUT = Duration.ofSeconds(30);
    private static final double MS_PER_S = 1e3;

    @Option(names = "--flush", paramLabel = "MODE")
    private FlushMode flushMode;

    @Option(names = "--threading", paramLabel = "MODE")
    private ThreadingMode threading;

    @Option(names = "--idle", paramLabel = "STRATEGY")
    private IdleStrategyKind idleStrategy;

    @Option(names = "--cores", paramLabel = "CORES")
    private String cores;

    @Option(names = "--aeron-dir", paramLabel = "DIR")
    private String driverDirectory;

    @Option(names = "--bind", paramLabel = "HOST")
    private String bindHost;

    @Option(names = "--advertise", paramLabel = "HOST")
    private String advertisedHost;

    @Option(names = "--http", paramLabel = "ADDRESS")
    private String httpAddress;

    @Option(
        names = "--config", paramLabel = "FILE",
        description = "Settings, in HOCON or as properties; options win. See docs/reference/configuration.md.")
    private Path configFile;

    boolean hasFlushMode()
    {
        return null != flushMode;
    }

    boolean hasCores()
    {
        return null != cores || PerigeeServerContext.CORES.isConfigured();
    }

    /** Creates a context from the command line, the settings file, and defaults. */
    PerigeeServerContext newContext()
    {
        ConfigFile.apply(configFile);

        final PerigeeServerContext context = new PerigeeServerContext();
        apply(context, BrokerContext.FLUSH_MODE, flushMode);
        apply(context, BrokerContext.THREADING, threading);
        apply(context, BrokerContext.IDLE_STRATEGY, idleStrategy);
        apply(context, PerigeeServerContext.CORES, cores);
        apply(context, MediaDriverContext.DIRECTORY, driverDirectory);
        apply(context, AeronServerContext.BIND_HOST, bindHost);
        apply(context, AeronServerContext.ADVERTISED_HOST, advertisedHost);
        apply(context, PerigeeServerContext.HTTP_ADDRESS, httpAddress);
        return context;
    }

    /** Set what an option was given for. */
    static <T> void apply(final Settings<?> context, final Setting<T> setting, final T value)
    {
        if (null != value)
        {
            context.set(setting, value);
        }
    }

    /** Texts of the options that stand for settings, by the names of the options. */
    static ResourceBundle descriptions()
    {
        return new ListResourceBundle()
        {
            @Override
            protected Object[][] getContents()
            {
                return new Object[][]
                {
                    {"flush", describe(BrokerContext.FLUSH_MODE)},
                    {"threading", describe(BrokerContext.THREADING)},
                    {"idle", describe(BrokerContext.IDLE_STRATEGY)},
                    {"cores", describe(PerigeeServerContext.CORES)},
                    {"aeron-dir", describe(MediaDriverContext.DIRECTORY)},
                    {"bind", describe(AeronServerContext.BIND_HOST)},
                    {"advertise", describe(AeronServerContext.ADVERTISED_HOST)},
                    {"http", describe(PerigeeServerContext.HTTP_ADDRESS)},
                    {"gateway.bind", describe(GatewayContext.HOST)},
                    {"gateway.advertise", describe(GatewayContext.ADVERTISED_HOST)},
                    {"relay.http", "Address of /metrics and /health, such as :9890. Default: off."},
                    {"gateway.http", "Address of /metrics and /health, or off. Default: 127.0.0.1, --port plus 1."},
                };
            }
        };
    }

    private static String describe(final Setting<?> setting)
    {
        return setting.meaning() + (setting.defaultText().isEmpty() ? "" : " Default: " + setting.defaultText() + ".");
    }

    /**
     * Set the data directory.
     *
     * @param given       by an option; null if it was not.
     * @param defaultName of the directory, if neither an option nor a setting names one.
     */
    static void applyDirectory(
        final PerigeeServerContext context, final Path given, final String defaultName, final Terminal terminal)
    {
        if (null != given)
        {
            context.set(JournalContext.DIRECTORY, given);
        }
        else if (!JournalContext.DIRECTORY.isConfigured())
        {
            context.set(JournalContext.DIRECTORY, defaultDirectory(defaultName, terminal));
        }
        else if (JournalContext.DIRECTORY.defaultText().equals(context.get(JournalContext.DIRECTORY).toString()))
        {
            // Version 0.2 read this value as "not set".
            apply(context, JournalContext.DIRECTORY, DefaultDirectories.ofThisProcess().findFormer(defaultName));
        }
    }

    static Path defaultDirectory(final String name, final Terminal terminal)
    {
        return DefaultDirectories.ofThisProcess().find(name, (warning) -> terminal.err().println("warning " + warning));
    }

    /**
     * Run a server until it is interrupted, or fails. After a change of its role it is launched again.
     *
     * @param gateway starts one for the server, or returns null.
     * @param onReady returns what must be closed before the server, or null.
     */
    static int run(
        final PerigeeServerContext context,
        final Terminal terminal,
        final Function<PerigeeServer, GatewayProcess> gateway,
        final Function<PerigeeServer, AutoCloseable> onReady)
    {
        PerigeeServerContext current = context;
        long startedMs = ManagementFactory.getRuntimeMXBean().getStartTime();
        while (true)
        {
            try
            {
                runOnce(current, terminal, startedMs, gateway, onReady);
                return ExitCode.OK;
            }
            catch (final CancellationException ignore)
            {
                return ExitCode.OK;
            }
            catch (final CommandException ex)
            {
                if (ErrorCode.ROLE_CHANGED != ex.code())
                {
                    throw ex;
                }
            }
            current = new PerigeeServerContext().setAll(current).set(JournalContext.ACCEPT_LOSS_FROM, -1L);
            startedMs = System.currentTimeMillis();
        }
    }

    private static void runOnce(
        final PerigeeServerContext context,
        final Terminal terminal,
        final long startedMs,
        final Function<PerigeeServer, GatewayProcess> gateway,
        final Function<PerigeeServer, AutoCloseable> onReady)
    {
        final ShutdownSignal end = terminal.shutdownSignal().child();
        context.faultHandler(end::request)
            .cancellation(end::isRequested)
            .noticeHandler((notice) -> terminal.err().println(
                0 == context.get(BrokerContext.MEMBER_ID) ? notice :
                Instant.now().truncatedTo(ChronoUnit.MILLIS) + " " + notice))
            .warningHandler((warning) -> terminal.err().println("warning " + warning));
        try (PerigeeServer server = PerigeeServer.launch(context))
        {
            awaitReady(server);
            warmUp(server, end);
            try (GatewayProcess started = gateway.apply(server))
            {
                printReady(server, started, terminal.out(), startedMs);
                Systemd.notifyReady(terminal.err());
                final AutoCloseable dependent = onReady.apply(server);
                end.await();
                CloseHelper.quietClose(dependent);
            }
            checkFault(server);
        }
    }

    private static void warmUp(final PerigeeServer server, final ShutdownSignal end)
    {
        new WarmUp(server.context(), Path.of(System.getProperty("java.io.tmpdir")), end::isRequested)
            .run(server.broker()::trafficCount);
        checkFault(server);
        if (end.isRequested())
        {
            throw new CancellationException("the start was interrupted");
        }

        // The code stays compiled when the role changes.
        server.context().set(PerigeeServerContext.WARM_UP, 0L);
    }

    private static void printReady(
        final PerigeeServer server, final GatewayProcess gateway, final PrintStream out, final long startedMs)
    {
        final PerigeeServerContext context = server.context();
        final ReplicaRole role = server.broker().role();
        out.printf(Locale.ROOT,
            "ready in %.1f s  nameserver %s  broker %s:%d  %s  data %s  driver %s  access %s%s%s%s%n",
            (System.currentTimeMillis() - startedMs) / MS_PER_S, server.nameServer(),
            server.address().host(), server.address().requestPort(),
            server.isMember() ? "member " + context.get(BrokerContext.MEMBER_ID) + " of " +
                context.get(BrokerContext.NAME) + " level " +
                BrokerContext.LEVEL.format(context.get(BrokerContext.LEVEL)) :
            ReplicaRole.MASTER != role ? BrokerContext.ROLE.format(role) + " of " + context.get(BrokerContext.NAME) :
                "flush " + BrokerContext.FLUSH_MODE.format(context.get(BrokerContext.FLUSH_MODE)),
            context.get(JournalContext.DIRECTORY), server.driverDirectory(), server.driverAccess(),
            null == server.coreLayout() ? "" : "  cores " + server.coreLayout().hot(),
            null == gateway ? "" : "  gateway " + gateway.address(), httpText(server.httpAddress()));
        out.flush();
    }

    /** The end of a ready line. */
    static String httpText(final String address)
    {
        return null == address ? "" : "  http " + address;
    }

    static void awaitReady(final PerigeeServer server)
    {
        final boolean isReady = server.awaitReady(READY_TIMEOUT);
        checkFault(server);
        if (!isReady)
        {
            throw new CommandException(ErrorCode.INTERNAL, "the start made no progress for " +
                READY_TIMEOUT.toSeconds() + " s",
                "See " + DataDirectory.logs(server.context().get(JournalContext.DIRECTORY)));
        }
    }

    static void checkFault(final PerigeeServer server)
    {
        if (null != server.fault())
        {
            throw server.fault();
        }
    }
}
