package io.perigee.server.command.console;

import io.perigee.client.Admin;
import io.perigee.client.ClientInfo;
import io.perigee.client.MessageLocation;
import io.perigee.client.PerigeeException;
import io.perigee.client.QueueOffsets;
import io.perigee.client.TopicInfo;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ServiceNames;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * A service, as its topics and its group show it. A value is null if its message is missing or may not be read.
 *
 * @param name             of the service.
 * @param instances        the clients that are ready.
 * @param active           the client that has stored the last step, while it is connected.
 * @param progressAgeMs    of its last step.
 * @param snapshotAgeMs    of its newest snapshot.
 * @param manifestPosition of that snapshot.
 * @param snapshotPosition from which a restart reads the log.
 * @param replayBytes      from there to the end of the log.
 * @param retentionPercent of the retention's time or length, whichever is more, that the snapshot has used; at
 *                         least 100 once retention has passed it.
 * @param isExpired        whether retention has passed it.
 */
record ServiceSample(
    String name,
    List<String> instances,
    ClientInfo active,
    Long progressAgeMs,
    Long snapshotAgeMs,
    Long manifestPosition,
    Long snapshotPosition,
    Long replayBytes,
    Long retentionPercent,
    boolean isExpired)
{
    /** One line with the command, if no instance runs and none can start; otherwise null. */
    String fault()
    {
        return isExpired && instances.isEmpty() ? "service '" + name + "' cannot start, because retention has passed " +
            "its snapshot; to give the missed inputs up, run: perigee groups skip " + name + "%instances --topic " +
            name + "%progress" : null;
    }

    /** By their names. */
    static Map<String, ServiceSample> readAll(
        final Admin admin,
        final List<TopicInfo> topics,
        final List<Admin.Group> groups,
        final Map<String, ServiceSample> previous)
    {
        final Map<String, ServiceSample> samples = new TreeMap<>();
        for (final TopicInfo topic : topics)
        {
            final ServiceNames names = ServiceNames.ofTopic(topic.name(), topic.queueCount());
            if (null != names)
            {
                final List<String> instances = groups.stream().filter((group) -> names.instances().equals(group.name()))
                    .flatMap((group) -> group.members().stream()).toList();
                samples.put(
                    names.service(), read(admin, topic, names.service(), instances, previous.get(names.service())));
            }
        }
        return samples;
    }

    private static ServiceSample read(
        final Admin admin,
        final TopicInfo topic,
        final String name,
        final List<String> instances,
        final ServiceSample before)
    {
        final ClientInfo active = active(admin, topic, name);
        final Long progressAgeMs = ageMs(orNull(() -> last(admin, topic, ServiceNames.PROGRESS_QUEUE)));
        final MessageLocation manifest = orNull(() -> last(admin, topic, ServiceNames.MANIFEST_QUEUE));
        if (null == manifest)
        {
            final QueueOffsets range = orNull(() -> admin.queueOffsets(topic.name(), ServiceNames.MANIFEST_QUEUE));
            final boolean isRemoved = null != range && range.maxOffset() > 0 && range.minOffset() == range.maxOffset();
            return new ServiceSample(
                name, instances, active, progressAgeMs, null, null, null, null, isRemoved ? 100L : null, isRemoved);
        }

        // Reading a message takes a subscriber, so each manifest is read once.
        final Long position = null != before && Objects.equals(before.manifestPosition, manifest.position()) ?
            before.snapshotPosition : orNull(() -> snapshotPosition(admin.messageAt(manifest.position()).record()));
        final Admin.Replica replica = admin.describeReplica();
        final long bytes = Math.max(0, replica.appendPosition() - (null == position ? manifest.position() : position));
        final Admin.Storage storage = replica.storage();
        final Long percent = null == storage ? null : usedPercent(storage, ageMs(manifest), bytes);

        return new ServiceSample(name, instances, active, progressAgeMs, ageMs(manifest), manifest.position(), position,
            bytes, percent, null != storage && bytes > storage.logLengthBytes());
    }

    private static ClientInfo active(final Admin admin, final TopicInfo progress, final String name)
    {
        return orNull(() -> admin.listClients(progress.name()).stream()
            .filter((client) -> client.activeServices().contains(name)).findAny().orElse(null));
    }

    private static MessageLocation last(final Admin admin, final TopicInfo topic, final int queueId)
    {
        final QueueOffsets range = admin.queueOffsets(topic.name(), queueId);
        return range.maxOffset() > range.minOffset() ?
            admin.locate(topic.topicId(), queueId, range.maxOffset() - 1) : null;
    }

    private static Long snapshotPosition(final RecordView manifest)
    {
        final long position =
            ServiceNames.snapshotPosition(manifest.buffer(), manifest.bodyOffset(), manifest.bodyLength());
        return position < 0 ? null : position;
    }

    private static Long ageMs(final MessageLocation message)
    {
        return null == message ? null : Math.max(0, System.currentTimeMillis() - message.storeTimestampMs());
    }

    private static long usedPercent(final Admin.Storage storage, final long ageMs, final long bytes)
    {
        final long percent =
            Math.max(percent(ageMs, storage.retentionTimeMs()), percent(bytes, storage.retentionLengthBytes()));
        return bytes > storage.logLengthBytes() ? Math.max(100, percent) : percent;
    }

    private static long percent(final long value, final long limit)
    {
        return limit > 0 ? 100 * value / limit : 0;
    }

    private static <T> T orNull(final Supplier<T> request)
    {
        try
        {
            return request.get();
        }
        catch (final PerigeeException ex)
        {
            return switch (ex.code())
            {
                case ACCESS_DENIED, MESSAGE_NOT_FOUND, TOPIC_NOT_FOUND, TOPIC_NOT_READABLE, QUEUE_NOT_FOUND, CORRUPT ->
                    null;
                default -> throw ex;
            };
        }
    }
}
