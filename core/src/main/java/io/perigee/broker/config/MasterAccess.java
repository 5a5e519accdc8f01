package io.perigee.broker.config;

import io.perigee.transport.ClientTransport;
import io.perigee.transport.DatagramTransport;

import java.net.InetSocketAddress;
import java.util.List;

/**
 * How a slave finds and reaches its master. The broker closes none of it.
 *
 * @param links       to the master.
 * @param datagrams   to NameServers.
 * @param nameServers that the master registers with.
 */
public record MasterAccess(ClientTransport links, DatagramTransport datagrams, List<InetSocketAddress> nameServers)
{
}
