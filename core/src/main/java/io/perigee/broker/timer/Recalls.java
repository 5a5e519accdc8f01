package io.perigee.broker.timer;

import io.perigee.broker.append.LoadedMessage;
import io.perigee.broker.append.RecordFields;
import io.perigee.broker.append.RecordWriter;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.SendKind;
import io.perigee.broker.session.User;
import io.perigee.broker.topic.TopicTable;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/** Compares recalls with the timers that they name, and stores them. Part of the sequencer. */
final class Recalls implements SendKind
{
    private final TimerCoordinator timers;
    private final TimerClock clock;
    private final RecalledTimers recalled;
    private final TopicTable topics;
    private final RecordWriter writer;
    private final RecallLoader loader;
    private final LoadedMessage stored;
    private final TimerKey key = new TimerKey();
    /** Of the message of the recall that was admitted last; 0 if it was not read. */
    private int topicId;
    private int lengthBytes;

    Recalls(
        final TimerCoordinator timers,
        final TimerClock clock,
        final RecalledTimers recalled,
        final TopicTable topics,
        final RecordWriter writer,
        final RecallLoader loader,
        final LoadedMessage stored)
    {
        this.timers = timers;
        this.clock = clock;
        this.recalled = recalled;
        this.topics = topics;
        this.writer = writer;
        this.loader = loader;
        this.stored = stored;
    }

    @Override
    public boolean isLoaded(final BrokerEvent recall)
    {
        return loader.isLoaded(recall);
    }

    @Override
    public boolean hasMessage()
    {
        return false;
    }

    @Override
    public ErrorCode admit(final BrokerEvent recall, final DirectBuffer buffer, final int offset)
    {
        final ErrorCode status = timers.admitSend();
        if (ErrorCode.OK != status)
        {
            return status;
        }
        if (recall.namedPosition > 0 && isDenied(recall))
        {
            recall.session.onRefusal("recall", topics.nameOf(recall.topicId), null, ErrorCode.ACCESS_DENIED);
            return ErrorCode.ACCESS_DENIED;
        }

        topicId = 0;
        // The index lacks the timers that are over.
        final boolean isDue = dueMs(recall) <= clock.timeMs();
        final boolean isValid = recall.namedPosition > 0 && recall.namedPosition < writer.appendPosition() &&
            dueMs(recall) <= clock.timeMs() + Delay.MAX_MS + TimerQueue.WINDOW_MS &&
            (RecallLoader.NO_TIMER == recall.loadedPosition ? isDue : mayNameTimer(recall));
        stored.release();

        return !isValid ? ErrorCode.RECALL_INVALID :
            isDue ? ErrorCode.RECALL_TOO_LATE : timers.quotaStatus(recall, true);
    }

    @Override
    public void header(final BrokerEvent recall, final RecordFields fields)
    {
        TimerRecords.timer(fields, dueMs(recall), clock.timeMs());
        TimerRecords.recall(fields, recall.namedPosition, topicLimit(recall));
        TimerRecords.surplus(fields, null == topics.byId(topicId) || recalled.isRecent(recall.namedPosition));
    }

    @Override
    public void onAppended(final BrokerEvent recall)
    {
        timers.onRecall(recall.session.user, dueMs(recall), recall.namedPosition, recall.position);
        if (null != topics.byId(topicId))
        {
            recalled.add(recall.namedPosition, topicId, lengthBytes);
        }
    }

    private boolean isDenied(final BrokerEvent recall)
    {
        final User user = recall.session.user;
        final String topic = topics.nameOf(recall.topicId);
        return null != user && (null == topic || !user.rights().mayWrite(recall.topicId, topic));
    }

    private boolean mayNameTimer(final BrokerEvent recall)
    {
        final boolean wasValid = RecallLoader.UNCOMMITTED != recall.loadedPosition;
        final long position = wasValid ? recall.loadedPosition : recall.namedPosition;
        if (RecallLoader.UNKNOWN == position || !stored.readNamed(position))
        {
            // The record is damaged, or retention has removed it just now.
            return wasValid || loader.isRemoved(position);
        }

        final RecordView timer = stored.view();
        topicId = timer.topicId();
        lengthBytes = timer.length();
        return TimerRecords.isTimer(timer.type()) && !TimerRecords.key(timer, position, key).isRecall() &&
            dueMs(recall) == key.dueMs && recall.namedPosition == key.order &&
            (TimerRecords.ANY_TOPIC == topicLimit(recall) || topicLimit(recall) == timer.topicId());
    }

    private static long dueMs(final BrokerEvent recall)
    {
        return recall.delay;
    }

    /** A user recalls only in the topic that it names. A trusted gateway can ask for that. */
    private static int topicLimit(final BrokerEvent recall)
    {
        final boolean isLimited = null != recall.session.user || recall.isOnlyInTopic;
        return isLimited ? Math.max(0, recall.topicId) : TimerRecords.ANY_TOPIC;
    }
}
