package io.perigee.nameserver;

import io.perigee.platform.address.HostNames;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.DatagramPort;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.NanoClock;

import java.net.InetSocketAddress;
import java.util.BitSet;
import java.util.concurrent.TimeUnit;

/**
 * Keeps a broker registered with all its NameServers. It registers at the start and whenever the topics change, sends
 * heartbeats in between, and unregisters when it closes. Unreachable NameServers do not delay the others. The host of
 * one that does not answer is resolved again every few seconds, because it may have moved, or be known only later.
 */
public final class RegistrationAgent implements Agent
{
    private static final long RESOLVE_INTERVAL_NS = TimeUnit.SECONDS.toNanos(5);
    /** A lookup that takes longer is reported. */
    private static final long SLOW_LOOKUP_NS = TimeUnit.SECONDS.toNanos(2);
    /** Longest time for which a NameServer that is away delays the start of a broker. */
    private static final long FIRST_ATTEMPT_NS = TimeUnit.SECONDS.toNanos(2);

    private final RegistrationContext context;
    private final NanoClock nanoClock;
    /** Where the registrations are connected; null while the host is not known. */
    private final InetSocketAddress[] addresses;
    private final Registration[] registrations;
    /** The NameServers whose lookups have no answer yet. */
    private final BitSet resolving = new BitSet();
    /** The NameServers that were reported to have no address. */
    private final BitSet reported = new BitSet();
    private final long startNs;
    private long nextResolveNs;
    private long firstAttemptNs;
    private volatile boolean hasAttempted;
    private volatile int registeredCount;

    /**
     * Create an agent.
     *
     * @param context with all settings; it is concluded here.
     */
    public RegistrationAgent(final RegistrationContext context)
    {
        context.conclude();
        this.context = context;
        nanoClock = context.nanoClock();
        startNs = nanoClock.nanoTime();
        firstAttemptNs = startNs;
        addresses = new InetSocketAddress[context.nameServers().size()];
        registrations = new Registration[addresses.length];
        for (int i = 0; i < registrations.length; i++)
        {
            connect(i);
        }
        nextResolveNs = nanoClock.nanoTime() + RESOLVE_INTERVAL_NS;
    }

    @Override
    public int doWork()
    {
        final long nowNs = nanoClock.nanoTime();
        if (nowNs - nextResolveNs >= 0)
        {
            nextResolveNs = nowNs + RESOLVE_INTERVAL_NS;
            resolveSilent();
        }
        for (int i = resolving.nextSetBit(0); i >= 0; i = resolving.nextSetBit(i + 1))
        {
            connect(i);
        }

        int workCount = 0;
        int registered = 0;
        for (final Registration registration : registrations)
        {
            if (null != registration)
            {
                workCount += registration.perform(nowNs);
                registered += registration.isRegistered() ? 1 : 0;
            }
        }

        if (registered != registeredCount)
        {
            registeredCount = registered;
        }
        if (!hasAttempted)
        {
            // Nothing is sent before the broker has read its log.
            firstAttemptNs = 0 == context.term().getAsLong() ? nowNs : firstAttemptNs;
            hasAttempted = registrations.length == registered || nowNs - firstAttemptNs >= FIRST_ATTEMPT_NS;
        }

        return workCount;
    }

    @Override
    public void onClose()
    {
        CloseHelper.closeAll(registrations);
    }

    @Override
    public String roleName()
    {
        return "perigee-registration";
    }

    /**
     * Number of NameServers that have all topics of the broker. May be called by any thread.
     *
     * @return the count, at most that of the NameServers.
     */
    public int registeredCount()
    {
        return registeredCount;
    }

    /** Changes whenever there is something new to register. Any thread; it does not allocate. */
    public long changeCount()
    {
        return context.topics().version() + context.topics().placements().committed().version() +
            context.term().getAsLong() + context.leaderTerm().getAsLong();
    }

    /** Whether every NameServer has accepted the first registration, or had its time. Any thread. */
    public boolean hasAttempted()
    {
        return hasAttempted;
    }

    private void resolveSilent()
    {
        for (int i = 0; i < registrations.length; i++)
        {
            if (null == registrations[i] || !registrations[i].isRegistered() || registrations[i].isSilent())
            {
                connect(i);
            }
        }
    }

    /** Connect to a NameServer whose address is new. */
    private void connect(final int index)
    {
        final InetSocketAddress address = context.transport().resolve(context.nameServers().get(index));
        resolving.set(index, null != address && address.isUnresolved());
        if (null == address || address.isUnresolved())
        {
            reportMissingAddress(index);
        }
        else if (!address.equals(addresses[index]))
        {
            final DatagramPort port = context.transport().connect(address);
            final Registration former = registrations[index];
            CloseHelper.close(former);
            addresses[index] = address;
            registrations[index] = new Registration(context, address, port);
            if (null != former)
            {
                registrations[index].continueFrom(former, RESOLVE_INTERVAL_NS);
            }
        }
    }

    private void reportMissingAddress(final int index)
    {
        final boolean isEarly = resolving.get(index) && nanoClock.nanoTime() - startNs < SLOW_LOOKUP_NS;
        if (null == addresses[index] && !isEarly && !reported.get(index))
        {
            reported.set(index);
            final InetSocketAddress name = context.nameServers().get(index);
            context.warningHandler().accept(ErrorCode.NAMESERVER_UNREACHABLE.label() + ": the host of NameServer " +
                HostPort.text(name.getHostString(), name.getPort()) + " is not known yet: trying again. " +
                (resolving.get(index) ? HostNames.NO_ANSWER : "Correct the name, or add it to DNS") + ".");
        }
    }
}
