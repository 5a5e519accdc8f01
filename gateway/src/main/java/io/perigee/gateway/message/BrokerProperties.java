package io.perigee.gateway.message;

import io.perigee.gateway.remoting.Fields;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.access.SystemTopics;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import static io.perigee.common.message.MessageConst.PROPERTY_DELAY_TIME_LEVEL;
import static io.perigee.common.message.MessageConst.PROPERTY_MSG_REGION;
import static io.perigee.common.message.MessageConst.PROPERTY_POP_CK;
import static io.perigee.common.message.MessageConst.PROPERTY_PRODUCER_GROUP;
import static io.perigee.common.message.MessageConst.PROPERTY_REAL_QUEUE_ID;
import static io.perigee.common.message.MessageConst.PROPERTY_REAL_TOPIC;
import static io.perigee.common.message.MessageConst.PROPERTY_RECONSUME_TIME;
import static io.perigee.common.message.MessageConst.PROPERTY_RETRY_TOPIC;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_DELAY_MS;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_DELAY_SEC;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_DELIVER_MS;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_DEQUEUE_MS;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_ENQUEUE_MS;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_OUT_MS;
import static io.perigee.common.message.MessageConst.PROPERTY_TIMER_ROLL_TIMES;
import static io.perigee.common.message.MessageConst.PROPERTY_TRACE_SWITCH;
import static io.perigee.common.message.MessageConst.PROPERTY_TRANSACTION_ID;
import static io.perigee.common.message.MessageConst.PROPERTY_TRANSACTION_PREPARED;
import static io.perigee.common.message.MessageConst.PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX;
import static io.perigee.common.message.MessageConst.PROPERTY_WAIT_STORE_MSG_OK;

/**
 * The properties that RocketMQ's broker adds to a message. They are derived at delivery, so they take no room in the
 * log, and messages of Perigee's producers have them too.
 */
public final class BrokerProperties
{
    public static final String REGION = "DefaultRegion";

    /** A stored value replaces each of them. A consumer traces only messages that have a region. */
    static final Map<String, String> DEFAULTS = Map.of(
        PROPERTY_MSG_REGION, REGION, PROPERTY_TRACE_SWITCH, "true", PROPERTY_WAIT_STORE_MSG_OK, "true");
    /** A message with none of these has only the defaults, unless it is a retry. */
    static final List<String> CAUSES = List.of(PROPERTY_PRODUCER_GROUP, PROPERTY_DELAY_TIME_LEVEL,
        PROPERTY_TIMER_DELAY_SEC, PROPERTY_TIMER_DELAY_MS, PROPERTY_TIMER_DELIVER_MS);

    /** Clients read it as true. They write lower case to begin a transaction, so a message that is sent on differs. */
    private static final String WAS_PREPARED = "TRUE";
    private static final List<String> TIMES =
        List.of(PROPERTY_TIMER_DELAY_SEC, PROPERTY_TIMER_DELAY_MS, PROPERTY_TIMER_DELIVER_MS);
    private static final List<String> OF_ELAPSED_TIMER = List.of(PROPERTY_TIMER_DELAY_SEC, PROPERTY_TIMER_DELAY_MS,
        PROPERTY_TIMER_OUT_MS, PROPERTY_TIMER_ENQUEUE_MS, PROPERTY_TIMER_DEQUEUE_MS, PROPERTY_TIMER_ROLL_TIMES);

    private BrokerProperties()
    {
    }

    static boolean isTransactional(final Map<String, String> stored)
    {
        return stored.containsKey(PROPERTY_PRODUCER_GROUP);
    }

    /** All properties of a delivery. */
    static Map<String, String> outwards(final Map<String, String> stored, final RecordView record, final String topic)
    {
        final Map<String, String> all = new LinkedHashMap<>(stored);
        DEFAULTS.forEach(all::putIfAbsent);
        final boolean isTimed = isTimed(stored, record);
        if (isTimed)
        {
            all.put(PROPERTY_TIMER_OUT_MS, Long.toString(record.storeTimestampMs()));
        }
        if (isTransactional(stored))
        {
            all.put(PROPERTY_TRANSACTION_PREPARED, WAS_PREPARED);
            all.put(PROPERTY_TRANSACTION_ID,
                stored.getOrDefault(PROPERTY_UNIQ_CLIENT_MESSAGE_ID_KEYIDX, Long.toString(record.position())));
        }
        if (record.originLength() > 0)
        {
            all.put(PROPERTY_WAIT_STORE_MSG_OK, "false");
            all.remove(PROPERTY_DELAY_TIME_LEVEL);
        }
        if (topic.startsWith(SystemTopics.RETRY_PREFIX) || record.reconsumeCount() > 1)
        {
            // The level of a retry has overruled them.
            TIMES.forEach(all::remove);
        }
        final boolean hasWaited = isTimed || isTransactional(stored) || number(stored, PROPERTY_DELAY_TIME_LEVEL) > 0;
        if (topic.startsWith(SystemTopics.DEAD_LETTER_PREFIX))
        {
            markDeadLetter(all, record, topic, hasWaited);
        }
        else if (hasWaited || topic.startsWith(SystemTopics.RETRY_PREFIX))
        {
            all.put(PROPERTY_REAL_TOPIC, topic);
            all.put(PROPERTY_REAL_QUEUE_ID, Integer.toString(record.queueId()));
        }
        return all;
    }

    /**
     * Remove the properties that describe the former delivery of a message that a consumer sends on, and the times
     * that a delay level overrules.
     */
    static void inwards(final Map<String, String> properties)
    {
        properties.remove(PROPERTY_POP_CK);
        if (null != properties.remove(PROPERTY_TRANSACTION_ID))
        {
            properties.remove(PROPERTY_TRANSACTION_PREPARED, WAS_PREPARED);
        }
        if (properties.containsKey(PROPERTY_TIMER_OUT_MS))
        {
            if (timeMs(properties, PROPERTY_TIMER_DELIVER_MS) <= timeMs(properties, PROPERTY_TIMER_OUT_MS))
            {
                properties.remove(PROPERTY_TIMER_DELIVER_MS);
            }
            OF_ELAPSED_TIMER.forEach(properties::remove);
        }
        if (number(properties, PROPERTY_DELAY_TIME_LEVEL) > 0)
        {
            TIMES.forEach(properties::remove);
        }
        properties.remove(PROPERTY_RECONSUME_TIME);
    }

    /** It has no delay when it is sent on, and names the topic for which it has waited last. */
    private static void markDeadLetter(
        final Map<String, String> all, final RecordView record, final String topic, final boolean hasWaited)
    {
        all.put(PROPERTY_DELAY_TIME_LEVEL, record.originLength() > 0 ? "0" : "-1");
        if (record.reconsumeCount() > 1)
        {
            all.put(PROPERTY_REAL_TOPIC, SystemTopics.RETRY_PREFIX + topic.substring(SystemTopics.groupStart(topic)));
            all.put(PROPERTY_REAL_QUEUE_ID, "0");
        }
        else if (hasWaited && all.containsKey(PROPERTY_RETRY_TOPIC))
        {
            all.put(PROPERTY_REAL_TOPIC, all.get(PROPERTY_RETRY_TOPIC));
        }
    }

    private static boolean isTimed(final Map<String, String> stored, final RecordView record)
    {
        return number(stored, PROPERTY_TIMER_DELAY_SEC) > 0 || number(stored, PROPERTY_TIMER_DELAY_MS) > 0 ||
            number(stored, PROPERTY_TIMER_DELIVER_MS) > Math.max(0, record.bornTimestampMs());
    }

    /** 0 for any other text, which a {@code Publisher} can store. */
    private static long number(final Map<String, String> stored, final String name)
    {
        try
        {
            return Long.parseLong(stored.getOrDefault(name, "0"));
        }
        catch (final NumberFormatException ignored)
        {
            return 0;
        }
    }

    private static long timeMs(final Map<String, String> properties, final String name)
    {
        final Fields fields = properties::getOrDefault;
        return fields.longValue(name, 0);
    }
}
