package io.perigee.transport;

import io.perigee.platform.address.HostNames;

import java.net.InetSocketAddress;

/**
 * Datagrams between clients, brokers and NameServers: one question, one answer, no state.
 */
public interface DatagramTransport
{
    /**
     * Open a port that receives from any address.
     *
     * @param local address to bind to; port 0 chooses one.
     * @return the port.
     * @throws java.io.UncheckedIOException if the address cannot be bound.
     */
    DatagramPort bind(InetSocketAddress local);

    /**
     * Open a port for one address only, which detects that no socket is bound there.
     *
     * @param remote the only address to send to and receive from.
     * @return the port.
     * @throws java.io.UncheckedIOException if no port can be opened.
     */
    DatagramPort connect(InetSocketAddress remote);

    /**
     * Resolve the host of an address, again if it was resolved before: a server may have moved. Never waits.
     *
     * @return the address to connect to; null if the host is not known; an unresolved one while DNS has not answered.
     */
    default InetSocketAddress resolve(final InetSocketAddress address)
    {
        return HostNames.SYSTEM.resolve(address.getHostString(), address.getPort());
    }
}
