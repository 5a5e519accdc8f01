package io.perigee.client.internal.shared.testing;

import io.perigee.client.ClientContext;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** Learns of each client that starts in this process, in the thread that starts it. */
public interface ClientObserver
{
    /** Empty outside tests. */
    List<ClientObserver> ALL = new CopyOnWriteArrayList<>();

    /**
     * A client has started. A producer or consumer is reported after the PerigeeClient that it uses.
     *
     * @param client as the application has it.
     * @param isOpen false once it is closed or shut down.
     */
    void onStarted(Object client, ClientContext context, BooleanSupplier isOpen);

    /** Where a client keeps its files instead of the home directory; null if this observer does not own the client. */
    Path directory(ClientContext context);
}
