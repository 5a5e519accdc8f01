package io.perigee.client.internal.shared;

import io.perigee.platform.idle.Doorbell;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.ForwardingTransport;
import io.perigee.transport.Lane;

/**
 * The transport of another client or of the process. It takes no links for bulk, which only one client of a process
 * gets, and has no doorbell, which only one thread may arm.
 */
public final class BorrowedTransport extends ForwardingTransport
{
    private final Runnable onClose;

    /** @param onClose runs instead of closing the owner. */
    public BorrowedTransport(final ClientTransport owner, final Runnable onClose)
    {
        super(owner);
        this.onClose = onClose;
    }

    @Override
    public ClientLink connectForBulk(final BrokerAddress address, final Lane lane)
    {
        return connect(address, lane);
    }

    @Override
    public Doorbell doorbell()
    {
        return Doorbell.NONE;
    }

    @Override
    public void close()
    {
        onClose.run();
    }
}
