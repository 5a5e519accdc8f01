package io.perigee.client.internal.lowlatency.subscribe.delivery;

import io.perigee.client.internal.shared.ClientMonitor;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.record.RecordLayout;
import io.perigee.journal.record.WindowLayout;
import io.perigee.protocol.FrameGuard;
import io.perigee.protocol.WindowReplyDecoder;
import org.agrona.BitUtil;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Maps the tail window once in a session, and keeps it until the session ends. That takes milliseconds and allocates,
 * so the thread of the {@link ClientMonitor} does it. The state passes the other fields between the two threads.
 */
final class WindowMapping implements Runnable
{
    private enum State
    {
        IDLE, REQUESTED, DONE, CLOSED
    }

    private final WindowMapper mapper;
    private final ClientMonitor monitor;
    private final AtomicReference<State> state = new AtomicReference<>(State.IDLE);
    private final byte[] path = new byte[FrameGuard.MAX_TEXT_LENGTH_BYTES];
    private int pathLength;
    private int length;
    private long epoch;
    private UnsafeBuffer mapping;
    private WindowReader reader;

    WindowMapping(final WindowMapper mapper, final ClientMonitor monitor)
    {
        this.mapper = mapper;
        this.monitor = monitor;
    }

    /** The broker names its window. */
    void onOffer(final WindowReplyDecoder reply)
    {
        if (State.IDLE == state.get())
        {
            epoch = reply.epoch();
            length = reply.lengthBytes();
            pathLength = reply.getPath(path, 0, path.length);
        }
    }

    /** Start to map the window that was named, and return whether that attempt has ended. */
    boolean poll()
    {
        if (State.IDLE == state.get())
        {
            state.set(State.REQUESTED);
            if (!monitor.trySubmit(this))
            {
                state.set(State.IDLE);
            }
        }
        return State.DONE == state.get();
    }

    /** Null unless the attempt has found the window of this epoch. In a container the path may lead to another one. */
    WindowReader reader(final long offeredEpoch)
    {
        return null != reader && epoch == offeredEpoch && reader.hasEpoch() ? reader : null;
    }

    void close()
    {
        if (State.DONE == state.getAndSet(State.CLOSED))
        {
            release();
        }
    }

    @Override
    public void run()
    {
        try
        {
            if (BitUtil.isPowerOfTwo(length) && length >= RecordLayout.HEADER_LENGTH)
            {
                mapping = mapper.map(
                    new String(path, 0, pathLength, StandardCharsets.UTF_8), length + WindowLayout.HEADER_LENGTH);
                reader = null == mapping ? null : new WindowReader(mapping, length, epoch, mapper.copies());
            }
        }
        finally
        {
            if (!state.compareAndSet(State.REQUESTED, State.DONE))
            {
                release();
            }
        }
    }

    private void release()
    {
        if (null != reader)
        {
            reader.close();
        }
        if (null != mapping)
        {
            mapper.unmap(mapping);
        }
    }
}
