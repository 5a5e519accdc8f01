package io.perigee.server;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.CredentialsFile;

import java.time.Instant;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A thread that rereads the credentials of a server each second, reports a rotation, and warns before they expire.
 */
public final class CredentialsWatch implements AutoCloseable
{
    private static final long WARNING_TIME_MS = TimeUnit.DAYS.toMillis(30);
    private static final long WARNING_INTERVAL_MS = TimeUnit.DAYS.toMillis(1);

    private final ScheduledExecutorService thread =
        Executors.newSingleThreadScheduledExecutor((task) -> new Thread(task, "perigee-security"));
    private final CredentialsFile file;
    private final Consumer<String> notices;
    private final Consumer<String> warnings;
    private Credentials reported;
    private long nextWarningMs;

    public CredentialsWatch(final CredentialsFile file, final Consumer<String> notices, final Consumer<String> warnings)
    {
        this.file = file;
        this.notices = notices;
        this.warnings = warnings;
        reported = file.current();
    }

    static String describe(final Identity identity)
    {
        return identity.principal().uri() + " serial " + identity.serial() + " until " +
            Instant.ofEpochMilli(identity.expiryMs());
    }

    /** @param duties that the thread also runs each second. */
    public void start(final Runnable... duties)
    {
        check(System.currentTimeMillis());
        thread.scheduleWithFixedDelay(() -> check(System.currentTimeMillis()), 1, 1, TimeUnit.SECONDS);
        for (final Runnable duty : duties)
        {
            thread.scheduleWithFixedDelay(duty, 1, 1, TimeUnit.SECONDS);
        }
    }

    @Override
    public void close()
    {
        thread.shutdown();
    }

    void check(final long nowMs)
    {
        final Credentials current = file.refresh();
        final Identity own = current.identity();
        if (current != reported)
        {
            reported = current;
            nextWarningMs = 0;
            notices.accept(
                "new credentials: " + describe(own) + ", trusted authorities " + current.authorities().size());
        }
        if (own.expiryMs() - nowMs <= WARNING_TIME_MS && nowMs >= nextWarningMs)
        {
            final boolean hasExpired = nowMs > own.expiryMs();
            nextWarningMs = Math.min(nowMs + WARNING_INTERVAL_MS, hasExpired ? Long.MAX_VALUE : own.expiryMs() + 1);
            warnings.accept("the credentials of " + own.principal() + (hasExpired ? " expired at " : " expire at ") +
                Instant.ofEpochMilli(own.expiryMs()) + ". Replace the file with one from 'access issue'; that needs " +
                "no restart.");
        }
    }
}
