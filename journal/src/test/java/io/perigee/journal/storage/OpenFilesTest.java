package io.perigee.journal.storage;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.stream.IntStream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class OpenFilesTest
{
    private static final Path DIRECTORY = Path.of("/simulated");

    private final SimulatedStorageIo disk = new SimulatedStorageIo();
    private final LimitedStorage process = new LimitedStorage(disk, OpenFiles.CAPACITY);
    private final OpenFiles files = new OpenFiles(process.storageIo, process.storageIo::open);

    @BeforeEach
    void createFiles()
    {
        disk.createDirectories(DIRECTORY, true);
        IntStream.rangeClosed(0, OpenFiles.CAPACITY).forEach((i) -> disk.create(path(i)).close());
    }

    @Test
    void shouldCloseLeastRecentlyUsedFile()
    {
        final StorageFile first = files.get(path(0));
        final StorageFile second = files.get(path(1));
        for (int i = 2; i <= OpenFiles.CAPACITY; i++)
        {
            assertSame(first, files.get(path(0)));
            files.get(path(i));
        }
        assertNotSame(second, files.get(path(1)));

        files.close();
        assertEquals(0, process.openFiles.get());
    }

    @Test
    void shouldReportFailedWriteBackBeforeClosing()
    {
        files.getForWriting(path(0)).write(0, ByteBuffer.allocate(1));
        IntStream.range(1, OpenFiles.CAPACITY).forEach((i) -> files.get(path(i)));
        disk.failForce(1);

        final JournalException ex = assertThrows(JournalException.class, () -> files.find(path(OpenFiles.CAPACITY)));
        assertTrue(ex.getMessage().startsWith("cannot force " + path(0)), ex.getMessage());
    }

    @Test
    void shouldTellMissingFileFromLackOfFiles()
    {
        process.limit = 0;
        assertNull(files.find(path(-1)));
        assertThrows(JournalException.class, () -> files.find(path(0)));
    }

    private static Path path(final int number)
    {
        return DIRECTORY.resolve("file" + number);
    }
}
