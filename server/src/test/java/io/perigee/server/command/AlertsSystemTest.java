package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.client.ClientContext;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeConcurrentlyStatus;
import io.perigee.client.consumer.listener.MessageListenerConcurrently;
import io.perigee.client.exception.MQClientException;
import io.perigee.client.producer.LocalTransactionState;
import io.perigee.client.producer.TransactionListener;
import io.perigee.client.producer.TransactionMQProducer;
import io.perigee.common.consumer.ConsumeFromWhere;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageConst;
import io.perigee.common.message.MessageExt;
import io.perigee.gateway.GatewayContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordView;
import io.perigee.process.Await;
import io.perigee.process.Deadline;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.access.Principal;
import io.perigee.server.FreePorts;
import io.perigee.server.GatewayProcess;
import io.perigee.server.PerigeeServer;
import io.perigee.server.PerigeeServerContext;
import io.perigee.server.SecuredServers;
import io.perigee.server.Servers;
import io.perigee.server.metrics.AlertCases;
import io.perigee.server.metrics.Scrape;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.ShutdownSignal;
import org.agrona.CloseHelper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

import static io.perigee.server.PerigeeServerContext.BROKER_PORT;
import static io.perigee.server.PerigeeServerContext.HTTP_ADDRESS;
import static io.perigee.server.PerigeeServerContext.NAMESERVERS;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

/**
 * Brings real servers into the state of each shipped alert, and evaluates the rules over their metrics. Some figures
 * are changed after a scrape: those of the host's disk, long times, and gauges that have tests of their own.
 */
@Tag("system")
@Timeout(240)
class AlertsSystemTest
{
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int SEGMENT_LENGTH = 1024 * 1024;
    private static final int FILLER_LENGTH = SEGMENT_LENGTH / 4;
    private static final double GIB = 1 << 30;
    private static final String DISK_FREE = "perigee_disk_free_bytes";
    private static final String ERRORS = "perigee_errors_total";
    private static final String EXPIRY = "perigee_credentials_expiry_time_seconds";
    private static final String GATEWAY_STALE = "perigee_gateway_stale";
    private static final String RELAY_LAG = "perigee_relay_lag_seconds";
    private static final String RETENTION_LEFT = "perigee_relay_retention_left_seconds";

    /** The HTTP addresses that Prometheus scrapes, by their instances. */
    private final Map<String, String> targets = new HashMap<>();
    private final List<ServiceInstance> instances = new ArrayList<>();

    @TempDir
    private Path directory;
    private SecuredServers servers;
    private AlertCases cases;

    @BeforeEach
    void open() throws IOException
    {
        servers = new SecuredServers(directory);
        cases = new AlertCases();
    }

    @AfterEach
    void close()
    {
        CloseHelper.quietCloseAll(instances);
        servers.close();
    }

    @Test
    void shouldFireEachAlertOnlyInItsState() throws Exception
    {
        assumeTrue(AlertCases.canRun(), "promtool is not on the PATH; scripts/test provides it");
        final PerigeeServer broker = launch("broker", shortOfDisk(context("broker")).topic("orders", 1)
            .topic("prices", 1).topic("filler", 1).set(BrokerContext.TRANSACTION_MAX_CHECKS, 1)
            .set(BrokerContext.TRANSACTION_TIMEOUT, TimeUnit.MILLISECONDS.toNanos(10))
            .set(BrokerContext.TRANSACTION_CHECK_INTERVAL, TimeUnit.MILLISECONDS.toNanos(10)));
        final Scrape applications = startApplications(broker);
        final Scrape healthy = applications.and(addReplicasAndRelay()).and(addGateway()).and(addCredentials());
        cases.add("healthy", healthy, healthy);
        cases.add("no targets", Scrape.NO_TARGETS, Scrape.NO_TARGETS, "NoTargets");
        final Scrape fifth = healthy.with(DISK_FREE, (bytes) -> 20 * GIB);
        final Scrape low = healthy.with(DISK_FREE, (bytes) -> 11 * GIB);
        cases.add("a fifth of a large disk stays free", fifth, fifth);
        cases.add("a large disk fills fast", healthy, fifth, "DiskFilling");
        cases.add("the disk is nearly full", low, low, "DiskLow");
        cases.add("the disk is full", healthy, healthy.with("perigee_disk_full", (value) -> 1), "DiskFull");
        cases.add("a short log", healthy, healthy.with("perigee_replica_short_log", (value) -> 1), "ShortLog");
        cases.add("the disk is gone", healthy, healthy.with("perigee_disk_size_bytes", (bytes) -> 0), "FigureMissing");
        cases.add("a broker is away", healthy, healthy.with("perigee_nameserver_away_brokers", (value) -> 1),
            "BrokerAway");
        cases.add("a reader waits", healthy, healthy.with("perigee_reader_waiting", (value) -> 1), "ReaderWaiting");
        cases.add("a record is awaited", healthy, healthy.with("perigee_record_awaited", (value) -> 1),
            "RecordAwaited");
        cases.add("a service holds the log", healthy, healthy.with("perigee_log_held_by_service", (value) -> 1),
            "LogHeldByService");
        cases.add("one-way sends wait", healthy, healthy.with("perigee_gateway_oneway_waiting", (value) -> 1),
            "GatewayOneWayWaiting");
        cases.add("one-way sends are lost", healthy,
            healthy.with("perigee_gateway_oneway_refused_total", (value) -> 1), "GatewayOneWayLost");
        cases.add("a group skips", healthy, healthy.and(new Scrape(Map.of("perigee_reader_skipped_messages_total" +
            "{job=\"perigee\",instance=\"broker\",group=\"risk\"}", 3.0))), "MessagesSkipped");
        cases.add("a feed is lost", healthy, healthy.and(new Scrape(Map.of("perigee_feed_state" +
            "{job=\"perigee\",instance=\"broker\",feed=\"xnas\",state=\"lost\"}", 1.0))), "FeedLost");
        cases.addMissingFigures(healthy);
        cases.addScrapeGaps();
        targets.put("broker", broker.httpAddress());
        addApplications(broker, applications);

        cases.assertAll(directory);
        assertEquals(cases.alerts(), cases.covered(), "Each alert needs a case");
        assertEquals(cases.alerts(), AlertCases.find("(?<=`)Perigee\\w+(?=`)", read("docs/monitoring.md")));
        AlertCases.find("perigee_(relay|service)_\\w+", read("dist/grafana/perigee.json"))
            .forEach((drawn) -> assertTrue(healthy.max(drawn) >= 0, drawn));
    }

    /** A group without lag, and a service with a standby. */
    private Scrape startApplications(final PerigeeServer broker)
    {
        run(broker, "pub orders first");
        run(broker, "sub orders --group risk --count 1");
        for (int i = 0; i < 2; i++)
        {
            instances.add(servers.own(PerigeeClient.connect(new ClientContext().nameServers(broker.nameServer())))
                .addService("volume", new Subscription().topic("prices"), new Stateless()));
        }
        run(broker, "pub prices 1.08 --feed prices");
        final Scrape healthy = await((it) -> 2 == it.max("perigee_service_instances") &&
            it.max("perigee_service_snapshot_age_seconds") >= 0 && 1 == it.max("perigee_group_offset") &&
            1 == it.max("perigee_feed_state") && it.max("perigee_feed_position") > 0);
        targets.clear();
        return healthy;
    }

    /** Each step adds a fault to the earlier ones. */
    private void addApplications(final PerigeeServer broker, final Scrape healthy) throws MQClientException
    {
        await((it) -> 2 == it.max("perigee_service_instances"));
        instances.remove(1).close();
        cases.add("one instance", healthy, await((it) -> 1 == it.max("perigee_service_instances")), "ServiceNoStandby");
        instances.remove(0).close();
        final Scrape noInstance = await((it) -> 0 == it.max("perigee_service_instances"));
        cases.add("no instance", healthy, noInstance, "ServiceDown");
        cases.add("no instance for hours", healthy,
            noInstance.aged("perigee_service_snapshot_age_seconds", Duration.ofHours(2)),
            "ServiceDown", "ServiceStale");

        run(broker, "pub orders second");
        final Scrape unread = await((it) -> it.max("perigee_group_lag_seconds") > 0);
        cases.add("an unread message", healthy, unread.aged("perigee_group_lag_seconds", Duration.ofMinutes(2)),
            "ServiceDown", "GroupLate");

        giveUpOnMessages(broker);
        cases.add("dead letters", healthy, await((it) -> true), "ServiceDown", "DeadLetters");

        leaveTransactions(broker);
        final Scrape open = await((it) -> it.max("perigee_transactions_age_seconds") > 0 && it.max(ERRORS) > 0);
        cases.add("transactions", healthy, open.aged("perigee_transactions_age_seconds", Duration.ofMinutes(11)),
            "ServiceDown", "DeadLetters", "TransactionOpen", "TransactionsGivenUp", "Errors");

        run(broker, "transactions rollback " + run(broker, "transactions").get(1).strip().split(" ")[0]);
        run(broker, "pub prices missed");
        fill(broker);
        final Scrape removed = await((it) ->
        {
            // Retention waits for further checkpoints, which need a log that grows.
            run(broker, "pub filler more");
            return it.max("perigee_service_snapshot_expired") > 0 && it.max("perigee_group_expired_dead_letters") > 0 &&
                it.max("perigee_group_expired_messages") > 0 && it.max("perigee_log_segments_removed_early_total") > 0;
        });
        final String[] alerts = {"ServiceDown", "TransactionsGivenUp", "RemovedEarly", "MessagesExpired",
            "DeadLettersExpired", "ServiceSnapshotExpired", "Errors"};
        cases.add("early removal", healthy, removed, alerts);
        cases.add("early removal before the first scrape", removed, removed, alerts);
    }

    /** A master with a slave, and a relay from it to a further broker. Returns their healthy state. */
    private Scrape addReplicasAndRelay() throws IOException
    {
        final PerigeeServer master = launch("master", context("master").set(BrokerContext.NAME, "pair")
            .topic("orders", 1).topic("fills", 1).topic("filler", 1));
        final PerigeeServer slave = launch("slave", context("slave").set(BrokerContext.NAME, "pair")
            .set(BrokerContext.ROLE, ReplicaRole.SLAVE).set(NAMESERVERS, master.nameServer()).set(BROKER_PORT, 0));
        run(master, "broker require pair --slaves 1");
        final Scrape relay = addRelay(master);
        final Scrape healthy = await((it) -> true);

        run(master, "pub orders on-both-disks");
        fill(master);
        damage(directory.resolve("master/commitlog/00000000000000000000"), "on-both-disks");
        run(master, "sub orders --until end");
        final Scrape repaired = await((it) -> it.max("perigee_repaired_records_total") > 0 && it.max(ERRORS) > 0);
        final String[] alerts = {"CorruptRecords", "RepairedRecords", "Errors"};
        cases.add("a repair", healthy, repaired, alerts);
        cases.add("a repair before the first scrape", repaired, repaired, alerts);

        master.close();
        cases.add("a stale slave", healthy, await((it) -> 0 == it.max("perigee_healthy")),
            "ServerDown", "NoLeader", "ServerUnhealthy");
        slave.close();
        cases.add("no replica", healthy, await((it) -> true), "ServerDown", "BrokerDown");
        targets.clear();
        return healthy.and(relay);
    }

    /** Returns the relay's healthy state. */
    private Scrape addRelay(final PerigeeServer source) throws IOException
    {
        final Map<String, String> replicas = Map.copyOf(targets);
        final PerigeeServer target = launch("target", context("target").set(BrokerContext.NAME, "pair"));
        final Scrape twoMasters = await((it) -> true);
        cases.add("two masters of one name", twoMasters, twoMasters, "TwoLeaders");

        targets.clear();
        targets.put("relay", "127.0.0.1:" + FreePorts.find("127.0.0.1", 1));
        run(source, "pub fills first");
        final Runnable stop = startRelay(source, target);
        final Scrape healthy = await((it) -> 1 == it.max("perigee_healthy") && it.max(RETENTION_LEFT) > 0 &&
            1 == it.max("perigee_relay_copied_total"));

        target.close();
        run(source, "pub fills second");
        final Scrape waiting = await((it) -> 0 == it.max("perigee_healthy") && it.max(RELAY_LAG) > 0);
        cases.add("the target is down", healthy, waiting.aged(RELAY_LAG, Duration.ofMinutes(2)),
            "ServerUnhealthy", "RelayLate");
        final Duration days = Duration.ofHours(71).plusMinutes(30);
        cases.add("the target is down for days", healthy,
            waiting.aged(RELAY_LAG, days).with(RETENTION_LEFT, (left) -> left - days.toSeconds()),
            "ServerUnhealthy", "RelayLate", "RelayRetention");
        stop.run();

        final Runnable stopAgain = startRelay(source, target);
        final Scrape started = await((it) -> it.max(RELAY_LAG) > 0);
        cases.add("a start while the target is down", started, started.aged(RELAY_LAG, Duration.ofMinutes(2)),
            "ServerUnhealthy", "RelayLate", "RelayRetention");
        stopAgain.run();

        targets.clear();
        targets.putAll(replicas);
        return healthy;
    }

    /** The gateway's broker is a slave that loses its master. Returns the gateway's healthy state. */
    private Scrape addGateway()
    {
        final PerigeeServer master = servers.own(Servers.launch(context("served").topic("orders", 1)));
        servers.own(Servers.launch(context("served-slave").set(BrokerContext.ROLE, ReplicaRole.SLAVE)
            .set(NAMESERVERS, master.nameServer()).set(BROKER_PORT, 0)));
        final GatewayContext context = new GatewayContext().set(GatewayContext.PORT, 0)
            .client(new ClientContext().nameServers(master.nameServer()));
        try (GatewayProcess gateway = GatewayProcess.launch(context, new PerigeeServerContext(), System.err))
        {
            targets.put("gateway", gateway.httpAddress());
            final Scrape healthy = await((it) -> 1 == it.max("perigee_healthy") && 0 == it.max(GATEWAY_STALE));

            master.close();
            cases.add("a gateway at a stale slave", healthy,
                await((it) -> 1 == it.max("perigee_healthy") && 1 == it.max(GATEWAY_STALE)), "GatewayStale");
            targets.clear();
            return healthy;
        }
    }

    /** The credentials last for a year. Returns the healthy state. */
    private Scrape addCredentials() throws IOException
    {
        final Scrape scrape = Scrape.of("nameserver", servers.nameServer(0, "").httpAddress(),
            servers.credentials(Principal.Kind.ADMIN, "admin").sslContext());
        final Scrape healthy = scrape.with(EXPIRY, (time) -> time - System.currentTimeMillis() / 1000.0);
        cases.add("eleven months later", healthy,
            healthy.with(EXPIRY, (time) -> time - Duration.ofDays(340).toSeconds()), "CredentialsExpire");
        return healthy;
    }

    private void giveUpOnMessages(final PerigeeServer broker) throws MQClientException
    {
        final DefaultMQPushConsumer consumer = new DefaultMQPushConsumer("billing");
        consumer.setNamesrvAddr(broker.nameServer());
        consumer.setConsumeFromWhere(ConsumeFromWhere.CONSUME_FROM_FIRST_OFFSET);
        consumer.subscribe("orders", "*");
        consumer.registerMessageListener((MessageListenerConcurrently)(messages, context) ->
        {
            context.setDelayLevelWhenNextConsume(-1);
            return ConsumeConcurrentlyStatus.RECONSUME_LATER;
        });
        servers.own(consumer::shutdown);
        consumer.start();
        await((it) -> 2 == it.max("perigee_group_dead_letters"));
        consumer.shutdown();
    }

    /** The broker gives up on one transaction, and another one stays open. */
    private void leaveTransactions(final PerigeeServer broker) throws MQClientException
    {
        final TransactionMQProducer producer = new TransactionMQProducer("shop");
        producer.setNamesrvAddr(broker.nameServer());
        producer.setSendMsgTimeout(20_000);
        producer.setTransactionListener(new Undecided());
        servers.own(producer::shutdown);
        producer.start();
        producer.sendMessageInTransaction(new Message("orders", new byte[1]), null);
        await((it) -> 1 == it.max("perigee_transactions_given_up_total"));
        final Message open = new Message("orders", new byte[1]);
        open.putUserProperty(MessageConst.PROPERTY_CHECK_IMMUNITY_TIME_IN_SECONDS, "3600");
        producer.sendMessageInTransaction(open, null);
    }

    /** Returns what stops it. */
    private Runnable startRelay(final PerigeeServer source, final PerigeeServer target)
    {
        final ShutdownSignal signal = new ShutdownSignal();
        final String command = "relay fills --broker pair --to-broker pair -n " + source.nameServer() +
            " --to-nameserver " + target.nameServer() + " --http " + targets.get("relay");
        final Thread relay =
            new Thread(() -> Commands.run(new ByteArrayInputStream(new byte[0]), signal, command.split(" ")));
        final Runnable stop = () ->
        {
            signal.request();
            Await.until(() -> !relay.isAlive());
        };
        servers.own(stop::run);
        relay.start();
        return stop;
    }

    private PerigeeServerContext context(final String name)
    {
        return Servers.context(directory.resolve(name)).set(JournalContext.SEGMENT_LENGTH, SEGMENT_LENGTH)
            .set(BrokerContext.MAX_MESSAGE_LENGTH, FILLER_LENGTH).set(HTTP_ADDRESS, ":0");
    }

    /** A disk of which 1 % is used counts as nearly full, so each full segment is removed. */
    private static PerigeeServerContext shortOfDisk(final PerigeeServerContext context)
    {
        return context.set(JournalContext.DISK_HURRY_PERCENT, 1).set(JournalContext.DISK_DELETE_PERCENT, 1)
            .set(JournalContext.DISK_REFUSE_PERCENT, 100).set(JournalContext.DISK_RESERVE, 1L << 50)
            .set(BrokerContext.CHECKPOINT_INTERVAL, TimeUnit.MILLISECONDS.toNanos(100));
    }

    private PerigeeServer launch(final String instance, final PerigeeServerContext context)
    {
        final PerigeeServer server = servers.own(Servers.launch(context));
        targets.put(instance, server.httpAddress());
        return server;
    }

    /** Scrape all targets until a condition holds. Each disk then has 100 GiB, of which half is free. */
    private Scrape await(final Predicate<Scrape> condition)
    {
        final Scrape[] last = new Scrape[1];
        final Deadline deadline = Deadline.after(TIMEOUT);
        Await.until(() ->
        {
            assertFalse(deadline.isOver(), () -> "the state was not reached: " + last[0]);
            instances.forEach(ServiceInstance::poll);
            last[0] = Scrape.NO_TARGETS;
            for (final Map.Entry<String, String> target : targets.entrySet())
            {
                last[0] = last[0].and(Scrape.of(target.getKey(), target.getValue(), null));
            }
            return condition.test(last[0]);
        });
        return Double.isNaN(last[0].max(DISK_FREE)) ? last[0] :
            last[0].with("perigee_disk_size_bytes", (bytes) -> 100 * GIB).with(DISK_FREE, (bytes) -> 50 * GIB);
    }

    private static void fill(final PerigeeServer server)
    {
        final String lines = ("x".repeat(FILLER_LENGTH) + "\n").repeat(3 * SEGMENT_LENGTH / FILLER_LENGTH);
        Commands.runWithInput(lines, "pub", "filler", "-n", server.nameServer()).expect(ExitCode.OK);
    }

    private static void damage(final Path segment, final String body) throws IOException
    {
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw"))
        {
            file.seek(Files.readString(segment, StandardCharsets.ISO_8859_1).indexOf(body));
            file.write('X');
        }
    }

    private static List<String> run(final PerigeeServer server, final String command)
    {
        return Commands.runAt(server.nameServer(), command.split(" ")).expect(ExitCode.OK).lines();
    }

    private static String read(final String file) throws IOException
    {
        return Files.readString(Path.of("..", file));
    }

    private static final class Stateless implements Service
    {
        @Override
        public void onMessage(final RecordView message, final Outputs out)
        {
        }

        @Override
        public void save(final OutputStream state)
        {
        }

        @Override
        public void load(final InputStream state)
        {
        }
    }

    private static final class Undecided implements TransactionListener
    {
        @Override
        public LocalTransactionState executeLocalTransaction(final Message message, final Object argument)
        {
            return LocalTransactionState.UNKNOW;
        }

        @Override
        public LocalTransactionState checkLocalTransaction(final MessageExt message)
        {
            return LocalTransactionState.UNKNOW;
        }
    }
}
