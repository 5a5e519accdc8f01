package io.perigee.client.internal.shared;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Publisher;
import io.perigee.protocol.ErrorCode;

/** Translates the negative results of a {@link Publisher}'s offers into error codes. */
public final class OfferResults
{
    private OfferResults()
    {
    }

    /** Whether the same offer is to be repeated after a poll. */
    public static boolean isPending(final long result)
    {
        return Publisher.BACK_PRESSURED == result || Publisher.NOT_CONNECTED == result;
    }

    /**
     * The code of a negative result. A pending offer counts as one to an unreachable broker.
     *
     * @param topic of the offer, which has the reason of {@link Publisher#REFUSED}; for a step, any of its topics.
     */
    public static ErrorCode codeOf(final long result, final PublishedTopic topic)
    {
        return switch ((int)result)
        {
            case (int)Publisher.BACK_PRESSURED, (int)Publisher.NOT_CONNECTED -> ErrorCode.BROKER_UNREACHABLE;
            case (int)Publisher.CLOSED -> ErrorCode.SHUTTING_DOWN;
            case (int)Publisher.MESSAGE_TOO_LARGE -> ErrorCode.MESSAGE_TOO_LARGE;
            case (int)Publisher.QUEUE_NOT_FOUND -> ErrorCode.QUEUE_NOT_FOUND;
            case (int)Publisher.TOPIC_NOT_FOUND -> ErrorCode.TOPIC_NOT_FOUND;
            case (int)Publisher.KEY_AT_OTHER_BROKER -> ErrorCode.KEY_AT_OTHER_BROKER;
            case (int)Publisher.REWIND_NEEDED -> ErrorCode.STEP_AFTER_REFUSAL;
            // A refused session shows in every topic, so otherwise another topic of the step is denied.
            case (int)Publisher.REFUSED -> ErrorCode.OK == topic.refusal() ? ErrorCode.ACCESS_DENIED : topic.refusal();
            default -> ErrorCode.INTERNAL;
        };
    }
}
