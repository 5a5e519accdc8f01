package io.perigee.server.command.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.Table;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The state of access control at some replicas, as they answer now.
 */
public final class AccessReport
{
    private final Table table = new Table("BROKER", "ROLE", "ADDRESS", "MODE", "POLICY=policyVersion",
        "DIGEST=policyDigest", "=appliedMs", "PLAIN=plainSessions", "TLS=secureSessions", "=ownExpiryMs",
        "NEXT EXPIRY=nextExpiryMs", "OF=nextExpiryPrincipal");
    private final Set<Long> digests = new HashSet<>();
    private final List<String> faults = new ArrayList<>();

    /** @throws PerigeeException if no replica answers. */
    AccessReport(final PerigeeClient perigee, final List<BrokerInfo> replicas)
    {
        PerigeeException failure = null;
        replicas.stream().filter(BrokerInfo::isAway).forEach((away) -> faults.add(BrokerAdmins.awayText(away.name())));
        for (final BrokerInfo replica : replicas.stream().filter((other) -> !other.isAway())
            .sorted(Comparator.comparing(BrokerInfo::name).thenComparing(BrokerInfo::replicaId)).toList())
        {
            try (Admin admin = perigee.admin(replica))
            {
                add(replica, admin.accessStatus());
            }
            catch (final PerigeeException ex)
            {
                failure = null == failure || PerigeeException.isFinal(ex.code()) ? ex : failure;
                add(replica, ex);
            }
        }
        if (digests.isEmpty() && null != failure)
        {
            throw failure;
        }
        if (digests.size() > 1)
        {
            faults.add("the replicas have different policies; run 'access apply' again");
        }
    }

    /** Null without a policy. */
    public static String digest(final AccessStatus status)
    {
        return 0 == status.policyVersion() ? null : HexFormat.of().toHexDigits(status.policyDigest());
    }

    public String text(final boolean isJson)
    {
        return table.text(isJson);
    }

    public List<String> faults()
    {
        return faults;
    }

    /** Warn if a policy file exists that no replica has, as after the restore of the only broker. */
    public void compare(final Path file, final Consumer<String> warnings)
    {
        try
        {
            if (Files.exists(file) && !digests.contains(PolicyFile.read(file).digest()))
            {
                warnings.accept("no broker has the policy of " + file + "; 'access apply' stores it");
            }
        }
        catch (final CommandException ex)
        {
            warnings.accept(ex.getMessage());
        }
    }

    private void add(final BrokerInfo replica, final AccessStatus status)
    {
        final boolean isOwnNext = 0 == status.nextExpiryMs() || status.ownExpiryMs() <= status.nextExpiryMs();
        final Instant expiry = time(isOwnNext ? status.ownExpiryMs() : status.nextExpiryMs());
        digests.add(status.policyDigest());
        table.row(replica.name(), role(replica), address(replica), status.mode().name().toLowerCase(Locale.ROOT),
            status.policyVersion(), digest(status), time(status.appliedMs()), status.plainSessions(),
            status.secureSessions(), time(status.ownExpiryMs()), expiry,
            null == expiry ? null : isOwnNext ? "broker " + replica.name() : status.nextExpiryPrincipal());
    }

    private void add(final BrokerInfo replica, final PerigeeException failure)
    {
        faults.add(replica.name() + " at " + address(replica) + ": " + failure.code().label() + " " +
            failure.getMessage());
        table.row(replica.name(), role(replica), address(replica),
            ErrorCode.SERVER_NOT_SECURED == failure.code() ? "off" : null,
            null, null, null, null, null, null, null, null);
    }

    private static String role(final BrokerInfo replica)
    {
        return 0 != replica.memberId() ? "member " + replica.memberId() :
            replica.isMaster() ? "master" : "slave " + replica.brokerId();
    }

    private static String address(final BrokerInfo replica)
    {
        return HostPort.text(replica.address().host(), replica.address().requestPort());
    }

    private static Instant time(final long epochMs)
    {
        return 0 == epochMs ? null : Instant.ofEpochMilli(epochMs);
    }
}
