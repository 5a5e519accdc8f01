package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.AckHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.shared.FencedQueue;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.journal.record.BatchLayout;
import io.perigee.journal.record.RecordView;
import io.perigee.journal.record.SenderField;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.StepLayout;
import org.agrona.DirectBuffer;
import org.agrona.collections.LongArrayQueue;

import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Sends the copies of one {@link Phase} in steps, each with the bookmark after them. The bookmark's queue is a
 * {@link FencedQueue}. The first failure ends the sender.
 * <p>
 * The born times of a step lie within 32 ms of its first one, so a time that is further away starts a new step.
 */
final class CopySender implements AckHandler, AutoCloseable
{
    /** A step of this length is stored as one batch record. */
    private static final int MAX_STEP_LENGTH =
        BatchLayout.MAX_LENGTH - BatchLayout.FIRST_ENTRY_OFFSET - SenderField.MAX_LENGTH;
    /** More messages than a step can have. */
    private static final int SINGLE_COUNT = MAX_STEP_LENGTH / Step.lengthOf(0);
    private static final long NO_PROGRESS = -1;

    private final OutgoingMessage copy = new OutgoingMessage();
    /** For each unanswered step: its position, its complete time, and its copies or {@link #NO_PROGRESS}. */
    private final LongArrayQueue unanswered = new LongArrayQueue();
    private final RelaySetup setup;
    private final RelayStatus status;
    private final BookmarkMessage bookmark;
    private final DefaultPublisher publisher;
    private final PublishedTopic[] topics;
    private final PublishedTopic bookmarkTopic;
    private final FencedQueue bookmarks;

    private Step open = new Step();
    private long openBornUs;
    /** Empty unless the publisher has had no room for it. */
    private Step sealed = new Step();
    private long sealedBornUs;
    private int maxLength;
    private boolean isResolved;
    /** So many further messages travel alone and one at a time, to find one that the target refuses. */
    private int singleCount;
    private String singleMessage;
    private RelayFault failure;
    private boolean hasRefusedMessage;

    /** @param end         of the bookmark's queue, which the first step expects.
     * @param bookmark    which the caller advances after each message.
     * @param sendsSingly whether the target has refused a message of the last step, which is to be found.
     */
    CopySender(
        final RelaySetup setup,
        final RelayStatus status,
        final TargetState target,
        final long end,
        final BookmarkMessage bookmark,
        final boolean sendsSingly)
    {
        this.setup = setup;
        this.status = status;
        this.bookmark = bookmark;
        singleCount = sendsSingly ? SINGLE_COUNT : 0;
        publisher = new DefaultPublisher(setup.target(), "", setup.targetBroker(), 0, false);
        publisher.ackHandler(this);
        topics = Stream.concat(setup.topics().stream().map(RelaySetup.Topic::target), Stream.of(setup.bookmarkTopic()))
            .map(publisher::addTopic).toArray(PublishedTopic[]::new);
        bookmarkTopic = topics[topics.length - 1];
        bookmarks = new FencedQueue(bookmarkTopic, 0, target.logId(), target.term(), end);
    }

    int poll()
    {
        final int workCount = publisher.poll();
        if (null == failure && (workCount > 0 || !isResolved || !publisher.isConnected()))
        {
            checkTopics();
        }
        return workCount + (null == failure && sealed.messageCount() > 0 && trySend() ? 1 : 0);
    }

    /** Whether {@link #add} and {@link #seal} may be called. */
    boolean hasRoom()
    {
        return isResolved && null == failure && 0 == sealed.messageCount() && (0 == singleCount || isIdle());
    }

    /** Whether all steps are answered, or will not be sent. */
    boolean isIdle()
    {
        return 0 == publisher.inFlight() && (null != failure || 0 == sealed.messageCount());
    }

    /** Whether copies wait for {@link #seal}. */
    boolean isOpen()
    {
        return open.messageCount() > 0 && null == failure;
    }

    /** Copy a message, unless it has come from the target. The bookmark must still be before it. */
    void add(final int topicIndex, final RecordView message, final OriginMark mark)
    {
        final DirectBuffer buffer = message.buffer();
        if (!mark.apply(message, copy))
        {
            status.onReturned();
            return;
        }
        copy.userFlag(message.userFlag()).tagHash(message.tagHash())
            .keys(buffer, message.keysOffset(), message.keysLength())
            .body(buffer, message.bodyOffset(), message.bodyLength());

        final long bornUs = TimeUnit.NANOSECONDS.toMicros(message.bornTimestampNs());
        final boolean isNear = bornUs - openBornUs == (short)(bornUs - openBornUs);
        if (open.messageCount() > 0 &&
            (!isNear || open.lengthBytes() + Step.lengthOf((int)copy.payloadLength()) > maxLength))
        {
            seal(false);
        }
        openBornUs = 0 == open.messageCount() ? bornUs : openBornUs;
        open.send(topics[topicIndex], message.queueId(), copy, (short)(bornUs - openBornUs));
        if (singleCount > 0)
        {
            singleMessage = "offset " + message.queueOffset() + " of queue " + message.queueId() + " of " +
                setup.topics().get(topicIndex).source() + ", with " + copy.payloadLength() + " bytes as a copy";
        }
    }

    /** Whether the caller must stop adding, and seal the step when there is room. */
    boolean isFull()
    {
        return !hasRoom() || null != singleMessage;
    }

    /**
     * End the step with the bookmark, and send it.
     *
     * @param isProgress whether it shows that the relay works even if it has no copies.
     */
    void seal(final boolean isProgress)
    {
        final Step step = open;
        final int copies = step.messageCount();
        unanswered.offerLong(bookmark.position);
        unanswered.offerLong(bookmark.completeMs);
        unanswered.offerLong(copies > 0 || isProgress ? copies : NO_PROGRESS);
        bookmarks.seal(step, bookmark.encode());
        bookmarks.advance();
        open = sealed;
        sealed = step;
        sealedBornUs = copies > 0 ? openBornUs : TimeUnit.MILLISECONDS.toMicros(setup.target().epochClock().time());
        trySend();
    }

    @Override
    public void onAck(
        final long sequence,
        final int count,
        final int result,
        final int queueId,
        final long queueOffset,
        final long position,
        final int recordLengthBytes)
    {
        if (ErrorCode.OK.status() != result)
        {
            unanswered.clear();
            onRefused(ErrorCode.of(result));
            return;
        }

        // After a refusal the answers no longer match the queue, but those before a failed offer do.
        for (int i = 0; i < count && !unanswered.isEmpty(); i++)
        {
            final long stepPosition = unanswered.pollLong();
            final long completeMs = unanswered.pollLong();
            final long copies = unanswered.pollLong();
            status.onStored(stepPosition, completeMs, Math.max(0, copies));
            if (null == failure && (NO_PROGRESS != copies || !status.hasFailed()))
            {
                status.onProgress(RelayStatus.Role.ACTIVE);
            }
        }
        if (singleCount > 0)
        {
            singleCount = null == singleMessage && RelayStatus.Role.ACTIVE == status.role() ? 0 : singleCount - 1;
            singleMessage = null;
        }
    }

    /** The reason why the sender has ended; null while it has not. */
    RelayFault failure()
    {
        return failure;
    }

    /** Whether that reason lies in a message. */
    boolean hasRefusedMessage()
    {
        return hasRefusedMessage;
    }

    /** The reason why it waits for the target; null if there is none. */
    RelayFault fault()
    {
        return publisher.isConnected() ? null :
            RelayFault.atTarget(setup, publisher.fault(), bookmarkTopic.explanation());
    }

    @Override
    public void close()
    {
        publisher.ackHandler((sequence, count, result, queueId, queueOffset, position, length) -> {}).closeNow();
    }

    /** Ids only rise within a log, so a higher one than that of the bookmark belongs to a replacement. */
    private void checkTopics()
    {
        int lastId = 0;
        boolean areAllResolved = true;
        for (final PublishedTopic topic : topics)
        {
            final int id = publisher.topicId(topic);
            final boolean isReplaced = id > bookmark.lastTargetTopicId || ErrorCode.TOPIC_NOT_FOUND == topic.fault();
            if (0 != bookmark.lastTargetTopicId && isReplaced)
            {
                fail(RelayFault.atTarget(setup, ErrorCode.RELAY_RESET_NEEDED, "topic " + topic.name() + " was deleted")
                    .orReset("Its copies are gone.", "continue with the newer messages", Reset.CURRENT));
            }
            else if (0 == id && ErrorCode.OK != topic.fault())
            {
                fail(RelayFault.atTarget(setup, topic.fault(),
                    ErrorCode.ACCESS_DENIED == topic.fault() ? topic.explanation() : topic.name()));
            }
            areAllResolved &= 0 != id;
            lastId = Math.max(lastId, id);
        }

        if (isResolved && !areAllResolved)
        {
            fail(RelayFault.atTarget(setup, ErrorCode.BROKER_UNREACHABLE, "the session has ended"));
        }
        else if (areAllResolved && !isResolved)
        {
            isResolved = true;
            bookmark.lastTargetTopicId = Math.max(bookmark.lastTargetTopicId, lastId);
            maxLength = Math.min(MAX_STEP_LENGTH, publisher.maxMessageLengthBytes()) - bookmark.lengthInStep() -
                StepLayout.CONDITION_LENGTH;
        }
    }

    private boolean trySend()
    {
        publisher.nextBornTimestampUs(sealedBornUs);
        final long result = publisher.offer(sealed);
        if (result > 0)
        {
            sealed.clear();
        }
        else if (!OfferResults.isPending(result))
        {
            onRefused(OfferResults.codeOf(result, bookmarkTopic));
        }
        return result > 0;
    }

    private void onRefused(final ErrorCode code)
    {
        final String fix = switch (code)
        {
            case QUEUE_NOT_FOUND -> "Add queues at the target with 'perigee topics alter'.";
            case MESSAGE_TOO_LARGE -> "Raise perigee.broker.max.message.length or " +
                "perigee.broker.max.attributes.length at the target, to 1 KiB above the source's. A copy must also " +
                "fit half a segment there.";
            case VALUE_TOO_LARGE, TOO_MANY_KEYS, KEY_MISSING ->
                "Raise the limits at the target, or switch them off, with 'perigee topics last-values'.";
            default -> null;
        };
        hasRefusedMessage |= null == failure && null != fix;
        if (ErrorCode.CONDITION_FAILED == code)
        {
            fail(RelayFault.atTarget(setup, code, setup.bookmarkTopic() + " has a newer message").withFix(
                "If this lasts, check whether the target lacks a required slave, and stop other clients that write " +
                "to that topic. See docs/reference/relay.md#faults."));
        }
        else if (null == fix || null == singleMessage)
        {
            final RelayFault fault = RelayFault.atTarget(
                setup, code, "it writes to " + Stream.of(topics).map(PublishedTopic::name).toList());
            fail(null == fix ? fault : fault.withFix(fix));
        }
        else
        {
            final boolean isOldValue = BookmarkMessage.NO_VALUES != bookmark.valuesPosition;
            fail(RelayFault.atTarget(setup, code, singleMessage).orReset(fix,
                isOldValue ? "skip the remaining old values" : "skip this message", Reset.to(bookmark.bookmark())));
        }
    }

    private void fail(final RelayFault cause)
    {
        failure = null == failure ? cause : failure;
    }
}
