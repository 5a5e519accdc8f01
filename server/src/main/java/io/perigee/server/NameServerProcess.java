package io.perigee.server;

import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.NameServerCounters;
import io.perigee.platform.address.HostPort;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.TransportException;
import io.perigee.transport.udp.SelectorBlocker;
import io.perigee.transport.udp.UdpDatagramTransport;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.CompositeAgent;
import org.agrona.concurrent.SystemEpochClock;

import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;

/**
 * A NameServer in a process of its own. It needs no media driver and writes no file.
 */
public final class NameServerProcess implements AutoCloseable
{
    private final Deque<AutoCloseable> launched = new ArrayDeque<>();
    private final String address;
    private HttpEndpoint http;

    private NameServerProcess(final String address)
    {
        this.address = address;
    }

    /**
     * Start to serve.
     *
     * @param context   is concluded here.
     * @param logWriter gets warnings and errors.
     */
    public static NameServerProcess launch(final PerigeeServerContext context, final Writer logWriter)
    {
        context.conclude();
        final NameServerProcess process =
            new NameServerProcess(HostPort.text(context.get(BIND_HOST), context.get(PORT)));
        try
        {
            process.serve(context, logWriter);
            return process;
        }
        catch (final RuntimeException ex)
        {
            process.close();
            throw ex;
        }
    }

    private void serve(final PerigeeServerContext context, final Writer logWriter)
    {
        final ServerLog log = new ServerLog(SystemEpochClock.INSTANCE);
        final Consumer<String> warnings = (warning) -> log.line("warning " + warning);
        final ServerSecurity security = own(new ServerSecurity(
            context, Principal.Kind.NAMESERVER, log::line, warnings, (line) -> log.line("audit " + line)));
        final SelectorBlocker selector = own(new SelectorBlocker());
        final Waiter waiter = new Waiter(() -> WaitPlan.LULL, selector);
        final TcpPorts tcp = own(new TcpPorts(context, security, context.get(PORT)));
        final DatagramPort port = tcp.secure(own(bind(selector.transport(), context)), waiter::wake);
        http = tcp.startHttp(log, warnings);
        final NameServerCounters counters = new NameServerCounters();
        final NameServer nameServer = newNameServer(context, port, counters, log, security);
        launched.addLast(log.open(logWriter, "perigee " + BuildVersion.current() + " nameserver pid " +
            ProcessHandle.current().pid()));
        own(start(log, waiter, new CompositeAgent(nameServer, log.agent())));
        if (null != http)
        {
            own(http).serve(() -> null, (out) ->
            {
                ProcessMetrics.write(out, counters);
                security.writeMetrics(out);
            });
        }
    }

    /** The part is closed before the earlier ones. */
    private <T extends AutoCloseable> T own(final T part)
    {
        launched.push(part);
        return part;
    }

    static DatagramPort bind(final UdpDatagramTransport datagrams, final PerigeeServerContext context)
    {
        try
        {
            return datagrams.bind(new InetSocketAddress(context.bindAddress(), context.get(PORT)));
        }
        catch (final UncheckedIOException ex)
        {
            final boolean isInUse = ex.getCause() instanceof BindException &&
                String.valueOf(ex.getCause().getMessage()).contains("in use");
            throw new TransportException(
                isInUse ? ErrorCode.ADDRESS_IN_USE : ErrorCode.CONFIGURATION_INVALID,
                "the NameServer cannot listen on UDP " + HostPort.text(context.get(BIND_HOST), context.get(PORT)) +
                ": " + ex.getCause().getMessage(), ex);
        }
    }

    static NameServer newNameServer(
        final PerigeeServerContext context,
        final DatagramPort port,
        final NameServerCounters counters,
        final ServerLog log,
        final ServerSecurity security)
    {
        return new NameServer(new NameServerContext()
            .setAll(context)
            .port(port)
            .securityMode(security.mode())
            .revocation(security::isRevoked)
            .refusalHandler(security.refusalsOf("register"))
            .counters(counters)
            .random(new SecureRandom())
            .warningHandler((text) -> log.line("warning " + text))
            .errorHandler(log));
    }

    /** Run agents that no message waits for, on a thread that sleeps until their ports have a datagram. */
    static AutoCloseable start(final ServerLog log, final Waiter waiter, final Agent agents)
    {
        final AgentRunner runner = new AgentRunner(waiter, log, null, agents);
        AgentRunner.startOnThread(runner);
        return () -> CloseHelper.closeAll(waiter::stop, runner);
    }

    /** Where it listens, as HOST:PORT. */
    public String address()
    {
        return address;
    }

    /** Where it serves metrics, as HOST:PORT; null if it does not. */
    public String httpAddress()
    {
        return null == http ? null : http.address();
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(launched);
        launched.clear();
    }
}
