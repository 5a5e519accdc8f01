package io.perigee.client.internal.classic.producer;

import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.util.List;

/**
 * The queues of a topic as of the last route.
 *
 * @param list       sorted by broker name and queue id.
 * @param isComplete false if brokers may be missing.
 * @param fault      why the last query had no complete route; OK if it had one, or before the first answer.
 * @param isOutdated whether sends wait for the next answer despite the fault.
 */
record KnownQueues(List<MessageQueue> list, boolean isComplete, ErrorCode fault, boolean isOutdated)
{
    static final KnownQueues NONE = new KnownQueues(List.of(), false, ErrorCode.OK);

    KnownQueues(final List<MessageQueue> list, final boolean isComplete, final ErrorCode fault)
    {
        this(list, isComplete, fault, false);
    }

    /** Whether the queue of a send can be chosen. */
    boolean sufficeFor(final Destination destination)
    {
        return !list.isEmpty() &&
            (isComplete && !(destination instanceof ReplyDestination) || destination.isAmong(list));
    }

    /** Whether a send should fail rather than wait for the next answer. */
    boolean isHopeless()
    {
        return ErrorCode.OK != fault && ErrorCode.ROUTE_INCOMPLETE != fault && !isOutdated;
    }
}
