package io.perigee.broker.config;

import io.perigee.broker.Broker;
import io.perigee.broker.latency.LatencyTracer;
import io.perigee.broker.metadata.RecordVersions;
import io.perigee.broker.state.AccessState;
import io.perigee.broker.state.AuditQueue;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.broker.state.BrokerPositions;
import io.perigee.broker.state.ProtocolNotices;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.state.RoleFile;
import io.perigee.broker.state.Signals;
import io.perigee.journal.JournalContext;
import io.perigee.journal.Names;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.replica.StoredRole;
import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.pipeline.IdleStrategyKind;
import io.perigee.pipeline.ThreadingMode;
import io.perigee.platform.host.CpuBudget;
import io.perigee.platform.host.WallClock;
import io.perigee.protocol.AckLevel;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Obstacle;
import io.perigee.protocol.ReplicaRole;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.raft.Member;
import io.perigee.raft.Members;
import io.perigee.settings.Setting;
import io.perigee.settings.SettingValue;
import io.perigee.settings.Settings;
import io.perigee.transport.CounterFactory;
import io.perigee.transport.ServerTransport;
import org.agrona.BitUtil;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.CountedErrorHandler;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.EpochMicroClock;
import org.agrona.concurrent.NanoClock;
import org.agrona.concurrent.SystemNanoClock;

import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;

import static io.perigee.settings.Setting.choice;
import static io.perigee.settings.Setting.count;
import static io.perigee.settings.Setting.duration;
import static io.perigee.settings.Setting.durations;
import static io.perigee.settings.Setting.internal;
import static io.perigee.settings.Setting.list;
import static io.perigee.settings.Setting.longSize;
import static io.perigee.settings.Setting.secret;
import static io.perigee.settings.Setting.size;
import static io.perigee.settings.Setting.text;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Everything that a {@link Broker} is made from: settings, clocks, storage and network. Set what differs from the
 * default, then give it to {@link Broker#launch(BrokerContext)}, which concludes it.
 */
public final class BrokerContext extends Settings<BrokerContext>
{
    public static final Setting<String> NAME = text("perigee.broker.name", "b0", "Name of the broker in routes.");
    public static final Setting<FlushMode> FLUSH_MODE = choice("perigee.broker.flush.mode", FlushMode.SYNC,
        "When a message counts as stored: sync (after its fsync) or async (written to the page cache).");
    public static final Setting<Long> FLUSH_INTERVAL = duration(
        "perigee.broker.flush.interval", "20ms", "1us", "24h", "Time between two fsyncs in async flush.");
    public static final Setting<ThreadingMode> THREADING = choice("perigee.broker.threading", ThreadingMode.SHARED,
        "Which agents share a thread: shared (few threads, for up to four cores) or dedicated (one each).");
    public static final Setting<IdleStrategyKind> IDLE_STRATEGY = choice(
        "perigee.broker.idle.strategy", IdleStrategyKind.YIELD,
        "What threads do when idle: spin, yield (and park after a short silence) or backoff.");
    public static final Setting<Long> SESSION_TIMEOUT = duration(
        "perigee.broker.session.timeout", "10s", "1ms", "24h",
        "Silence after which a session is closed, unless its client asks for less.");
    public static final Setting<Long> SLOW_CLIENT_TIMEOUT = duration(
        "perigee.broker.slow.client.timeout", "10s", "1ms", "24h",
        "How long a client may leave responses unread before its session is closed.");
    public static final Setting<Long> CHECKPOINT_LENGTH = longSize(
        "perigee.broker.checkpoint.length", "64m", "1k", "1024g",
        "Growth of the log after which a checkpoint is made: about what a start after a crash reads.");
    public static final Setting<Integer> MAX_MESSAGE_LENGTH = size(
        "perigee.broker.max.message.length", "4m", "1", "1g", "Longest body of a message (maxMessageLengthBytes).");
    public static final Setting<Integer> MAX_ATTRIBUTES_LENGTH = size(
        "perigee.broker.max.attributes.length", "32k", "0", "65535",
        "Longest keys and properties of a message together.");
    public static final Setting<Integer> LARGE_MESSAGES = count(
        "perigee.broker.large.messages", 16, 1, 1024,
        "Memory for the parts of messages that are arriving, as a number of longest messages. Each message takes " +
        "the bytes that have arrived; its first 16 KiB do not count.");
    public static final Setting<Integer> MAX_SESSIONS = count(
        "perigee.broker.max.sessions", 2000, 1, 1 << 20, "Clients that may be connected to send, and to receive.");
    public static final Setting<Integer> MAX_PULLS = count(
        "perigee.broker.max.pulls", 4096, 1, 1 << 20, "Queues that a client may read at once.");
    public static final Setting<Integer> MAX_FILTERS_LENGTH = size(
        "perigee.broker.max.filters.length", "2m", "0", "1g",
        "Texts of the SQL filters of all consumers together; each counts at least 256 bytes. 0 refuses all filters.");
    public static final Setting<Integer> MAX_WATCH_MEMORY = size(
        "perigee.broker.max.watch.memory", "72m", "0", "1g",
        "Heap for the watched keys and tags of all consumers together; each takes 128 bytes plus its length.");
    public static final Setting<Integer> MAX_TOPICS = count(
        "perigee.broker.max.topics", 10_000, 1, 1 << 20, "Topics.");
    public static final Setting<Integer> MAX_QUEUES_PER_TOPIC = count(
        "perigee.broker.max.queues.per.topic", 1024, 1, 1 << 16, "Queues of one topic.");
    public static final Setting<Integer> MAX_QUEUES = count(
        "perigee.broker.max.queues", 32_768, 1, 1 << 24, "Queues of all topics.");
    public static final Setting<Integer> MAX_GROUPS = count(
        "perigee.broker.max.groups", 10_000, 1, 1 << 20, "Consumer groups.");
    public static final Setting<Integer> MAX_OFFSETS = count(
        "perigee.broker.max.offsets", 250_000, 1, 1 << 30,
        "Offsets of all groups, one for each queue that a group has read. Each takes 750 bytes of the heap.");
    public static final Setting<Integer> MAX_LAST_VALUES_LENGTH = size(
        "perigee.broker.max.last.values.length", "48m", "0", "1g",
        "Bytes that all topics may reserve for last values. Full topics take four times that of the heap.");
    public static final Setting<Long> MAX_WAITING_LENGTH = longSize(
        "perigee.broker.max.waiting.length", "0", "0", "1000000g",
        "Bytes of all delayed messages, retries and half messages; 0 for a quarter of the smallest replica's disk.");
    public static final Setting<Long> MAX_USER_WAITING_LENGTH = longSize(
        "perigee.broker.max.user.waiting.length", "0", "0", "1000000g",
        "Bytes of the waiting messages of one user; 0 for half of the broker's limit.");
    public static final Setting<List<Long>> DELAY_LEVELS = durations(
        "perigee.broker.delay.levels",
        "1s 5s 10s 30s 60s 120s 180s 240s 300s 360s 420s 480s 540s 600s 1200s 1800s 1h 2h", "1ms", "24h",
        "Delays of the levels of delayed messages and retries. The first retry has the third one.");
    public static final Setting<Integer> MAX_TRANSACTIONS = count(
        "perigee.broker.max.transactions", 50_000, 1, 1 << 20,
        "Open transactions; a group gets half of the places that others leave. Each takes 900 bytes of the heap.");
    public static final Setting<Long> TRANSACTION_TIMEOUT = duration(
        "perigee.broker.transaction.timeout", "6s", "1ms", "24h",
        "Time from a half message until its first check, unless the message has its own.");
    public static final Setting<Long> TRANSACTION_CHECK_INTERVAL = duration(
        "perigee.broker.transaction.check.interval", "30s", "1ms", "24h", "Time between two checks of a transaction.");
    public static final Setting<Integer> TRANSACTION_MAX_CHECKS = count(
        "perigee.broker.transaction.max.checks", 0, 0, 1 << 30,
        "Checks without an outcome after which the message goes to the topic TRANS_CHECK_MAX_TIME_TOPIC; 0: never.");
    public static final Setting<Integer> AUTO_CREATE_QUEUES = count(
        "perigee.broker.auto.create.queues", 0, 0, 1 << 16,
        "Queues of a topic that a producer or consumer creates by its first use; 0: only operators create topics.");
    public static final Setting<String> SHARED_TOPICS = list("perigee.broker.shared.topics", "",
        "Topics that the shared stream sends once for all hosts; with TLS each must be written as NAME:unencrypted.");
    public static final Setting<Integer> TRACE_INTERVAL = count(
        "perigee.broker.trace.interval", 1023, 0, 1_000_000,
        "The latency of one in this many messages is measured at each stage; 0 measures none.");
    public static final Setting<String> ADMIN_TOKEN = secret(
        "perigee.broker.admin.token",
        "Token that clients on other hosts need to change topics, groups and brokers; without one they cannot.");
    public static final Setting<ReplicaRole> ROLE = choice("perigee.broker.role", ReplicaRole.MASTER,
        "master; slave of the master with the same name; or mirror, a slave that the master never waits for.");
    public static final Setting<Integer> REQUIRED_SLAVES = count(
        "perigee.broker.required.slaves", 0, 0, BrokerContext.MAX_SLAVES,
        "Slaves that must have a message before the master acknowledges and delivers it.");
    public static final Setting<Long> SLAVE_TIMEOUT = duration("perigee.broker.slave.timeout", "2s", "1ms", "1h",
        "How long a master waits for slaves that make no progress, and a slave for a sign of its master.");
    public static final Setting<Long> SLAVE_COPY_RATE = longSize(
        "perigee.broker.slave.copy.rate", "0", "0", "1000g",
        "Bytes per second that a master reads from its disk for each slave that is far behind; 0 for no limit.");
    public static final Setting<Long> SLAVE_READ_LAG = longSize(
        "perigee.broker.slave.read.lag", "256m", "0", "1000000g",
        "Consumers that are further behind the end of the log are sent to a slave; 0 keeps them at the master.");
    public static final Setting<Long> SLAVE_ABSENCE = duration("perigee.broker.slave.absence", "1h", "1s", "8760h",
        "How long a master waits for an absent slave or mirror that may have a good copy of a damaged record.");

    public static final Setting<String> MEMBERS = list("perigee.raft.members", "",
        "Members of the broker's Raft group as ID=HOST:PORT, separated by commas. Once there is a log, that decides.");
    public static final Setting<Integer> MEMBER_ID = count(
        "perigee.raft.id", 0, 0, 999_999, "Id of this broker among the members; 0 without a Raft group.");
    public static final Setting<AckLevel> LEVEL = choice("perigee.raft.level", AckLevel.DURABLE,
        "When a group acknowledges: durable (a majority has synced), replicated (a majority has received) or leader.");
    public static final Setting<Long> ELECTION_TIMEOUT = duration("perigee.raft.election.timeout", "250ms", "20ms",
        "3s", "Silence of the leader after which an election starts, plus up to half of it at random.");

    /** Number of this start of the broker, different at every start. */
    public static final Setting<Long> INCARNATION = internal(0L);
    /** Whether its only NameServer runs in this process, and starts after the broker. */
    public static final Setting<Boolean> HAS_OWN_NAMESERVER = internal(false);
    /** Whether the broker lacks credentials without a choice of its operator, and so refuses a secured log. */
    public static final Setting<Boolean> IS_OPEN_BY_DEFAULT = internal(false);
    /** Of the whole process, as monitors get them. */
    public static final Setting<List<SettingValue>> SHOWN_SETTINGS = internal(List.of());
    /** Makes the threads of the broker. */
    public static final Setting<ThreadFactory> THREAD_FACTORY = internal(Thread::new);
    /** Nanoseconds that a simulation has skipped. They count for the delays of messages, and not for timeouts. */
    public static final Setting<LongSupplier> SKIPPED_TIME = internal(() -> 0L);
    /** Silence after which a keep-alive is sent. */
    public static final Setting<Long> KEEP_ALIVE_INTERVAL = internal(MILLISECONDS.toNanos(300));
    /** Longest time that a pull waits for messages. */
    public static final Setting<Long> MAX_LONG_POLL = internal(SECONDS.toNanos(15));
    /** Time without progress after which a large message is dropped, unless its session has a longer timeout. */
    public static final Setting<Long> REASSEMBLY_TIMEOUT = internal(SECONDS.toNanos(10));
    /** Least time between two records of consumer offsets. */
    public static final Setting<Long> OFFSETS_INTERVAL = internal(MILLISECONDS.toNanos(200));
    /** Longest time between two checkpoints while the log grows. */
    public static final Setting<Long> CHECKPOINT_INTERVAL = internal(SECONDS.toNanos(10));
    /** Requests of a session that may wait for responses. */
    public static final Setting<Integer> MAX_IN_FLIGHT = internal(16 * 1024);
    /** Requests that may wait for the sequencer or an acknowledgement, a power of two. */
    public static final Setting<Integer> RING_CAPACITY = internal(4096);
    /** Bytes of messages that may wait for the sequencer, a power of two. It fits the cache of a core, if frames do. */
    public static final Setting<Integer> SLAB_LENGTH = internal(128 * 1024);
    /** Bytes of the heap that the rows of all tables may take, by their {@link RowCost}. */
    public static final Setting<Long> TABLES_HEAP = internal(Long.MAX_VALUE);
    /** The share of its full size, up to 1, that the table of idempotent producers has. */
    public static final Setting<Double> PRODUCERS_SHARE = internal(1.0);
    /** Searches for messages that may run at once. */
    public static final Setting<Integer> MAX_SEARCHES = internal(16);
    /** Most bytes before the end of the log that are served without verification, as this process has written them. */
    public static final Setting<Long> HOT_TAIL_LENGTH = internal(1L << 40);
    /** The fewest messages in 50 ms for which a subscriber gets a pass through the log, given those of the log. */
    public static final Setting<LongUnaryOperator> LARGE_SHARE = internal((count) -> Math.max(100, (count + 2) / 3));

    /** Frames for clients, or events of the ring, that an agent handles at most in one duty cycle. */
    public static final int FRAMES_PER_CYCLE = 256;
    /** Records, or frames of clients, that an agent handles at most in one duty cycle. */
    public static final int RECORDS_PER_CYCLE = 512;
    /** The compiled form of one byte of a SQL filter with many short terms. */
    public static final long HEAP_PER_FILTER_BYTE = 30;
    /** Most slaves and mirrors of a master. */
    public static final int MAX_SLAVES = 8;
    public static final long HANDSHAKE_TIMEOUT_NS = SECONDS.toNanos(2);
    /** Time after which a full disk is tried again. */
    public static final long FULL_DISK_PAUSE_NS = SECONDS.toNanos(1);
    private static final String UNENCRYPTED = ":unencrypted";

    private final AtomicLong sessionIds = new AtomicLong();
    private final Signals signals = new Signals();
    private CpuBudget cpuBudget;
    private final Map<String, Integer> initialTopics = new TreeMap<>();
    private final Set<String> sharedTopics = new HashSet<>();

    private JournalContext journal;
    private ServerTransport transport;
    private CounterFactory counterFactory;
    private NanoClock nanoClock = SystemNanoClock.INSTANCE;
    private EpochClock epochClock = WallClock.INSTANCE;
    private ErrorHandler errorHandler;
    private Consumer<ErrorCode> terminationHook;
    private BrokerCounters counters;
    private BrokerPositions positions;
    private LatencyTracer tracer;
    private ReplicaState replica;
    private RecordVersions versions;
    private AccessState access;
    private RoleFile roleFile;
    private MasterAccess masterAccess;
    private long hashSeed;
    private SecurityMode securityMode = SecurityMode.OFF;
    private Supplier<Identity> identity = () -> null;
    private Consumer<AuditEvent> auditHandler = (event) -> {};
    private final ProtocolNotices protocolNotices = new ProtocolNotices();
    private Consumer<String> noticeHandler = (notice) -> {};

    /**
     * Check every setting alone and against the others, and pass on to the journal what it shares with the broker.
     *
     * @throws IllegalStateException    if it was concluded before.
     * @throws IllegalArgumentException if a setting is not valid; the message names it.
     */
    public BrokerContext conclude()
    {
        checkSettings();
        require(null != journal, "journal must be set");
        require(null != transport, "transport must be set");
        require(null != counterFactory, "counterFactory must be set");
        require(null != errorHandler, "errorHandler must be set");
        require(null != terminationHook, "terminationHook must be set");
        require(Names.isTopic(get(NAME)), NAME, "1 to 127 letters, digits, '%', '|', '-' and '_'");
        checkTimes();
        checkLengths();
        checkCounts();
        concludeSharedTopics();
        concludeRole();
        if (!journal.isConcluded())
        {
            // A retry copies a message that an earlier run or leader with higher limits may have accepted.
            final int segmentRoom = journal.get(JournalContext.SEGMENT_LENGTH) - RecordLayout.maxRecordLength(0);
            journal.set(JournalContext.BROKER_NAME, get(NAME))
                .set(JournalContext.MAX_PAYLOAD_LENGTH, segmentRoom)
                .set(JournalContext.IS_SYNC, FlushMode.SYNC == get(FLUSH_MODE));
        }
        // Where a payload does not fit before the end of the slab, that rest stays empty too.
        final int maxFramePayloadLength = Math.min(transport.maxFrameLengthBytes(), maxPayloadLength());
        set(SLAB_LENGTH, Math.max(get(SLAB_LENGTH), BitUtil.findNextPositivePowerOfTwo(2 * maxFramePayloadLength)));
        if (FlushMode.ASYNC == get(FLUSH_MODE) && !replica.isMember())
        {
            // No event waits for the disk, and a short ring stays in the cache.
            set(RING_CAPACITY, Math.min(get(RING_CAPACITY), 2 * FRAMES_PER_CYCLE));
        }
        sessionIds.set(get(INCARNATION) << 20);
        counters = new BrokerCounters(counterFactory);
        errorHandler = new CountedErrorHandler(errorHandler, counters.errors());
        positions = new BrokerPositions(counterFactory);
        tracer = new LatencyTracer(nanoClock);
        access = new AccessState(counters, new AuditQueue(counters, epochClock, SecurityMode.OFF != securityMode));
        versions = new RecordVersions(journal.get(JournalContext.RECORD_FORMAT));

        return this;
    }

    private void concludeSharedTopics()
    {
        require(get(SHARED_TOPICS).isEmpty() == (null == transport.sharedStream()),
            SHARED_TOPICS + " and perigee.broker.shared.stream go together: set both, or neither");
        for (final String entry : get(SHARED_TOPICS).isEmpty() ? new String[0] : get(SHARED_TOPICS).split(" *, *"))
        {
            final boolean isStated = entry.endsWith(UNENCRYPTED);
            final String name = sharedTopicName(entry);
            require(Names.isTopic(name), SHARED_TOPICS, "names of topics, each perhaps followed by " + UNENCRYPTED);
            require(isStated || SecurityMode.OFF == securityMode, "any host that receives the shared stream can read " +
                "and forge the messages of '" + name + "', whatever the policy says: write " + name + UNENCRYPTED +
                " in " + SHARED_TOPICS + " to accept that, or remove the topic there");
            sharedTopics.add(name);
        }
    }

    private void concludeRole()
    {
        roleFile = new RoleFile(journal, epochClock);
        final StoredRole storedRole = roleFile.stored();
        final Path voteFile = journal.get(JournalContext.DIRECTORY).resolve(DirectoryLayout.VOTE_FILE);
        if (!get(MEMBERS).isEmpty() || 0 != get(MEMBER_ID))
        {
            concludeMember();
            return;
        }
        require(!journal.storageIo().exists(voteFile),
            voteFile.getParent() + " belongs to a member of a Raft group: start it with --members and --id");
        final ReplicaRole role = switch (storedRole.state())
        {
            case NONE -> get(ROLE);
            case MASTER, PROMOTED -> ReplicaRole.MASTER;
            default -> ReplicaRole.MASTER == get(ROLE) ? ReplicaRole.SLAVE : get(ROLE);
        };
        replica = new ReplicaState(role, storedRole.brokerId(), get(REQUIRED_SLAVES));
        journal.set(JournalContext.PROMOTION_EPOCH, replica.isSlave() ? 0 : storedRole.epoch())
            .set(JournalContext.IS_SLAVE, replica.isSlave());
        if (replica.isSlave())
        {
            require(canFindMaster(), "a slave needs the NameServers of its master: start it with the verb broker");
            // No request waits for the disk of a slave.
            set(FLUSH_MODE, FlushMode.ASYNC);
        }
    }

    private void concludeMember()
    {
        require(!get(MEMBERS).isEmpty(), MEMBER_ID + " needs " + MEMBERS);
        final Member own = Members.parse(get(MEMBERS)).find(get(MEMBER_ID));
        require(null != own, MEMBER_ID, "one of the ids in " + get(MEMBERS) + " (--id)");
        final String address = transport.address().host() + ':' + transport.address().requestPort();
        require(own.address().equals(address), "member " + own + " cannot run at " + address +
            ": give each broker its own id, and leave its port and advertised host to the list");
        require(canFindMaster(), "a member of a Raft group needs NameServers: start it with the verb broker");
        require(ReplicaRole.MASTER == get(ROLE) && 0 == get(REQUIRED_SLAVES),
            "a Raft group elects its leader: set neither " + ROLE + " nor " + REQUIRED_SLAVES);
        replica = new ReplicaState(own.id());
        journal.set(JournalContext.IS_SLAVE, true);
        // A leader whose durable position stands still resigns.
        set(FLUSH_INTERVAL, Math.min(get(FLUSH_INTERVAL), get(ELECTION_TIMEOUT)));
        set(FLUSH_MODE, AckLevel.DURABLE == get(LEVEL) ? FlushMode.SYNC : FlushMode.ASYNC);
    }

    private void checkTimes()
    {
        require(minSessionTimeoutNs() <= get(SESSION_TIMEOUT), SESSION_TIMEOUT,
            "at least " + SESSION_TIMEOUT.format(minSessionTimeoutNs()) + ", two keep-alives");
        require(get(KEEP_ALIVE_INTERVAL) <= get(SLOW_CLIENT_TIMEOUT), SLOW_CLIENT_TIMEOUT,
            "at least " + SLOW_CLIENT_TIMEOUT.format(get(KEEP_ALIVE_INTERVAL)) + ", one keep-alive");
    }

    private void checkLengths()
    {
        final long maxPayloadLength = (long)get(MAX_MESSAGE_LENGTH) + get(MAX_ATTRIBUTES_LENGTH);
        final long maxRecordLength = RecordLayout.HEADER_LENGTH + RecordLayout.EXTENSION_LENGTH + maxPayloadLength;
        require(maxRecordLength <= journal.get(JournalContext.SEGMENT_LENGTH), MAX_MESSAGE_LENGTH,
            "so short that it fits a segment with its header, keys and properties: lower it, or raise " +
            JournalContext.SEGMENT_LENGTH);
        require(!journal.isConcluded() || maxPayloadLength <= journal.get(JournalContext.MAX_PAYLOAD_LENGTH),
            "the longest payload of a journal that is concluded is less than the broker's: leave that to the broker");
    }

    private void checkCounts()
    {
        require(get(MAX_SESSIONS) <= transport.maxLinks(), MAX_SESSIONS,
            "at most " + transport.maxLinks() + ", the links of the transport");
        require(get(AUTO_CREATE_QUEUES) <= get(MAX_QUEUES_PER_TOPIC), AUTO_CREATE_QUEUES,
            "at most " + get(MAX_QUEUES_PER_TOPIC) + ", as " + MAX_QUEUES_PER_TOPIC + " is");
        require(get(MAX_QUEUES_PER_TOPIC) <= get(MAX_QUEUES), MAX_QUEUES_PER_TOPIC,
            "at most " + get(MAX_QUEUES) + ", as " + MAX_QUEUES + " is");
        int queueCount = 0;
        for (final Map.Entry<String, Integer> topic : initialTopics.entrySet())
        {
            require(Names.isTopic(topic.getKey()) && topic.getValue() > 0 &&
                topic.getValue() <= get(MAX_QUEUES_PER_TOPIC),
                "the topic " + topic + " must have a name of 1 to 127 letters, digits, '%', '|', '-' and '_', and 1 " +
                "to " + get(MAX_QUEUES_PER_TOPIC) + " queues");
            queueCount += topic.getValue();
        }
        require(initialTopics.size() <= get(MAX_TOPICS), MAX_TOPICS,
            "at least " + initialTopics.size() + ", the topics that are created at the start");
        require(queueCount <= get(MAX_QUEUES), MAX_QUEUES,
            "at least " + queueCount + ", the queues of the topics that are created at the start");
    }

    /** Where and how the log is stored; concluded by the broker. */
    public JournalContext journal()
    {
        return journal;
    }

    public BrokerContext journal(final JournalContext journal)
    {
        this.journal = journal;
        return this;
    }

    /** The network. The broker does not close it. */
    public ServerTransport transport()
    {
        return transport;
    }

    public BrokerContext transport(final ServerTransport transport)
    {
        this.transport = transport;
        return this;
    }

    /** Makes the counters that show what the broker does. */
    public BrokerContext counterFactory(final CounterFactory counterFactory)
    {
        this.counterFactory = counterFactory;
        return this;
    }

    /** Monotonic clock of all deadlines. */
    public NanoClock nanoClock()
    {
        return nanoClock;
    }

    public BrokerContext nanoClock(final NanoClock nanoClock)
    {
        this.nanoClock = nanoClock;
        return this;
    }

    /** Wall clock of store times. */
    public EpochClock epochClock()
    {
        return epochClock;
    }

    /** The same clock in microseconds. Its times are whole milliseconds unless it is an {@link EpochMicroClock} too. */
    public EpochMicroClock epochMicroClock()
    {
        return WallClock.inMicroseconds(epochClock);
    }

    public BrokerContext epochClock(final EpochClock epochClock)
    {
        this.epochClock = epochClock;
        return this;
    }

    /** Receives every error of an agent. Once the context is concluded, it also counts them. */
    public ErrorHandler errorHandler()
    {
        return errorHandler;
    }

    public BrokerContext errorHandler(final ErrorHandler errorHandler)
    {
        this.errorHandler = errorHandler;
        return this;
    }

    /** Ends the process: called by a thread of the broker if it cannot go on, or its role has changed. */
    public Consumer<ErrorCode> terminationHook()
    {
        return terminationHook;
    }

    public BrokerContext terminationHook(final Consumer<ErrorCode> terminationHook)
    {
        this.terminationHook = terminationHook;
        return this;
    }

    /** Create a topic at the start if it does not exist. */
    public BrokerContext initialTopic(final String name, final int queueCount)
    {
        initialTopics.put(name, queueCount);
        return this;
    }

    public Map<String, Integer> initialTopics()
    {
        return initialTopics;
    }

    /** The topic of one entry of {@link #SHARED_TOPICS}. */
    public static String sharedTopicName(final String entry)
    {
        return entry.endsWith(UNENCRYPTED) ? entry.substring(0, entry.length() - UNENCRYPTED.length()) : entry;
    }

    /** The names in {@link #SHARED_TOPICS}. */
    public Set<String> sharedTopics()
    {
        return sharedTopics;
    }

    public BrokerCounters counters()
    {
        return counters;
    }

    public BrokerPositions positions()
    {
        return positions;
    }

    public LatencyTracer tracer()
    {
        return tracer;
    }

    public ReplicaState replica()
    {
        return replica;
    }

    public RecordVersions versions()
    {
        return versions;
    }

    /** Whether this is a slave or mirror that follows no master now. Any thread. */
    public boolean lacksMaster()
    {
        return replica.isSlave() && 0 == replica.peerCount;
    }

    /** Why the broker refuses sends now. Any thread. */
    public List<Obstacle> obstacles()
    {
        return Obstacle.of(replica.reportedObstacles()).stream().filter((each) -> !each.leavesReady()).toList();
    }

    /** By default that of the process; without threads that of two cores, so that a simulation repeats anywhere. */
    public CpuBudget cpuBudget()
    {
        return null != cpuBudget ? cpuBudget :
            ThreadingMode.INVOKER == get(THREADING) ? CpuBudget.ofCores(2) : CpuBudget.ofProcess();
    }

    public BrokerContext cpuBudget(final CpuBudget budget)
    {
        cpuBudget = budget;
        return this;
    }

    public Signals signals()
    {
        return signals;
    }

    public AccessState access()
    {
        return access;
    }

    public RoleFile roleFile()
    {
        return roleFile;
    }

    /** Whether NameServers can name another master before this broker has started. */
    public boolean canFindMaster()
    {
        return null != masterAccess && !get(HAS_OWN_NAMESERVER);
    }

    /** Needed by slaves and members, and by a master that repairs from its slaves. */
    public MasterAccess masterAccess()
    {
        return masterAccess;
    }

    public BrokerContext masterAccess(final MasterAccess masterAccess)
    {
        this.masterAccess = masterAccess;
        return this;
    }

    /** Of the hash tables whose keys clients choose. A server sets a random one; it changes no result. */
    public long hashSeed()
    {
        return hashSeed;
    }

    public BrokerContext hashSeed(final long hashSeed)
    {
        this.hashSeed = hashSeed;
        return this;
    }

    public ProtocolNotices protocolNotices()
    {
        return protocolNotices;
    }

    /** Receives sentences for an operator about the progress of a slave, from threads that may wait. */
    public Consumer<String> noticeHandler()
    {
        return noticeHandler;
    }

    public BrokerContext noticeHandler(final Consumer<String> noticeHandler)
    {
        this.noticeHandler = noticeHandler;
        return this;
    }

    /** How sessions over UDP without TLS are treated. */
    public SecurityMode securityMode()
    {
        return securityMode;
    }

    public BrokerContext securityMode(final SecurityMode securityMode)
    {
        this.securityMode = securityMode;
        return this;
    }

    /** Supplies the broker's current identity, null without credentials. Called by hot threads: it must not wait. */
    public Supplier<Identity> identity()
    {
        return identity;
    }

    public BrokerContext identity(final Supplier<Identity> identity)
    {
        this.identity = identity;
        return this;
    }

    /** Receives refusals and administrative changes, on the housekeeping thread. */
    public Consumer<AuditEvent> auditHandler()
    {
        return auditHandler;
    }

    public BrokerContext auditHandler(final Consumer<AuditEvent> auditHandler)
    {
        this.auditHandler = auditHandler;
        return this;
    }

    public long nextSessionId()
    {
        return sessionIds.incrementAndGet();
    }

    /** Longest payload: a body with its keys and properties. */
    public int maxPayloadLength()
    {
        return get(MAX_MESSAGE_LENGTH) + get(MAX_ATTRIBUTES_LENGTH);
    }

    /** The timeout of a session whose client has requested one. */
    public long sessionTimeoutNs(final long requestedNs)
    {
        return Math.max(minSessionTimeoutNs(), Math.min(requestedNs, get(SESSION_TIMEOUT)));
    }

    private long minSessionTimeoutNs()
    {
        return 2 * get(KEEP_ALIVE_INTERVAL);
    }
}
