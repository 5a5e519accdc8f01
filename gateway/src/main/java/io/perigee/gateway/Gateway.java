package io.perigee.gateway;

import io.perigee.client.ClientContext;
import io.perigee.client.PerigeeClient;
import io.perigee.client.PerigeeException;
import io.perigee.gateway.access.AccessControl;
import io.perigee.gateway.cluster.Cluster;
import io.perigee.gateway.cluster.Ports;
import io.perigee.gateway.loop.Loop;
import io.perigee.gateway.remoting.RemotingServer;
import io.perigee.platform.address.HostPort;
import io.perigee.protocol.access.EncodedPolicy;
import org.agrona.CloseHelper;

import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves unmodified RocketMQ clients: they use {@link #address()} as their NameServer. Thread-safe.
 */
public final class Gateway implements AutoCloseable
{
    private static final long STATUS_TIMEOUT_S = 3;

    /** The NameServer's port waits this long for the brokers. A client's request times out after 3 s. */
    private static final long FIRST_CONTACT_WAIT_MS = 1000;

    private final Loop loop;
    private final String address;
    private final Supplier<GatewayStatus> status;
    private final AccessControl access;

    /**
     * Runs on the loop.
     */
    private Gateway(final GatewayContext context, final Loop loop)
    {
        this.loop = loop;
        final PerigeeClient client = PerigeeClient.connect(context.client());
        loop.onClose(client::close);

        final Ports ports = context.newPorts(loop, client);
        final ServerSocketChannel nameServer = ports.bind(context.get(GatewayContext.PORT));
        loop.onClose(() -> CloseHelper.quietClose(nameServer));
        final InetSocketAddress advertised = ports.addressOf(nameServer);
        address = HostPort.text(advertised.getHostString(), advertised.getPort());

        final Cluster cluster = new Cluster(loop, client, ports, address);
        final RemotingServer server =
            new RemotingServer(
                loop, context.get(GatewayContext.MAX_CONNECTIONS), context.get(GatewayContext.MAX_BUFFERED));
        final GatewayFeatures features = new GatewayFeatures(context, loop, cluster, server);
        access = features.access;
        status = () -> GatewayStatus.of(cluster, server, features);

        // A request that needs a broker would be refused before the first contact.
        final CompletableFuture<Void> contact = new CompletableFuture<>();
        contact.thenRun(() -> loop.execute(() -> features.requests.serve(server, nameServer, null)));
        cluster.route("", (code, route) -> access.whenAllReady(() -> contact.complete(null)));
        loop.after(FIRST_CONTACT_WAIT_MS, () -> contact.complete(null));
        cluster.onBroker((broker) -> access.whenReady(
            broker, () -> broker.sockets().forEach((socket) -> features.requests.serve(server, socket, broker))));
    }

    /**
     * Start to listen. The NameServers and brokers may start later.
     *
     * @throws IllegalArgumentException if a setting is not valid.
     * @throws PerigeeException         if the port is taken, or the client cannot be set up.
     */
    public static Gateway launch(final GatewayContext context)
    {
        final ClientContext client = context.conclude().client();
        final Loop loop =
            new Loop(client.nanoClock(), client.epochClock(), context.errorHandler(), context.noticeHandler());
        loop.start();
        try
        {
            return CompletableFuture.supplyAsync(() -> new Gateway(context, loop), loop).join();
        }
        catch (final CompletionException ex)
        {
            loop.close();
            throw ex.getCause() instanceof final RuntimeException cause ? cause : ex;
        }
    }

    /**
     * HOST:PORT of the gateway as a NameServer.
     */
    public String address()
    {
        return address;
    }

    /**
     * Waits for the loop.
     *
     * @throws CompletionException if that is stalled.
     */
    public GatewayStatus status()
    {
        return CompletableFuture.supplyAsync(status, loop).orTimeout(STATUS_TIMEOUT_S, TimeUnit.SECONDS).join();
    }

    /**
     * The policy of the first broker that has one, as it was read last.
     */
    public EncodedPolicy policy()
    {
        return access.policy();
    }

    /**
     * Close all connections and sessions. Idempotent.
     */
    @Override
    public void close()
    {
        loop.close();
    }
}
