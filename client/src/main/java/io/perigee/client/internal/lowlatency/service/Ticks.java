package io.perigee.client.internal.lowlatency.service;

import io.perigee.client.ClientContext;
import io.perigee.client.MessageHandler;
import io.perigee.client.OutgoingMessage;
import io.perigee.journal.record.RecordView;
import org.agrona.concurrent.UnsafeBuffer;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/**
 * Publishes an empty input when a timer is due. The store time of each own tick shows the broker's clock, so the wall
 * clock of this host does not matter. A tick that is early or a duplicate only advances the time.
 */
final class Ticks implements MessageHandler
{
    /** While a timer waits, or the time stands still. It bounds the delay after a reboot with another clock. */
    private static final long MAX_INTERVAL_MS = 10_000;
    private static final long RETRY_NS = MILLISECONDS.toNanos(250);

    private final OutgoingMessage tick = new OutgoingMessage();
    private final ServicePublisher publisher;
    private final ServiceClock clock;
    private final ServiceSetup setup;
    private final UnsafeBuffer body = new UnsafeBuffer(new byte[1]);
    private final long graceNs;
    private long sentNs;
    /** Of the last tick; 0 until it is read. */
    private long storedMs;
    private int id;
    private long reportedOffsetMs;

    Ticks(final ServiceSetup setup, final ServicePublisher publisher, final ServiceClock clock, final long nowNs)
    {
        this.publisher = publisher;
        this.clock = clock;
        this.setup = setup;
        graceNs = setup.context().get(ClientContext.SERVICE_GRACE);
        id = setup.context().random().nextInt();
        sentNs = nowNs - RETRY_NS;
        tick.topic(publisher.ticks).body(body, 0, 1);
    }

    @Override
    public void onMessage(final RecordView message)
    {
        if (ServiceClock.isStep(message))
        {
            storedMs = 0;
        }
        else if (id == message.userFlag())
        {
            storedMs = message.storeTimestampMs();
        }
    }

    int poll(final long nowNs, final boolean isActive)
    {
        if (reportedOffsetMs != clock.offsetMs())
        {
            reportOffset();
        }
        if (Timers.NONE == clock.nextTimerMs() && !clock.standsStill())
        {
            return 0;
        }

        final long waitMs = Math.min(MAX_INTERVAL_MS, clock.nextTimerMs() - storedMs - clock.offsetMs());
        final long waitNs = 0 == storedMs || clock.standsStill() ?
            RETRY_NS : MILLISECONDS.toNanos(waitMs) + (isActive ? 0 : graceNs);
        body.putByte(0, clock.standsStill() ? ServiceClock.CONTINUE : 0);
        if (nowNs - sentNs < waitNs || !publisher.isReady() || !publisher.send(tick.userFlag(id + 1)))
        {
            return 0;
        }
        id++;
        sentNs = nowNs;
        storedMs = 0;
        return 1;
    }

    private void reportOffset()
    {
        reportedOffsetMs = clock.offsetMs();
        if (Math.abs(reportedOffsetMs) > ServiceClock.MAX_LEAD_MS)
        {
            setup.guard().reporter().warn("its time is " + MILLISECONDS.toSeconds(Math.abs(reportedOffsetMs)) + " s " +
                (reportedOffsetMs > 0 ? "ahead of" : "behind") + " the broker's clock, which has stepped, until no " +
                "timer waits. If that clock is right, run 'perigee pub " + setup.names().ticks() + " " +
                ServiceClock.RESET_TIME + "'");
        }
    }
}
