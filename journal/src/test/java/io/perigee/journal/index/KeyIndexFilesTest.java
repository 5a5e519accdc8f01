package io.perigee.journal.index;

import io.perigee.journal.storage.LimitedStorage;
import io.perigee.journal.storage.SimulatedStorageIo;
import org.junit.jupiter.api.Test;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

/**
 * An index with more files than its process may open.
 */
class KeyIndexFilesTest
{
    private static final int LIMIT = 40;

    private final SimulatedStorageIo disk = new SimulatedStorageIo();
    private final LimitedStorage process = new LimitedStorage(disk, LIMIT);

    @Test
    void shouldFindAllKeysBeforeAndAfterRestart()
    {
        try (KeyIndexFixture fixture = write())
        {
            assertTrue(disk.list(KeyIndexFixture.INDEX).size() > 2 * LIMIT);
            fixture.assertFindsAll();
        }
        try (KeyIndexFixture fixture = open())
        {
            fixture.index();
            fixture.assertFindsAll();
            assertEquals(0, fixture.index.discardedFiles());
        }
        assertEquals(0, process.openFiles.get());
    }

    @Test
    void shouldRebuildFileThatWasDeletedFromOutside()
    {
        try (KeyIndexFixture fixture = write())
        {
            disk.delete(KeyIndexFixture.INDEX.resolve(disk.list(KeyIndexFixture.INDEX).get(LIMIT)));
            fixture.assertFindsAll();
            assertEquals(1, fixture.index.discardedFiles());
        }
    }

    private KeyIndexFixture write()
    {
        final KeyIndexFixture fixture = open();
        for (int i = 0; i < 5 * LIMIT; i++)
        {
            fixture.append(1, "key-" + i % 7, null, 1800);
        }
        fixture.force();
        fixture.index();
        return fixture;
    }

    private KeyIndexFixture open()
    {
        return new KeyIndexFixture(KeyIndexFixture.context(process.storageIo, 4096), KeyHash.STANDARD);
    }
}
