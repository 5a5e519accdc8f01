package io.perigee.server;

import io.perigee.broker.config.AuditEvent;
import io.perigee.gateway.Gateway;
import io.perigee.gateway.GatewayContext;
import io.perigee.platform.idle.WaitPlan;
import io.perigee.platform.idle.Waiter;
import io.perigee.protocol.access.Principal;
import io.perigee.server.metrics.GatewayMetrics;
import io.perigee.server.metrics.HttpEndpoint;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.terminal.BuildVersion;
import io.perigee.server.terminal.UnicodeInput;
import io.perigee.transport.aeron.AeronServerContext;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;

import static io.perigee.gateway.GatewayContext.PORT;

/**
 * A gateway with its log, credentials, metrics and health check. It writes no file.
 */
public final class GatewayProcess implements AutoCloseable
{
    private final Deque<AutoCloseable> launched = new ArrayDeque<>();
    private final ServerLog log = new ServerLog(SystemEpochClock.INSTANCE);
    private Gateway gateway;
    private HttpEndpoint http;

    private GatewayProcess()
    {
    }

    /**
     * Start to serve.
     *
     * @param server has the credentials and the HTTP address.
     * @param err    gets the log, and stays open.
     */
    public static GatewayProcess launch(
        final GatewayContext context, final PerigeeServerContext server, final PrintStream err)
    {
        final GatewayProcess process = new GatewayProcess();
        try
        {
            process.serve(context, server);
            process.startLog(err);
            return process;
        }
        catch (final RuntimeException ex)
        {
            process.close();
            throw ex;
        }
    }

    /** The NameServer address for RocketMQ's clients, as HOST:PORT. */
    public String address()
    {
        return gateway.address();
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

    private void serve(final GatewayContext context, final PerigeeServerContext server)
    {
        final Consumer<String> warnings = (warning) -> log.line("warning " + warning);
        server.set(AeronServerContext.BIND_HOST, context.boundAddress().getHostAddress());
        final ServerSecurity security = own(new ServerSecurity(
            server, Principal.Kind.GATEWAY, log::line, warnings, (line) -> log.line("audit " + line)));
        if (!security.isOff())
        {
            context.client().credentials(Path.of(server.get(PerigeeServerContext.CREDENTIALS)));
        }
        context.auditHandler((principal, serial, source, action, detail, code, isChange) -> security.audit(
            new AuditEvent(System.currentTimeMillis(), principal, serial, source, action, detail, code, 1, isChange)));
        context.textDecoder(UnicodeInput::new);
        gateway = own(Gateway.launch(context.errorHandler(log).noticeHandler(log::line)));
        security.follow(gateway::policy);

        final int httpPort = 0 == context.get(PORT) ? 0 : context.get(PORT) + 1;
        http = own(new TcpPorts(server, security, httpPort)).startHttp(log, warnings);
        if (null != http)
        {
            own(http).serve(this::problem, (out) ->
            {
                ProcessMetrics.write(out, null);
                security.writeMetrics(out);
                GatewayMetrics.write(out, gateway.status());
            });
        }
    }

    private void startLog(final PrintStream err)
    {
        final PrintWriter writer = new PrintWriter(err, false, StandardCharsets.UTF_8)
        {
            @Override
            public void close()
            {
                flush();
            }
        };
        launched.addLast(
            log.open(writer, "perigee " + BuildVersion.current() + " gateway pid " + ProcessHandle.current().pid()));
        own(NameServerProcess.start(log, new Waiter(WaitPlan.LULL), log.agent()));
    }

    private String problem()
    {
        try
        {
            return 0 == gateway.status().brokerCount() ? "no broker: the gateway reaches none; see its log" : null;
        }
        catch (final CompletionException ignore)
        {
            return "stalled: the thread of the gateway does not answer";
        }
    }

    /** The part is closed before the earlier ones. */
    private <T extends AutoCloseable> T own(final T part)
    {
        launched.push(part);
        return part;
    }
}
