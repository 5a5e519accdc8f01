package io.perigee.transport;

import io.perigee.platform.idle.Doorbell;
import io.perigee.protocol.access.Identity;

/**
 * The network interface of a client: links to brokers.
 */
public interface ClientTransport extends AutoCloseable
{
    /**
     * Start to open a link, without waiting. If that fails, {@link ClientLink#isClosed()} returns true.
     *
     * @param address of the broker.
     * @param lane    to open.
     * @return a link that is not connected yet, owned by the thread that polls it.
     */
    ClientLink connect(BrokerAddress address, Lane lane);

    /** Like {@link #connect}, for a publisher: a transport whose links share memory may give it a link of its own. */
    default ClientLink connectForBulk(final BrokerAddress address, final Lane lane)
    {
        return connect(address, lane);
    }

    /**
     * Start to listen to the shared stream of a broker, without waiting. Any thread; may allocate.
     *
     * @param channel the {@link SharedStreamSink#channel()} of that broker.
     * @return null if this transport cannot listen to shared streams.
     */
    default SharedStreamSource join(final BrokerAddress address, final String channel)
    {
        return null;
    }

    /** False if a broker is known to run on another host, so that its monotonic clock is not that of the client. */
    default boolean mayShareClock(final BrokerAddress address)
    {
        return true;
    }

    /** The process in which the transport runs. */
    default ClientProcess process()
    {
        return ClientProcess.UNKNOWN;
    }

    /** Of the client's credentials; null without them. Any thread. */
    default Identity identity()
    {
        return null;
    }

    /** False if all frames are known to arrive as datagrams. Any thread. */
    default boolean mayShareMemory()
    {
        return true;
    }

    /** Open a probe of the port of a broker that a link has reached. */
    default PortProbe probe(final BrokerAddress address)
    {
        return PortProbe.NONE;
    }

    /** For one thread that polls the links. It cannot be armed while frames flow. */
    default Doorbell doorbell()
    {
        return Doorbell.NONE;
    }

    /**
     * Release everything, with all links.
     */
    @Override
    void close();
}
