package io.perigee.server.metrics;

import io.perigee.transport.CounterFactory;
import org.agrona.concurrent.status.AtomicCounter;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import static io.perigee.broker.state.BrokerCounters.TYPE_ACCESS_REFUSALS;
import static io.perigee.broker.state.BrokerCounters.TYPE_ALLOCATED_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_APPEND;
import static io.perigee.broker.state.BrokerCounters.TYPE_CHECKPOINT;
import static io.perigee.broker.state.BrokerCounters.TYPE_COMMIT;
import static io.perigee.broker.state.BrokerCounters.TYPE_CORRUPT_RECORDS;
import static io.perigee.broker.state.BrokerCounters.TYPE_DISPATCH;
import static io.perigee.broker.state.BrokerCounters.TYPE_DURABLE;
import static io.perigee.broker.state.BrokerCounters.TYPE_ERRORS;
import static io.perigee.broker.state.BrokerCounters.TYPE_FILTERS;
import static io.perigee.broker.state.BrokerCounters.TYPE_FILTER_EXAMINED;
import static io.perigee.broker.state.BrokerCounters.TYPE_FILTER_PASSED;
import static io.perigee.broker.state.BrokerCounters.TYPE_FORCES;
import static io.perigee.broker.state.BrokerCounters.TYPE_INGRESS_BACK_PRESSURE;
import static io.perigee.broker.state.BrokerCounters.TYPE_INVALID_FRAMES;
import static io.perigee.broker.state.BrokerCounters.TYPE_LOG_ORDER_EXPIRED;
import static io.perigee.broker.state.BrokerCounters.TYPE_LOG_ORDER_LAG_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_LOG_ORDER_MESSAGES;
import static io.perigee.broker.state.BrokerCounters.TYPE_LOG_ORDER_READERS;
import static io.perigee.broker.state.BrokerCounters.TYPE_MAX_CYCLE_TIME;
import static io.perigee.broker.state.BrokerCounters.TYPE_PLAIN_SESSIONS;
import static io.perigee.broker.state.BrokerCounters.TYPE_POLICY_VERSION;
import static io.perigee.broker.state.BrokerCounters.TYPE_PREFETCHED_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_PULLS;
import static io.perigee.broker.state.BrokerCounters.TYPE_QUOTA_HITS;
import static io.perigee.broker.state.BrokerCounters.TYPE_REPAIRED_RECORDS;
import static io.perigee.broker.state.BrokerCounters.TYPE_RING_USED;
import static io.perigee.broker.state.BrokerCounters.TYPE_ROUTED_MESSAGES;
import static io.perigee.broker.state.BrokerCounters.TYPE_ROUTER_OVERFLOWS;
import static io.perigee.broker.state.BrokerCounters.TYPE_SEGMENTS_REMOVED;
import static io.perigee.broker.state.BrokerCounters.TYPE_SESSIONS;
import static io.perigee.broker.state.BrokerCounters.TYPE_SESSIONS_REFUSED;
import static io.perigee.broker.state.BrokerCounters.TYPE_SHARED_STREAM_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_SHARED_STREAM_READERS;
import static io.perigee.broker.state.BrokerCounters.TYPE_SHIPPED_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_SLAVES;
import static io.perigee.broker.state.BrokerCounters.TYPE_SLAVE_LAG_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_SLAVE_LAG_TIME;
import static io.perigee.broker.state.BrokerCounters.TYPE_SLOW_CLIENTS;
import static io.perigee.broker.state.BrokerCounters.TYPE_STEPS_REFUSED;
import static io.perigee.broker.state.BrokerCounters.TYPE_STEPS_STORED;
import static io.perigee.broker.state.BrokerCounters.TYPE_TRANSACTIONS_COMMITTED;
import static io.perigee.broker.state.BrokerCounters.TYPE_TRANSACTIONS_GIVEN_UP;
import static io.perigee.broker.state.BrokerCounters.TYPE_TRANSACTIONS_ROLLED_BACK;
import static io.perigee.broker.state.BrokerCounters.TYPE_TRANSACTION_CHECKS;
import static io.perigee.broker.state.BrokerCounters.TYPE_WATCH_BYTES;
import static io.perigee.broker.state.BrokerCounters.TYPE_WATCH_PATTERNS;

/**
 * Creates the counters of a broker and exports some of them. Their metrics have names of their own, because alerts and
 * dashboards depend on those, while the labels of counters are for people.
 */
public final class CounterMetrics implements CounterFactory
{
    private static final List<Metric> METRICS = List.of(
        new Metric(TYPE_APPEND, "perigee_log_append_position_bytes", "Position up to which the log is written."),
        new Metric(TYPE_DURABLE, "perigee_log_durable_position_bytes",
            "Position up to which the log is forced to the disk."),
        new Metric(TYPE_COMMIT, "perigee_log_commit_position_bytes", "Position up to which the log is committed."),
        new Metric(TYPE_DISPATCH, "perigee_log_dispatch_position_bytes",
            "Position up to which consumers can read the log."),
        new Metric(TYPE_CHECKPOINT, "perigee_log_checkpoint_position_bytes",
            "Position at which the next start begins to read."),
        new Metric(TYPE_FORCES, "perigee_log_forces_total", "Forces of the log."),
        new Metric(TYPE_SEGMENTS_REMOVED, "perigee_log_segments_removed_total",
            "Segments that retention has removed."),
        new Metric(TYPE_PREFETCHED_BYTES, "perigee_log_prefetched_bytes_total",
            "Bytes that were read for catch-up readers."),
        new Metric(TYPE_SESSIONS, "perigee_sessions", "Sessions of clients on the request lane."),
        new Metric(TYPE_SESSIONS_REFUSED, "perigee_sessions_refused_total",
            "Sessions of another version, or above the limit."),
        new Metric(TYPE_PLAIN_SESSIONS, "perigee_plain_sessions", "Sessions over UDP without TLS."),
        new Metric(TYPE_POLICY_VERSION, "perigee_policy_version", "Version of the policy; 0 without one."),
        new Metric(TYPE_ACCESS_REFUSALS, "perigee_access_refusals_total", "Sessions and requests without a right."),
        new Metric(TYPE_QUOTA_HITS, "perigee_quota_hits_total", "Times that a user has reached a quota."),
        new Metric(TYPE_SLOW_CLIENTS, "perigee_slow_clients_total",
            "Sessions ended because the client did not read, or did not finish a message."),
        new Metric(TYPE_PULLS, "perigee_pulls", "Open pulls of consumers."),
        new Metric(TYPE_LOG_ORDER_READERS, "perigee_log_order_readers", "Subscribers that read in log order."),
        new Metric(TYPE_LOG_ORDER_MESSAGES, "perigee_log_order_messages_total", "Messages sent in log order."),
        new Metric(TYPE_LOG_ORDER_EXPIRED, "perigee_log_order_expired_total",
            "Pulls in log order that have ended because retention has passed them."),
        new Metric(TYPE_LOG_ORDER_LAG_BYTES, "perigee_log_order_lag_bytes",
            "Bytes of the log that the slowest subscriber in log order has still to read."),
        new Metric(TYPE_SHARED_STREAM_BYTES, "perigee_shared_stream_bytes_total", "Bytes sent in the shared stream."),
        new Metric(TYPE_SHARED_STREAM_READERS, "perigee_shared_stream_readers",
            "Subscribers that read the shared stream now."),
        new Metric(TYPE_FILTERS, "perigee_filters", "SQL filters of connected consumers."),
        new Metric(TYPE_FILTER_EXAMINED, "perigee_filter_examined_total", "Messages examined by SQL filters."),
        new Metric(TYPE_FILTER_PASSED, "perigee_filter_passed_total", "Messages that have passed SQL filters."),
        new Metric(TYPE_WATCH_PATTERNS, "perigee_watch_patterns", "Keys, prefixes and tags that consumers select."),
        new Metric(TYPE_WATCH_BYTES, "perigee_watch_memory_bytes", "Used part of perigee.broker.max.watch.memory."),
        new Metric(TYPE_ROUTED_MESSAGES, "perigee_watch_examined_total",
            "Messages that were matched once for all watch lists."),
        new Metric(TYPE_ROUTER_OVERFLOWS, "perigee_watch_overflows_total",
            "Times that a slow consumer was left to scan a queue for itself."),
        new Metric(TYPE_RING_USED, "perigee_ring_events", "Requests in the ring."),
        new Metric(TYPE_INGRESS_BACK_PRESSURE, "perigee_back_pressure_total", "Times that a request found no room."),
        new Metric(TYPE_INVALID_FRAMES, "perigee_invalid_frames_total", "Frames that were not valid."),
        new Metric(TYPE_ERRORS, "perigee_errors_total", "Errors of agents; server.log has them."),
        new Metric(TYPE_CORRUPT_RECORDS, "perigee_corrupt_records_total", "Reads that met a damaged record."),
        new Metric(TYPE_REPAIRED_RECORDS, "perigee_repaired_records_total",
            "Damaged records copied from another replica."),
        new Metric(TYPE_SLAVES, "perigee_replication_peers", "Connected slaves or followers."),
        new Metric(TYPE_SLAVE_LAG_BYTES, "perigee_replication_lag_bytes", "Bytes that the slowest of them lacks."),
        new Metric(TYPE_SLAVE_LAG_TIME, "perigee_replication_lag_seconds",
            "Time from a force until all of them had it."),
        new Metric(TYPE_SHIPPED_BYTES, "perigee_replication_shipped_bytes_total", "Bytes sent to other replicas."),
        new Metric(TYPE_STEPS_STORED, "perigee_steps_stored_total", "Steps that this broker has appended."),
        new Metric(TYPE_STEPS_REFUSED, "perigee_steps_refused_total", "Steps of which nothing was stored."),
        new Metric(TYPE_TRANSACTION_CHECKS, "perigee_transaction_checks_total", "Checks that producers have taken."),
        new Metric(TYPE_TRANSACTIONS_COMMITTED, "perigee_transactions_committed_total", "Commits of transactions."),
        new Metric(TYPE_TRANSACTIONS_ROLLED_BACK, "perigee_transactions_rolled_back_total",
            "Rollbacks of transactions."),
        new Metric(TYPE_TRANSACTIONS_GIVEN_UP, "perigee_transactions_given_up_total",
            "Transactions without an outcome after their last check."),
        new Metric(TYPE_MAX_CYCLE_TIME, "perigee_duty_cycle_max_seconds",
            "Longest duty cycle of a thread since the start."),
        new Metric(TYPE_ALLOCATED_BYTES, "perigee_thread_allocated_bytes_total", "Bytes that a thread has allocated."));

    private final CounterFactory factory;
    private final List<Counter> counters = new CopyOnWriteArrayList<>();

    private record Metric(int typeId, String name, String help)
    {
    }

    private record Counter(int typeId, String thread, AtomicCounter counter)
    {
    }

    public CounterMetrics(final CounterFactory factory)
    {
        this.factory = factory;
    }

    @Override
    public AtomicCounter newCounter(final int typeId, final String label)
    {
        final AtomicCounter counter = factory.newCounter(typeId, label);
        final int colon = label.indexOf(':');
        final String thread = colon < 0 ? null : label.substring(colon + 1).trim().replace("perigee-", "");
        counters.add(new Counter(typeId, thread, counter));
        return counter;
    }

    void write(final MetricsWriter out)
    {
        for (final Metric metric : METRICS)
        {
            out.metric(metric.name, metric.help);
            for (final Counter counter : counters)
            {
                if (metric.typeId == counter.typeId)
                {
                    (null == counter.thread ? out.series() : out.series().label("thread", counter.thread))
                        .value(counter.counter.get());
                }
            }
        }
    }
}
