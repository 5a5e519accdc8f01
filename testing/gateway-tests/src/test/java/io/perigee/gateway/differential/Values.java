package io.perigee.gateway.differential;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Converts results of Apache's and Perigee's clients to trees of texts, with all their fields. Ids, positions and times
 * cannot be equal on two brokers. Those of a message become placeholders only if they agree with the earlier results
 * of their own side, so a wrong one still differs. Other times must lie within the run.
 */
public final class Values
{
    /** RocketMQ's messages have no such fields. */
    private static final Set<String> OWN_FIELDS = Set.of("io.perigee.common.message.MessageExt.bornTimestampNs",
        "io.perigee.common.message.MessageExt.storeTimestampNs", "io.perigee.common.message.MessageExt.sender");
    /** The property in which a scenario names how it has sent a message. */
    public static final String KIND = "kind";

    private static final long START_MS = System.currentTimeMillis();
    /** Clients and brokers read their clocks once for a cycle. */
    private static final long CLOCK_SLACK_MS = 250;
    /** Below every delay of the scenarios, also after RocketMQ has rounded it down. */
    private static final long MIN_WAIT_MS = 900;
    private static final Set<String> DELAYED_KINDS = Set.of("level", "both", "timer");
    private static final int COMMITTED = 8;
    private static final Pattern ID_OR_TIME = Pattern.compile("\\b([0-9A-F]{32,56}|\\d{13})\\b");
    private static final Pattern OFFSET_ID = Pattern.compile(".{16}0{8}.{8}");
    private static final Map<Class<?>, Map<String, Reader>> READERS = new ConcurrentHashMap<>();

    private final Map<String, Sent> sentById = new HashMap<>();
    private final Map<String, Long> positionByPlace = new HashMap<>();
    private final Map<Long, Long> storeTimeByPosition = new HashMap<>();
    private final UnaryOperator<String> names;

    /** The fields of a message, and how it was sent and returned, such as {@code timer+retry}. */
    record Delivered(String kind, Map<String, Object> fields)
    {
    }

    private record Sent(String label, long startMs, long endMs)
    {
    }

    private interface Reader
    {
        Object read(Object bean) throws ReflectiveOperationException;
    }

    Values(final UnaryOperator<String> names)
    {
        this.names = names;
    }

    /** Note the unique id of a message whose send has just ended. */
    public void onSent(final String id, final String label, final long startMs)
    {
        sentById.put(id, new Sent(label, startMs, System.currentTimeMillis()));
    }

    /** Note the position that a send has reported. */
    public void onStored(final String topic, final int queueId, final long queueOffset, final String offsetId)
    {
        positionByPlace.put(topic + ' ' + queueId + ' ' + queueOffset, positionOf(offsetId));
    }

    /** The result code, or else the class. */
    static String errorOf(final Throwable error)
    {
        if (error instanceof ExecutionException)
        {
            return errorOf(error.getCause());
        }
        final Reader getter = getter(error.getClass(), "responseCode");
        final int code = null == getter ? -1 : (Integer)read(getter, error);
        return code >= 0 ? Integer.toString(code) :
            null == error.getCause() ? error.getClass().getSimpleName() : errorOf(error.getCause());
    }

    /** Returns null, a text, a {@link Delivered}, or a list or map of these. */
    Object of(final Object value)
    {
        if (null == value)
        {
            return null;
        }
        if (value instanceof final byte[] bytes)
        {
            return bytes.length + " bytes with hash " + Arrays.hashCode(bytes);
        }
        if (value instanceof final long[] numbers)
        {
            return Arrays.toString(numbers);
        }
        if (value instanceof final Collection<?> elements)
        {
            final Stream<Object> all = elements.stream().map(this::of);
            return (value instanceof Set ? all.sorted(Comparator.comparing(String::valueOf)) : all).toList();
        }
        if (value instanceof final Map<?, ?> map)
        {
            return ofEntries(map);
        }
        if (value instanceof Enum || value.getClass().getName().startsWith("java."))
        {
            return text(value.toString());
        }

        final Map<String, Object> fields = new HashMap<>();
        READERS.computeIfAbsent(value.getClass(), Values::readersOf)
            .forEach((name, reader) -> fields.put(name, read(reader, value)));
        return fields.containsKey("bodyCRC") ? ofMessage(fields) : ofEntries(fields);
    }

    private Map<String, Object> ofEntries(final Map<?, ?> map)
    {
        final Map<String, Object> tree = new TreeMap<>();
        map.forEach((key, entry) -> tree.put(text(key.toString()), of(entry)));
        return tree;
    }

    private Delivered ofMessage(final Map<String, Object> fields)
    {
        final Map<?, ?> properties = (Map<?, ?>)fields.get("properties");
        final String topic = (String)fields.get("topic");
        final long position = (Long)fields.get("commitLogOffset");
        final boolean isHalf =
            properties.containsKey("TRANSACTION_CHECK_TIMES") && 0 == ((Integer)fields.get("sysFlag") & COMMITTED);
        final boolean isRepeated = (Integer)fields.get("reconsumeTimes") > 0;

        // A half message and the retry of a pop show the name of a topic in which they are not stored.
        final Long known = isHalf || isRepeated && !topic.startsWith("%") ? null : positionByPlace.putIfAbsent(
            topic + ' ' + fields.get("queueId") + ' ' + fields.get("queueOffset"), position);
        fields.put("commitLogOffset", null == known || known == position ? "<position>" : "<another position>");
        fields.computeIfPresent(
            "offsetMsgId", (name, id) -> position == positionOf((String)id) ? id : "<id of another position>");

        final CRC32 crc = new CRC32();
        crc.update((byte[])fields.get("body"));
        fields.replace("bodyCRC", (int)crc.getValue() & Integer.MAX_VALUE, "<of the body>");

        final String kind = (properties.containsKey(KIND) ? properties.get(KIND) : "plain") +
            (topic.startsWith("%DLQ%") ? "+dead" : isRepeated ? "+retry" : "");
        checkTimes(fields, properties, kind, position);
        return new Delivered(kind, ofEntries(fields));
    }

    private void checkTimes(
        final Map<String, Object> fields, final Map<?, ?> properties, final String kind, final long position)
    {
        final Sent sent = sentById.get(properties.get("UNIQ_KEY"));
        final long bornMs = (Long)fields.get("bornTimestamp");
        if (null != sent && bornMs >= sent.startMs - CLOCK_SLACK_MS && bornMs <= sent.endMs + CLOCK_SLACK_MS)
        {
            fields.put("bornTimestamp", "<time of its send>");
        }
        final long storeMs = (Long)fields.get("storeTimestamp");
        if (storeMs != storeTimeByPosition.computeIfAbsent(position, (key) -> storeMs))
        {
            fields.put("storeTimestamp", "<another time>");
        }
        if (DELAYED_KINDS.contains(kind) || kind.endsWith("+retry") && !properties.containsKey("POP_CK"))
        {
            fields.put("hasWaited", storeMs - bornMs >= MIN_WAIT_MS);
        }
    }

    private String text(final String text)
    {
        final String named = names.apply(text);
        return named.length() < 13 ? named : ID_OR_TIME.matcher(named).replaceAll((it) -> placeholder(it.group()));
    }

    private String placeholder(final String word)
    {
        if (sentById.containsKey(word))
        {
            return "<id of " + sentById.get(word).label + ">";
        }
        if (word.length() >= 32)
        {
            return OFFSET_ID.matcher(word).matches() ? "<offset id>" : "<id>";
        }
        // RocketMQ delivers a timed message up to a second early.
        final long timeMs = Long.parseLong(word);
        return timeMs >= START_MS && timeMs <= System.currentTimeMillis() + 1000 ? "<time>" : word;
    }

    private static long positionOf(final String offsetId)
    {
        return Long.parseUnsignedLong(offsetId.substring(offsetId.length() - 16), 16);
    }

    /** A getter counts before its field, because some compute their values. */
    private static Map<String, Reader> readersOf(final Class<?> type)
    {
        final Map<String, Reader> readers = new HashMap<>();
        for (Class<?> level = type; Object.class != level; level = level.getSuperclass())
        {
            for (final Field field : level.getDeclaredFields())
            {
                final Reader getter = getter(type, field.getName());
                final boolean isInternal = null == getter && type.getName().startsWith("io.perigee.client") ||
                    OWN_FIELDS.contains(level.getName() + "." + field.getName());
                if (!Modifier.isStatic(field.getModifiers()) && !isInternal && Random.class != field.getType())
                {
                    field.setAccessible(true);
                    readers.put(field.getName(), null == getter ? field::get : getter);
                }
            }
        }
        readers.computeIfAbsent("offsetMsgId", (name) -> getter(type, name));
        return readers;
    }

    private static Reader getter(final Class<?> type, final String field)
    {
        try
        {
            final Method method = type.getMethod("get" + Character.toUpperCase(field.charAt(0)) + field.substring(1));
            method.trySetAccessible();
            return method::invoke;
        }
        catch (final NoSuchMethodException ignored)
        {
            return null;
        }
    }

    private static Object read(final Reader reader, final Object bean)
    {
        try
        {
            return reader.read(bean);
        }
        catch (final ReflectiveOperationException ex)
        {
            throw new IllegalStateException(ex);
        }
    }
}
