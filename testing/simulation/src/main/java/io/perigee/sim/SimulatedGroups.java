package io.perigee.sim;

import io.perigee.transport.SharedStreamSink;
import io.perigee.transport.SharedStreamSource;
import org.agrona.concurrent.UnsafeBuffer;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.random.RandomGenerator;

/**
 * The multicast groups of a {@link SimulatedNetwork}, which carry the shared streams of brokers, and their faults. A
 * frame reaches each source of its group in order or not at all. Rate limits do not apply.
 */
public final class SimulatedGroups
{
    private static final int DEFAULT_CAPACITY_FRAMES = 4096;

    private final SimulatedNetwork network;
    private final RandomGenerator random;
    private final Map<String, String> groupByServerAddress = new HashMap<>();
    private final List<SimulatedGroupSource> sources = new ArrayList<>();
    private final Set<String> droppingAddresses = new HashSet<>();
    private final Set<String> refusingAddresses = new HashSet<>();
    private double lossProbability;
    private boolean isDroppingAll;
    private int capacityFrames = DEFAULT_CAPACITY_FRAMES;
    private long sentFrames;

    SimulatedGroups(final SimulatedNetwork network)
    {
        this.network = network;
        random = network.simulation().random("groups");
    }

    /**
     * Give a shared stream to the server transports that a host creates from now on.
     *
     * @param address of the host, such as 10.0.0.1.
     * @param group   any name, which several hosts may have; null for no stream.
     */
    public void share(final String address, final String group)
    {
        groupByServerAddress.put(address, group);
    }

    /** Lose each frame with a probability, for each source on its own. */
    public void loss(final double probability)
    {
        lossProbability = probability;
    }

    /** Drop all frames for one host, or stop that. Its sources still count as receivers. */
    public void drop(final String address, final boolean isDropping)
    {
        include(droppingAddresses, address, isDropping);
    }

    /** Drop all frames for all hosts, or stop that. */
    public void dropAll(final boolean isDropping)
    {
        isDroppingAll = isDropping;
    }

    /** Let the joins of a host fail with an explanation from now on, or stop that. */
    public void refuse(final String address, final boolean isRefusing)
    {
        include(refusingAddresses, address, isRefusing);
    }

    /** Set how many unread frames a source holds. One more overruns it, and it loses them all. */
    public void capacity(final int frames)
    {
        capacityFrames = frames;
    }

    /** End all losses, drops and refusals. */
    public void heal()
    {
        lossProbability = 0;
        isDroppingAll = false;
        droppingAddresses.clear();
        refusingAddresses.clear();
    }

    /** Number of frames that all sinks have sent. */
    public long sentFrames()
    {
        return sentFrames;
    }

    /** Number of sources that have joined and are open. */
    public int sourceCount()
    {
        return sources.size();
    }

    /** Null if the host has no shared stream. */
    SharedStreamSink sink(final SimulatedHost host)
    {
        final String group = groupByServerAddress.get(host.address());
        return null == group ? null : new SimulatedGroupSink(network, host, group);
    }

    SharedStreamSource join(final SimulatedHost host, final String group)
    {
        final boolean isRefused = refusingAddresses.contains(host.address());
        final SimulatedGroupSource source = new SimulatedGroupSource(
            network, host, group, isRefused ? "the host " + host.address() + " cannot join the group " + group : "");
        if (!isRefused && !host.isDown())
        {
            sources.add(source);
        }
        return source;
    }

    void leave(final SimulatedGroupSource source)
    {
        sources.remove(source);
    }

    int capacityFrames()
    {
        return capacityFrames;
    }

    boolean hasSource(final String group)
    {
        return sources.stream().anyMatch((source) -> group.equals(source.group()));
    }

    void send(final SimulatedHost sender, final String group, final UnsafeBuffer frame)
    {
        sentFrames++;
        for (final SimulatedGroupSource source : List.copyOf(sources))
        {
            if (!group.equals(source.group()))
            {
                continue;
            }

            if (isLost(sender.address(), source.host().address()))
            {
                network.trace().record(TraceKind.DATAGRAM_LOST, sender.actorId(), frame.capacity());
            }
            else
            {
                source.transmit(frame);
            }
        }
    }

    private boolean isLost(final String from, final String to)
    {
        return isDroppingAll || droppingAddresses.contains(to) || network.isPartitioned(from, to) ||
            (lossProbability > 0 && random.nextDouble() < lossProbability);
    }

    private static void include(final Set<String> addresses, final String address, final boolean isIncluded)
    {
        if (isIncluded)
        {
            addresses.add(address);
        }
        else
        {
            addresses.remove(address);
        }
    }
}
