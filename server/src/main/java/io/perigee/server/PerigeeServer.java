package io.perigee.server;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerLauncher;
import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.config.MasterAccess;
import io.perigee.client.internal.shared.NameServerAddresses;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.NameServerCounters;
import io.perigee.nameserver.RegistrationAgent;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.idle.Lull;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.platform.thread.CoreLayout;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.metrics.BrokerMetrics;
import io.perigee.server.metrics.CounterMetrics;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.SettingValue;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.CounterFactory;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.DatagramTransport;
import io.perigee.transport.ModuleFlags;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.AeronServerTransport;
import io.perigee.transport.aeron.driver.DriverAccess;
import io.perigee.transport.aeron.driver.DriverThreading;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.tcp.NameServerLinks;
import io.perigee.transport.tls.TlsLibrary;
import io.perigee.transport.udp.SelectorBlocker;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemEpochClock;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.UnaryOperator;

import static io.perigee.server.PerigeeServerContext.BROKER_PORT;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;

/**
 * A server with broker and media driver in one process, and a NameServer unless it registers with others. They use only
 * the protocols that separate processes would use.
 * <p>
 * One thread launches and closes a server. Any thread may call the other methods.
 */
public final class PerigeeServer implements AutoCloseable
{
    private static final Duration READY_CHECK = Duration.ofMillis(1);
    /** Links beyond the sessions of the broker, so that it can tell a client that there are too many. */
    private static final int SPARE_LINKS = 24;

    private final List<AutoCloseable> launched = new ArrayList<>();
    private final PerigeeServerContext context;
    private final ServerLog log;
    private final ServerLog auditFile = new ServerLog(SystemEpochClock.INSTANCE, AuditLog.FILE_NAME);
    private AeronServerTransport transport;
    private ServerSecurity security;
    private Broker broker;
    private RegistrationAgent registration;
    private HttpEndpoint http;
    private CoreLayout layout;
    private volatile CommandException fault;
    private boolean isClosed;

    private PerigeeServer(final PerigeeServerContext context)
    {
        this.context = context;
        this.log = new ServerLog(SystemEpochClock.INSTANCE);
    }

    /**
     * Start a server. The broker accepts clients and registers while this returns. A new slave copies its master first.
     *
     * @param context is concluded here.
     * @throws RuntimeException if the start fails; everything is closed then.
     */
    public static PerigeeServer launch(final PerigeeServerContext context)
    {
        ModuleFlags.check();
        context.adoptNames().conclude();
        final PerigeeServer server = new PerigeeServer(context);
        try
        {
            server.start();
            return server;
        }
        catch (final RuntimeException | Error ex)
        {
            server.close();
            throw ex;
        }
    }

    public PerigeeServerContext context()
    {
        return context;
    }

    /** The NameServers that clients can ask, as HOST:PORT, separated by commas. */
    public String nameServer()
    {
        return context.hasNameServer() ? HostPort.text(reachableHost(), context.get(PORT)) : context.get(NAMESERVERS);
    }

    public BrokerAddress address()
    {
        return transport.address();
    }

    /** Where it serves metrics, as HOST:PORT; null if it does not. */
    public String httpAddress()
    {
        return null == http ? null : http.address();
    }

    /** How its threads are placed; null if they are not. */
    public CoreLayout coreLayout()
    {
        return layout;
    }

    public String driverDirectory()
    {
        return transport.driverDirectory();
    }

    public DriverAccess driverAccess()
    {
        return transport.driverAccess();
    }

    public Broker broker()
    {
        return broker;
    }

    public CounterFactory counters()
    {
        return transport.counters();
    }

    /**
     * The reason why the server stopped serving, or null.
     */
    public CommandException fault()
    {
        return fault;
    }

    /**
     * Wait until clients can find the broker through the NameServer. A long log takes long to replay, which counts as
     * progress.
     *
     * @param timeout longest time without progress.
     * @return false if there is no progress for the timeout, or the server has failed.
     */
    public boolean awaitReady(final Duration timeout)
    {
        final StartDeadline deadline =
            new StartDeadline(timeout.toNanos(), System.nanoTime(), broker.dispatchPosition());
        while (!isReady())
        {
            if (context.isCancelled() && null == fault)
            {
                throw new CancellationException("the start was interrupted");
            }
            // An empty member waits for the others, however long that takes.
            if (!isMember() && deadline.isOver(System.nanoTime(), broker.dispatchPosition()) ||
                Thread.currentThread().isInterrupted() || null != fault)
            {
                return false;
            }
            pause();
        }

        return true;
    }

    /** Whether the broker belongs to a Raft group. */
    public boolean isMember()
    {
        return 0 != context.get(BrokerContext.MEMBER_ID);
    }

    /**
     * A client that starts now finds the broker at each NameServer that answers. A broker serves also while none of the
     * other NameServers answers.
     */
    public boolean isReady()
    {
        return broker.isReady() && registration.hasAttempted() &&
            (registration.registeredCount() > 0 || !context.hasNameServer());
    }

    /**
     * Deregister from the NameServer, close all sessions, force the log, and stop all threads.
     */
    @Override
    public void close()
    {
        if (!isClosed)
        {
            isClosed = true;
            Collections.reverse(launched);
            CloseHelper.closeAll(log, launched);
        }
    }

    private void start()
    {
        security = new ServerSecurity(context, Principal.Kind.BROKER, log::line, this::warn, auditFile::line);
        launched.add(security);
        if (!security.isOff() && null != TlsLibrary.obstacle())
        {
            warn("TLS is slower and allocates for each message, as BoringSSL is not used: " + TlsLibrary.obstacle());
        }
        final List<InetSocketAddress> nameServers = nameServers();
        context.checkAdvertisedHost(this::warn);
        FileBudget.ofProcess().apply(context, this::warn);
        new HeapBudget(Runtime.getRuntime().maxMemory()).apply(context, this::warn);
        final BrokerPlacement placement = BrokerPlacement.tryCreate(context, this::warn);
        launched.add(placement);
        BrokerPlacement.fit(context, CpuBudget.ofProcess(), null != placement, this::warn);
        DataDirectory.check(context.get(JournalContext.DIRECTORY));
        checkAuditLog();
        final SelectorBlocker selector = new SelectorBlocker();
        launched.add(selector);
        final UdpDatagramTransport datagrams = selector.transport();
        final DatagramPort udp = context.hasNameServer() ? NameServerProcess.bind(datagrams, context) : null;
        launched.add(udp);
        final TcpPorts tcp = new TcpPorts(context, security, context.get(BROKER_PORT));
        launched.add(tcp);
        final DatagramPort port = null == udp ? null : tcp.secure(udp, selector::wakeUp);
        transport = AeronServerTransport.launch(transportContext());
        launched.add(transport);
        http = tcp.startHttp(log, this::warn);
        final CounterMetrics counters = new CounterMetrics(transport.counters());
        final BrokerContext brokerContext = brokerContext().counterFactory(counters).noticeHandler(this::onNotice);
        if (null != placement)
        {
            brokerContext.set(BrokerContext.THREAD_FACTORY, placement);
            layout = placement.layout();
            brokerContext.cpuBudget(CpuBudget.ofProcess().placed(layout.hot().count(), layout.others().count()));
        }
        final UnaryOperator<DatagramTransport> secured = connectNameServers(nameServers, selector);
        brokerContext.set(BrokerContext.HAS_OWN_NAMESERVER, context.hasNameServer());
        brokerContext.masterAccess(new MasterAccess(masterLinks(), secured.apply(new UdpDatagramTransport()),
            nameServers, new SplittableRandom(new SecureRandom().nextLong())));
        broker = launchBroker(brokerContext);
        launched.add(broker);
        security.follow(broker::policy);

        openLogs();
        registration = new RegistrationAgent(broker.registration()
            .setAll(context)
            .transport(secured.apply(datagrams))
            .nameServers(nameServers)
            // Clients can derive the broker's own incarnation from their session ids.
            .incarnation(new SecureRandom().nextLong())
            .warningHandler(this::warn)
            .errorHandler((refusal) -> warn(refusal.getMessage())));
        final NameServerCounters nameServer = null == port ? null : new NameServerCounters(transport.counters());
        launched.add(NameServerProcess.start(log, registrationWaiter(selector), null == port ?
            new CompositeAgent(registration, log.agent()) : new CompositeAgent(
                NameServerProcess.newNameServer(context, port, nameServer, log, security), registration, log.agent())));
        if (null != http)
        {
            serveMetrics(brokerContext, counters, nameServer);
        }
        launched.add(this::handOver);
        launched.add(() -> log.line("stopping"));
    }

    /** Datagrams end its sleep, and so does each change that the broker must register. */
    private Waiter registrationWaiter(final SelectorBlocker selector)
    {
        final Lull lull = transport.lull();
        final WaitPlan watched =
            WaitPlan.every(Math.min(WaitPlan.LULL_NS, context.get(RegistrationContext.BEAT_INTERVAL) / 2));
        final Waiter waiter = new Waiter(() -> lull.isWatching() ? watched : WaitPlan.CONTROL, selector);
        lull.watch(registration::changeCount, waiter::wake);
        return waiter;
    }

    /** Version 0.6 has not marked its log as secured, and only a broker with credentials writes an audit log. */
    private void checkAuditLog()
    {
        final Path directory = context.get(JournalContext.DIRECTORY);
        if (context.isOpenByDefault() && Files.exists(DataDirectory.logs(directory).resolve(AuditLog.FILE_NAME)))
        {
            throw securedDirectory();
        }
    }

    private CommandException securedDirectory()
    {
        return Exposure.ofSecuredDirectory(context.get(JournalContext.DIRECTORY), context.get(BrokerContext.NAME));
    }

    /** Only now does the broker hold the lock of the directory. The logs are closed last. */
    private void openLogs()
    {
        final Path directory = context.get(JournalContext.DIRECTORY);
        final String process = "perigee " + BuildVersion.current() + " pid " + ProcessHandle.current().pid();
        launched.add(
            0, log.open(directory, process + " java " + Runtime.version() + " term " + broker.term() + " " + context));
        broker.warnings().forEach((warning) -> log.line("warning " + warning));
        if (!security.isOff())
        {
            launched.add(0, auditFile.open(directory, process + " " + security));
        }
    }

    /** Returns what adds TLS to a transport, if the broker has credentials. */
    private UnaryOperator<DatagramTransport> connectNameServers(
        final List<InetSocketAddress> nameServers, final SelectorBlocker selector)
    {
        if (security.isOff())
        {
            return UnaryOperator.identity();
        }
        final NameServerLinks links =
            new NameServerLinks(security.links(), security::isRevoked, selector::wakeUp, this::warn);
        launched.add(links);
        links.open(nameServers);
        return links::secure;
    }

    private void serveMetrics(
        final BrokerContext brokerContext, final CounterMetrics counters, final NameServerCounters nameServer)
    {
        final BrokerMetrics metrics = new BrokerMetrics(context.get(BrokerContext.NAME), broker, counters,
            context.get(JournalContext.DIRECTORY).toFile(), driverDirectory(), transport::peers);
        http.serve(() -> problem(brokerContext), (out) ->
        {
            ProcessMetrics.write(out, nameServer);
            security.writeMetrics(out);
            metrics.write(out);
        });
        // Once more, so that it is closed before the broker that it reads.
        launched.add(http);
    }

    /** Why clients or its Raft group cannot use this server now; null if they can. */
    private String problem(final BrokerContext brokerContext)
    {
        if (null != fault)
        {
            return fault.getMessage();
        }

        final List<String> problems = new ArrayList<>();
        final String staleReason = broker.monitor().staleReason();
        if (isMember() && 0 == broker.leaderId())
        {
            problems.add("the Raft group has no leader that this member can reach");
        }
        else if (!isReady())
        {
            problems.add(broker.isReady() ? "the broker is registering" : "the broker is reading its log");
        }
        else if (broker.monitor().isCatchingUp())
        {
            problems.add("catching up: this member lacks records of its leader");
        }
        else if (brokerContext.lacksMaster())
        {
            problems.add("no master: this replica copies no log; start its master, or run 'broker promote'");
        }
        else if (null != staleReason)
        {
            problems.add("stale: " + staleReason);
        }
        brokerContext.obstacles().forEach((obstacle) -> problems.add(obstacle.sentence()));

        return problems.isEmpty() ? null : String.join("\n", problems);
    }

    /** A leader that is stopped spares its group the election timeout. */
    private void handOver()
    {
        final int id = context.get(BrokerContext.MEMBER_ID);
        if (isMember() && id == broker.leaderId() && null == fault)
        {
            broker.endTerm();
            final long endNs = System.nanoTime() + 2 * context.get(BrokerContext.ELECTION_TIMEOUT);
            while ((id == broker.leaderId() || 0 == broker.leaderId()) && System.nanoTime() - endNs < 0)
            {
                pause();
            }
        }
    }

    private Broker launchBroker(final BrokerContext brokerContext)
    {
        final IdleStrategy idleStrategy = new Waiter(WaitPlan.BACKOFF);
        try (BrokerLauncher launcher = new BrokerLauncher(brokerContext))
        {
            launcher.doWork();
            while (null == launcher.broker())
            {
                if (null != fault || context.isCancelled() || Thread.currentThread().isInterrupted())
                {
                    throw null != fault ? fault : new CancellationException("the start was interrupted");
                }
                idleStrategy.idle(launcher.doWork());
            }
            return launcher.broker();
        }
        catch (final TransportException ex)
        {
            throw ErrorCode.DIRECTORY_SECURED == ex.code() ? securedDirectory() : ex;
        }
    }

    /** Over UDP, the links of a slave to its master go through the media driver of this server. */
    private ClientTransport masterLinks()
    {
        final AeronClientContext links = new AeronClientContext()
            .set(AeronClientContext.CREDENTIALS, "").security(security.links()).errorHandler(log);
        links.driver().set(MediaDriverContext.IS_EXTERNAL, true).set(MediaDriverContext.DIRECTORY, driverDirectory());
        final ClientTransport launchedLinks = AeronClientTransport.launch(links);
        launched.add(launchedLinks);
        return launchedLinks;
    }

    private AeronServerContext transportContext()
    {
        final AeronServerContext transportContext = new AeronServerContext()
            .setAll(context)
            .set(AeronServerContext.REQUEST_PORT, context.get(BROKER_PORT))
            .set(AeronServerContext.MAX_LINKS, context.get(BrokerContext.MAX_SESSIONS) + SPARE_LINKS)
            .security(security.links())
            .errorHandler(log)
            .driverLostHandler(() -> onFault(ErrorCode.DRIVER_LOST, ErrorCode.DRIVER_LOST.sentence()));
        transportContext.driver()
            .setAll(context)
            .set(MediaDriverContext.THREADING, ThreadingMode.DEDICATED == context.get(BrokerContext.THREADING) ?
                DriverThreading.DEDICATED : DriverThreading.SHARED)
            .set(MediaDriverContext.IDLE_STRATEGY,
                context.get(BrokerContext.IDLE_STRATEGY).name().toLowerCase(Locale.ROOT));

        return transportContext;
    }

    private BrokerContext brokerContext()
    {
        final long logId = context.get(JournalContext.NEW_LOG_ID);
        final BrokerContext brokerContext = new BrokerContext()
            .hashSeed(new SecureRandom().nextLong())
            .setAll(context)
            .set(BrokerContext.SHOWN_SETTINGS, SettingValue.of(context))
            .set(BrokerContext.INCARNATION, System.currentTimeMillis())
            .set(BrokerContext.IS_OPEN_BY_DEFAULT, context.isOpenByDefault())
            .journal(new JournalContext()
                .setAll(context)
                .set(JournalContext.IS_SECURED, !security.isOff())
                .set(JournalContext.NEW_LOG_ID, 0 != logId ? logId : new SecureRandom().nextLong(1, Long.MAX_VALUE)))
            .transport(transport)
            .errorHandler(log)
            .securityMode(security.mode())
            .identity(security::identity)
            .auditHandler(security::audit)
            .terminationHook((code) -> onFault(code, code.sentence()));
        context.topics().forEach(brokerContext::initialTopic);

        return brokerContext;
    }

    private void onNotice(final String notice)
    {
        log.line(notice);
        context.noticeHandler().accept(notice);
    }

    private void warn(final String warning)
    {
        log.line("warning " + warning);
        context.warningHandler().accept(warning);
    }

    private void onFault(final ErrorCode code, final String sentence)
    {
        if (null == fault)
        {
            final TransportException refusal = ErrorCode.DRIVER_LOST == code ? null : log.lastError(code);
            fault = new CommandException(
                code, null == refusal ? sentence + log.lastErrorInBrackets() : refusal.getMessage());
            context.faultHandler().run();
        }
    }

    /** Starts the lookups of their hosts, which may be unknown for now. */
    private List<InetSocketAddress> nameServers()
    {
        final List<InetSocketAddress> addresses = NameServerAddresses.parse(nameServer());
        addresses.forEach((address) -> HostNames.SYSTEM.lastAddress(address.getHostString()));
        return addresses;
    }

    /** Replaces a wildcard by an address that can be reached. */
    private String reachableHost()
    {
        return context.bindAddress().isAnyLocalAddress() ? BIND_HOST.defaultText() : context.get(BIND_HOST);
    }

    private static void pause()
    {
        try
        {
            Thread.sleep(READY_CHECK.toMillis());
        }
        catch (final InterruptedException ignore)
        {
            Thread.currentThread().interrupt();
        }
    }
}
