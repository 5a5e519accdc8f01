package io.perigee.transport;

import io.perigee.platform.idle.Doorbell;
import io.perigee.protocol.access.Identity;

/**
 * Passes each call to another transport. A subclass overrides the calls that it changes, and defines what closing does.
 */
public abstract class ForwardingTransport implements ClientTransport
{
    private final ClientTransport target;

    protected ForwardingTransport(final ClientTransport target)
    {
        this.target = target;
    }

    protected final ClientTransport target()
    {
        return target;
    }

    @Override
    public ClientLink connect(final BrokerAddress address, final Lane lane)
    {
        return target.connect(address, lane);
    }

    @Override
    public ClientLink connectForBulk(final BrokerAddress address, final Lane lane)
    {
        return target.connectForBulk(address, lane);
    }

    @Override
    public SharedStreamSource join(final BrokerAddress address, final String channel)
    {
        return target.join(address, channel);
    }

    @Override
    public boolean mayShareClock(final BrokerAddress address)
    {
        return target.mayShareClock(address);
    }

    @Override
    public Identity identity()
    {
        return target.identity();
    }

    @Override
    public ClientProcess process()
    {
        return target.process();
    }

    @Override
    public boolean mayShareMemory()
    {
        return target.mayShareMemory();
    }

    @Override
    public PortProbe probe(final BrokerAddress address)
    {
        return target.probe(address);
    }

    @Override
    public Doorbell doorbell()
    {
        return target.doorbell();
    }
}
