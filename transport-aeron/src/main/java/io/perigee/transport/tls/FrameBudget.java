package io.perigee.transport.tls;

import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.Link;
import org.agrona.DirectBuffer;

/**
 * Keeps the frame limit of a poll, because the carrier counts only records.
 */
final class FrameBudget implements FrameHandler
{
    private FrameHandler handler;
    private int limit;
    private int count;

    void start(final FrameHandler newHandler, final int frameLimit)
    {
        if (handler != newHandler)
        {
            handler = newHandler;
        }
        limit = frameLimit;
        count = 0;
    }

    /** Deliver no further frame in this poll. */
    void stop()
    {
        limit = 0;
    }

    /** Count a record that must wait for another thread, so that the polling one does not go to sleep. */
    void onBusy()
    {
        count++;
    }

    int count()
    {
        return count;
    }

    @Override
    public FrameAction onFrame(final Link link, final DirectBuffer buffer, final int offset, final int length)
    {
        final FrameAction action = count < limit ? handler.onFrame(link, buffer, offset, length) : FrameAction.ABORT;
        count += FrameAction.ABORT == action ? 0 : 1;
        return action;
    }
}
