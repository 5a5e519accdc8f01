package io.perigee.server;

import io.perigee.nameserver.NameServer;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.NameServerCounters;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.DatagramPort;
import io.perigee.transport.HostPort;
import io.perigee.transport.TransportException;
import io.perigee.transport.udp.DatagramIdleStrategy;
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
import java.util.function.Consumer;

import static io.perigee.server.PerigeeServerContext.PORT;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;

/**
 * A NameServer in a process of its own. It needs no media driver and writes no file.
 */
public final class NameServerProcess implements AutoCloseable
{
    private final String address;
    private final AutoCloseable agents;
    private final AutoCloseable log;
    private final HttpEndpoint http;

    private NameServerProcess(
        final String address, final AutoCloseable agents, final AutoCloseable log, final HttpEndpoint http)
    {
        this.address = address;
        this.http = http;
        this.agents = agents;
        this.log = log;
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
        final DatagramIdleStrategy idleStrategy = new DatagramIdleStrategy();
        try
        {
            return launch(context, logWriter, idleStrategy);
        }
        catch (final RuntimeException ex)
        {
            idleStrategy.close();
            throw ex;
        }
    }

    private static NameServerProcess launch(
        final PerigeeServerContext context, final Writer logWriter, final DatagramIdleStrategy idleStrategy)
    {
        final DatagramPort port = bind(idleStrategy.transport(), context);
        final ServerLog log = new ServerLog(SystemEpochClock.INSTANCE);
        final HttpEndpoint http;
        try
        {
            http = startHttp(context, context.get(PORT), log, (warning) -> log.line("warning " + warning));
        }
        catch (final CommandException ex)
        {
            port.close();
            throw ex;
        }
        final AutoCloseable openLog = log.open(logWriter, "perigee " + BuildVersion.current() + " nameserver pid " +
            ProcessHandle.current().pid());
        final NameServerCounters counters = new NameServerCounters();
        final AutoCloseable agents =
            start(log, idleStrategy, new CompositeAgent(newNameServer(context, port, counters, log), log.agent()));
        if (null != http)
        {
            http.serve(() -> null, (out) -> ProcessMetrics.write(out, counters));
        }

        return new NameServerProcess(HostPort.text(context.get(BIND_HOST), context.get(PORT)), agents, openLog, http);
    }

    /** Returns null without an endpoint. A default port that another program uses must not prevent the start. */
    static HttpEndpoint startHttp(
        final PerigeeServerContext context, final int udpPort, final ServerLog log, final Consumer<String> warnings)
    {
        final InetSocketAddress address = context.httpAddress(udpPort);
        try
        {
            return null == address ? null : HttpEndpoint.start(address, log);
        }
        catch (final CommandException ex)
        {
            if (!context.get(PerigeeServerContext.HTTP_ADDRESS).isEmpty())
            {
                throw ex;
            }
            warnings.accept(ex.getMessage() + ". " + ex.hint());
            return null;
        }
    }

    static DatagramPort bind(final UdpDatagramTransport datagrams, final PerigeeServerContext context)
    {
        try
        {
            return datagrams.bind(new InetSocketAddress(context.get(BIND_HOST), context.get(PORT)));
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
        final ServerLog log)
    {
        return new NameServer(new NameServerContext()
            .setAll(context)
            .port(port)
            .counters(counters)
            .random(new SecureRandom())
            .warningHandler((text) -> log.line("warning " + text))
            .errorHandler(log));
    }

    /** Run agents that no message waits for, on a thread that sleeps until their ports have a datagram. */
    static AutoCloseable start(final ServerLog log, final DatagramIdleStrategy idleStrategy, final Agent agents)
    {
        final AgentRunner runner = new AgentRunner(idleStrategy, log, null, agents);
        AgentRunner.startOnThread(runner);
        return () -> CloseHelper.closeAll(idleStrategy, runner);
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
        CloseHelper.quietCloseAll(http, agents, log);
    }
}
