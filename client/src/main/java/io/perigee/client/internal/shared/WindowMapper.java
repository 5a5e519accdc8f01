package io.perigee.client.internal.shared;

import org.agrona.concurrent.UnsafeBuffer;

/**
 * Maps the tail window of a broker for reading. A simulation replaces the file system here.
 */
public interface WindowMapper
{
    /**
     * Map the start of a file.
     *
     * @return null if the file cannot be read, or is shorter.
     */
    UnsafeBuffer map(String path, int lengthBytes);

    /** The copies for a reader of the last result of {@link #map}. By default it shares them with no other reader. */
    default WindowCopies copies()
    {
        return new WindowCopies();
    }

    /** Release a result of {@link #map}. */
    void unmap(UnsafeBuffer mapping);

    /** Free the mappings that were kept after their last {@link #unmap}. By default none is kept. */
    default void freeUnused()
    {
    }
}
