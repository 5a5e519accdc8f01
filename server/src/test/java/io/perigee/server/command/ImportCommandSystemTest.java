package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.PerigeeClient;
import io.perigee.protocol.access.Quotas;
import io.perigee.protocol.access.UserRules;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.access.PolicyFile;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.rocketmq.AccessImport;
import io.perigee.server.command.rocketmq.BrokerImport;
import io.perigee.server.command.rocketmq.ImportedMetadata;
import io.perigee.server.command.rocketmq.Omissions;
import io.perigee.server.command.rocketmq.Plan;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Imports into two brokers. The second allows only 4 queues for a topic. */
@Tag("system")
@Timeout(120)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImportCommandSystemTest
{
    private static final Path SAMPLES = Path.of("src/test/resources/rocketmq");

    private PerigeeServer first;
    private PerigeeServer second;
    private Path directory;

    @BeforeAll
    void launch(@TempDir final Path temporary)
    {
        directory = temporary;
        first = Servers.launch(Servers.context(directory.resolve("b1")).set(BrokerContext.NAME, "b1"));
        second = Servers.launch(Servers.context(directory.resolve("b2")).set(BrokerContext.NAME, "b2")
            .set(PerigeeServerContext.NAMESERVERS, first.nameServer()).set(PerigeeServerContext.BROKER_PORT, 0)
            .set(BrokerContext.MAX_QUEUES_PER_TOPIC, 4).set(BrokerContext.MAX_TOPICS, 100));
    }

    @AfterAll
    void close()
    {
        CloseHelper.closeAll(second, first);
    }

    @Test
    void shouldPlanApplyAndRepeat() throws IOException
    {
        final Path secrets = directory.resolve("all/gateway.secrets");
        assertHas("Add --apply to make 10 changes", importAs("all", 8).expect(ExitCode.OK).out());
        assertFalse(Files.exists(secrets.getParent()));

        final String out = importAs("all", 8, "--apply").expect(ExitCode.OK).out();

        assertHas("Made 10 changes", out);
        assertFalse(out.contains("only-for-tests"));
        assertHas("all-archive 4 r 0 all-orders 8 rw 0", run("topics").out());
        assertEquals("operator = only-for-tests\nrisk-service = 20240917\n", Files.readString(secrets));
        assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(secrets)));
        assertEquals(
            new UserRules(List.of("archive", "orders"), List.of("orders"), List.of("risk"), List.of(), false,
                Quotas.NONE),
            PolicyFile.read(secrets.resolveSibling("policy.conf")).users().get("risk-service"));
        assertHas("{\"applied\":true,\"changes\":0,", importAs("all", 8, "--apply", "-o", "json").out());

        Files.writeString(secrets, "operator = rotated-secret\n");
        assertHas("exists with other contents", importAs("all", 8, "--apply").expect(ExitCode.USAGE).err());
        assertEquals("operator = rotated-secret\n", Files.readString(secrets));
    }

    @Test
    void shouldKeepTheTotalOrderOfATopicWithOneQueue() throws IOException
    {
        importAs("one", 1, "--apply").expect(ExitCode.OK);

        assertHas("one-orders 1 rw 0", run("topics").out());
        assertHas("nothing to change", importAs("one", 1).out());
    }

    @Test
    void shouldShowTheLimitsOfEachBrokerInThePlan() throws IOException
    {
        assertHas("per.topic at broker b2 is 4, but topic wide-orders needs 5; nothing was changed",
            importAs("wide", 10, "--apply").expect(ExitCode.FAILED).err());

        final Path export = Files.writeString(directory.resolve("many.json"), IntStream.range(0, 101)
            .mapToObj((i) -> "t" + i + ": {readQueueNums: 800, writeQueueNums: 800, perm: 6}")
            .collect(Collectors.joining(",", "{topicConfigTable: {", "}}")));
        final String plan = run("import", "rocketmq", export.toString()).expect(ExitCode.FAILED).out();
        assertHas("conflict limit perigee.broker.max.topics b2 is 100, but the import needs", plan);
        assertHas("conflict limit perigee.broker.max.queues b1 is 32768, but the import needs", plan);
    }

    @Test
    void shouldUndoAllChangesWhenTheSecondBrokerRefusesOne() throws IOException
    {
        importAs("undo", 10).expect(ExitCode.FAILED);
        final Omissions omissions = new Omissions();
        final Plan plan = new Plan(omissions);
        final ImportedMetadata metadata = ImportedMetadata.read(List.of(directory.resolve("undo.json")), omissions);
        final Path acl = Files.writeString(
            directory.resolve("undo.yml"), "accounts: [{accessKey: operator, secretKey: only-for-tests, admin: true}]");
        new AccessImport(metadata, false, omissions).addTo(plan, List.of(acl), directory.resolve("undo"));
        try (PerigeeClient client = PerigeeClient.connect(ClientOptions.context(first.nameServer()));
            BrokerAdmins brokers = new BrokerAdmins(List.of("b1", "b2"), client::admin))
        {
            BrokerImport.addTo(plan, client, brokers, metadata.perBroker(2, omissions));
            final String error = assertThrows(CommandException.class, () -> plan.apply((percent) -> true)).getMessage();

            assertHas("topic undo-orders at broker b2 failed", error);
            assertFalse(error.contains("remain"), error);
        }
        assertFalse(Files.exists(directory.resolve("undo")));
        assertHas("make 10 changes", importAs("undo", 8).out());
    }

    @Test
    @Tag("long")
    void shouldCompleteAnUnusedTopicButNotChangeOneWithMessages() throws IOException
    {
        run("topics", "create", "half-archive", "--queues", "2").expect(ExitCode.OK);
        assertHas("alter topic half-archive b1 2 read and 1 write queues, r", importAs("half", 8).out());

        run("pub", "half-archive", "x").expect(ExitCode.OK);

        assertHas("exists with 2 queues, rw", importAs("half", 8, "--apply").expect(ExitCode.USAGE).err());
        assertFalse(run("topics").out().contains("half-orders"));
        assertFalse(Files.exists(directory.resolve("half")));
    }

    @Test
    void shouldKeepATopicThatGotAMessageBeforeTheUndo() throws IOException
    {
        final Omissions omissions = new Omissions();
        final Plan plan = new Plan(omissions);
        try (PerigeeClient client = PerigeeClient.connect(ClientOptions.context(first.nameServer()));
            BrokerAdmins brokers = new BrokerAdmins(List.of("b2"), client::admin))
        {
            final Path export = Files.writeString(directory.resolve("used.json"), """
                {topicConfigTable: {used: {readQueueNums: 1, writeQueueNums: 1, perm: 6},
                    wide: {readQueueNums: 5, writeQueueNums: 5, perm: 6}}}""");
            BrokerImport.addTo(plan, client, brokers, ImportedMetadata.read(List.of(export), omissions));
            brokers.request((admin) -> admin.createTopic("used", 1));
            run("pub", "used", "x", "--broker", "b2").expect(ExitCode.OK);

            assertHas("remain: topic used at",
                assertThrows(CommandException.class, () -> plan.apply((percent) -> true)).getMessage());
            assertHas("offset 1", run("pub", "used", "y", "--broker", "b2").expect(ExitCode.OK).out());
        }
    }

    /** Imports the samples, with a prefix before the names of the export. */
    private Commands.Result importAs(final String prefix, final int queues, final String... options) throws IOException
    {
        final Path export = Files.writeString(directory.resolve(prefix + ".json"),
            Files.readString(SAMPLES.resolve("metadata-5.3.json")).replaceAll("orders|archive|risk", prefix + "-$0")
                .replace(":8", ":" + queues));

        return run(Stream.concat(
            Stream.of("import", "rocketmq", export, "--acl", SAMPLES.resolve("plain_acl.yml"), "--allow-dead-letters",
                "--out", directory.resolve(prefix)), Stream.of(options)).map(Object::toString).toArray(String[]::new));
    }

    private Commands.Result run(final String... args)
    {
        return Commands.runAt(first.nameServer(), args);
    }

    private static void assertHas(final String part, final String text)
    {
        assertTrue(text.replaceAll("\\s+", " ").contains(part), text);
    }
}
