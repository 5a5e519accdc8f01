package io.perigee.client.internal;

import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.Subscriber;

/**
 * A subscriber whose offsets are stored in steps. Outputs of an input go between {@link #beginInput()} and
 * {@link #endInput}; a plain commit passes inputs without outputs. After each lost session all queues are read again
 * from the offsets of the group. Belongs to one thread.
 */
public interface StepSubscriber
{
    Subscriber subscriber();

    /** A topic for outputs; the same for the same name. */
    PublishedTopic addTopic(String name);

    /** Why an output is not resolved. */
    String faultDetail(PublishedTopic output);

    /** Returns the step to add outputs to; null if it takes no input now. */
    Step beginInput();

    /**
     * The outputs since {@link #beginInput()} are those of the messages in a range of offsets.
     *
     * @throws PerigeeException if they are too large, or the broker lacks a queue. They are dropped then.
     */
    void endInput(int topicId, int queueId, long firstOffset, long nextOffset);

    /** Send the step, if there is room. */
    void sendStep();
}
