package io.perigee.server.command.rocketmq;

import io.perigee.gateway.access.SecretsFile;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Policy;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.access.SecretFile;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Plans the files that replace RocketMQ's ACL: a policy for the brokers, and secrets for the gateway. */
public final class AccessImport
{
    public static final String POLICY_FILE = "policy.conf";

    private static final String SECRETS_FILE = "gateway.secrets";
    private static final String SAMPLE_SECRET = "12345678";

    private final ImportedMetadata metadata;
    private final boolean allowsDeadLetters;
    private final Omissions omissions;

    public AccessImport(final ImportedMetadata metadata, final boolean allowsDeadLetters, final Omissions omissions)
    {
        this.metadata = metadata;
        this.allowsDeadLetters = allowsDeadLetters;
        this.omissions = omissions;
    }

    public void addTo(final Plan plan, final List<Path> aclFiles, final Path directory)
    {
        final Map<String, Account> accounts = new TreeMap<>();
        aclFiles.forEach((path) -> new AclFile(TextFile.read(path), omissions).addTo(accounts));
        if (accounts.isEmpty())
        {
            throw new CommandException(ErrorCode.CONFIGURATION_INVALID, "there is no usable account in " +
                aclFiles.stream().map(Path::toString).collect(Collectors.joining(", ")),
                "Name each file of RocketMQ's conf/acl with --acl too." + omissions.text().stripTrailing());
        }

        final List<String> lines = new ArrayList<>();
        long length = 0;
        for (final Account account : accounts.values())
        {
            final String line = policyLine(account);
            length += line.length();
            if (length > TextFile.MAX_LENGTH)
            {
                throw new CommandException(ErrorCode.POLICY_INVALID, "the translated ACL exceeds the " +
                    Policy.MAX_LENGTH_BYTES + " bytes of a policy", "Remove accounts or lists from a copy of the ACL.");
            }
            lines.add(line);
            plan.show("allow", new Plan.Entry("user", account.name(), null, line.substring(line.indexOf('{'))));
        }

        // The checks of 'access apply', before anything is written.
        final String policy = String.join("\n", lines) + "\n";
        PolicyFile.parse(new TextFile(Path.of("the translated ACL"), policy));

        addDirectory(plan, directory.toAbsolutePath());
        addFile(plan, directory.resolve(POLICY_FILE), policy, "for 'access apply'");
        addFile(plan, directory.resolve(SECRETS_FILE), secrets(accounts.values()), "for 'gateway --secrets'");
    }

    String policyLine(final Account account)
    {
        try
        {
            final UserRules rules = new AccountRules(account, metadata, allowsDeadLetters, omissions).translate();

            return PolicyFile.lines(new Policy(Map.of(account.name(), rules), Quotas.NONE, Set.of())).get(0);
        }
        catch (final IllegalArgumentException ex)
        {
            throw new CommandException(ErrorCode.POLICY_INVALID, account + ": " + ex.getMessage(),
                "Remove the account's lists from a copy of the ACL, and add its rules to the policy afterwards.", ex);
        }
    }

    private String secrets(final Collection<Account> accounts)
    {
        final StringBuilder text = new StringBuilder();
        for (final Account account : accounts)
        {
            if (SecretsFile.isSecret(account.secret()))
            {
                text.append(account.name()).append(" = ").append(account.secret()).append('\n');
            }
            else
            {
                omissions.add(account.toString(), "The secret is left out. Add one of 8 to 256 ASCII characters, " +
                    "without blanks or quotes, to " + SECRETS_FILE + " and the clients.");
            }
            if (SAMPLE_SECRET.equals(account.secret()))
            {
                omissions.add(account.toString(), "The secret is that of RocketMQ's public example. Replace it.");
            }
        }

        return text.toString();
    }

    private static void addDirectory(final Plan plan, final Path directory)
    {
        if (!Files.isDirectory(directory))
        {
            addDirectory(plan, directory.getParent());
            plan.addStep(new Plan.Entry("directory", directory.toString(), null, ""),
                () -> createDirectory(directory), () -> delete(directory));
        }
    }

    private static void addFile(final Plan plan, final Path file, final String text, final String purpose)
    {
        final Plan.Entry entry = new Plan.Entry("file", file.toString(), null, purpose);
        if (!Files.exists(file))
        {
            plan.change("create", entry, () -> SecretFile.write(file, text), () -> delete(file));
        }
        else if (Files.isRegularFile(file) && text.equals(TextFile.read(file).text()))
        {
            plan.show("keep", entry);
        }
        else
        {
            plan.conflict(entry, "other contents");
        }
    }

    private static void createDirectory(final Path directory)
    {
        try
        {
            Files.createDirectories(directory);
        }
        catch (final IOException ex)
        {
            throw SecretFile.notWritten(directory, ex);
        }
    }

    private static void delete(final Path path)
    {
        try
        {
            Files.deleteIfExists(path);
        }
        catch (final IOException ex)
        {
            throw SecretFile.notWritten(path, ex);
        }
    }
}
