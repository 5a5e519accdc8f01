package io.perigee.broker.everything.world;

import io.perigee.broker.Broker;
import io.perigee.broker.LogAccess;
import io.perigee.broker.everything.check.BrokerLog;
import io.perigee.broker.everything.check.Checker;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Stored;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.simulation.SimulatedReplica;
import io.perigee.journal.JournalContext;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.record.EntryReader;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.RecordType;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.access.SystemTopics;

import java.util.HashSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Reports each record of a broker to the checker when it is first committed, which is before any client can see it. */
public final class LogObserver
{
    /** The positions of the recalls that no damage has hit. */
    public final TreeSet<Long> intactRecalls = new TreeSet<>();

    /** A longer log may lose records before their retention has passed. Only a choice of the operator lowers it. */
    long keptLength = Long.MAX_VALUE;

    private final Checker checker;
    private final BrokerLog log;
    private final TreeMap<Long, Observed> observed = new TreeMap<>();
    private final Set<Long> damaged = new HashSet<>();
    private final RecordView view = new RecordView();
    private final EntryReader entries = new EntryReader();
    private Broker source;
    private String boot;
    private LogReader reader;
    private long startPosition;
    private long highestPosition;
    private long storeMs;
    private long storeNs;
    private long safePosition = Long.MAX_VALUE;

    private record Observed(int crc, long endPosition)
    {
    }

    LogObserver(final Checker checker, final String broker)
    {
        this.checker = checker;
        log = checker.log(broker);
    }

    /** The next start may lack acknowledged messages from a position on. */
    public void mayLoseFrom(final long position)
    {
        safePosition = Math.min(safePosition, position);
    }

    /** The only copy of a record is damaged. */
    public void onDamaged(final long position)
    {
        damaged.add(position);
        log.onDamaged(position);
    }

    /** Called after each step of a master or leader. */
    void follow(final SimulatedReplica replica, final boolean isMember, final int segmentLength)
    {
        final Broker broker = replica.broker();
        final CommitLog commitLog = LogAccess.of(broker);
        if (broker != source)
        {
            source = broker;
            boot = replica.address() + " " + replica.context().transport().address().bootIdLow() + " " +
                replica.context().transport().address().bootIdHigh();
            reader = commitLog.newReader();
            if (!isMember)
            {
                compare(commitLog.recoveredPosition());
            }
        }
        // A master ships forced records before it commits them, and its slaves deliver them.
        final long endPosition =
            Math.max(broker.commitPosition(), isMember ? 0 : replica.context().positions().durable().get());
        while (log.endPosition < endPosition)
        {
            final long position = log.endPosition;
            checker.require(reader.verifiedAt(position) > 0, Verdict.LOST, () -> "no record at " + position);
            reader.loadBody();
            log.endPosition = RecordLayout.nextPosition(reader.endPosition(), segmentLength);
            observed.put(position, new Observed(RecordLayout.crc(reader.buffer(), reader.offset()), log.endPosition));
            onRecord(position);
            reader.release();
        }
        highestPosition = Math.max(highestPosition, replica.endPosition());
        // A removal is final with its checkpoint. The queues are trimmed from then on, before the segment leaves.
        final long minPosition = Math.max(commitLog.minPosition(), commitLog.checkpoints().current().minPosition());
        if (startPosition != minPosition)
        {
            startPosition = minPosition;
            checker.note(() -> log.broker + " starts at " + startPosition);
            if (highestPosition - startPosition < keptLength)
            {
                log.requireAge(startPosition, replica.context().journal().get(JournalContext.RETENTION_TIME));
            }
            log.onRemoved(startPosition);
        }
    }

    /** Find the end of the part that a new master shares with the former one. */
    private void compare(final long recoveredPosition)
    {
        while (!observed.isEmpty() && (observed.lastKey() >= recoveredPosition || !hasRecord(observed.lastKey())))
        {
            observed.pollLastEntry();
        }
        reader.release();
        final long shared = observed.isEmpty() ? 0 : observed.lastEntry().getValue().endPosition;
        if (shared < log.endPosition)
        {
            log.onTakenBack(shared, safePosition);
            intactRecalls.tailSet(shared).clear();
            storeMs = 0;
        }
        safePosition = Long.MAX_VALUE;
    }

    private boolean hasRecord(final long position)
    {
        final int length = reader.verifiedAt(position);
        return length > 0 ? observed.get(position).crc == RecordLayout.crc(reader.buffer(), reader.offset()) :
            LogReader.NO_RECORD == length || damaged.contains(position);
    }

    private void onRecord(final long position)
    {
        final RecordView record = view.wrap(reader.buffer(), reader.offset());
        checkStoreTime(record);
        switch (record.type())
        {
            case RecordType.TERM -> log.onTerm(position, boot);
            case RecordType.TOPIC -> log.onTopic(record.topicId(), record.buffer().getStringWithoutLengthAscii(
                record.bodyOffset() + Long.BYTES, record.bodyLength() - Long.BYTES), position);
            case RecordType.TOPIC_DELETE -> log.onTopicDeleted(record.topicId(), position);
            case RecordType.LAST_VALUES -> log.onLastValues(record.topicId(), position);
            case RecordType.MESSAGE -> onMessage(record, record.queueOffset(), position);
            case RecordType.TIMER, RecordType.TIMER_COPY, RecordType.HALF, RecordType.DELAYED ->
                onMessage(record, Stored.WAITING, position);
            case RecordType.BATCH, RecordType.PACKED_BATCH -> onBatch(position);
            default -> checker.note(() -> log.broker + " commits type " + record.type() + " @" + position);
        }
    }

    /** The milliseconds follow the steps of the clock, but the messages of one millisecond keep their order. */
    private void checkStoreTime(final RecordView record)
    {
        if (RecordType.isOfQueues(record.type()))
        {
            checker.require(record.storeTimestampMs() != storeMs || record.storeTimestampNs() >= storeNs,
                Verdict.REORDERED, () -> "a store time goes back from " + storeNs + " at " + record);
        }
        storeNs = record.storeTimestampMs() == storeMs ?
            Math.max(storeNs, record.storeTimestampNs()) : record.storeTimestampNs();
        storeMs = record.storeTimestampMs();
    }

    private void onBatch(final long position)
    {
        entries.wrap(reader.buffer(), reader.offset(), reader.length(), position);
        for (int at = entries.firstOffset(); entries.moveTo(at); at = entries.endOffset())
        {
            onMessage(entries.expand(), entries.queueOffset(), position);
        }
    }

    private void onMessage(final RecordView record, final long offset, final long position)
    {
        // A recall has no topic.
        if (0 == record.topicId())
        {
            intactRecalls.add(position);
        }
        else if (RecordType.TIMER_COPY == record.type() && record.reconsumeCount() < 0)
        {
            // The copy of a long message that was recalled has no payload, and delivers nothing.
            checker.note(() -> log.broker + " commits a remnant @" + position);
        }
        else if (RecordType.TIMER_COPY == record.type() && checker.sends.identify(record).hasEntered(
            log.topicName(record.topicId())))
        {
            // A timer that has overtaken a damaged one is moved with its recall until the cursor passes both.
            checker.note(() -> log.broker + " commits the copy of a delivered timer @" + position);
        }
        else if (String.valueOf(log.topicName(record.topicId())).startsWith(SystemTopics.WARM_UP_PREFIX))
        {
            checker.note(() -> log.broker + " commits a scratch message @" + position);
        }
        else if (Stored.WAITING == offset || !log.isTapped(record, position))
        {
            final Sent sent = checker.sends.onStamped(record, log.topicName(record.topicId()));
            log.onRecord(sent, record.topicId(), record.queueId(), offset, position);
        }
    }
}
