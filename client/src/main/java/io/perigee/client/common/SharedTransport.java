package io.perigee.client.common;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.driver.MediaDriverContext;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The transport of the producers and consumers of a process, with one Aeron client for each media driver. The first of
 * them opens it, and the last one closes it.
 */
final class SharedTransport
{
    /** The open transports by their settings, which system properties may change; guarded by the class. */
    private static final Map<List<Object>, SharedTransport> TRANSPORTS = new HashMap<>();

    private final ClientTransport transport;
    private int leaseCount;

    private SharedTransport(final ClientTransport transport)
    {
        this.transport = transport;
    }

    /**
     * The transport for a further client.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     */
    static synchronized Lease lease()
    {
        final AeronClientContext context = new AeronClientContext();
        final List<Object> settings = List.of(
            context.get(AeronClientContext.CHANNEL),
            context.get(AeronClientContext.SEND_TERM_LENGTH),
            context.get(AeronClientContext.UDP_MTU_LENGTH),
            context.driver().get(MediaDriverContext.DIRECTORY),
            context.driver().get(MediaDriverContext.IS_EXTERNAL));
        final SharedTransport shared =
            TRANSPORTS.computeIfAbsent(settings, (key) -> new SharedTransport(AeronClientTransport.launch(context)));
        shared.leaseCount++;
        return shared.new Lease();
    }

    private void release()
    {
        synchronized (SharedTransport.class)
        {
            if (--leaseCount > 0)
            {
                return;
            }
            TRANSPORTS.values().remove(this);
        }
        ClientThreads.runUninterruptibly("perigee-transport-close", transport::close);
    }

    /** The transport as one client has it. Closing it ends the links of that client. */
    final class Lease implements ClientTransport
    {
        private final List<ClientLink> links = new ArrayList<>();
        private boolean isClosed;

        @Override
        public synchronized ClientLink connect(final BrokerAddress address, final Lane lane)
        {
            final ClientLink link = transport.connect(address, lane);
            links.removeIf(ClientLink::isClosed);
            links.add(link);
            if (isClosed)
            {
                link.close();
            }
            return link;
        }

        @Override
        public boolean mayShareClock(final BrokerAddress address)
        {
            return transport.mayShareClock(address);
        }

        @Override
        public synchronized void close()
        {
            if (!isClosed)
            {
                isClosed = true;
                links.forEach(ClientLink::close);
                release();
            }
        }

        /** Whether the client has links whose frames do not wake it. */
        boolean needsPolling()
        {
            return true;
        }
    }
}
