package io.perigee.client.internal.lowlatency.subscribe;

import io.perigee.client.Bookmark;
import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.delivery.LogProgress;
import io.perigee.client.internal.shared.TopicFilter;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.FilterLimits;
import org.agrona.MutableDirectBuffer;

import java.time.Duration;

/**
 * The application's side of a subscriber in log order. It has one bookmark instead of a group and of offsets, so the
 * methods for those answer as for a queue that is not read.
 */
public final class LogSubscriber extends PolledSubscriber
{
    private final LogSessions sessions;
    private final LogProgress progress;

    /** @throws PerigeeException if the subscription has an option that log order excludes. */
    public LogSubscriber(final ClientContext context, final Subscription subscription)
    {
        check(subscription);
        final LogSessions opened = new LogSessions(context, subscription);
        super(context, subscription, opened);
        this.sessions = opened;
        this.progress = opened.progress;
    }

    /**
     * Let polls also hand out the LAST_VALUES records of the topics, in their place among the messages.
     *
     * @param handler must not throw.
     */
    public void limitsHandler(final MessageHandler handler)
    {
        sessions.delivery.limitsHandler(handler);
    }

    /**
     * The bookmark that skips only the damage at which this subscriber has stopped. It is null without damage, and
     * if no record follows.
     */
    public Bookmark afterDamage()
    {
        return sessions.delivery.afterDamage();
    }

    @Override
    public Bookmark bookmark()
    {
        return progress.bookmark();
    }

    @Override
    public boolean putBookmark(final MutableDirectBuffer buffer, final int offset)
    {
        if (progress.isKnown())
        {
            Bookmark.encode(
                buffer, offset, progress.logId(), progress.term(), progress.position(), progress.lastTopicId());
        }
        return progress.isKnown();
    }

    @Override
    public long bookmarkPosition()
    {
        return progress.position();
    }

    @Override
    public boolean isAtEnd()
    {
        return sessions.delivery.isAtEnd();
    }

    @Override
    public long dueInNs()
    {
        return sessions.delivery.dueInNs();
    }

    @Override
    public long lagBytes()
    {
        return sessions.delivery.lagBytes();
    }

    @Override
    public long confirmedTerm()
    {
        return isConnected() && broker().isMaster() ? sessions.delivery.session().handshake().term() : 0;
    }

    @Override
    public void watch(final String topic, final String... patterns)
    {
        throw fixedWatchList();
    }

    @Override
    public void unwatch(final String topic, final String... patterns)
    {
        throw fixedWatchList();
    }

    @Override
    public PerigeeException refusal(final String topic)
    {
        return connection.hasAccessFault() || ErrorCode.ACCESS_DENIED == fault() ?
            new PerigeeException(fault(), faultDetail()) : null;
    }

    @Override
    public void close()
    {
        closeNow();
    }

    @Override
    public boolean hasLease()
    {
        return true;
    }

    @Override
    public boolean commit(final int queueId, final long nextOffset)
    {
        return false;
    }

    @Override
    public boolean commit(final int topicId, final int queueId, final long nextOffset)
    {
        return false;
    }

    @Override
    public void flushCommits()
    {
    }

    @Override
    public boolean areCommitsStored()
    {
        return true;
    }

    @Override
    public boolean awaitCommits(final Duration timeout)
    {
        return true;
    }

    @Override
    public boolean sendBack(
        final int topicId, final int queueId, final long position, final int delayLevel, final int maxReconsumeCount)
    {
        return false;
    }

    @Override
    public boolean seek(final int topicId, final int queueId, final Position position)
    {
        return false;
    }

    @Override
    public Position position(final int topicId, final int queueId)
    {
        return null;
    }

    @Override
    public void returnCredit(final int topicId, final int queueId, final int recordLengthBytes)
    {
    }

    @Override
    public Runnable deferHandled(final long position)
    {
        return null;
    }

    private static void check(final Subscription subscription)
    {
        refuseIf(subscription.hasGroup(), "a group: store the bookmark instead of offsets");
        refuseIf(subscription.returnsCredit(), "returnsCredit: lower the limit of poll instead");
        refuseIf(subscription.topics().size() > FilterLimits.MAX_LOG_ORDER_TOPICS,
            subscription.topics().size() + " topics: name at most " + FilterLimits.MAX_LOG_ORDER_TOPICS);
        final boolean isLatest =
            subscription.topics().stream().anyMatch((it) -> TopicFilter.LATEST == it.startOffset());
        for (final TopicFilter topic : subscription.topics())
        {
            refuseIf(topic.readsLastValues(), "last values or conflation: read those with another subscriber");
            refuseIf(!topic.sql().isEmpty(), "a SQL filter: select by tag or key, or in the handler");
            refuseIf(isLatest && (topic.startOffset() >= 0 || topic.hasStartTimestamp()),
                "fromLatest and an offset or a time together: choose one start");
            refuseIf(topic.isOptional(), "retries: read those in their group");
        }
    }

    private static void refuseIf(final boolean isRefused, final String optionAndFix)
    {
        if (isRefused)
        {
            throw new PerigeeException(ErrorCode.CONFIGURATION_INVALID, "log order does not go with " + optionAndFix);
        }
    }

    private static PerigeeException fixedWatchList()
    {
        return new PerigeeException(ErrorCode.CONFIGURATION_INVALID,
            "the watch list of a subscriber in log order is fixed: subscribe without inLogOrder() to change it");
    }
}
