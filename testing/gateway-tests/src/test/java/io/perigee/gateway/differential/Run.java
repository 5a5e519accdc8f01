package io.perigee.gateway.differential;

import io.perigee.process.Deadline;
import org.apache.rocketmq.common.TopicConfig;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** The random numbers, names and observations of one scenario with one seed on one side. */
public final class Run
{
    private static final Duration PATIENCE = Duration.ofSeconds(Long.getLong("patience", 60));
    private static final long MAX_PAUSE_MS = 200;

    private final List<Observation> observations = new ArrayList<>();
    private final Side side;
    private final Random random;
    private final String suffix;
    private final Values values;

    @FunctionalInterface
    public interface Action
    {
        void run() throws Exception;
    }

    Run(final Side side, final String scenario, final long seed)
    {
        this.side = side;
        // The first numbers of neighbouring seeds would be alike.
        random = new Random(new SplittableRandom(seed).nextLong() + scenario.hashCode());
        suffix = "_" + seed + "_" + scenario;
        values = new Values((text) -> text.replace(suffix, "").replace(side.brokerAddress(), "<broker>"));
    }

    public Side side()
    {
        return side;
    }

    public Random random()
    {
        return random;
    }

    public Values values()
    {
        return values;
    }

    @SafeVarargs
    public final <T> T pick(final T... choices)
    {
        return choices[random.nextInt(choices.length)];
    }

    /** The same on all sides, and in no other run. Observations have only the prefix. */
    public String name(final String prefix)
    {
        return prefix + suffix;
    }

    /** Create a topic, and wait for its route. */
    public String newTopic(final String prefix, final int queueCount) throws Exception
    {
        final String topic = name(prefix);
        side.admin().createAndUpdateTopicConfig(side.brokerAddress(), new TopicConfig(topic, queueCount, queueCount));
        await(() -> null != side.admin().examineTopicRouteInfo(topic));
        return topic;
    }

    /**
     * Record the result or the error of a call.
     *
     * @param kind   starts the names of the compared fields.
     * @param detail only for the report.
     * @return null after an error.
     */
    public <T> T observe(final String kind, final Object detail, final Callable<T> call)
    {
        final T result;
        try
        {
            result = call.call();
        }
        catch (final Exception ex)
        {
            observations.add(new Observation(kind, detail + " " + ex, Values.errorOf(ex), null));
            return null;
        }
        observations.add(new Observation(kind, String.valueOf(detail), null, values.of(result)));
        return result;
    }

    /** Record whether a call fails. Returns true if it does not. */
    public boolean perform(final String kind, final Object detail, final Action action)
    {
        return null != observe(kind, detail, () ->
        {
            action.run();
            return "done";
        });
    }

    /** Wait until a condition holds without an error. Otherwise the run ends, and the test fails. */
    public void await(final Callable<Boolean> condition)
    {
        final Deadline deadline = Deadline.after(PATIENCE);
        Exception failure = null;
        for (long pauseMs = 1; !deadline.isOver(); pauseMs = Math.min(2 * pauseMs, MAX_PAUSE_MS))
        {
            try
            {
                if (condition.call())
                {
                    return;
                }
            }
            catch (final Exception ex)
            {
                failure = ex;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(pauseMs));
        }
        throw new AssertionError("the wait has ended without its condition; the last error was " + failure);
    }

    List<Observation> takeObservations()
    {
        final List<Observation> taken = List.copyOf(observations);
        observations.clear();
        return taken;
    }
}
