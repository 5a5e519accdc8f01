package io.perigee.perf.scenario;

import io.perigee.transport.host.CpuTimes;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The result of one run. The load process writes it as JSON.
 */
public final class LoadResult
{
    /** A run fails if its rate differs by more than this. */
    public static final double RATE_TOLERANCE = 0.001;

    /** Fewer messages are not enough to measure allocations. */
    public static final long MIN_ALLOCATION_MESSAGES = 1_000_000;

    private static final String RATE_MISSED = "the rate was ";

    private final ObjectNode json;

    public LoadResult(final String scenario)
    {
        json = JsonNodeFactory.instance.objectNode();
        json.put("scenario", scenario);
        json.putObject("settings");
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

    /** The figure at a pointer such as {@code /latencyUs/p50}; NaN if the run has not measured it. */
    public double number(final String pointer)
    {
        return json.at(pointer).asDouble(Double.NaN);
    }

    public LoadResult settings(final ObjectNode settings)
    {
        json.set("settings", settings);
        return this;
    }

    public LoadResult rates(final long target, final double achieved)
    {
        json.put("targetRate", target);
        json.put("achievedRate", round(achieved, 1));
        return this;
    }

    public LoadResult counts(final long sent, final long received, final long refused)
    {
        json.put("sent", sent);
        json.put("received", received);
        json.put("lost", sent - received);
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

    public LoadResult maxLatenessUs(final double maxLatenessUs)
    {
        json.put("maxLatenessUs", round(maxLatenessUs, 1));
        return this;
    }

    public LoadResult throughput(final double messagesPerSecond)
    {
        json.put("throughput", round(messagesPerSecond, 1));
        return this;
    }

    /** Set the processor time of the broker or peer for each message. */
    public LoadResult serverCpuUs(final double perMessage)
    {
        json.put("serverCpuUs", round(perMessage, 3));
        return this;
    }

    /** Set the processor time of the process of publisher and subscribers for each message. */
    public LoadResult loadCpuUs(final double perMessage)
    {
        json.put("loadCpuUs", round(perMessage, 3));
        return this;
    }

    /** Set the bytes that the servers have read from the disk and written to it, if they have written any. */
    public LoadResult disk(final long readBytes, final long writtenBytes, final long messages)
    {
        if (writtenBytes > 0 && messages > 0)
        {
            json.put("diskReadBytesPerMessage", round((double)readBytes / messages, 2));
            json.put("diskWrittenBytesPerMessage", round((double)writtenBytes / messages, 2));
        }
        return this;
    }

    /** Set the processor time of the broker during a silence, as a percentage of one core. */
    public LoadResult idleCpuPercent(final double percent)
    {
        json.put("idleCpuPercent", round(percent, 2));
        return this;
    }

    /** Set the share of all messages of the run that subscribers have read directly, from 0 to 1. */
    public LoadResult directShare(final double share)
    {
        json.put("directShare", round(share, 3));
        return this;
    }

    /** Set the forces of the broker's log, and its growth. */
    public LoadResult log(final long forces, final long bytes, final long messages)
    {
        json.put("forcesPerMessage", round((double)forces / messages, 6));
        json.put("logBytesPerMessage", round((double)bytes / messages, 2));
        return this;
    }

    /** Set the processor time of the JIT compilers of load and servers, in cores. */
    public LoadResult compilerCores(final double cores)
    {
        json.put("compilerCores", round(cores, 3));
        return this;
    }

    /** Set the rate at which each late subscription has read its backlog. */
    public LoadResult catchUp(final long messages, final long elapsedNs)
    {
        json.put("backlog", messages);
        json.put("catchUpRate", round(1e9 * messages / elapsedNs, 1));
        return this;
    }

    /** Set the number of messages of the whole run that the broker has sent, and no handler has received. */
    public LoadResult unwanted(final long messages)
    {
        json.put("unwanted", messages);
        return this;
    }

    /** Set the times from {@code watch} to the value, and those of a request. */
    public LoadResult watchTimes(final LatencySummary watch, final LatencySummary request)
    {
        json.set("requestUs", request.toJson());
        json.put("roundTrips", watch.micros("p50") / request.micros("p50"));
        return latency(watch);
    }

    /** Set the heap that the broker needs for some patterns, and for a tenth of them. */
    public LoadResult patternHeap(final int patterns, final long bytes, final long tenthBytes)
    {
        json.put("heapBytesPerPattern", (double)bytes / patterns);
        json.put("heapGrowth", (double)bytes / tenthBytes);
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

    /** Set the stolen and the throttled time of the measurement, in cores, as far as they are known. */
    public LoadResult withheld(final CpuTimes times, final long elapsedNs)
    {
        final double seconds = elapsedNs / 1e9;
        if (!Double.isNaN(times.stolenSeconds()))
        {
            json.put("stolenCores", round(times.stolenSeconds() / seconds, 3));
        }
        if (!Double.isNaN(times.throttledSeconds()))
        {
            json.put("throttledCores", round(times.throttledSeconds() / seconds, 3));
        }
        return this;
    }

    public LoadResult slaveLag(final LatencySummary lag)
    {
        json.set("slaveLagUs", lag.toJson());
        return this;
    }

    public LoadResult hostPause(final LatencySummary pause)
    {
        json.set("hostPauseUs", pause.toJson());
        return this;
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
            return lost + " of " + json.path("sent").asLong() + " messages did not arrive";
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
