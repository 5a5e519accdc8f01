package io.perigee.server.command.rocketmq;

import io.perigee.gateway.admin.ImportedSettings;
import io.perigee.protocol.Permission;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** The sample exports are RocketMQ's own classes of 4.9.8 and 5.3.3, serialized as by {@code exportMetadata}. */
class ImportFilesTest
{
    private static final Path SAMPLES = Path.of("src/test/resources/rocketmq");
    private static final String ACL = TextFile.read(SAMPLES.resolve("plain_acl.yml")).text();
    private static final String EXPORT = TextFile.read(SAMPLES.resolve("metadata-5.3.json")).text();

    private final Omissions omissions = new Omissions();

    @Test
    void shouldReadBothVersionsWithoutOmissions()
    {
        final ImportedMetadata old = ImportedMetadata.read(List.of(SAMPLES.resolve("metadata-4.9.json")), omissions);

        assertEquals(
            new ImportedMetadata.Topic(new ImportedMetadata.Queues(4, 2, 4), true, "MIXED"), old.topics.get("archive"));
        assertEquals(Map.of("risk", new ImportedSettings.Group(3, false)), old.groups);
        assertEquals("FIFO", export(EXPORT).topics.get("orders").messageType());
        assertEquals(Map.of("risk", new ImportedSettings.Group(3, true)), export(EXPORT).groups);
        assertEquals("", omissions.text());
    }

    @Test
    void shouldDivideOnlyTheQueuesOfACluster()
    {
        assertEquals(8, export(EXPORT.replace("exportTime", "dataVersion")).perBroker(3, omissions)
            .topics.get("orders").queues().count());
        assertEquals(3, export(EXPORT).perBroker(3, omissions).topics.get("orders").queues().count());
        assertReported("rounded up");
    }

    @Test
    void shouldNameWhatItCannotTranslate()
    {
        final ImportedMetadata metadata = export("""
            {"topicConfigTable": {"a.b": {}, "%DLQ%g": {}, "t": {"readQueueNums": 2, "writeQueueNums": 0, "perm": 7,
                "order": true, "attributes": {"cleanup.policy": "COMPACTION", "message.type": "LITE"}}},
            "topicQueueMappingDetailMap": {"t": {"hostedQueues": {0: []}}},
            "subscriptionGroupTable": {"off": {"consumeEnable": false, "future": 1}},
            "forbiddenTable": {"barred": {"t": 4}}}""");

        assertEquals(Map.of("t", new ImportedMetadata.Topic(new ImportedMetadata.Queues(2, 1, 4), true, "MIXED")),
            metadata.topics);
        assertEquals(Set.of("off", "barred"), metadata.disabledGroups);
        assertEquals(Map.of(), acl(ACL.replace("operator", "ops").replace("risk-service", "risk@desk")));
        assertReported("a.b", "%DLQ%g", "order=true", "COMPACTION", "LITE", "static", "future=1", "group off",
            "0 queues", "192.0.2.*", "line 4 of", "line 15 of");
    }

    @Test
    void shouldReadFilesAsPeopleSaveThem(@TempDir final Path directory) throws IOException
    {
        final Path file = directory.resolve("saved");
        final List<Function<String, byte[]>> editors = List.of(
            (text) -> ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8),
            (text) -> ("\ufeff" + text).getBytes(StandardCharsets.UTF_16LE),
            (text) -> text.replace("\n", " # gepr\u00fcft\n\n").getBytes(StandardCharsets.UTF_8),
            (text) -> text.replace("=", " = ").strip().getBytes(StandardCharsets.UTF_8));
        for (final Function<String, byte[]> editor : editors)
        {
            assertEquals(acl(ACL), acl(TextFile.read(Files.write(file, editor.apply(ACL))).text()));
            assertEquals(export(EXPORT).topics,
                ImportedMetadata.read(List.of(Files.write(file, editor.apply(EXPORT))), omissions).topics);
        }
    }

    @Test
    void shouldKeepTheSpellingOfNumbersAsSecrets()
    {
        for (final String secret : List.of("20240917", "00123456", "1234e567", "0x123456", "1234.500", "9".repeat(30)))
        {
            assertEquals(secret, acl(ACL.replace("20240917", secret)).get("risk-service").secret());
        }
        assertReported("RocketMQ 4.9 converts");
    }

    @Test
    void shouldFollowMergesAndIgnoreTags()
    {
        assertEquals(new Account("second-one", "only-for-tests", false, 0, 0, Map.of("a", Permission.READ)), acl("""
            !!org.apache.rocketmq.acl.plain.PlainAccessData
            accounts:
            - &first {accessKey: first-one, secretKey: only-for-tests, admin: yes, topicPerms: [a=SUB], <<: *first}
            - {<<: [*first], accessKey: second-one, admin: no}
            dataVersion: [{counter: 1, timestamp: 2}]
            """).get("second-one"));
    }

    @Test
    void shouldNameTheLineAndCauseOfAnError()
    {
        assertRefused("line 10 of acl: an account has only", () -> acl(ACL.replace("topicPerms", "topicPerm")));
        assertRefused("line 13 of acl: an account has only", () -> acl(ACL.replace("groupPerms", "topicPerms")));
        assertRefused("line 15 of acl: an earlier account", () -> acl(ACL.replace("operator", "risk-service")));
        assertRefused("line 12 of acl: an entry must", () -> acl(ACL.replace("archive=", "archive: ")));
        assertRefused("line 11 of acl: the permission is cut", () -> acl(ACL.substring(0, ACL.indexOf("|SUB") + 2)));
        assertRefused("indent with spaces", () -> acl(ACL.replace("    ", "\t")));
        assertRefused("too many levels", () -> acl("[".repeat(2000)));
        assertRefused("nesting depth", () -> export("{a:".repeat(2000)));
        assertRefused("neither a topicConfigTable", () -> export("{\"brokerConfigs\": {}}"));
        assertRefused("after the end", () -> export(EXPORT + EXPORT));
        assertRefused("'orders' is repeated", () -> export(EXPORT.replace("archive", "orders")));
        assertRefused("readQueueNums must be", () -> export(EXPORT.replace(":8", ":-8")));
    }

    @Test
    void shouldRefuseAnExportThatIsCutOffAnywhere()
    {
        IntStream.range(1, EXPORT.strip().length()).forEach(
            (length) -> assertRefused("cut off", () -> export(EXPORT.substring(0, length))));
    }

    @Test
    void shouldReadOrRefuseDamagedFilesWithoutShowingSecrets()
    {
        final Random random = new Random(1);
        for (int i = 0; i < 1000; i++)
        {
            readDamaged(ACL, random, this::acl);
            readDamaged(EXPORT, random, this::export);
        }
        assertFalse(omissions.text().contains("for-tests") || omissions.text().contains("20240917"), omissions::text);
    }

    @Test
    void shouldRefuseFilesThatMultiplyTheWork()
    {
        assertRefused("nested names", () -> export(("{" + "a".repeat(1000) + ":").repeat(100)));
        assertRefused("lines and entries", () -> acl("accounts: [" + "a,\n".repeat(150_000)));
        assertRefused("with its aliases", () -> acl(
            "accounts:\n- &a {accessKey: k, secretKey: " + "s".repeat(10_000) + "}\n" + "- *a\n".repeat(500)));
    }

    private static void readDamaged(final String sample, final Random random, final Consumer<String> reader)
    {
        final String marks = "{}[]:,\"'\\*&!|>-=#%? \t\n0x\u0001\u00a0";
        final StringBuilder text = new StringBuilder(sample);
        for (int i = random.nextInt(3); i >= 0; i--)
        {
            final int start = random.nextInt(text.length());
            text.replace(start, start + random.nextInt(1 << random.nextInt(7)),
                String.valueOf(marks.charAt(random.nextInt(marks.length()))));
        }

        try
        {
            reader.accept(text.toString());
        }
        catch (final CommandException ex)
        {
            assertTrue(ex.getMessage().matches("(line \\d+ of )?(acl|export): (?!.*(for-tests|20240917)).+"),
                ex.getMessage());
        }
    }

    private ImportedMetadata export(final String text)
    {
        final ImportedMetadata metadata = new ImportedMetadata();
        new ExportFile(new TextFile(Path.of("export"), text), omissions).addTo(metadata);

        return metadata;
    }

    private Map<String, Account> acl(final String text)
    {
        final Map<String, Account> accounts = new TreeMap<>();
        new AclFile(new TextFile(Path.of("acl"), text), omissions).addTo(accounts);

        return accounts;
    }

    private void assertReported(final String... parts)
    {
        Stream.of(parts).forEach((part) -> assertTrue(omissions.text().contains(part), part + omissions.text()));
    }

    private static void assertRefused(final String cause, final Runnable reading)
    {
        final String message = assertThrows(CommandException.class, reading::run).getMessage();
        assertTrue(message.contains(cause), message);
    }
}
