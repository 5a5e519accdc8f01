package io.perigee.journal.storage;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A file system in memory that can lose unforced data. It keeps two images, page cache and device.
 * {@link StorageFile#force(long, long)} and {@link #forceDirectory(Path)} copy pages and names to the device;
 * {@link #crash(RandomGenerator)} keeps the device and a random part of the page cache. Single-threaded and
 * deterministic: the same calls and random numbers give the same files.
 */
public class SimulatedStorageIo implements StorageIo
{
    private final TreeMap<Path, SimulatedNode> entries = new TreeMap<>();
    private final TreeMap<Path, SimulatedNode> durableEntries = new TreeMap<>();
    private final List<SimulatedRename> renames = new ArrayList<>();
    private final Set<Path> locks = new HashSet<>();
    private final SimulatedCrash crash = new SimulatedCrash();
    private long capacityBytes = Long.MAX_VALUE;
    private long usedBytes;
    private long writeCount;
    private long writtenBytes;
    private long forceCount;
    private long directoryForceCount;
    private long forcesUntilFailure;
    private int generation;
    private boolean isPowered;
    private String fileSystemType = "ext4";

    /** A disk that never loses power. It is faster, because it does not keep the former content of mapped pages. */
    public static SimulatedStorageIo powered()
    {
        final SimulatedStorageIo disk = new SimulatedStorageIo();
        disk.isPowered = true;
        return disk;
    }

    /**
     * The machine loses power: open files become invalid and a random part of the unforced data survives. Each page of
     * 4 KiB has any age since its last force, or is torn at 512 bytes between two ages. Each unforced creation or
     * deletion of a name survives or not; of the unforced renames the first few survive.
     *
     * @param random chooses the surviving data.
     */
    public void crash(final RandomGenerator random)
    {
        generation++;
        locks.clear();
        crash.begin(random);
        settleRenames(random);

        final TreeMap<Path, SimulatedNode> survivors = new TreeMap<>();
        final TreeMap<Path, SimulatedNode> all = new TreeMap<>(durableEntries);
        all.putAll(entries);
        for (final Map.Entry<Path, SimulatedNode> entry : all.entrySet())
        {
            final Path path = entry.getKey();
            final boolean isSettled = entries.get(path) == durableEntries.get(path);
            final boolean isParentThere = isTop(path) || survivors.containsKey(path.getParent());
            final boolean isReplaced = entries.containsKey(path) && durableEntries.containsKey(path);
            final boolean isKept = isSettled || isParentThere && crash.keepsEntry(entries.containsKey(path));
            if (isParentThere && (isKept || isReplaced))
            {
                final SimulatedNode old = isKept ? entry.getValue() : durableEntries.get(path);
                survivors.put(path, old.isDirectory() ? old : crash.survivorOf(old));
            }
        }

        replaceEntries(survivors);
        durableEntries.clear();
        durableEntries.putAll(survivors);
    }

    /**
     * The process is killed: open files become invalid, locks are released, and the page cache survives.
     */
    public void kill()
    {
        generation++;
        locks.clear();
        final TreeMap<Path, SimulatedNode> survivors = new TreeMap<>();
        final Map<SimulatedNode, SimulatedNode> copies = new IdentityHashMap<>();
        for (final Map.Entry<Path, SimulatedNode> entry : entries.entrySet())
        {
            final SimulatedNode old = entry.getValue();
            final SimulatedNode copy = old.isDirectory() ? old : old.copy();
            survivors.put(entry.getKey(), copy);
            copies.put(old, copy);
        }
        durableEntries.replaceAll((path, node) -> copies.getOrDefault(node, node));
        replaceEntries(survivors);
    }

    /**
     * Copy page cache and device. The copy has no open files, no locks, and counts from zero.
     *
     * @return an independent copy.
     */
    public SimulatedStorageIo copy()
    {
        final SimulatedStorageIo copy = new SimulatedStorageIo();
        final Map<SimulatedNode, SimulatedNode> copies = new IdentityHashMap<>();
        entries.forEach((path, node) -> copy.entries.put(path, copies.computeIfAbsent(node, SimulatedNode::copy)));
        durableEntries.forEach(
            (path, node) -> copy.durableEntries.put(path, copies.computeIfAbsent(node, SimulatedNode::copy)));
        for (final SimulatedRename rename : renames)
        {
            final SimulatedNode replaced = null == rename.replaced() ? null :
                copies.computeIfAbsent(rename.replaced(), SimulatedNode::copy);
            copy.renames.add(new SimulatedRename(rename.from(), rename.to(), replaced));
        }
        copy.capacityBytes = capacityBytes;
        copy.usedBytes = usedBytes;
        copy.isPowered = isPowered;
        copy.fileSystemType = fileSystemType;
        return copy;
    }

    /** A new disk with only the files of one directory, such as a backup, in another place. */
    public SimulatedStorageIo copyDirectory(final Path from, final Path to)
    {
        final SimulatedStorageIo disk = new SimulatedStorageIo();
        for (final Path file : files().stream().filter((each) -> each.startsWith(from)).toList())
        {
            final Path target = to.resolve(from.relativize(file));
            disk.createDirectories(target.getParent(), true);
            try (StorageFile copy = disk.create(target))
            {
                copy.write(0, ByteBuffer.wrap(content(file)));
                copy.force(0, copy.lengthBytes());
            }
            disk.forceDirectory(target.getParent());
        }
        return disk;
    }

    /** All files, sorted. */
    public List<Path> files()
    {
        return entries.keySet().stream().filter((path) -> !entries.get(path).isDirectory()).toList();
    }

    /**
     * All bytes of a file.
     *
     * @param file to read.
     * @return its bytes in the page cache.
     */
    public byte[] content(final Path file)
    {
        final SimulatedNode node = nodeOf(file);
        final byte[] content = new byte[node.length()];
        node.read(0, ByteBuffer.wrap(content));
        return content;
    }

    /**
     * Replace the bytes of a closed file, on the device and in the page cache.
     *
     * @param file    to change.
     * @param content new bytes, which determine the length.
     */
    public void content(final Path file, final byte[] content)
    {
        final SimulatedNode node = nodeOf(file).survivor(content);
        entries.put(file, node);
        durableEntries.put(file, node);
        replaceEntries(new TreeMap<>(entries));
    }

    /**
     * Delete a file on the device and in the page cache.
     *
     * @param file to delete.
     */
    public void lose(final Path file)
    {
        delete(file);
        durableEntries.remove(file);
    }

    /**
     * Let one force of a file fail. As on Linux, the pages are marked clean although they are not on the device: a
     * second force succeeds and does nothing until the page is written again.
     *
     * @param count 1 for the next force, 2 for the one after, and so on; 0 for none.
     */
    public void failForce(final long count)
    {
        forcesUntilFailure = count;
    }

    /**
     * Limit the space for written pages. Stores through mappings do not count.
     *
     * @param bytes of the file system.
     */
    public void capacityBytes(final long bytes)
    {
        capacityBytes = bytes;
    }

    /**
     * Set the result of {@link #fileSystemType(Path)}.
     *
     * @param type name of a file system; ext4 unless this is called.
     */
    public void fileSystemType(final String type)
    {
        fileSystemType = type;
    }

    /**
     * Flip one bit of a file, on the device and in the page cache.
     *
     * @param file     to damage.
     * @param position of the byte.
     * @param bit      0 to 7.
     */
    public void flipBit(final Path file, final long position, final int bit)
    {
        nodeOf(file).flipBit((int)position, bit);
    }

    /**
     * Swap two ranges of a file, on the device and in the page cache.
     *
     * @param file   to damage.
     * @param first  start of one range.
     * @param second start of the other, which does not overlap.
     * @param length of both in bytes.
     */
    public void swap(final Path file, final long first, final long second, final int length)
    {
        nodeOf(file).swap((int)first, (int)second, length);
    }

    /**
     * Read the part of a file that is certain to survive a loss of power: forced bytes under a forced name.
     *
     * @param file     to read.
     * @param position in the file.
     * @param target   to put bytes into; its position is advanced.
     * @return number of bytes read, 0 at the end of the forced part or if the name was not forced.
     */
    public int readDurable(final Path file, final long position, final ByteBuffer target)
    {
        final SimulatedNode node = durableEntries.get(file);
        return null == node || node.isDirectory() ? 0 : node.readDurable((int)position, target);
    }

    /** Number of calls of {@link StorageFile#write}. */
    public long writeCount()
    {
        return writeCount;
    }

    public long writtenBytes()
    {
        return writtenBytes;
    }

    /** Number of calls of {@link StorageFile#force}. */
    public long forceCount()
    {
        return forceCount;
    }

    /** Number of calls of {@link #forceDirectory(Path)}. */
    public long directoryForceCount()
    {
        return directoryForceCount;
    }

    /**
     * Summary of all crashes, to check that a test covered every kind of damage.
     *
     * @return text with the number of pages kept, lost, torn and zeroed, and of names kept and lost.
     */
    public String crashSummary()
    {
        return crash.toString();
    }

    /** Number of pages torn by crashes. */
    public long tornPages()
    {
        return crash.tornPages();
    }

    @Override
    public void createDirectories(final Path directory, final boolean isForced)
    {
        if (entries.containsKey(directory))
        {
            return;
        }
        if (!isTop(directory))
        {
            createDirectories(directory.getParent(), isForced);
        }

        final SimulatedNode node = SimulatedNode.newDirectory();
        entries.put(directory, node);
        if (isForced)
        {
            directoryForceCount++;
            durableEntries.put(directory, node);
        }
    }

    @Override
    public boolean exists(final Path path)
    {
        return entries.containsKey(path);
    }

    @Override
    public List<String> list(final Path directory)
    {
        final List<String> names = new ArrayList<>();
        for (final Path path : entries.keySet())
        {
            if (directory.equals(path.getParent()))
            {
                names.add(path.getFileName().toString());
            }
        }
        names.sort(null);
        return names;
    }

    @Override
    public StorageFile create(final Path file)
    {
        if (entries.containsKey(file))
        {
            throw new JournalException(JournalException.Kind.FAILED, file + " exists");
        }
        if (!entries.containsKey(file.getParent()))
        {
            throw new JournalException(JournalException.Kind.FAILED, file.getParent() + " does not exist");
        }

        final SimulatedNode node = new SimulatedNode();
        entries.put(file, node);
        return new SimulatedFile(this, file, node);
    }

    @Override
    public boolean reserve(final Path file, final long lengthBytes)
    {
        if (lengthBytes > capacityBytes - usedBytes)
        {
            return false;
        }
        usedBytes += nodeOf(file).reserve((int)lengthBytes);
        return true;
    }

    @Override
    public StorageFile open(final Path file)
    {
        return new SimulatedFile(this, file, nodeOf(file));
    }

    @Override
    public void delete(final Path path)
    {
        final SimulatedNode node = entries.remove(path);
        if (null != node)
        {
            usedBytes -= node.allocatedBytes();
        }
    }

    @Override
    public void rename(final Path from, final Path to)
    {
        final SimulatedNode node = nodeOf(from);
        final SimulatedNode replaced = entries.get(to);
        usedBytes -= null == replaced ? 0 : replaced.allocatedBytes();
        entries.remove(from);
        entries.put(to, node);
        renames.add(new SimulatedRename(from, to, replaced));
    }

    @Override
    public void forceDirectory(final Path directory)
    {
        directoryForceCount++;
        renames.removeIf((rename) -> directory.equals(rename.to().getParent()));
        durableEntries.keySet().removeIf((path) -> directory.equals(path.getParent()) && !entries.containsKey(path));
        entries.forEach(
            (path, node) ->
            {
                if (directory.equals(path.getParent()))
                {
                    durableEntries.put(path, node);
                }
            });
    }

    @Override
    public StorageLock lock(final Path lockFile)
    {
        if (!locks.add(lockFile))
        {
            throw new JournalException(JournalException.Kind.IN_USE, lockFile.getParent() + " is in use");
        }

        final int lockGeneration = generation;
        return () ->
        {
            if (lockGeneration == generation)
            {
                locks.remove(lockFile);
            }
        };
    }

    @Override
    public String fileSystemType(final Path directory)
    {
        return fileSystemType;
    }

    @Override
    public long usableSpaceBytes(final Path directory)
    {
        return capacityBytes - usedBytes;
    }

    @Override
    public long usedSpaceBytes(final Path directory)
    {
        return usedBytes;
    }

    int generation()
    {
        return generation;
    }

    void onWrite(final int lengthBytes, final long newlyAllocatedBytes, final Path file)
    {
        if (newlyAllocatedBytes > capacityBytes - usedBytes)
        {
            throw new JournalException(JournalException.Kind.FULL, "no space left for " + file);
        }
        usedBytes += newlyAllocatedBytes;
        writeCount++;
        writtenBytes += lengthBytes;
        rememberMapped();
    }

    boolean onForce()
    {
        forceCount++;
        rememberMapped();
        return forcesUntilFailure > 0 && 0 == --forcesUntilFailure;
    }

    public SimulatedNode nodeOf(final Path file)
    {
        final SimulatedNode node = entries.get(file);
        if (null == node || node.isDirectory())
        {
            throw new JournalException(JournalException.Kind.FAILED, file + " does not exist");
        }
        return node;
    }

    protected void rememberMapped()
    {
        if (!isPowered)
        {
            entries.values().forEach(SimulatedNode::rememberMapped);
        }
    }

    /** Renames survive in their order, each as a whole. */
    private void settleRenames(final RandomGenerator random)
    {
        final int kept = renames.isEmpty() ? 0 : random.nextInt(renames.size() + 1);
        for (int i = renames.size() - 1; i >= kept; i--)
        {
            final SimulatedRename rename = renames.get(i);
            final SimulatedNode node = entries.remove(rename.to());
            if (null != node)
            {
                entries.put(rename.from(), node);
            }
            if (null != rename.replaced())
            {
                entries.put(rename.to(), rename.replaced());
            }
        }
        for (final SimulatedRename rename : renames.subList(0, kept))
        {
            durableEntries.remove(rename.from());
            if (entries.containsKey(rename.to()))
            {
                durableEntries.put(rename.to(), entries.get(rename.to()));
            }
        }
        renames.clear();
    }

    private void replaceEntries(final Map<Path, SimulatedNode> newEntries)
    {
        entries.clear();
        entries.putAll(newEntries);
        usedBytes = entries.values().stream().mapToLong(SimulatedNode::allocatedBytes).sum();
    }

    private static boolean isTop(final Path path)
    {
        return null == path.getParent() || null == path.getParent().getFileName();
    }
}
