package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.NanoClock;

import java.util.concurrent.TimeUnit;

/**
 * Serves the sockets of a client's media driver in the calls of one link. A frame after a pause, or after an answer,
 * leaves in the call that writes it. The frames of a burst share datagrams: they leave when there are many, when the
 * caller polls without having written and the pause is over, or with the next cycle of the driver's thread.
 * <p>
 * Writer and poller may be different threads. The fields are only hints: the driver's thread sends in each cycle.
 */
final class SendPacer implements Pacer
{
    /** A frame that follows a send within the pause belongs to a burst. */
    static final long MIN_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(10);
    static final long MAX_PAUSE_NS = TimeUnit.MICROSECONDS.toNanos(200);
    /** A pause is as long as so many of the quicker sends: a datagram costs the broker about as much. */
    static final int SENDS_PER_PAUSE = 16;
    static final int BURST_LENGTH = 32 * 1024;
    /** A caller that polls after each frame of a burst reads the sockets in one of so many polls. */
    static final int BURST_POLLS = 16;
    /** The sender reads the status messages, which open its windows, in one of so many polls. */
    static final int POLLS_PER_SEND = 8;
    /**
     * Each step visits all streams, so a step for each of many links would take a time that grows with the square of
     * their number. There a link steps only if the others have made at most so many visits since its last poll.
     */
    static final int ENOUGH_VISITS = 8;

    private final DriverSockets sockets;
    private final ReceiverWindows windows;
    private final NanoClock clock;
    private long sentNs;
    private long pauseNs = MIN_PAUSE_NS;
    private boolean isAnswered;
    private int unsentLength;
    private boolean hasWritten;
    private int polls;
    private int seenVisits;
    private boolean isServedByOthers;
    /** Of the image that was read last; null before that. */
    private ReceiverWindows.Window window;
    private long windowId;
    private long readPosition;

    SendPacer(final DriverSockets sockets, final ReceiverWindows windows, final NanoClock clock)
    {
        this.sockets = sockets;
        this.windows = windows;
        this.clock = clock;
        this.sentNs = clock.nanoTime() - pauseNs;
    }

    @Override
    public void onConnecting(final boolean hasProgress)
    {
        if (hasProgress)
        {
            sockets.hurry();
        }
    }

    @Override
    public void onRefusal()
    {
        // The driver's thread makes room.
    }

    @Override
    public void addFlush(final Runnable flush)
    {
        sockets.addFlush(flush);
    }

    @Override
    public void removeFlush(final Runnable flush)
    {
        sockets.removeFlush(flush);
    }

    @Override
    public boolean tryJoin()
    {
        hasWritten = true;
        if (!sockets.hasUnsent())
        {
            if (isPauseOver())
            {
                return false;
            }
            unsentLength = 0;
            sockets.sendSoon();
        }
        return true;
    }

    @Override
    public void onFrame(final int length)
    {
        if (sockets.isFlushing())
        {
            return;
        }
        hasWritten = true;
        if (sockets.hasUnsent())
        {
            unsentLength += length;
            if (unsentLength >= BURST_LENGTH)
            {
                send();
            }
        }
        else if (isPauseOver())
        {
            send();
        }
        else
        {
            unsentLength = length;
            sockets.sendSoon();
        }
    }

    @Override
    public boolean onEmptyPoll()
    {
        reportIfDue(); // The conductor may have missed the last frames.
        isServedByOthers = windows.count() >= QuietStreams.MANY_STREAMS && takeVisits() > ENOUGH_VISITS;
        if (isServedByOthers)
        {
            return false;
        }

        final boolean hasUnsent = sockets.hasUnsent();
        final boolean isInBurst = hasWritten && hasUnsent;
        hasWritten = false;
        polls++;
        if (isInBurst)
        {
            return 0 == polls % BURST_POLLS && sockets.receive() > 0;
        }

        if (hasUnsent && isPauseOver())
        {
            send();
        }
        else if (!hasUnsent && 0 == polls % POLLS_PER_SEND)
        {
            sockets.trySend();
        }
        return sockets.receive() > 0;
    }

    @Override
    public void onFrames(final long imageId, final long position)
    {
        isAnswered = true;
        if (null == window || imageId != windowId)
        {
            windowId = imageId;
            window = windows.find(imageId);
        }
        readPosition = position;
        reportIfDue();
    }

    private void reportIfDue()
    {
        if (null != window && window.takeDue(readPosition))
        {
            sockets.onReportDue();
        }
    }

    private int takeVisits()
    {
        final int visits = sockets.visits() - seenVisits;
        seenVisits += visits;
        return visits;
    }

    private boolean isPauseOver()
    {
        return !isServedByOthers && (isAnswered || clock.nanoTime() - sentNs >= pauseNs);
    }

    private void send()
    {
        final long startNs = clock.nanoTime();
        sockets.sendNow();
        sentNs = clock.nanoTime();
        unsentLength = 0;
        isAnswered = false;
        // A send that was long, or interrupted, says little about the next one.
        pauseNs = Math.max(MIN_PAUSE_NS,
            Math.min(Math.min(MAX_PAUSE_NS, pauseNs + pauseNs / 4), SENDS_PER_PAUSE * (sentNs - startNs)));
    }
}
