package io.perigee.gateway.admin;

import io.perigee.client.Admin;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.client.Publisher;
import io.perigee.client.QueueOffsets;
import io.perigee.client.Subscriber;
import io.perigee.client.Subscription;
import io.perigee.client.internal.session.Deadline;
import io.perigee.gateway.remoting.Json;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The groups of a broker whose settings differ from the default. They are the last values of a reserved topic, so they
 * are replicated, outlast retention, and reach the other gateways. Methods that take an {@link Admin} block.
 */
final class GroupSettingsTable
{
    private static final String TOPIC = SystemTopics.GATEWAY;
    private static final int MAX_GROUPS = 4096;
    private static final int MAX_VALUE_BYTES = 512;

    private final PerigeeClient client;
    private final String brokerName;
    private volatile Map<String, GroupSettings> byGroup = Map.of();
    /** The range of the topic when it was read; null if it did not exist. */
    private QueueOffsets readRange;

    GroupSettingsTable(final PerigeeClient client, final String brokerName)
    {
        this.client = client;
        this.brokerName = brokerName;
    }

    /** As of the last {@link #refresh}. Any thread. */
    GroupSettings get(final String group)
    {
        return byGroup.getOrDefault(group, GroupSettings.DEFAULT);
    }

    /** Returns the names of the groups in the table. */
    Set<String> refresh(final Admin admin)
    {
        final QueueOffsets range = Errors.orElse(ErrorCode.TOPIC_NOT_FOUND, () -> admin.queueOffsets(TOPIC, 0), null);
        if (!Objects.equals(range, readRange))
        {
            byGroup = null == range || 0 == range.maxOffset() ? Map.of() : read();
            readRange = range;
        }

        return byGroup.keySet();
    }

    /** Returns whether the settings have changed. */
    boolean put(final Admin admin, final String group, final GroupSettings settings)
    {
        refresh(admin);
        if (settings.equals(get(group)))
        {
            return false;
        }

        admin.createTopic(TOPIC, 1);
        admin.keepLastValues(TOPIC, MAX_GROUPS, MAX_VALUE_BYTES);
        write(group, GroupSettings.DEFAULT.equals(settings) ? new byte[0] : Json.write(settings.toJson(group)));
        refresh(admin);

        return true;
    }

    private Map<String, GroupSettings> read()
    {
        final Map<String, GroupSettings> values = new HashMap<>();
        final MessageHandler collector = (record) ->
        {
            final byte[] body = new byte[record.bodyLength()];
            record.buffer().getBytes(record.bodyOffset(), body);
            values.put(record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()),
                0 == body.length ? GroupSettings.DEFAULT : GroupSettings.of(Json.parse(body)));
        };

        final Deadline deadline = new Deadline(client.context(), Admin.TIMEOUT_DEFAULT);
        final Subscription snapshot = new Subscription().topic(TOPIC).queue(0).fromLastValues().broker(brokerName);
        try (Subscriber subscriber = client.addSubscriber(snapshot))
        {
            while (!subscriber.isConnected() || !subscriber.isSnapshotComplete())
            {
                // The route of a new topic can be late, so no fault is final.
                deadline.check(ErrorCode.OK, TOPIC);
                deadline.idle(subscriber.poll(collector, MAX_GROUPS));
            }
        }

        return values;
    }

    /** An empty value deletes the key. */
    private void write(final String group, final byte[] value)
    {
        final byte[] key = group.getBytes(UTF_8);
        final MutableInteger result = new MutableInteger(ErrorCode.OUTCOME_UNKNOWN.status());
        final Deadline deadline = new Deadline(client.context(), Admin.TIMEOUT_DEFAULT);
        try (Publisher publisher = client.addPublisher("", brokerName, 0))
        {
            publisher.ackHandler((sequence, count, status, queueId, offset, position, length) -> result.set(status));
            final OutgoingMessage message = new OutgoingMessage().topic(publisher.addTopic(TOPIC)).queueId(0)
                .keys(new UnsafeBuffer(key), 0, key.length).body(new UnsafeBuffer(value), 0, value.length);
            while (publisher.offer(message) < 0)
            {
                deadline.check(publisher.fault(), TOPIC);
                deadline.idle(publisher.poll());
            }
            publisher.awaitAnswers(Admin.TIMEOUT_DEFAULT);
        }

        if (ErrorCode.OK.status() != result.get())
        {
            throw new PerigeeException(ErrorCode.of(result.get()), TOPIC);
        }
    }
}
