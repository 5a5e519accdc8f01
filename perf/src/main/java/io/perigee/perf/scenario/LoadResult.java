package io.perigee.perf.scenario;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The result of one run. The load process writes it as JSON. This class sets the figures that decide whether a run
 * counts; the classes that measure further ones add them to the JSON.
 */
public final class LoadResult
{
    /** A run fails if its rate differs by more than this. */
    public static final double RATE_TOLERANCE = 0.001;

    /** Fewer messages are not enough to measure allocations. */
    public static final long MIN_ALLOCATION_MESSAGES = 1_000_000;

    /** Compilers that take more are busy. One with a queue gets a quarter of a core even beside full load. */
    public static final double MAX_COMPILER_CORES = 0.1;

    /** Follows a number in the failure of a run. */
    public static final String LOST = " messages did not arrive";

    private static final String RATE_MISSED = "the rate was ";

    private final ObjectNode json;

    public LoadResult(final String scenario)
    {
        json = JsonNodeFactory.instance.objectNode();
        json.put("scenario", scenario);
        json.putObject("settings");
    }

    public LoadResult(final LoadSettings settings)
    {
        this(settings.get(LoadKey.WORKLOAD).label());
    }

    public LoadResult(final JsonNode json)
    {
        this.json = (ObjectNode)json;
    }

    public ObjectNode json()
    {
        return json;
    }

    /** A figure as results have it. */
    public static double round(final double value, final int decimals)
    {
        final double factor = Math.pow(10, decimals);
        return Math.round(value * factor) / factor;
    }

    /** Null for a figure that is infinite or not a number, which JSON does not have. */
    public static Double finite(final double value)
    {
        return Double.isFinite(value) ? value : null;
    }

    /** The figure at a pointer such as {@code /latencyUs/p50}; NaN if the run has not measured it. */
    public double number(final String pointer)
    {
        return json.at(pointer).asDouble(Double.NaN);
    }

    /** Set the settings as a report shows them. A loss is then put down to their retention, if they have one. */
    public LoadResult settings(final ObjectNode settings)
    {
        json.set("settings", settings);
        return settings.has("retentionBytes") && failure().endsWith(LOST) ?
            judge(failure() + ": the retention may have deleted them unread, so raise it") : this;
    }

    public LoadResult rates(final long target, final double achieved)
    {
        json.put("targetRate", target);
        json.put("achievedRate", round(achieved, 1));
        return this;
    }

    /** @param due the part of the sent messages that each subscription selects. */
    public LoadResult counts(final long sent, final long due, final long received, final long refused)
    {
        json.put("sent", sent);
        json.put("due", due);
        json.put("received", received);
        json.put("lost", due - received);
        json.put("refused", refused);
        return this;
    }

    public LoadResult disorder(final long duplicates, final long malformed)
    {
        json.put("duplicates", duplicates);
        json.put("malformed", malformed);
        return this;
    }

    public LoadResult latency(final LatencySummary latency)
    {
        json.set("latencyUs", latency.toJson());
        return this;
    }

    public LoadResult throughput(final double messagesPerSecond)
    {
        json.put("throughput", round(messagesPerSecond, 1));
        return this;
    }

    /** Add the result of a further {@link LoadStep}. */
    public void addStep(final LoadResult step)
    {
        json.withArray("/furtherSteps").add(step.json);
    }

    /** The result of a step, from 0; this one, if the run has failed before that step. */
    public LoadResult step(final int index)
    {
        final JsonNode step = json.path("furtherSteps").path(index - 1);
        return step.isMissingNode() ? this : new LoadResult(step);
    }

    /** This result, and those of the further steps. */
    public List<LoadResult> steps()
    {
        return IntStream.rangeClosed(0, json.path("furtherSteps").size()).mapToObj(this::step).toList();
    }

    /** This step as a part of a search. */
    public RateSearch.Probe probe()
    {
        return new RateSearch.Probe(json.path("targetRate").asLong(), json.path("achievedRate").asDouble(),
            json.at("/latencyUs/p99").asDouble());
    }

    /** Set the result of the search that has chosen the steps. */
    public LoadResult conclude(final RateSearch search)
    {
        json.put("highestRate", search.highestRate(steps().stream().map(LoadResult::probe).toList()));
        return this;
    }

    /** Of a search; 0 if no rate has passed. */
    public long highestRate()
    {
        return json.path("highestRate").asLong();
    }

    /**
     * Add the allocations, if there were enough messages.
     *
     * @param messages during the measurement.
     * @param growth   by side: broker, publisher, subscriber.
     */
    public LoadResult allocation(final long messages, final Map<String, AllocationSnapshot> growth)
    {
        if (messages < MIN_ALLOCATION_MESSAGES)
        {
            return this;
        }

        final ObjectNode perMessage = json.putObject("allocatedBytesPerMessage");
        final ObjectNode threads = json.putObject("allocatedBytesByThread");
        growth.forEach((side, snapshot) ->
        {
            if (snapshot.isKnown())
            {
                perMessage.put(side, snapshot.bytesPerMessage(messages));
                final ObjectNode names = threads.putObject(side);
                snapshot.bytesByThread().forEach(names::put);
            }
        });
        return this;
    }

    /** Judge the run by its counts. */
    public LoadResult judge()
    {
        return judge("");
    }

    /**
     * Judge the run.
     *
     * @param interruption reason of an early end; empty without one.
     * @return this, with {@code failed} and, if so, {@code failure}.
     */
    public LoadResult judge(final String interruption)
    {
        final String failure = interruption.isEmpty() ? failureOfCounts() : interruption;
        json.put("failed", !failure.isEmpty()).remove("failure");
        if (!failure.isEmpty())
        {
            json.put("failure", failure);
        }
        return this;
    }

    public boolean isFailed()
    {
        return json.path("failed").asBoolean(true);
    }

    /** Let a run count that has only missed its rate. */
    public void excuseLateness()
    {
        if (isOnlyLate())
        {
            json.put("failed", false).remove("failure");
        }
    }

    /** Whether it has failed only by missing its rate. */
    public boolean isOnlyLate()
    {
        return failure().startsWith(RATE_MISSED);
    }

    /** Whether it has failed in another way than by missing its rate. */
    public boolean isBroken()
    {
        return isFailed() && !isOnlyLate();
    }

    /** Whether it alternated with the other side of its pair. */
    public boolean tookTurns()
    {
        return json.has("turns");
    }

    /** Whether an automatic warm-up has reached its limit. */
    public boolean isUnsteady()
    {
        return !json.at("/warmup/steady").asBoolean(true);
    }

    /** Whether messages were sent before it failed. */
    public boolean hasBegun()
    {
        return json.has("sent");
    }

    public String failure()
    {
        return json.path("failure").asString("");
    }

    private String failureOfCounts()
    {
        final long lost = json.path("lost").asLong();
        if (0 != lost)
        {
            // A late subscription can also lose messages that were sent before the measurement.
            final long due = lost + json.path("received").asLong();
            return lost + (lost > due ? "" : " of " + due) + LOST;
        }
        if (0 != json.path("refused").asLong())
        {
            return json.path("refused").asLong() + " messages were not acknowledged as stored";
        }
        if (0 != json.path("malformed").asLong() + json.path("duplicates").asLong())
        {
            return json.path("duplicates").asLong() + " messages arrived twice or out of order, and " +
                json.path("malformed").asLong() + " were changed or foreign";
        }

        final double target = json.path("targetRate").asDouble();
        final double achieved = json.path("achievedRate").asDouble();
        if (0 < target && Math.abs(achieved - target) > target * RATE_TOLERANCE)
        {
            return RATE_MISSED + achieved + "/s instead of " + (long)target + "/s";
        }
        return "";
    }
}
