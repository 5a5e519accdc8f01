package io.perigee.server.command.rocketmq;

import io.perigee.gateway.admin.ImportedSettings;
import io.perigee.protocol.access.Right;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.input.TextFile;
import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Compares the policy of random ACL files with a model of RocketMQ's PlainPermissionManager. */
class AccountRulesTest
{
    private static final List<String> NAMES = List.of("a", "ab", "b", "ns%a", "a*", "*", "%", "%RETRY%a", "%RETRY%b",
        "%DLQ%a", "%DLQ%ab", "%DLQ%*", "n1", "n10");
    private static final List<String> PROBES = Stream.of("a", "ab", "abc", "b", "ns%a", "%", "new", "n1", "n10", "n100")
        .flatMap((name) -> Stream.of(name, "%RETRY%" + name, "%DLQ%" + name)).toList();
    private static final List<String> WORDS =
        List.of("DENY", "PUB", "SUB", "SUB", "PUB|SUB", "SUB|PUB", "ANY", "sub", "PUB | SUB");

    /** The rule of 4.9.8. That of 5.3.2 differs only in allowing every admin everything. */
    private record Model(
        boolean isAdmin, String topicDefault, String groupDefault, List<String> topics, List<String> groups)
    {
        static Model of(final Random random)
        {
            final Supplier<String> word = () -> WORDS.get(random.nextInt(WORDS.size()));
            final Supplier<List<String>> entries = () -> random.ints(random.nextInt(4), 0, NAMES.size())
                .mapToObj((i) -> NAMES.get(i) + "=" + word.get()).toList();

            return new Model(0 == random.nextInt(3), word.get(), word.get(), entries.get(), entries.get());
        }

        Optional<String> entry(final String resource)
        {
            return Stream.concat(groups.stream().map("%RETRY%"::concat), topics.stream())
                .filter((entry) -> entry.startsWith(resource + "=")).map((entry) -> entry.split("=")[1])
                .reduce((earlier, later) -> later);
        }

        boolean allows(final String needed, final String resource)
        {
            final boolean isGroup = resource.startsWith("%RETRY%");

            return isAdmin && topics.isEmpty() && groups.isEmpty() ||
                List.of(isGroup ? "SUB" : needed, "PUB|SUB", "SUB|PUB")
                    .contains(entry(resource).orElse(isGroup ? groupDefault : topicDefault));
        }

        boolean reads(final String topic, final boolean allowsDeadLetters)
        {
            return allows("SUB", topic) || allowsDeadLetters && hasOwnDeadLetters(topic) && entry(topic).isEmpty();
        }

        /** A member writes a dead letter by a send to its retry topic with a high count. */
        boolean writes(final String topic)
        {
            return allows("PUB", topic) || hasOwnDeadLetters(topic);
        }

        boolean hasOwnDeadLetters(final String topic)
        {
            return topic.startsWith("%DLQ%") && allows("SUB", topic.replace("%DLQ%", "%RETRY%"));
        }

        String yaml()
        {
            return """
                accounts:
                - {accessKey: service, secretKey: only-for-tests, admin: %s, defaultTopicPerm: %s, defaultGroupPerm: %s,
                   topicPerms: %s, groupPerms: %s}
                """.formatted(isAdmin, topicDefault, groupDefault, quoted(topics), quoted(groups));
        }

        private static List<String> quoted(final List<String> entries)
        {
            return entries.stream().map((entry) -> "'" + entry + "'").toList();
        }
    }

    @Test
    void shouldNeverGrantMoreThanRocketMqAndReportWhenItGrantsLess()
    {
        final Random seeds = new Random(1);
        for (int i = 0; i < 1000; i++)
        {
            final long seed = seeds.nextLong();
            final Random random = new Random(seed);
            final Model model = Model.of(random);
            final ImportedMetadata metadata = metadata(0 == random.nextInt(20) ? UserRules.MAX_PATTERNS + 10 : 2);
            metadata.disabledGroups.addAll(0 == random.nextInt(5) ? Set.of("b") : Set.of());
            check(model, metadata, random.nextBoolean(), "seed " + seed + "\n" + model.yaml());
        }
    }

    private static void check(
        final Model model, final ImportedMetadata metadata, final boolean allowsDead, final String input)
    {
        final Omissions omissions = new Omissions();
        final Map<String, Account> accounts = new TreeMap<>();
        new AclFile(new TextFile(Path.of("acl"), model.yaml()), omissions).addTo(accounts);
        final String line = new AccessImport(metadata, allowsDead, omissions).policyLine(accounts.get("service"));
        final UserRules rules = PolicyFile.parse(new TextFile(Path.of("policy"), line + "\nusers.other.monitor = on\n"))
            .users().get("service");
        final String report = omissions.text();

        for (final String name : PROBES)
        {
            final Supplier<String> message = () -> input + line + report + name;
            final boolean isMember = model.allows("SUB", "%RETRY%" + name) && !metadata.disabledGroups.contains(name);

            assertTrue(!rules.allows(Right.READ, name) || model.reads(name, allowsDead), message);
            assertTrue(!rules.allows(Right.WRITE, name) || model.writes(name), message);
            assertTrue(!rules.allows(Right.GROUPS, name) || isMember, message);
            assertEquals(model.isAdmin, rules.allows(Right.MANAGE, name), message);
            assertEquals(model.isAdmin, rules.monitor(), message);

            Map.of(Right.READ, "SUB", Right.WRITE, "PUB").forEach((right, needed) -> assertTrue(
                rules.allows(right, name) || !model.allows(needed, name) ||
                mayLack(model, metadata, name, report.contains(right + " of user")), message));
            assertTrue(rules.allows(Right.GROUPS, name) || !isMember || report.contains("group " + name + " of") ||
                !allowsDead && report.contains("groups are left out") ||
                !metadata.groups.containsKey(name) && report.contains("groups of user"), message);
        }
    }

    /** Retry topics follow their group. Others may be missing only if no file names them, and with a report. */
    private static boolean mayLack(
        final Model model, final ImportedMetadata metadata, final String topic, final boolean isTold)
    {
        return topic.startsWith("%RETRY%") ||
            isTold && !metadata.topics.containsKey(topic) && model.entry(topic).isEmpty();
    }

    private static ImportedMetadata metadata(final int count)
    {
        final ImportedMetadata metadata = new ImportedMetadata();
        Stream.concat(Stream.of("abc", "%R1"), IntStream.range(0, count).mapToObj((i) -> "n" + i)).forEach((name) ->
        {
            metadata.topics.put(name, new ImportedMetadata.Topic(new ImportedMetadata.Queues(1, 1, 6), true, "MIXED"));
            metadata.groups.put(name, ImportedSettings.Group.DEFAULT);
        });

        return metadata;
    }
}
