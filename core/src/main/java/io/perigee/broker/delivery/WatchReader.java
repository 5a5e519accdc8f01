package io.perigee.broker.delivery;

import io.perigee.broker.lastvalue.LastValue;
import io.perigee.broker.lastvalue.LastValueFeed;
import io.perigee.broker.lastvalue.QueueValues;
import io.perigee.broker.lastvalue.TopicValues;
import io.perigee.broker.watch.Router;
import io.perigee.broker.watch.SessionList;
import io.perigee.protocol.MessageHeaderEncoder;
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
final class WatchReader implements PullReader
{
    /** The values of more keys, or of a prefix, are found by a scan. */
    private static final int MAX_LOOKUPS = 256;
    /** Values and holes that are scanned for one frame. */
    private static final int MAX_EXAMINED = 1024;

    private final LastValueFeed feed;
    private final RecordPublisher records;
    private final LastValuePublisher publisher;
    private final Router router;
    private final MessageHeaderEncoder headerEncoder = new MessageHeaderEncoder();
    private final WatchMarkEncoder markEncoder = new WatchMarkEncoder();
    private final UnsafeBuffer key = new UnsafeBuffer(0, 0);
    private final KeyPattern[] addedKeys = new KeyPattern[MAX_LOOKUPS];
    /** The next values to send, by their indexes in the queue. */
    private final int[] found = new int[MAX_LOOKUPS];
    private int foundCount;

    WatchReader(final LastValueFeed feed, final RecordPublisher records, final Router router)
    {
        this.feed = feed;
        this.records = records;
        this.publisher = new LastValuePublisher(records);
        this.router = router;
    }

    /** Whether the next frame of a pull is a mark, or has values of added keys. */
    boolean isDue(final PullSession pull)
    {
        if (!pull.isChanging() || null != pull.startSearch ||
            null != pull.lastValues && LastValuePull.NONE == pull.lastValues.snapshotOffset)
        {
            return false;
        }
        final WatchPull watch = pull.watch;

        return isStarted(pull) || isBetweenMessages(pull) &&
            (mayStart(pull) || watch.completeNumberAt(settledOffset(pull)) > watch.completeNumber);
    }

    @Override
    public boolean send(final PullSession pull, final long nowNs)
    {
        final long maxOffset = pull.queue().consumeQueue().maxOffset();
        feed.drain();
        final TopicValues topic = valuesOf(pull);
        final QueueValues queue = null == topic ? null : topic.queue(pull.queue().queueId());
        final long endOffset = null == queue ? maxOffset : Math.max(maxOffset, queue.endOffset());
        if (pull.longValueLength > 0)
        {
            return publisher.sendPart(pull, endOffset);
        }
        if (!isStarted(pull) && mayStart(pull))
        {
            start(pull);
        }

        if (null != queue && isStarted(pull))
        {
            final long examinedOffset = find(pull, topic, queue);
            if (foundCount > 0)
            {
                return sendValues(pull, queue, endOffset);
            }
            pull.watch.valuesOffset = examinedOffset;
            if (examinedOffset < pull.seenOffset())
            {
                return false;
            }
        }

        return apply(pull, null == queue ? 0 : endOffset, endOffset);
    }

    private static boolean isBetweenMessages(final PullSession pull)
    {
        return 0 == pull.partOffset && 0 == pull.longValueLength &&
            (null == pull.lastValues || !pull.lastValues.isSnapshotEndDue);
    }

    /** Each wanted key with a message before this offset has had that one, or a newer one. */
    private static long settledOffset(final PullSession pull)
    {
        return null == pull.lastValues ? pull.nextOffset : pull.lastValues.settledOffset;
    }

    private static boolean isStarted(final PullSession pull)
    {
        return pull.watch.startedNumber > pull.selection.appliedNumber();
    }

    private boolean mayStart(final PullSession pull)
    {
        final WatchPull watch = pull.watch;
        return watch.dueNumber > watch.startedNumber && (pull.seenOffset() >= watch.dueOffset || !waitsUntilDue(pull));
    }

    /** Before that offset the log has older messages of the added keys than their last values. */
    private boolean waitsUntilDue(final PullSession pull)
    {
        return null == pull.lastValues && null != valuesOf(pull);
    }

    private TopicValues valuesOf(final PullSession pull)
    {
        return null != pull.lastValues || pull.watch.takesValues && null == pull.scan ?
            feed.table().topic(pull.queue().topicId()) : null;
    }

    private void start(final PullSession pull)
    {
        final WatchPull watch = pull.watch;
        final int newestNumber = pull.selection.keys().number();
        final boolean isEarly = pull.seenOffset() < watch.newestOffset;
        watch.start(isEarly && waitsUntilDue(pull) ? watch.dueNumber : newestNumber, newestNumber);
        if (isEarly && !waitsUntilDue(pull))
        {
            // Its matches before the due offset lack the added keys.
            router.detach(pull.selection);
        }
        else if (pull.selection.isRouted())
        {
            router.passTo(pull.selection, pull.seenOffset());
        }
    }

    /** Find the next values, and return the offset before which there are no others. */
    private long find(final PullSession pull, final TopicValues topic, final QueueValues queue)
    {
        foundCount = 0;
        final int keyCount = pull.selection.keys().addedKeys(pull.selection.appliedNumber(), addedKeys);
        for (int i = 0; i < keyCount; i++)
        {
            key.wrap(addedKeys[i].stem());
            final LastValue value = topic.find(key, 0, key.capacity());
            if (isAdded(pull, value))
            {
                found[foundCount++] = queue.indexOf(value.queueOffset());
            }
        }
        Arrays.fill(addedKeys, null);
        Arrays.sort(found, 0, foundCount);

        return SessionList.UNLISTED == keyCount ? scan(pull, queue) : pull.seenOffset();
    }

    private long scan(final PullSession pull, final QueueValues queue)
    {
        int index = queue.indexOf(pull.watch.valuesOffset);
        final int limit = Math.min(queue.size(), index + MAX_EXAMINED);
        int room = pull.session().link().maxFrameLengthBytes();
        for (; index < limit && foundCount < found.length && room > 0; index++)
        {
            if (isAdded(pull, queue.value(index)))
            {
                found[foundCount++] = index;
                room -= queue.value(index).length();
            }
        }

        return index < queue.size() ? Math.min(queue.offset(index), pull.seenOffset()) : pull.seenOffset();
    }

    private boolean isAdded(final PullSession pull, final LastValue value)
    {
        if (null == value || value.isMarker() || value.queueId() != pull.queue().queueId() ||
            value.queueOffset() < pull.watch.valuesOffset || value.queueOffset() >= pull.seenOffset())
        {
            return false;
        }
        value.wrapKey(key);
        final int since = pull.selection.keys().since(key, 0, key.capacity());

        return since > pull.selection.appliedNumber() && since <= pull.watch.startedNumber &&
            pull.wants(value.tagHash());
    }

    private boolean sendValues(final PullSession pull, final QueueValues queue, final long endOffset)
    {
        if (!pull.watch.isStartMarked)
        {
            pull.watch.isStartMarked = claimMark(pull) && commitMark(pull, endOffset);
            return pull.watch.isStartMarked;
        }
        if (!pull.hasCredit())
        {
            pull.transition(PullSession.State.NO_CREDIT, "the client has no room");
            return false;
        }

        publisher.begin(pull);
        int count = 0;
        while (count < foundCount && publisher.add(queue.value(found[count])))
        {
            count++;
        }
        if (!publisher.claim())
        {
            return false;
        }

        for (int i = 0; i < count && null != pull.lastValues; i++)
        {
            pull.lastValues.changedSlots.clear(queue.value(found[i]).slot());
        }
        pull.watch.valuesOffset = queue.offset(found[count - 1]) + 1;

        return publisher.commit(endOffset);
    }

    /** @param valuesEndOffset follows all values that were left to the pull. */
    private boolean apply(final PullSession pull, final long valuesEndOffset, final long endOffset)
    {
        if (!claimMark(pull))
        {
            return false;
        }

        final WatchPull watch = pull.watch;
        final long offset = settledOffset(pull);
        pull.selection.appliedNumber(watch.startedNumber);
        watch.completeNumber = offset >= valuesEndOffset ? watch.startedNumber : watch.completeNumberAt(offset);
        watch.onApplied(watch.startedNumber, valuesEndOffset);

        return commitMark(pull, endOffset);
    }

    private boolean claimMark(final PullSession pull)
    {
        return records.claim(pull.session(), MessageHeaderEncoder.ENCODED_LENGTH + WatchMarkEncoder.BLOCK_LENGTH);
    }

    private boolean commitMark(final PullSession pull, final long endOffset)
    {
        final DeliverySession session = pull.session();
        markEncoder.wrapAndApplyHeader(session.link().claimedBuffer(), session.link().claimedOffset(), headerEncoder)
            .sessionId(session.id)
            .sequence(session.nextSendSequence++)
            .pullId(pull.id())
            .nextQueueOffset(pull.sentOffset())
            .maxQueueOffset(endOffset)
            .startedNumber(pull.watch.startedNumber)
            .appliedNumber(pull.selection.appliedNumber())
            .completeNumber(pull.watch.completeNumber);
        session.link().commit();
        pull.onReported(endOffset);

        return true;
    }
}
