package io.perigee.broker.everything.fault;

import io.perigee.broker.everything.workload.Workload;
import io.perigee.broker.everything.world.Application;

import java.util.Optional;
import java.util.function.Consumer;

/** A client is killed or shuts down. A new process takes its place in a later round. */
final class ClientEnd extends Fault
{
    private final Consumer<Application> end;

    ClientEnd(final Scene scene, final Consumer<Application> end)
    {
        super(scene);
        this.end = end;
    }

    @Override
    public boolean inject()
    {
        final Optional<Application> client = drawClient(Workload::mayEnd);
        client.ifPresent(end);
        return client.isPresent();
    }
}
