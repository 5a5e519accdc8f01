package io.perigee.server.command.rocketmq;

import io.perigee.gateway.admin.ImportedSettings;
import io.perigee.journal.Names;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.Permission;
import io.perigee.protocol.access.SystemTopics;
import io.perigee.server.input.TextFile;
import io.perigee.server.terminal.CommandException;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.json.JsonReadFeature;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads the JSON of {@code mqadmin exportMetadata}, of RocketMQ 4.9 and 5. Safe for arbitrary input: every error is a
 * {@link CommandException}.
 */
final class ExportFile
{
    static final int MAX_LENGTH_BYTES = 16 * 1024 * 1024;

    private static final int MAX_VALUES = 500_000;
    private static final int MAX_PATH_LENGTH = 2048;
    private static final String TOPICS = "topicConfigTable";
    private static final String GROUPS = "subscriptionGroupTable";
    /** RocketMQ writes numeric keys without quotes; the other liberties are for edited files. */
    private static final JsonFactory JSON = JsonFactory.builder().enable(
        JsonReadFeature.ALLOW_UNQUOTED_PROPERTY_NAMES, JsonReadFeature.ALLOW_JAVA_COMMENTS,
        JsonReadFeature.ALLOW_YAML_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA).build();
    private static final Pattern SYSTEM_TOPIC = Pattern.compile("(%RETRY%|%DLQ%|RMQ_SYS_|rmq_sys_).*|%REPLY%|TBW102|" +
        "SCHEDULE_TOPIC_XXXX|SELF_TEST_TOPIC|OFFSET_MOVED_EVENT|TRANS_CHECK_MAX_TIME_TOPIC|" + SystemTopics.GATEWAY);
    /** Fields that clients do not notice. */
    private static final Set<String> WITHOUT_EFFECT = Set.of("exportTime", "dataVersion", "mappingDataVersion",
        "topicFilterType", "topicMessageType", "consumeFromMinEnable", "subscriptionDataSet");
    /** Fields without a counterpart, each with the value that matches Perigee's behaviour. */
    private static final Set<String> DEFAULTS = Set.of("order=false", "topicSysFlag=0", "groupSysFlag=0", "brokerId=0",
        "whichBrokerWhenConsumeSlowly=1", "consumeBroadcastEnable=true", "notifyConsumerIdsChangedEnable=true",
        "consumeTimeoutMinute=15", "groupRetryPolicy.type=CUSTOMIZED", "attributes.queue.type=SimpleCQ",
        "attributes.cleanup.policy=DELETE", "attributes.reserve.time=-1");

    private final TextFile file;
    private final Omissions omissions;
    private int valueCount;

    /**
     * @param line   where the value starts.
     * @param text   of a scalar; null for an object.
     * @param fields of an object. Translated ones are removed, so that the others can be reported.
     */
    private record Value(int line, String text, Map<String, Value> fields)
    {
    }

    ExportFile(final TextFile file, final Omissions omissions)
    {
        this.file = file;
        this.omissions = omissions;
    }

    void addTo(final ImportedMetadata metadata)
    {
        final Value root = parse();
        if (!root.fields.containsKey(TOPICS) && !root.fields.containsKey(GROUPS))
        {
            throw invalid(root.line, "there is neither a " + TOPICS + " nor a " + GROUPS);
        }

        // The export of a cluster adds up the queues of its masters. Only that of one broker has a version.
        final boolean isTotal = !root.fields.containsKey("dataVersion");
        table(root, TOPICS).forEach((name, config) -> addTopic(metadata, name, config, isTotal));
        table(root, GROUPS).forEach((name, config) -> addGroup(metadata, name, config));
        table(root, "forbiddenTable").forEach((group, topics) ->
        {
            if (topics.fields.values().stream().anyMatch((bits) -> !"0".equals(bits.text)))
            {
                disable(metadata, group);
            }
        });
        table(root, "topicQueueMappingDetailMap").keySet().forEach(
            (name) -> omissions.add("topic " + name, "A static topic becomes an ordinary one."));
        reportRest("the export", "", root);
    }

    private void addTopic(final ImportedMetadata metadata, final String name, final Value config, final boolean isTotal)
    {
        final String subject = "topic " + name;
        checkName(config, "topicName", name);
        if (!Names.isTopic(name) || SYSTEM_TOPIC.matcher(name).matches())
        {
            omissions.add(subject, Names.isTopic(name) ? "Left out: Perigee creates the system topics that it needs." :
                "Left out: a topic's name has up to 127 letters, digits, '%', '|', '-' and '_'.");
            return;
        }

        final int readCount = number(config, "readQueueNums");
        final int writeCount = number(config, "writeQueueNums");
        final int permission = number(config, "perm") &
            ((0 == readCount ? 0 : Permission.READ) | (0 == writeCount ? 0 : Permission.WRITE));
        if (0 == readCount || 0 == writeCount)
        {
            omissions.add(subject, "A count of 0 queues becomes 1, without the permission to read or write.");
        }

        final ImportedMetadata.Queues queues =
            new ImportedMetadata.Queues(Math.max(1, readCount), Math.max(1, writeCount), permission);
        put(metadata.topics, name, new ImportedMetadata.Topic(queues, isTotal, messageType(config)), config);
        reportRest(subject, "", config);
    }

    private void addGroup(final ImportedMetadata metadata, final String name, final Value config)
    {
        checkName(config, "groupName", name);
        if (!isTrue(config, "consumeEnable", true))
        {
            disable(metadata, name);
        }
        if (!Names.isGroup(name) || SystemTopics.GATEWAY.equals(name))
        {
            omissions.add("group " + name, "Left out: a group's name has up to 120 letters, digits, '%', '|', '-' " +
                "and '_', and is not " + SystemTopics.GATEWAY + ".");
            return;
        }

        final int maxRetries = config.fields.containsKey("retryMaxTimes") ?
            number(config, "retryMaxTimes") : ImportedSettings.Group.DEFAULT.maxRetries();
        final boolean isOrderly = isTrue(config, "consumeMessageOrderly", false);
        put(metadata.groups, name, new ImportedSettings.Group(maxRetries, isOrderly), config);
        reportRest("group " + name, "", config);
    }

    private void disable(final ImportedMetadata metadata, final String group)
    {
        metadata.disabledGroups.add(group);
        omissions.add("group " + group,
            "Only a policy can keep a group from consuming. That of --acl gives such a group to no user.");
    }

    private static String messageType(final Value config)
    {
        final Value attributes = config.fields.get("attributes");
        final Value type = null == attributes ? null : attributes.fields.get("message.type");

        return null != type && null != type.text && ImportedSettings.isMessageType(type.text) ?
            attributes.fields.remove("message.type").text : ImportedSettings.ANY_TYPE;
    }

    private void reportRest(final String subject, final String prefix, final Value object)
    {
        object.fields.keySet().removeAll(WITHOUT_EFFECT);
        // Only 0 has an effect: it switches retries off.
        object.fields.computeIfPresent("retryQueueNums", (key, count) -> "0".equals(count.text) ? count : null);
        object.fields.forEach((key, value) ->
        {
            final String field = prefix + key + "=" + value.text;
            if (null == value.text)
            {
                reportRest(subject, prefix + key + ".", value);
            }
            else if (!DEFAULTS.contains(field))
            {
                omissions.add(subject, "The setting " + field + " is not imported.");
            }
        });
    }

    private <T> void put(final Map<String, T> table, final String name, final T entry, final Value config)
    {
        if (!entry.equals(table.computeIfAbsent(name, (key) -> entry)))
        {
            throw invalid(config.line, "an earlier file has '" + name + "' with other values");
        }
    }

    private void checkName(final Value config, final String key, final String name)
    {
        final Value value = config.fields.remove(key);
        if (null != config.text || null != value && !name.equals(value.text))
        {
            throw invalid(config.line, "'" + name + "' must be an object with the same " + key);
        }
    }

    private Map<String, Value> table(final Value root, final String key)
    {
        final Value value = root.fields.remove(key);
        if (null != value && null != value.text)
        {
            throw invalid(value.line, key + " must be an object");
        }

        return null == value ? Map.of() : value.fields;
    }

    private int number(final Value config, final String key)
    {
        final Value value = config.fields.remove(key);
        if (null == value)
        {
            throw invalid(config.line, key + " is missing");
        }
        if (null == value.text || !value.text.matches("\\d{1,10}") || Long.parseLong(value.text) > Integer.MAX_VALUE)
        {
            throw invalid(value.line, key + " must be a whole number from 0 to " + Integer.MAX_VALUE);
        }

        return Integer.parseInt(value.text);
    }

    private boolean isTrue(final Value config, final String key, final boolean defaultValue)
    {
        final Value value = config.fields.remove(key);
        if (null != value && !"true".equals(value.text) && !"false".equals(value.text))
        {
            throw invalid(value.line, key + " must be true or false");
        }

        return null == value ? defaultValue : "true".equals(value.text);
    }

    private Value parse()
    {
        try (JsonParser parser = JSON.createParser(ObjectReadContext.empty(), file.text().toCharArray()))
        {
            if (null == parser.nextToken())
            {
                throw invalid(1, "the file is empty");
            }
            final Value root = value(parser, 0);
            if (null != parser.nextToken())
            {
                throw invalid(parser.currentTokenLocation().getLineNr(), "there is text after the end of the JSON");
            }

            return root;
        }
        catch (final JacksonException ex)
        {
            final String text = file.text().strip();
            final int line = null == ex.getLocation() ? 1 : Math.max(1, ex.getLocation().getLineNr());
            final boolean isCutOff = ex.getOriginalMessage().contains("end-of-input") ||
                text.startsWith("{") && null != ex.getLocation() && !text.endsWith("}") && line >= text.lines().count();
            throw invalid(line, isCutOff ? "the file is cut off" : "this is not valid JSON: " +
                ex.getOriginalMessage().replaceFirst("(?s)(: was expecting| \\(for |: expected|: enable).*", ""));
        }
    }

    /**
     * No array is translated, so the elements are skipped.
     *
     * @param pathLength of the names that lead to the value, which a report repeats.
     */
    private Value value(final JsonParser parser, final int pathLength)
    {
        final int line = parser.currentTokenLocation().getLineNr();
        if (++valueCount > MAX_VALUES)
        {
            throw invalid(line, "the file has more than " + MAX_VALUES + " values");
        }
        if (pathLength > MAX_PATH_LENGTH)
        {
            throw invalid(line, "the nested names have more than " + MAX_PATH_LENGTH + " characters");
        }

        final Map<String, Value> fields = new LinkedHashMap<>();
        if (!parser.isExpectedStartObjectToken())
        {
            final String text = parser.isExpectedStartArrayToken() ? "[...]" : parser.getString();
            parser.skipChildren();
            return new Value(line, text, fields);
        }

        for (String name = parser.nextName(); null != name; name = parser.nextName())
        {
            if (JsonToken.VALUE_NULL != parser.nextToken() &&
                null != fields.put(name, value(parser, pathLength + name.length() + 1)))
            {
                throw invalid(fields.get(name).line, "'" + name + "' is repeated");
            }
        }

        return new Value(line, null, fields);
    }

    private CommandException invalid(final int line, final String fault)
    {
        return new CommandException(ErrorCode.CONFIGURATION_INVALID,
            "line " + line + " of " + file.path() + ": " + Omissions.printable(fault),
            "Correct it, or write the file with 'mqadmin exportMetadata -c CLUSTER'. Name a plain_acl.yml with --acl.");
    }
}
