package io.perigee.client.internal.shared;

import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientProcess;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;

/**
 * The transport of another client or of the process. It takes no links for bulk, which only one client of a process
 * gets.
 *
 * @param owner   of the links.
 * @param onClose runs instead of closing the owner.
 */
public record BorrowedTransport(ClientTransport owner, Runnable onClose) implements ClientTransport
{
    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return owner.connect(address, lane);
    }

    @Override
    public ClientProcess process()
    {
        return owner.process();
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
        onClose.run();
    }
}
