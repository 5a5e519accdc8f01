package io.perigee.broker.everything.workload;

import io.perigee.broker.everything.check.Sent;
import io.perigee.broker.everything.world.World;
import io.perigee.protocol.ErrorCode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

/** Publishes delayed messages, and recalls some. */
final class DelayedPublishing extends Publishing
{
    private static final int WAVE = 100;

    private final Map<Long, Sent> sends = new HashMap<>();
    private final Map<Long, Sent> recalls = new HashMap<>();
    private final List<Handle> handles = new ArrayList<>();
    private long recallPosition;

    private record Handle(Sent sent, long dueTime, long position)
    {
    }

    DelayedPublishing(final World world)
    {
        super(world, World.ORDERS, true);
    }

    @Override
    void connect()
    {
        recalls.clear();
        super.connect();
        process.repeat(5, this::recallMoved);
    }

    /** Now and then more are due together than the broker loads or delivers at once. */
    @Override
    void act()
    {
        final long dueMs = world.nowMs() + drawDelayMs();
        for (int i = !world.isHealed && 0 == random.nextInt(10) ? WAVE : 0; i > 0; i--)
        {
            send(create(Long.BYTES), Math.max(1, dueMs - world.nowMs()));
            process.actor.wake();
            world.await(() -> publisher.inFlight() < publisher.maxInFlight(), MILLISECONDS.toNanos(1));
        }
    }

    @Override
    void send()
    {
        send(create(), drawDelayMs());
    }

    private void send(final Sent sent, final long delayMs)
    {
        sent.delayMs = delayMs;
        sends.put(offer(sent, random.nextInt(World.QUEUES)), sent);
        if (!handles.isEmpty() && 0 == random.nextInt(5))
        {
            recall(world.any(handles));
        }
    }

    @Override
    void onAck(final long sequence, final ErrorCode code, final long offset, final long position)
    {
        final Sent recalled = recalls.remove(sequence);
        if (null == recalled)
        {
            super.onAck(sequence, code, offset, position);
            if (ErrorCode.OK == code)
            {
                handles.add(new Handle(sends.get(sequence), offset, position));
            }
        }
        else if (ErrorCode.OK == code)
        {
            checker.sends.onRecalled(recalled);
        }
        else if (ErrorCode.RECALL_TOO_LATE == code)
        {
            checker.sends.onRecallTooLate(recalled);
        }
        else if (ErrorCode.RECALL_INVALID == code)
        {
            checker.sends.onRecallInvalid(recalled);
        }
    }

    /** Keeps pace with the log, so that recalls meet the timers that retention moves. */
    private void recallMoved()
    {
        final long position = checker.log(broker).endPosition;
        if (position >= recallPosition && 0 == publisher.inFlight())
        {
            recallPosition = position + world.cluster.swarm.segmentLength() / 2;
            handles.stream().filter((handle) -> handle.sent.isMoved()).findFirst().filter(handles::remove)
                .ifPresent(this::recall);
        }
    }

    private void recall(final Handle handle)
    {
        final long sequence = publisher.recall(handle.dueTime, handle.position);
        if (sequence > 0)
        {
            checker.sends.onRecallSent(handle.sent);
            recalls.put(sequence, handle.sent);
        }
    }
}
