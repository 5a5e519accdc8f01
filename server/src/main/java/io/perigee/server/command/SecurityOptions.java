package io.perigee.server.command;

import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.PerigeeServerContext;
import picocli.CommandLine.Option;

import java.nio.file.Path;
import java.util.Locale;

/**
 * Options that secure a server.
 */
final class SecurityOptions
{
    @Option(
        names = "--credentials", paramLabel = "FILE",
        description = "The server's file from 'access issue'. See docs/access.md.")
    private Path credentials;

    @Option(
        names = "--security", paramLabel = "MODE",
        description = "off; optional, during a migration; or required, the default with credentials. Without them, " +
            "an address beyond loopback and a secured data directory need off.")
    private SecurityMode mode;

    PerigeeServerContext applyTo(final PerigeeServerContext context)
    {
        if (null != credentials)
        {
            // An empty name, as from an unset variable, must not mean "no credentials".
            context.set(PerigeeServerContext.CREDENTIALS, credentials.toAbsolutePath().toString());
        }
        return null == mode ? context :
            context.set(PerigeeServerContext.SECURITY_MODE, mode.name().toLowerCase(Locale.ROOT));
    }
}
