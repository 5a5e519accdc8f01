package io.perigee.client.internal.shared;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;

/**
 * A queue by which the broker decides between the instances of a service or a relay. Each step appends one message to
 * it, and is stored only directly after the message that its sender has read or sent last. So of two instances that
 * continue from the same message, only one succeeds.
 * <p>
 * A step also expects the term in which that message was read: after a lost tail, the queue can reach the same end
 * again with other contents. After a refused step, the sender reads the queue again and creates a new object.
 */
public final class FencedQueue
{
    private final PublishedTopic topic;
    private final int queueId;
    private final long logId;
    private final long term;
    private long end;

    /** @param end of the queue, as it was read in that log and term. */
    public FencedQueue(final PublishedTopic topic, final int queueId, final long logId, final long term, final long end)
    {
        this.topic = topic;
        this.queueId = queueId;
        this.logId = logId;
        this.term = term;
        this.end = end;
    }

    /** Add the message of this queue and the conditions to a step, and return the step. */
    public Step seal(final Step step, final OutgoingMessage message)
    {
        return step.send(topic, queueId, message).expectTerm(logId, term).expectEnd(topic, queueId, end);
    }

    /** Let the next step follow the one that was sealed last. */
    public void advance()
    {
        end++;
    }
}
