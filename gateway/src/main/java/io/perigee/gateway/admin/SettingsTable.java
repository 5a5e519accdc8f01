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
import io.perigee.client.internal.lowlatency.publish.DefaultPublisher;
import io.perigee.client.internal.lowlatency.session.Deadline;
import io.perigee.gateway.remoting.Json;
import io.perigee.gateway.remoting.Refusal;
import io.perigee.gateway.remoting.ResultCode;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;
import org.agrona.collections.MutableInteger;
import org.agrona.collections.MutableLong;
import org.agrona.concurrent.UnsafeBuffer;

import java.net.URLEncoder;
import java.util.HashMap;
import java.util.List;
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
    /** The name of a caller without a user. One that may change settings is the operator. */
    static final String NO_USER = "anonymous";

    private static final String TOPIC = SystemTopics.GATEWAY;
    private static final String GROUP_PREFIX = "group:";
    private static final String TYPE_PREFIX = "type:";
    private static final String POP_PREFIX = "pop:";
    private static final String ORDER_PREFIX = "order:";
    private static final String PORT_PREFIX = "port:";
    private static final String VALUE_PREFIX = "kv:";
    /** Starts each value of a NameServer, so that an empty one is not a tombstone. */
    private static final String VALUE_MARK = "=";
    private static final int MAX_VALUE_BYTES = 512;

    private final PerigeeClient client;
    private final String brokerName;
    private volatile Map<String, Row> rowByKey = Map.of();
    private volatile boolean isRead;
    /** The range of the topic when it was read; null if it did not exist. */
    private QueueOffsets readRange;

    /**
     * A stored setting.
     *
     * @param value     of the setting.
     * @param userHash  of the name of the user whose share it takes; the record's user flag.
     * @param writtenMs by the clock of the gateway.
     */
    record Row(String value, int userHash, long writtenMs)
    {
    }

    /**
     * A setting to store.
     *
     * @param key   with its prefix.
     * @param value empty to delete the key.
     */
    record Change(String key, String value)
    {
    }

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
        final String json = get(GROUP_PREFIX + name, null);

        return null == json ? GroupSettings.DEFAULT : GroupSettings.of(Json.parse(json.getBytes(UTF_8)));
    }

    /** @param settings null to remove them. */
    static Change groupOf(final String name, final GroupSettings settings)
    {
        return new Change(
            GROUP_PREFIX + name, null == settings ? "" : new String(Json.write(settings.toJson()), UTF_8));
    }

    /** A mark that only tools read. */
    boolean isOrdered(final String topic)
    {
        return rowByKey.containsKey(ORDER_PREFIX + topic);
    }

    static Change orderOf(final String topic, final boolean isOrdered)
    {
        return new Change(ORDER_PREFIX + topic, isOrdered ? "true" : "");
    }

    /** The entries of {@link KeyValueAdmin}. */
    Map<String, Row> values(final String namespace)
    {
        final Map<String, Row> rows = withPrefix(prefixOf(namespace));
        rows.replaceAll((key, row) -> new Row(row.value.substring(VALUE_MARK.length()), row.userHash, row.writtenMs));

        return rows;
    }

    /** @param value null to delete the key. */
    static Change valueOf(final String namespace, final String key, final String value)
    {
        return new Change(prefixOf(namespace) + key, null == value ? "" : VALUE_MARK + value);
    }

    String messageType(final String topic)
    {
        return get(TYPE_PREFIX + topic, ANY_TYPE);
    }

    static Change messageTypeOf(final String topic, final String type)
    {
        return new Change(TYPE_PREFIX + topic, ANY_TYPE.equals(type) ? "" : type);
    }

    /** Of how many other members a member pops the queues too; 0 for all, or {@link #PULL}. */
    int popShare(final String group, final String topic)
    {
        final String share = get(POP_PREFIX + group + ":" + topic, null);
        return null == share ? PULL : Integer.parseInt(share);
    }

    static Change popShareOf(final String group, final String topic, final int share)
    {
        return new Change(POP_PREFIX + group + ":" + topic, PULL == share ? "" : Integer.toString(share));
    }

    /** The entries of {@link StoredPorts}, by broker. */
    Map<String, Row> ports()
    {
        return withPrefix(PORT_PREFIX);
    }

    static Change portOf(final String broker, final int index)
    {
        return new Change(PORT_PREFIX + broker, Integer.toString(index));
    }

    SettingsTable refresh(final Admin admin)
    {
        final QueueOffsets range = Errors.orElse(ErrorCode.TOPIC_NOT_FOUND, () -> admin.queueOffsets(TOPIC, 0), null);
        if (!Objects.equals(range, readRange))
        {
            rowByKey = null == range || 0 == range.maxOffset() ? Map.of() : read();
            readRange = range;
        }
        isRead = true;

        return this;
    }

    /** Returns the changes that would have an effect, or refuses all of them as {@link #put} would. */
    List<Change> check(final Admin admin, final String user, final Change... changes)
    {
        refresh(admin);
        final List<Change> effective = Stream.of(changes).filter(this::hasEffect).toList();
        if (!effective.isEmpty() && !Permission.isWritable(admin.forceCreateTopic(TOPIC, 1).permission()))
        {
            throw new PerigeeException(ErrorCode.BROKER_DRAINED, brokerName + " cannot store the setting");
        }

        int addedCount = 0;
        for (final Change change : effective)
        {
            if ((change.key + change.value).getBytes(UTF_8).length > MAX_VALUE_BYTES)
            {
                throw Refusal.invalid("a setting takes more than " + MAX_VALUE_BYTES + " bytes with its name");
            }
            if (!rowByKey.containsKey(change.key))
            {
                checkRoom(user, change.key, addedCount++);
            }
        }

        return effective;
    }

    /** Returns whether a setting has changed. */
    boolean put(final Admin admin, final String user, final Change... changes)
    {
        final List<Change> effective = check(admin, user, changes);
        if (effective.isEmpty())
        {
            return false;
        }

        admin.keepLastValues(TOPIC, MAX_KEYS, MAX_VALUE_BYTES);
        for (final Change change : effective)
        {
            final Row row = new Row(change.value, user.hashCode(), client.context().epochClock().time());
            onWritten(change.key, row, write(change.key.getBytes(UTF_8), change.value.getBytes(UTF_8), row.userHash));
        }
        refresh(admin);

        return true;
    }

    /** Saves rereading the table, unless another gateway has written too. */
    private void onWritten(final String key, final Row row, final long queueOffset)
    {
        if (null != readRange && queueOffset == readRange.maxOffset())
        {
            final Map<String, Row> rows = new HashMap<>(rowByKey);
            rows.compute(key, (same, former) -> row.value.isEmpty() ? null : row);
            rowByKey = rows;
            readRange = new QueueOffsets(TOPIC, 0, readRange.minOffset(), queueOffset + 1);
        }
    }

    /** An unchanged value of a NameServer gets a new time, because another broker may have a later one. */
    private boolean hasEffect(final Change change)
    {
        return !change.value.equals(get(change.key, "")) || change.value.startsWith(VALUE_MARK);
    }

    /** A user takes no more keys than it leaves free. Only the operator's groups and topics may fill the table. */
    private void checkRoom(final String user, final String key, final int addedCount)
    {
        final int freeCount = MAX_KEYS - rowByKey.size() - addedCount;
        final long ownCount = rowByKey.values().stream().filter((row) -> user.hashCode() == row.userHash).count();
        final boolean mayFill = NO_USER.equals(user) && !key.startsWith(VALUE_PREFIX);
        if (freeCount <= (mayFill ? 0 : ownCount + addedCount))
        {
            throw new Refusal(ResultCode.SYSTEM_ERROR, brokerName + " keeps " + MAX_KEYS + " settings, and " + user +
                " has its share of them (" + ownCount + "): delete unused values, groups or topics");
        }
    }

    /** Encoded, so that a colon in one namespace does not lead into another. */
    private static String prefixOf(final String namespace)
    {
        return VALUE_PREFIX + URLEncoder.encode(namespace, UTF_8) + ":";
    }

    private String get(final String key, final String defaultValue)
    {
        final Row row = rowByKey.get(key);

        return null == row ? defaultValue : row.value;
    }

    private Map<String, Row> withPrefix(final String prefix)
    {
        return rowByKey.entrySet().stream().filter((entry) -> entry.getKey().startsWith(prefix))
            .collect(Collectors.toMap((entry) -> entry.getKey().substring(prefix.length()), Map.Entry::getValue));
    }

    private Map<String, Row> read()
    {
        final Map<String, Row> values = new HashMap<>();
        final MessageHandler collector = (record) -> values.put(
            record.buffer().getStringWithoutLengthUtf8(record.keysOffset(), record.keysLength()),
            new Row(record.buffer().getStringWithoutLengthUtf8(record.bodyOffset(), record.bodyLength()),
                record.userFlag(), record.bornTimestampMs()));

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
        values.values().removeIf((row) -> row.value.isEmpty());

        return values;
    }

    /** Returns the queue offset. */
    private long write(final byte[] key, final byte[] value, final int userHash)
    {
        final MutableLong queueOffset = new MutableLong();
        final MutableInteger result = new MutableInteger(ErrorCode.OUTCOME_UNKNOWN.status());
        final Deadline deadline = new Deadline(client.context(), Admin.TIMEOUT_DEFAULT);
        try (Publisher publisher = new DefaultPublisher(client.context(), "", brokerName, 0, false))
        {
            publisher.ackHandler((sequence, count, status, queueId, offset, position, length) ->
            {
                result.set(status);
                queueOffset.set(offset);
            });
            final OutgoingMessage message = new OutgoingMessage().topic(publisher.addTopic(TOPIC)).queueId(0)
                .keys(new UnsafeBuffer(key), 0, key.length).body(new UnsafeBuffer(value), 0, value.length)
                .userFlag(userHash);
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

        return queueOffset.get();
    }
}
