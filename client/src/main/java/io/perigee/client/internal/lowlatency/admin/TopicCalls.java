package io.perigee.client.internal.lowlatency.admin;

import io.perigee.client.LastValueInfo;
import io.perigee.client.TopicInfo;
import io.perigee.client.internal.lowlatency.session.Answer;
import io.perigee.client.internal.lowlatency.session.Call;
import io.perigee.client.internal.lowlatency.session.PendingCall;
import io.perigee.client.internal.lowlatency.session.Result;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.LastValueBounds;
import io.perigee.protocol.LastValuesReplyDecoder;
import io.perigee.protocol.LastValuesRequestEncoder;
import io.perigee.protocol.TopicAlterEncoder;
import io.perigee.protocol.TopicCreateEncoder;
import io.perigee.protocol.TopicDeleteEncoder;
import io.perigee.protocol.TopicReplyDecoder;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;

/** The calls about topics. */
public final class TopicCalls
{
    /** As a queue count: the broker decides, if it creates topics at their first use. */
    public static final int AUTOMATIC = 0;

    private static final int LIST_WINDOW = 32;

    // The next id is 0 if the topic exists.
    private record Listed(TopicInfo topic, int highestId, int nextId)
    {
    }

    private TopicCalls()
    {
    }

    public static Call<TopicInfo> describe(final String topic)
    {
        final String name = NameChecks.checkTopic(topic);
        return Call.of((out) -> out.topicDescribe(name, 0), TopicCalls::decode);
    }

    /** With its namespace. */
    public static Call<String> name(final int topicId)
    {
        return Call.of((out) -> out.topicDescribe("", topicId), (answer) -> answer.topic().topicName());
    }

    /** @param maxAutoQueues limits an automatic creation; 0 for no limit. */
    public static Call<TopicInfo> create(final String topic, final int queueCount, final int maxAutoQueues)
    {
        final String name = NameChecks.checkTopic(topic);
        return Call.of((out) -> out.write(out.frame(new TopicCreateEncoder()::wrapAndApplyHeader)
            .queueCount(queueCount).maxAutoQueues(maxAutoQueues).topicName(out.namespace().qualify(name))
            .encodedLength()), TopicCalls::decode);
    }

    /** Create a topic that a client needs for itself: with one queue if it may change topics, else automatically. */
    public static Call<TopicInfo> createOwn(final String topic, final int maxAutoQueues)
    {
        return create(topic, 1, 0).handle((first) ->
            !SetupNeeds.isMissingRight(first.status()) ? Call.done(first) : create(topic, AUTOMATIC, maxAutoQueues)
            .handle((second) -> Call.done(ErrorCode.TOPIC_NOT_FOUND == second.status() ? first : second)));
    }

    public static Call<TopicInfo> alter(
        final String topic, final int readQueueCount, final int writeQueueCount, final int permission)
    {
        return alter(topic, readQueueCount, writeQueueCount, permission, false);
    }

    /** @param isForced also for a relay's target, whose keys have moved at the source already. */
    public static Call<TopicInfo> alter(
        final String topic,
        final int readQueueCount,
        final int writeQueueCount,
        final int permission,
        final boolean isForced)
    {
        final String name = NameChecks.checkTopic(topic);
        return Call.of((out) -> out.write(out.frame(new TopicAlterEncoder()::wrapAndApplyHeader)
            .readQueueCount(readQueueCount).writeQueueCount(writeQueueCount).permission(permission)
            .isForced(isForced ? 1 : 0).topicName(out.namespace().qualify(name)).encodedLength()), TopicCalls::decode);
    }

    static Call<?> delete(final String topic)
    {
        final String name = NameChecks.checkTopic(topic);
        return Call.of((out) -> out.write(out.frame(new TopicDeleteEncoder()::wrapAndApplyHeader)
            .topicName(out.namespace().qualify(name)).encodedLength()), Answer::status);
    }

    /** @param maxKeys -1 to change nothing. */
    public static Call<LastValueInfo> lastValues(final String topic, final int maxKeys, final int maxLengthBytes)
    {
        final String name = NameChecks.checkTopic(topic);
        return Call.of((out) -> out.write(out.frame(new LastValuesRequestEncoder()::wrapAndApplyHeader)
            .maxKeys(maxKeys).maxLengthBytes(maxLengthBytes).topicName(out.namespace().qualify(name)).encodedLength()),
            TopicCalls::decodeLastValues)
            .handle((result) -> Call.done(ErrorCode.LAST_VALUE_LIMITS_INVALID != result.status() ? result :
                result.about(LastValueBounds.explain(topic, maxKeys, maxLengthBytes, result.value().keyCount()))));
    }

    /** By their ids, with several requests in flight. */
    static List<TopicInfo> list(final BlockingCalls calls)
    {
        final List<TopicInfo> topics = new ArrayList<>();
        final Queue<PendingCall<Listed>> inFlight = new ArrayDeque<>();
        int highestId = 1;
        int nextId = 1;
        while (nextId <= highestId || !inFlight.isEmpty())
        {
            while (inFlight.size() < LIST_WINDOW && nextId <= highestId)
            {
                final int id = nextId++;
                inFlight.add(calls.start(Call.of((out) -> out.topicDescribe("", id), (answer) ->
                    new Listed(decode(answer), answer.topic().topicCount(), answer.topic().nextTopicId()))));
            }
            final Result<Listed> listed = calls.await(inFlight.remove());
            if (ErrorCode.TOPIC_NOT_FOUND != listed.status())
            {
                topics.add(listed.about("the list of topics").get().topic);
            }
            highestId = listed.value().highestId;
            nextId = Math.max(nextId, listed.value().nextId);
        }

        return topics;
    }

    private static TopicInfo decode(final Answer answer)
    {
        final TopicReplyDecoder reply = answer.topic();
        return new TopicInfo(reply.topicName(), reply.topicId(), reply.readQueueCount(), reply.writeQueueCount(),
            reply.permission() & reply.brokerPermission());
    }

    private static LastValueInfo decodeLastValues(final Answer answer)
    {
        final LastValuesReplyDecoder reply = answer.as(new LastValuesReplyDecoder()::wrapAndApplyHeader);
        return new LastValueInfo(reply.maxKeys(), reply.maxLengthBytes(), reply.keyCount());
    }
}
