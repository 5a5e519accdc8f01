package io.perigee.perf.load;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.PerigeeException;
import io.perigee.client.StageLatency;
import io.perigee.perf.scenario.AllocationSnapshot;
import io.perigee.perf.scenario.LoadResult;
import io.perigee.settings.SettingValue;
import io.perigee.transport.CounterVisitor;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.AeronCounters;
import org.agrona.collections.MutableLong;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

import static io.perigee.perf.scenario.LoadResult.round;

/**
 * Reads the figures that a broker has about a measurement.
 */
final class BrokerFigures
{
    private static final String ALLOCATION_LABEL = "allocated bytes: ";
    private static final double NANOS_PER_MICRO = 1_000.0;

    private final String driverDirectory;
    /** Null if the result is not detailed. */
    private final Supplier<Admin> admins;

    private long forcesBefore;
    private long appendBefore;
    private List<StageLatency> stagesBefore = List.of();

    BrokerFigures(final String driverDirectory, final Supplier<Admin> admins)
    {
        this.driverDirectory = driverDirectory;
        this.admins = admins;
    }

    static AllocationSnapshot allocation(final String driverDirectory)
    {
        final Map<String, Long> bytes = new LinkedHashMap<>();
        forEachCounter(driverDirectory, (typeId, label, value) ->
        {
            if (label.startsWith(ALLOCATION_LABEL))
            {
                bytes.put(label.substring(ALLOCATION_LABEL.length()), value);
            }
        });
        return new AllocationSnapshot(bytes);
    }

    void begin()
    {
        stagesBefore = null == admins ? List.of() : ask(Admin::stageLatencies);
        forcesBefore = counter(BrokerCounters.TYPE_FORCES);
        appendBefore = counter(BrokerCounters.TYPE_APPEND);
    }

    void end(final LoadResult result, final long messages)
    {
        final long bytes = counter(BrokerCounters.TYPE_APPEND) - appendBefore;
        if (bytes > 0 && messages > 0)
        {
            final long forces = counter(BrokerCounters.TYPE_FORCES) - forcesBefore;
            result.json().put("forcesPerMessage", round((double)forces / messages, 6))
                .put("logBytesPerMessage", round((double)bytes / messages, 2));
        }
        if (null != admins)
        {
            addDetails(result);
        }
    }

    private void addDetails(final LoadResult result)
    {
        for (final StageLatency total : ask(Admin::stageLatencies))
        {
            final StageLatency stage = stagesBefore.stream().filter((before) -> before.stage().equals(total.stage()))
                .findFirst().map(total::since).orElse(total);
            if (stage.count() > 0)
            {
                result.json().withObject("/stagesUs").putObject(stage.stage()).put("samples", stage.count())
                    .put("p50", stage.valueAtPercentile(50) / NANOS_PER_MICRO)
                    .put("p99", stage.valueAtPercentile(99) / NANOS_PER_MICRO);
            }
        }
        for (final SettingValue setting : ask(Admin::listSettings))
        {
            if (BrokerContext.FLUSH_MODE.name().equals(setting.name()))
            {
                result.json().put("brokerFlush", setting.value());
            }
        }
        if ("async".equals(result.json().path("brokerFlush").asString("")))
        {
            // No message waits for this stage.
            result.json().withObject("/stagesUs").remove("durable");
        }
    }

    /** A broker that gives this user no right reports nothing. */
    private <T> List<T> ask(final Function<Admin, List<T>> question)
    {
        try (Admin admin = admins.get())
        {
            return question.apply(admin);
        }
        catch (final PerigeeException ignored)
        {
            return List.of();
        }
    }

    private long counter(final int type)
    {
        final MutableLong found = new MutableLong();
        forEachCounter(driverDirectory, (typeId, label, value) -> found.set(type == typeId ? value : found.get()));
        return found.get();
    }

    private static void forEachCounter(final String driverDirectory, final CounterVisitor visitor)
    {
        try
        {
            AeronCounters.forEach(driverDirectory, visitor);
        }
        catch (final TransportException ignored)
        {
            // The counters of a broker on another machine are unknown.
        }
    }
}
