package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Admin;
import io.perigee.client.LastValueInfo;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.admin.QueueCalls;
import io.perigee.client.internal.lowlatency.admin.SetupNeeds;
import io.perigee.client.internal.lowlatency.admin.TopicCalls;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValueBounds;
import io.perigee.protocol.access.Right;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The calls that describe a relay's topics at the source, and create them at the target with the same queues. A topic
 * that exists keeps its queues. A {@link TopicReview} switches the last values on.
 */
final class TopicSetup
{
    private static final int BOOKMARK_KEYS = 2;
    private static final int BOOKMARK_LENGTH = 512;

    /** The topics at the source that keep last values. */
    final List<String> valueTopics = new ArrayList<>();
    /** The copies of those that have neither had messages nor keep last values yet. */
    final List<String> newValueTopics = new ArrayList<>();
    /** A topic at the target that has had messages; null if there is none. */
    String usedTopic;
    /** Whether a copy of one of the {@link #valueTopics} has had messages. */
    boolean hasUsedValueTopic;

    private final List<Wanted> wanted = new ArrayList<>();
    private final RelaySetup setup;

    private record Wanted(String name, int queueCount, boolean hasValues)
    {
    }

    private TopicSetup(final RelaySetup setup)
    {
        this.setup = setup;
    }

    static Call<TopicSetup> describeSource(final RelaySetup setup, final Connection source)
    {
        final TopicSetup topics = new TopicSetup(setup);
        final SetupNeeds needs = new SetupNeeds();
        return topics.inTurn(setup.topics().iterator(), (topic) -> needs.orNote(topics.describe(topic, source)))
            .then(needs::end);
    }

    Call<TopicSetup> createAtTarget(final Connection target)
    {
        usedTopic = null;
        newValueTopics.clear();
        final Wanted bookmark = new Wanted(setup.bookmarkTopic(), 1, true);
        final SetupNeeds needs = new SetupNeeds();
        return inTurn(Stream.concat(wanted.stream(), Stream.of(bookmark)).iterator(),
            (topic) -> needs.orNote(create(topic, target, needs))).then(needs::end);
    }

    static Call<LastValueInfo> lastValues(final String topic)
    {
        return TopicCalls.lastValues(topic, Admin.UNCHANGED, 0);
    }

    static Call<LastValueInfo> keepLastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        final SetupNeeds needs = new SetupNeeds();
        return needs.orRun(TopicCalls.lastValues(topic, maxKeys, maxLengthBytes),
            valuesCommand(topic, maxKeys, maxLengthBytes)).then(needs::end);
    }

    /**
     * Whether the bookmark's topic has room for short bookmarks.
     *
     * @param raises whether to try to make room: version 0.5 has created it with one key, and without room for the
     *               states of values.
     */
    static Call<Boolean> takesShortBookmarks(final RelaySetup setup, final boolean raises)
    {
        final String topic = setup.bookmarkTopic();
        return lastValues(topic).then((limits) ->
        {
            final boolean hasRoom = limits.maxKeys() >= BOOKMARK_KEYS;
            final boolean isSmall = !hasRoom || limits.maxLengthBytes() < BOOKMARK_LENGTH;
            return !raises || !isSmall || 0 == limits.maxKeys() ? Call.value(hasRoom) : tolerant(TopicCalls.lastValues(
                topic, Math.max(limits.maxKeys(), BOOKMARK_KEYS), Math.max(limits.maxLengthBytes(), BOOKMARK_LENGTH)))
                .map((result) -> hasRoom || result.isOk());
        }).about(topic);
    }

    /** The longest value of the source, with room for the origin. */
    static int lengthAtTarget(final RelaySetup setup, final RelaySetup.Topic topic, final LastValueInfo source)
    {
        return Math.min(LastValueBounds.MOST_LENGTH,
            source.maxLengthBytes() + OriginMark.maxLength(setup.sourceBroker(), topic.source()));
    }

    /** For a change that the relay tries again later: a refusal is a result if time alone rarely removes it. */
    static <T> Call<Result<T>> tolerant(final Call<T> change)
    {
        return orResult(change, (code) -> code.kind().endsWait());
    }

    /**
     * For a change that the relay gives up after a refusal: a temporary one fails the call, so that the relay waits.
     * The exception is a missing right, because a relay need not have the right to change topics.
     */
    static <T> Call<Result<T>> optional(final Call<T> change)
    {
        return orResult(change, (code) -> code.kind().stopsClient() || SetupNeeds.isMissingRight(code));
    }

    private static <T> Call<Result<T>> orResult(final Call<T> change, final Predicate<ErrorCode> isResult)
    {
        return change.handle((result) ->
            isResult.test(result.status()) ? Call.value(result) : Call.done(result).map((unused) -> result));
    }

    private static String valuesCommand(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        return "last-values " + topic + " --max-keys " + maxKeys + " --max-length " + maxLengthBytes;
    }

    private Call<?> describe(final RelaySetup.Topic topic, final Connection source)
    {
        final String name = topic.source();
        return TopicCalls.describe(name).then((info) -> lastValues(name).map((values) ->
        {
            if (values.maxKeys() > 0)
            {
                valueTopics.add(name);
            }
            return wanted.add(new Wanted(topic.target(), info.queueCount(), values.maxKeys() > 0));
        })).handle((result) -> Call.done(result.ifDenied(source.needs(Right.READ, name)).about(name)));
    }

    private Call<?> create(final Wanted topic, final Connection target, final SetupNeeds needs)
    {
        return TopicCalls.describe(topic.name)
            .handle((known) -> ErrorCode.TOPIC_NOT_FOUND != known.status() ?
                Call.done(known.ifDenied(target.needs(Right.WRITE, topic.name))) :
                needs.orRun(TopicCalls.create(topic.name, topic.queueCount, 0),
                "create " + topic.name + " --queues " + topic.queueCount))
            .then((info) ->
            {
                if (null == info && topic.name.equals(setup.bookmarkTopic()))
                {
                    needs.addCommand(valuesCommand(topic.name, BOOKMARK_KEYS, BOOKMARK_LENGTH));
                }
                return null == info ? Call.<LastValueInfo>value(null) : prepare(topic, info, needs);
            })
            .about(topic.name);
    }

    private Call<LastValueInfo> prepare(final Wanted topic, final TopicInfo info, final SetupNeeds needs)
    {
        return isUsed(info, 0).then((isUsed) ->
        {
            usedTopic = isUsed && null == usedTopic ? topic.name : usedTopic;
            // The operator decides for a topic that is in use, but the bookmark needs its value.
            final boolean isOwn = !isUsed || topic.name.equals(setup.bookmarkTopic());
            hasUsedValueTopic |= !isOwn && topic.hasValues;
            return isOwn && topic.hasValues ? prepareValues(topic.name, needs) : Call.value(null);
        });
    }

    private static Call<Boolean> isUsed(final TopicInfo topic, final int queueId)
    {
        return topic.queueCount() == queueId ? Call.value(false) :
            QueueCalls.range(topic.name(), topic.topicId(), queueId)
            .then((range) -> range.maxOffset() > 0 ? Call.value(true) : isUsed(topic, queueId + 1));
    }

    private Call<LastValueInfo> prepareValues(final String topic, final SetupNeeds needs)
    {
        return lastValues(topic).then((values) ->
        {
            if (0 == values.maxKeys() && topic.equals(setup.bookmarkTopic()))
            {
                return needs.orRun(TopicCalls.lastValues(topic, BOOKMARK_KEYS, BOOKMARK_LENGTH),
                    valuesCommand(topic, BOOKMARK_KEYS, BOOKMARK_LENGTH));
            }
            if (0 == values.maxKeys())
            {
                newValueTopics.add(topic);
            }
            return Call.value(values);
        });
    }

    private <T> Call<TopicSetup> inTurn(final Iterator<T> items, final Function<T, Call<?>> call)
    {
        return items.hasNext() ? call.apply(items.next()).then((done) -> inTurn(items, call)) : Call.value(this);
    }
}
