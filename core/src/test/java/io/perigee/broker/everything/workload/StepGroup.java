package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Derivation;
import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.World;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** The state that the members of a group with steps share, in either API. */
final class StepGroup
{
    final Program program;
    final String output;
    final Selection selection;
    final Derivation derivation;

    private final World world;
    private final List<Sent> keyedOutputs = new ArrayList<>();

    StepGroup(final World world, final Program program, final String output)
    {
        this.world = world;
        this.program = program;
        this.output = output;
        selection = world.any(List.of(Selection.ALL, Selection.ALL, Selection.TAGS, Selection.SQL));
        derivation = new Derivation(world.checker.group(program.name, World.ORDERS, selection), output);
        world.operator.requireTopic(output, Derivation.OUTPUTS);
    }

    /** The members, and the senders that their trait needs. */
    List<Workload> create(final BiFunction<World, StepGroup, Workload> member)
    {
        final List<Workload> workloads = new ArrayList<>(Feature.members(world, () -> member.apply(world, this)));
        workloads.forEach((each) -> each.program = program);
        if (Trait.KEYED == program.trait())
        {
            workloads.add(new ValueProducing(world, true));
        }
        else if (Trait.FORWARDS == program.trait())
        {
            workloads.add(world.random.nextBoolean() ? new CompressedProducing(world) : new TimedProducing(world));
        }
        return workloads;
    }

    /** The outputs of three inputs must fit the limit that the smallest segments allow. */
    List<Sent> outputs(final Application life, final Sent input, final Place place, final long offset)
    {
        final int length = world.random.nextInt(Long.BYTES, 0 == world.random.nextInt(5) ? 200 : 40);
        return derivation.onInput(life.name, input, place, offset, program.isPlain() ? length : Long.BYTES);
    }

    /** An output whose key can belong to another broker, at which no step of this input can store it. */
    Sent keyedOutput(final Application life, final Sent input)
    {
        final Sent sent = world.checker.sends.create(life.name, ValueProducing.TOPIC, Long.BYTES);
        sent.key = ValueProducing.key(input.id);
        keyedOutputs.add(sent);
        if (world.cluster.brokers.size() > 1)
        {
            program.onObstacle("a key of another broker", Obstacle.naming(sent.topic), (place) -> true);
        }
        return sent;
    }

    Stream<Violation> unprocessed(final Predicate<Place> queues)
    {
        keyedOutputs.forEach((sent) -> world.checker.require(
            !world.checker.sends.splitsKey(sent) || program.hasReport(Obstacle.naming(sent.topic)),
            Verdict.MISPLACED, () -> program + " has put a key into a second queue: " + sent));
        return derivation.debts(queues);
    }
}
