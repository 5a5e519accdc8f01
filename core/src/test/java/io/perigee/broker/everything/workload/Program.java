package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Obstacle;
import io.perigee.broker.everything.check.Place;
import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.check.Verdict;
import io.perigee.broker.everything.check.Violation;
import io.perigee.broker.everything.world.Application;
import io.perigee.broker.everything.world.ProgramFailure;
import io.perigee.broker.everything.world.World;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The code that all members of a group run. Its {@link Trait} outlasts the faults. If that makes an {@link Obstacle},
 * the program is corrected once a report has named it and the other queues are done. Every input must then be
 * processed, so a trait excuses nothing in the end.
 */
final class Program
{
    static final String MISSING_TOPIC = "nowhere";
    static final long RETRY_PAUSE_MS = 30;

    private static final int SLOW_CALLS = 20;
    private static final long SLOW_MS = Application.SESSION_TIMEOUT_MS / 7;
    private static final long OVERLONG_MS = Application.SESSION_TIMEOUT_MS * 3 / 2;
    private static final long STUCK_MS = 3_600_000;
    private static final int ENDLESS_OUTPUT_LENGTH = 2_048;
    private static final int MAX_OUTPUT_BYTES = 32 << 20;

    final String name;

    private final World world;
    private final RandomGenerator random;
    private final List<Application> lives = new ArrayList<>();
    private final Set<Object> affectedCalls = new HashSet<>();
    private final boolean isPlain;
    private final Set<Object> calls = new HashSet<>();
    private final int goodCalls;
    private Trait trait;
    private Obstacle obstacle;
    private boolean hasHadObstacle;

    /** Adds an output in one of the APIs. */
    interface Output<E extends Exception>
    {
        void send(String topic, int queueId, byte[] body) throws E;
    }

    /** @param traits of which the seed draws one. */
    Program(final World world, final String name, final Trait... traits)
    {
        this.world = world;
        this.name = name;
        random = world.simulation.random("program " + name);
        isPlain = 0 == traits.length;
        trait = isPlain ? Trait.NONE : traits[random.nextInt(traits.length)];
        goodCalls = random.nextInt(12);
    }

    boolean isPlain()
    {
        return isPlain;
    }

    Trait trait()
    {
        return trait;
    }

    /** A late start meets a backlog. */
    boolean startsNow()
    {
        return isPlain || world.isHealed || random.nextBoolean();
    }

    void onStart(final Application life)
    {
        lives.add(life);
        life.maySleep |= trait.sleeps();
    }

    void onObstacle(final String what, final Predicate<String> isNamedBy, final Predicate<Place> mayHold)
    {
        obstacle = new Obstacle(this + " at " + what, isNamedBy, mayHold);
        hasHadObstacle = true;
    }

    boolean explainsRefusals()
    {
        return hasHadObstacle;
    }

    /** Whether the trait applies to a call. An equal call gets the same answer from then on. */
    boolean affects(final Object call)
    {
        final int limit = Trait.SLOW == trait ? SLOW_CALLS : trait.hasBadCall() ? 1 : 0;
        if (affectedCalls.size() < limit && calls.add(call) && (calls.size() > goodCalls || call instanceof Enum))
        {
            affectedCalls.add(call);
        }
        return limit > 0 && affectedCalls.contains(call);
    }

    /**
     * Whether the trait applies to the call for an input.
     *
     * @param firstOffset of the inputs of this call.
     * @param mayHold     the queues that may wait for the call.
     */
    boolean affects(final Sent input, final Place place, final long firstOffset, final Predicate<Place> mayHold)
    {
        final boolean isAffected = affects(input);
        if (isAffected && trait.hasBadCall())
        {
            final Predicate<String> named = Obstacle.namingInput(place.topic(), place.queueId(), firstOffset);
            onObstacle(place + "#" + firstOffset, named, mayHold);
        }
        return isAffected;
    }

    /** Sleep or throw in an affected call. */
    void delayOrThrow(final Application life)
    {
        if (Trait.THROWS == trait)
        {
            throw new ProgramFailure();
        }
        if (trait.sleeps())
        {
            life.sleep(Trait.SLOW == trait ? SLOW_MS : Trait.OVERLONG == trait ? OVERLONG_MS : STUCK_MS);
        }
    }

    /** Add the wrong outputs of an affected call. */
    <E extends Exception> void addWrongOutputs(final String topic, final Output<E> output) throws E
    {
        if (Trait.ENDLESS == trait)
        {
            final byte[] body = new byte[ENDLESS_OUTPUT_LENGTH];
            for (int length = 0; length < MAX_OUTPUT_BYTES; length += body.length)
            {
                output.send(topic, 0, body);
            }
            world.checker.require(false, Verdict.SILENT, () -> this + " has added " + MAX_OUTPUT_BYTES + " bytes");
        }
        else if (trait.hasWrongOutput())
        {
            output.send(Trait.NO_TOPIC == trait ? MISSING_TOPIC : topic, Trait.NO_QUEUE == trait ? World.QUEUES : 0,
                new byte[Trait.TOO_LARGE == trait ? world.cluster.swarm.segmentLength() : 1]);
        }
    }

    /** A poll has thrown. The program logs that, and pauses. */
    void onThrown(final Application life, final String report)
    {
        life.report(report);
        if (!isPlain)
        {
            life.actor.pause(MILLISECONDS.toNanos(RETRY_PAUSE_MS));
        }
    }

    boolean namesObstacle(final String report)
    {
        return null != obstacle && obstacle.isNamedBy().test(report);
    }

    boolean hasReport(final Predicate<String> condition)
    {
        return reports().stream().anyMatch(condition);
    }

    /** Correct the program if the client has kept its promises. Some corrections need a restart. */
    void review(final Function<Predicate<Place>, Stream<Violation>> debts)
    {
        if (world.isHealed && null != obstacle && obstacle.debt(reports(), debts).isEmpty())
        {
            world.note(() -> this + " is corrected");
            if (trait.hasWrongOutput() || Trait.STUCK == trait || Trait.NO_BROKER == trait)
            {
                lives.forEach(Application::kill);
                world.takeoverNs = world.simulation.nowNs() + MILLISECONDS.toNanos(Application.SESSION_TIMEOUT_MS);
            }
            trait = Trait.NONE;
            obstacle = null;
        }
    }

    /** The first unprocessed input, or the broken promise that keeps the program from being corrected. */
    Stream<Violation> judge(final Function<Predicate<Place>, Stream<Violation>> debts)
    {
        return debts.apply((place) -> true).findFirst().map((debt) ->
            Optional.ofNullable(obstacle).flatMap((known) -> known.debt(reports(), debts))
                .orElse(isPlain ? debt : new Violation(debt.verdict(), this + ": " + debt.detail()))).stream();
    }

    @Override
    public String toString()
    {
        return name + " (" + trait + ")";
    }

    private List<String> reports()
    {
        return lives.stream().flatMap((life) -> life.reports.stream()).toList();
    }
}
