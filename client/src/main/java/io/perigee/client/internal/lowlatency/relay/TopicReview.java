package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Admin;
import io.perigee.client.LastValueInfo;
import io.perigee.client.PerigeeException;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValueBounds;
import org.agrona.CloseHelper;

import java.util.Arrays;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

import static java.util.concurrent.TimeUnit.SECONDS;

/**
 * Fits the topics at the target to the messages after the bookmark, which the source may have stored under other
 * settings than its present ones. An instance of a relay has one review, and runs it before each {@link Tenure}.
 * <ol>
 * <li>If the target has refused a message, the topic gets the queue or the limit that the message needs.
 * <li>Last values are switched on or off as the {@link ValueState} of each topic demands.
 * <li>The tenure ends at the {@link #nextPosition()} of the review, or at a change of last values in the source's log.
 * </ol>
 * Invariants:
 * <ul>
 * <li>The target starts to keep values directly before the source's oldest value. The source has kept values without a
 *     break since that message, and has none of an earlier one. So both sides get the same values.
 * <li>The bookmark has the state that allows a switch before the switch is made, so a kill loses no step.
 * <li>Only the instance that has stored the newest bookmark switches values off.
 * </ul>
 */
final class TopicReview
{
    /** As the position of the next review: none is due. */
    static final long NEVER = Long.MAX_VALUE;

    /** A refusal that the relay could not remove is reviewed again after this time. */
    private static final long RETRY_NS = SECONDS.toNanos(10);
    private static final long UNKNOWN = -1;

    private final RelaySetup setup;
    private final RelayStatus status;
    private final long instance;
    /** By topic: the position of its oldest value at the source, or 0 once no message is left before that value. */
    private final long[] valuePositions;
    /** Of the bookmark for which those positions hold. */
    private long knownPosition;
    private Refusal refusal;
    private Refusal lastingRefusal;
    private long retryNs;
    private boolean isFirstRun = true;

    // These fields describe the present run.
    private RelaySessions sessions;
    private TargetState state;
    private BookmarkMessage bookmark;
    private int index;
    private OldestValue search;
    private long nextPosition;
    private boolean hasMended;
    private boolean isDone;

    /**
     * A message that the target has refused.
     *
     * @param code       of the refusal.
     * @param topicIndex in the setup.
     * @param queueId    of the message.
     * @param position   of the message at the source.
     * @param length     of its keys, properties and body at the source.
     */
    record Refusal(ErrorCode code, int topicIndex, int queueId, long position, int length)
    {
    }

    TopicReview(final RelaySetup setup, final RelayStatus status, final long instance)
    {
        this.setup = setup;
        this.status = status;
        this.instance = instance;
        valuePositions = new long[setup.topics().size()];
        Arrays.fill(valuePositions, UNKNOWN);
    }

    /** Start a run, which changes the states in the bookmark that was read. A failure is left in the sessions. */
    void begin(final RelaySessions newSessions, final TargetState read)
    {
        sessions = newSessions;
        state = read;
        bookmark = read.bookmark();
        index = -1;
        nextPosition = NEVER;
        hasMended = false;
        isDone = false;
        if (instance != bookmark.instance || bookmark.position < knownPosition)
        {
            Arrays.fill(valuePositions, UNKNOWN);
        }
        knownPosition = bookmark.position;
        sessions.atTarget((it) -> TopicSetup.takesShortBookmarks(setup, isFirstRun), (mayBeShort) ->
        {
            isFirstRun = false;
            bookmark.mayBeShort = mayBeShort;
            mend();
        });
    }

    /** Returns true at the end of the run. */
    boolean poll()
    {
        try
        {
            if (null != search && search.poll())
            {
                valuePositions[index] = search.position(bookmark.nextPosition());
                endSearch();
                describe(index, this::review);
            }
        }
        catch (final PerigeeException ex)
        {
            sessions.failure = RelayFault.atSource(setup, ex.code(), ex.getMessage());
        }
        return isDone;
    }

    /** The reason why the run waits for the source's values; null if there is none. */
    RelayFault fault()
    {
        return null == search ? null : search.fault();
    }

    void endSearch()
    {
        CloseHelper.close(search);
        search = null;
    }

    /** No message from this position on may be copied before the next run; 0 if the bookmark must be stored first. */
    long nextPosition()
    {
        return nextPosition;
    }

    /** Whether the run has removed the cause of a refusal. */
    boolean hasMended()
    {
        return hasMended;
    }

    void onRefused(final Refusal message)
    {
        refusal = message;
    }

    /** The stored bookmark has passed all messages before a position. */
    void onReached(final long position)
    {
        knownPosition = bookmark.position;
        for (int i = 0; i < valuePositions.length; i++)
        {
            if (UNKNOWN != valuePositions[i] && valuePositions[i] <= position)
            {
                valuePositions[i] = 0;
            }
        }
    }

    /** The source's log sets the limits of a topic's values, or switches them off. Returns whether a run is due. */
    boolean onLastValues(final int topicIndex, final boolean areKept)
    {
        final ValueState before = state(topicIndex);
        if (areKept != (ValueState.UNMANAGED == before))
        {
            return false;
        }
        state(topicIndex, areKept ? ValueState.OFFERED : ValueState.KEPT == before ? ValueState.STALE : before);
        valuePositions[topicIndex] = UNKNOWN;
        return true;
    }

    private void mend()
    {
        final long nowNs = setup.target().nanoClock().nanoTime();
        final Refusal message = refusal;
        refusal = null;
        if (null == message || message.equals(lastingRefusal) && nowNs - retryNs < 0)
        {
            reviewNext();
            return;
        }

        retryNs = nowNs + RETRY_NS;
        final RelaySetup.Topic topic = setup.topics().get(message.topicIndex);
        if (ErrorCode.QUEUE_NOT_FOUND == message.code)
        {
            sessions.atSource((it) -> TopicCalls.describe(topic.source()).about(topic.source()), (source) ->
                sessions.atTarget((it) -> TopicCalls.describe(topic.target()).about(topic.target()),
                    (target) -> addQueues(message, source, target)));
        }
        else if (ErrorCode.MESSAGE_TOO_LARGE != message.code && mayHaveSwitchedOn(message.topicIndex))
        {
            describe(message.topicIndex, (source, target) -> raiseLimits(message, source, target));
        }
        else
        {
            reviewNext();
        }
    }

    /** The step that would store {@link ValueState#KEPT} can be the one that the target has refused. */
    private boolean mayHaveSwitchedOn(final int topicIndex)
    {
        final ValueState present = state(topicIndex);
        return ValueState.KEPT == present || ValueState.FIRST == present || ValueState.DUE == present;
    }

    private void addQueues(final Refusal message, final TopicInfo source, final TopicInfo target)
    {
        final int count = Math.max(message.queueId + 1, Math.max(source.queueCount(), target.queueCount()));
        tryChange(TopicCalls.alter(target.name(), count, count, Admin.UNCHANGED, true), (result) ->
        {
            onMended(message, result, "topic " + target.name() + " has " + count + " queues at the target now");
            reviewNext();
        });
    }

    /** The source has had higher limits or none at this message, or has raised them since the relay has read them. */
    private void raiseLimits(final Refusal message, final LastValueInfo source, final LastValueInfo target)
    {
        final RelaySetup.Topic topic = setup.topics().get(message.topicIndex);
        final int copyLength = message.length + OriginMark.maxLength(setup.sourceBroker(), topic.source());
        final boolean lacksKeys = ErrorCode.TOO_MANY_KEYS == message.code;
        if (0 == target.maxKeys())
        {
            reviewNext();
        }
        else if (0 == source.maxKeys() || ErrorCode.KEY_MISSING == message.code)
        {
            onStale(message);
        }
        else
        {
            final int keys = raise(target.maxKeys(), source.maxKeys(),
                lacksKeys ? target.maxKeys() + 1 : 0, LastValueBounds.MOST_KEYS);
            final int length = raise(target.maxLengthBytes(), TopicSetup.lengthAtTarget(setup, topic, source),
                lacksKeys ? 0 : copyLength, LastValueBounds.MOST_LENGTH);
            if (keys == target.maxKeys() && length == target.maxLengthBytes())
            {
                onStale(message);
                return;
            }
            tryChange(TopicCalls.lastValues(topic.target(), keys, length), (result) ->
            {
                onMended(message, result, "topic " + topic.target() + " keeps up to " + keys + " last values of " +
                    length + " bytes at the target now");
                if (hasMended)
                {
                    reviewNext();
                }
                else
                {
                    onStale(message);
                }
            });
        }
    }

    /** A limit above that of the source gets a quarter more than is needed, so that further refusals are rare. */
    private static int raise(final int ofTarget, final int ofSource, final int needed, final int most)
    {
        final int known = Math.max(ofTarget, ofSource);
        return needed <= known ? known : Math.min(most, needed + needed / 4);
    }

    private void onMended(final Refusal message, final Result<?> result, final String change)
    {
        hasMended = result.isOk();
        lastingRefusal = hasMended ? null : message;
        if (hasMended)
        {
            status.onNotice(change);
        }
    }

    private void onStale(final Refusal message)
    {
        lastingRefusal = message;
        state(message.topicIndex, ValueState.STALE);
        valuePositions[message.topicIndex] = UNKNOWN;
        nextPosition = 0;
        isDone = true;
    }

    private void reviewNext()
    {
        do
        {
            index++;
        }
        while (index < valuePositions.length && !needsReview());

        isDone = index == valuePositions.length;
        if (!isDone)
        {
            describe(index, this::review);
        }
    }

    private boolean needsReview()
    {
        final ValueState present = state(index);
        if ((ValueState.FIRST == present || ValueState.DUE == present) && isAhead())
        {
            nextPosition = Math.min(nextPosition, valuePositions[index]);
            return false;
        }
        return ValueState.UNMANAGED != present && ValueState.KEPT != present;
    }

    private void review(final LastValueInfo source, final LastValueInfo target)
    {
        final ValueState present = state(index);
        final boolean isAtTarget = target.maxKeys() > 0;
        if (ValueState.STALE != present && (isAtTarget || 0 == source.maxKeys()))
        {
            finish(isAtTarget && ValueState.OFFERED != present ? ValueState.KEPT : ValueState.UNMANAGED);
        }
        else if (source.maxKeys() > 0 && UNKNOWN == valuePositions[index])
        {
            search = new OldestValue(setup, setup.topics().get(index).source());
        }
        else if (ValueState.STALE == present)
        {
            switchOff(source.maxKeys() > 0);
        }
        else if (ValueState.OFFERED == present)
        {
            // The target cannot get a value whose message it has stored already.
            final boolean isComplete =
                valuePositions[index] >= Math.min(bookmark.valuesPosition, bookmark.nextPosition());
            nextPosition = isComplete ? 0 : nextPosition;
            finish(isComplete ? ValueState.DUE : ValueState.UNMANAGED);
        }
        else if (isAhead())
        {
            nextPosition = Math.min(nextPosition, valuePositions[index]);
            reviewNext();
        }
        else
        {
            switchOn(source);
        }
    }

    private void switchOn(final LastValueInfo source)
    {
        final RelaySetup.Topic topic = setup.topics().get(index);
        final Call<LastValueInfo> change = TopicSetup.keepLastValues(
            topic.target(), source.maxKeys(), TopicSetup.lengthAtTarget(setup, topic, source));
        if (ValueState.FIRST == state(index))
        {
            sessions.atTarget((it) -> change.about(topic.target()), (limits) -> finish(ValueState.KEPT));
            return;
        }
        sessions.atTarget((it) -> TopicSetup.optional(change.about(topic.target())), (result) ->
        {
            status.onNotice("topic " + topic.target() + (result.isOk() ? " keeps last values at the target now" :
                " is copied without its last values: " + result.failure().getMessage()));
            finish(result.isOk() ? ValueState.KEPT : ValueState.UNMANAGED);
        });
    }

    private void switchOff(final boolean isAtSource)
    {
        final String topic = setup.topics().get(index).target();
        if (isAtSource && valuePositions[index] < bookmark.nextPosition())
        {
            // The source has kept values at the next message too, and has stored it without a check.
            finish(ValueState.KEPT);
            return;
        }
        nextPosition = 0;
        if (instance != bookmark.instance)
        {
            reviewNext();
            return;
        }

        final Call<LastValueInfo> change = TopicCalls.lastValues(topic, 0, 0).about(topic);
        // A standby may have taken over during the search, and copied newer values.
        sessions.atTarget((it) -> TargetState.read(setup, it).then((read) -> read.end() == state.end() ?
            Call.value(read) : Call.failed(ErrorCode.CONDITION_FAILED, setup.bookmarkTopic() + " has a newer message")),
            (read) -> sessions.atTarget((it) -> TopicSetup.optional(change), (result) ->
            {
                status.onNotice("topic " + topic + (result.isOk() ? " keeps no last values at the target now" :
                    " keeps last values that the source has dropped: " + result.failure().getMessage()));
                finish(result.isOk() && isAtSource ? ValueState.DUE : ValueState.UNMANAGED);
            }));
    }

    private boolean isAhead()
    {
        return valuePositions[index] > bookmark.nextPosition();
    }

    private void finish(final ValueState next)
    {
        state(index, next);
        reviewNext();
    }

    private ValueState state(final int topicIndex)
    {
        return bookmark.valueState(setup.rank(topicIndex));
    }

    private void state(final int topicIndex, final ValueState next)
    {
        bookmark.valueState(setup.rank(topicIndex), next);
    }

    /** @param next gets the limits at the source and at the target. */
    private void describe(final int topicIndex, final BiConsumer<LastValueInfo, LastValueInfo> next)
    {
        final RelaySetup.Topic topic = setup.topics().get(topicIndex);
        sessions.atSource((it) -> TopicSetup.lastValues(topic.source()).about(topic.source()), (source) ->
            sessions.atTarget((it) -> TopicSetup.lastValues(topic.target()).about(topic.target()),
                (target) -> next.accept(source, target)));
    }

    private <T> void tryChange(final Call<T> change, final Consumer<Result<T>> next)
    {
        sessions.atTarget((it) -> TopicSetup.tolerant(change), next);
    }
}
