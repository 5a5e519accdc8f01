package io.perigee.client.internal;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;

/**
 * The transport of another client, for light traffic: it takes no links for bulk, which only one client of a process
 * gets.
 *
 * @param owner which its client closes.
 */
public record BorrowedTransport(ClientTransport owner) implements ClientTransport
{
    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return owner.connect(address, lane);
    }

    @Override
    public boolean mayShareClock(final BrokerAddress address)
    {
        return owner.mayShareClock(address);
    }

    @Override
    public boolean mayShareMemory()
    {
        return owner.mayShareMemory();
    }

    @Override
    public void close()
    {
    }
}
