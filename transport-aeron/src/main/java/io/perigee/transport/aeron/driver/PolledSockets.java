package io.perigee.transport.aeron.driver;

import org.agrona.concurrent.Agent;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;

/**
 * Replaces the lists of sockets in Aeron's sender and receiver. Those create an iterator in each step, which C2 removes
 * only in some JVMs; in the others a polling client makes about 10 MB of garbage a second. This list reuses one
 * iterator, so only one loop may run over it at a time.
 */
@SuppressWarnings("serial")
final class PolledSockets extends ArrayList<Object> implements Iterator<Object>
{
    private int next;

    private PolledSockets(final Collection<?> sockets)
    {
        super(sockets);
    }

    /** Before the first step of the agents. */
    static void install(final Agent sender, final Agent receiver)
    {
        replace(sender, AeronMember.SENDER_POLLER, AeronMember.SENDER_SOCKETS);
        replace(receiver, AeronMember.RECEIVER_POLLER, AeronMember.RECEIVER_SOCKETS);
    }

    @Override
    public Iterator<Object> iterator()
    {
        next = 0;
        return this;
    }

    @Override
    public boolean hasNext()
    {
        return next < size();
    }

    @Override
    public Object next()
    {
        return get(next++);
    }

    private static void replace(final Agent agent, final AeronMember pollerField, final AeronMember listField)
    {
        try
        {
            final Object poller = pollerField.field().get(agent);
            final Field list = listField.field();
            list.set(poller, new PolledSockets((Collection<?>)list.get(poller)));
        }
        catch (final ReflectiveOperationException | RuntimeException ignore)
        {
            // An application may bring another version of Aeron, which then keeps its own list.
        }
    }
}
