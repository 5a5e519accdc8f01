package io.perigee.broker.timer;

import io.perigee.broker.append.RecordFields;
import io.perigee.broker.request.BrokerEvent;
import io.perigee.broker.request.SendKind;
import io.perigee.protocol.Delay;
import io.perigee.protocol.ErrorCode;
import org.agrona.DirectBuffer;

/** Stores delayed messages as timers. Part of the sequencer. */
final class DelayedSends implements SendKind
{
    private final TimerCoordinator timers;
    private final TimerClock clock;

    DelayedSends(final TimerCoordinator timers, final TimerClock clock)
    {
        this.timers = timers;
        this.clock = clock;
    }

    @Override
    public ErrorCode admit(final BrokerEvent send, final DirectBuffer buffer, final int offset)
    {
        final ErrorCode status = timers.admitSend();
        if (ErrorCode.OK != status)
        {
            return status;
        }

        return requestedMs(send) > Delay.MAX_MS ? ErrorCode.DELAY_TOO_LONG : timers.quotaStatus(send, false);
    }

    @Override
    public void header(final BrokerEvent send, final RecordFields fields)
    {
        final long delayMs = requestedMs(send);
        final long dueMs = Delay.AT == send.delayKind ? clock.timeMs() + delayMs : timers.dueAfter(delayMs);
        TimerRecords.timer(fields, dueMs, clock.timeMs());
    }

    @Override
    public void onAppended(final BrokerEvent send)
    {
        timers.onTimer(send.session.user, send.queueOffset, send.position, send.recordLength);
    }

    private long requestedMs(final BrokerEvent send)
    {
        return switch (send.delayKind)
        {
            case Delay.LEVEL -> timers.levelMs(send.delay);
            case Delay.AT -> Math.max(0, send.delay - clock.wallMs());
            default -> send.delay;
        };
    }
}
