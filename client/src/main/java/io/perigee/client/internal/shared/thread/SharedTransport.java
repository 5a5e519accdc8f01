package io.perigee.client.internal.shared.thread;

import io.perigee.client.LinkSharing;
import io.perigee.client.internal.shared.BorrowedTransport;
import io.perigee.client.internal.shared.SharedTable;
import io.perigee.client.internal.shared.StreamSharing;
import io.perigee.platform.idle.Doorbell;
import io.perigee.protocol.access.Identity;
import io.perigee.transport.BrokerAddress;
import io.perigee.transport.ClientLink;
import io.perigee.transport.ClientProcess;
import io.perigee.transport.ClientTransport;
import io.perigee.transport.Lane;
import io.perigee.transport.SharedStreamSource;
import io.perigee.transport.TransportException;
import io.perigee.transport.aeron.AeronClientContext;
import io.perigee.transport.aeron.AeronClientTransport;
import io.perigee.transport.aeron.driver.DriverDirectories;
import io.perigee.transport.aeron.driver.MediaDriverContext;
import io.perigee.transport.mux.MuxClientTransport;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.concurrent.SystemEpochClock;

import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The transport of the producers and consumers of a process: one Aeron client for each media driver, and one trunk for
 * each broker and lane. The first of them opens it, and the last one closes it.
 */
public final class SharedTransport
{
    /** For the own media driver and the first links; each link checks for its own memory. */
    private static final long MIN_SHARED_MEMORY_BYTES = 24L * 1024 * 1024;
    /** Own links of five publishers and five subscribers to a Raft group need about that. */
    private static final long SCARCE_MEMORY_BYTES = 256L * 1024 * 1024;
    private static final int COUNTERS_LENGTH = 1024 * 1024;
    /** Holds eight of the longest datagrams. */
    private static final int TRUNK_TERM_LENGTH = 512 * 1024;

    private final MuxClientTransport transport;
    private final List<Object> settings;
    private final SharedTable<AutoCloseable> streams = new SharedTable<>();
    /** The one client whose publishers have links of their own: usually all producers of a process are that client. */
    private final AtomicReference<Lease> bulkLease = new AtomicReference<>();

    private SharedTransport(final AeronClientContext context, final List<Object> settings)
    {
        this.settings = settings;
        context.set(AeronClientContext.REQUEST_TERM_LENGTH, TRUNK_TERM_LENGTH).driver()
            .set(MediaDriverContext.MIN_SHARED_MEMORY, MIN_SHARED_MEMORY_BYTES)
            .set(MediaDriverContext.COUNTERS_LENGTH, COUNTERS_LENGTH);
        this.transport = new MuxClientTransport(AeronClientTransport.launch(context), context.nanoClock());
    }

    /** Read for all clients, and wake those that have got frames. Returns 0 unless a trunk is connecting. */
    static int pollAll()
    {
        int workCount = 0;
        for (final SharedTransport shared : SystemRuntime.INSTANCE.transports.values())
        {
            workCount += shared.transport.poll();
        }
        return workCount;
    }

    /** One thread cannot wait for several transports, which only different credentials or settings lead to. */
    static Doorbell doorbell()
    {
        final List<SharedTransport> all = SystemRuntime.INSTANCE.transports.values();
        return 1 == all.size() ? all.get(0).transport.doorbell() : Doorbell.NONE;
    }

    /**
     * The transport for a further client.
     *
     * @param credentials null for those of the setting, if any.
     * @throws IllegalArgumentException if a setting is not valid.
     */
    public static Lease lease(final Path credentials)
    {
        return acquire(newContext(credentials)).new Lease();
    }

    /** The transport for a client of the low-latency API. */
    static ClientTransport launch(final AeronClientContext context, final LinkSharing sharing)
    {
        final boolean isShared = LinkSharing.SHARED == sharing || LinkSharing.AUTO == sharing &&
            DriverDirectories.totalBytes(context.driver().get(MediaDriverContext.DIRECTORY)) < SCARCE_MEMORY_BYTES;
        if (!isShared)
        {
            return AeronClientTransport.launch(context);
        }

        // The lease is hidden, so that no thread of the process polls for this client.
        final Lease lease = acquire(context).new Lease();
        return new BorrowedTransport(lease, lease::close);
    }

    private static SharedTransport acquire(final AeronClientContext context)
    {
        final List<Object> settings = List.of(
            null == context.security() ? identityKey(() -> context) : context.security(),
            context.get(AeronClientContext.CHANNEL),
            context.get(AeronClientContext.ADDRESS_MAP),
            context.get(AeronClientContext.SEND_TERM_LENGTH),
            context.get(AeronClientContext.UDP_MTU_LENGTH),
            context.get(AeronClientContext.UDP_THREADING),
            context.driver().get(MediaDriverContext.DIRECTORY),
            context.driver().get(MediaDriverContext.IS_EXTERNAL));
        return SystemRuntime.INSTANCE.transports.acquire(settings, () -> new SharedTransport(context, settings));
    }

    /**
     * Equal for clients that may share links: they name the same file, and found the same principal in it.
     *
     * @param credentials null for those of the setting, if any.
     */
    public static Object identityKey(final Path credentials)
    {
        return identityKey(() -> newContext(credentials));
    }

    private static Object identityKey(final Supplier<AeronClientContext> context)
    {
        try
        {
            final String name = context.get().get(AeronClientContext.CREDENTIALS);
            final Path file = Path.of(name).toAbsolutePath();
            return name.isEmpty() ? name : List.of(file,
                new CredentialsFile(file, SystemEpochClock.INSTANCE, (warning) -> {}).current().identity().principal());
        }
        catch (final TransportException | IllegalArgumentException ex)
        {
            return new Object(); // The launch of its own transport reports the reason.
        }
    }

    private static AeronClientContext newContext(final Path credentials)
    {
        final AeronClientContext context = new AeronClientContext();
        return null == credentials ? context :
            context.set(AeronClientContext.CREDENTIALS, credentials.toAbsolutePath().toString());
    }

    /** The transport as one client has it. Closing it ends the links of that client. */
    public final class Lease implements ClientTransport, StreamSharing
    {
        private final List<Runnable> wakes = new CopyOnWriteArrayList<>();
        private final AtomicInteger streamReaders = new AtomicInteger();
        private volatile ClientLink[] links = {};
        private boolean isScratch;
        private boolean isClosed;

        @Override
        public ClientLink connect(final BrokerAddress address, final Lane lane)
        {
            return add(transport.connect(address, lane, this::wake));
        }

        @Override
        public ClientLink connectForBulk(final BrokerAddress address, final Lane lane)
        {
            final boolean isGranted = isScratch || bulkLease.compareAndSet(null, this) || this == bulkLease.get();
            return isGranted ? add(transport.connectForBulk(address, lane)) : connect(address, lane);
        }

        /** A client of a warm-up gets links for bulk too, and leaves that right to the application's first client. */
        public Lease isScratch(final boolean isOfWarmUp)
        {
            isScratch = isOfWarmUp;
            return this;
        }

        @Override
        public SharedStreamSource join(final BrokerAddress address, final String channel)
        {
            return transport.join(address, channel);
        }

        @Override
        public SharedTable<AutoCloseable> streams()
        {
            return streams;
        }

        @Override
        public ClientTransport lendTransport()
        {
            final Lease lease = SystemRuntime.INSTANCE.transports.acquire(settings, () -> SharedTransport.this)
                .new Lease();
            return new BorrowedTransport(lease, lease::close);
        }

        @Override
        public void onReading(final boolean isReading)
        {
            streamReaders.addAndGet(isReading ? 1 : -1);
        }

        @Override
        public Identity identity()
        {
            return transport.identity();
        }

        @Override
        public ClientProcess process()
        {
            return transport.process();
        }

        @Override
        public boolean mayShareClock(final BrokerAddress address)
        {
            return transport.mayShareClock(address);
        }

        @Override
        public synchronized void close()
        {
            if (!isClosed)
            {
                isClosed = true;
                Arrays.stream(links).forEach(ClientLink::close);
                bulkLease.compareAndSet(this, null);
                if (SystemRuntime.INSTANCE.transports.release(SharedTransport.this))
                {
                    transport.close();
                }
            }
        }

        /** Add what any thread runs when frames have arrived for the client. */
        void onFrames(final Runnable wake)
        {
            wakes.add(wake);
        }

        /**
         * Whether the client has frames that it has not read, or links that are connecting or do not wake it.
         *
         * @param hasDoorbell which reports the frames of links that are no branches.
         */
        boolean needsPolling(final boolean hasDoorbell)
        {
            for (final ClientLink link : links)
            {
                if (!link.isClosed() &&
                    (MuxClientTransport.isBranch(link) ? link.hasUnread() || !link.isConnected() : !hasDoorbell))
                {
                    return true;
                }
            }
            return !hasDoorbell && streamReaders.get() > 0;
        }

        private void wake()
        {
            wakes.forEach(Runnable::run);
        }

        private synchronized ClientLink add(final ClientLink link)
        {
            links = Stream.concat(Arrays.stream(links).filter((other) -> !other.isClosed()), Stream.of(link))
                .toArray(ClientLink[]::new);
            if (isClosed)
            {
                link.close();
            }
            return link;
        }
    }
}
