package io.perigee.perf.load;

import io.aeron.FragmentAssembler;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.logbuffer.FragmentHandler;

import java.util.function.LongSupplier;

/**
 * Reads the stream that Aeron Archive records, up to the recorded position. It needs no replay, but the publisher waits
 * for it.
 */
final class LiveSubscriber implements LoadSubscriber
{
    private final Subscription subscription;
    private final Image image;
    private final LongSupplier recordedPosition;
    private LoadHandler handler;
    private final FragmentHandler fragmentHandler = new FragmentAssembler(
        (buffer, offset, length, header) -> handler.onMessage(buffer, offset, length));

    /** @param subscription which is connected. */
    LiveSubscriber(final Subscription subscription, final LongSupplier recordedPosition)
    {
        this.subscription = subscription;
        this.image = subscription.imageAtIndex(0);
        this.recordedPosition = recordedPosition;
    }

    @Override
    public int poll(final LoadHandler loadHandler, final int limit)
    {
        handler = loadHandler;
        return image.boundedPoll(fragmentHandler, recordedPosition.getAsLong(), limit);
    }

    @Override
    public void close()
    {
        subscription.close();
    }
}
