package io.perigee.transport.aeron.driver;

import com.sun.management.ThreadMXBean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class DriverDirectoriesTest
{
    private static final int OTHER_ID = 54_321;

    @Test
    void shouldTrustOnlyTheServiceAccountAndOnlyInItsGroup() throws IOException
    {
        final int ownGroup = (int)Files.getAttribute(Path.of("/proc/self"), "unix:gid");

        assertTrue(DriverDirectories.isTrusted(OTHER_ID, "perigee", ownGroup));
        assertFalse(DriverDirectories.isTrusted(OTHER_ID, "perigee", OTHER_ID));
        assertFalse(DriverDirectories.isTrusted(OTHER_ID, "mallory", ownGroup));
    }

    /** Each attempt to connect calls it in a poll. A search of the mount table allocates for each entry. */
    @Test
    void shouldFindTheFreeSpaceWithoutReadingTheMountTable(@TempDir final Path directory)
    {
        final ThreadMXBean threads = (ThreadMXBean)ManagementFactory.getThreadMXBean();
        final String name = directory.toString();
        assertTrue(DriverDirectories.usableBytes(name) > 0);
        assertEquals(0, DriverDirectories.usableBytes(name + "/missing"));

        final long before = threads.getCurrentThreadAllocatedBytes();
        DriverDirectories.usableBytes(name);
        final long allocated = threads.getCurrentThreadAllocatedBytes() - before;
        assertTrue(allocated < 512, allocated + " bytes");
    }
}
