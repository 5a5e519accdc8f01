package io.perigee.sim;

import io.perigee.transport.FrameAction;
import io.perigee.transport.FrameHandler;
import io.perigee.transport.SharedStreamSource;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayDeque;

/**
 * A client's end of a shared stream in {@link SimulatedGroups}. Frames are overwritten after they are read.
 */
final class SimulatedGroupSource implements SharedStreamSource
{
    private static final byte READ_RUBBISH = (byte)0xDB;

    private final SimulatedNetwork network;
    private final SimulatedHost host;
    private final String group;
    private final String explanation;
    private final ArrayDeque<UnsafeBuffer> arrived = new ArrayDeque<>();
    private long lastArrivalNs;
    private boolean isClosed;

    SimulatedGroupSource(
        final SimulatedNetwork network, final SimulatedHost host, final String group, final String explanation)
    {
        this.network = network;
        this.host = host;
        this.group = group;
        this.explanation = explanation;
    }

    @Override
    public int poll(final FrameHandler handler, final int frameLimit)
    {
        int count = 0;
        FrameAction action = FrameAction.CONTINUE;
        while (FrameAction.CONTINUE == action && count < frameLimit && !arrived.isEmpty())
        {
            final UnsafeBuffer frame = arrived.peek();
            action = handler.onFrame(
                null, frame, SimulatedStream.FRAME_OFFSET, frame.capacity() - SimulatedStream.FRAME_OFFSET);
            if (FrameAction.ABORT != action)
            {
                arrived.remove(frame);
                frame.setMemory(0, frame.capacity(), READ_RUBBISH);
                count++;
            }
        }
        return count;
    }

    @Override
    public String explanation()
    {
        return explanation;
    }

    @Override
    public void close()
    {
        isClosed = true;
        arrived.clear();
        network.groups().leave(this);
    }

    SimulatedHost host()
    {
        return host;
    }

    String group()
    {
        return group;
    }

    void transmit(final UnsafeBuffer frame)
    {
        final long nowNs = network.simulation().nowNs();
        lastArrivalNs = Math.max(lastArrivalNs, nowNs + network.delayNs());
        network.after(lastArrivalNs - nowNs, () -> onArrival(frame));
    }

    private void onArrival(final UnsafeBuffer frame)
    {
        if (isClosed)
        {
            return;
        }

        if (arrived.size() >= network.groups().capacityFrames())
        {
            network.trace().record(TraceKind.DATAGRAM_DROPPED, host.actorId(), arrived.size());
            arrived.clear();
        }
        network.trace().record(TraceKind.DATAGRAM_ARRIVED, host.actorId(), frame.capacity());
        arrived.add(new UnsafeBuffer(frame.byteArray().clone()));
        host.wake();
    }
}
