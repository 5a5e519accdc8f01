package io.perigee.server.command.machine;

import io.perigee.client.AccessStatus;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.access.SecretFile;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.TlsLibrary;

import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Checks credentials files, and the access control of a broker.
 */
public final class CredentialsChecks
{
    private static final String CHECK = "credentials";
    private static final int WARNING_DAYS = 30;

    private CredentialsChecks()
    {
    }

    public static Finding file(final Path file)
    {
        try
        {
            final Identity identity = SecretFile.read(file).identity();
            return expiry(file + " (" + identity.principal().uri() + ", serial " + identity.serial() + ")",
                identity.expiryMs());
        }
        catch (final TransportException ex)
        {
            return Finding.failed(CHECK, ex);
        }
    }

    public static Finding library()
    {
        final String obstacle = TlsLibrary.obstacle();
        return null == obstacle ? Finding.ok("tls", "BoringSSL") : Finding.warning("tls",
            "the JDK's engine, which allocates: " + obstacle,
            "on x86-64 or arm64, set java.io.tmpdir to a writable directory that is not mounted with noexec");
    }

    static List<Finding> broker(final String name, final AccessStatus status)
    {
        if (SecurityMode.OFF == status.mode())
        {
            return List.of();
        }
        final List<Finding> findings = new ArrayList<>();
        findings.add(expiry("the certificate of " + name, status.ownExpiryMs()));
        if (0 != status.nextExpiryMs() && daysUntil(status.nextExpiryMs()) < WARNING_DAYS)
        {
            findings.add(expiry("the certificate of " + status.nextExpiryPrincipal() + ", which is connected to " +
                name + ",", status.nextExpiryMs()));
        }
        if (SecurityMode.OPTIONAL == status.mode())
        {
            findings.add(Finding.warning("access", name + " accepts clients without credentials",
                "restart it as required when 'access status' shows no plain session"));
        }
        if (0 == status.policyVersion())
        {
            findings.add(Finding.warning("access", name + " has no policy, and refuses the credentials of users",
                "run 'access apply'"));
        }
        return findings;
    }

    private static Finding expiry(final String subject, final long expiryMs)
    {
        final String fix = "replace the file with 'access issue KIND NAME --out FILE'; that needs no restart";
        if (expiryMs < System.currentTimeMillis())
        {
            return Finding.failed(CHECK, subject + " expired at " + Instant.ofEpochMilli(expiryMs), fix);
        }
        final String text = subject + " expires in " + daysUntil(expiryMs) + " days";
        return daysUntil(expiryMs) < WARNING_DAYS ? Finding.warning(CHECK, text, fix) : Finding.ok(CHECK, text);
    }

    private static long daysUntil(final long epochMs)
    {
        return TimeUnit.MILLISECONDS.toDays(epochMs - System.currentTimeMillis());
    }
}
