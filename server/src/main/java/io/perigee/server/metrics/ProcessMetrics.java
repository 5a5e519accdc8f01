package io.perigee.server.metrics;

import io.perigee.nameserver.NameServerCounters;
import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.terminal.BuildVersion;

import java.lang.management.GarbageCollectorMXBean;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Locale;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * The metrics of any server process, and those of its NameServer.
 */
public final class ProcessMetrics
{
    private static final String COMMIT = BuildVersion.commit();

    private ProcessMetrics()
    {
    }

    /**
     * @param nameServer null if the process has none.
     */
    public static void write(final MetricsWriter out, final NameServerCounters nameServer)
    {
        out.metric("perigee_build_info", "Version of the server.").series()
            .label("version", BuildVersion.current()).label("java", Runtime.version().toString())
            .label("commit", COMMIT).value(1);
        out.metric("process_start_time_seconds", "Start of the process, since 1970.").series()
            .value(MILLISECONDS.toNanos(ManagementFactory.getRuntimeMXBean().getStartTime()));
        ProcessHandle.current().info().totalCpuDuration().ifPresent((cpu) ->
            out.metric("process_cpu_seconds_total", "CPU time of the process.").series().value(cpu.toNanos()));
        final Runtime runtime = Runtime.getRuntime();
        out.metric("perigee_heap_used_bytes", "Heap in use, with its garbage.").series()
            .value(runtime.totalMemory() - runtime.freeMemory());
        final List<GarbageCollectorMXBean> collectors = ManagementFactory.getGarbageCollectorMXBeans();
        out.metric("perigee_gc_seconds_total", "Time of garbage collections.").series().value(
            MILLISECONDS.toNanos(collectors.stream().mapToLong(GarbageCollectorMXBean::getCollectionTime).sum()));
        if (null != nameServer)
        {
            writeNameServer(out, nameServer);
        }
    }

    /** @param own null without credentials. */
    public static void writeSecurity(
        final MetricsWriter out, final SecurityMode mode, final Identity own, final long refusals)
    {
        out.metric("perigee_security_mode", "1, with the mode as a label.").series()
            .label("mode", mode.name().toLowerCase(Locale.ROOT)).value(1);
        out.metric("perigee_credentials_expiry_time_seconds", "End of the server's credentials, since 1970.");
        if (null != own)
        {
            out.series().count(MILLISECONDS.toSeconds(own.expiryMs()));
        }
        out.metric("perigee_connections_refused_total", "Links, scrapes and registrations refused for their identity.")
            .series().value(refusals);
    }

    private static void writeNameServer(final MetricsWriter out, final NameServerCounters counters)
    {
        out.metric("perigee_nameserver_brokers", "Registered brokers.").series().value(counters.brokers());
        out.metric("perigee_nameserver_away_brokers", "Brokers that are away from the cluster or a topic.").series()
            .value(counters.awayBrokers());
        out.metric("perigee_nameserver_plain_brokers", "Brokers that are registered without TLS.").series()
            .value(counters.plainBrokers());
        out.metric("perigee_nameserver_topics", "Topics with a route.").series().value(counters.topics());
        out.metric("perigee_nameserver_queries_total", "Route queries.").series().value(counters.queries());
        out.metric("perigee_nameserver_registrations_total", "Registrations and heartbeats of brokers.").series()
            .value(counters.registrations());
        out.metric("perigee_nameserver_expired_brokers_total", "Brokers that were dropped for their silence.").series()
            .value(counters.expiredBrokers());
        out.metric("perigee_nameserver_invalid_datagrams_total", "Datagrams that were not valid.").series()
            .value(counters.invalidDatagrams());
    }
}
