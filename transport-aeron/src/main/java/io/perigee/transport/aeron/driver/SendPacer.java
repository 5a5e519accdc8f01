package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Serves the sockets of a client's media driver in the calls of one link. A frame after a pause leaves in the call that
 * writes it. The frames of a burst share datagrams: they leave when there are many, when the caller polls without
 * having written, or with the next cycle of the driver's thread, which is woken for them.
 * <p>
 * Writer and poller may be different threads. The fields are only hints: the driver's thread sends in each cycle.
 */
public final class SendPacer
{
    /** A frame that follows a send within this time belongs to a burst. */
    static final long BURST_NS = TimeUnit.MICROSECONDS.toNanos(40);
    static final int BURST_LENGTH = 32 * 1024;
    /** A caller that polls after each frame of a burst reads the sockets in one of so many polls. */
    static final int BURST_POLLS = 16;
    /** The sender reads the status messages, which open its windows, in one of so many polls. */
    static final int POLLS_PER_SEND = 8;

    private final DriverSockets sockets;
    private final NanoClock clock;
    private long sentNs;
    private int unsentLength;
    private boolean hasWritten;
    private int polls;

    public SendPacer(final DriverSockets sockets, final NanoClock clock)
    {
        this.sockets = sockets;
        this.clock = clock;
        this.sentNs = clock.nanoTime() - BURST_NS;
    }

    /** A frame was written to the link. */
    public void onFrame(final int length)
    {
        hasWritten = true;
        if (sockets.hasUnsent())
        {
            unsentLength += length;
            if (unsentLength >= BURST_LENGTH)
            {
                send();
            }
        }
        else if (clock.nanoTime() - sentNs >= BURST_NS)
        {
            send();
        }
        else
        {
            unsentLength = length;
            sockets.sendSoon();
        }
    }

    /**
     * The link has no frames to read.
     *
     * @return whether it may have some now.
     */
    public boolean onEmptyPoll()
    {
        final boolean hasUnsent = sockets.hasUnsent();
        final boolean isInBurst = hasWritten && hasUnsent;
        hasWritten = false;
        polls++;
        if (isInBurst)
        {
            return 0 == polls % BURST_POLLS && sockets.receive() > 0;
        }

        if (hasUnsent)
        {
            send();
        }
        else if (0 == polls % POLLS_PER_SEND)
        {
            sockets.trySend();
        }
        return sockets.receive() > 0;
    }

    private void send()
    {
        sockets.sendNow();
        unsentLength = 0;
        sentNs = clock.nanoTime();
    }
}
