package io.perigee.transport.mux;

import io.perigee.platform.address.HostPort;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.ForwardingTransport;
import io.perigee.transport.Lane;
import org.agrona.concurrent.NanoClock;

import java.util.Arrays;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Opens links as branches of one trunk for each broker and lane. Thread-safe; each link belongs to one thread at a
 * time.
 */
public final class MuxClientTransport extends ForwardingTransport
{
    private final NanoClock clock;
    private final TrunkPolicy policy;
    private final Map<String, Object> locks = new ConcurrentHashMap<>();
    private volatile ClientTrunk[] trunks = {};

    /**
     * @param transport of the trunks, which is closed with this one.
     */
    public MuxClientTransport(final ClientTransport transport, final NanoClock clock)
    {
        this(transport, clock, TrunkPolicy.SHARED);
    }

    MuxClientTransport(final ClientTransport transport, final NanoClock clock, final TrunkPolicy policy)
    {
        super(transport);
        this.clock = clock;
        this.policy = policy;
    }

    /** Whether a link is a branch, so that its owner is woken and need not poll while it has no unread frames. */
    public static boolean isBranch(final ClientLink link)
    {
        return link instanceof ClientBranch;
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return connect(address, lane, () -> {});
    }

    /**
     * Start to open a link, without waiting.
     *
     * @param wake is called by any thread when a branch has connected, has ended, or has got a frame other than a
     *             keep-alive.
     */
    public ClientLink connect(final BrokerAddress address, final Lane lane, final Runnable wake)
    {
        final String name = HostPort.text(address.host(), address.requestPort());
        // A slow look-up of one broker's host must not delay the links to other brokers.
        synchronized (locks.computeIfAbsent(name, (key) -> new Object()))
        {
            return openBranch(address, lane, wake);
        }
    }

    private ClientLink openBranch(final BrokerAddress address, final Lane lane, final Runnable wake)
    {
        // Without a caller of poll(), nothing else would end the trunks that a lost broker has left.
        Arrays.stream(trunks).filter(ClientTrunk::isUnused).forEach(ClientTrunk::poll);
        for (final ClientTrunk trunk : trunks)
        {
            final ClientBranch branch = trunk.serves(address, lane) ? trunk.tryOpen(wake) : null;
            if (null != branch)
            {
                return branch;
            }
        }

        final ClientLink link = target().connect(address, lane);
        if (link.isClosed())
        {
            return link;
        }
        final ClientTrunk trunk = new ClientTrunk(address, lane, link, clock, policy);
        final ClientBranch branch = trunk.tryOpen(wake);
        add(trunk);
        return branch;
    }

    private synchronized void add(final ClientTrunk trunk)
    {
        trunks = Stream.concat(Arrays.stream(trunks).filter((other) -> !other.hasEnded()), Stream.of(trunk))
            .toArray(ClientTrunk[]::new);
    }

    /**
     * Read for all branches, and keep the trunks alive. Polling a branch does that for its trunk, too.
     *
     * @return steps that trunks have made to connect.
     */
    public int poll()
    {
        int workCount = 0;
        for (final ClientTrunk trunk : trunks)
        {
            workCount += trunk.poll();
        }
        return workCount;
    }

    @Override
    public synchronized void close()
    {
        Arrays.stream(trunks).forEach(ClientTrunk::close);
        trunks = new ClientTrunk[0];
        target().close();
    }
}
