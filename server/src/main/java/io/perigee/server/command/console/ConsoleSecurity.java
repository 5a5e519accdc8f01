package io.perigee.server.command.console;

import io.perigee.broker.config.AuditEvent;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.AuditLog;
import io.perigee.server.CredentialsWatch;
import io.perigee.server.metrics.HttpRequest;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.nio.file.Path;
import java.time.Instant;
import java.util.function.Consumer;

/**
 * What a console with credentials has in addition: a certificate for HTTPS, and an audit log.
 */
final class ConsoleSecurity implements AutoCloseable
{
    private final CredentialsFile credentials;
    private final CredentialsWatch watch;
    private final AuditLog audit;

    ConsoleSecurity(final Path credentialsPath, final Consumer<String> log)
    {
        final Consumer<String> warnings = (warning) -> log.accept("warning " + warning);
        credentials = new CredentialsFile(credentialsPath, SystemEpochClock.INSTANCE, warnings);
        audit = new AuditLog((line) -> log.accept(Instant.ofEpochMilli(System.currentTimeMillis()) + " audit " + line),
            SystemEpochClock.INSTANCE);
        watch = new CredentialsWatch(credentials, log, warnings);
        watch.start(audit::poll);
    }

    LinkSecurity https()
    {
        return new LinkSecurity(credentials);
    }

    /** Record a refusal, or with OK a change. The query is left out: a user may have put the token there. */
    void audit(final HttpRequest request, final String source, final ErrorCode result)
    {
        final boolean isChange = ErrorCode.OK == result;
        audit.add(new AuditEvent(System.currentTimeMillis(), isChange ? "operator" : AuditLog.UNKNOWN, "",
            source, "console", request.method() + " " + request.path(), result, 1, isChange));
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(watch, audit::flush);
    }
}
