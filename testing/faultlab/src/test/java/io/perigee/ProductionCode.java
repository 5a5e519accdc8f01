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
        "io.perigee.client.producer..", "io.perigee.common..", "io.perigee.remoting..",
        "io.perigee.client.utils", "io.perigee.logging..",
        "io.perigee.client.trace.hook", "io.perigee.client.hook", "io.perigee.client.impl..",
        "io.perigee.client.internal.classic..")
        .or(topLevelNames("io.perigee.client.", Set.of(
            "ClientConfig", "MQAdmin", "QueryResult", "Validators")))
        .as("RocketMQ-shaped classes");

    /** The machinery of the low-latency client, which only {@code PerigeeClient} creates. */
    static final DescribedPredicate<JavaClass> CLIENT_LAYERS =
        resideInAnyPackage("io.perigee.client.internal.lowlatency..")
        .as("layers of the client");

    /** Superclasses that hold methods of the API. */
    static final DescribedPredicate<JavaClass> CLIENT_SUPERCLASSES = topLevelNames("io.perigee.client.", Set.of(
        "common.MQAdminMethods", "consumer.ConsumerSettings", "consumer.LitePullConsumerSettings",
        "consumer.PushConsumerSettings", "producer.ProducerSettings"))
        .as("superclasses of the API");

    /** Internal types of the client that other modules may use. */
    static final DescribedPredicate<JavaClass> CLIENT_SHARED = topLevelNames("io.perigee.client.internal.", Set.of(
        "classic.producer.RecallHandle", "lowlatency.relay.OriginMark", "lowlatency.relay.Relay",
        "lowlatency.relay.RelayFault", "lowlatency.relay.RelaySetup", "lowlatency.relay.RelayStatus",
        "lowlatency.relay.Reset", "lowlatency.service.ArchiveReplay", "lowlatency.service.Replay",
        "lowlatency.service.ServiceSetup", "shared.BodyCompression", "shared.NameServerAddresses", "shared.NameChecks",
        "shared.AccessRefusals", "shared.OfferResults", "shared.TagFilter", "shared.Replies",
        "shared.testing.ClientObserver", "shared.testing.SimulatedProcess", "shared.testing.SimulatorThread",
        "shared.thread.ClientRuntime", "lowlatency.session.SoleBroker", "shared.Gap",
        "lowlatency.admin.KeyMoveCheck", "shared.warmup.PolledTraffic", "shared.warmup.WarmUpTime",
        "shared.Pace", "shared.TopicFilter", "lowlatency.publish.DefaultPublisher"))
        .as("shared types of the client");

    /** Further ones for the gateway: the client's calls, send queue, pull stream and message formats. */
    static final DescribedPredicate<JavaClass> CLIENT_FOR_GATEWAY = topLevelNames("io.perigee.client.internal.", Set.of(
        "classic.producer.HalfMessage", "classic.producer.MessageAttributes", "classic.producer.SendQueue",
        "lowlatency.admin.AccessCalls", "lowlatency.admin.ClientCalls", "lowlatency.admin.FailoverCalls",
        "lowlatency.admin.GroupCalls", "lowlatency.admin.QueueCalls", "lowlatency.admin.TopicCalls",
        "lowlatency.admin.TransactionCalls", "lowlatency.publish.DefaultPublisher", "lowlatency.session.Call",
        "lowlatency.session.Deadline", "lowlatency.session.RequestProxy", "lowlatency.session.Result",
        "lowlatency.session.Sessions", "lowlatency.subscribe.delivery.QueueRead",
        "lowlatency.subscribe.delivery.QueueReads", "lowlatency.session.SourceCheck", "shared.KeyRoute",
        "shared.Namespace", "lowlatency.admin.GroupStartCalls", "shared.start.StartReading",
        "shared.TopicFilter", "shared.TopicRoutes", "shared.TransactionSession", "shared.ReplyInbox"))
        .as("types of the client for the gateway");

    /** The layer between the journal and real files; a client's stored offsets, mapped window and host's devices. */
    static final DescribedPredicate<JavaClass> FILE_ACCESS = topLevelNames("io.perigee.journal.storage.",
        Set.of("FileStorageIo", "MappedStorageFile", "StorageErrors"))
        .or(topLevelNames("io.perigee.client.internal.classic.consumer.", Set.of("LocalOffsets")))
        .or(topLevelNames("io.perigee.client.internal.classic.message.", Set.of("HostAddress")))
        .or(topLevelNames("io.perigee.client.internal.lowlatency.subscribe.delivery.", Set.of("FileWindowMapper")))
        .as("file access");

    /**
     * Where threads, locks and clocks of RocketMQ's shape are; whatever else has that shape is stepped from outside.
     * <ul>
     * <li>they start and end threads for the user: ClientInstance, ConsumeThreads, DefaultLitePullConsumer,
     * DefaultMQProducer, DefaultMQPullConsumer, DefaultMQPushConsumer, QueueChangeMonitor,
     * RunningConsumer, TransactionMQProducer;</li>
     * <li>the user's threads meet ours there: InFlightLimit, OrderlyDispatcher, PendingRequest, PollDispatcher,
     * QueueWindow, ReplyAgent, SendOperation, ProducerRoute, MessageReturn, ClientMonitor;</li>
     * <li>the clients of a process share them: ClientThreads, IoThreads, AdminAgent, SharedRunner,
     * SharedTable, SharedTransport, MonitorThread, Workers, and the runtimes;</li>
     * <li>its static methods look as RocketMQ's do: MessageClientIDSetter.</li>
     * </ul>
     */
    static final Set<String> THREADED_CLIENT = Set.of(
        "io.perigee.client.internal.shared.thread.CompilerDirectives",
        "io.perigee.client.internal.shared.warmup.WarmUpTime",
        "io.perigee.client.internal.shared.thread.ClientRuntime",
        "io.perigee.client.internal.shared.thread.SystemRuntime",
        "io.perigee.client.internal.classic.consumer.MessageReturn",
        "io.perigee.client.internal.shared.testing.SimulatorThread",
        "io.perigee.client.internal.shared.thread.ClientThreads",
        "io.perigee.client.internal.shared.thread.IoThreads",
        "io.perigee.client.internal.shared.thread.MonitorThread",
        "io.perigee.client.internal.shared.ClientMonitor",
        "io.perigee.client.internal.shared.thread.AdminAgent",
        "io.perigee.client.internal.shared.thread.SharedRunner",
        "io.perigee.client.internal.shared.SharedTable",
        "io.perigee.client.internal.shared.thread.SharedTransport",
        "io.perigee.client.internal.shared.thread.Workers",
        "io.perigee.client.internal.classic.consumer.dispatch.ConsumeThreads",
        "io.perigee.client.consumer.DefaultLitePullConsumer",
        "io.perigee.client.consumer.DefaultMQPullConsumer",
        "io.perigee.client.consumer.DefaultMQPushConsumer",
        "io.perigee.client.internal.classic.consumer.dispatch.OrderlyDispatcher",
        "io.perigee.client.internal.classic.consumer.dispatch.PollDispatcher",
        "io.perigee.client.internal.classic.consumer.QueueChangeMonitor",
        "io.perigee.client.internal.classic.consumer.dispatch.QueueWindow",
        "io.perigee.client.internal.classic.consumer.RunningConsumer",
        "io.perigee.client.internal.classic.producer.ClientInstance",
        "io.perigee.client.producer.DefaultMQProducer",
        "io.perigee.client.internal.classic.producer.InFlightLimit",
        "io.perigee.client.internal.classic.producer.PendingRequest",
        "io.perigee.client.internal.classic.producer.ReplyAgent",
        "io.perigee.client.internal.classic.producer.SendOperation",
        "io.perigee.client.internal.classic.producer.ProducerRoute",
        "io.perigee.client.producer.TransactionMQProducer",
        "io.perigee.common.message.MessageClientIDSetter");

    /**
     * Classes that a simulation repeats from a seed. They have no clock, randomness, threads, files or sockets of their
     * own.
     */
    static final DescribedPredicate<JavaClass> DETERMINISTIC = resideInAnyPackage(
        "io.perigee.platform.invariant",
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
        "Broker", "BrokerTopics", "config.BrokerContext", "state.BrokerCounters", "config.FailureCode",
        "config.FlushMode", "config.MasterAccess", "BrokerLauncher", "BrokerMonitor", "latency.Stage",
        "latency.StageHistogram", "FlushMode", "config.AuditEvent", "access.PolicyTable", "state.StoredPolicy",
        "config.RowCost", "ServiceMonitor", "status.ReaderGaps", "filter.SqlFilter", "filter.InvalidFilterException"))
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
            "index.KeyHash",
            "index.KeyIndex",
            "index.KeyLookup",
            "index.MessageKeys",
            "index.TimerFile",
            "log.CommitLog",
            "log.DamageListener",
            "log.LeaderRetention",
            "log.LogRepairs",
            "log.RepairingReader",
            "log.DataDirectoryCheck",
            "log.LogAppender",
            "log.LogFlusher",
            "log.LogPreparer",
            "log.LogReader",
            "log.LogRetention",
            "log.LogScanner",
            "log.LogScrub",
            "log.LogIdentity",
            "log.BatchCache",
            "log.MessageReader",
            "log.RemovalListener",
            "log.ReplayStart",
            "queue.ConsumeQueue",
            "queue.ConsumeQueueEntry",
            "queue.ConsumeQueueStore",
            "storage.HintFile",
            "storage.DirectoryLayout",
            "storage.FileStorageIo",
            "storage.ForceMode",
            "storage.JournalException",
            "storage.MappedRegion",
            "storage.PositionName",
            "storage.SimulatedStorageIo",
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
