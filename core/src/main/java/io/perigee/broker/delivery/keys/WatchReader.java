package io.perigee.broker.delivery.keys;

import io.perigee.broker.delivery.pull.PullSession;
import io.perigee.broker.delivery.pull.PullSource;
import io.perigee.broker.delivery.pull.RecordPublisher;
import io.perigee.broker.delivery.queue.CursorSource.AddedValues;
import io.perigee.broker.delivery.queue.QueueCursor;
import io.perigee.broker.delivery.values.LastValuePublisher;
import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.lastvalue.QueueValues;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.broker.watch.Router;
import io.perigee.broker.watch.SessionList;
import io.perigee.protocol.WatchMarkEncoder;
import io.perigee.protocol.watch.KeyPattern;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.Arrays;

/**
 * Applies the changes of a watch list to a pull, between two of its frames.
 * <p>
 * The pull stands at an offset while the values of the added keys are sent, and gets only values before that offset. A
 * key with a newer value needs none: the pull is still going to read it, and all changes on the way. So no key has a
 * gap or goes backwards, and nothing is remembered for a key.
 */
public final class WatchReader
{
    /** The values of more keys, or of a wildcard, are found by a scan. */
    private static final int MAX_LOOKUPS = 256;
    /** Values and holes that are scanned for one frame. */
    private static final int MAX_EXAMINED = 1024;

    private final LastValueFeed feed;
    private final RecordPublisher records;
    private final LastValuePublisher publisher;
    private final Router router;
    private final WatchMarkEncoder markEncoder = new WatchMarkEncoder();
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final KeyPattern[] addedKeys = new KeyPattern[MAX_LOOKUPS];
    /** The next values to send, by their indexes in the queue. */
    private final int[] found = new int[MAX_LOOKUPS];
    private int foundCount;

    public WatchReader(final LastValueFeed feed, final RecordPublisher records, final Router router)
    {
        this.feed = feed;
        this.records = records;
        this.publisher = new LastValuePublisher(records);
        this.router = router;
    }

    /** Whether the next frame of a pull is a mark, or has values of added keys. */
    boolean isDue(final WatchPull watch)
    {
        final QueueCursor cursor = watch.cursor;
        if (!watch.isChanging() || !cursor.source().hasStarted())
        {
            return false;
        }

        return isStarted(watch) || cursor.source().isBetweenMessages() &&
            (mayStart(watch) || watch.completeNumberAt(cursor.source().settledOffset()) > watch.completeNumber);
    }

    /** As {@link PullSource#send}. */
    boolean send(final WatchPull watch)
    {
        final QueueCursor cursor = watch.cursor;
        final long maxOffset = cursor.entries().maxOffset();
        feed.drain();
        final TopicValues topic = valuesOf(watch);
        final QueueValues queue = null == topic ? null : topic.queue(cursor.queue.queueId());
        final long endOffset = null == queue ? maxOffset : Math.max(maxOffset, queue.endOffset());
        if (cursor.longValueLength > 0)
        {
            return publisher.sendPart(cursor, endOffset);
        }
        if (!isStarted(watch) && mayStart(watch))
        {
            start(watch);
        }

        if (null != queue && isStarted(watch))
        {
            final long examinedOffset = find(watch, topic, queue);
            if (foundCount > 0)
            {
                return sendValues(watch, queue, endOffset);
            }
            watch.valuesOffset = examinedOffset;
            if (examinedOffset < cursor.source().seenOffset())
            {
                return false;
            }
        }

        return apply(watch, null == queue ? 0 : endOffset, endOffset);
    }

    private static boolean isStarted(final WatchPull watch)
    {
        return watch.startedNumber > watch.cursor.selection.appliedNumber();
    }

    private boolean mayStart(final WatchPull watch)
    {
        return watch.dueNumber > watch.startedNumber &&
            (watch.cursor.source().seenOffset() >= watch.dueOffset || !waitsUntilDue(watch));
    }

    /** Before that offset the log has older messages of the added keys than their last values. */
    private boolean waitsUntilDue(final WatchPull watch)
    {
        return AddedValues.ALWAYS != watch.cursor.source().addedValues() && null != valuesOf(watch);
    }

    private TopicValues valuesOf(final WatchPull watch)
    {
        final QueueCursor cursor = watch.cursor;
        final AddedValues values = cursor.source().addedValues();
        return AddedValues.ALWAYS == values || AddedValues.ON_REQUEST == values && watch.takesValues ?
            feed.table().topic(cursor.queue.topicId()) : null;
    }

    private void start(final WatchPull watch)
    {
        final QueueCursor cursor = watch.cursor;
        final int newestNumber = cursor.selection.keys().number();
        final boolean isEarly = cursor.source().seenOffset() < watch.newestOffset;
        watch.start(isEarly && waitsUntilDue(watch) ? watch.dueNumber : newestNumber, newestNumber);
        if (isEarly && !waitsUntilDue(watch))
        {
            // Its matches before the due offset lack the added keys.
            router.detach(cursor.selection);
        }
        else if (cursor.selection.isRouted())
        {
            router.passTo(cursor.selection, cursor.source().seenOffset());
        }
    }

    /** Find the next values, and return the offset before which there are no others. */
    private long find(final WatchPull watch, final TopicValues topic, final QueueValues queue)
    {
        final QueueCursor cursor = watch.cursor;
        foundCount = 0;
        final int keyCount = cursor.selection.keys().addedKeys(cursor.selection.appliedNumber(), addedKeys);
        for (int i = 0; i < keyCount; i++)
        {
            key.wrap(addedKeys[i].stem());
            final LastValue value = topic.find(key, 0, key.capacity());
            if (isAdded(watch, value))
            {
                found[foundCount++] = queue.indexOf(value.queueOffset());
            }
        }
        Arrays.fill(addedKeys, null);
        Arrays.sort(found, 0, foundCount);

        return SessionList.UNLISTED == keyCount ? scan(watch, queue) : cursor.source().seenOffset();
    }

    private long scan(final WatchPull watch, final QueueValues queue)
    {
        final QueueCursor cursor = watch.cursor;
        int index = queue.indexOf(watch.valuesOffset);
        final int limit = Math.min(queue.size(), index + MAX_EXAMINED);
        int room = cursor.pull.session().link().maxFrameLengthBytes();
        for (; index < limit && foundCount < found.length && room > 0; index++)
        {
            if (isAdded(watch, queue.value(index)))
            {
                found[foundCount++] = index;
                room -= queue.value(index).length();
            }
        }

        return index < queue.size() ?
            Math.min(queue.offset(index), cursor.source().seenOffset()) : cursor.source().seenOffset();
    }

    private boolean isAdded(final WatchPull watch, final LastValue value)
    {
        final QueueCursor cursor = watch.cursor;
        if (null == value || value.isMarker() || value.queueId() != cursor.queue.queueId() ||
            value.queueOffset() < watch.valuesOffset || value.queueOffset() >= cursor.source().seenOffset())
        {
            return false;
        }
        records.budget().onMessages(1);
        value.wrapKey(key);
        final int since = cursor.selection.keys().since(key, 0, key.capacity());

        return since > cursor.selection.appliedNumber() && since <= watch.startedNumber &&
            cursor.selection.wantsTag(value.tagHash());
    }

    private boolean sendValues(final WatchPull watch, final QueueValues queue, final long endOffset)
    {
        final QueueCursor cursor = watch.cursor;
        if (!watch.isStartMarked)
        {
            watch.isStartMarked = records.claim(cursor.pull.session(), markEncoder, 0) && commitMark(watch, endOffset);
            return watch.isStartMarked;
        }
        if (!cursor.pull.hasCredit())
        {
            cursor.pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }

        publisher.begin(cursor);
        int count = 0;
        while (count < foundCount && publisher.add(queue.value(found[count])))
        {
            count++;
        }
        if (!publisher.claim())
        {
            return false;
        }

        for (int i = 0; i < count; i++)
        {
            cursor.source().onValueAdded(queue.value(found[i]));
        }
        watch.valuesOffset = queue.offset(found[count - 1]) + 1;

        return publisher.commit(endOffset);
    }

    /** @param valuesEndOffset follows all values that were left to the pull. */
    private boolean apply(final WatchPull watch, final long valuesEndOffset, final long endOffset)
    {
        final QueueCursor cursor = watch.cursor;
        if (!records.claim(cursor.pull.session(), markEncoder, 0))
        {
            return false;
        }

        final long offset = cursor.source().settledOffset();
        cursor.selection.appliedNumber(watch.startedNumber);
        watch.completeNumber = offset >= valuesEndOffset ? watch.startedNumber : watch.completeNumberAt(offset);
        watch.onApplied(watch.startedNumber, valuesEndOffset);

        return commitMark(watch, endOffset);
    }

    private boolean commitMark(final WatchPull watch, final long endOffset)
    {
        final QueueCursor cursor = watch.cursor;
        markEncoder.pullId(cursor.pull.id())
            .nextQueueOffset(cursor.source().sentOffset())
            .maxQueueOffset(endOffset)
            .startedNumber(watch.startedNumber)
            .appliedNumber(cursor.selection.appliedNumber())
            .completeNumber(watch.completeNumber);
        cursor.pull.session().commit();
        cursor.onReported(endOffset);

        return true;
    }
}
