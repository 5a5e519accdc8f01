package io.perigee.server.command;

import io.perigee.client.ClientContext;
import io.perigee.client.Outputs;
import io.perigee.client.PerigeeClient;
import io.perigee.client.Service;
import io.perigee.client.ServiceInstance;
import io.perigee.client.Subscription;
import io.perigee.journal.record.RecordView;

import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** The service "offsets", which lists the queue offsets of the orders that it has applied since its snapshot. */
final class OffsetService implements Service
{
    private final List<Long> offsets = new ArrayList<>();

    /** Run an instance until it has applied a number of orders. */
    static List<Long> runUntil(final String nameServer, final int count)
    {
        final OffsetService service = new OffsetService();
        try (PerigeeClient client = PerigeeClient.connect(new ClientContext().nameServers(nameServer));
            ServiceInstance instance = client.addService("offsets", new Subscription().topic("orders"), service))
        {
            instance.awaitReady(Duration.ofSeconds(30));
            while ((service.offsets.size() < count || !instance.isConfirmed()) && !Thread.interrupted())
            {
                instance.poll();
                Thread.yield();
            }
        }

        return service.offsets;
    }

    @Override
    public void onMessage(final RecordView message, final Outputs out)
    {
        offsets.add(message.queueOffset());
    }

    @Override
    public void save(final OutputStream state)
    {
    }

    @Override
    public void load(final InputStream state)
    {
        offsets.clear();
    }
}
