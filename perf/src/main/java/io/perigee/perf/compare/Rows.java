package io.perigee.perf.compare;

import io.perigee.perf.scenario.LoadDescription;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.LoadStep;
import io.perigee.perf.scenario.Peer;
import io.perigee.perf.scenario.RateSearch;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.workload.Definition;
import io.perigee.perf.workload.WorkloadFile;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Makes the rows of a table from a shipped workload file. A workload gives a row for each of its rates, figures and
 * references.
 */
public final class Rows
{
    private static final List<Figure> PERCENTILES = List.of(Figure.P50, Figure.P99, Figure.P999);
    private static final Set<Peer> KEYLESS = EnumSet.of(Peer.ARCHIVE, Peer.NATS);
    private static final long BROKER_P99_NS = TimeUnit.MILLISECONDS.toNanos(2);
    private static final long GROUP_P99_NS = TimeUnit.MILLISECONDS.toNanos(25);

    private Rows()
    {
    }

    /** @param options changes the settings of each side. */
    public static List<Row> read(final String file, final UnaryOperator<LoadSettings> options)
    {
        return WorkloadFile.shipped(file).stream()
            .flatMap((workload) -> rows(workload, workload.references(), 0, options).stream()).toList();
    }

    /** The rows that compare each workload with the same one on the baseline, unless it has that reference already. */
    public static List<Row> againstBaseline(final String file, final UnaryOperator<LoadSettings> options)
    {
        return WorkloadFile.shipped(file).stream()
            .filter((workload) -> workload.references().stream().noneMatch((side) -> side.isSet("baseline")))
            .flatMap((workload) ->
                rows(workload, List.of(workload.with("baseline=true")), Row.BASELINE, options).stream()).toList();
    }

    /**
     * The rows whose figure is the highest rate within a p99.
     *
     * @param limitNs of the p99; null for the usual one of each row.
     */
    public static List<Row> sweeps(final Long limitNs, final long minRate, final long maxRate)
    {
        return read("sweep", (settings) -> new RateSearch(
            Objects.requireNonNullElse(limitNs, settings.get(LoadKey.REPLICAS) > 0 ? GROUP_P99_NS : BROKER_P99_NS),
            minRate, maxRate).applyTo(settings));
    }

    /**
     * Steps at full load never share a run with steps at a rate, which would meet their dirty pages and their compiled
     * code. Apache's client is the exception: only full load gets its code compiled.
     */
    private static List<Row> rows(
        final Definition workload,
        final List<Definition> references,
        final int firstIndex,
        final UnaryOperator<LoadSettings> options)
    {
        final Map<Boolean, List<Side>> sidesByKind = new HashMap<>();
        final List<Row> rows = new ArrayList<>();
        for (final LoadSettings load : workload.loads("").stream().map(options).toList())
        {
            final List<Side> sides = sidesByKind.computeIfAbsent(load.isOpenLoop() && !load.isRocketMq(), (kind) ->
                Stream.concat(Stream.of(workload), references.stream())
                    .map((side) -> side(side, workload, options)).toList());
            final LoadStep step = new LoadStep(load.get(LoadKey.RATE), load.get(LoadKey.WINDOW));
            for (final Figure figure : figures(workload, load))
            {
                for (int i = 0; i < Math.max(1, references.size()); i++)
                {
                    final Side reference = sides.size() > 1 ? sides.get(1 + i) : null;
                    rows.add(new Row(workload.name(), text(workload, load, sides.get(0), reference),
                        step, figure, sides.get(0), reference, firstIndex + i));
                }
            }
        }
        return rows;
    }

    private static Side side(final Definition side, final Definition subject, final UnaryOperator<LoadSettings> options)
    {
        final LoadSettings own = side.loads("").get(0);
        // A plain "auto" is the default of the command too, and gives way to a time that the user chooses.
        final LoadSettings settings =
            options.apply("auto".equals(side.text("warmup", "")) ? new WarmUpTime(0, false).applyTo(own) : own);
        final boolean hasOwnWindow = !side.text("window", "").equals(subject.text("window", ""));
        return new Side(settings, side.isSet("baseline"), hasOwnWindow ? settings.get(LoadKey.WINDOW) : 0);
    }

    /** With a backlog, or a wide window at full load, a latency is only that of the queue which the rig allows. */
    private static List<Figure> figures(final Definition workload, final LoadSettings load)
    {
        final boolean isFullLoad = !load.isOpenLoop() && load.get(LoadKey.WINDOW) > 1;
        final boolean hasPercentiles = !isFullLoad && 0 == load.get(LoadKey.SILENCE_NS) &&
            0 == load.get(LoadKey.BACKLOG) && null == RateSearch.of(load);
        return Stream.concat(hasPercentiles ? PERCENTILES.stream() : Stream.of(),
            Stream.of(workload.text("figures", "throughput").split(";"))
                .map((name) -> Figure.valueOf(name.toUpperCase(Locale.ROOT).replace('-', '_')))
                .filter((figure) -> isFullLoad ? Figure.CORES != figure : !figure.isOfFullLoad())).toList();
    }

    /** It names all that an option can change, because saved pairs count only for the same text. */
    private static String text(
        final Definition workload, final LoadSettings load, final Side subject, final Side reference)
    {
        final List<String> parts = new ArrayList<>(List.of(workload.text("description", "")));
        final RateSearch search = RateSearch.of(load);
        if (null != search)
        {
            parts.add(String.format(Locale.ROOT, "p99 below %s, %,d to %,d/s",
                ComparisonTable.exactTime(search.limitUs()), search.minRate(), search.maxRate()));
        }
        else if (load.get(LoadKey.SILENCE_NS) > 0)
        {
            parts.add("a silence of " + ComparisonTable.exactTime(load.get(LoadKey.SILENCE_NS) / 1e3));
        }
        else
        {
            parts.add(load.isOpenLoop() ? String.format(Locale.ROOT, "%,d/s", load.get(LoadKey.RATE)) :
                String.format(Locale.ROOT, "window %,d", load.get(LoadKey.WINDOW)));
        }
        if (null != reference && reference.ownWindow() > 0 && !load.isOpenLoop())
        {
            parts.add(String.format(Locale.ROOT, "%,d for %s", reference.ownWindow(), reference.title()));
        }
        parts.addAll(counts("a backlog of", LoadKey.BACKLOG, subject, reference));
        parts.addAll(counts("a lag of", LoadKey.MAX_LAG, subject, reference));
        if (null != reference)
        {
            parts.addAll(traits(workload, reference));
        }
        // An automatic warm-up has only a limit, which the method can replace. The notes name both time and limit.
        Stream.of(subject, reference).filter((side) -> null != side && side.settings().get(LoadKey.WARMUP_NS) > 0)
            .filter((side) -> !side.settings().has(LoadKey.AUTO_WARMUP))
            .forEach((side) -> parts.add(side.title() + " warms up for " +
            ComparisonTable.exactTime(side.settings().get(LoadKey.WARMUP_NS) / 1e3)));
        return parts.stream().filter((part) -> !part.isEmpty()).collect(Collectors.joining(", "));
    }

    /** The settings and limits that only the reference has. */
    private static List<String> traits(final Definition workload, final Side reference)
    {
        final LoadSettings settings = reference.settings();
        final List<String> parts = new ArrayList<>();
        if (settings.get(LoadKey.LINGER_NS) > 0)
        {
            parts.add(
                reference.title() + " lingers for " + ComparisonTable.exactTime(settings.get(LoadKey.LINGER_NS) / 1e3));
        }
        parts.add(LoadDescription.peerSettings(settings));
        if (KEYLESS.contains(settings.get(LoadKey.PEER)) && workload.has("keys"))
        {
            parts.add(reference.title() + " has one stream without keys");
        }
        if (settings.mergesHosts())
        {
            parts.add(reference.title() + " has its consumers on one host");
        }
        return parts;
    }

    /** The count of the subject unless it is 0, and that of the reference if it differs. */
    private static List<String> counts(
        final String noun, final LoadKey<Integer> key, final Side subject, final Side reference)
    {
        final int own = subject.settings().get(key);
        final int other = null == reference ? own : reference.settings().get(key);
        return List.of(0 == own ? "" : String.format(Locale.ROOT, "%s %,d", noun, own),
            own == other ? "" : String.format(Locale.ROOT, "%s %,d for %s", noun, other, reference.title()));
    }
}
