package io.perigee.platform.thread;

import io.perigee.platform.host.KernelFiles;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The interrupts by which a disk reports completed writes.
 *
 * @param movable numbers in {@code /proc/irq} of the interrupts whose cores an operator can set.
 * @param cores   that take them now.
 */
public record DiskInterrupts(List<String> movable, Cores cores)
{
    /** Interrupts of virtio and NVMe that complete no writes. */
    private static final Pattern ADMINISTRATIVE = Pattern.compile("virtio\\d+-(config|control|event)|nvme\\d+q0");
    /** Linux manages the interrupts of these queues. Older kernels show a writable file, but reject each write. */
    private static final Pattern MANAGED = Pattern.compile("virtio\\d+-req.*|nvme\\d+q\\d+");
    /** Directories that link to the disks under a logical volume, a RAID, or an NVMe namespace. */
    private static final List<String> LOWER_DEVICES = List.of("slaves", "multipath");

    /**
     * Find those of the disk of a directory, which need not exist yet.
     *
     * @return null if there are none to find, as for an overlay or a network file system.
     */
    public static DiskInterrupts tryFind(final Path directory)
    {
        Path existing = directory.toAbsolutePath();
        while (!Files.exists(existing) && null != existing.getParent())
        {
            existing = existing.getParent();
        }

        try
        {
            return tryFind(KernelFiles.ROOT, (Long)Files.getAttribute(existing, "unix:dev"));
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return null;
        }
    }

    /** @param device as in {@code st_dev}. */
    static DiskInterrupts tryFind(final Path root, final long device)
    {
        final long major = device >>> 8 & 0xFFF;
        final long minor = device & 0xFF | device >>> 12 & 0xFFF00;
        try
        {
            final List<String> numbers = ofDevice(root.resolve("sys/dev/block/" + major + ":" + minor)).stream()
                .filter((number) -> !hasAction(root, number, ADMINISTRATIVE)).distinct().toList();
            final Cores cores = Cores.tryParse(numbers.stream().map((number) -> affinity(root, number))
                .filter((list) -> !list.isEmpty()).collect(Collectors.joining(",")));
            return null == cores ? null :
                new DiskInterrupts(numbers.stream().filter((number) -> isMovable(root, number)).toList(), cores);
        }
        catch (final IOException ignore)
        {
            return null;
        }
    }

    /** Whether one of them arrives at one of these cores. */
    public boolean reach(final Cores others)
    {
        return !cores.without(others).equals(cores);
    }

    /** In sysfs a partition lies under its disk, and that under the controller that has the interrupts. */
    private static List<String> ofDevice(final Path link) throws IOException
    {
        final List<String> numbers = new ArrayList<>();
        for (Path device = link.toRealPath(); null != device && numbers.isEmpty(); device = device.getParent())
        {
            for (final String lower : LOWER_DEVICES)
            {
                for (final String name : KernelFiles.names(device.resolve(lower)))
                {
                    numbers.addAll(ofDevice(device.resolve(lower).resolve(name)));
                }
            }
            numbers.addAll(KernelFiles.names(device.resolve("msi_irqs")));
            final String line = KernelFiles.text(device.resolve("irq"));
            if (numbers.isEmpty() && line.matches("[1-9]\\d*"))
            {
                numbers.add(line);
            }
        }

        return numbers;
    }

    private static boolean isMovable(final Path root, final String number)
    {
        try
        {
            return !hasAction(root, number, MANAGED) &&
                Files.getPosixFilePermissions(root.resolve("proc/irq/" + number + "/smp_affinity_list"))
                .contains(PosixFilePermission.OWNER_WRITE);
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    private static boolean hasAction(final Path root, final String number, final Pattern action)
    {
        return action.matcher(KernelFiles.text(root.resolve("sys/kernel/irq/" + number + "/actions"))).matches();
    }

    private static String affinity(final Path root, final String number)
    {
        final Path effective = root.resolve("proc/irq/" + number + "/effective_affinity_list");
        return KernelFiles.text(Files.exists(effective) ? effective : effective.resolveSibling("smp_affinity_list"));
    }
}
