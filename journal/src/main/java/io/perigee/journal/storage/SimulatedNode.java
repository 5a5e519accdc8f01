package io.perigee.journal.storage;

import org.agrona.collections.Int2ObjectHashMap;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Collectors;

/**
 * A file or directory of the simulated storage, with its page cache and its pages on the device.
 */
public final class SimulatedNode
{
    static final int PAGE_LENGTH = 4096;
    private static final byte[] NEVER_FORCED = new byte[PAGE_LENGTH];

    private final boolean isDirectory;
    private final Int2ObjectHashMap<byte[]> durablePages = new Int2ObjectHashMap<>();
    /** Pages whose force failed: marked clean, but not on the device. */
    private final Int2ObjectHashMap<byte[]> lostPages = new Int2ObjectHashMap<>();
    /** What pages held since they were last forced, oldest first: the kernel writes them back whenever it likes. */
    private final Int2ObjectHashMap<List<byte[]>> earlierPages = new Int2ObjectHashMap<>();
    private final BitSet allocatedPages = new BitSet();
    private final BitSet unreadablePages = new BitSet();
    /** Pages that may have changed since {@link #rememberMapped()}, other than through a mapping. */
    private final BitSet changedPages = new BitSet();
    private boolean isMappingUsed;
    private byte[] image = new byte[PAGE_LENGTH];
    private int length;
    private int durableLength;
    /** Mappings to update when the image moves. */
    private final List<Runnable> mappings = new ArrayList<>();

    SimulatedNode()
    {
        this(false);
    }

    private SimulatedNode(final boolean isDirectory)
    {
        this.isDirectory = isDirectory;
    }

    static SimulatedNode newDirectory()
    {
        return new SimulatedNode(true);
    }

    boolean isDirectory()
    {
        return isDirectory;
    }

    public int length()
    {
        return length;
    }

    int durableLength()
    {
        return durableLength;
    }

    long allocatedBytes()
    {
        return (long)allocatedPages.cardinality() * PAGE_LENGTH;
    }

    /** Bytes of a range that have no disk space yet. */
    long unallocatedBytes(final int position, final int rangeLength)
    {
        long bytes = 0;
        for (int page = position / PAGE_LENGTH; page * PAGE_LENGTH < position + rangeLength; page++)
        {
            bytes += allocatedPages.get(page) ? 0 : PAGE_LENGTH;
        }
        return bytes;
    }

    void write(final int position, final ByteBuffer source)
    {
        final int writeLength = source.remaining();
        if (writeLength > 0)
        {
            checkReadable(position);
            checkReadable(position + writeLength);
            grow(position + writeLength);
            remember(position, position + writeLength);
            allocatedPages.set(position / PAGE_LENGTH, (position + writeLength - 1) / PAGE_LENGTH + 1);
            unreadablePages.clear(position / PAGE_LENGTH, (position + writeLength - 1) / PAGE_LENGTH + 1);
            source.get(image, position, writeLength);
            for (int page = position & -PAGE_LENGTH; page < position + writeLength; page += PAGE_LENGTH)
            {
                lostPages.remove(page);
                changedPages.set(page / PAGE_LENGTH);
            }
        }
    }

    /** Extend the file by zeros that have their disk space; the bytes that it takes. */
    long reserve(final int newLength)
    {
        final long reserved = unallocatedBytes(0, newLength);
        grow(newLength);
        allocatedPages.set(0, (newLength + PAGE_LENGTH - 1) / PAGE_LENGTH);
        return reserved;
    }

    /** A write that covers a page only partly reads it first. */
    private void checkReadable(final int bound)
    {
        if (0 != bound % PAGE_LENGTH && unreadablePages.get(bound / PAGE_LENGTH))
        {
            throw new JournalException(JournalException.Kind.FAILED, "cannot read page " + bound / PAGE_LENGTH);
        }
    }

    /** Make a page unreadable on the device until it is written as a whole. Mappings still show it. */
    public void makeUnreadable(final int position)
    {
        unreadablePages.set(position / PAGE_LENGTH);
    }

    int read(final int position, final ByteBuffer target)
    {
        final int readLength = Math.max(0, Math.min(target.remaining(), length - position));
        if (readLength > 0)
        {
            final int unreadable = unreadablePages.nextSetBit(position / PAGE_LENGTH);
            if (unreadable >= 0 && unreadable * PAGE_LENGTH < position + readLength)
            {
                target.put(image, position, Math.max(0, unreadable * PAGE_LENGTH - position));
                throw new JournalException(JournalException.Kind.FAILED, "cannot read page " + unreadable);
            }
            target.put(image, position, readLength);
        }
        return readLength;
    }

    /** Map a range; the listener is called now and whenever the image moves. */
    void map(final int position, final int mapLength, final Runnable mapping)
    {
        grow(position + mapLength);
        mapping.run();
        mappings.add(mapping);
        changedPages.set(0, (length + PAGE_LENGTH - 1) / PAGE_LENGTH);
    }

    /** A mapping has handed out its memory, so any page can change at any time from now on. */
    void onMappingUsed()
    {
        isMappingUsed = true;
    }

    ByteBuffer view(final int position, final int viewLength)
    {
        return ByteBuffer.wrap(image, position, viewLength).slice();
    }

    void force(final int position, final int rangeLength, final boolean isFailure)
    {
        final int end = Math.min(length, position + rangeLength);
        for (int page = position & -PAGE_LENGTH; page < end; page += PAGE_LENGTH)
        {
            final byte[] content = volatilePage(page);
            if (isFailure)
            {
                lostPages.put(page, content);
            }
            else if (!Arrays.equals(content, lostPages.get(page)))
            {
                lostPages.remove(page);
                earlierPages.remove(page);
                durablePages.put(page, content);
            }
        }
        if (!isFailure)
        {
            durableLength = length;
        }
    }

    /** Note what mapped pages hold now, as stores through a mapping are not seen. */
    void rememberMapped()
    {
        if (isMappingUsed)
        {
            remember(0, length);
        }
        else if (!mappings.isEmpty())
        {
            for (int page = changedPages.nextSetBit(0); page >= 0; page = changedPages.nextSetBit(page + 1))
            {
                remember(page * PAGE_LENGTH, (page + 1) * PAGE_LENGTH);
            }
            changedPages.clear();
        }
    }

    /** All that a page may hold on the device, oldest first: one version if it is certain. */
    List<byte[]> versions(final int position)
    {
        remember(position, position + 1);
        final List<byte[]> versions = new ArrayList<>();
        versions.add(durablePages.getOrDefault(position, NEVER_FORCED));
        versions.addAll(earlierPages.getOrDefault(position, List.of()));
        return versions;
    }

    /** Read from the device, past the page cache; pages that were never forced are zero. */
    int readDurable(final int position, final ByteBuffer target)
    {
        final int readLength = Math.max(0, Math.min(target.remaining(), durableLength - position));
        int done = 0;
        while (done < readLength)
        {
            final int offset = position + done & PAGE_LENGTH - 1;
            final int count = Math.min(readLength - done, PAGE_LENGTH - offset);
            final byte[] page = durablePages.get(position + done - offset);
            target.put(null == page ? NEVER_FORCED : page, offset, count);
            done += count;
        }
        return readLength;
    }

    byte[] volatilePage(final int position)
    {
        return Arrays.copyOfRange(image, position, position + PAGE_LENGTH);
    }

    void flipBit(final int position, final int bit)
    {
        image[position] ^= (byte)(1 << bit);
        changedPages.set(position / PAGE_LENGTH);
        final int page = position & -PAGE_LENGTH;
        durablePages.computeIfPresent(page, (key, content) -> flipped(content, position - page, bit));
        earlierPages.computeIfPresent(page, (key, versions) ->
            versions.stream().map((content) -> flipped(content, position - page, bit)).collect(Collectors.toList()));
    }

    /** A changed copy, as copies of this file share its pages. */
    private static byte[] flipped(final byte[] content, final int offset, final int bit)
    {
        final byte[] flipped = content.clone();
        flipped[offset] ^= (byte)(1 << bit);
        return flipped;
    }

    void swap(final int first, final int second, final int rangeLength)
    {
        for (int i = 0; i < rangeLength; i++)
        {
            final int difference = image[first + i] ^ image[second + i];
            for (int bit = 0; bit < Byte.SIZE; bit++)
            {
                if (0 != (difference >> bit & 1))
                {
                    flipBit(first + i, bit);
                    flipBit(second + i, bit);
                }
            }
        }
    }

    /** The file after a crash that left these bytes on the device. */
    SimulatedNode survivor(final byte[] content)
    {
        final SimulatedNode node = new SimulatedNode();
        node.grow(content.length);
        System.arraycopy(content, 0, node.image, 0, content.length);
        node.allocatedPages.or(allocatedPages);
        node.allocatedPages.clear((content.length + PAGE_LENGTH - 1) / PAGE_LENGTH, Integer.MAX_VALUE);
        node.force(0, content.length, false);
        return node;
    }

    /** The file as the next process opens it; pages stay clean or dirty. */
    SimulatedNode copy()
    {
        if (isDirectory)
        {
            return this;
        }
        final SimulatedNode node = new SimulatedNode();
        node.image = image.clone();
        node.length = length;
        node.durableLength = durableLength;
        // Several threads may copy one file, and putAll would share its iterator among them.
        durablePages.forEachInt(node.durablePages::put);
        lostPages.forEachInt(node.lostPages::put);
        earlierPages.forEachInt((page, versions) -> node.earlierPages.put(page, new ArrayList<>(versions)));
        node.allocatedPages.or(allocatedPages);
        node.unreadablePages.or(unreadablePages);
        return node;
    }

    private void remember(final int from, final int to)
    {
        for (int page = from & -PAGE_LENGTH; page < to; page += PAGE_LENGTH)
        {
            final List<byte[]> earlier = earlierPages.get(page);
            final byte[] last = null == earlier ?
                durablePages.getOrDefault(page, NEVER_FORCED) : earlier.get(earlier.size() - 1);
            if (!Arrays.equals(last, 0, PAGE_LENGTH, image, page, page + PAGE_LENGTH))
            {
                earlierPages.computeIfAbsent(page, (key) -> new ArrayList<>()).add(volatilePage(page));
            }
        }
    }

    private void grow(final int newLength)
    {
        if (newLength > image.length)
        {
            final int wanted = Math.max(newLength, Math.min(image.length * 2, 1 << 20));
            image = Arrays.copyOf(image, (wanted + PAGE_LENGTH - 1) & -PAGE_LENGTH);
            mappings.forEach(Runnable::run);
        }
        length = Math.max(length, newLength);
    }
}
