package io.perigee.faultlab.version;

import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.producer.DefaultMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.faultlab.FaultlabCommand;
import io.perigee.faultlab.process.BrokerCluster;
import io.perigee.faultlab.process.BrokerSettings;
import io.perigee.perf.load.LoadProcess;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.Workload;
import io.perigee.perf.workload.WorkloadFile;
import io.perigee.server.terminal.ExitCode;
import io.perigee.testkit.process.Deadline;
import io.perigee.testkit.process.JavaCommand;
import io.perigee.testkit.process.Shell;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

import static io.perigee.faultlab.process.BrokerCluster.TOPIC;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

/** Runs the clients and brokers of released versions with those of this build. */
@Tag("system")
@Tag("long")
@Timeout(360)
class OldVersionTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(40);
    private static final String COMMAND = "io.perigee.server.command.PerigeeCommand";

    private static Release second;
    private static Release third;
    private static Release fourth;
    private static Release fifth;

    @TempDir
    Path directory;

    @BeforeAll
    @Timeout(1600)
    static void build() throws IOException
    {
        second = Release.build("0.2", "c258acd7");
        third = Release.build("0.3", "f742ee05");
        fourth = Release.fourth();
        fifth = Release.fifth();
    }

    static List<Release> releases()
    {
        return List.of(second, third, fourth, fifth);
    }

    static List<Release> releasesFromThird()
    {
        return List.of(third, fourth, fifth);
    }

    @ParameterizedTest
    @MethodSource("releasesFromThird")
    void shouldRunTheLoadOfPerfOnOldClients(final Release old) throws IOException
    {
        try (BrokerCluster cluster = new BrokerCluster(directory, 1, 1, (broker) -> broker.option("--idle", "backoff")))
        {
            final Path file = directory.resolve("load.properties");
            WorkloadFile.shipped("compare").get(0).loads("").get(0)
                .with(LoadKey.WORKLOAD, Workload.SOAK).with(LoadKey.MESSAGES, 100L).with(LoadKey.WINDOW, 10)
                .with(LoadKey.NAMESERVER, cluster.nameServers()).with(LoadKey.RESULT_DIRECTORY, directory).write(file);
            Shell.run(JavaCommand.of(old.distribution().resolve("lib/*") + File.pathSeparator +
                System.getProperty("java.class.path"), List.of(), LoadProcess.class.getName(), List.of(file + "")));

            final String result = Files.readString(directory.resolve(LoadProcess.RESULT_FILE));
            assertTrue(result.contains("\"failed\":false"), result);
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldServeOldClientsOverSharedMemoryAndUdp(final Release old)
    {
        for (final String transport : List.of("ipc", "udp"))
        {
            try (BrokerCluster cluster = new BrokerCluster(
                directory.resolve(transport), 1, 1, (settings) -> settings.option("--idle", "backoff")))
            {
                final OldClients clients = new OldClients(old, cluster.nameServers(), transport);
                assertEquals(20, clients.count("SEND_OK", "quickstart.Producer", 20));
                assertEquals(1, clients.count("SEND_OK", "batch.BatchProducer", 20));
                assertEquals(20, clients.count("OK ", "simple.AsyncProducer", 20));
                assertEquals(60, clients.count(": Hello ", "quickstart.Consumer", 60));
                assertEquals(30, clients.count(" -> ", "ordermessage.OrderedProducer", 30));
                assertEquals(30, clients.count(" step ", "ordermessage.OrderedConsumer", 30));
                assertEquals(1, clients.count("stored 5000 of 5000", "lowlatency.LowLatencyPublisher", 5000));
                assertEquals(1, clients.count("the last one is 4999", "lowlatency.LowLatencySubscriber", 5000));
                assertContains("Hello async 7", clients.command("query", "--topic", "TopicTest", "--key", "key-7"));
                assertContains("quickstart-consumer-group", clients.command("groups"));
            }
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldUpgradeAndDowngradeARaftGroupUnderLoad(final Release old)
    {
        final String out = experiment(old, "failover", "--runs", "6", "--rate", "500");

        assertContains("6 passed, 0 failed", out);
        assertContains("members downgraded", out);
    }

    @ParameterizedTest
    @MethodSource("releases")
    void shouldUpgradeAndDowngradeAPairUnderLoad(final Release old)
    {
        final String out = experiment(old, "replication", "--cycles", "10");

        assertContains("1 passed, 0 failed", out);
        assertContains("brokers downgraded", out);
    }

    @ParameterizedTest
    @MethodSource("releasesFromThird")
    void shouldServeLastValuesAndDelaysToOldClients(final Release old)
    {
        try (BrokerCluster cluster = new BrokerCluster(directory, 1, 1, (broker) -> broker.option("--idle", "backoff")))
        {
            // The program creates this topic with its own number of queues.
            new OldClients(old, cluster.nameServers(), "udp").command("topics", "delete", TOPIC);
            final String out = old.run(List.of("-Dperigee.namesrv.addr=" + cluster.nameServers()),
                "io.perigee.example.trading.Market", List.of());

            List.of("snapshot of 4 values", "A is filled at ", "B is cancelled", "has expired")
                .forEach((text) -> assertContains(text, out));
        }
    }

    @Test
    void shouldStoreNoRetryThatEndsAnOldMasterUntilItsSlaveIsUpgraded() throws Exception
    {
        final Consumer<BrokerSettings> settings = (broker) -> broker.option("--idle", "backoff")
            .property("perigee.broker.delay.levels", "2s").property("perigee.broker.slave.timeout", "600ms");
        final BlockingQueue<MessageExt> deliveries = new LinkedBlockingQueue<>();
        final Consumer<BrokerSettings> old = settings.andThen((broker) -> broker.distribution(second.distribution()));
        try (BrokerCluster cluster = new BrokerCluster(directory, 1, 1, old))
        {
            // The first copy of an old slave names no id, and would hold the gate of a new master for an hour.
            cluster.addSlave(0, old);
            awaitPrinted(cluster, 1, "following the master");
            cluster.replaceBroker(0, null);
            cluster.broker(0).awaitReady(TIMEOUT);
            sendLongestMessage(cluster);
            final DefaultMQPushConsumer consumer = startFailingConsumer(cluster, deliveries);
            try
            {
                awaitRetry(deliveries, 1);
                cluster.replaceBroker(0, second.distribution());
                cluster.broker(0).awaitReady(TIMEOUT);
                deliveries.clear();
                awaitRetry(deliveries, awaitRetry(deliveries, 1) + 1);

                cluster.replaceBroker(0, null);
                cluster.replaceBroker(1, null);
                awaitPrinted(cluster, 1, "the log has records of version 4 now");
            }
            finally
            {
                consumer.shutdown();
            }

            cluster.addSlave(0, old);
            awaitPrinted(cluster, 2, "cannot serve this slave");
            awaitPrinted(cluster, 0, "it supports records up to version 1 and the log has version 4");
            cluster.replaceBroker(1, second.distribution());
            awaitPrinted(cluster, 1, "which this version of Perigee does not support");
        }
    }

    private static void sendLongestMessage(final BrokerCluster cluster) throws Exception
    {
        final DefaultMQProducer producer = new DefaultMQProducer("senders");
        producer.setNamesrvAddr(cluster.nameServers());
        producer.setCompressMsgBodyOverHowmuch(Integer.MAX_VALUE);
        producer.start();
        try
        {
            final Message message = new Message(TOPIC, new byte[BrokerSettings.MAX_MESSAGE_LENGTH]);
            message.putUserProperty("filler", "x".repeat(940));
            producer.send(message);
        }
        finally
        {
            producer.shutdown();
        }
    }

    private static DefaultMQPushConsumer startFailingConsumer(
        final BrokerCluster cluster, final BlockingQueue<MessageExt> deliveries) throws Exception
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("failing");
        consumer.setNamesrvAddr(cluster.nameServers());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.setMaxReconsumeTimes(1000);
        consumer.subscribe(TOPIC, "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            deliveries.addAll(messages);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        consumer.start();

        return consumer;
    }

    /** Wait for a delivery with at least this count of retries, and return its count. */
    private static int awaitRetry(final BlockingQueue<MessageExt> deliveries, final int count) throws Exception
    {
        final MessageExt message = deliveries.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        assertNotNull(message, "retry " + count + " is not delivered");

        return message.getReconsumeTimes() >= count ? message.getReconsumeTimes() : awaitRetry(deliveries, count);
    }

    private static void awaitPrinted(final BrokerCluster cluster, final int index, final String text)
    {
        assertTrue(Deadline.after(TIMEOUT).await(() -> cluster.broker(index).hasPrinted(text)),
            () -> "no line has '" + text + "'" + cluster.broker(index).tail());
    }

    private String experiment(final Release old, final String... arguments)
    {
        final StringWriter out = new StringWriter();
        final int exitCode = FaultlabCommand.newCommandLine().setOut(new PrintWriter(out)).setErr(new PrintWriter(out))
            .execute(Stream.concat(Stream.of(arguments),
                Stream.of("--upgrade-from", old.distribution().toString(), "--state", directory.toString()))
                .toArray(String[]::new));
        assertEquals(ExitCode.OK, exitCode, out::toString);

        return out.toString();
    }

    private static void assertContains(final String text, final String output)
    {
        assertTrue(output.contains(text), () -> "'" + text + "' is missing in: " + output);
    }

    private record OldClients(Release old, String nameServers, String transport)
    {
        /** The lines with a text that an example program prints. */
        long count(final String text, final String program, final int messageCount)
        {
            return old.run(List.of(transportFlag(), "-Dperigee.namesrv.addr=" + nameServers),
                "io.perigee.example." + program, List.of(Integer.toString(messageCount)))
                .lines().filter((line) -> line.contains(text)).count();
        }

        String command(final String... arguments)
        {
            return old.run(List.of(transportFlag()), COMMAND,
                Stream.concat(Stream.of(arguments), Stream.of("--nameserver", nameServers)).toList());
        }

        private String transportFlag()
        {
            return "-Dperigee.client.transport=" + transport;
        }
    }
}
