package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.client.internal.lowlatency.session.Connection;
import io.perigee.client.internal.shared.NameChecks;
import io.perigee.client.internal.shared.OfferResults;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Writes steps to the request session of a subscriber, and looks their topics up there. The owner reads the answers.
 */
public final class StepChannel
{
    private final List<TopicLookup> outputs = new ArrayList<>();
    private final Set<PublishedTopic> optionalOutputs = new HashSet<>();
    private final TopicLookups topics;
    private final SendProxy sends;
    private final StepResolver resolver;

    public StepChannel(final ClientContext context, final Connection connection)
    {
        topics = new TopicLookups(context, connection);
        sends = new SendProxy(context, connection.session(), null);
        resolver = new StepResolver(connection.session(), topics, sends, 0);
        resolver.checkKeys();
    }

    /** @param isOptional whether only the inputs with outputs for the topic wait if it is refused. */
    public PublishedTopic addTopic(final String name, final boolean isOptional)
    {
        final TopicLookup topic = topics.add(NameChecks.checkTopic(name));
        if (!topic.isResolved() && !outputs.contains(topic))
        {
            outputs.add(topic);
            if (isOptional)
            {
                optionalOutputs.add(topic);
            }
        }
        return topic;
    }

    /** A topic that all inputs wait for; null if there is none. */
    public PublishedTopic unresolvedTopic()
    {
        for (int i = 0; i < outputs.size(); i++)
        {
            final TopicLookup output = outputs.get(i);
            if (!output.isResolved() && (ErrorCode.OK == output.fault() || !optionalOutputs.contains(output)))
            {
                return output;
            }
        }
        return null;
    }

    public String topicName(final int topicId)
    {
        return outputs.stream().filter((topic) -> topicId == topic.topicId()).map(TopicLookup::name)
            .findAny().orElse("topic " + topicId);
    }

    public int maxLengthBytes()
    {
        return sends.maxMessageLength();
    }

    /** Check the rows of a step from these indexes on. Returns 0, or a negative result of {@link Publisher}. */
    public long check(final Step step, final int firstMessage, final int firstCondition)
    {
        return resolver.resolve(step, firstMessage, firstCondition);
    }

    /** Only without {@link #hasParts()}. Returns the sequence of the frame, or a negative result. */
    public long offer(final Step step, final int groupId, final int epoch)
    {
        final long result = check(step, 0, 0);
        return result < 0 ? result : sends.sendStep(step, groupId, epoch);
    }

    /** Explain the last result; null unless it is a refusal. */
    public PerigeeException refusal(final long result)
    {
        if (result >= 0 || OfferResults.isPending(result))
        {
            return null;
        }
        if (Publisher.MESSAGE_TOO_LARGE == result)
        {
            return new PerigeeException(ErrorCode.MESSAGE_TOO_LARGE, "the keys and properties of an output");
        }
        final PublishedTopic topic = resolver.refusedTopic();
        if (Publisher.KEY_AT_OTHER_BROKER == result)
        {
            final ErrorCode code = ErrorCode.KEY_AT_OTHER_BROKER;
            return new PerigeeException(code, topic.explanation(code));
        }
        return Publisher.QUEUE_NOT_FOUND != result ? new PerigeeException(topic.fault(), faultDetail(topic)) :
            new PerigeeException(ErrorCode.QUEUE_NOT_FOUND,
            "the last queue of the output '" + topic.name() + "' is " + (topic.queueCount() - 1));
    }

    /** Why outputs wait for the route of their topic; OK if none do. */
    public ErrorCode routeFault()
    {
        return topics.routeFault();
    }

    /** Why a topic is not resolved. */
    public String faultDetail(final PublishedTopic topic)
    {
        return ErrorCode.ACCESS_DENIED == topic.fault() ? topic.explanation() : "the output '" + topic.name() +
            "' must be at broker " + topics.connection().broker().name() + ", which has the inputs";
    }

    /** Whether a step is not written completely. */
    public boolean hasParts()
    {
        return sends.hasParts();
    }

    public void poll(final long nowNs)
    {
        sends.onPoll();
        if (sends.hasParts())
        {
            sends.sendParts();
        }
        else
        {
            topics.poll(nowNs);
        }
    }

    public void onSessionOpen()
    {
        sends.onSessionOpen();
    }

    public void onSessionEnded()
    {
        sends.onSessionEnded();
        topics.onSessionEnded();
    }
}
