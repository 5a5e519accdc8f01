package io.perigee.sim;

import io.perigee.protocol.access.Identity;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.Lane;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * A network with exactly the guarantees of Aeron: a link delivers all frames in order within its window, or it ends,
 * and its ends notice that at different times. Datagrams may be lost, duplicated and reordered.
 * <p>
 * Processes use it through a {@link SimulatedHost}.
 */
public final class SimulatedNetwork
{
    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimulatedGroups groups;
    private final List<SimulatedLink> links = new ArrayList<>();
    private final Map<String, SimulatedAcceptor> acceptors = new LinkedHashMap<>();
    private final Map<InetSocketAddress, SimulatedDatagramPort> ports = new LinkedHashMap<>();
    private final List<Partition> partitions = new ArrayList<>();
    private final List<String> localAddresses = new ArrayList<>();
    private final Map<String, Identity> identities = new LinkedHashMap<>();
    private final List<String> sharedMemoryAddresses = new ArrayList<>();
    private final Map<String, Bottleneck> uplinks = new LinkedHashMap<>();
    private final Map<String, Bottleneck> downlinks = new LinkedHashMap<>();
    private NetworkSettings settings;
    private FrameTap tap = (senderId, receiverId, buffer, offset, length) -> {};
    private long nextLinkId = 1;
    private boolean areHostsRemote;

    public SimulatedNetwork(final Simulation simulation, final NetworkSettings settings)
    {
        this.simulation = simulation;
        this.settings = settings;
        random = simulation.random("network");
        groups = new SimulatedGroups(this);
    }

    /** The shared streams of brokers. */
    public SimulatedGroups groups()
    {
        return groups;
    }

    public NetworkSettings settings()
    {
        return settings;
    }

    /** Change the behaviour. The sizes of frames and windows must stay the same. */
    public void settings(final NetworkSettings settings)
    {
        this.settings = settings;
    }

    /** Let servers take all their clients for those of other hosts. */
    public void makeHostsRemote()
    {
        areHostsRemote = true;
    }

    /** Let servers take the clients of an address for those of their own host. */
    public void makeLocal(final String address)
    {
        localAddresses.add(address);
    }

    /** Let the new links of an address prove an identity, as with TLS; null for plain links. */
    public void identify(final String address, final Identity identity)
    {
        identities.put(address, identity);
    }

    /** Let servers take the links of an address for shared memory. */
    public void shareMemory(final String address)
    {
        sharedMemoryAddresses.add(address);
    }

    /** The identity that the new links of an address prove; null for none. */
    public Identity identity(final String address)
    {
        return isSharedMemory(address) ? null : identities.get(address);
    }

    boolean isSharedMemory(final String address)
    {
        return sharedMemoryAddresses.contains(address);
    }

    boolean isRemote(final String address)
    {
        return areHostsRemote && !localAddresses.contains(address);
    }

    /** Observe every frame. */
    public void tap(final FrameTap frameTap)
    {
        tap = frameTap;
    }

    /**
     * Connect a process. A restarted process connects again.
     *
     * @param address such as 10.0.0.1.
     * @param actor   that polls the host; arrivals wake it.
     */
    public SimulatedHost host(final String address, final SimulatedActor actor)
    {
        return host(address, actor.id(), actor::wake);
    }

    /**
     * Connect a process with several actors.
     *
     * @param address such as 10.0.0.1.
     * @param actorId number of the process in the trace.
     * @param wake    called for every arrival.
     */
    public SimulatedHost host(final String address, final int actorId, final Runnable wake)
    {
        return new SimulatedHost(this, address, actorId, wake);
    }

    /**
     * Lose a random link, as after a timeout of its image.
     *
     * @return false without a link.
     */
    public boolean loseLink()
    {
        final SimulatedLink link = anyLink();
        if (null == link)
        {
            return false;
        }

        link.lose(settings.endSeenMaxNs());
        return true;
    }

    /** Lose all links that a host has opened. */
    public void loseLinks(final String address)
    {
        List.copyOf(links).stream().filter((link) -> address.equals(link.address()))
            .forEach((link) -> link.lose(settings.endSeenMaxNs()));
    }

    /**
     * Pause both directions of a random link.
     *
     * @return false without a link.
     */
    public boolean clogLink(final long durationNs)
    {
        final SimulatedLink link = anyLink();
        if (null == link)
        {
            return false;
        }

        simulation.trace().record(TraceKind.NETWORK_CLOGGED, link.actorId(), durationNs);
        link.clog(durationNs);
        return true;
    }

    /**
     * Cut two hosts off from each other for a while: their links pause, and connects and datagrams are lost.
     *
     * @param address      of one host, such as 10.0.0.1.
     * @param otherAddress of the other one.
     */
    public void partition(final String address, final String otherAddress, final long durationNs)
    {
        partitions.removeIf((partition) -> partition.endNs <= simulation.nowNs());
        final Partition added = new Partition(address, otherAddress, simulation.nowNs() + durationNs);
        partitions.add(added);
        for (final SimulatedLink link : links)
        {
            if (added.isBetween(link.address(), link.peer().address()))
            {
                link.clog(durationNs);
            }
        }
    }

    /** End all partitions early. The links that they have held up are lost. */
    public void heal()
    {
        List.copyOf(links).stream().filter((link) -> isPartitioned(link.address(), link.peer().address()))
            .forEach((link) -> link.lose(settings.endSeenMaxNs()));
        partitions.clear();
    }

    /** Hold up the frames from one host to another for a time. No new link opens between them either. */
    public void partitionOneWay(final String from, final String to, final long durationNs)
    {
        final Partition added = new Partition(from, to, simulation.nowNs() + durationNs);
        partitions.add(added);
        for (final SimulatedLink link : links)
        {
            if (added.isBetween(link.address(), link.peer().address()))
            {
                (from.equals(link.address()) ? link : link.peer()).clogOutbound(durationNs);
            }
        }
    }

    /**
     * Limit the rate at which the links of a host together send frames, and that at which they receive them. Frames
     * wait and are not lost, as with a window that fits the path. Connects, datagrams and an instant network have no
     * limit, and frames that are on their way keep their times.
     *
     * @param bytesPerSecond in each direction, with Aeron's headers; 0 for no limit.
     */
    public void limitRate(final String address, final long bytesPerSecond)
    {
        if (bytesPerSecond < 0)
        {
            throw new IllegalArgumentException("a rate cannot be negative: " + bytesPerSecond);
        }
        uplinks.put(address, 0 == bytesPerSecond ? null : new Bottleneck(bytesPerSecond));
        downlinks.put(address, 0 == bytesPerSecond ? null : new Bottleneck(bytesPerSecond));
    }

    public boolean hasRateLimit(final String address)
    {
        return null != uplinks.get(address);
    }

    /** Number of open links. */
    public int linkCount()
    {
        return links.size();
    }

    Simulation simulation()
    {
        return simulation;
    }

    Trace trace()
    {
        return simulation.trace();
    }

    RandomGenerator random()
    {
        return random;
    }

    FrameTap tap()
    {
        return tap;
    }

    long nextLinkId()
    {
        return nextLinkId++;
    }

    long delayNs()
    {
        return settings.isInstant() ? 0 :
            settings.delayMinNs() + (long)(-Math.log(1 - random.nextDouble()) * settings.delayMeanNs());
    }

    /** The time at which a frame that is sent now has passed the limits of both hosts. */
    long transmit(final String from, final String to, final long lengthBytes)
    {
        final Bottleneck uplink = uplinks.get(from);
        final Bottleneck downlink = downlinks.get(to);
        final long sentNs = null == uplink ? simulation.nowNs() : uplink.pass(simulation.nowNs(), lengthBytes);
        return null == downlink ? sentNs : Math.max(sentNs, downlink.pass(simulation.nowNs(), lengthBytes));
    }

    boolean happens(final double probability)
    {
        return probability > 0 && random.nextDouble() < probability;
    }

    public boolean isPartitioned(final String address, final String otherAddress)
    {
        for (final Partition partition : partitions)
        {
            if (partition.endNs > simulation.nowNs() && partition.isBetween(address, otherAddress))
            {
                return true;
            }
        }

        return false;
    }

    void after(final long delayNs, final Runnable action)
    {
        if (settings.isInstant())
        {
            action.run();
        }
        else
        {
            simulation.queue().schedule(delayNs, action);
        }
    }

    void added(final SimulatedLink clientEnd)
    {
        links.add(clientEnd);
    }

    void ended(final SimulatedLink clientEnd)
    {
        links.remove(clientEnd);
    }

    void listen(final SimulatedAcceptor acceptor)
    {
        final SimulatedAcceptor former = acceptors.putIfAbsent(acceptor.name(), acceptor);
        if (null != former)
        {
            throw new IllegalStateException("address in use: " + acceptor.name());
        }
    }

    void unlisten(final SimulatedAcceptor acceptor)
    {
        acceptors.remove(acceptor.name(), acceptor);
    }

    SimulatedAcceptor acceptor(final BrokerAddress address, final Lane lane)
    {
        return acceptors.get(SimulatedAcceptor.name(address, lane));
    }

    Map<InetSocketAddress, SimulatedDatagramPort> ports()
    {
        return ports;
    }

    private SimulatedLink anyLink()
    {
        return links.isEmpty() ? null : links.get(random.nextInt(links.size()));
    }

    private record Partition(String address, String otherAddress, long endNs)
    {
        private boolean isBetween(final String one, final String other)
        {
            return address.equals(one) && otherAddress.equals(other) ||
                address.equals(other) && otherAddress.equals(one);
        }
    }
}
