package io.perigee.client.internal.classic.consumer;

import io.perigee.client.Admin;
import io.perigee.client.BrokerInfo;
import io.perigee.client.GroupAssignment;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.common.MQAdminMethods;
import io.perigee.client.internal.classic.consumer.dispatch.FailedMessage;
import io.perigee.common.message.MessageQueue;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Writes the events of a consumer at one broker to the log, once for each cause.
 */
final class ConsumerLog
{
    private static final System.Logger LOGGER = System.getLogger("io.perigee.client");

    private final String group;
    /** For each topic the number of queues, and of messages before the start. */
    private final Map<String, long[]> starts = new TreeMap<>();
    /** For each topic and code, the number of refused queues. Only the first is logged at once. */
    private final Map<String, Integer> refusedQueues = new TreeMap<>();
    private final Set<String> accessRefusals = new HashSet<>();
    private ErrorCode lastRefusal = ErrorCode.OK;
    private ErrorCode lastCopyRefusal = ErrorCode.OK;
    private ErrorCode lastFault = ErrorCode.OK;
    private String brokerName = "its broker";
    private boolean isDisconnected;
    private boolean isStale;
    private boolean isAway;
    private boolean wasRefused;
    private long quotaRefusals;

    ConsumerLog(final String group)
    {
        this.group = group;
    }

    void onGroupStarted(final MessageQueue queue, final long queueOffset, final long olderCount)
    {
        if (queueOffset > 0 && 0 == olderCount)
        {
            info("starts at offset " + queueOffset + " in " + name(queue) + " at " + queue.getBrokerName() +
                ": retention has removed the earlier messages");
        }
        if (!queue.getTopic().startsWith(Subscription.RETRY_TOPIC_PREFIX))
        {
            final long[] start =
                starts.computeIfAbsent(queue.getTopic() + " at " + queue.getBrokerName(), (name) -> new long[2]);
            start[0]++;
            start[1] += olderCount;
        }
    }

    /** Write one line for each topic about the events of its queues: the start of the group, and further refusals. */
    void reportTotals()
    {
        starts.forEach((topic, start) -> info(
            "is new in " + topic + " (" + start[0] + (1 == start[0] ? " queue" : " queues") + "): it starts " +
            (0 == start[1] ? "at the first message" : "after " + start[1] + " messages that are stored there")));
        starts.clear();

        refusedQueues.values().removeIf((count) -> 1 == count);
        refusedQueues.forEach((refusal, count) -> warn("cannot read " + count + " queues of " + refusal + " in all"));
        refusedQueues.clear();
    }

    /**
     * The start has ended without a connection.
     *
     * @param code OK if no fault is known.
     * @return the reason.
     */
    PerigeeException onNotConnected(final String name, final ErrorCode code, final String detail)
    {
        final PerigeeException failure = new PerigeeException(
            ErrorCode.OK == code ? ErrorCode.BROKER_UNREACHABLE : code, detail.isEmpty() ? name : detail);
        if (GroupAssignment.isMismatch(code))
        {
            onFault(code);
        }
        else
        {
            isDisconnected = true;
            isAway = ErrorCode.BROKER_AWAY == code;
            final boolean isAnswering = ErrorCode.OK == code && detail.isEmpty();
            warn("is not connected to " + name + " yet: " + (isAnswering ?
                "its start takes longer than mqClientApiTimeout, and continues in the background" :
                MQAdminMethods.failure(failure).getErrorMessage()));
        }
        return failure;
    }

    /**
     * The last commits were not stored.
     *
     * @param broker null if none was found.
     */
    void onCommitsLost(final BrokerInfo broker)
    {
        warn("has left " + (null == broker ? "a broker" : broker.name()) +
            " before its last commits were stored: their messages may come again");
    }

    void onConnected(final String name)
    {
        brokerName = name;
        isAway = false;
        reportTotals();
        if (isDisconnected)
        {
            isDisconnected = false;
            info("is connected to " + brokerName + " again");
        }
    }

    void onDisconnected(final ErrorCode code, final String explanation)
    {
        if (!isDisconnected)
        {
            isDisconnected = true;
            final boolean isMeant = ErrorCode.OFFSETS_RESET == code || ErrorCode.TOPIC_CHANGED == code ||
                ErrorCode.READ_RIGHT_CHANGED == code || GroupAssignment.isMismatch(code);
            log(isMeant ? System.Logger.Level.INFO : System.Logger.Level.WARNING,
                "is disconnected from " + brokerName + " and reconnects: " + describe(code, explanation));
        }
    }

    /** A lost connection has a line of its own. */
    void onStale(final ErrorCode code, final String explanation)
    {
        if (ErrorCode.REPLICA_STALE == code || ErrorCode.CONNECTION_SILENT == code && !isDisconnected)
        {
            isStale = true;
            warn("may be missing new messages: " + new PerigeeException(code, explanation).describe());
        }
        else if (ErrorCode.BROKER_AWAY == code && !isAway)
        {
            isAway = true;
            warn("reads only its other brokers: " + new PerigeeException(code, explanation).describe());
        }
    }

    void onCurrent()
    {
        if (isStale)
        {
            isStale = false;
            info("reads " + brokerName + " from a current replica again");
        }
    }

    void onAccessRefused(final BrokerInfo broker, final PerigeeException refusal)
    {
        if (accessRefusals.add(refusal.getMessage()))
        {
            warn("is refused by " + broker.name() + ", and tries again: " +
                MQAdminMethods.failure(refusal).getErrorMessage());
        }
    }

    void onAccessGranted()
    {
        accessRefusals.clear();
    }

    void onSessionEndExplained(final ErrorCode code)
    {
        warn("was disconnected by the broker: " + describe(code));
    }

    void onOffsetMoved(final MessageQueue queue, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        log(ErrorCode.OFFSET_TOO_SMALL == code ? System.Logger.Level.ERROR : System.Logger.Level.WARNING,
            "continues at offset " + toOffset + (fromOffset < 0 ? "" : " instead of " + fromOffset) + " in " +
            name(queue) + ": " + describe(code));
    }

    void onQueueLost(final MessageQueue queue)
    {
        warn("has lost " + name(queue) + " to another member, because this one was disconnected for too long");
    }

    void onQueueEnded(final MessageQueue queue, final boolean isDeleted)
    {
        info("stops reading " + name(queue) + " at " + queue.getBrokerName() + (isDeleted ?
            ": the topic was deleted, and a new one is read from its start" : ": the topic has fewer queues"));
    }

    void onQueueRefused(final MessageQueue queue, final ErrorCode code, final String explanation)
    {
        if (ErrorCode.ACCESS_DENIED == code)
        {
            return; // logged once for its topic
        }

        if (WaitingQueue.isReason(code))
        {
            log(System.Logger.Level.ERROR,
                "does not read " + name(queue) + " at " + queue.getBrokerName() + ": " + describe(code, explanation));
            return;
        }
        final String refusal = queue.getTopic() + " at " + queue.getBrokerName() + " (" + code.label() + ")";
        if (1 == refusedQueues.merge(refusal, 1, Integer::sum))
        {
            warn("cannot read " + name(queue) + " at " + queue.getBrokerName() + ", and tries again: " +
                describe(code, explanation));
        }
        lastFault = code;
    }

    void onUndecodable(final MessageQueue queue, final long queueOffset, final Throwable cause)
    {
        final ErrorCode code = ErrorCode.MESSAGE_UNDECODABLE;
        LOGGER.log(System.Logger.Level.WARNING, "group " + group + " waits at offset " + queueOffset + " in " +
            name(queue) + " at " + queue.getBrokerName() + ", and tries again: " + describe(code, code.hint()), cause);
    }

    void onOutputsRefused(final BrokerInfo broker, final PerigeeException refusal)
    {
        warn("waits in one queue at " + broker.name() + ", and tries again: " + refusal.describe());
    }

    void onOutputRoute(final ErrorCode fault)
    {
        if (ErrorCode.OK != fault)
        {
            warn("waits for the route of an output with last values: " + describe(fault, fault.hint()));
        }
    }

    void onMessageDamaged(final MessageQueue queue, final long queueOffset, final long position, final String file)
    {
        log(System.Logger.Level.ERROR, "skips the message at offset " + queueOffset + " in " + name(queue) +
            ": it is damaged, at position " + position + " in " + file + " of the broker");
    }

    /** The listener of a broadcasting consumer has failed on a message. */
    void onBroadcastFailed(final FailedMessage failed, final boolean isDropped)
    {
        if (isDropped || 0 == failed.message().message().getReconsumeTimes())
        {
            warn("has failed on the message at offset " + failed.message().queueOffset() + " in " +
                name(failed.window().queue()) + (isDropped ? ", which is lost for this consumer" :
                ", and retries it every 5 s: setMaxReconsumeTimes limits that"));
        }
    }

    /** The broker has answered for a message that the listener has failed on. */
    void onSentBack(final FailedMessage failed, final ErrorCode code, final String explanation)
    {
        if (ErrorCode.QUOTA_EXCEEDED == code)
        {
            // At a quota, refused and accepted messages take turns.
            if (1 == Long.bitCount(++quotaRefusals))
            {
                warn("retries failed messages itself (" + quotaRefusals + " so far): " +
                    MQAdminMethods.failure(new PerigeeException(code, explanation)).getErrorMessage());
            }
        }
        else if (ErrorCode.OK != code && lastRefusal != code)
        {
            warn("has failed on the message at offset " + failed.message().queueOffset() + " in " +
                name(failed.window().queue()) + ", and the broker has not taken it back: " +
                describe(code, explanation));
        }
        lastRefusal = code;
    }

    void onDeadLetterCopied(final FailedMessage failed, final ErrorCode code)
    {
        if (ErrorCode.OK != code && lastCopyRefusal != code)
        {
            warn("cannot store the expired or damaged message at offset " + failed.message().queueOffset() + " in " +
                name(failed.window().queue()) + " in the topic " + Admin.DEAD_LETTER_TOPIC_PREFIX + group +
                ", and consumes it again: " + describe(code, code.hint()));
        }
        lastCopyRefusal = code;
    }

    /** Members with another subscription can also be first at a topic or broker that was found after the start. */
    void onFault(final ErrorCode code)
    {
        if (GroupAssignment.isMismatch(code) && !wasRefused)
        {
            LOGGER.log(
                System.Logger.Level.WARNING, MQAdminMethods.failure(new PerigeeException(code, group)).getMessage());
        }
        wasRefused = GroupAssignment.isMismatch(code);
        if (lastFault != code && (ErrorCode.LIMIT_REACHED == code || ErrorCode.STORAGE_FULL == code))
        {
            warn("does not get all its queues from the broker, and tries again: " + describe(code));
        }
        lastFault = code;
    }

    private void info(final String event)
    {
        log(System.Logger.Level.INFO, event);
    }

    private void warn(final String event)
    {
        log(System.Logger.Level.WARNING, event);
    }

    private void log(final System.Logger.Level level, final String event)
    {
        LOGGER.log(level, "group " + group + " " + event);
    }

    private static String name(final MessageQueue queue)
    {
        return "queue " + queue.getQueueId() + " of " + queue.getTopic();
    }

    private static String describe(final ErrorCode code, final String explanation)
    {
        return describe(code) + (explanation.isEmpty() || code.sentence().equals(explanation) ? "" : " " + explanation);
    }

    private static String describe(final ErrorCode code)
    {
        return code.sentence() + " (" + code.label() + ").";
    }
}
