package io.perigee.client.internal.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.StoredMessage;
import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.subscribe.LogSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;
import org.agrona.collections.Int2IntHashMap;

import java.util.List;
import java.util.stream.LongStream;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * One attempt of an instance to copy, from a bookmark that it has read up to the first failure.
 * <ol>
 * <li>A subscriber in log order connects, which proves that the source's log continues the bookmark.
 * <li>A new relay or a reset stores its first bookmark alone. A reset ends there.
 * <li>{@link OldValues} are copied, if some are left.
 * <li>The log is copied. Without copies, a bookmark is stored three times in the takeover time.
 * </ol>
 * After a failure of the source, the messages before it are still stored.
 */
final class Tenure implements MessageHandler, SubscriptionListener, AutoCloseable
{
    private static final int POLL_LIMIT = 1024;
    private static final int BEATS = 3;
    private static final long SILENCE_NS = SECONDS.toNanos(10);

    private final Int2IntHashMap topicIndexes = new Int2IntHashMap(-1);
    private final MessageHandler seeker = this::onEarlierMessage;
    private final RelaySetup setup;
    private final RelayStatus status;
    private final Reset reset;
    private final List<String> valueTopics;
    private final BookmarkMessage bookmark;
    private final Bookmark before;
    private final LogSubscriber source;
    private final CopySender sender;
    private final OriginMark[] marks;
    private Stage stage;
    private OldValues oldValues;
    private RelayFault sourceFailure;
    private long beatNs;
    private long answeredNs;

    private enum Stage
    {
        /** Before the first bookmark of a new relay or a reset. */
        STARTING,
        /** A reset to a time passes the earlier messages. */
        SEEKING,
        /** The first bookmark has its place. */
        PLACED,
        COPYING,
        /** The bookmark of a reset is sent. */
        RESET
    }

    /** @param isSuspicious as in {@link CopySender}. */
    Tenure(
        final RelaySetup setup,
        final RelayStatus status,
        final Startup startup,
        final Reset reset,
        final long instance,
        final boolean isSuspicious,
        final long nowNs)
    {
        final TargetState target = startup.state();
        final Reset.Kind kind = null == reset ? null : reset.kind();
        this.setup = setup;
        this.status = status;
        this.reset = reset;
        valueTopics = startup.valueTopics();
        before = null == target.bookmark() ? null : target.bookmark().bookmark();
        bookmark = null == before ? new BookmarkMessage() : target.bookmark();
        bookmark.instance = null == reset ? instance : BookmarkMessage.NO_INSTANCE;
        bookmark.lastTargetTopicId = null == reset ? bookmark.lastTargetTopicId : 0;
        bookmark.topicsHash = setup.topicsHash();
        bookmark.addTargetLogId(target.logId());
        stage = null == before || null != reset ? Stage.STARTING : Stage.COPYING;
        marks = new OriginMark[setup.topics().size()];
        beatNs = nowNs + setup.takeoverNs() / BEATS;
        answeredNs = nowNs;
        source = new LogSubscriber(setup.source(), subscription(kind).listener(this));
        sender = new CopySender(
            setup, status, target, bookmark, null == kind || Reset.Kind.CURRENT == kind, isSuspicious);
    }

    int poll(final long nowNs)
    {
        int workCount = sender.poll();
        answeredNs = workCount > 0 || sender.isIdle() ? nowNs : answeredNs;
        try
        {
            workCount += null == sourceFailure ? pollSource(nowNs) : 0;
        }
        catch (final PerigeeException ex)
        {
            sourceFailure = RelayFault.ofSubscriber(setup, ex, bookmark.storeTimeMs);
        }
        if (sender.isOpen() && sender.hasRoom())
        {
            sender.seal(false);
            beatNs = nowNs + setup.takeoverNs() / BEATS;
        }
        return workCount;
    }

    /** Whether it has failed, or has stored its reset. */
    boolean isEnded()
    {
        final boolean hasNoWork = null != sender.failure() || null != sourceFailure || Stage.RESET == stage;
        return hasNoWork && sender.isIdle() && !sender.isOpen();
    }

    /** Null for a reset that is stored. */
    RelayFault failure()
    {
        return null != sender.failure() || Stage.RESET == stage ? sender.failure() : sourceFailure;
    }

    boolean hasRefusedMessage()
    {
        return sender.hasRefusedMessage();
    }

    /** The bookmark of the last step. */
    Bookmark bookmark()
    {
        return bookmark.bookmark();
    }

    /** The reason why it waits for a broker; null if there is none. */
    RelayFault fault(final long nowNs)
    {
        if (null == sourceFailure && ErrorCode.OK != source.fault())
        {
            return RelayFault.atSource(setup, source.fault(), source.faultDetail());
        }
        if (nowNs - answeredNs > SILENCE_NS)
        {
            return RelayFault.atTarget(setup, ErrorCode.BROKER_UNREACHABLE, "copies have waited for more than 10 s");
        }
        return null == oldValues || null != sender.fault() ? sender.fault() : oldValues.fault(setup);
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
        final int index = topicIndexes.get(message.topicId());
        sender.add(index, message, marks[index]);
        pass(message);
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

    private Subscription subscription(final Reset.Kind kind)
    {
        final Subscription all = setup.subscription();
        return null == kind ? all.from(before) : switch (kind)
        {
            case EARLIEST, TIME -> all;
            case LATEST -> all.fromLatest();
            case CURRENT -> all.from(before.forAnyTopics());
            case BOOKMARK -> all.from(reset.bookmark().forAnyTopics());
        };
    }

    private int pollSource(final long nowNs)
    {
        final boolean mayCopy = Stage.COPYING == stage && sender.hasRoom() && !sender.isOpen();
        if (mayCopy && BookmarkMessage.NO_VALUES == bookmark.valuesPosition)
        {
            final int count = source.poll(this, POLL_LIMIT);
            final boolean mayBeDue = nowNs - beatNs >= 0 || RelayStatus.Role.ACTIVE != status.role();
            if (mayBeDue && !sender.isOpen() && sender.hasRoom())
            {
                beat(nowNs);
            }
            return count;
        }

        final int count = source.poll(seeker, Stage.SEEKING == stage ? POLL_LIMIT : 0);
        if (!source.isConnected())
        {
            return count;
        }
        return count + (mayCopy ? copyOldValues() : place());
    }

    /** Store a bookmark without copies, which passes the records of other topics and keeps a standby waiting. */
    private void beat(final long nowNs)
    {
        final boolean isCaughtUp = 0 == source.lagBytes();
        if (source.isConnected() && (nowNs - beatNs >= 0 || isCaughtUp && sender.isIdle()))
        {
            bookmark.moveTo(source.bookmark());
            bookmark.completeMs = isCaughtUp ? setup.source().epochClock().time() : bookmark.completeMs;
            beatNs = nowNs + setup.takeoverNs() / BEATS;
            sender.seal(isCaughtUp);
        }
    }

    private int place()
    {
        if (Stage.STARTING == stage)
        {
            final long copiedPosition = null == before ? 0 : Math.min(bookmark.nextPosition(), bookmark.valuesPosition);
            bookmark.moveTo(source.bookmark());
            if (null == reset || Reset.Kind.CURRENT != reset.kind())
            {
                bookmark.valuesPosition = null != before && before.logId() == bookmark.logId ? copiedPosition : 0;
                bookmark.completeMs = setup.source().epochClock().time();
                bookmark.storeTimeMs = Reset.LATEST.equals(reset) ? bookmark.completeMs : bookmark.storeTimeMs;
            }
            stage = null != reset && Reset.Kind.TIME == reset.kind() ? Stage.SEEKING : Stage.PLACED;
        }
        else if (Stage.SEEKING == stage && 0 == source.lagBytes())
        {
            bookmark.moveTo(source.bookmark());
            stage = Stage.PLACED;
        }
        else if (Stage.PLACED == stage && sender.hasRoom())
        {
            if (valueTopics.isEmpty() || bookmark.valuesPosition >= bookmark.nextPosition())
            {
                bookmark.valuesPosition = BookmarkMessage.NO_VALUES;
            }
            sender.seal(false);
            stage = null == reset ? Stage.COPYING : Stage.RESET;
            return 1;
        }
        return 0;
    }

    private void onEarlierMessage(final RecordView message)
    {
        if (message.storeTimestampMs() < reset.timeMs())
        {
            pass(message);
        }
        else
        {
            stage = Stage.PLACED;
            source.stopPoll();
        }
    }

    private void pass(final RecordView message)
    {
        bookmark.position = message.position();
        bookmark.term = message.term();
        bookmark.storeTimeMs = message.storeTimestampMs();
        bookmark.completeMs = bookmark.storeTimeMs;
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
            final int index = topicIndexes.get(source.topicId(value.topic()));
            sender.add(index, value.record(), marks[index]);
            bookmark.valuesPosition = value.record().position() + 1;
            count++;
        }
        return count;
    }
}
