package io.perigee;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

import java.util.Set;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;

/**
 * All production classes, and the groups of classes that rules refer to.
 */
final class ProductionCode
{
    /** Read once and shared by all rules. */
    static final JavaClasses ALL = new ClassFileImporter()
        .withImportOption(ImportOption.Predefined.DO_NOT_INCLUDE_TESTS)
        .withImportOption((location) -> !location.contains("-tests.jar"))
        .importPackages("io.perigee");

    /** Shaped like RocketMQ's client: names, signatures and threads are those of RocketMQ. */
    static final DescribedPredicate<JavaClass> ROCKETMQ_SHAPED = resideInAnyPackage(
        "io.perigee.client.common..", "io.perigee.client.consumer..", "io.perigee.client.exception..",
        "io.perigee.client.producer..", "io.perigee.common..", "io.perigee.remoting..")
        .or(topLevelNames("io.perigee.client.", Set.of("ClientConfig", "MQAdmin", "QueryResult", "Validators")))
        .as("RocketMQ-shaped classes");

    /** The implementation of the client; applications use the package above. */
    static final DescribedPredicate<JavaClass> CLIENT_LAYERS = resideInAnyPackage(
        "io.perigee.client.session..", "io.perigee.client.publish..", "io.perigee.client.subscribe..",
        "io.perigee.client.admin..")
        .as("layers of the client");

    /** The layer between the journal and real files; a client's stored offsets, mapped window and host's devices. */
    static final DescribedPredicate<JavaClass> FILE_ACCESS = topLevelNames("io.perigee.journal.storage.",
        Set.of("FileStorageIo", "MappedStorageFile", "StorageErrors"))
        .or(topLevelNames("io.perigee.client.consumer.", Set.of("LocalOffsets")))
        .or(topLevelNames("io.perigee.common.message.", Set.of("HostAddress")))
        .or(topLevelNames("io.perigee.client.subscribe.", Set.of("FileWindowMapper")))
        .as("file access");

    /**
     * Where threads, locks and clocks of RocketMQ's shape are; whatever else has that shape is stepped from outside.
     * <ul>
     * <li>they start and end threads for the user: ClientInstance, ConsumeThreads, DefaultLitePullConsumer,
     * DefaultMQProducer, DefaultMQPullConsumer, DefaultMQPushConsumer, MessageSender, QueueChangeMonitor,
     * RunningConsumer, TaskThreads;</li>
     * <li>the user's threads meet ours there: InFlightLimit, OrderlyDispatcher, PollDispatcher, QueueWindow,
     * SendOperation, TopicRoute;</li>
     * <li>the clients of a process share them: ClientThreads, IoThreads, SharedAdmins, SharedAgent,
     * SharedTransport;</li>
     * <li>it lets a thread rest: PacedIdleStrategy;</li>
     * <li>static methods and settings without a Context, which look as RocketMQ's do: ClientConfig, ConsumerSettings,
     * MessageClientIDSetter, SelectMessageQueueByRandom.</li>
     * </ul>
     */
    static final Set<String> THREADED_CLIENT = Set.of(
        "io.perigee.client.ClientConfig",
        "io.perigee.client.common.ClientThreads",
        "io.perigee.client.common.IoThreads",
        "io.perigee.client.common.PacedIdleStrategy",
        "io.perigee.client.common.SharedAdmins",
        "io.perigee.client.common.SharedAgent",
        "io.perigee.client.common.SharedTransport",
        "io.perigee.client.common.TaskThreads",
        "io.perigee.client.consumer.ConsumeThreads",
        "io.perigee.client.consumer.ConsumerSettings",
        "io.perigee.client.consumer.DefaultLitePullConsumer",
        "io.perigee.client.consumer.DefaultMQPullConsumer",
        "io.perigee.client.consumer.DefaultMQPushConsumer",
        "io.perigee.client.consumer.OrderlyDispatcher",
        "io.perigee.client.consumer.PollDispatcher",
        "io.perigee.client.consumer.QueueChangeMonitor",
        "io.perigee.client.consumer.QueueWindow",
        "io.perigee.client.consumer.RunningConsumer",
        "io.perigee.client.producer.ClientInstance",
        "io.perigee.client.producer.DefaultMQProducer",
        "io.perigee.client.producer.InFlightLimit",
        "io.perigee.client.producer.MessageSender",
        "io.perigee.client.producer.SendOperation",
        "io.perigee.client.producer.TopicRoute",
        "io.perigee.client.producer.selector.SelectMessageQueueByRandom",
        "io.perigee.common.message.MessageClientIDSetter");

    /**
     * Classes that a simulation repeats from a seed. They have no clock, randomness, threads, files or sockets of their
     * own.
     */
    static final DescribedPredicate<JavaClass> DETERMINISTIC = resideInAnyPackage(
        "io.perigee.pipeline..",
        "io.perigee.raft..",
        "io.perigee.replication..",
        "io.perigee.broker..",
        "io.perigee.nameserver..",
        "io.perigee.journal..",
        "io.perigee.client..",
        "io.perigee.common..",
        "io.perigee.remoting..")
        .and(DescribedPredicate.not(topLevelNames("", THREADED_CLIENT)))
        .and(DescribedPredicate.not(FILE_ACCESS))
        .as("deterministic classes");

    /** Classes that run in processes of users. */
    static final DescribedPredicate<JavaClass> LIBRARY = DescribedPredicate.not(
        resideInAnyPackage("io.perigee.server..", "io.perigee.perf..", "io.perigee.faultlab.."))
        .as("library classes");

    /** Types of the broker that other modules may use. */
    static final DescribedPredicate<JavaClass> BROKER_API = topLevelNames("io.perigee.broker.", Set.of(
        "Broker", "BrokerTopics", "config.BrokerContext", "config.BrokerCounters", "config.FailureCode",
        "config.FlushMode", "config.MasterAccess", "BrokerLauncher", "BrokerMonitor", "latency.Stage",
        "latency.StageHistogram", "FlushMode"))
        .as("the API of the broker");

    /** Types of the journal that other modules may use, besides its settings and the records. */
    static final DescribedPredicate<JavaClass> JOURNAL_API = resideInAnyPackage(
        "io.perigee.journal", "io.perigee.journal.record", "io.perigee.journal.inspect", "io.perigee.journal.replica")
        .or(topLevelNames("io.perigee.journal.", Set.of(
            "checkpoint.Checkpoint",
            "checkpoint.CheckpointWriter",
            "checkpoint.Snapshot",
            "checkpoint.SnapshotStore",
            "checkpoint.SnapshotWriter",
            "index.KeyIndex",
            "index.KeyLookup",
            "index.MessageKeys",
            "log.CommitLog",
            "log.DamageListener",
            "log.DataDirectoryCheck",
            "log.LogAppender",
            "log.LogFlusher",
            "log.LogPreparer",
            "log.LogReader",
            "log.LogRetention",
            "log.LogScrub",
            "log.LogIdentity",
            "log.MessageReader",
            "log.RemovalListener",
            "log.ReplayStart",
            "queue.ConsumeQueue",
            "queue.ConsumeQueueEntry",
            "queue.ConsumeQueueStore",
            "storage.DirectoryLayout",
            "storage.FileStorageIo",
            "storage.ForceMode",
            "storage.JournalException",
            "storage.MappedRegion",
            "storage.StorageFile",
            "storage.StorageIo",
            "storage.StorageLock",
            "storage.StoragePages",
            "storage.TwoSlotFile",
            "upgrade.JournalUpgrade",
            "upgrade.OldDirectory")))
        .as("the journal's API");

    private ProductionCode()
    {
    }

    private static DescribedPredicate<JavaClass> topLevelNames(final String prefix, final Set<String> simpleNames)
    {
        return DescribedPredicate.describe(prefix + simpleNames, (javaClass) ->
        {
            final String name = javaClass.getName();
            if (!name.startsWith(prefix))
            {
                return false;
            }
            final int nested = name.indexOf('$');
            return simpleNames.contains(name.substring(prefix.length(), nested < 0 ? name.length() : nested));
        });
    }
}
