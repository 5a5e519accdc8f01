package io.perigee.broker.state;

import io.perigee.transport.CounterFactory;
import org.agrona.concurrent.status.AtomicCounter;

/**
 * What can be watched from outside the process. Type ids are part of the interface to tools and never change their
 * meaning. Counts rise from the start of the process.
 */
public final class BrokerCounters
{
    /** Position up to which the log was appended, bytes. */
    public static final int TYPE_APPEND = 7001;
    /** Position up to which the log was forced to the disk, bytes. */
    public static final int TYPE_DURABLE = 7002;
    /** Position up to which the log is committed, bytes. */
    public static final int TYPE_COMMIT = 7003;
    /** Position up to which consume queues were built, bytes. */
    public static final int TYPE_DISPATCH = 7004;
    /** Bytes of the payload slab that were released since the start. */
    public static final int TYPE_SLAB_RELEASED = 7005;
    /** Ring events in use. */
    public static final int TYPE_RING_USED = 7006;
    /** How often a request met a full ring. */
    public static final int TYPE_RING_FULL = 7007;
    /** How often a message met a full payload slab. */
    public static final int TYPE_SLAB_FULL = 7008;
    /** Sessions on the request lane. */
    public static final int TYPE_SESSIONS = 7010;
    /** Pulls that are open. */
    public static final int TYPE_PULLS = 7011;
    /** Long polls that a message ended. */
    public static final int TYPE_LONG_POLLS_WOKEN = 7012;
    /** Frames that made no sense. */
    public static final int TYPE_INVALID_FRAMES = 7013;
    /** Frames that were left with the transport because there was no room. */
    public static final int TYPE_INGRESS_BACK_PRESSURE = 7014;
    /** How often a session's answers could not be sent at once. */
    public static final int TYPE_REPLIES_BLOCKED = 7015;
    /** How often the log was forced. */
    public static final int TYPE_FORCES = 7016;
    /** Errors that agents have met. */
    public static final int TYPE_ERRORS = 7017;
    /** Sessions that were ended because their client did not read its answers. */
    public static final int TYPE_SLOW_CLIENTS = 7018;
    /** Sessions that were not accepted: of another protocol version, or one too many. */
    public static final int TYPE_SESSIONS_REFUSED = 7019;
    /** Position up to which the next start need not read the log, bytes. */
    public static final int TYPE_CHECKPOINT = 7040;
    /** How often was written down, apart from the log, how far it is durable. */
    public static final int TYPE_DURABLE_MARKS = 7041;
    /** 1 while a checkpoint is being made. */
    public static final int TYPE_CHECKPOINT_RUNNING = 7042;
    /** Position of the snapshot that the broker was started from, 0 if there was none, bytes. */
    public static final int TYPE_SNAPSHOT = 7043;
    /** Longest duty cycle of an agent, ns; one counter an agent. */
    public static final int TYPE_MAX_CYCLE_TIME = 7020;
    /** Bytes that a thread has allocated on the heap; one counter a thread. */
    public static final int TYPE_ALLOCATED_BYTES = 7021;
    /** How often a stored record was found to be damaged. */
    public static final int TYPE_CORRUPT_RECORDS = 7022;
    /** Segments that retention has removed. */
    public static final int TYPE_SEGMENTS_REMOVED = 7023;
    /** Bytes of pages and entries that were brought into memory for readers far behind. */
    public static final int TYPE_PREFETCHED_BYTES = 7024;
    /** Pulls in log order that are open. */
    public static final int TYPE_LOG_ORDER_READERS = 7170;
    /** Messages that were sent to them. */
    public static final int TYPE_LOG_ORDER_MESSAGES = 7171;
    /** Bytes of the log that the slowest of them has still to read. */
    public static final int TYPE_LOG_ORDER_LAG_BYTES = 7172;
    /** Those pulls that have ended because retention has passed them. */
    public static final int TYPE_LOG_ORDER_EXPIRED = 7173;
    public static final int TYPE_SHARED_STREAM_BYTES = 7174;
    /** The sessions that read the shared stream now. */
    public static final int TYPE_SHARED_STREAM_READERS = 7175;
    /** Files of the key index that were damaged, and were rebuilt from the log. */
    public static final int TYPE_REMADE_INDEX_FILES = 7051;
    /** Blocks of consume queues that were damaged and have been built again from the log. */
    public static final int TYPE_REPAIRED_BLOCKS = 7050;
    /** Slaves that follow this master and count for acknowledgements. */
    public static final int TYPE_SLAVES = 7060;
    /** Durable bytes of the master that its slowest slave lacks; on a slave its own. */
    public static final int TYPE_SLAVE_LAG_BYTES = 7061;
    /** Time from a recent force of the master until all its slaves had reported the bytes, ns. */
    public static final int TYPE_SLAVE_LAG_TIME = 7062;
    /** Bytes of the log that were sent to slaves and mirrors. */
    public static final int TYPE_SHIPPED_BYTES = 7063;
    /** Damaged records of a slave that were copied from its master again. */
    public static final int TYPE_REPAIRED_RECORDS = 7064;
    /** SQL filters that sessions have defined. */
    public static final int TYPE_FILTERS = 7110;
    /** Messages that were examined for pulls with a SQL filter. */
    public static final int TYPE_FILTER_EXAMINED = 7111;
    /** Those of them that have passed. */
    public static final int TYPE_FILTER_PASSED = 7112;
    /** Keys, prefixes and tags in the watch lists of sessions. */
    public static final int TYPE_WATCH_PATTERNS = 7113;
    /** The heap that these lists count for. */
    public static final int TYPE_WATCH_BYTES = 7114;
    /** Messages that were matched against them. */
    public static final int TYPE_ROUTED_MESSAGES = 7115;
    /** How often a pull was left to scan for itself. */
    public static final int TYPE_ROUTER_OVERFLOWS = 7116;
    /** Checks of transactions that producers have taken. */
    public static final int TYPE_TRANSACTION_CHECKS = 7080;
    /** Commits that this broker has appended. */
    public static final int TYPE_TRANSACTIONS_COMMITTED = 7081;
    /** Rollbacks that this broker has appended. */
    public static final int TYPE_TRANSACTIONS_ROLLED_BACK = 7082;
    /** Transactions that this broker has given up after their last check. */
    public static final int TYPE_TRANSACTIONS_GIVEN_UP = 7083;
    /** Steps that this broker has appended. */
    public static final int TYPE_STEPS_STORED = 7085;
    /** Steps that it has refused, also for following a refused one. */
    public static final int TYPE_STEPS_REFUSED = 7086;
    /** Sessions and requests that were refused for their credentials or rights. */
    public static final int TYPE_ACCESS_REFUSALS = 7130;
    /** Refusals and pauses that a quota has caused. */
    public static final int TYPE_QUOTA_HITS = 7131;
    /** Sessions over UDP without TLS, on all lanes. */
    public static final int TYPE_PLAIN_SESSIONS = 7132;
    /** Version of the policy in force; 0 without one. */
    public static final int TYPE_POLICY_VERSION = 7133;

    private final CounterFactory factory;
    private final AtomicCounter sessions;
    private final AtomicCounter pulls;
    private final AtomicCounter longPollsWoken;
    private final AtomicCounter invalidFrames;
    private final AtomicCounter ingressBackPressure;
    private final AtomicCounter repliesBlocked;
    private final AtomicCounter forces;
    private final AtomicCounter errors;
    private final AtomicCounter slowClients;
    private final AtomicCounter sessionsRefused;
    private final AtomicCounter slabReleased;
    private final AtomicCounter ringUsed;
    private final AtomicCounter ringFull;
    private final AtomicCounter slabFull;
    private final AtomicCounter repairedBlocks;
    private final AtomicCounter remadeIndexFiles;
    private final AtomicCounter checkpointPosition;
    private final AtomicCounter durableMarks;
    private final AtomicCounter corruptRecords;
    private final AtomicCounter segmentsRemoved;
    private final AtomicCounter prefetchedBytes;
    private final AtomicCounter logOrderReaders;
    private final AtomicCounter logOrderMessages;
    private final AtomicCounter logOrderExpired;
    private final AtomicCounter logOrderLagBytes;
    private final AtomicCounter sharedStreamBytes;
    private final AtomicCounter sharedStreamReaders;
    private final AtomicCounter filters;
    private final AtomicCounter filterExamined;
    private final AtomicCounter filterPassed;
    private final AtomicCounter watchPatterns;
    private final AtomicCounter watchBytes;
    private final AtomicCounter routedMessages;
    private final AtomicCounter routerOverflows;
    private final AtomicCounter checkpointRunning;
    private final AtomicCounter snapshotPosition;
    private final AtomicCounter slaves;
    private final AtomicCounter slaveLagBytes;
    private final AtomicCounter slaveLagNs;
    private final AtomicCounter shippedBytes;
    private final AtomicCounter repairedRecords;
    private final AtomicCounter stepsStored;
    private final AtomicCounter stepsRefused;
    private final AtomicCounter accessRefusals;
    private final AtomicCounter quotaHits;
    private final AtomicCounter plainSessions;
    private final AtomicCounter policyVersion;

    public BrokerCounters(final CounterFactory factory)
    {
        this.factory = factory;
        slabReleased = factory.newCounter(TYPE_SLAB_RELEASED, "slab bytes released");
        ringUsed = factory.newCounter(TYPE_RING_USED, "ring events in use");
        sessions = factory.newCounter(TYPE_SESSIONS, "sessions");
        pulls = factory.newCounter(TYPE_PULLS, "pulls");
        longPollsWoken = factory.newCounter(TYPE_LONG_POLLS_WOKEN, "long polls woken");
        invalidFrames = factory.newCounter(TYPE_INVALID_FRAMES, "invalid frames");
        ingressBackPressure = factory.newCounter(TYPE_INGRESS_BACK_PRESSURE, "ingress back-pressure");
        repliesBlocked = factory.newCounter(TYPE_REPLIES_BLOCKED, "replies blocked");
        forces = factory.newCounter(TYPE_FORCES, "forces");
        errors = factory.newCounter(TYPE_ERRORS, "errors");
        sessionsRefused = factory.newCounter(TYPE_SESSIONS_REFUSED, "sessions refused");
        slowClients = factory.newCounter(TYPE_SLOW_CLIENTS, "slow clients");
        ringFull = factory.newCounter(TYPE_RING_FULL, "ring full");
        slabFull = factory.newCounter(TYPE_SLAB_FULL, "slab full");
        repairedBlocks = factory.newCounter(TYPE_REPAIRED_BLOCKS, "consume queue blocks repaired");
        remadeIndexFiles = factory.newCounter(TYPE_REMADE_INDEX_FILES, "key index files rebuilt");
        checkpointPosition = factory.newCounter(TYPE_CHECKPOINT, "checkpoint position");
        durableMarks = factory.newCounter(TYPE_DURABLE_MARKS, "durable marks");
        corruptRecords = factory.newCounter(TYPE_CORRUPT_RECORDS, "corrupt records");
        segmentsRemoved = factory.newCounter(TYPE_SEGMENTS_REMOVED, "segments removed");
        prefetchedBytes = factory.newCounter(TYPE_PREFETCHED_BYTES, "prefetched bytes");
        logOrderReaders = factory.newCounter(TYPE_LOG_ORDER_READERS, "readers in log order");
        logOrderMessages = factory.newCounter(TYPE_LOG_ORDER_MESSAGES, "messages sent in log order");
        logOrderExpired = factory.newCounter(TYPE_LOG_ORDER_EXPIRED, "expired pulls in log order");
        logOrderLagBytes = factory.newCounter(TYPE_LOG_ORDER_LAG_BYTES, "lag in log order, bytes");
        sharedStreamBytes = factory.newCounter(TYPE_SHARED_STREAM_BYTES, "bytes sent in the shared stream");
        sharedStreamReaders = factory.newCounter(TYPE_SHARED_STREAM_READERS, "readers of the shared stream");
        filters = factory.newCounter(TYPE_FILTERS, "filters");
        filterExamined = factory.newCounter(TYPE_FILTER_EXAMINED, "messages examined by filters");
        filterPassed = factory.newCounter(TYPE_FILTER_PASSED, "messages passed by filters");
        watchPatterns = factory.newCounter(TYPE_WATCH_PATTERNS, "watched patterns");
        watchBytes = factory.newCounter(TYPE_WATCH_BYTES, "watch lists, bytes");
        routedMessages = factory.newCounter(TYPE_ROUTED_MESSAGES, "messages matched against watch lists");
        routerOverflows = factory.newCounter(TYPE_ROUTER_OVERFLOWS, "overflows of matches");
        checkpointRunning = factory.newCounter(TYPE_CHECKPOINT_RUNNING, "checkpoint running");
        snapshotPosition = factory.newCounter(TYPE_SNAPSHOT, "started from snapshot");
        slaves = factory.newCounter(TYPE_SLAVES, "slaves");
        slaveLagBytes = factory.newCounter(TYPE_SLAVE_LAG_BYTES, "slave lag bytes");
        slaveLagNs = factory.newCounter(TYPE_SLAVE_LAG_TIME, "slave lag ns");
        shippedBytes = factory.newCounter(TYPE_SHIPPED_BYTES, "shipped bytes");
        repairedRecords = factory.newCounter(TYPE_REPAIRED_RECORDS, "records repaired");
        stepsStored = factory.newCounter(TYPE_STEPS_STORED, "steps stored");
        stepsRefused = factory.newCounter(TYPE_STEPS_REFUSED, "steps refused");
        accessRefusals = factory.newCounter(TYPE_ACCESS_REFUSALS, "access refusals");
        quotaHits = factory.newCounter(TYPE_QUOTA_HITS, "quota hits");
        plainSessions = factory.newCounter(TYPE_PLAIN_SESSIONS, "plain sessions");
        policyVersion = factory.newCounter(TYPE_POLICY_VERSION, "policy version");
    }

    public AtomicCounter sessions()
    {
        return sessions;
    }

    public AtomicCounter pulls()
    {
        return pulls;
    }

    public AtomicCounter logOrderReaders()
    {
        return logOrderReaders;
    }

    public AtomicCounter logOrderExpired()
    {
        return logOrderExpired;
    }

    public AtomicCounter logOrderMessages()
    {
        return logOrderMessages;
    }

    public AtomicCounter sharedStreamBytes()
    {
        return sharedStreamBytes;
    }

    public AtomicCounter sharedStreamReaders()
    {
        return sharedStreamReaders;
    }

    public AtomicCounter logOrderLagBytes()
    {
        return logOrderLagBytes;
    }

    public AtomicCounter prefetchedBytes()
    {
        return prefetchedBytes;
    }

    public AtomicCounter filters()
    {
        return filters;
    }

    public AtomicCounter filterExamined()
    {
        return filterExamined;
    }

    public AtomicCounter filterPassed()
    {
        return filterPassed;
    }

    public AtomicCounter watchPatterns()
    {
        return watchPatterns;
    }

    public AtomicCounter watchBytes()
    {
        return watchBytes;
    }

    public AtomicCounter routedMessages()
    {
        return routedMessages;
    }

    public AtomicCounter routerOverflows()
    {
        return routerOverflows;
    }

    public AtomicCounter longPollsWoken()
    {
        return longPollsWoken;
    }

    public AtomicCounter invalidFrames()
    {
        return invalidFrames;
    }

    public AtomicCounter ingressBackPressure()
    {
        return ingressBackPressure;
    }

    public AtomicCounter repliesBlocked()
    {
        return repliesBlocked;
    }

    public AtomicCounter forces()
    {
        return forces;
    }

    public AtomicCounter errors()
    {
        return errors;
    }

    public AtomicCounter slowClients()
    {
        return slowClients;
    }

    public AtomicCounter sessionsRefused()
    {
        return sessionsRefused;
    }

    public AtomicCounter slabReleased()
    {
        return slabReleased;
    }

    public AtomicCounter ringUsed()
    {
        return ringUsed;
    }

    public AtomicCounter ringFull()
    {
        return ringFull;
    }

    public AtomicCounter remadeIndexFiles()
    {
        return remadeIndexFiles;
    }

    public AtomicCounter repairedBlocks()
    {
        return repairedBlocks;
    }

    public AtomicCounter slabFull()
    {
        return slabFull;
    }

    public AtomicCounter checkpointPosition()
    {
        return checkpointPosition;
    }

    public AtomicCounter durableMarks()
    {
        return durableMarks;
    }

    public AtomicCounter corruptRecords()
    {
        return corruptRecords;
    }

    public AtomicCounter segmentsRemoved()
    {
        return segmentsRemoved;
    }

    public AtomicCounter checkpointRunning()
    {
        return checkpointRunning;
    }

    public AtomicCounter snapshotPosition()
    {
        return snapshotPosition;
    }

    public AtomicCounter slaves()
    {
        return slaves;
    }

    public AtomicCounter slaveLagBytes()
    {
        return slaveLagBytes;
    }

    public AtomicCounter slaveLagNs()
    {
        return slaveLagNs;
    }

    public AtomicCounter shippedBytes()
    {
        return shippedBytes;
    }

    public AtomicCounter repairedRecords()
    {
        return repairedRecords;
    }

    public AtomicCounter stepsStored()
    {
        return stepsStored;
    }

    public AtomicCounter stepsRefused()
    {
        return stepsRefused;
    }

    public AtomicCounter accessRefusals()
    {
        return accessRefusals;
    }

    public AtomicCounter quotaHits()
    {
        return quotaHits;
    }

    public AtomicCounter plainSessions()
    {
        return plainSessions;
    }

    public AtomicCounter policyVersion()
    {
        return policyVersion;
    }

    /** A counter that a feature keeps. */
    public AtomicCounter newCounter(final int typeId, final String label)
    {
        return factory.newCounter(typeId, label);
    }

    public AtomicCounter maxCycleTime(final String roleName)
    {
        return factory.newCounter(TYPE_MAX_CYCLE_TIME, "max cycle time ns: " + roleName);
    }

    public AtomicCounter allocatedBytes(final String threadName)
    {
        return factory.newCounter(TYPE_ALLOCATED_BYTES, "allocated bytes: " + threadName);
    }
}
