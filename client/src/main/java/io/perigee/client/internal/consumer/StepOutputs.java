package io.perigee.client.internal.consumer;

import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeException;
import io.perigee.client.PublishedTopic;
import io.perigee.client.Step;
import io.perigee.client.internal.StepSubscriber;
import io.perigee.client.internal.consumer.dispatch.QueueWindow;
import io.perigee.client.internal.consumer.dispatch.StepCall;
import io.perigee.protocol.ErrorCode;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Moves the finished calls of a step listener into the steps of one broker. A queue whose next outputs cannot be sent
 * waits, and the others go on. Belongs to the I/O thread.
 */
final class StepOutputs
{
    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final StepSubscriber steps;
    private final ConsumerLog log;
    /** The queues that wait at a call which was logged. */
    private final Map<QueueWindow, Blockage> blockages = new HashMap<>();

    private record Blockage(StepCall call, long retryNs)
    {
    }

    StepOutputs(final StepSubscriber steps, final ConsumerLog log)
    {
        this.steps = steps;
        this.log = log;
    }

    /** Returns the number of calls that were taken. The queues take turns, because the room can end at any call. */
    int send(final Collection<QueueIntake> intakes, final long nowNs)
    {
        int count = 0;
        int countBefore;
        do
        {
            countBefore = count;
            for (final QueueIntake intake : intakes)
            {
                count += tryAddNext(intake.window(), nowNs) ? 1 : 0;
            }
        }
        while (count > countBefore);
        steps.sendStep();

        return count;
    }

    private boolean tryAddNext(final QueueWindow window, final long nowNs)
    {
        final StepCall call = window.unsentCalls().peek();
        final Blockage blockage = null == call ? null : blockages.get(window);
        if (null == call || null != blockage && nowNs - blockage.retryNs < 0)
        {
            return false;
        }

        try
        {
            final Step step = call.outputs().stream().allMatch(this::tryRoute) ? steps.beginInput() : null;
            if (null == step)
            {
                return false;
            }
            call.outputs().forEach((output) -> add(step, output, window.queue().getQueueId()));
            steps.endInput(window.topicId(), window.queue().getQueueId(), call.firstOffset(), call.nextOffset());
            window.unsentCalls().remove();
            blockages.remove(window);
            return true;
        }
        catch (final PerigeeException refusal)
        {
            if (null == blockage || call != blockage.call)
            {
                log.onOutputsRefused(window.queue(), call.firstOffset(), refusal);
            }
            blockages.keySet().removeIf(QueueWindow::isDropped);
            blockages.put(window, new Blockage(call, nowNs + RETRY_NS));
            return false;
        }
    }

    /** Returns false while the topic is looked up, and throws if it is refused. */
    private boolean tryRoute(final StepCall.Output output)
    {
        final PublishedTopic topic = steps.addTopic(output.topic());
        if (!topic.isResolved() && ErrorCode.OK != topic.fault())
        {
            throw new PerigeeException(topic.fault(), steps.faultDetail(topic));
        }
        output.message().topic(topic);
        return topic.isResolved();
    }

    private static void add(final Step step, final StepCall.Output output, final int inputQueueId)
    {
        final OutgoingMessage message = output.message();
        final PublishedTopic topic = message.topic();
        final int queueId = StepCall.ANY_QUEUE != output.queueId() ? output.queueId() :
            topic.keepsLastValues() ? message.queueOfKey(topic.queueCount()) : inputQueueId % topic.queueCount();
        step.send(topic, queueId, message);
    }
}
