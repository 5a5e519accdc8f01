package io.perigee.perf;

import io.perigee.perf.process.Network;
import io.perigee.perf.scenario.LoadKey;
import io.perigee.perf.scenario.LoadSettings;
import io.perigee.perf.scenario.Quantity;
import io.perigee.perf.scenario.Sizes;
import io.perigee.perf.scenario.WarmUpTime;
import io.perigee.perf.workload.Definition;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * What a workload would run, as {@code --check} prints it.
 *
 * @param title    of the side.
 * @param workload with the changes of the options.
 * @param loads    with all defaults, one for each rate.
 * @param runs     of each load.
 * @param notes    on keys that have no effect or another meaning.
 */
record WorkloadPlan(String title, Definition workload, List<LoadSettings> loads, int runs, List<String> notes)
{
    /** Returns the exit code. */
    static int print(final RunOptions options, final List<WorkloadPlan> plans)
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode();
        plans.forEach((plan) -> json.withArray("/plans").add(plan.toJson()));
        options.print(String.join(System.lineSeparator(), plans.stream().map(WorkloadPlan::text).toList()), json);
        return 0;
    }

    private ObjectNode toJson()
    {
        final ObjectNode json = JsonNodeFactory.instance.objectNode().put("title", title).put("runsPerLoad", runs);
        json.set("workload", workload.toJson());
        loads.forEach((load) -> json.withArray("/loads").add(load.toJson()));
        notes.forEach(json.putArray("notes")::add);
        return json;
    }

    private String text()
    {
        final LoadSettings load = loads.get(0);
        final int keys = load.get(LoadKey.KEYS);
        final int hosts = load.get(LoadKey.SIMULATED_HOSTS);
        final Sizes sizes = Sizes.of(load);
        final List<String> lines = new ArrayList<>();
        lines.add(workload.name() + ": " + title + " is valid, and would run");
        lines.add(format("  target    %s, %s, over %s", workload.target(), servers(load), path(load)));
        lines.add(format("  topics    %,d with %s each", load.get(LoadKey.TOPICS),
            count(load.get(LoadKey.QUEUES), "queue")));
        lines.add(format("  clients   %s; %s with %s in all%s", count(load.get(LoadKey.PRODUCERS), "producer"),
            count(load.subscriptions(), "subscription"), count(load.consumers(), "consumer"),
            0 == hosts ? "" : ", on " + count(hosts, "simulated host")));
        lines.add(format("  messages  %s%,d bytes, %s%s", sizes.min() == sizes.max() ? "" : sizes.min() + " to ",
            sizes.max(), LoadKey.UNIQUE == keys ? "unique keys" : count(keys, "key"),
            0 == load.get(LoadKey.BACKLOG) ? "" : format(", a backlog of %,d", load.get(LoadKey.BACKLOG))));
        loads.forEach((each) -> lines.add(format("  load      %s, window %,d: %s of %s after %s%s",
            each.isOpenLoop() ? format("%,d messages/s", each.get(LoadKey.RATE)) : "full load",
            each.has(LoadKey.SYNCHRONOUS) ? each.get(LoadKey.PRODUCERS) : each.get(LoadKey.WINDOW),
            count(runs, "run"), length(each), WarmUpTime.of(each).text(),
            each.has(LoadKey.TURNS) ? ", in turns" : "")));
        notes.forEach((note) -> lines.add("note: " + note));
        return String.join(System.lineSeparator(), lines);
    }

    private static String servers(final LoadSettings load)
    {
        if (!load.get(LoadKey.NAMESERVER).isEmpty())
        {
            return "at " + load.get(LoadKey.NAMESERVER);
        }
        final int replicas = load.get(LoadKey.REPLICAS);
        final int slaves = load.get(LoadKey.SLAVES);
        return load.get(LoadKey.FLUSH) + " flush" + (0 == replicas ? "" : ", " + count(replicas, "replica")) +
            (0 == slaves ? "" : ", " + count(slaves, "slave"));
    }

    private static String path(final LoadSettings load)
    {
        final String way = "ipc".equals(load.transportLabel()) && load.usesSockets() ?
            "shared memory (ipc), and between the servers over " : "";
        return way + Network.text(load) + (way.isEmpty() ? " (" + load.transportLabel() + ")" : "") +
            (load.has(LoadKey.SECURE) && load.usesSockets() ? ", with TLS" : "");
    }

    private static String length(final LoadSettings load)
    {
        if (load.get(LoadKey.SILENCE_NS) > 0)
        {
            return "one message after a silence of " + Quantity.seconds(load.get(LoadKey.SILENCE_NS));
        }
        return load.get(LoadKey.MESSAGES) > 0 ?
            count(load.get(LoadKey.MESSAGES), "message") : Quantity.seconds(load.get(LoadKey.DURATION_NS));
    }

    private static String count(final long count, final String noun)
    {
        return format("%,d %s%s", count, noun, 1 == count ? "" : "s");
    }

    private static String format(final String format, final Object... values)
    {
        return String.format(Locale.ROOT, format, values);
    }
}
