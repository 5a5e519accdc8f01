package io.perigee.client.internal.classic.consumer;

import io.perigee.client.FailedInput;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.internal.classic.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.classic.consumer.dispatch.StepCall;
import io.perigee.client.internal.shared.StepSubscriber;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;

import java.util.Iterator;

/**
 * Moves the finished calls of a step listener into the steps of one broker. A queue whose outputs are refused is read
 * again, and the others go on. Belongs to the I/O thread.
 */
final class StepOutputs implements StepSubscriber.Listener
{
    private final StepSubscriber steps;
    private final QueueOwnership ownership;
    /** Whether the set of intakes has changed during {@link #send}. */
    private boolean isRestarted;
    private ErrorCode routeFault = ErrorCode.OK;

    StepOutputs(final StepSubscriber steps, final QueueOwnership ownership)
    {
        this.steps = steps;
        this.ownership = ownership;
        steps.listener(this);
    }

    /** Returns the number of calls that were taken. The queues take turns, because the room can end at any call. */
    int send()
    {
        int count = 0;
        int countBefore;
        do
        {
            countBefore = count;
            isRestarted = false;
            final Iterator<QueueIntake> intakes = ownership.queues.all().iterator();
            while (!isRestarted && intakes.hasNext())
            {
                count += tryAddNext(intakes.next().window()) || isRestarted ? 1 : 0;
            }
        }
        while (count > countBefore);

        steps.sendStep();
        if (routeFault != steps.routeFault())
        {
            routeFault = steps.routeFault();
            ownership.log.onOutputRoute(routeFault);
        }
        return count;
    }

    /** Prepare the next calls of a queue, and return how many more messages they may have. */
    int admit(final QueueWindow window)
    {
        final int queueId = window.queue().getQueueId();
        window.prepareSteps(steps.failedInput(window.topicId(), queueId), steps.maxLengthBytes());
        return Math.max(0, steps.inputLimit(window.topicId(), queueId) - window.cachedCount());
    }

    @Override
    public void onReread(final String topic, final int queueId)
    {
        isRestarted = true;
        ownership.restart(new MessageQueue(topic, steps.subscriber().broker().name(), queueId));
    }

    @Override
    public void onWaiting(final FailedInput input)
    {
        ownership.log.onOutputsRefused(steps.subscriber().broker(), input.error());
    }

    private boolean tryAddNext(final QueueWindow window)
    {
        final StepCall call = window.unsentCalls().peek();
        final boolean isAdded = null != call && call.outputs().stream().allMatch(this::tryLookUp) && steps.tryAdd(
            window.topicId(), window.queue().getQueueId(), call.firstOffset(), call.nextOffset(),
            (step) -> addOutputs(step, call));
        if (isAdded)
        {
            window.unsentCalls().remove();
        }
        return isAdded;
    }

    /** Returns whether the broker has described or refused the topic. */
    private boolean tryLookUp(final StepCall.Output output)
    {
        final PublishedTopic topic = steps.addTopic(output.topic());
        output.message().topic(topic);
        return topic.isResolved() || ErrorCode.OK != topic.fault();
    }

    private void addOutputs(final Step step, final StepCall call)
    {
        if (null != call.excess())
        {
            throw call.excess();
        }
        for (final StepCall.Output output : call.outputs())
        {
            final OutgoingMessage message = output.message();
            final PublishedTopic topic = message.topic();
            if (!topic.isResolved())
            {
                throw new PerigeeException(topic.fault(), steps.faultDetail(topic));
            }

            if (StepCall.ANY_QUEUE != output.queueId())
            {
                step.send(topic, output.queueId(), message);
            }
            else if (topic.keepsLastValues())
            {
                step.send(topic, message.queueByKey());
            }
            else
            {
                step.send(topic, call.getMessageQueue().getQueueId() % topic.queueCount(), message);
            }
        }
    }
}
