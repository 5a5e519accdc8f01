package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeClient;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.journal.JournalContext;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal;
import io.perigee.server.FreePorts;
import io.perigee.server.NameServerProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.Servers;
import io.perigee.server.access.SecretFile;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import io.perigee.server.terminal.Terminal;
import io.perigee.server.terminal.UserErrors;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;

import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Runs every verb that opens a session against the master b0 and the Raft group r0, as identities that must be refused,
 * and with the least rights that it needs.
 */
@Tag("system")
@Timeout(240)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class VerbAccessSystemTest implements TransactionListener
{
    private static final String POLICY = """
        users.reader    { read = [orders] }
        users.writer    { write = [orders] }
        users.member    { read = [orders], groups = [risk] }
        users.copier    { read = [orders], write = [copy] }
        users.requester { read = ["%REPLY%"], write = [prices] }
        users.responder { read = [prices], write = ["%REPLY%"] }
        users.manager   { manage = [orders, copy, fresh, moved, risk, shop] }
        users.monitor   { monitor = true }
        users.blind     { write = [*], groups = [*], manage = [*], monitor = true }
        users.mute      { read = [*], groups = [*], manage = [*], monitor = true }
        users.worker    { read = [*], write = [*], groups = [risk], monitor = true }
        users.mighty    { read = [*], write = [*], groups = [*], manage = [*], monitor = true }
        """;

    /** Verb, arguments, a user who is refused, and one who is not, with the error that another cause then gives. */
    private static final List<Row> ROWS = """
        pub                     | orders x                              | mute      | writer
        pub                     | orders x --key k --delay 1h           | responder | writer
        recall                  | HANDLE                                | mute      | writer
        sub                     | orders --until end                    | blind     | reader
        sub                     | orders --group risk --until end       | reader    | member
        replay                  | orders --to copy --speed max          | mute      | copier
        request                 | prices x --timeout 100ms              | mute      | requester | NO_REPLY
        reply                   | prices --count 1                      | blind     | responder
        query                   | --topic orders --key k                | blind     | reader
        topics                  |                                       | stranger  | monitor
        topics list             |                                       | stranger  | reader
        topics describe         | orders                                | responder | reader
        topics create           | fresh                                 | worker    | manager
        import rocketmq         | EXPORT --apply                        | worker    | manager
        topics alter            | copy --queues 2                       | worker    | manager
        topics last-values      | copy --max-keys 10                    | worker    | manager
        topics delete           | copy                                  | worker    | manager
        groups                  |                                       | stranger  | monitor
        groups list             |                                       | stranger  | member
        groups describe         | risk                                  | reader    | member
        groups reset-offset     | risk --topic orders --to earliest     | worker    | manager
        groups skip             | risk --topic orders                   | reader    | mighty
        groups delete           | risk                                  | worker    | manager
        clients                 |                                       | reader    | monitor
        clients list            | --topic orders                        | reader    | monitor
        clients disconnect      | nobody                                | reader    | admin | CLIENT_NOT_FOUND
        feeds                   |                                       | reader    | monitor
        feeds list              |                                       | reader    | monitor
        feeds delete            | nothing                               | reader    | admin | FEED_NOT_FOUND
        transactions            |                                       | stranger  | monitor
        transactions list       | --group shop                          | reader    | manager
        transactions show       | TRANSACTION                           | monitor   | mute
        transactions commit     | TRANSACTION                           | worker    | manager
        transactions rollback   | OTHER_TRANSACTION                     | worker    | manager
        stat latency            |                                       | reader    | monitor
        doctor                  | --data SCRATCH                        | stranger  | reader
        cluster                 | --interval 1ms                        | reader    | monitor
        cluster health          | --wait 1m                             | reader    | monitor
        cluster drain           | b0                                    | mighty    | admin
        cluster resume          | b0                                    | mighty    | admin
        cluster remove          | b0                                    | reader    | admin | COMMAND_INVALID
        cluster add-member      | r0 MEMBER                             | mighty    | admin
        cluster promote-member  | r0 2                                  | mighty    | admin | MEMBER_BEHIND
        cluster remove-member   | r0 2                                  | mighty    | admin
        cluster transfer-leader | r0 --to 1                             | mighty    | admin
        access status           |                                       | reader    | monitor
        access check            | reader read orders                    | mighty    | admin
        access apply            | POLICY                                | mighty    | admin
        broker promote          | b0                                    | reader    | admin | MASTER_ALIVE
        broker give-up          | b0                                    | mighty    | admin
        broker trim             | b0 --keep 1g                          | mighty    | admin
        broker require          | b0 --slaves 1                         | mighty    | admin
        """.lines().map(Row::parse).toList();

    /** They use files or processes of this host, or are servers. */
    private static final Set<String> WITHOUT_SESSION = Set.of("access", "access init", "access issue", "broker",
        "cluster kill", "cluster start", "cluster status", "cluster stop", "completion", "demo", "dev", "help",
        "import", "journal", "journal backup", "journal dump", "journal index", "journal index rebuild", "journal ls",
        "journal upgrade", "journal verify", "nameserver", "perf", "stat");
    /** They continue after a refusal, and have tests of their own. */
    private static final Set<String> CONTINUING = Set.of("console", "gateway", "relay", "support-bundle");

    private final TestAuthority authority = new TestAuthority("prod");
    private final Map<String, String> values = new HashMap<>();
    /** The options of identities that no verb admits. */
    private final Map<ErrorCode, String> outsiders = new EnumMap<>(ErrorCode.class);
    private final List<PerigeeServer> brokers = new ArrayList<>();
    private NameServerProcess nameServer;
    private PerigeeClient client;
    private Admin master;
    private Path directory;

    private record Row(String verb, String arguments, String refused, String admitted, ErrorCode result)
    {
        static Row parse(final String line)
        {
            final String[] cells = (line + "|OK").split(" *\\| *");
            return new Row(cells[0], cells[1], cells[2], cells[3], ErrorCode.valueOf(cells[4]));
        }

        @Override
        public String toString()
        {
            return verb + " " + arguments;
        }
    }

    @BeforeAll
    void start(@TempDir final Path temporary) throws Exception
    {
        directory = temporary;
        nameServer = NameServerProcess.launch(context(Principal.Kind.NAMESERVER, "n0"), Writer.nullWriter());
        brokers.add(Servers.launch(broker("b0").set(PerigeeServerContext.BROKER_PORT, 0)));
        brokers.add(Servers.launch(broker("r0").set(BrokerContext.MEMBER_ID, 1).set(BrokerContext.MEMBERS, member(1))));
        awaitBrokers();

        final Path revoked = authority.issue(directory, Principal.Kind.ADMIN, "revoked");
        outsiders.put(ErrorCode.CREDENTIALS_REQUIRED, "");
        outsiders.put(ErrorCode.CREDENTIALS_REVOKED, " --credentials " + revoked);
        outsiders.put(ErrorCode.CREDENTIALS_EXPIRED,
            option("expired", authority.issue(Principal.Kind.ADMIN, "admin", Instant.now().minusSeconds(60))));
        // It trusts the brokers, so that they are the ones to refuse.
        outsiders.put(ErrorCode.CREDENTIALS_FOREIGN, option(
            "foreign", new TestAuthority("prod").issue(Principal.Kind.ADMIN, "admin") + authority.certificate()));

        final Path policy = Files.writeString(
            directory.resolve("policy"), POLICY + "revoked = " + SecretFile.read(revoked).identity().serial());
        run("access apply " + policy).expect(ExitCode.OK);
        Files.writeString(policy, POLICY);
        values.putAll(Map.of("POLICY", policy.toString(), "MEMBER", member(2), "SCRATCH", directory + "/scratch"));
        values.put("EXPORT", Files.writeString(directory.resolve("export"),
            "{topicConfigTable: {moved: {readQueueNums: 2, writeQueueNums: 2, perm: 6}}}").toString());
        fill();
        client = PerigeeClient.connect(ClientOptions.context(nameServer.address()));
        master = client.admin("b0");
    }

    @AfterAll
    void stop()
    {
        CloseHelper.closeAll(master, client);
        CloseHelper.closeAll(brokers);
        CloseHelper.close(nameServer);
    }

    @Test
    void shouldClassifyEveryVerb()
    {
        final Terminal terminal = new Terminal(System.in, System.out, System.err, new ShutdownSignal());
        final Set<String> classified = new TreeSet<>(WITHOUT_SESSION);
        classified.addAll(CONTINUING);
        ROWS.forEach((row) -> classified.add(row.verb()));

        assertEquals(
            new TreeSet<>(verbs(PerigeeCommand.commandLine(terminal, new UserErrors(terminal))).toList()), classified);
    }

    @Test
    @Order(1)
    void shouldRefuseToSendReadAndDeleteWithoutTheRight()
    {
        ROWS.stream().filter((row) -> Set.of("pub", "sub", "topics delete", "access apply").contains(row.verb()))
            .forEach((row) -> assertRefused(row + as(row.refused()), ErrorCode.ACCESS_DENIED));
    }

    @Test
    @Order(1)
    void shouldNameTheRightOfAChangeAndNotThatOfItsLookups()
    {
        assertAll(ROWS.stream().filter((row) -> "worker".equals(row.refused())).map((row) -> () ->
        {
            final String error = run(row + as("reader")).err();
            assertTrue(error.contains("the right 'manage'"), row + ": " + error);
        }));
    }

    @Test
    @Order(1)
    @Tag("long")
    void shouldRefuseInsufficientRights()
    {
        assertAll(ROWS.stream().map((row) -> () -> assertRefused(row + as(row.refused()), ErrorCode.ACCESS_DENIED)));
    }

    @Test
    @Order(1)
    @Tag("long")
    void shouldRefuseMissingForeignExpiredAndRevokedCredentials()
    {
        assertAll(ROWS.stream().map((row) -> () ->
            outsiders.forEach((code, option) -> overUdp(() -> assertRefused(row + option, code)))));
    }

    @Test
    @Order(1)
    @Tag("long")
    void shouldBundleOnlyWhatTheCredentialsMaySee()
    {
        final String before = state();
        Stream.concat(outsiders.values().stream(), Stream.of(as("stranger"))).forEach((option) -> overUdp(() ->
        {
            final String bundle = bundle("SCRATCH" + option);
            assertFalse(bundle.contains("orders") || bundle.contains("# TYPE"), option);
        }));
        assertEquals(before, state());
    }

    @Test
    @Order(1)
    @Tag("long")
    void shouldBundleSecuredServersWithoutKeys() throws IOException
    {
        final Path own = Path.of(brokers.get(0).context().get(PerigeeServerContext.CREDENTIALS));
        Files.copy(own, directory.resolve("b0/logs/server.log.1"));

        final String bundle = bundle(directory.resolve("b0") + as("monitor"));

        for (final String text : List.of("/metrics 200", "logs/audit.log", "NEXT EXPIRY", "orders", "expires in"))
        {
            assertTrue(bundle.contains(text), text);
        }
        assertFalse(bundle.contains("BEGIN PRIVATE KEY") || bundle.contains(Files.readAllLines(own).get(2)));
    }

    /** The last, because it changes the brokers. */
    @Test
    @Order(2)
    @Tag("long")
    void shouldWorkWithTheLeastRights()
    {
        assertAll(ROWS.stream().map((row) -> () ->
        {
            final CompletableFuture<Commands.Result> running =
                CompletableFuture.supplyAsync(() -> run(row + as(row.admitted())));
            while ("reply".equals(row.verb()) && !running.isDone())
            {
                run("request prices x --timeout 300ms");
            }
            final Commands.Result result = running.get();
            assertTrue(ErrorCode.OK == row.result() ? ExitCode.OK == result.exitCode() :
                result.err().startsWith("error " + row.result().label()), row + ": " + result);
        }));
    }

    @Override
    public LocalTransactionState executeLocalTransaction(final Message msg, final Object arg)
    {
        return LocalTransactionState.UNKNOW;
    }

    @Override
    public LocalTransactionState checkLocalTransaction(final MessageExt msg)
    {
        return LocalTransactionState.UNKNOW;
    }

    private void assertRefused(final String command, final ErrorCode code)
    {
        final String before = state();
        final long startNs = System.nanoTime();
        final Commands.Result result = run(command);
        final String context = command + ": " + result;

        if (command.startsWith("doctor"))
        {
            assertTrue(ExitCode.UNFIT == result.exitCode() && result.out().contains(code.hint()), context);
        }
        else
        {
            assertTrue(System.nanoTime() - startNs < Admin.TIMEOUT_DEFAULT.toNanos(), "slow: " + context);
            assertEquals(ExitCode.FAILED, result.exitCode(), context);
            assertEquals(List.of("error " + code.label()), result.err().lines()
                .filter((line) -> line.startsWith("error ")).map((line) -> line.split(":")[0]).toList(), context);
            assertTrue(result.out().isEmpty() || result.out().startsWith("published 0 "), context);
        }
        assertEquals(before, state(), context);
    }

    /** Every change is a record of the log, except the number of required slaves. */
    private String state()
    {
        return master.describeReplica().requiredSlaves() + " " +
            brokers.stream().map((broker) -> Servers.counter(broker, BrokerCounters.TYPE_APPEND)).toList();
    }

    /** Give each verb something to read or change. */
    private void fill() throws MQClientException
    {
        Stream.of("topics create orders --queues 1", "topics create copy --queues 1", "topics create prices",
            "topics create %REPLY% --queues 1", "pub orders x --key k", "sub orders --group risk --until end")
            .forEach((command) -> run(command).expect(ExitCode.OK));
        values.put("HANDLE", run("pub orders x --delay 1h").lines().get(0).replaceFirst(".* ", ""));
        final TransactionMQProducer producer = new TransactionMQProducer("shop");
        producer.setNamesrvAddr(nameServer.address());
        producer.setTransactionListener(this);
        producer.start();
        try
        {
            producer.sendMessageInTransaction(new Message("orders", new byte[1]), null);
            producer.sendMessageInTransaction(new Message("orders", new byte[2]), null);
        }
        finally
        {
            producer.shutdown();
        }
        values.put("TRANSACTION", run("transactions").lines().get(1).split(" +")[1]);
        values.put("OTHER_TRANSACTION", run("transactions").lines().get(2).split(" +")[1]);
    }

    private void awaitBrokers()
    {
        while (run("access status").lines().size() <= brokers.size())
        {
            Thread.onSpinWait();
        }
    }

    /** The texts of all parts. */
    private String bundle(final String dataAndOptions)
    {
        final Path file = directory.resolve(System.nanoTime() + ".zip");
        run("support-bundle --out " + file + " --data " + dataAndOptions).expect(ExitCode.OK);
        final StringBuilder text = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file)))
        {
            while (null != zip.getNextEntry())
            {
                text.append(new String(zip.readAllBytes(), StandardCharsets.UTF_8));
            }
            return text.toString();
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }
    }

    private PerigeeServerContext context(final Principal.Kind kind, final String name)
    {
        return Servers.context(directory.resolve(name)).set(JournalContext.SEGMENT_LENGTH, 16 * 1024 * 1024)
            .set(PerigeeServerContext.CREDENTIALS, authority.issue(directory, kind, name).toString());
    }

    private PerigeeServerContext broker(final String name)
    {
        return context(Principal.Kind.BROKER, name).set(PerigeeServerContext.NAMESERVERS, nameServer.address());
    }

    private String as(final String name)
    {
        return option(name, authority.issue("admin".equals(name) ? Principal.Kind.ADMIN : Principal.Kind.USER, name));
    }

    private String option(final String name, final String credentials)
    {
        return " --credentials " + TestAuthority.write(directory.resolve(name + ".credentials"), credentials);
    }

    private Commands.Result run(final String command)
    {
        return Commands.runAt(nameServer.address(),
            Stream.of(command.split(" +")).map((word) -> values.getOrDefault(word, word)).toArray(String[]::new));
    }

    private static void overUdp(final Runnable commands)
    {
        System.setProperty(AeronClientContext.CHANNEL.name(), "udp");
        try
        {
            commands.run();
        }
        finally
        {
            System.clearProperty(AeronClientContext.CHANNEL.name());
        }
    }

    private static String member(final int id)
    {
        return id + "=127.0.0.1:" + FreePorts.find("127.0.0.1", 2);
    }

    private static Stream<String> verbs(final CommandLine parent)
    {
        return parent.getSubcommands().values().stream().flatMap((verb) -> Stream.concat(
            Stream.of(verb.getCommandName()), verbs(verb).map((nested) -> verb.getCommandName() + " " + nested)));
    }
}
