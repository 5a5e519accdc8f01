package io.perigee.server.metrics;

import io.perigee.broker.Broker;
import io.perigee.broker.BrokerMonitor;
import io.perigee.broker.ServiceMonitor;
import io.perigee.broker.latency.Stage;
import io.perigee.broker.latency.StageHistogram;
import io.perigee.broker.status.ReaderGaps;
import io.perigee.transport.aeron.AeronCounters;
import io.perigee.transport.aeron.path.PathTable;

import java.io.File;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;

/**
 * The metrics of a broker.
 *
 * @param name            of the broker, a label of each series: the replicas of a broker have the same.
 * @param broker          that runs.
 * @param counters        that have created its counters.
 * @param dataDirectory   whose file system is measured.
 * @param driverDirectory of its media driver.
 * @param peers           gives the network to other hosts.
 */
public record BrokerMetrics(
    String name,
    Broker broker,
    CounterMetrics counters,
    File dataDirectory,
    String driverDirectory,
    Supplier<List<PathTable.Peer>> peers)
{
    /** 1, 2, 5 times each power of ten, from 100 ns to 5 s. */
    private static final long[] BOUNDS_NS = LongStream.iterate(100, (bound) -> 10 * bound).limit(8)
        .flatMap((bound) -> LongStream.of(bound, 2 * bound, 5 * bound)).toArray();
    private static final int AERON_SYSTEM_TYPE = 0;
    private static final Map<String, String> AERON_EVENTS = Map.of(
        "NAKs sent", "nak_sent", "NAKs received", "nak_received", "Retransmits sent", "retransmit",
        "Invalid packets", "invalid_packet");

    public void write(final MetricsWriter out)
    {
        final BrokerMonitor monitor = broker.monitor();
        out.broker(name);
        out.metric("perigee_leader", "1 for a master or the leader of a group, 0 for another replica.").series()
            .value(monitor.isLeading() ? 1 : 0);
        out.metric("perigee_replica_stale", "1 while readers of this replica may be missing new messages.").series()
            .value(null == monitor.staleReason() ? 0 : 1);
        out.metric("perigee_replica_short_log", "1 while this replica lacks old messages that its leader keeps.")
            .series().value(monitor.isLogShort() ? 1 : 0);
        out.metric("perigee_log_held_by_service", "1 while retention waits for the snapshot of a service.")
            .series().value(monitor.isHeldByService() ? 1 : 0);
        out.metric("perigee_record_awaited", "1 while a damaged record waits for an intact copy.").series()
            .value(monitor.awaitsRepair() ? 1 : 0);
        out.metric("perigee_term", "Term of the broker; it rises with each start or election.").series()
            .value(broker.term());
        out.metric("perigee_record_version", "Version of the records in the log.").series()
            .value(monitor.recordVersion());
        out.metric("perigee_record_version_supported", "Highest version of the records that this broker supports.")
            .series().value(monitor.supportedRecordVersion());
        counters.write(out);
        out.metric("perigee_transactions_open", "Half messages that wait for the end of their transaction.").series()
            .value(monitor.openTransactions());
        out.metric("perigee_transactions_age_seconds", "Age of the one that is first in the log; 0 without one.")
            .series().value(TimeUnit.MILLISECONDS.toNanos(monitor.transactionAgeMs()));
        writeDisk(out, monitor);
        out.metric("perigee_udp_events_total", "Signs of lost or foreign UDP packets, from the media driver.");
        AeronCounters.forEach(driverDirectory, (typeId, label, value) ->
        {
            if (AERON_SYSTEM_TYPE == typeId && AERON_EVENTS.containsKey(label))
            {
                out.series().label("event", AERON_EVENTS.get(label)).value(value);
            }
        });
        PathMetrics.write(out, peers.get());
        out.histogram("perigee_stage_latency_seconds", "Time of sampled messages in each stage.");
        for (final Stage stage : Stage.values())
        {
            writeStage(out, stage.label(), monitor.histogram(stage));
        }
        writeTopicsAndGroups(out, monitor);
        writeGaps(out, monitor.readerGaps());
        writeServices(out, monitor.services());
        writeFeeds(out, monitor);
        out.broker(null);
    }

    private void writeDisk(final MetricsWriter out, final BrokerMonitor monitor)
    {
        out.metric("perigee_log_length_bytes", "Length of the log that is kept.").series()
            .value(monitor.logLengthBytes());
        out.metric("perigee_log_segments_removed_early_total", "Segments removed because the disk was nearly full.")
            .series().value(monitor.earlyRemovedSegments());
        out.metric("perigee_disk_size_bytes", "Size of the file system of the data directory.").series()
            .value(dataDirectory.getTotalSpace());
        out.metric("perigee_disk_free_bytes", "Space that the broker can use there.").series()
            .value(dataDirectory.getUsableSpace());
        out.metric("perigee_disk_full", "1 while the log cannot grow, so that messages are refused.").series()
            .value(monitor.isStorageFull() ? 1 : 0);
    }

    private static void writeStage(final MetricsWriter out, final String stage, final StageHistogram histogram)
    {
        long count = 0;
        long sumNs = 0;
        long latencyNs = 0;
        for (int i = 0; i <= BOUNDS_NS.length; i++)
        {
            final long boundNs = i < BOUNDS_NS.length ? BOUNDS_NS[i] : Long.MAX_VALUE;
            for (; !histogram.isPastEnd(latencyNs) && histogram.middle(latencyNs) <= boundNs;
                latencyNs = histogram.next(latencyNs))
            {
                final long samples = histogram.samples(latencyNs);
                count += samples;
                sumNs += samples * histogram.middle(latencyNs);
            }
            out.series("_bucket").label("stage", stage);
            (i < BOUNDS_NS.length ? out.upperBound(boundNs) : out.label("le", "+Inf")).count(count);
        }
        out.series("_sum").label("stage", stage).value(sumNs);
        out.series("_count").label("stage", stage).count(count);
    }

    /** Each metric also has a series without a group, so that its absence shows. */
    private static void writeGaps(final MetricsWriter out, final ReaderGaps gaps)
    {
        out.metric("perigee_reader_waiting", "1 while a reader waits in a queue, because it would skip messages.")
            .series().value(0);
        gaps.waits().forEach((wait) -> out.series().label("group", wait.group()).label("topic", wait.topic())
            .label("queue", wait.queueId()).label("cause", wait.cause()).value(1));
        final Map<String, Long> skipped = gaps.skippedMessages();
        out.metric("perigee_reader_skipped_messages_total", "Removed or damaged messages that readers have skipped.")
            .series().value(skipped.getOrDefault("", 0L).longValue());
        skipped.keySet().stream().filter((group) -> !group.isEmpty())
            .forEach((group) -> out.series().label("group", group).value(skipped.get(group).longValue()));
    }

    private static void writeServices(final MetricsWriter out, final List<ServiceMonitor.State> services)
    {
        out.metric("perigee_service_instances", "Instances of a service that are active or can take over.");
        writeKnown(out, services, ServiceMonitor.State::instances);
        out.metric("perigee_service_progress_age_seconds", "Age of the last step of a service.");
        writeKnown(out, services, (service) -> TimeUnit.MILLISECONDS.toNanos(service.progressAgeMs()));
        out.metric("perigee_service_snapshot_age_seconds", "Age of the newest snapshot of a service.");
        writeKnown(out, services, (service) -> TimeUnit.MILLISECONDS.toNanos(service.snapshotAgeMs()));
        out.metric("perigee_service_replay_bytes", "Log after that snapshot, which retention must keep.");
        writeKnown(out, services, ServiceMonitor.State::replayBytes);
        out.metric("perigee_service_snapshot_expired", "1 while retention has passed that snapshot.");
        writeKnown(out, services, (service) -> service.isExpired() ? 1 : 0);
    }

    private static void writeFeeds(final MetricsWriter out, final BrokerMonitor monitor)
    {
        out.metric("perigee_feed_state", "1 for the state that a feed is in: open, closed or lost.");
        monitor.feeds((feed, state, _) -> out.series().label("feed", feed).label("state", state.label()).value(1));
        out.metric("perigee_feed_position", "Last position that a feed has stored.");
        monitor.feeds((feed, _, position) -> out.series().label("feed", feed).value(position));
    }

    private static void writeKnown(
        final MetricsWriter out,
        final List<ServiceMonitor.State> services,
        final ToLongFunction<ServiceMonitor.State> value)
    {
        services.stream().filter((service) -> value.applyAsLong(service) >= 0)
            .forEach((service) -> out.series().label("service", service.name()).value(value.applyAsLong(service)));
    }

    private static void writeTopicsAndGroups(final MetricsWriter out, final BrokerMonitor monitor)
    {
        final BrokerMonitor.Rows rows = (group, topic, queueId, value) ->
        {
            (null == group ? out.series() : out.series().label("group", group)).label("topic", topic);
            (BrokerMonitor.ALL_QUEUES == queueId ? out : out.label("queue", queueId)).value(value);
        };
        out.metric("perigee_topic_stored_messages_total", "Messages that were ever stored in a topic.");
        monitor.storedMessages(rows);
        out.metric("perigee_topic_sent_messages_total", "Messages of a topic that were sent to consumers.");
        monitor.sentMessages(rows);
        out.metric("perigee_delayed_messages", "Delayed messages and retries that are not due yet.");
        out.series().value(monitor.delayedMessages());
        out.metric("perigee_topic_last_value_keys", "Keys of a topic that have a last value.");
        monitor.lastValueKeys(rows);
        out.metric("perigee_topic_last_value_max_keys", "Keys of a topic that may have a last value.");
        monitor.lastValueMaxKeys(rows);
        out.metric("perigee_group_offset", "Offset that a group has committed in a queue.");
        monitor.groupOffsets(rows);
        out.metric("perigee_group_lag_messages", "Messages of a queue that a group has not consumed.");
        monitor.lagMessages(rows);
        out.metric("perigee_group_lag_seconds", "Age of the oldest such message; 0 without one.");
        monitor.lagMs((group, topic, queueId, ageMs) ->
            rows.add(group, topic, queueId, TimeUnit.MILLISECONDS.toNanos(ageMs)));
        out.metric("perigee_group_expired_messages", "Messages after a group's offsets that retention has removed.");
        monitor.expiredMessages((group, count) -> out.series().label("group", group).value(count));
        out.metric("perigee_group_expired_dead_letters", "Dead letters that retention has removed before a resend.");
        monitor.expiredDeadLetters((group, count) -> out.series().label("group", group).value(count));
        out.metric("perigee_group_waiting_retries", "Messages that a group has failed on and will get again.");
        monitor.waitingRetries((group, count) -> out.series().label("group", group).value(count));
        out.metric("perigee_group_dead_letters", "Dead letters of a group that were not resent.");
        monitor.deadLetters((group, count) -> out.series().label("group", group).value(count));
    }
}
