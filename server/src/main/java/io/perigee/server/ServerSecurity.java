package io.perigee.server;

import io.perigee.protocol.access.SecurityMode;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.concurrent.SystemEpochClock;

import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * The credentials and the security mode of a server's process.
 */
final class ServerSecurity
{
    private final SecurityMode mode;
    private final CredentialsFile credentials;

    ServerSecurity(final PerigeeServerContext context, final Consumer<String> warnings)
    {
        mode = context.securityMode();
        credentials = SecurityMode.OFF == mode ? null : new CredentialsFile(
            Path.of(context.get(PerigeeServerContext.CREDENTIALS)), SystemEpochClock.INSTANCE, warnings);
    }

    /** Null without TLS. */
    LinkSecurity links()
    {
        return null == credentials ? null :
            new LinkSecurity(credentials, SecurityMode.OPTIONAL == mode, (source, code, reason) -> {});
    }
}
