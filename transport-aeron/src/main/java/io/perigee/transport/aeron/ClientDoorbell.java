package io.perigee.transport.aeron;

import io.perigee.platform.thread.Uninterruptible;
import io.perigee.transport.aeron.doorbell.SelectorDoorbell;
import io.perigee.transport.aeron.doorbell.Wire;
import org.agrona.concurrent.NanoClock;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * The doorbell of a client's transport, with a wire to each broker that shares its memory. Other threads than the
 * sleeper may poll links, too, so the doorbell itself refuses to be armed while frames flow.
 * <p>
 * The transport calls the methods under its lock.
 */
final class ClientDoorbell implements AutoCloseable
{
    private static final long WINDOW_NS = TimeUnit.MILLISECONDS.toNanos(100);
    /** Frames in a window from which a system call for each would cost the broker more than polling costs here. */
    private static final int FLOWING_FRAMES = 20;

    private final SelectorDoorbell doorbell = new SelectorDoorbell(this::needsPolling);
    private final Map<AeronConnection, Wire> wires = new HashMap<>();
    private final NanoClock clock;
    private volatile AeronClientLink[] links = {};
    private volatile AeronSharedStreamSource[] sources = {};
    /** Of the sleeper. */
    private long windowStartNs;
    private int framesBeforeWindow;
    private boolean wasFlowing;

    ClientDoorbell(final NanoClock clock)
    {
        this.clock = clock;
        this.windowStartNs = clock.nanoTime();
    }

    SelectorDoorbell doorbell()
    {
        return doorbell;
    }

    /** Returns null if the broker of that media driver cannot be rung. */
    Wire wireTo(final AeronConnection connection)
    {
        wires.entrySet().stream().filter((it) -> it.getKey().isLost()).forEach((it) -> it.getValue().close());
        wires.values().removeIf(Wire::isClosed);
        return wires.computeIfAbsent(connection, (key) -> tryConnect(key.directory()));
    }

    /** The links have changed. */
    void watch(final List<AeronClientLink> newLinks)
    {
        links = newLinks.toArray(AeronClientLink[]::new);
        doorbell.ring();
    }

    /** The shared streams have changed. */
    void watchSources(final List<AeronSharedStreamSource> newSources)
    {
        sources = newSources.toArray(AeronSharedStreamSource[]::new);
        doorbell.ring();
    }

    @Override
    public void close()
    {
        doorbell.close();
    }

    private Wire tryConnect(final String directory)
    {
        final Wire wire = Wire.isOffered(directory) ? Uninterruptible.call(() -> Wire.tryConnect(directory)) : null;
        if (null != wire)
        {
            doorbell.add(wire);
        }
        return wire;
    }

    private boolean needsPolling()
    {
        boolean needsPolling = false;
        int frames = 0;
        for (final AeronClientLink link : links)
        {
            needsPolling |= link.needsPolling();
            frames += link.frameCount();
        }
        for (final AeronSharedStreamSource source : sources)
        {
            needsPolling |= source.needsPolling();
            frames += source.frameCount();
        }

        final boolean isFlowing = frames - framesBeforeWindow >= FLOWING_FRAMES;
        final long nowNs = clock.nanoTime();
        if (nowNs - windowStartNs >= WINDOW_NS)
        {
            windowStartNs = nowNs;
            framesBeforeWindow = frames;
            wasFlowing = isFlowing;
        }
        return needsPolling || isFlowing || wasFlowing;
    }
}
