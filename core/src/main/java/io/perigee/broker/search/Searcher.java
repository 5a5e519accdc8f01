package io.perigee.broker.search;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.request.RequestKind;
import io.perigee.broker.session.Rights;
import io.perigee.broker.state.PlainMessages;
import io.perigee.broker.state.ReplicaState;
import io.perigee.broker.topic.Topic;
import io.perigee.broker.topic.TopicQueue;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.index.KeyIndex;
import io.perigee.journal.index.KeyLookup;
import io.perigee.journal.log.CommitLog;
import io.perigee.journal.log.LogReader;
import io.perigee.journal.log.MessageReader;
import io.perigee.journal.log.RepairingReader;
import io.perigee.journal.queue.ConsumeQueue;
import io.perigee.journal.queue.ConsumeQueueEntry;
import io.perigee.journal.record.MessageCursor;
import io.perigee.journal.storage.JournalException;
import io.perigee.pipeline.Duty;
import io.perigee.pipeline.Position;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.RecordSearch;
import io.perigee.protocol.Staleness;
import org.agrona.concurrent.EpochClock;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

import static io.perigee.broker.config.BrokerContext.FULL_DISK_PAUSE_NS;
import static io.perigee.journal.record.RecordTimes.US_PER_MS;
import static io.perigee.platform.idle.WaitPlan.FOREVER;

/**
 * Keeps the index of the keys and does the searches that clients ask for, one after the other, each in bounded slices.
 * Part of housekeeping. What it names was dispatched, so it can be pulled, and was read and found to be whole.
 */
public final class Searcher implements Duty
{
    /** How often the index follows the log without searches, so that housekeeping can rest in between. */
    private static final long FOLLOW_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(20);
    /** How often it reads a slice of what was in the log at the start, so that this leaves the cores to messages. */
    private static final long CATCH_UP_INTERVAL_NS = TimeUnit.MILLISECONDS.toNanos(2);
    /** How long a search waits for the index to catch up. */
    static final long MAX_WAIT_NS = TimeUnit.SECONDS.toNanos(1);
    /** How long the search for a bound waits for the messages that were appended before it. */
    private static final long MAX_DISPATCH_WAIT_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /**
     * Slices of new records that the index takes in one cycle. Other duties may wait for the disk in each cycle, and
     * records that have left the tail window meanwhile must be read from the disk.
     */
    private static final int SLICES_PER_CYCLE = 64;
    private static final int PROBES_PER_SLICE = 4;
    /** Messages whose lengths are added up; those of more messages are estimated from as many. */
    private static final int MAX_SAMPLES = 256;
    private static final int SAMPLES_PER_SLICE = 32;

    private final SearchRequestPool requests;
    private final KeyIndex index;
    private final KeyLookup lookup;
    private final LongSupplier offeredPosition;
    private final LogReader log;
    private final MessageReader reader;
    private final RepairingReader repairing;
    private final TopicTable topics;
    private final long startPosition;
    private final Position commit;
    private final Position dispatch;
    private final PlainMessages plainMessages;
    private final Position durable;
    private final AtomicCounter remadeFiles;
    private final EpochClock epochClock;
    private final ReplicaState replica;
    private final TimeSearch byTime = new TimeSearch();
    private final BoundSearch bound = new BoundSearch();
    private final CommitLog commitLog;
    private final ConsumeQueueEntry entry = new ConsumeQueueEntry();
    private SearchRequest search;
    private boolean isLookingUp;
    private long targetPosition;
    private long deadlineNs;
    private int readResult;
    private long low;
    private long high;
    private int sampleCount;
    private long sampledBytes;
    private long nextFollowNs;
    private long fullUntilNs;

    public Searcher(
        final BrokerContext ctx,
        final SearchRequestPool requests,
        final KeyIndex index,
        final LongSupplier offeredPosition,
        final CommitLog commitLog,
        final TopicTable topics,
        final long startPosition)
    {
        this.startPosition = startPosition;
        this.requests = requests;
        this.index = index;
        this.offeredPosition = offeredPosition;
        this.lookup = index.newLookup();
        this.commitLog = commitLog;
        this.log = commitLog.newReader();
        this.reader = new MessageReader(log);
        this.repairing = new RepairingReader(commitLog, log);
        this.topics = topics;
        this.commit = ctx.positions().commit();
        this.dispatch = ctx.positions().dispatch();
        this.plainMessages = ctx.positions().plainMessages();
        this.durable = ctx.positions().durable();
        this.remadeFiles = ctx.counters().remadeIndexFiles();
        this.epochClock = ctx.epochClock();
        this.replica = ctx.replica();
    }

    @Override
    public void onStart(final long nowNs)
    {
        nextFollowNs = nowNs;
        fullUntilNs = nowNs;
    }

    @Override
    public int perform(final long nowNs)
    {
        int workCount = follow(nowNs);
        if (null == search)
        {
            search = requests.forHousekeeping.poll();
            if (null != search)
            {
                begin(nowNs);
                workCount++;
            }
        }
        if (null != search)
        {
            workCount++;
            final boolean isDone = isDone(nowNs);
            reader.release();
            if (isDone)
            {
                final SearchRequest done = search;
                search = null;
                done.transition(SearchRequest.State.ANSWERED);
            }
        }

        return workCount;
    }

    @Override
    public long dueInNs(final long nowNs)
    {
        return index.indexedPosition() < startPosition && nextFollowNs - nowNs > 0 ? nextFollowNs - nowNs : FOREVER;
    }

    @Override
    public String roleName()
    {
        return "search";
    }

    /**
     * Let the index follow the log: all the time while a search waits for it or messages come faster than a slice takes
     * them in, else now and then.
     */
    private int follow(final long nowNs)
    {
        final boolean isWaiting = null != search && !isLookingUp && null == search.delayed && !search.isBound();
        final boolean isPressed = log.isPressed(index.indexedPosition(), offeredPosition.getAsLong());
        if (nowNs - nextFollowNs < 0 && !isWaiting && !isPressed || nowNs - fullUntilNs < 0)
        {
            return 0;
        }

        try
        {
            // Unless a search waits, the index only fills in what it has missed of the records that it was offered.
            // In this order: what follows the start of the plain messages must be so up to the limit.
            final long limit = Math.min(dispatch.get(), isWaiting ? Long.MAX_VALUE : offeredPosition.getAsLong());
            final int workCount = followUpTo(limit, plainMessages.startPosition());
            if (index.indexedPosition() >= limit)
            {
                nextFollowNs = nowNs + FOLLOW_INTERVAL_NS;
            }
            else if (index.indexedPosition() < startPosition)
            {
                nextFollowNs = nowNs + CATCH_UP_INTERVAL_NS;
            }
            remadeFiles.setRelease(index.discardedFiles());
            return workCount;
        }
        catch (final JournalException ex)
        {
            if (JournalException.Kind.FULL != ex.kind())
            {
                throw ex;
            }
            // Nothing is lost: it goes on with the same block, and what is not in a file is in memory or in the log.
            fullUntilNs = nowNs + FULL_DISK_PAUSE_NS;
            return 0;
        }
    }

    private int followUpTo(final long limit, final long plainPosition)
    {
        int workCount = 0;
        for (int i = 0; i < SLICES_PER_CYCLE; i++)
        {
            final int sliceCount = index.doWork(limit, plainPosition, durable.get());
            workCount += sliceCount;
            if (0 == sliceCount || index.indexedPosition() < startPosition)
            {
                break;
            }
        }
        return workCount;
    }

    private void begin(final long nowNs)
    {
        isLookingUp = false;
        targetPosition = !search.isBound() ? dispatch.get() :
            BoundSearch.isPast(search) ? search.appendPosition : commit.get();
        deadlineNs = nowNs + MAX_WAIT_NS;
        final ConsumeQueue queue = queue();
        if (null != queue)
        {
            beginIn(queue, 0);
        }
    }

    private void beginIn(final ConsumeQueue queue, final long minOffset)
    {
        final boolean isByOffset =
            SearchRequest.KIND_BACKLOG == search.kind || SearchRequest.KIND_OFFSET_BOUND == search.kind;
        final long first = Math.max(minOffset, isByOffset ? search.position : 0);
        high = queue.maxOffset();
        low = Math.min(high, Math.max(first, queue.minOffset()));
        byTime.begin(low, high, search.beginTimestampMs, epochClock.time());
        sampleCount = 0;
        sampledBytes = 0;
    }

    private boolean isDone(final long nowNs)
    {
        // The sequencer has admitted a list of delayed messages, which must end its pass.
        if (SearchRequest.KIND_POSITION != search.kind && null == search.delayed && isDenied(search.topicId))
        {
            return true;
        }

        return switch (search.kind)
        {
            case SearchRequest.KIND_KEY, SearchRequest.KIND_UNIQUE_ID -> isFoundByKey(nowNs);
            case SearchRequest.KIND_POSITION -> isFoundByPosition(nowNs);
            case SearchRequest.KIND_TIME, SearchRequest.KIND_BACKLOG -> isFoundIn(queue(), nowNs);
            case SearchRequest.KIND_TIME_BOUND, SearchRequest.KIND_OFFSET_BOUND ->
                isLookingUp ? isBoundFound(nowNs) : beginBound(nowNs);
            case RecordSearch.DELAYED -> areDelayedListed(nowNs);
            default -> answer(ErrorCode.REQUEST_INVALID);
        };
    }

    private boolean areDelayedListed(final long nowNs)
    {
        final ErrorCode status = search.delayed.step(commit.get(), nowNs - deadlineNs < 0);
        return null != status && answer(status);
    }

    /** Answers a user without the right to a topic. Searches by time or offset show only places in a queue. */
    private boolean isDenied(final int topicId)
    {
        if (null == search.session.user)
        {
            return false;
        }

        final String topic = topics.nameOf(topicId);
        if (null == topic)
        {
            return answer(ErrorCode.TOPIC_NOT_FOUND);
        }

        final Rights rights = search.session.user.rights();
        final boolean isPlace =
            SearchRequest.KIND_TIME == search.kind || SearchRequest.KIND_BACKLOG == search.kind || search.isBound();
        if (isPlace ? rights.maySeeTopic(topic) : rights.mayReadAll(topic))
        {
            return false;
        }

        search.session.onRefusal(RequestKind.MESSAGE_QUERY.action(), topic, null, ErrorCode.ACCESS_DENIED);
        return answer(ErrorCode.ACCESS_DENIED);
    }

    private boolean isFoundByKey(final long nowNs)
    {
        if (null == topics.byId(search.topicId))
        {
            return answer(ErrorCode.TOPIC_NOT_FOUND);
        }
        if (!isLookingUp)
        {
            if (index.indexedPosition() < targetPosition)
            {
                return nowNs - deadlineNs >= 0 && answer(ErrorCode.INDEX_NOT_READY);
            }
            isLookingUp = true;
            lookup.key(search.kind, search.topicId, search.key, 0, search.keyLength)
                .begin(search.beginTimestampMs, search.endTimestampMs,
                    search.maxCount <= 0 ? SearchRequest.COUNT_DEFAULT : search.maxCount);
        }
        if (!lookup.doWork())
        {
            return false;
        }
        if (lookup.isDamaged() || lookup.hasLost())
        {
            return answer(lookup.isDamaged() ? ErrorCode.INDEX_NOT_READY : ErrorCode.CORRUPT);
        }
        if (lookup.hasGap())
        {
            return answer(ErrorCode.RECORD_AWAITED);
        }

        search.isCut = lookup.isCut();
        for (int i = 0; i < lookup.count(); i++)
        {
            if (reader.verifiedAt(lookup.position(i)) > 0)
            {
                addRow();
            }
        }
        return answer(ErrorCode.OK);
    }

    private boolean isFoundByPosition(final long nowNs)
    {
        if (search.position >= 0 && search.position < targetPosition &&
            RepairingReader.REPAIRING == repairing.readAround(search.position))
        {
            return nowNs - deadlineNs >= 0 && answer(ErrorCode.INDEX_NOT_READY);
        }
        if (search.position >= targetPosition || reader.verifiedAt(search.position) <= 0 ||
            !reader.message().isAtMessage() || null == topics.byId(reader.message().topicId()))
        {
            return answer(ErrorCode.MESSAGE_NOT_FOUND);
        }

        if (isDenied(reader.message().topicId()))
        {
            return true;
        }
        addRow();
        final MessageCursor message = reader.message();
        search.backlogBytes = message.keysLength() + message.propertiesLength() + message.bodyLength();
        return answer(ErrorCode.OK);
    }

    private boolean isFoundIn(final ConsumeQueue queue, final long nowNs)
    {
        if (null == queue)
        {
            return answer(null == topics.byId(search.topicId) ?
                ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND);
        }
        return SearchRequest.KIND_TIME == search.kind ? isFoundByTime(queue, nowNs) : isMeasured(queue, nowNs);
    }

    private boolean isFoundByTime(final ConsumeQueue queue, final long nowNs)
    {
        return probe(queue, nowNs) || byTime.isDone() && isFoundAt(queue, byTime.queueOffset(), nowNs);
    }

    /** Advance the search by time. Returns true if it is answered, because a message cannot be read. */
    private boolean probe(final ConsumeQueue queue, final long nowNs)
    {
        for (int i = 0; i < PROBES_PER_SLICE && !byTime.isDone(); i++)
        {
            if (!read(queue, byTime.probeOffset()))
            {
                return answerUnreadable(queue, byTime.probeOffset(), nowNs);
            }
            // Less the microseconds of the wanted time, a store time has its millisecond exactly if it is late enough.
            byTime.onProbe(Math.floorDiv(reader.message().storeTimestampUs() - search.position, US_PER_MS));
        }

        return false;
    }

    private boolean beginBound(final long nowNs)
    {
        final Topic topic = topics.byId(search.topicId);
        if (null == topic || SearchRequest.ALL_QUEUES != search.queueId && null == queue())
        {
            return answer(null == topic ? ErrorCode.TOPIC_NOT_FOUND : ErrorCode.QUEUE_NOT_FOUND);
        }

        final long endPosition = dispatch.get();
        if (endPosition < targetPosition && mayLackAcknowledged(endPosition))
        {
            return nowNs - deadlineNs >= 0 && answer(ErrorCode.INDEX_NOT_READY);
        }
        if (endPosition >= targetPosition || nowNs - (deadlineNs - MAX_WAIT_NS) >= MAX_DISPATCH_WAIT_NS)
        {
            isLookingUp = true;
            targetPosition = commitLog.minPosition();
            final boolean isKnown = targetPosition > 0 && targetPosition < endPosition &&
                (reader.verifiedAt(targetPosition, 0) > 0 || reader.isRecordValid());
            bound.begin(search, topic, targetPosition, endPosition,
                isKnown ? reader.message().storeTimestampUs() : Long.MAX_VALUE);
            beginIn(bound.queue(), 0);
        }

        return false;
    }

    /**
     * A queue that is too short would cut a period at an offset. After a start, the visible position is unknown until a
     * required slave or the master answers.
     */
    private boolean mayLackAcknowledged(final long endPosition)
    {
        final long visiblePosition = replica.visiblePosition;
        return SearchRequest.KIND_OFFSET_BOUND == search.kind && search.position > 0 &&
            (0 == visiblePosition || endPosition < visiblePosition);
    }

    private boolean isBoundFound(final long nowNs)
    {
        final ConsumeQueue queue = bound.queue();
        final boolean isByTime = SearchRequest.KIND_TIME_BOUND == search.kind;
        if (isByTime && !byTime.isDone())
        {
            return probe(queue, nowNs);
        }

        // While retention runs, the first record of the log says nothing about the removed messages of a queue.
        final boolean isTrimmed =
            targetPosition == commitLog.minPosition() && (0 == targetPosition || queue.isCompleteFrom(targetPosition));
        if (isByTime && low > 0 && byTime.queueOffset() == low && !isTrimmed ||
            !bound.tryAdd(isByTime ? byTime.queueOffset() : low, high))
        {
            return answer(ErrorCode.INDEX_NOT_READY);
        }
        if (null != bound.queue())
        {
            beginIn(bound.queue(), 0);
            return false;
        }
        bound.end(Staleness.NONE != replica.staleness(nowNs));

        return answer(ErrorCode.OK);
    }

    /** Add the lengths up, or estimate them from evenly spaced messages. */
    private boolean isMeasured(final ConsumeQueue queue, final long nowNs)
    {
        final long count = high - low;
        final int samples = (int)Math.min(MAX_SAMPLES, count);
        for (int i = 0; i < SAMPLES_PER_SLICE && sampleCount < samples; i++)
        {
            final long queueOffset = low + count * sampleCount / samples;
            readResult = queue.read(queueOffset, entry);
            if (ConsumeQueue.FOUND != readResult)
            {
                return answerUnreadable(queue, queueOffset, nowNs);
            }
            sampledBytes += Math.max(0, entry.length());
            sampleCount++;
        }
        if (sampleCount < samples || !isFoundAt(queue, low, nowNs))
        {
            return false;
        }

        if (count > 0 && search.rowCount > 0)
        {
            search.backlogBytes = Math.round((double)sampledBytes / samples * count);
            search.ageMs = Math.max(0, epochClock.time() - search.storeTimestampUs(0) / US_PER_MS);
        }
        return true;
    }

    private boolean isFoundAt(final ConsumeQueue queue, final long queueOffset, final long nowNs)
    {
        if (queueOffset >= queue.maxOffset())
        {
            search.addRow(-1, queueOffset, -1, search.topicId, search.queueId);
        }
        else if (read(queue, queueOffset))
        {
            addRow();
        }
        else
        {
            return answerUnreadable(queue, queueOffset, nowNs);
        }
        return answer(ErrorCode.OK);
    }

    private boolean read(final ConsumeQueue queue, final long queueOffset)
    {
        readResult = queue.read(queueOffset, entry);
        return ConsumeQueue.FOUND == readResult && reader.verifiedAt(entry.position(), entry.distance()) > 0;
    }

    /** The message was deleted just now, and the search restarts; or it is not readable yet; or it is damaged. */
    private boolean answerUnreadable(final ConsumeQueue queue, final long queueOffset, final long nowNs)
    {
        if (queueOffset < queue.minOffset())
        {
            beginIn(queue, 0);
            return false;
        }
        if (ConsumeQueue.FOUND == readResult && !entry.isLost() && log.isRemoved(entry.position()))
        {
            // The queue is not trimmed yet.
            beginIn(queue, queueOffset + 1);
            return false;
        }
        if (ConsumeQueue.NOT_READY == readResult || ConsumeQueue.FOUND == readResult && !entry.isLost() &&
            RepairingReader.LOST != repairing.read(entry.recordPosition()) && !reader.isRecordValid())
        {
            final boolean isAwaited = SearchRequest.KIND_BACKLOG == search.kind && replica.awaitsRepair;
            return nowNs - deadlineNs >= 0 && answer(isAwaited ? ErrorCode.RECORD_AWAITED : ErrorCode.INDEX_NOT_READY);
        }
        return SearchRequest.KIND_BACKLOG == search.kind ? answer(ErrorCode.CORRUPT) : passLost(queueOffset);
    }

    /** A lost message decides no search by time. Its offset can be the result, and its reader then gets the report. */
    private boolean passLost(final long queueOffset)
    {
        if (!byTime.isDone())
        {
            byTime.onUnknownTime();
            return false;
        }
        search.addRow(-1, queueOffset, -1, search.topicId, search.queueId);
        return answer(ErrorCode.OK);
    }

    private ConsumeQueue queue()
    {
        final Topic topic = topics.byId(search.topicId);
        final TopicQueue queue = null == topic ? null : topic.queue(search.queueId);
        return null == queue ? null : queue.consumeQueue();
    }

    private boolean answer(final ErrorCode status)
    {
        search.status = status.status();
        return true;
    }

    private void addRow()
    {
        final MessageCursor message = reader.message();
        search.addRow(message.position(), message.queueOffset(),
            message.storeTimestampUs(), message.topicId(), message.queueId());
    }
}
