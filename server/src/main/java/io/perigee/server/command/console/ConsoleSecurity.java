package io.perigee.server.command.console;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpsConfigurator;
import io.perigee.broker.config.AuditEvent;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.AuditLog;
import io.perigee.server.CredentialsWatch;
import io.perigee.transport.HostPort;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * What a console with credentials has in addition: a certificate for HTTPS, a login token, and an audit log.
 */
final class ConsoleSecurity implements AutoCloseable
{
    private final CredentialsFile credentials;
    private final TokenFile tokenFile;
    private final CredentialsWatch watch;
    private final AuditLog audit;

    /** @param tokenPath null for a temporary file. */
    ConsoleSecurity(final Path credentialsPath, final Path tokenPath, final Consumer<String> log)
    {
        final Consumer<String> warnings = (warning) -> log.accept("warning " + warning);
        credentials = new CredentialsFile(credentialsPath, SystemEpochClock.INSTANCE, warnings);
        tokenFile = TokenFile.open(tokenPath);
        audit = new AuditLog((line) -> log.accept(Instant.ofEpochMilli(System.currentTimeMillis()) + " audit " + line),
            SystemEpochClock.INSTANCE);
        watch = new CredentialsWatch(credentials, log, warnings);
        watch.start(audit::poll);
    }

    HttpsConfigurator https()
    {
        return RotatingTls.configurator(credentials);
    }

    TokenFile tokenFile()
    {
        return tokenFile;
    }

    /** Record a refusal, or with OK a change. The query is left out: a user may have put the token there. */
    void audit(final HttpExchange exchange, final ErrorCode result)
    {
        final InetSocketAddress client = exchange.getRemoteAddress();
        final boolean isChange = ErrorCode.OK == result;
        audit.add(new AuditEvent(System.currentTimeMillis(), isChange ? "operator" : AuditLog.UNKNOWN, "",
            HostPort.text(client.getAddress().getHostAddress(), client.getPort()), "console",
            exchange.getRequestMethod() + " " + exchange.getRequestURI().getRawPath(), result, 1, isChange));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(watch, audit::flush, tokenFile);
    }
}
