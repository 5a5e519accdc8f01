package io.perigee.broker.everything;

import io.perigee.broker.everything.fault.FaultKind;
import io.perigee.broker.everything.workload.Feature;
import io.perigee.broker.everything.world.Cores;
import io.perigee.broker.everything.world.FrameLength;
import io.perigee.broker.everything.world.Topology;
import io.perigee.sim.Simulation;

import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/** What a seed has drawn. */
public record Plan(
    long seed, Topology topology, FrameLength frames, Cores cores, Set<Feature> features, Set<FaultKind> faults)
{
    /** Runs with twice the features and only faults that weaken no promise. In nearly all others some fault does. */
    private static final double STRICT_SHARE = 0.15;

    /** The topologies, frame lengths, cores, features and faults of a list with commas. */
    public static List<Enum<?>> parse(final String names)
    {
        final List<Enum<?>> known =
            Stream.of(Topology.values(), FrameLength.values(), Cores.values(), Feature.values(), FaultKind.values())
            .<Enum<?>>flatMap(Stream::of).toList();
        return Stream.of(names.split(",")).filter((name) -> !name.isEmpty())
            .<Enum<?>>map((name) -> known.stream().filter((each) -> name.equalsIgnoreCase(each.name())).findAny()
            .orElseThrow(() -> new IllegalArgumentException("'" + name + "' is none of " + known))).toList();
    }

    /**
     * Each choice has its own random numbers, so a new feature or fault does not change the others of a seed.
     *
     * @param wanted  are drawn in any case.
     * @param isAlone whether no other features and faults are drawn, except for those that every run needs. Frames
     *                then have Ethernet's length and brokers two cores, unless others are wanted.
     */
    public static Plan draw(final long seed, final List<Enum<?>> wanted, final boolean isAlone)
    {
        final Simulation source = new Simulation(seed);

        final ToDoubleFunction<Enum<?>> lot =
            (each) -> wanted.contains(each) ? 0 :
            isAlone && !(each instanceof Topology) ? 1 : source.random(each.name()).nextDouble();
        final Topology topology = Stream.of(Topology.values())
            .min(Comparator.comparingDouble((each) -> lot.applyAsDouble(each) / each.weight())).orElseThrow();
        final FrameLength frames = Stream.of(FrameLength.values())
            .min(Comparator.comparingDouble((each) -> lot.applyAsDouble(each) / each.weight())).orElseThrow();
        final Cores cores = Stream.of(Cores.values()).min(Comparator.comparingDouble(lot)).orElseThrow();
        final boolean isStrict = wanted.isEmpty() && source.random("strict").nextDouble() < STRICT_SHARE;
        final int factor = isStrict ? 2 : 1;
        final Set<Feature> features = EnumSet.allOf(Feature.class);
        features.removeIf((each) -> Feature.IDEMPOTENT != each && lot.applyAsDouble(each) >= factor * each.share());
        final Set<FaultKind> faults = EnumSet.allOf(FaultKind.class);
        faults.removeIf((each) -> lot.applyAsDouble(each) >= factor * each.share(topology) ||
            isStrict && !each.risks().isEmpty());
        if (faults.isEmpty())
        {
            faults.add(Topology.RAFT_LEADER == topology ? FaultKind.HAND_OVER : FaultKind.CRASH);
        }
        return new Plan(seed, topology, frames, cores, features, faults);
    }
}
