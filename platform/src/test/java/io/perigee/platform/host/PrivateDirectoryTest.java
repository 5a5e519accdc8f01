package io.perigee.platform.host;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PrivateDirectoryTest
{
    @TempDir
    private Path base;

    @Test
    void shouldTrustOnlyDirectoriesThatNoOtherUserCanChange() throws IOException
    {
        final Path directory = Files.createDirectory(base.resolve("directory"));
        Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        assertTrue(PrivateDirectory.isPrivate(directory));

        assertFalse(PrivateDirectory.isPrivate(base.resolve("missing")));
        assertFalse(PrivateDirectory.isPrivate(Files.createFile(base.resolve("file"))));
        assertFalse(PrivateDirectory.isPrivate(Files.createSymbolicLink(base.resolve("link"), directory)));
        for (final String permissions : new String[]{"rwxrwxr-x", "rwxr-xrwx"})
        {
            Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(permissions));
            assertFalse(PrivateDirectory.isPrivate(directory), permissions);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldDeleteLinksAndNotWhatTheyLeadTo(final boolean isByName) throws IOException
    {
        final Path victim = Files.createDirectory(base.resolve("victim"));
        Files.writeString(victim.resolve("file"), "precious");
        final Path directory = base.resolve("directory");
        Files.createDirectories(directory.resolve("a/b"));
        Files.createFile(directory.resolve("a/file"));
        Files.createSymbolicLink(directory.resolve("a/link"), victim);
        Files.createSymbolicLink(directory.resolve("a/b/link"), victim.resolve("file"));

        if (isByName)
        {
            PrivateDirectory.deleteByName(directory);
        }
        else
        {
            PrivateDirectory.delete(directory);
        }
        assertFalse(Files.exists(directory));
        assertEquals("precious", Files.readString(victim.resolve("file")));
    }
}
