package io.perigee.server;

import com.typesafe.config.ConfigUtil;
import io.perigee.broker.config.BrokerContext;
import io.perigee.journal.JournalContext;
import io.perigee.nameserver.NameServerContext;
import io.perigee.nameserver.RegistrationContext;
import io.perigee.settings.Setting;
import io.perigee.transport.aeron.AeronServerContext;
import io.perigee.transport.aeron.driver.MediaDriverContext;

import java.util.Collections;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * Translates the keys of RocketMQ's broker.conf and namesrv.conf, for the message that refuses such a file.
 */
final class RocketMqSettings
{
    private static final Map<String, Counterpart> COUNTERPARTS = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private static final String NONE = "has no counterpart";

    /**
     * @param setting   null if there is none.
     * @param converter of the value; it returns null, or throws, where the operator must choose.
     * @param remark    empty for none.
     */
    private record Counterpart(Setting<?> setting, UnaryOperator<String> converter, String remark)
    {
    }

    static
    {
        add("brokerClusterName", RegistrationContext.CLUSTER, "");
        add("brokerName", BrokerContext.NAME, "");
        add("namesrvAddr", PerigeeServerContext.NAMESERVERS, (value) -> value.replace(';', ','), "");
        add("listenPort", PerigeeServerContext.BROKER_PORT, UnaryOperator.identity(),
            "for a NameServer: " + PerigeeServerContext.PORT);
        add("brokerIP1", AeronServerContext.ADVERTISED_HOST, "");
        add("bindAddress", AeronServerContext.BIND_HOST, "");
        add("storePathRootDir", JournalContext.DIRECTORY, UnaryOperator.identity(), "RocketMQ's data is not read");
        add("mappedFileSizeCommitLog", JournalContext.SEGMENT_LENGTH, UnaryOperator.identity(),
            "as much stays in memory");
        add("mapedFileSizeCommitLog", JournalContext.SEGMENT_LENGTH, UnaryOperator.identity(),
            "as much stays in memory");
        add("fileReservedTime", JournalContext.RETENTION_TIME, "h");
        add("diskMaxUsedSpaceRatio", JournalContext.DISK_HURRY_PERCENT, "");
        add("diskSpaceCleanForciblyRatio", JournalContext.DISK_DELETE_PERCENT, UnaryOperator.identity(),
            "it also deletes unread messages");
        add("cleanFileForciblyEnable", JournalContext.DISK_DELETE_PERCENT, ifFalse("100"),
            "the used part of the disk from which on unread messages are deleted, or 100 for never");
        see("cleanResourceInterval", JournalContext.RETENTION_INTERVAL, "a longer time can slow the deletion");
        add("diskSpaceWarningLevelRatio", JournalContext.DISK_REFUSE_PERCENT, "");
        add("maxMessageSize", BrokerContext.MAX_MESSAGE_LENGTH, "");
        add("flushDiskType", BrokerContext.FLUSH_MODE, (value) -> lower(value).replace("_flush", ""), "");
        add("flushIntervalCommitLog", BrokerContext.FLUSH_INTERVAL, "ms");
        add("messageDelayLevel", BrokerContext.DELAY_LEVELS, "");
        add("brokerRole", BrokerContext.ROLE, (value) -> lower(value).replaceFirst("^a?sync_", ""), "");
        add("inSyncReplicas", BrokerContext.REQUIRED_SLAVES, (value) -> "" + (Integer.parseInt(value) - 1), "");
        add("slaveTimeout", BrokerContext.SLAVE_TIMEOUT, "ms");
        add("maxHaTransferByteInSecond", BrokerContext.SLAVE_COPY_RATE, "");
        add("defaultTopicQueueNums", BrokerContext.AUTO_CREATE_QUEUES, UnaryOperator.identity(),
            "it also lets clients create topics");
        add("autoCreateTopicEnable", BrokerContext.AUTO_CREATE_QUEUES, ifFalse("0"),
            "the queues of such a topic, or 0");
        add("serverChannelMaxIdleTimeSeconds", BrokerContext.SESSION_TIMEOUT, "s");
        add("registerNameServerPeriod", RegistrationContext.BEAT_INTERVAL, "ms");
        add("scanNotActiveBrokerInterval", NameServerContext.SCAN_INTERVAL, "ms");
        add("metricsPromExporterPort", PerigeeServerContext.HTTP_ADDRESS, (value) -> ":" + value, "");
        add("metricsPromExporterHost", PerigeeServerContext.HTTP_ADDRESS, "");
        see("dLegerPeers", BrokerContext.MEMBERS, "as 1=HOST:PORT,2=HOST:PORT with brokers' ports");
        see("dLegerSelfId", BrokerContext.MEMBER_ID, "a number from 1 on");
        add("slaveReadEnable", BrokerContext.SLAVE_READ_LAG, ifFalse("0"), "the lag from which on slaves serve, or 0");
        add("transactionTimeOut", BrokerContext.TRANSACTION_TIMEOUT, "ms");
        add("transactionCheckInterval", BrokerContext.TRANSACTION_CHECK_INTERVAL, "ms");
        add("transactionCheckMax", BrokerContext.TRANSACTION_MAX_CHECKS, UnaryOperator.identity(),
            "0 never gives a transaction up");
        add("enablePropertyFilter", BrokerContext.MAX_FILTERS_LENGTH, ifFalse("0"),
            "SQL filters are on unless it is 0");
        see("aclEnable authenticationEnabled authorizationEnabled", PerigeeServerContext.CREDENTIALS,
            "a file from 'perigee access issue'; 'perigee import rocketmq' converts the accounts");
        see("initAuthenticationUser innerClientAuthenticationCredentials", PerigeeServerContext.CREDENTIALS,
            "'perigee access init' creates the first admin, and each server has its own file");
        see("metricsExporterType", PerigeeServerContext.HTTP_ADDRESS, "it serves /metrics unless it is off");
        see("brokerHeartbeatInterval", RegistrationContext.BEAT_INTERVAL, "the default suits most networks");
        see("brokerNotActiveTimeoutMillis", NameServerContext.BROKER_TIMEOUT, "a setting of the NameServers");
        see("channelExpiredTimeout", BrokerContext.SESSION_TIMEOUT, "a client can ask for less");
        see("serverSocketSndBufSize serverSocketRcvBufSize", MediaDriverContext.SOCKET_BUFFER_LENGTH, "for UDP");
        see("asyncLearner", BrokerContext.ROLE, "a master never waits for a mirror");
        none("totalReplicas minInSyncReplicas enableAutoInSyncReplicas allAckInSyncStateSet",
            "a master always waits for " + BrokerContext.REQUIRED_SLAVES + ", and a Raft group for " +
            BrokerContext.LEVEL);
        none("preferredLeaderId brokerElectionPriority", "'perigee cluster transfer-leader' chooses a leader");
        none("enableSlaveActingMaster", "a Raft group replaces its leader by itself; see " + BrokerContext.MEMBERS);
        none("brokerPermission", "'perigee topics alter' sets the permission of a topic");
        none("enableCompaction", "'perigee topics last-values' keeps the last value of each key");
        none("timerWheelEnable timerPrecisionMs timerMaxDelaySec timerCongestNumEachSlot recallMessageEnable",
            "delayed messages and their recall are always on; see " + BrokerContext.MAX_WAITING_LENGTH);
        none("rejectTransactionMessage", "transactions are always on; see " + BrokerContext.MAX_TRANSACTIONS);
        none("traceTopicEnable", "a client with setEnableTrace(true) creates the topic of the trace");
        none("messageIndexEnable", "keys are always indexed");
        none("longPollingEnable", "a pull always waits for messages");
        none("checkCRCOnRecover", "records are always checked; see also " + JournalContext.SCRUB_RATE);
        none("enableDLegerCommitLog enableControllerMode controllerAddr",
            "this broker is in no Raft group until you set " + BrokerContext.MEMBERS);
        none("dLegerGroup", "the members of a group share " + BrokerContext.NAME);
        none("brokerId", BrokerContext.ROLE + " makes a slave, which gets its id from the master");
        none("deleteWhen", "expired segments are deleted at any hour");
        none("storePathCommitLog storePathConsumeQueue storePathIndex storeCheckpoint abortFile " +
            "storePathDLedgerCommitLog", "all data is in " + JournalContext.DIRECTORY);
        none("haListenPort haMasterAddress brokerIP2", "slaves use " + PerigeeServerContext.BROKER_PORT);
        none("autoCreateSubscriptionGroup", "a group is created by its first use");
        none("sendMessageThreadPoolNums pullMessageThreadPoolNums", "see " + BrokerContext.THREADING);
    }

    private RocketMqSettings()
    {
    }

    /** The set ignores the case of letters. */
    static Set<String> keys()
    {
        return Collections.unmodifiableSet(COUNTERPARTS.keySet());
    }

    /** A line of HOCON for each key: the setting with its value, or a comment. */
    static String translate(final Map<String, String> values)
    {
        return new RocketMqValues(values).entries().stream().map(RocketMqSettings::line)
            .collect(Collectors.joining("\n"));
    }

    private static String line(final RocketMqValues.Entry entry)
    {
        final String key = entry.key();
        if (null == entry.value())
        {
            return "# " + key + " is left out: " + entry.remark();
        }
        final Counterpart counterpart = COUNTERPARTS.getOrDefault(key, new Counterpart(null, null, ""));
        final String text = entry.remark().isEmpty() ? counterpart.remark : entry.remark();
        final String remark = text.isEmpty() ? "" : ": " + text;
        if (null == counterpart.setting)
        {
            return "# " + key + " " + NONE + remark;
        }
        final String converted = convert(counterpart, entry.value());
        return null == converted ? "# " + key + " is " + counterpart.setting + remark :
            counterpart.setting + " = " +
            (converted.matches("[\\w.-]+") ? converted : ConfigUtil.quoteString(converted)) + "  # " + key + remark;
    }

    private static String convert(final Counterpart counterpart, final String value)
    {
        try
        {
            final String converted = counterpart.converter.apply(value);
            if (null != converted)
            {
                counterpart.setting.parse(converted, (warning) -> {});
            }
            return converted;
        }
        catch (final IllegalArgumentException ignore)
        {
            return null;
        }
    }

    private static void add(final String key, final Setting<?> setting, final String unit)
    {
        add(key, setting, (value) -> value + unit, "");
    }

    private static void add(
        final String key, final Setting<?> setting, final UnaryOperator<String> converter, final String remark)
    {
        COUNTERPARTS.put(key, new Counterpart(setting, converter, remark));
    }

    /** Keys whose value the operator must choose again. */
    private static void see(final String keys, final Setting<?> setting, final String remark)
    {
        for (final String key : keys.split(" "))
        {
            add(key, setting, (value) -> null, remark);
        }
    }

    private static UnaryOperator<String> ifFalse(final String converted)
    {
        return (value) -> "false".equalsIgnoreCase(value) ? converted : null;
    }

    private static void none(final String keys, final String remark)
    {
        for (final String key : keys.split(" "))
        {
            add(key, null, null, remark);
        }
    }

    private static String lower(final String text)
    {
        return text.toLowerCase(Locale.ROOT);
    }
}
