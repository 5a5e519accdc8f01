package io.perigee.broker.config;

import io.perigee.transport.ClientTransport;
import io.perigee.transport.DatagramTransport;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.random.RandomGenerator;

/**
 * How a replica finds and reaches the others. The broker closes none of it.
 *
 * @param links       to the master.
 * @param datagrams   to NameServers.
 * @param nameServers that the master registers with.
 * @param random      for election timeouts; different at each start.
 */
public record MasterAccess(
    ClientTransport links, DatagramTransport datagrams, List<InetSocketAddress> nameServers, RandomGenerator random)
{
}
