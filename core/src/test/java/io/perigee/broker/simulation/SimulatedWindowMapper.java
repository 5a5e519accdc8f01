package io.perigee.broker.simulation;

import io.perigee.client.internal.shared.WindowCopies;
import io.perigee.client.internal.shared.WindowMapper;
import io.perigee.journal.record.WindowLayout;
import io.perigee.journal.storage.SimulatedNode;
import io.perigee.journal.storage.SimulatedStorageIo;
import io.perigee.journal.storage.StorageFile;
import org.agrona.concurrent.UnsafeBuffer;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Maps the window in the simulated storage of a broker, for one subscriber.
 */
public final class SimulatedWindowMapper implements WindowMapper
{
    /** All readers of a storage share their copies, as if they were in one process. */
    private static final Map<SimulatedStorageIo, WindowCopies> COPIES =
        Collections.synchronizedMap(new WeakHashMap<>());

    private final Supplier<SimulatedStorageIo> storages;
    private SimulatedStorageIo storage;
    private Path path;
    private SimulatedNode node;
    private UnsafeBuffer mapping;
    private long epoch;

    /**
     * @param storages gives the storage of the subscriber's broker.
     */
    public SimulatedWindowMapper(final Supplier<SimulatedStorageIo> storages)
    {
        this.storages = storages;
    }

    @Override
    public UnsafeBuffer map(final String name, final int lengthBytes)
    {
        storage = storages.get();
        path = Path.of(name);
        if (!hasFile(lengthBytes))
        {
            return null;
        }
        mapping = new UnsafeBuffer(0, 0);
        look(lengthBytes);
        epoch = mapping.getLong(epochOffset());

        return mapping;
    }

    @Override
    public WindowCopies copies()
    {
        return COPIES.computeIfAbsent(storage, (any) -> new WindowCopies());
    }

    @Override
    public void unmap(final UnsafeBuffer unmapped)
    {
        unmapped.wrap(0, 0);
        mapping = null;
    }

    /** The storage copies its files when a process ends. A real mapping shows what the next broker writes. */
    public void followRestart()
    {
        if (null != mapping && hasFile(mapping.capacity()) && node != storage.nodeOf(path) && epoch != storedEpoch())
        {
            look(mapping.capacity());
        }
    }

    /** Fail if the broker that was mapped still runs, and has not committed a message. */
    void checkCommitted(final long position, final LongSupplier commitPosition)
    {
        final boolean isSameBroker = null != mapping && storage.exists(path) && node == storage.nodeOf(path) &&
            epoch == mapping.getLong(epochOffset());
        if (isSameBroker && position >= commitPosition.getAsLong())
        {
            throw new AssertionError("a direct reader got the message at " + position +
                " when the log is committed up to " + commitPosition.getAsLong());
        }
    }

    private boolean hasFile(final int lengthBytes)
    {
        return storage.exists(path) && storage.nodeOf(path).length() >= lengthBytes;
    }

    private void look(final int lengthBytes)
    {
        node = storage.nodeOf(path);
        try (StorageFile file = storage.open(path))
        {
            mapping.wrap(file.map(0, lengthBytes).buffer());
        }
    }

    private long storedEpoch()
    {
        final ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        try (StorageFile file = storage.open(path))
        {
            file.read(epochOffset(), bytes);
        }

        return bytes.getLong(0);
    }

    private int epochOffset()
    {
        return mapping.capacity() - WindowLayout.HEADER_LENGTH + WindowLayout.EPOCH_OFFSET;
    }
}
