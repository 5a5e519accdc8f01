package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2IntHashMap;

import java.util.List;
import java.util.stream.LongStream;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * One attempt of an instance to copy, from a bookmark that it has read up to the first failure or the next review.
 * <ol>
 * <li>A subscriber in log order connects, which proves that the source's log continues the bookmark.
 * <li>{@link OldValues} are copied, if some are left.
 * <li>The log is copied. Without copies, a bookmark is stored three times in the takeover time.
 * <li>If a run of the {@link TopicReview} is due, a last bookmark is stored.
 * </ol>
 * After a failure of the source, the messages before it are still stored.
 */
final class Tenure implements Phase, MessageHandler, SubscriptionListener
{
    private static final int POLL_LIMIT = 1024;
    private static final int BEATS = 3;
    private static final long SILENCE_NS = SECONDS.toNanos(10);
    /** The transport does not show how far a long copy has got, so its time is that of a link of 128 kbit/s. */
    private static final int SLOW_BYTES_PER_SECOND = 16 * 1024;
    private static final long NOT_REACHED = -1;

    private final Int2IntHashMap topicIndexes = new Int2IntHashMap(-1);
    private final RelaySetup setup;
    private final RelayStatus status;
    private final List<String> valueTopics;
    private final TopicReview review;
    private final BookmarkMessage bookmark;
    private final LogSubscriber source;
    private final CopySender sender;
    private final OriginMark[] marks;
    private OldValues oldValues;
    private RelayFault sourceFailure;
    /** Once a review is due: no message is left between the bookmark and this position. */
    private long reachedPosition = NOT_REACHED;
    private boolean hasLastStep;
    private boolean hasRead;
    private long beatNs;
    private long answeredNs;
    /** The time that the longest unanswered copy may take on the link, and the position of the last long one. */
    private long transferNs;
    private long longPosition;
    // These fields describe the last message that the sender has got.
    private int addedTopicIndex;
    private int addedQueueId;
    private int addedLength;
    private long addedPosition;

    /** @param sendsSingly as in {@link CopySender}. */
    Tenure(
        final RelaySetup setup,
        final RelayStatus status,
        final RelayStartup startup,
        final TopicReview review,
        final long instance,
        final boolean sendsSingly,
        final long nowNs)
    {
        final TargetState target = startup.state();
        this.setup = setup;
        this.status = status;
        this.review = review;
        valueTopics = startup.valueTopics();
        bookmark = target.bookmark();
        bookmark.instance = instance;
        bookmark.addTargetLogIds(target);
        marks = new OriginMark[setup.topics().size()];
        beatNs = nowNs + setup.takeoverNs() / BEATS;
        answeredNs = nowNs;
        source = new LogSubscriber(setup.source(), setup.subscription().from(bookmark.bookmark()).listener(this));
        source.limitsHandler(this::onLimits);
        sender = new CopySender(setup, status, target, target.end(), bookmark, sendsSingly);
    }

    @Override
    public int poll(final long nowNs)
    {
        int workCount = sender.poll();
        answeredNs = workCount > 0 || sender.isIdle() ? nowNs : answeredNs;
        transferNs = transferNs > 0 && status.position() < longPosition ? transferNs : 0;
        try
        {
            workCount += null == sourceFailure && !isReviewDue() ? pollSource(nowNs) : 0;
        }
        catch (final PerigeeException ex)
        {
            sourceFailure = RelayFault.ofSubscriber(setup, source, ex, bookmark.storeTimeMs);
        }
        if ((sender.isOpen() || isReviewDue() && !hasLastStep) && sender.hasRoom())
        {
            hasLastStep = isReviewDue();
            sender.seal(false);
            beatNs = nowNs + setup.takeoverNs() / BEATS;
        }
        return workCount;
    }

    @Override
    public boolean isAtRest()
    {
        return RelayStatus.Role.ACTIVE == status.role() && sender.isIdle() && !sender.isOpen() && !isReviewDue() &&
            BookmarkMessage.NO_VALUES == bookmark.valuesPosition;
    }

    @Override
    public boolean isEnded()
    {
        return (null != failure() || hasLastStep) && sender.isIdle() && !sender.isOpen();
    }

    @Override
    public RelayFault failure()
    {
        return null != sender.failure() ? sender.failure() : sourceFailure;
    }

    boolean hasRefusedMessage()
    {
        return sender.hasRefusedMessage();
    }

    /** Null unless the sender has found the message that the target refuses. */
    TopicReview.Refusal refusal()
    {
        return !hasRefusedMessage() || null == sender.failure().reset() ? null :
            new TopicReview.Refusal(sender.failure().code(), addedTopicIndex, addedQueueId, addedPosition, addedLength);
    }

    long reachedPosition()
    {
        return reachedPosition;
    }

    @Override
    public RelayFault fault(final long nowNs)
    {
        if (null == sourceFailure && ErrorCode.OK != source.fault())
        {
            return RelayFault.atSource(setup, source.fault(), source.faultDetail());
        }
        if (nowNs - answeredNs > SILENCE_NS + transferNs)
        {
            return RelayFault.atTarget(setup, ErrorCode.BROKER_UNREACHABLE, "copies have waited for more than 10 s");
        }
        if (source.isConnected() && 0 == source.confirmedTerm() && 0 == source.lagBytes())
        {
            return RelayFault.atSource(setup, ErrorCode.NOT_MASTER, "the relay has read all that this replica has")
                .withFix("Start the master or leader, or let the relay reach it.");
        }
        return null == oldValues || null != sender.fault() ? sender.fault() : oldValues.fault();
    }

    @Override
    public void onConnected()
    {
        final Bookmark start = source.bookmark();
        topicIndexes.clear();
        for (int i = 0; i < marks.length; i++)
        {
            final RelaySetup.Topic topic = setup.topics().get(i);
            final String origin = OriginMark.place(setup.sourceBroker(), start.logId(), topic.source());
            final List<String> targets = LongStream.of(bookmark.targetLogIds())
                .mapToObj((id) -> OriginMark.place(setup.targetBroker(), id, topic.target())).toList();
            marks[i] = new OriginMark(origin, targets, setup.isArchive());
            topicIndexes.put(source.topicId(topic.source()), i);
        }
        // The open step is sealed with these, and its position is valid in the log that has just accepted it.
        bookmark.logId = start.logId();
        bookmark.lastTopicId = start.lastTopicId();
    }

    @Override
    public void onMessage(final RecordView message)
    {
        if (isReviewDue())
        {
            return;
        }
        if (!hasRead)
        {
            hasRead = true;
            status.onWaitingMessage(message.storeTimestampMs());
            bookmark.completeMs = message.storeTimestampMs();
        }
        if (message.position() >= review.nextPosition())
        {
            reachedPosition = message.position();
            source.stopPoll();
            return;
        }
        add(topicIndexes.get(message.topicId()), message);
        bookmark.position = message.position();
        bookmark.term = message.term();
        bookmark.storeTimeMs = message.storeTimestampMs();
        bookmark.completeMs = bookmark.storeTimeMs;
        if (sender.isFull())
        {
            source.stopPoll();
        }
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(source, oldValues, sender);
    }

    private boolean isReviewDue()
    {
        return NOT_REACHED != reachedPosition;
    }

    /** The body of the record starts with the number of keys. */
    private void onLimits(final RecordView record)
    {
        if (!isReviewDue() &&
            review.onLastValues(topicIndexes.get(record.topicId()), 0 != record.buffer().getInt(record.bodyOffset())))
        {
            bookmark.position = record.position();
            bookmark.term = record.term();
            reachedPosition = bookmark.nextPosition();
            source.stopPoll();
        }
    }

    private void add(final int topicIndex, final RecordView message)
    {
        addedTopicIndex = topicIndex;
        addedQueueId = message.queueId();
        addedLength = message.keysLength() + message.propertiesLength() + message.bodyLength();
        addedPosition = message.position();
        if (addedLength >= SLOW_BYTES_PER_SECOND)
        {
            transferNs = Math.max(transferNs, SECONDS.toNanos(addedLength / SLOW_BYTES_PER_SECOND));
            longPosition = addedPosition;
        }
        sender.add(topicIndex, message, marks[topicIndex]);
    }

    private int pollSource(final long nowNs)
    {
        final boolean mayCopy = sender.hasRoom() && !sender.isOpen();
        final boolean hasOldValues = BookmarkMessage.NO_VALUES != bookmark.valuesPosition;
        final int count = source.poll(this, mayCopy && !hasOldValues ? POLL_LIMIT : 0);
        if (!mayCopy || !source.isConnected() || isReviewDue())
        {
            return count;
        }
        if (0 == review.nextPosition() || !hasOldValues && hasReachedReview())
        {
            reachedPosition = review.nextPosition();
            return count + 1;
        }
        if (hasOldValues)
        {
            return copyOldValues();
        }
        if ((nowNs - beatNs >= 0 || RelayStatus.Role.ACTIVE != status.role()) && !sender.isOpen() && sender.hasRoom())
        {
            beat(nowNs);
        }
        return count;
    }

    /** The position of the review may lie within the last record of the log, which no bookmark passes. */
    private boolean hasReachedReview()
    {
        return source.bookmarkPosition() >= review.nextPosition() ||
            TopicReview.NEVER != review.nextPosition() && 0 == source.lagBytes() && 0 != source.confirmedTerm();
    }

    /** Store a bookmark without copies, which passes the records of other topics and keeps a standby waiting. */
    private void beat(final long nowNs)
    {
        final boolean isCaughtUp = 0 == source.lagBytes();
        // The end of a slave or follower may be old, and another instance may reach the leader.
        if (isCaughtUp ? 0 != source.confirmedTerm() && (nowNs - beatNs >= 0 || sender.isIdle()) : nowNs - beatNs >= 0)
        {
            bookmark.moveTo(source.bookmark());
            bookmark.completeMs = isCaughtUp ? setup.source().epochClock().time() : bookmark.completeMs;
            beatNs = nowNs + setup.takeoverNs() / BEATS;
            sender.seal(isCaughtUp);
        }
    }

    private int copyOldValues()
    {
        if (null == oldValues && !valueTopics.isEmpty())
        {
            oldValues = new OldValues(setup, valueTopics, bookmark.valuesPosition, bookmark.nextPosition());
        }
        int count = 0;
        while (count < POLL_LIMIT && !sender.isFull() && (null == oldValues || oldValues.poll()))
        {
            final StoredMessage value = null == oldValues ? null : oldValues.next();
            if (null == value)
            {
                bookmark.valuesPosition = BookmarkMessage.NO_VALUES;
                return count + 1;
            }
            add(topicIndexes.get(source.topicId(value.topic())), value.record());
            bookmark.valuesPosition = value.record().position() + 1;
            count++;
        }
        return count;
    }
}
