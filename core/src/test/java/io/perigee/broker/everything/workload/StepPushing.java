package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.client.consumer.listener.ConsumeStepContext;
import io.perigee.client.exception.MQClientException;
import io.perigee.common.message.Message;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** A member of a group with a step listener. */
final class StepPushing extends Pushing
{
    private final StepGroup group;

    private StepPushing(final World world, final StepGroup group)
    {
        super(world, World.ORDERS, group.selection.selector());
        this.group = group;
    }

    static List<Workload> group(final World world)
    {
        return new StepGroup(world, new Program(world, "step_listener"), "invoices").create(StepPushing::new);
    }

    static List<Workload> oddGroup(final World world)
    {
        final Program program = new Program(world, "odd_listener", Trait.SLOW, Trait.OVERLONG, Trait.STUCK,
            Trait.THROWS, Trait.NO_QUEUE, Trait.TOO_LARGE, Trait.ENDLESS, Trait.NO_TOPIC, Trait.KEYED, Trait.FORWARDS);
        return new StepGroup(world, program, "receipts").create(StepPushing::new);
    }

    @Override
    public int trips()
    {
        return 2 * super.trips();
    }

    @Override
    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        return group.unprocessed(queues);
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        final Application life = process;
        group.derivation.reading.addReports(life.reports);
        consumer.setConsumerGroup(program.name);
        if (!program.isPlain())
        {
            // A shutdown waits for the calls of other threads in real time.
            consumer.setAwaitTerminationMillisWhenShutdown(0);
            consumer.setSuspendCurrentQueueTimeMillis(200);
        }
        consumer.registerStepListener((messages, step) ->
        {
            final Place place = Place.of(step.getMessageQueue());
            life.onListenerCall();
            for (final MessageExt message : messages)
            {
                if (program.affects(identify(message), place, messages.get(0).getQueueOffset(), place::equals))
                {
                    program.delayOrThrow(life);
                    program.addWrongOutputs(group.output, (topic, queueId, body) ->
                        step.send(new Message(topic, body), new MessageQueue(topic, place.broker(), queueId)));
                }
                addOutputs(life, message, step);
            }
            progress++;
        });
    }

    private void addOutputs(final Application life, final MessageExt input, final ConsumeStepContext step)
        throws MQClientException
    {
        final Place place = Place.of(step.getMessageQueue());
        for (final Sent output : group.outputs(life, identify(input), place, input.getQueueOffset()))
        {
            final MessageQueue queue = new MessageQueue(output.topic, place.broker(), output.place.queueId());
            if (Trait.FORWARDS == program.trait() && 0 == queue.getQueueId())
            {
                forward(input, output, step, queue);
            }
            else
            {
                step.send(Messages.classic(output), queue);
            }
        }
        if (Trait.KEYED == program.trait())
        {
            step.send(Messages.classic(group.keyedOutput(life, identify(input))));
        }
    }

    /** Sends the received object itself, and restores it for a further attempt. */
    private void forward(
        final MessageExt input, final Sent output, final ConsumeStepContext step, final MessageQueue queue)
        throws MQClientException
    {
        final Sent original = identify(input);
        try
        {
            step.send(refill(input, output), queue);
        }
        finally
        {
            refill(input, original);
        }
    }

    private static Message refill(final Message message, final Sent content)
    {
        message.setTopic(content.topic);
        message.setFlag(content.flag());
        message.setBody(content.body());
        return message;
    }
}
