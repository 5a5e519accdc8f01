package io.perigee.server;

import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.journal.record.RecordLayout;
import io.perigee.nameserver.NameServerContext;
import io.perigee.server.input.PropertiesFile;
import io.perigee.settings.TypedText;
import org.agrona.BitUtil;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The values of a RocketMQ file as they take effect together, so that each can be translated alone: no two are for one
 * setting, and none contradicts another one or a default.
 */
final class RocketMqValues
{
    private static final String SEGMENT = "mappedFileSizeCommitLog";
    private static final String QUEUES = "defaultTopicQueueNums";
    private static final String AUTO_CREATE = "autoCreateTopicEnable";
    private static final String REPLICAS = "inSyncReplicas";
    private static final String DELETE_RATIO = "diskSpaceCleanForciblyRatio";
    private static final String DELETE_EARLY = "cleanFileForciblyEnable";
    private static final String BIND = "bindAddress";
    private static final String WILDCARD = "0.0.0.0";
    private static final int MAX_SEGMENT_LENGTH = 1 << 30;

    /** By key in lower case, in the order of the file. */
    private final Map<String, Entry> entries = new LinkedHashMap<>();
    private final PerigeeServerContext defaults = new PerigeeServerContext();

    /**
     * A key of the file, or one that it implies.
     *
     * @param key    of RocketMQ.
     * @param value  null if the key has no effect.
     * @param remark why the value is not that of the file; empty if it is.
     */
    record Entry(String key, String value, String remark)
    {
    }

    RocketMqValues(final Map<String, String> values)
    {
        values.forEach((key, value) -> put(key, TypedText.unquote(PropertiesFile.withoutComment(value)), ""));
        values.keySet().stream().filter((key) -> !has(key)).forEach((key) -> leaveOut(key, "it is empty"));
        resolveDisk();
        resolveLengths();
        resolveTopics();
        resolveRole();
        resolveAddresses();

        final String name = text("brokerName");
        if (!name.matches("[\\w%|-]*"))
        {
            put("brokerName", name.replaceAll("[^\\w%|-]", "-"), "without the characters that a name cannot have");
        }
        limit("registerNameServerPeriod", 30_000, 10_000, 60_000);
        limit("scanNotActiveBrokerInterval", 5_000, 10,
            TimeUnit.NANOSECONDS.toMillis(defaults.get(NameServerContext.BROKER_TIMEOUT)));
    }

    Collection<Entry> entries()
    {
        return entries.values();
    }

    /** The bounds are RocketMQ's. */
    private void resolveDisk()
    {
        limit("diskSpaceWarningLevelRatio", 90, 35, 90);
        limit(DELETE_RATIO, 85, 30, 85);
        limit("diskMaxUsedSpaceRatio", 75, 10, 95);
        if ("false".equalsIgnoreCase(text(DELETE_EARLY)))
        {
            leaveOut(DELETE_RATIO, DELETE_EARLY + " is false");
        }
        else if (has(DELETE_RATIO))
        {
            leaveOut(DELETE_EARLY, JournalContext.DISK_DELETE_PERCENT + " turns it on");
        }
    }

    private void resolveLengths()
    {
        final String formerKey = "mapedFileSizeCommitLog";
        if (has(SEGMENT))
        {
            leaveOut(formerKey, SEGMENT + " replaces it");
        }
        final int overhead = RecordLayout.maxRecordLength(defaults.get(BrokerContext.MAX_ATTRIBUTES_LENGTH));
        final long message =
            limit("maxMessageSize", defaults.get(BrokerContext.MAX_MESSAGE_LENGTH), 1, MAX_SEGMENT_LENGTH - overhead);
        final String key = has(formerKey) ? formerKey : SEGMENT;
        final long segment = number(key, defaults.get(JournalContext.SEGMENT_LENGTH));
        final int fitting = BitUtil.findNextPositivePowerOfTwo(
            (int)Math.min(MAX_SEGMENT_LENGTH, Math.max(segment, message + overhead)));
        if (fitting != segment)
        {
            put(key, Integer.toString(fitting), "a power of two that holds the longest message");
        }
    }

    private void resolveTopics()
    {
        if ("false".equalsIgnoreCase(text(AUTO_CREATE)))
        {
            leaveOut(QUEUES, AUTO_CREATE + " is false");
            return;
        }
        if ("true".equalsIgnoreCase(text(AUTO_CREATE)) && !has(QUEUES))
        {
            put(QUEUES, "4", "the default of producers");
        }
        if (has(QUEUES))
        {
            leaveOut(AUTO_CREATE, BrokerContext.AUTO_CREATE_QUEUES + " turns it on");
        }
        limit(QUEUES, 4, 1, defaults.get(BrokerContext.MAX_QUEUES_PER_TOPIC));
    }

    private void resolveRole()
    {
        if ("true".equalsIgnoreCase(text("enableDLegerCommitLog")))
        {
            leaveOut("brokerRole", "a Raft group elects its leader");
        }
        if ("SLAVE".equalsIgnoreCase(text("brokerRole")) && "true".equalsIgnoreCase(text("asyncLearner")))
        {
            put("brokerRole", "mirror", "with asyncLearner");
            entries.remove(lower("asyncLearner"));
        }
        if (!"SYNC_MASTER".equalsIgnoreCase(text("brokerRole")))
        {
            leaveOut(REPLICAS, "only a SYNC_MASTER waits for slaves");
        }
        else if (!has(REPLICAS))
        {
            put(REPLICAS, "2", "a SYNC_MASTER waits for a slave");
        }
        limit(REPLICAS, 1, 1, 1 + BrokerContext.MAX_SLAVES);
    }

    private void resolveAddresses()
    {
        final String advertised = text("brokerIP1");
        if (advertised.isEmpty() && WILDCARD.equals(text(BIND)))
        {
            leaveOut(BIND, "it needs brokerIP1, the address for clients");
        }
        else if (!has(BIND) && !advertised.matches("|localhost|127\\..*|::1"))
        {
            put(BIND, WILDCARD, "RocketMQ's default; it needs --credentials, or --security off");
        }

        final String host = "metricsPromExporterHost";
        final String port = "metricsPromExporterPort";
        if (has(host) && has(port))
        {
            put(host, text(host) + ":" + text(port), "with " + port);
            entries.remove(lower(port));
        }
    }

    /** Bring a number, or the default of an absent one, within bounds; returns the result. */
    private long limit(final String key, final long defaultValue, final long min, final long max)
    {
        final long value = number(key, defaultValue);
        final long limited = Math.max(min, Math.min(max, value));
        if (limited != value)
        {
            put(key, Long.toString(limited), value + " is " + (value > max ? "more" : "less") + " than can apply");
        }
        return limited;
    }

    private long number(final String key, final long defaultValue)
    {
        return text(key).matches("-?\\d{1,18}") ? Long.parseLong(text(key)) : defaultValue;
    }

    private void leaveOut(final String key, final String reason)
    {
        entries.computeIfPresent(lower(key), (name, entry) -> new Entry(entry.key, null, reason));
    }

    private boolean has(final String key)
    {
        return !text(key).isEmpty();
    }

    private String text(final String key)
    {
        final Entry entry = entries.get(lower(key));
        return null == entry || null == entry.value ? "" : entry.value;
    }

    private void put(final String key, final String value, final String remark)
    {
        entries.put(lower(key), new Entry(key, value, remark));
    }

    private static String lower(final String key)
    {
        return key.toLowerCase(Locale.ROOT);
    }
}
