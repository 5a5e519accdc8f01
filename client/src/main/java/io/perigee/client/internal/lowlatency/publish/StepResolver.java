package io.perigee.client.internal.lowlatency.publish;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.client.Step;
import io.perigee.protocol.StepLayout;
import io.perigee.transport.session.BrokerSession;
import org.agrona.DirectBuffer;

import java.util.function.IntSupplier;

/** Checks a step against the topics and limits of a session, and gives it the ids of its topics. */
final class StepResolver implements Step.Resolver
{
    private final BrokerSession session;
    private final TopicLookups topics;
    private final SendProxy sends;
    private final int defaultQueueId;
    private PublishedTopic refusedTopic;
    /** Returns 0 if the session's broker may take the keys of an ordinary topic, or a negative result. */
    private IntSupplier keyBrokerCheck = () -> 0;
    private boolean checksKeys;

    StepResolver(final BrokerSession session, final TopicLookups topics, final SendProxy sends, final int queueId)
    {
        this.defaultQueueId = queueId;
        this.session = session;
        this.topics = topics;
        this.sends = sends;
    }

    /**
     * Check the size of the whole step, and its messages and conditions from these indexes on.
     *
     * @return 0 if it can be sent, or a negative result of {@link Publisher}.
     * @throws IllegalArgumentException if a topic belongs to another session.
     */
    long resolve(final Step step, final int firstMessage, final int firstCondition)
    {
        refusedTopic = null;
        if (step.lengthBytes() > sends.maxMessageLength() || step.messageCount() > StepLayout.MAX_MESSAGES ||
            step.conditionCount() > StepLayout.MAX_CONDITIONS || step.inputCount() > StepLayout.MAX_INPUTS)
        {
            return Publisher.MESSAGE_TOO_LARGE;
        }

        return step.resolve(this, firstMessage, firstCondition);
    }

    /** Refuse last values whose key belongs to another broker, whichever queue they name, unless a setting says no. */
    void checkKeys()
    {
        checksKeys = !topics.takesNamedBroker();
    }

    void keyBrokerCheck(final IntSupplier check)
    {
        keyBrokerCheck = check;
    }

    /** The topic that has caused the last result; null if none has. */
    PublishedTopic refusedTopic()
    {
        return refusedTopic;
    }

    @Override
    public long topicId(final PublishedTopic topic, final int queueId, final int attributesLength)
    {
        if (!(topic instanceof TopicLookup target) || !target.isOf(topics))
        {
            throw new IllegalArgumentException("topic '" + topic.name() + "' belongs to another publisher, and a " +
                "step stays at one broker: add all its topics to the sender of the step");
        }

        if (!session.isOpen() || !target.isResolved())
        {
            return refuse(target, target.unresolved());
        }
        if (queueId < 0 || queueId >= target.queueCount())
        {
            return refuse(target, target.unknownQueue(queueId));
        }
        return attributesLength > session.handshake().maxAttributesLengthBytes() ?
            refuse(target, Publisher.MESSAGE_TOO_LARGE) : target.topicId();
    }

    @Override
    public int checkKey(final PublishedTopic topic, final DirectBuffer key, final int offset, final int length)
    {
        if (0 == length || !topic.isResolved())
        {
            return 0;
        }
        if (topic.keepsLastValues())
        {
            return checksKeys ? Math.min(0, topic.queueOfKey(key, offset, length)) : 0;
        }
        return keyBrokerCheck.getAsInt();
    }

    @Override
    public int defaultQueueId()
    {
        return defaultQueueId;
    }

    @Override
    public long refuse(final PublishedTopic topic, final long result)
    {
        refusedTopic = topic;
        return result;
    }
}
