package io.perigee.transport.mux;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.ForwardingTransport;
import io.perigee.transport.Lane;
import org.agrona.concurrent.NanoClock;

import java.util.ArrayList;
import java.util.List;

/**
 * Gives the first few sessions of each broker and lane their own UDP links, and all further ones branches of a trunk.
 * A datagram carries the frames of one link, and each step of a media driver visits all links, so many links cost more
 * than the copy that a branch makes. Links in shared memory have neither cost and are never shared. Nor are links
 * for bulk, because a branch would lower the throughput of a publisher. Thread-safe.
 */
public final class OverflowTransport extends ForwardingTransport
{
    static final int OWN_LINKS = 2;

    private record OwnLink(BrokerAddress address, Lane lane, ClientLink link)
    {
    }

    private final MuxClientTransport trunks;
    private final List<OwnLink> ownLinks = new ArrayList<>();

    /**
     * @param transport of all links, which is closed with this one.
     */
    public OverflowTransport(final ClientTransport transport, final NanoClock clock)
    {
        super(transport);
        this.trunks = new MuxClientTransport(transport, clock, TrunkPolicy.OVERFLOW);
    }

    @Override
    public synchronized ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        ownLinks.removeIf((own) -> own.link.isClosed() || own.link.isSharedMemory());
        final long count = ownLinks.stream().filter((own) -> lane == own.lane && address.equals(own.address)).count();
        if (Lane.PEER != lane && count >= OWN_LINKS)
        {
            return trunks.connect(address, lane);
        }
        final ClientLink link = target().connect(address, lane);
        ownLinks.add(new OwnLink(address, lane, link));
        return link;
    }

    @Override
    public synchronized void close()
    {
        trunks.close();
    }
}
