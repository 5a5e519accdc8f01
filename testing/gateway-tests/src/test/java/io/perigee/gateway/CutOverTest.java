package io.perigee.gateway;

import io.perigee.client.Admin;
import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.process.Await;
import io.perigee.process.ChildProcess;
import io.perigee.process.JavaCommand;
import io.perigee.process.RocketMqServers;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.server.FreePorts;
import io.perigee.server.command.CommandResult;
import io.perigee.server.command.PerigeeCommand;
import io.perigee.transport.tls.TestAuthority;
import org.agrona.CloseHelper;
import org.apache.rocketmq.client.exception.MQClientException;
import org.apache.rocketmq.client.producer.DefaultMQProducer;
import org.apache.rocketmq.client.producer.SendStatus;
import org.apache.rocketmq.common.message.Message;
import org.apache.rocketmq.common.message.MessageQueue;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import static io.perigee.gateway.MovedApplication.GROUPS;
import static io.perigee.gateway.MovedApplication.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * Performs docs/migrating.md, from a real RocketMQ broker under load. Only the signs that the page names decide when a
 * step is over, so a message that they hide is lost.
 */
@Tag("system")
@Tag("long")
@Timeout(300)
class CutOverTest
{
    private static final String HOST = "127.0.0.1";
    private static final String CLUSTER = "DefaultCluster";
    private static final int QUEUES = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final MovedApplication application = new MovedApplication();
    private final List<ChildProcess> processes = new ArrayList<>();
    private final int firstPort = FreePorts.find(HOST, 7);
    private final int gatewayPort = firstPort + 3;
    private final String nameServer = HOST + ":" + firstPort;
    /** The values of the words that the page has as examples. */
    private final Map<String, String> words =
        new HashMap<>(Map.of("CLUSTER", CLUSTER, "TOPIC", TOPIC, "10.0.0.5", HOST));
    @TempDir
    private Path directory;
    private String page;
    private RocketMqServers rocketMq;

    @BeforeEach
    void startBothBrokers() throws IOException
    {
        page = Files.readString(Path.of("../../docs/migrating.md")).replaceAll("\\s+", " ");
        Files.writeString(directory.resolve("plain_acl.yml"), MovedApplication.ACL);
        Stream.of("data", "export", "export/metadata.json", "plain_acl.yml", "imported", "imported/policy.conf",
            "imported/gateway.secrets").forEach((file) -> words.put(file, directory.resolve(file).toString()));
        final TestAuthority authority = new TestAuthority(CLUSTER);
        Map.of("b0", Kind.BROKER, "g0", Kind.GATEWAY, "admin", Kind.ADMIN)
            .forEach((name, kind) -> words.put(name + ".pem", authority.issue(directory, kind, name).toString()));

        final ChildProcess broker =
            launch("perigee dev --data data --credentials b0.pem --http off --flush async --port " + firstPort);
        rocketMq = RealRocketMq.start(directory.resolve("rocketmq"), "autoCreateTopicEnable=false");
        words.put("rocketmq:9876", rocketMq.address());
        // Until the broker has registered, the command creates nothing and throws nothing.
        Await.until(() ->
            mqadmin("mqadmin updateTopic -c CLUSTER -t TOPIC -r " + QUEUES + " -w " + QUEUES).contains("success"));
        mqadmin("mqadmin updateTopic -c CLUSTER -t archive -r 2 -w 1 -p 4 -a +message.type=FIFO");
        mqadmin("mqadmin updateSubGroup -c CLUSTER -g risk -r 5 -d true");
        // A consumer would find a new retry topic only after half a minute.
        GROUPS.forEach((group) -> mqadmin("mqadmin updateTopic -c CLUSTER -r 1 -w 1 -t %RETRY%" + group));
        broker.awaitLine("ready ", TIMEOUT);
    }

    @AfterEach
    void stop()
    {
        CloseHelper.closeAll(application, rocketMq, () -> CloseHelper.closeAll(processes));
    }

    @Test
    void shouldMoveToPerigeeAndBackWithEachMessageConsumedOnce() throws Exception
    {
        application.address(rocketMq.address(), false);
        application.startConsumers();
        application.startProducer();

        importMetadata();
        cutOver();
        goBack();

        application.stopProducer();
        Await.until(() -> application.missing().isEmpty());
    }

    private void importMetadata()
    {
        final String plan = "perigee import rocketmq export/metadata.json --acl plain_acl.yml";
        mqadmin(ofPage("mqadmin exportMetadata -n rocketmq:9876 -c DefaultCluster -f export"));
        perigee(ofPage(plan));
        final String changes = perigee(ofPage(plan + " --allow-dead-letters --apply") + " --out imported");
        assertEquals(List.of("topic archive b0 2 read and 1 write queues, r", "topic orders b0 3 queues, rw"),
            find("create (topic .*?, rw?) ", changes), changes);
        assertEquals(List.of("ledger", "risk"), find("create group (\\S+)", changes), changes);
        assertTrue(changes.contains("create type archive b0 FIFO") && !changes.contains("not imported"), changes);

        perigee(ofPage("perigee access apply imported/policy.conf") + " --credentials admin.pem");
        launch(ofPage("perigee gateway --bind 10.0.0.5 --credentials g0.pem --secrets imported/gateway.secrets") +
            " --http off -n " + nameServer + " --port " + gatewayPort + " --broker-port " + (gatewayPort + 3))
            .awaitLine("ready ", TIMEOUT);
    }

    private void cutOver() throws Exception
    {
        application.stopProducer();
        awaitDrained(this::offsetsAtRocketMq, this::isNothingDelayedAtRocketMq);
        mqadmin(ofPage("mqadmin updateTopicPerm -c CLUSTER -t TOPIC -p 4"));
        Await.until(() -> mqadmin("mqadmin topicRoute -t TOPIC").contains("\"perm\":4"));
        assertClosed();
        assertEquals(SendStatus.SEND_OK, application.newProducer()
            .send(new Message("archive", new byte[1]), new MessageQueue("archive", "broker-a", 0)).getSendStatus(),
            ofPage("RocketMQ's broker still accepts sends"));
        Await.until(() -> areEqualPairs(ofAllGroups(this::offsetsAtRocketMq)));
        application.stopConsumers();
        assertEquals(List.of(), application.missing(), "left at RocketMQ");

        application.address(HOST + ":" + gatewayPort, true);
        application.startConsumers();
        GROUPS.forEach((group) -> Await.until(() -> QUEUES == find(TOPIC + " \\d+ (0) 0 ", describe(group)).size()));
        application.startProducer();
    }

    private void goBack() throws Exception
    {
        mqadmin("mqadmin updateTopicPerm -c CLUSTER -t TOPIC " + ofPage("-p 6"));
        application.stopProducer();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServer));
            Admin admin = client.admin().timeout(TIMEOUT))
        {
            awaitDrained(this::offsetsAtPerigee, () -> 0 == admin.describeReplica().storage().delayedMessages());
        }
        perigee(ofPage("perigee topics alter TOPIC --permission r"));
        assertClosed();
        Await.until(() -> areEqualPairs(ofAllGroups(this::offsetsAtPerigee)));
        application.stopConsumers();
        assertEquals(List.of(), application.missing(), "left at Perigee");

        application.address(rocketMq.address(), false);
        application.startConsumers();
        application.startProducer();
    }

    private void assertClosed() throws MQClientException
    {
        final DefaultMQProducer forgotten = application.newProducer();
        assertThrows(MQClientException.class, () -> forgotten.send(new Message(TOPIC, new byte[1])));
    }

    private List<String> offsetsAtRocketMq(final String group)
    {
        return find("broker-a \\d+ (\\d+ \\d+)",
            mqadmin(ofPage("mqadmin consumerProgress -g GROUP").replace("GROUP", group)));
    }

    private boolean isNothingDelayedAtRocketMq()
    {
        final String status = mqadmin(ofPage("mqadmin brokerStatus -c CLUSTER"));
        return areEqualPairs(find(ofPage("scheduleMessageOffset_") + "\\d+ : (\\S+)", status)) &&
            Stream.of("timerCongestNum", "timerOffsetBehind").allMatch((key) -> status.contains(ofPage(key) + " : 0 "));
    }

    private List<String> offsetsAtPerigee(final String group)
    {
        return find("(?:" + TOPIC + "|%RETRY%\\w+) \\d+ (\\S+ \\d+)", describe(group));
    }

    /** The command fails until the group exists. */
    private String describe(final String group)
    {
        return run(ofPage("perigee groups describe GROUP").replace("GROUP", group)).output();
    }

    private String ofPage(final String text)
    {
        assertTrue(page.contains(text), "the page lacks: " + text);
        return text;
    }

    private String mqadmin(final String line)
    {
        return MqAdmin.run(arguments(line.contains(" -n ") ? line : line + " -n rocketmq:9876"));
    }

    private String perigee(final String line)
    {
        final CommandResult result = run(line);
        assertEquals(0, result.exitCode(), line + ": " + result.output());
        return result.output();
    }

    private CommandResult run(final String line)
    {
        return CommandResult.of(arguments(line + " -n " + nameServer));
    }

    private ChildProcess launch(final String line)
    {
        final List<String> flags = List.of("-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dperigee.broker.warm.up=0");
        processes.add(0, new ChildProcess(line, JavaCommand.of(flags, PerigeeCommand.class.getName(), arguments(line)),
            directory.resolve(processes.size() + ".out")));
        return processes.get(0);
    }

    private List<String> arguments(final String line)
    {
        return Stream.of(line.split(" ")).skip(1).map((word) -> words.getOrDefault(word, word)).toList();
    }

    private static void awaitDrained(final Function<String, List<String>> offsets, final BooleanSupplier isNoneDelayed)
    {
        Await.until(isNoneDelayed::getAsBoolean);
        Await.until(() ->
        {
            final List<String> before = ofAllGroups(offsets);
            return areEqualPairs(before) && isNoneDelayed.getAsBoolean() && before.equals(ofAllGroups(offsets));
        });
    }

    private static List<String> ofAllGroups(final Function<String, List<String>> offsets)
    {
        return GROUPS.stream().map(offsets).flatMap(List::stream).toList();
    }

    private static boolean areEqualPairs(final List<String> pairs)
    {
        return !pairs.isEmpty() && pairs.stream().allMatch((pair) -> pair.matches("(\\d+)[ ,]\\1|- 0"));
    }

    private static List<String> find(final String pattern, final String text)
    {
        return Pattern.compile(pattern).matcher(text).results().map((match) -> match.group(1)).toList();
    }
}
