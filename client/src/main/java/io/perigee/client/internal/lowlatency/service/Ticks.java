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
    /** While a timer waits, or the time is ahead. It bounds the delay after a step of the broker's clock. */
    private static final long MAX_INTERVAL_MS = 10_000;
    private static final long RETRY_NS = MILLISECONDS.toNanos(250);

    private final OutgoingMessage tick = new OutgoingMessage();
    private final ServicePublisher publisher;
    private final StateMachine state;
    private final long graceNs;
    private long sentNs;
    /** Of the last tick; 0 until it is read. */
    private long storedMs;
    private int id;

    Ticks(final ClientContext context, final ServicePublisher publisher, final StateMachine state, final long nowNs)
    {
        this.publisher = publisher;
        this.state = state;
        graceNs = context.get(ClientContext.SERVICE_GRACE);
        id = context.random().nextInt();
        sentNs = nowNs - RETRY_NS;
        tick.topic(publisher.ticks).body(new UnsafeBuffer(new byte[1]), 0, 1);
    }

    @Override
    public void onMessage(final RecordView message)
    {
        storedMs = id == message.userFlag() ? message.storeTimestampMs() : storedMs;
    }

    int poll(final long nowNs, final boolean isActive)
    {
        if (Timers.NONE == state.nextTimerMs() && !state.isTimeAhead())
        {
            return 0;
        }

        final long waitNs = 0 == storedMs ? RETRY_NS :
            MILLISECONDS.toNanos(Math.min(MAX_INTERVAL_MS, state.nextTimerMs() - storedMs)) + (isActive ? 0 : graceNs);
        if (nowNs - sentNs < waitNs || !publisher.isReady() || !publisher.send(tick.userFlag(id + 1)))
        {
            return 0;
        }
        id++;
        sentNs = nowNs;
        storedMs = 0;
        return 1;
    }
}
