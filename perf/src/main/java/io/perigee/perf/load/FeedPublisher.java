package io.perigee.perf.load;

import io.perigee.client.Feed;
import io.perigee.client.Publisher;
import io.perigee.process.RunException;
import org.agrona.DirectBuffer;

/**
 * A producer that is a feed. Its answers name no offsets, so only the subscribers check the messages.
 */
final class FeedPublisher implements LoadPublisher
{
    private final Feed feed;
    private final Attributes attributes;
    private final AckListener ackListener;
    private final int step;
    private long offeredPosition;
    private long settledPosition;

    /** @param step from one position to the next. */
    FeedPublisher(final Feed feed, final Attributes attributes, final AckListener ackListener, final int step)
    {
        this.feed = feed;
        this.attributes = attributes;
        this.ackListener = ackListener;
        this.step = step;
        offeredPosition = feed.position();
        settledPosition = offeredPosition;
    }

    @Override
    public boolean offer(final DirectBuffer buffer, final int offset, final int length)
    {
        final long result = feed.tryOffer(offeredPosition + step, attributes.toMessage(buffer, offset, length));
        if (Publisher.MESSAGE_TOO_LARGE == result)
        {
            throw new RunException("a message is too long: a feed takes " + feed.maxMessageLengthBytes() + " bytes");
        }
        offeredPosition = Math.max(offeredPosition, result);
        return result > 0;
    }

    @Override
    public int poll()
    {
        final int workCount = feed.poll();
        if (feed.position() > settledPosition)
        {
            ackListener.onSettled((int)((feed.position() - settledPosition) / step), true);
            settledPosition = feed.position();
        }
        return workCount;
    }

    @Override
    public void close()
    {
        feed.close();
    }
}
