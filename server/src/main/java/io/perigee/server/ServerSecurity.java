package io.perigee.server;

import io.perigee.broker.config.AuditEvent;
import io.perigee.broker.config.BrokerContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.platform.address.HostNames;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.EncodedPolicy;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.metrics.MetricsAccess;
import io.perigee.server.metrics.MetricsWriter;
import io.perigee.server.metrics.ProcessMetrics;
import io.perigee.server.terminal.CommandException;
import io.perigee.settings.Setting;
import io.perigee.transport.tls.CredentialsFile;
import io.perigee.transport.tls.LinkSecurity;
import org.agrona.CloseHelper;
import org.agrona.concurrent.SystemEpochClock;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

import static io.perigee.server.PerigeeServerContext.CREDENTIALS;
import static io.perigee.transport.aeron.AeronServerContext.ADVERTISED_HOST;
import static io.perigee.transport.aeron.AeronServerContext.BIND_HOST;

/**
 * The security mode, credentials, revocations and audit log that all parts of a server's process share. Thread-safe.
 */
final class ServerSecurity implements MetricsAccess, AutoCloseable
{
    private final AtomicLong refusals = new AtomicLong();
    private final SecurityMode mode;
    private final RevokedSerials revoked;
    private final AuditLog audit;
    /** Both null without TLS. */
    private final CredentialsFile credentials;
    private final CredentialsWatch watch;
    private volatile Supplier<EncodedPolicy> policy = () -> EncodedPolicy.EMPTY;

    /** @throws RuntimeException if the credentials are missing, cannot be used, or are those of another server. */
    ServerSecurity(
        final PerigeeServerContext context,
        final Principal.Kind kind,
        final Consumer<String> notices,
        final Consumer<String> warnings,
        final Consumer<String> auditLines)
    {
        mode = context.securityMode();
        if (context.isOpenByDefault())
        {
            requireLoopback(context, kind);
        }
        revoked = new RevokedSerials(context, notices, warnings);
        audit = new AuditLog(auditLines, SystemEpochClock.INSTANCE);
        credentials = isOff() ? null : context.readCredentials(kind, warnings);
        watch = isOff() ? null : new CredentialsWatch(credentials, notices, warnings);
        if (isOff())
        {
            warnIfExposed(context, warnings);
            return;
        }

        if (Principal.Kind.BROKER == kind)
        {
            checkName(context, BrokerContext.NAME, "broker", identity().principal().name());
            checkName(context, RegistrationContext.CLUSTER, "cluster", identity().principal().cluster());
        }
        notices.accept(toString());
        watch.start(revoked::refresh, audit::poll);
    }

    boolean isOff()
    {
        return SecurityMode.OFF == mode;
    }

    SecurityMode mode()
    {
        return mode;
    }

    /** Null without TLS. */
    LinkSecurity links()
    {
        return isOff() ? null : new LinkSecurity(credentials, SecurityMode.OPTIONAL == mode, refusalsOf("connect"));
    }

    /** Null without TLS. Does not wait. */
    Identity identity()
    {
        return isOff() ? null : credentials.current().identity();
    }

    /** Apply the policy of the process's broker from now on. */
    void follow(final Supplier<EncodedPolicy> brokerPolicy)
    {
        policy = brokerPolicy;
    }

    boolean isRevoked(final String serial)
    {
        return revoked.contains(serial) || policy.get().isRevoked(serial);
    }

    void audit(final AuditEvent event)
    {
        if (!isOff())
        {
            audit.add(event);
        }
    }

    LinkSecurity.RefusalHandler refusalsOf(final String action)
    {
        return (source, code, reason) -> onRefusal(null, source, action, code, reason);
    }

    void writeMetrics(final MetricsWriter out)
    {
        ProcessMetrics.writeSecurity(out, mode, identity(), refusals.get());
    }

    @Override
    public ErrorCode check(final Identity client, final String source)
    {
        final ErrorCode code = decideScrape(client);
        if (ErrorCode.OK != code)
        {
            onRefusal(client, source, "metrics", code, "");
        }
        return code;
    }

    @Override
    public void close()
    {
        CloseHelper.close(watch);
        audit.flush();
    }

    @Override
    public String toString()
    {
        return "security " + mode.name().toLowerCase(Locale.ROOT) +
            (isOff() ? "" : " as " + CredentialsWatch.describe(identity()));
    }

    private ErrorCode decideScrape(final Identity client)
    {
        if (null == client)
        {
            return SecurityMode.REQUIRED == mode ? ErrorCode.CREDENTIALS_REQUIRED : ErrorCode.OK;
        }
        if (isRevoked(client.serial()))
        {
            return ErrorCode.CREDENTIALS_REVOKED;
        }
        // A NameServer has no policy, and its metrics name no topic or group.
        final Principal own = identity().principal();
        return Principal.Kind.NAMESERVER == own.kind() || own.equals(client.principal()) ||
            policy.get().allows(client.principal(), Right.MONITOR, "") ? ErrorCode.OK : ErrorCode.ACCESS_DENIED;
    }

    private void onRefusal(
        final Identity client, final String source, final String action, final ErrorCode code, final String reason)
    {
        refusals.incrementAndGet();
        audit.add(new AuditEvent(System.currentTimeMillis(),
            null == client ? AuditLog.UNKNOWN : client.principal().toString(), null == client ? "" : client.serial(),
            source, action, reason, code, 1, false));
    }

    private static void requireLoopback(final PerigeeServerContext context, final Principal.Kind kind)
    {
        final String name = switch (kind)
        {
            case NAMESERVER -> "n0";
            case GATEWAY -> "g0";
            default -> context.get(BrokerContext.NAME);
        };
        final InetAddress bound = context.bindAddress();
        final boolean lacksAddress = Principal.Kind.BROKER == kind && null != bound && bound.isAnyLocalAddress() &&
            context.get(ADVERTISED_HOST).isEmpty();
        Exposure.requireLoopback(bound, "the " + kind, kind, name, lacksAddress ? Exposure.advertiseOption() : "");
        final InetSocketAddress http = context.httpAddress(0);
        if (null != http)
        {
            Exposure.requireLoopback(http.getAddress(), "the metrics", kind, name);
        }
    }

    private static void warnIfExposed(final PerigeeServerContext context, final Consumer<String> warnings)
    {
        final InetAddress bound = HostNames.SYSTEM.await(context.get(BIND_HOST));
        if (null != bound && !bound.isLoopbackAddress())
        {
            warnings.accept("the server listens on " + context.get(BIND_HOST) + " without access control or " +
                "encryption, so every host that reaches it can use it. See docs/access.md.");
        }
        if (!context.get(CREDENTIALS).isEmpty())
        {
            warnings.accept("the credentials are not used, because " + PerigeeServerContext.SECURITY_MODE + " is off");
        }
    }

    private static void checkName(
        final PerigeeServerContext context, final Setting<String> setting, final String noun, final String certified)
    {
        if (!certified.equals(context.get(setting)))
        {
            throw new CommandException(ErrorCode.CREDENTIALS_FOREIGN,
                "the credentials file " + context.get(CREDENTIALS) + " belongs to " + noun + " " + certified +
                ", not to " + context.get(setting),
                "Use another file, or leave out " + setting + " and its option.");
        }
    }
}
