package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Derivation;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;
import io.perigee.client.consumer.DefaultMQPushConsumer;
import io.perigee.common.message.MessageExt;
import io.perigee.common.message.MessageQueue;

import java.util.List;
import java.util.stream.Stream;

/** A member of a group with a step listener. */
final class StepPushing extends Pushing
{
    private static final String GROUP = "step_listener";
    private static final String OUTPUT = "invoices";

    private final Derivation derivation;

    private StepPushing(final World world, final Selection selection, final Derivation derivation)
    {
        super(world, World.ORDERS, selection.selector());
        this.derivation = derivation;
    }

    static List<Workload> group(final World world)
    {
        final Selection selection = world.any(List.of(Selection.ALL, Selection.ALL, Selection.TAGS, Selection.SQL));
        final Derivation derivation = new Derivation(world.checker.group(GROUP, World.ORDERS, selection), OUTPUT);
        world.operator.requireTopic(OUTPUT, Derivation.OUTPUTS);
        world.cluster.foundWithSteps();
        return Feature.members(world, () -> new StepPushing(world, selection, derivation));
    }

    @Override
    public Stream<Violation> debts()
    {
        return derivation.debts();
    }

    @Override
    void configure(final DefaultMQPushConsumer consumer)
    {
        final Application life = process;
        consumer.setConsumerGroup(GROUP);
        consumer.registerStepListener((messages, step) ->
        {
            final Place place = Place.of(step.getMessageQueue());
            life.onListenerCall();
            for (final MessageExt message : messages)
            {
                for (final Sent output : derivation.onInput(
                    life.name, identify(message), place, message.getQueueOffset(), Processing.outputLength(random)))
                {
                    step.send(
                        Messages.classic(output), new MessageQueue(OUTPUT, place.broker(), output.place.queueId()));
                }
            }
            progress++;
        });
    }
}
