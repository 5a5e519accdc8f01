package io.perigee.client.internal.lowlatency.relay;

import io.perigee.client.Bookmark;
import io.perigee.client.PerigeeException;
import io.perigee.client.Subscription;
import io.perigee.client.internal.lowlatency.subscribe.LogSubscriber;
import io.perigee.journal.record.RecordView;
import io.perigee.protocol.ErrorCode;
import org.agrona.CloseHelper;

/**
 * Stores a bookmark without copies: the first one of a relay, or that of a {@link Reset}. A subscriber in log order
 * finds the place, and proves that the source has it.
 */
final class Placement implements Phase
{
    private static final int POLL_LIMIT = 1024;

    private final RelaySetup setup;
    private final Reset order;
    private final boolean hasValueTopics;
    private final boolean lacksAllValues;
    /** Null for a new relay. */
    private final Bookmark before;
    private final BookmarkMessage bookmark;
    private final LogSubscriber source;
    private final CopySender sender;
    /** Null until the subscriber is connected. A reset to a time then moves it past the earlier messages. */
    private Bookmark place;
    private boolean isFound;
    private boolean isSent;
    private RelayFault sourceFailure;

    /** @param instance {@link BookmarkMessage#NO_INSTANCE} for an operator's order. */
    Placement(
        final RelaySetup setup,
        final RelayStatus status,
        final RelayStartup startup,
        final Reset order,
        final long instance)
    {
        final TargetState target = startup.state();
        this.setup = setup;
        this.order = order;
        hasValueTopics = !startup.valueTopics().isEmpty();
        lacksAllValues = startup.lacksAllValues();
        before = null == target.bookmark() ? null : target.bookmark().bookmark();
        bookmark = null == before ? new BookmarkMessage() : target.bookmark();
        bookmark.instance = instance;
        bookmark.lastTargetTopicId = 0;
        bookmark.topics(setup.topicsHash());
        for (int i = 0; i < setup.topics().size(); i++)
        {
            final RelaySetup.Topic topic = setup.topics().get(i);
            if (startup.newValueTopics().contains(topic.target()))
            {
                bookmark.valueState(setup.rank(i), ValueState.FIRST);
            }
            else if (ValueState.KEPT == bookmark.valueState(setup.rank(i)) &&
                !startup.valueTopics().contains(topic.source()))
            {
                // The record that has switched the source's values off may lie before the new place.
                bookmark.valueState(setup.rank(i), ValueState.STALE);
            }
        }
        bookmark.addTargetLogIds(target);
        final Subscription subscription = switch (order.kind())
        {
            case EARLIEST, TIME -> setup.subscription();
            case LATEST -> setup.subscription().fromLatest();
            case CURRENT -> setup.subscription().from(before.forAnyTopics());
            case BOOKMARK -> setup.subscription().from(order.bookmark().forAnyTopics());
        };
        source = new LogSubscriber(setup.source(), subscription);
        // Only a choice of place may pass a message that is no readable bookmark.
        final boolean passesOthers = bookmark.isReset() && Reset.Kind.CURRENT != order.kind();
        sender =
            new CopySender(setup, status, target, passesOthers ? target.queueEnd() : target.end(), bookmark, false);
    }

    @Override
    public int poll(final long nowNs)
    {
        int workCount = sender.poll();
        if (!isFound && null == sourceFailure)
        {
            workCount += search();
        }
        if (isFound && !isSent && sender.hasRoom())
        {
            send();
            workCount++;
        }
        return workCount;
    }

    @Override
    public boolean isEnded()
    {
        return (isSent || null != failure()) && sender.isIdle();
    }

    @Override
    public RelayFault failure()
    {
        return null != sender.failure() ? sender.failure() : sourceFailure;
    }

    @Override
    public RelayFault fault(final long nowNs)
    {
        return isFound || ErrorCode.OK == source.fault() ? sender.fault() :
            RelayFault.atSource(setup, source.fault(), source.faultDetail());
    }

    Bookmark place()
    {
        return place;
    }

    @Override
    public void close()
    {
        CloseHelper.closeAll(source, sender);
    }

    private int search()
    {
        try
        {
            final int count = source.poll(this::onMessage, null == place ? 0 : POLL_LIMIT);
            final boolean isAtEnd = null != place && 0 == source.lagBytes() && 0 == count;
            if (source.isConnected() && !isFound && (null == place || isAtEnd))
            {
                place = source.bookmark();
                isFound = isAtEnd || Reset.Kind.TIME != order.kind();
            }
            return count;
        }
        catch (final PerigeeException ex)
        {
            sourceFailure = RelayFault.ofSubscriber(setup, source, ex, bookmark.storeTimeMs);
            return 1;
        }
    }

    private void onMessage(final RecordView message)
    {
        isFound = message.storeTimestampMs() >= order.timeMs();
        if (isFound)
        {
            source.stopPoll();
        }
        else
        {
            place = source.bookmark();
            bookmark.storeTimeMs = message.storeTimestampMs();
        }
    }

    private void send()
    {
        final long valuesPosition = valuesPosition();
        bookmark.moveTo(place);
        bookmark.valuesPosition =
            hasValueTopics && valuesPosition < bookmark.nextPosition() ? valuesPosition : BookmarkMessage.NO_VALUES;
        if (Reset.Kind.CURRENT != order.kind())
        {
            bookmark.completeMs = setup.source().epochClock().time();
            bookmark.storeTimeMs = Reset.LATEST.equals(order) ? bookmark.completeMs : bookmark.storeTimeMs;
        }
        sender.seal(false);
        isSent = true;
    }

    /** The last values of a gap are copied, except before a bookmark, which is the way to skip a refused one. */
    private long valuesPosition()
    {
        return switch (order.kind())
        {
            case BOOKMARK -> BookmarkMessage.NO_VALUES;
            case CURRENT -> lacksAllValues ? 0 : bookmark.valuesPosition;
            default -> null == before || before.logId() != place.logId() ? 0 :
                Math.min(bookmark.nextPosition(), bookmark.valuesPosition);
        };
    }
}
