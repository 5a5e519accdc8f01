package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.Subscription;
import io.perigee.client.SubscriptionListener;
import io.perigee.client.internal.shared.FaultReporter;
import io.perigee.client.internal.shared.Gap;
import io.perigee.client.internal.shared.HeldKeys;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.WaitingQueue;

import java.util.EnumSet;
import java.util.Set;

/** Passes all events to the application's listener, and logs the errors whose methods it does not override. */
public final class ReportingListener implements SubscriptionListener
{
    /** These ends of a session are part of normal operation, and the next session follows at once. */
    private static final Set<ErrorCode> ROUTINE_ENDS = EnumSet.of(ErrorCode.OK, ErrorCode.TOPIC_CHANGED,
        ErrorCode.READ_RIGHT_CHANGED, ErrorCode.NOT_LEADER, ErrorCode.NOT_MASTER, ErrorCode.TERM_ENDED,
        ErrorCode.SHUTTING_DOWN);

    private final SubscriptionListener listener;
    private final FaultReporter reporter;
    private boolean isConnected;
    private boolean hasLoggedStale;

    private ReportingListener(final SubscriptionListener listener, final FaultReporter reporter)
    {
        this.listener = listener;
        this.reporter = reporter;
    }

    /** An equal subscription whose ignored errors are logged, and whose ignored snapshots delete keys. */
    public static Subscription wrap(final Subscription subscription, final FaultReporter reporter)
    {
        final Subscription copy = subscription.copy();
        if (null == subscription.heldKeys())
        {
            copy.heldKeys((topic) -> takes(subscription.listener(), Gap.LAST_VALUES) ? null : new HeldKeys());
        }
        return FaultReporter.NONE == reporter ?
            copy : copy.listener(new ReportingListener(subscription.listener(), reporter));
    }

    /** Whether the application's listener overrides the method that reports a kind of gap. */
    static boolean takes(final SubscriptionListener listener, final Gap gap)
    {
        final String method = switch (gap)
        {
            case DAMAGE -> "onMessageDamaged";
            case RETENTION, LOSS -> "onOffsetMoved";
            case DELETION -> "onQueueEnded";
            case LAST_VALUES -> "onSnapshotStart";
        };
        return overrides(listener, method);
    }

    @Override
    public void onOffsetMoved(
        final String topic, final int queueId, final long fromOffset, final long toOffset, final ErrorCode code)
    {
        if (needsLine("onOffsetMoved", code, topic))
        {
            reporter.log(code, queue(topic, queueId) + " continues at offset " + toOffset +
                (fromOffset < 0 ? "" : " instead of " + fromOffset));
        }
        listener.onOffsetMoved(topic, queueId, fromOffset, toOffset, code);
    }

    @Override
    public void onMessageDamaged(
        final String topic, final int queueId, final long queueOffset, final long position, final String file)
    {
        if (needsLine("onMessageDamaged", ErrorCode.CORRUPT, topic))
        {
            reporter.log(ErrorCode.CORRUPT,
                "offset " + queueOffset + " of " + queue(topic, queueId) + " in " + file + " is skipped");
        }
        listener.onMessageDamaged(topic, queueId, queueOffset, position, file);
    }

    @Override
    public void onQueueRefused(final String topic, final int queueId, final ErrorCode code, final String explanation)
    {
        if (WaitingQueue.isReason(code) ? reporter.isNew(code, topic) : needsLine("onQueueRefused", code, topic))
        {
            reporter.log(code, join(queue(topic, queueId) + " is not read", explanation));
        }
        listener.onQueueRefused(topic, queueId, code, explanation);
    }

    @Override
    public void onWatchRefused(final String topic, final String pattern, final ErrorCode code, final String explanation)
    {
        if (needsLine("onWatchRefused", code, topic))
        {
            reporter.log(code, join("the pattern '" + pattern + "' of '" + topic + "' is not watched", explanation));
        }
        listener.onWatchRefused(topic, pattern, code, explanation);
    }

    @Override
    public void onQueueEnded(final String topic, final int queueId, final ErrorCode code)
    {
        if (needsLine("onQueueEnded", code, topic))
        {
            reporter.log(code, queue(topic, queueId) + " has ended");
        }
        listener.onQueueEnded(topic, queueId, code);
    }

    @Override
    public void onSentBack(final long position, final ErrorCode code)
    {
        onSentBack(position, code, "");
    }

    @Override
    public void onSentBack(final long position, final ErrorCode code, final String explanation)
    {
        if (ErrorCode.OK != code && needsLine("onSentBack", code, "sendBack"))
        {
            reporter.log(code, join("sendBack has failed for the message at position " + position, explanation));
        }
        listener.onSentBack(position, code, explanation);
    }

    @Override
    public void onConnected()
    {
        isConnected = true;
        listener.onConnected();
    }

    /** Each outage of a connected subscriber gets a line. Without a connection it is logged as a lasting fault. */
    @Override
    public void onStale(final ErrorCode code, final String explanation)
    {
        if (isConnected)
        {
            hasLoggedStale = true;
            reporter.isNew(code, "");
            reporter.log(code, explanation);
        }
        listener.onStale(code, explanation);
    }

    @Override
    public void onCurrent()
    {
        if (hasLoggedStale)
        {
            hasLoggedStale = false;
            reporter.warn("it reads from a current replica again");
        }
        listener.onCurrent();
    }

    /** A failed attempt to connect is logged only as a lasting fault. */
    @Override
    public void onDisconnected(final ErrorCode code, final String explanation)
    {
        if (isConnected && !ROUTINE_ENDS.contains(code) && needsLine("onDisconnected", code, ""))
        {
            reporter.log(code, explanation);
        }
        isConnected = false;
        listener.onDisconnected(code, explanation);
    }

    @Override
    public void onSessionEndExplained(final ErrorCode code)
    {
        if (!ROUTINE_ENDS.contains(code) && needsLine("onSessionEndExplained", code, ""))
        {
            reporter.log(code, "");
        }
        listener.onSessionEndExplained(code);
    }

    @Override
    public void onSnapshotStart(final String topic, final int queueId)
    {
        listener.onSnapshotStart(topic, queueId);
    }

    @Override
    public void onSnapshotEnd(final String topic, final int queueId, final long queueOffset)
    {
        listener.onSnapshotEnd(topic, queueId, queueOffset);
    }

    @Override
    public void onWatching(final String topic, final String pattern)
    {
        listener.onWatching(topic, pattern);
    }

    @Override
    public void onQueueAcquired(final String topic, final int queueId)
    {
        listener.onQueueAcquired(topic, queueId);
    }

    @Override
    public void onGroupStarted(final String topic, final int queueId, final long queueOffset, final long olderCount)
    {
        if (queueOffset > 0 && 0 == olderCount && !overrides(listener, "onGroupStarted"))
        {
            reporter.warn("the group starts at offset " + queueOffset + " in " + queue(topic, queueId) +
                ": retention has removed the earlier messages");
        }
        listener.onGroupStarted(topic, queueId, queueOffset, olderCount);
    }

    @Override
    public boolean onQueueWanted(final String topic, final int queueId)
    {
        return listener.onQueueWanted(topic, queueId);
    }

    @Override
    public void onQueueLost(final String topic, final int queueId)
    {
        listener.onQueueLost(topic, queueId);
    }

    private static boolean overrides(final SubscriptionListener listener, final String method)
    {
        final SubscriptionListener own = listener instanceof ReportingListener wrapper ? wrapper.listener : listener;
        return !FaultReporter.ignores(SubscriptionListener.class, own, method);
    }

    private boolean needsLine(final String method, final ErrorCode code, final String subject)
    {
        return reporter.isNew(code, subject) && FaultReporter.ignores(SubscriptionListener.class, listener, method);
    }

    private static String queue(final String topic, final int queueId)
    {
        return "queue " + queueId + " of '" + topic + "'";
    }

    private static String join(final String text, final String explanation)
    {
        return explanation.isEmpty() ? text : text + "; " + explanation;
    }
}
