package io.perigee.perf.process;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.process.RunException;
import io.perigee.protocol.ClusterName;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.access.Authority;
import io.perigee.server.access.SecretFile;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.ChannelPreference;

import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An authority for a measurement or an experiment, with one principal of each kind.
 */
public final class RigCredentials
{
    private static final String NAME = "rig";
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    /** Never reached, but the broker has to count. */
    private static final Quotas QUOTAS = new Quotas(100_000, 1L << 32, 1L << 30);

    private final Path directory;
    private final String brokerName;
    private final Authority authority;

    public RigCredentials(final Path directory, final String brokerName)
    {
        this.directory = directory;
        this.brokerName = brokerName;
        this.authority = Authority.init(directory, ClusterName.DEFAULT);
    }

    /**
     * Apply the policy from another network namespace.
     *
     * @param args as {@link #policyArguments} returns them.
     */
    public static void main(final String[] args)
    {
        applyPolicy(Path.of(args[0]), args[1], args[2], args[3]);
    }

    /** The first call for a kind issues the file. */
    public Path file(final Kind kind)
    {
        final Path file = directory.resolve(kind + ".pem");
        if (!Files.exists(file))
        {
            SecretFile.write(file, authority.issue(kind, Kind.BROKER == kind ? brokerName : NAME).text());
        }
        return file;
    }

    /** Let the user create, write and read the topics of a pattern, and join such groups. */
    public void applyPolicy(final String nameServers, final String pattern)
    {
        applyPolicy(file(Kind.ADMIN), brokerName, nameServers, pattern);
    }

    /** The arguments with which {@link #main} does the same. */
    public List<String> policyArguments(final String nameServers, final String pattern)
    {
        return List.of(file(Kind.ADMIN).toString(), brokerName, nameServers, pattern);
    }

    private static void applyPolicy(
        final Path adminFile, final String brokerName, final String nameServers, final String pattern)
    {
        final List<String> names = List.of(pattern);
        final UserRules rules = new UserRules(names, names, names, names, false, QUOTAS);
        final ClientContext context = new ClientContext().nameServers(nameServers).credentials(adminFile)
            .aeronContext(new AeronClientContext().set(AeronClientContext.CHANNEL, ChannelPreference.UDP));
        try (PerigeeClient client = PerigeeClient.connect(context); Admin admin = client.admin(brokerName))
        {
            admin.timeout(TIMEOUT).applyPolicy(new Policy(Map.of(NAME, rules), Quotas.NONE, Set.of()));
        }
        catch (final PerigeeException ex)
        {
            throw new RunException("the policy was not applied: " + ex.getMessage(), ex);
        }
    }
}
