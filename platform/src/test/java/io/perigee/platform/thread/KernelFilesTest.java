package io.perigee.platform.thread;

import io.perigee.platform.host.CpuTimes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static java.lang.Double.NaN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

class KernelFilesTest
{
    @TempDir
    private Path root;

    @Test
    void shouldReportNothingForAbsentOrUnknownFiles() throws IOException
    {
        assertEquals(new CpuTimes(NaN, NaN, NaN, NaN), CpuTimes.read(root));
        assertNull(DiskInterrupts.tryFind(root, 0x801));

        write("proc/stat", "cpu  1 x");
        write("proc/self/cgroup", "nonsense\n0::/../../other\n1:cpu:/");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "-1");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        assertEquals(new CpuTimes(NaN, NaN, NaN, NaN), CpuTimes.read(root));
        assertFalse(CpuTimes.read(root).isQuotaTight());
    }

    @Test
    void shouldReadStolenTime() throws IOException
    {
        write("proc/stat", "cpu  100 0 0 9000 70 0 0 100 0 0\ncpu0 1 1 1 1 1 1 1 1 0 0");
        final CpuTimes before = CpuTimes.read(root);
        write("proc/stat", "cpu  300 10 60 9900 90 10 20 200 50 0");

        assertEquals(new CpuTimes(3, 1, NaN, NaN), CpuTimes.read(root).since(before));
        assertEquals(0.25, CpuTimes.read(root).since(before).stolenShare());
    }

    @Test
    void shouldFindTheQuotaOfAParentInVersion2() throws IOException
    {
        write("proc/self/cgroup", "0::/pods/pod/app");
        write("sys/fs/cgroup/pods/pod/app/cpu.max", "max 100000");
        write("sys/fs/cgroup/pods/pod/cpu.max", "400000 100000");
        write("sys/fs/cgroup/pods/pod/cpu.stat", "throttled_usec 0");
        write("sys/fs/cgroup/pods/cpu.max", "150000 100000");
        write("sys/fs/cgroup/pods/cpu.stat", "usage_usec 9\nnr_throttled 4\nthrottled_usec 2500000");

        assertEquals(new CpuTimes(NaN, NaN, 1.5, 2.5), CpuTimes.read(root));
    }

    @Test
    void shouldFindTheQuotaOfAContainerInVersion1() throws IOException
    {
        write("proc/self/cgroup", "3:cpuset:/docker/a\n2:cpu,cpuacct:/docker/a\n0::/");
        write("sys/fs/cgroup/cpu/cpu.cfs_quota_us", "50000");
        write("sys/fs/cgroup/cpu/cpu.cfs_period_us", "100000");
        write("sys/fs/cgroup/cpu/cpu.stat", "nr_throttled 4\nthrottled_time 3000000000");

        assertEquals(new CpuTimes(NaN, NaN, 0.5, 3), CpuTimes.read(root));
        assertTrue(CpuTimes.read(root).isQuotaTight());
    }

    @Test
    void shouldFindTheInterruptsOfRequestsUnderALogicalVolume() throws IOException
    {
        link("sys/dev/block/253:256", "sys/devices/virtual/block/dm-256");
        link("sys/devices/virtual/block/dm-256/slaves/vda1", "sys/devices/pci/virtio1/block/vda/vda1");
        write("sys/devices/pci/irq", "11");
        interrupt("35", "virtio1-config", "0");
        interrupt("36", "virtio1-req.0", "1");
        interrupt("37", "virtio1-req.1", "3");

        assertEquals(
            new DiskInterrupts(List.of(), Cores.tryParse("1,3")), DiskInterrupts.tryFind(root, 0x10FD00));
    }

    @Test
    void shouldFindAnInterruptLine() throws IOException
    {
        link("sys/dev/block/8:0", "sys/devices/pci/ata1/block/sda");
        assertNull(DiskInterrupts.tryFind(root, 0x800));

        write("sys/devices/pci/irq", "14");
        write("proc/irq/14/smp_affinity_list", "0-1");
        assertEquals(new DiskInterrupts(List.of("14"), Cores.tryParse("0-1")), DiskInterrupts.tryFind(root, 0x800));

        assertTrue(root.resolve("proc/irq/14/smp_affinity_list").toFile().setReadOnly());
        assertEquals(List.of(), DiskInterrupts.tryFind(root, 0x800).movable());
    }

    private void interrupt(final String number, final String action, final String core) throws IOException
    {
        write("sys/devices/pci/msi_irqs/" + number, "msix");
        write("sys/kernel/irq/" + number + "/actions", action);
        write("proc/irq/" + number + "/effective_affinity_list", core);
        write("proc/irq/" + number + "/smp_affinity_list", "0-3");
    }

    private void link(final String name, final String directory) throws IOException
    {
        Files.createDirectories(root.resolve(name).getParent());
        Files.createSymbolicLink(root.resolve(name), Files.createDirectories(root.resolve(directory)));
    }

    private void write(final String name, final String text) throws IOException
    {
        Files.createDirectories(root.resolve(name).getParent());
        Files.writeString(root.resolve(name), text + "\n");
    }
}
