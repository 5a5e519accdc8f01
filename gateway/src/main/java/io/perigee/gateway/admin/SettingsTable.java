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
import io.perigee.gateway.remoting.Refusal;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.collections.MutableInteger;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import static java.nio.charset.StandardCharsets.UTF_8;

/**
 * The settings of a broker's groups and topics that only RocketMQ has, where they differ from the default. They are the
 * last values of a reserved topic, so they are replicated, outlast retention, and reach the other gateways. Methods
 * that take an {@link Admin} block; the others serve any thread with the values that were read last.
 */
final class SettingsTable
{
    static final String ANY_TYPE = "MIXED";
    /** Of {@link #popShare}: the group pulls. */
    static final int PULL = -1;
    static final int MAX_KEYS = 4096;

    private static final String TOPIC = SystemTopics.GATEWAY;
    private static final String GROUP_PREFIX = "group:";
    private static final String TYPE_PREFIX = "type:";
    private static final String POP_PREFIX = "pop:";
    private static final String ORDER_PREFIX = "order:";
    private static final String VALUE_PREFIX = "kv:";
    private static final int MAX_VALUE_BYTES = 512;

    private final PerigeeClient client;
    private final String brokerName;
    private volatile Map<String, String> valueByKey = Map.of();
    private volatile boolean isRead;
    /** The range of the topic when it was read; null if it did not exist. */
    private QueueOffsets readRange;

    SettingsTable(final PerigeeClient client, final String brokerName)
    {
        this.client = client;
        this.brokerName = brokerName;
    }

    /** Until then the table has only defaults. */
    boolean isRead()
    {
        return isRead;
    }

    Stream<String> groups()
    {
        return withPrefix(GROUP_PREFIX).keySet().stream();
    }

    GroupSettings group(final String name)
    {
        final String json = valueByKey.get(GROUP_PREFIX + name);

        return null == json ? GroupSettings.DEFAULT : GroupSettings.of(Json.parse(json.getBytes(UTF_8)));
    }

    /** Returns whether the settings have changed. */
    boolean putGroup(final Admin admin, final String name, final GroupSettings settings)
    {
        return put(admin, GROUP_PREFIX + name, new String(Json.write(settings.toJson()), UTF_8));
    }

    /** Returns whether the group had settings. */
    boolean removeGroup(final Admin admin, final String name)
    {
        return put(admin, GROUP_PREFIX + name, "");
    }

    /** A mark that only tools read. */
    boolean isOrdered(final String topic)
    {
        return valueByKey.containsKey(ORDER_PREFIX + topic);
    }

    void putOrdered(final Admin admin, final String topic, final boolean isOrdered)
    {
        put(admin, ORDER_PREFIX + topic, isOrdered ? "true" : "");
    }

    /** The entries of {@link KeyValueAdmin}. */
    Map<String, String> values(final String namespace)
    {
        return withPrefix(VALUE_PREFIX + namespace + ":");
    }

    /** An empty value deletes the key. Returns whether it has changed. */
    boolean putValue(final Admin admin, final String namespace, final String key, final String value)
    {
        return put(admin, VALUE_PREFIX + namespace + ":" + key, value);
    }

    String messageType(final String topic)
    {
        return valueByKey.getOrDefault(TYPE_PREFIX + topic, ANY_TYPE);
    }

    void putMessageType(final Admin admin, final String topic, final String type)
    {
        put(admin, TYPE_PREFIX + topic, ANY_TYPE.equals(type) ? "" : type);
    }

    /** Of how many other members a member pops the queues too; 0 for all, or {@link #PULL}. */
    int popShare(final String group, final String topic)
    {
        final String share = valueByKey.get(POP_PREFIX + group + ":" + topic);
        return null == share ? PULL : Integer.parseInt(share);
    }

    /** Returns whether it has changed. */
    boolean putPopShare(final Admin admin, final String group, final String topic, final int share)
    {
        return put(admin, POP_PREFIX + group + ":" + topic, PULL == share ? "" : Integer.toString(share));
    }

    SettingsTable refresh(final Admin admin)
    {
        final QueueOffsets range = Errors.orElse(ErrorCode.TOPIC_NOT_FOUND, () -> admin.queueOffsets(TOPIC, 0), null);
        if (!Objects.equals(range, readRange))
        {
            valueByKey = null == range || 0 == range.maxOffset() ? Map.of() : read();
            readRange = range;
        }
        isRead = true;

        return this;
    }

    private Map<String, String> withPrefix(final String prefix)
    {
        return valueByKey.entrySet().stream().filter((entry) -> entry.getKey().startsWith(prefix))
            .collect(Collectors.toMap((entry) -> entry.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    /** An empty value deletes the key. */
    private boolean put(final Admin admin, final String key, final String value)
    {
        refresh(admin);
        if (value.equals(valueByKey.getOrDefault(key, "")))
        {
            return false;
        }

        if ((key + value).getBytes(UTF_8).length > MAX_VALUE_BYTES)
        {
            throw Refusal.invalid("a setting takes more than " + MAX_VALUE_BYTES + " bytes with its name");
        }

        admin.createTopic(TOPIC, 1);
        admin.keepLastValues(TOPIC, MAX_KEYS, MAX_VALUE_BYTES);
        write(key.getBytes(UTF_8), value.getBytes(UTF_8));
        refresh(admin);

        return true;
    }

    private Map<String, String> read()
    {
        final Map<String, String> values = new HashMap<>();
        final MessageHandler collector = (record) -> values.put(
            record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()),
            record.buffer().getStringWithoutLengthUtf8(record.bodyOffset(), record.bodyLength()));

        final Deadline deadline = new Deadline(client.context(), Admin.TIMEOUT_DEFAULT);
        final Subscription snapshot = new Subscription().topic(TOPIC).queue(0).fromLastValues().broker(brokerName);
        try (Subscriber subscriber = client.addSubscriber(snapshot))
        {
            while (!subscriber.isConnected() || !subscriber.isSnapshotComplete())
            {
                // The route of a new topic can be late, so no fault is final.
                deadline.check(ErrorCode.OK, TOPIC);
                deadline.idle(subscriber.poll(collector, MAX_KEYS));
            }
        }
        values.values().removeIf(String::isEmpty);

        return values;
    }

    private void write(final byte[] key, final byte[] value)
    {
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
