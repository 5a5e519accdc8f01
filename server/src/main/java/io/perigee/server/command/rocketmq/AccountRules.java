package io.perigee.server.command.rocketmq;

import io.perigee.journal.Names;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.protocol.access.UserRules;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Translates an account into the rules of a user. Where a policy cannot express the account, the user gets less, and
 * the difference is reported.
 */
final class AccountRules
{
    private static final String RETRY = SystemTopics.RETRY_PREFIX;
    private static final String DEAD = SystemTopics.DEAD_LETTER_PREFIX;
    private static final List<String> ALL = List.of("*");

    private final Account account;
    private final ImportedMetadata metadata;
    private final boolean allowsDeadLetters;
    private final Omissions omissions;

    /** @param allowsDeadLetters whether a group's user may read its dead letters, unless an entry denies them. */
    AccountRules(
        final Account account,
        final ImportedMetadata metadata,
        final boolean allowsDeadLetters,
        final Omissions omissions)
    {
        this.account = account;
        this.metadata = metadata;
        this.allowsDeadLetters = allowsDeadLetters;
        this.omissions = omissions;
    }

    UserRules translate()
    {
        final UserRules rules = new UserRules(topics(Permission.READ, Right.READ),
            topics(Permission.WRITE, Right.WRITE), groups(), account.isAdmin() ? ALL : List.of(), account.isAdmin(),
            Quotas.NONE);
        if (!account.isAdmin() || !account.listed().isEmpty())
        {
            omissions.add(account.toString(), "RocketMQ needs no permission for producer groups of transactions, " +
                "replies, traces and monitoring. Add those in use; see docs/reference/access.md#rights.");
        }
        if (account.isAdmin() && !account.listed().isEmpty())
        {
            omissions.add(account.toString(), "An admin with lists is bound by them, as in RocketMQ 4.9 but not 5.3.");
        }

        return rules;
    }

    private List<String> topics(final int permission, final Right right)
    {
        final Set<String> known = new TreeSet<>(metadata.topics.keySet());
        account.listed().keySet().stream().filter((topic) -> !topic.startsWith(RETRY)).forEach(known::add);
        final List<String> patterns =
            patterns(right, known, (topic) -> account.has(permission, topic), account.hasByDefault(permission, false));

        // RocketMQ's default covers dead letters, which "*" leaves out.
        return ALL.equals(patterns) ? List.of("*", DEAD + "*") : patterns;
    }

    private List<String> groups()
    {
        final Set<String> known = new TreeSet<>(metadata.groups.keySet());
        known.addAll(metadata.disabledGroups);
        account.listed().keySet().stream().filter((topic) -> SystemTopics.groupStart(topic) > 0)
            .forEach((topic) -> known.add(topic.substring(SystemTopics.groupStart(topic))));

        return patterns(Right.GROUPS, known, this::getsGroup,
            account.hasByDefault(Permission.READ, true) && getsUnlistedDeadLetters());
    }

    /** The right to a group includes its dead letters. In RocketMQ a member can only add to them. */
    private boolean getsGroup(final String group)
    {
        if (!account.has(Permission.READ, RETRY + group) || metadata.disabledGroups.contains(group))
        {
            return false;
        }
        if (!account.listed().containsKey(DEAD + group))
        {
            return getsUnlistedDeadLetters();
        }

        final boolean isAllowed = account.has(Permission.READ, DEAD + group);
        if (!isAllowed)
        {
            omissions.add("group " + group + " of " + account,
                "Left out: the right to a group includes its dead letters, which an entry denies.");
        }

        return isAllowed;
    }

    private boolean getsUnlistedDeadLetters()
    {
        final boolean isAllowed = account.hasByDefault(Permission.READ, false);
        if (!isAllowed)
        {
            omissions.add(account.toString(), allowsDeadLetters ?
                "Added by --allow-dead-letters: the user can read the dead letters of its groups." :
                "Consumers will be refused: groups are left out, because they include dead letters that the account " +
                "may not read. Accept that with --allow-dead-letters.");
        }

        return isAllowed || allowsDeadLetters;
    }

    /** @param isDefault whether all names other than the known ones are allowed. */
    private List<String> patterns(
        final Right right, final Set<String> known, final Predicate<String> isAllowed, final boolean isDefault)
    {
        final TreeSet<String> denied = new TreeSet<>(known);
        denied.removeIf(isAllowed);
        if (isDefault && denied.isEmpty())
        {
            return ALL;
        }
        if (isDefault)
        {
            omissions.add(right + " of " + account,
                "A policy cannot deny, so a default with exceptions becomes a list of the imported names.");
        }

        final List<String> names = known.stream().filter((name) -> !denied.contains(name))
            .filter(Right.GROUPS == right ? Names::isGroup : Names::isTopic).toList();

        return isDefault && names.size() > UserRules.MAX_PATTERNS ?
            names.stream().map((name) -> widestPattern(name, denied)).distinct().toList() : names;
    }

    /** The shortest prefix that covers no denied name and no retry topic, or else the name. */
    private static String widestPattern(final String name, final TreeSet<String> denied)
    {
        for (int length = 1; length < name.length(); length++)
        {
            final String prefix = name.substring(0, length);
            if (!RETRY.startsWith(prefix) && !Objects.toString(denied.ceiling(prefix), "").startsWith(prefix))
            {
                return prefix + "*";
            }
        }

        return name;
    }
}
