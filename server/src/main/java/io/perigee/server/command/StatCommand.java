package io.perigee.server.command;

import io.perigee.broker.config.BrokerContext;
import io.perigee.broker.state.BrokerCounters;
import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.PerigeeClient;
import io.perigee.client.StageLatency;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.command.admin.BrokerAdmins;
import io.perigee.server.command.machine.NetworkChecks;
import io.perigee.server.command.print.LatencyTable;
import io.perigee.server.terminal.CommandException;
import io.perigee.server.terminal.ExitCode;
import io.perigee.server.terminal.JsonText;
import io.perigee.server.terminal.Sizes;
import io.perigee.server.terminal.Table;
import io.perigee.server.terminal.Terminal;
import io.perigee.transport.CounterFactory;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.AeronCounters;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;

/**
 * {@code perigee stat}: prints counters of the brokers on this host. Reads them from the directories of the media
 * drivers, without load on the brokers.
 */
@Command(name = "stat", description = "Show the counters of the brokers on this host, or the latency by stage.")
final class StatCommand implements Callable<Integer>
{
    /** Type of Aeron's counters for a whole driver. Some of them are versions. */
    private static final int AERON_SYSTEM_TYPE = 0;
    private static final double NS_PER_US = 1e3;

    private final Terminal terminal;

    @Mixin
    private ClientOptions client;

    @Mixin
    private WatchOptions watch;

    StatCommand(final Terminal terminal)
    {
        this.terminal = terminal;
    }

    @Override
    public Integer call()
    {
        final List<BrokerInfo> brokers;
        try (PerigeeClient perigee = client.connect(); Admin admin = perigee.admin())
        {
            brokers = BrokerAdmins.replicasAndAway(admin);
        }

        return watch.repeat(terminal, client.isJson(), () -> showAll(brokers));
    }

    @Command(
        name = "latency",
        description = "Show how long sampled messages spend in each stage: since the start of each broker, or with " +
            "--watch in each interval.")
    int latency(@Mixin final ClientOptions options, @Mixin final WatchOptions repetition)
    {
        final Map<String, List<StageLatency>> before = new HashMap<>();
        return options.watch(terminal, repetition, (brokers) ->
        {
            final Map<String, List<StageLatency>> now = brokers.request(Admin::stageLatencies);
            if (now.values().stream().allMatch(List::isEmpty))
            {
                throw new CommandException(ErrorCode.CONFIGURATION_INVALID, "no broker measures latencies",
                    "Start the brokers with " + BrokerContext.TRACE_INTERVAL + " above 0.");
            }
            final String caption = !repetition.isWatching() || options.isJson() ? "" :
                Instant.now().truncatedTo(ChronoUnit.SECONDS) +
                (before.isEmpty() ? ", since the start\n" : ", since the table before\n");
            final Map<String, List<StageLatency>> added = new TreeMap<>(now);
            added.replaceAll((broker, stages) -> since(before.put(broker, stages), stages));

            return caption + LatencyTable.text(added, brokers.column(), options.isJson());
        });
    }

    private static List<StageLatency> since(final List<StageLatency> before, final List<StageLatency> now)
    {
        return null == before || before.size() != now.size() ? now :
            IntStream.range(0, now.size()).mapToObj((i) -> now.get(i).since(before.get(i))).toList();
    }

    private int showAll(final List<BrokerInfo> brokers)
    {
        final JsonText json = new JsonText().beginArray();
        int shown = 0;
        for (final BrokerInfo broker : brokers)
        {
            shown += show(broker, json) ? 1 : 0;
        }
        if (client.isJson())
        {
            terminal.out().println(json.endArray());
        }
        if (0 == shown && !brokers.get(0).isAway())
        {
            throw new CommandException(
                ErrorCode.BROKER_UNREACHABLE, "none of the " + brokers.size() + " brokers shows its counters here",
                "Run '" + Terminal.COMMAND + " stat' on the host of a broker and as its user: " +
                brokers.get(0).address().host());
        }

        return shown == brokers.size() ? ExitCode.OK : ExitCode.PARTIAL;
    }

    private boolean show(final BrokerInfo broker, final JsonText json)
    {
        if (broker.isAway())
        {
            terminal.err().println(BrokerAdmins.awayText(broker.name()));
            return false;
        }

        final String directory = broker.address().driverDirectory();
        if (!AeronCounters.isDriverLive(directory))
        {
            terminal.err().println("broker " + broker.name() + " at " + broker.address().host() +
                " shows no counters here: " + AeronClientTransport.sharedMemoryObstacle(directory));
            return false;
        }

        final CounterSample before = CounterSample.read(directory, System.nanoTime());
        terminal.shutdownSignal().await(watch.interval());
        final CounterSample now = CounterSample.read(directory, System.nanoTime());
        if (client.isJson())
        {
            addJson(broker, before, now, json);
        }
        else
        {
            print(broker, before, now);
        }

        return true;
    }

    private void print(final BrokerInfo broker, final CounterSample before, final CounterSample now)
    {
        terminal.out().println("broker " + broker.name() + (broker.isMaster() ? "" : " slave " + broker.brokerId()) +
            "  " + HostPort.text(broker.address().host(), broker.address().requestPort()) +
            "  term " + broker.term() + "  driver " + broker.address().driverDirectory());
        terminal.out().println("clients of this user reach it through " + NetworkChecks.wayTo(broker));
        final Table positions = new Table("POSITION", "BYTES", "RATE");
        final Table pipeline = new Table("PIPELINE", "VALUE", "PER SECOND");
        final Table cycles = new Table("DUTY CYCLE", "LONGEST");
        final Table aeron = new Table("AERON", "VALUE", "PER SECOND");
        for (final CounterSample.Counter counter : now.counters())
        {
            final double rate = now.rate(before, counter);
            final int typeId = counter.typeId();
            if (typeId >= BrokerCounters.TYPE_APPEND && typeId <= BrokerCounters.TYPE_DISPATCH)
            {
                positions.row(counter.label().replace(" position", ""), counter.value(),
                    Sizes.text(Math.rint(rate)) + "/s");
            }
            else if (BrokerCounters.TYPE_MAX_CYCLE_TIME == typeId)
            {
                cycles.row(afterColon(counter.label()),
                    String.format(Locale.ROOT, "%.1f us", counter.value() / NS_PER_US));
            }
            else if (typeId >= CounterFactory.MIN_TYPE_ID)
            {
                pipeline.row(counter.label(), counter.value(), perSecond(rate));
            }
            else if (AERON_SYSTEM_TYPE == typeId && 0 != counter.value() && !counter.label().contains("version"))
            {
                aeron.row(counter.label(), counter.value(), perSecond(rate));
            }
        }
        for (final Table table : new Table[]{positions, pipeline, cycles, aeron})
        {
            terminal.out().println();
            terminal.out().print(table);
        }
    }

    private static void addJson(
        final BrokerInfo broker, final CounterSample before, final CounterSample now, final JsonText json)
    {
        json.beginObject()
            .field("broker", broker.name())
            .field("brokerId", broker.brokerId())
            .field("host", broker.address().host())
            .field("requestPort", broker.address().requestPort())
            .field("term", broker.term())
            .field("driverDirectory", broker.address().driverDirectory())
            .field("reachedThrough", NetworkChecks.wayTo(broker))
            .name("counters");
        final Table counters = new Table("=typeId", "=label", "=value", "=perSecond");
        for (final CounterSample.Counter counter : now.counters())
        {
            counters.row(counter.typeId(), counter.label(), counter.value(), now.rate(before, counter));
        }
        counters.addTo(json).endObject();
    }

    private static String perSecond(final double rate)
    {
        return String.format(Locale.ROOT, "%.0f", rate);
    }

    private static String afterColon(final String label)
    {
        return label.substring(label.indexOf(':') + 1).trim();
    }
}
