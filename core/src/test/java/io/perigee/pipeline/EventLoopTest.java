package io.perigee.pipeline;

import io.perigee.transport.Sockets;
import io.perigee.transport.idle.Lull;
import org.agrona.concurrent.IdleStrategy;
import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

class EventLoopTest implements Sockets, IdleStrategy
{
    private final List<String> calls = new ArrayList<>();
    private final Lull lull = new Lull();
    private boolean hasPeers = true;
    private boolean isWaitable = true;
    private boolean mayWait = true;
    private boolean isTimerDue;
    private long deliveredBytes;
    private long position;
    private long nowNs;
    private EventLoop loop;
    private IdleStrategy idleStrategy;

    @Test
    void shouldSleepOnTheSocketsAtOnceAndLongerInASilence()
    {
        start(false);

        assertEquals("receive send", cycle(1));
        assertEquals("receive send await-2 wake", cycle(0));
        nowNs += EventLoop.LONG_WAIT_SILENCE_NS - 1;
        assertEquals("receive send await-2 wake", cycle(0));
        nowNs++;
        assertEquals("receive send await-4 wake", cycle(0));
        assertEquals("receive send", cycle(1));
        assertEquals("receive send await-2 wake", cycle(0));
    }

    @Test
    void shouldNotSleepWhileTheLogGrowsQuickly()
    {
        start(false);
        position += EventLoop.BUSY_LENGTH;
        nowNs += EventLoop.BUSY_INTERVAL_NS;
        cycle(1);
        assertEquals("receive send poll", cycle(0));
        nowNs += EventLoop.BUSY_INTERVAL_NS - 1;
        assertEquals("receive send poll", cycle(0));

        position += EventLoop.BUSY_LENGTH - 1;
        nowNs++;
        cycle(1);
        assertEquals("receive send await-2 wake", cycle(0));
    }

    @Test
    void shouldSleepBetweenTheMillisecondsOfManyDelayedMessages()
    {
        start(false);
        isTimerDue = true;
        position += 2 * EventLoop.BUSY_LENGTH;
        deliveredBytes += EventLoop.BUSY_LENGTH;
        nowNs += EventLoop.BUSY_INTERVAL_NS;
        assertEquals("receive send await-1 wake", cycle(0));

        position += 2 * EventLoop.BUSY_LENGTH;
        deliveredBytes += 100;
        nowNs += EventLoop.BUSY_INTERVAL_NS;
        assertEquals("receive send poll", cycle(0));
    }

    @Test
    void shouldNotTouchTheSocketsWithoutPeers()
    {
        start(false);
        cycle(1);
        hasPeers = false;

        assertEquals("leave poll", cycle(0));
        assertEquals("poll", cycle(1));
    }

    @Test
    void shouldPollWhileWorkCanComeWithoutADatagram()
    {
        start(false);
        isWaitable = false;
        assertEquals("receive send poll", cycle(0));

        isWaitable = true;
        mayWait = false;
        assertEquals("receive send poll", cycle(0));
    }

    @Test
    void shouldLeaveTheSocketsBeforeItSleepsOnTheDoorbell()
    {
        start(true);
        assertEquals("poll", cycle(0));

        lull.begin();
        position += 64;
        assertEquals("receive send", cycle(1));
        assertFalse(lull.isOn());

        nowNs += DoorbellIdleStrategy.DOORBELL_SILENCE_NS - 1;
        assertEquals("receive send await-4 wake", cycle(0));
        nowNs++;
        assertEquals("leave poll", cycle(0));
    }

    private void start(final boolean leavesInSilence)
    {
        loop = new EventLoop(this, () -> position, leavesInSilence);
        idleStrategy = loop.waiting(this, () -> mayWait,
            new EventLoop.Timers((withinMs) -> isTimerDue, () -> deliveredBytes), lull, () -> calls.add("wake"));
    }

    private String cycle(final int workCount)
    {
        calls.clear();
        idleStrategy.idle(loop.receiver().perform(nowNs) + workCount + loop.sender().perform(nowNs));
        return String.join(" ", calls);
    }

    @Override
    public boolean hasPeers()
    {
        return hasPeers;
    }

    @Override
    public int receive()
    {
        calls.add("receive");
        return 0;
    }

    @Override
    public int send()
    {
        calls.add("send");
        return 0;
    }

    @Override
    public boolean isWaitable()
    {
        return isWaitable;
    }

    @Override
    public boolean tryAwait(final long timeoutMs)
    {
        return calls.add("await-" + timeoutMs);
    }

    @Override
    public void leave()
    {
        calls.add("leave");
    }

    @Override
    public void idle(final int workCount)
    {
        calls.add("poll");
    }

    @Override
    public void idle()
    {
        idle(0);
    }

    @Override
    public void reset()
    {
    }
}
