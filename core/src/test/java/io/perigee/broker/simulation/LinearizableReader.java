package io.perigee.broker.simulation;

import io.perigee.client.Admin;
import io.perigee.client.AdminRequest;
import io.perigee.client.PerigeeClient;
import io.perigee.sim.TraceKind;

import java.util.concurrent.TimeUnit;

/** Queries the end of a queue again and again: it must cover all that any client had observed before the query. */
final class LinearizableReader implements ClientProcess.Program
{
    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(15);

    final ClientProcess process;
    private final RaftSet set;
    private Admin admin;
    private AdminRequest request;
    private long observedLength;
    private long nextNs;

    LinearizableReader(final RaftSet set, final int number)
    {
        this.set = set;
        process = new ClientProcess(set.simulation, set.network, set.swarm, "admin-" + number, number, this);
    }

    @Override
    public void start(final PerigeeClient client)
    {
        admin = client.admin();
    }

    @Override
    public int step()
    {
        if (null == request && set.simulation.nowNs() >= nextNs)
        {
            observedLength = set.history.queue(0).length();
            request = admin.requestMaxOffset(1, 0);
        }
        final int workCount = admin.poll();
        if (null != request && request.isDone())
        {
            // The consume queues of a full disk may be behind.
            if (observedLength > Math.max(0, request.queueOffset()) && !set.hasFullDisks)
            {
                throw new AssertionError("stale read: " + request.status() + " " + request.queueOffset() +
                    " after " + observedLength + " at " + set.members);
            }
            set.simulation.trace().record(TraceKind.LINEARIZABLE_READ, process.actor().id(), request.queueOffset());
            request = null;
            nextNs = set.simulation.nowNs() + PAUSE_NS;
        }

        return workCount;
    }

    @Override
    public void died()
    {
        request = null;
    }
}
