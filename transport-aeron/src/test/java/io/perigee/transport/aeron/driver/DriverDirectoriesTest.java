package io.perigee.transport.aeron.driver;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
}
