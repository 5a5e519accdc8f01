package io.perigee.server.command.admin;

import io.perigee.client.AccessStatus;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.access.Authority;
import io.perigee.server.access.IssuedList;
import io.perigee.server.access.SecretFile;
import io.perigee.server.terminal.CommandException;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Changes and queries access control at the brokers of one cluster, which the client's credentials name.
 */
public final class ClusterAccess implements AutoCloseable
{
    /** A broker that has just started or been elected waits 6 s before it stores its first policy. */
    private static final Duration APPLY_TIMEOUT = Duration.ofSeconds(15);

    /** Null without credentials. */
    private final Identity own;
    private final IssuedList issuedList;
    private final PerigeeClient perigee;

    public ClusterAccess(final ClientContext context, final IssuedList issuedList)
    {
        this.issuedList = issuedList;
        own = null == context.credentials() ? null : SecretFile.read(context.credentials()).identity();
        perigee = PerigeeClient.connect(context);
    }

    public BrokerAdmins brokers()
    {
        return BrokerAdmins.findCluster(perigee, cluster());
    }

    /**
     * Store a policy at every broker that answers.
     *
     * @throws CommandException with the names of the other brokers.
     */
    public Map<String, AccessStatus> apply(final Policy policy, final Consumer<String> warnings)
    {
        if (null != own && policy.isRevoked(own))
        {
            throw new CommandException(ErrorCode.POLICY_INVALID, "the policy revokes " + own.serial() +
                ", which would lock out " + own.principal() + ", whose credentials apply it",
                "Create others with 'access issue admin NAME', and name them with --credentials.");
        }
        final String cluster = cluster();
        final List<Identity> issued = issuedList.read(cluster);
        try (BrokerAdmins brokers = BrokerAdmins.findCluster(perigee, cluster))
        {
            // The query also finds silent brokers within the usual timeout.
            final Collection<Policy> former = brokers.request(Admin::policy).values();
            final Map<String, AccessStatus> results =
                brokers.request((admin) -> admin.timeout(APPLY_TIMEOUT).applyPolicy(policy));
            reviewRevocations(policy, former, issued, warnings);
            results.entrySet().stream().filter((result) -> SecurityMode.OFF == result.getValue().mode()).forEach(
                (result) -> warnings.accept("broker " + result.getKey() + " runs without TLS, and enforces no policy"));

            // A broker that is not in the routes would come back with its former policy.
            final List<String> absent = issued.stream()
                .filter((identity) -> !policy.isRevoked(identity) && identity.expiryMs() > System.currentTimeMillis())
                .map(Identity::principal).filter((principal) -> Principal.Kind.BROKER == principal.kind())
                .map(Principal::name).filter((name) -> !brokers.names().contains(name)).distinct().toList();
            brokers.silent().addAll(absent);
            absent.forEach((name) -> warnings.accept("broker " + name + " is in " + Authority.ISSUED_FILE +
                ", but not registered; if it is gone for good, revoke its serial numbers"));
            brokers.checkAllAnswered("the policy was applied at " + String.join(", ", results.keySet()));
            return results;
        }
    }

    public AccessReport report()
    {
        final String cluster = cluster();
        try (Admin admin = perigee.admin())
        {
            return new AccessReport(perigee, BrokerAdmins.replicasAndAway(admin).stream()
                .filter((replica) -> cluster.equals(replica.cluster())).toList());
        }
    }

    @Override
    public void close()
    {
        perigee.close();
    }

    private String cluster()
    {
        final List<String> clusters =
            BrokerAdmins.registered(perigee, null).stream().map(BrokerInfo::cluster).distinct().sorted().toList();
        if (null == own && clusters.size() > 1)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "there are the clusters " +
                String.join(", ", clusters), "Select one by its admin's credentials, with --dir or --credentials.");
        }
        final String cluster = null == own ? clusters.get(0) : own.principal().cluster();
        if (!clusters.contains(cluster))
        {
            throw new CommandException(ErrorCode.CREDENTIALS_FOREIGN,
                "the credentials belong to cluster " + cluster + ", and the brokers to " + String.join(", ", clusters));
        }
        return cluster;
    }

    /** A mistyped serial number revokes nothing, and an outdated file admits revoked credentials again. */
    private static void reviewRevocations(
        final Policy policy,
        final Collection<Policy> former,
        final List<Identity> issued,
        final Consumer<String> warnings)
    {
        final Map<String, Principal> owners = new HashMap<>();
        issued.forEach((identity) -> owners.put(identity.serial(), identity.principal()));
        final Set<String> before = new TreeSet<>();
        former.forEach((other) -> before.addAll(other.revoked()));
        before.stream().filter((serial) -> !policy.revoked().contains(serial))
            .forEach((serial) -> warnings.accept("serial " + serial + " is no longer revoked"));
        policy.revoked().stream().filter((serial) -> !before.contains(serial) && !owners.isEmpty()).forEach((serial) ->
        {
            final Principal owner = owners.get(serial);
            if (null == owner)
            {
                warnings.accept("the revoked serial " + serial + " is not in " + Authority.ISSUED_FILE);
            }
            else if (Principal.Kind.BROKER == owner.kind())
            {
                warnings.accept("add serial " + serial + " of " + owner + " to " + PerigeeServerContext.REVOKED +
                    " at each NameServer, too");
            }
        });
    }
}
