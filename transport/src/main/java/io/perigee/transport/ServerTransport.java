package io.perigee.transport;

import io.perigee.platform.idle.Doorbell;
import io.perigee.platform.idle.Lull;

import java.util.Map;

/**
 * The network interface of a broker: links of clients.
 */
public interface ServerTransport extends AutoCloseable
{
    /**
     * Accept links on a lane. Called once a lane, before any polling.
     *
     * @param lane to listen on.
     * @return the acceptor, owned by the agent that will poll it.
     */
    LinkAcceptor listen(Lane lane);

    /**
     * The address for routes, by which clients reach this transport.
     *
     * @return the address to be registered with NameServers.
     */
    BrokerAddress address();

    /**
     * The longest frame that a client can send.
     *
     * @return bytes, independent of the client's settings.
     */
    int maxFrameLengthBytes();

    /**
     * How many links there can be on each lane.
     *
     * @return count, at least 1.
     */
    int maxLinks();

    /**
     * Threads of the transport in this process that carry frames.
     *
     * @return threads by name; empty if the transport has none.
     */
    default Map<String, Thread> threads()
    {
        return Map.of();
    }

    /** For the agent of the delivery lane; null unless a shared stream is configured. */
    default SharedStreamSink sharedStream()
    {
        return null;
    }

    /** For a thread that polls the acceptors of all lanes, and does all writes to their links. */
    default Doorbell doorbell()
    {
        return Doorbell.NONE;
    }

    /** For the same thread, which may also send and receive the datagrams of the links. */
    default Sockets sockets()
    {
        return Sockets.NONE;
    }

    /** The lull in which the threads of this transport sleep longer; the caller may add its own threads. */
    default Lull lull()
    {
        return new Lull();
    }

    /**
     * Release everything, with all links.
     */
    @Override
    void close();
}
