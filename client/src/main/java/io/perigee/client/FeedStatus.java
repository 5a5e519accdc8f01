package io.perigee.client;

import io.perigee.journal.record.RecordView;
import io.perigee.protocol.FeedLayout;
import io.perigee.protocol.FeedState;
import io.perigee.protocol.access.SystemTopics;

/**
 * The state of a {@link Feed}. The broker stores each change as a message of {@link #TOPIC}, after the last message
 * of an instance that ends and before the first one of the next. That topic keeps last values, and its key is the name.
 *
 * @param name     of the feed.
 * @param state    from this status on.
 * @param epoch    of the instance. Each start of any feed at the broker gets a higher one.
 * @param position the last stored one; 0 for none.
 * @param sinceMs  when the feed got this state, in milliseconds since the epoch.
 */
public record FeedStatus(String name, FeedState state, int epoch, long position, long sinceMs)
{
    /** The topic of the statuses. A broker creates it for its first reader or feed. */
    public static final String TOPIC = SystemTopics.FEEDS;

    /**
     * Read a message that a subscriber or a service has got.
     *
     * @return null, without allocation, if it is no status.
     */
    public static FeedStatus of(final RecordView message)
    {
        if (FeedLayout.STATUS_ID != message.producerId())
        {
            return null;
        }
        return new FeedStatus(message.buffer().getStringWithoutLengthAscii(message.keysOffset(), message.keysLength()),
            FeedState.of(message.userFlag()), message.producerEpoch(), message.producerSequence(),
            message.storeTimestampMs());
    }

    /** The {@link #epoch()} of the instance that has sent a message; 0 if no feed has sent it. Does not allocate. */
    public static int epochOf(final RecordView message)
    {
        return FeedLayout.MESSAGE_ID == message.producerId() ? message.producerEpoch() : 0;
    }

    /** Whether an instance may send. Otherwise the feed's last messages may be outdated. */
    public boolean isOpen()
    {
        return FeedState.OPEN == state;
    }
}
