package io.perigee.client.internal.shared;

import io.perigee.client.FailedInput;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.Subscriber;
import io.perigee.protocol.ErrorCode;

import java.util.function.Consumer;

/**
 * A subscriber whose offsets are stored in steps. An input is added with its outputs; a plain commit passes inputs
 * without outputs. After each lost session all queues are read again from the offsets of the group. Belongs to one
 * thread.
 */
public interface StepSubscriber
{
    /** Receives the effects of failed inputs. */
    interface Listener
    {
        /** A queue is read again within the session, so its cached inputs are void. */
        default void onReread(final String topic, final int queueId)
        {
        }

        /** A queue waits at an input. Called once for each cause. */
        void onWaiting(FailedInput input);
    }

    Subscriber subscriber();

    void listener(Listener listener);

    /** A topic for outputs; the same for the same name. */
    PublishedTopic addTopic(String name);

    /** Why an output is not resolved. */
    String faultDetail(PublishedTopic output);

    /**
     * Add the messages in a range of offsets to the step. If their outputs are refused, the queue is read again.
     *
     * @param outputs adds them, or throws a {@link PerigeeException} to refuse them.
     * @return false if the step takes no input now, or the outputs are refused.
     */
    boolean tryAdd(int topicId, int queueId, long firstOffset, long nextOffset, Consumer<Step> outputs);

    /** Why the step waits for the route of an output; OK if it does not. */
    ErrorCode routeFault();

    int maxLengthBytes();

    /** Send the step, if there is room. */
    void sendStep();

    /** How many inputs of a queue the application may have now. After a refusal they go one at a time. */
    int inputLimit(int topicId, int queueId);

    /** The input of a queue whose outputs were refused; null if there is none. */
    FailedInput failedInput(int topicId, int queueId);
}
