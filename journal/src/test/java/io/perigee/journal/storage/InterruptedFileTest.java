package io.perigee.journal.storage;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.FutureTask;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

class InterruptedFileTest
{
    private static final int LENGTH = StoragePages.PAGE_LENGTH;

    @TempDir
    Path directory;

    private final FileStorageIo storageIo = new FileStorageIo();

    @AfterEach
    void clearInterrupt()
    {
        Thread.interrupted();
    }

    @Test
    void shouldDoAllWorkOnInterruptedThreadAndKeepTheFlag()
    {
        final Path path = directory.resolve("file");
        Thread.currentThread().interrupt();
        try (StorageFile file = storageIo.create(path); StorageFile pages = storageIo.openForPages(path))
        {
            pages.write(0, StoragePages.allocate(LENGTH));
            pages.force(0, LENGTH);
            storageIo.forceDirectory(directory);
            file.map(0, LENGTH).close();
            assertEquals(LENGTH, file.read(0, ByteBuffer.allocate(LENGTH)));
        }
        try (StorageLock lock = storageIo.lock(path); StorageFile locked = storageIo.open(path))
        {
            lock.sign();
            assertEquals(Long.toString(ProcessHandle.current().pid()).length(), locked.lengthBytes());
        }
        assertTrue(Thread.interrupted());
    }

    @Test
    void shouldWorkWithAChannelThatLacksTheFieldOfTheJdk() throws IOException
    {
        try (FileSystem zip = FileSystems.newFileSystem(directory.resolve("zip"), Map.of("create", "true"));
            FileChannel channel = MappedStorageFile.openChannel(
                zip.getPath("file"), Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE)))
        {
            assertEquals(LENGTH, channel.write(ByteBuffer.allocate(LENGTH)));
        }
    }

    @Test
    void shouldStayOpenWhenReaderIsInterruptedDuringCall() throws Exception
    {
        storageIo.create(directory.resolve("file")).close();
        try (StorageFile file = storageIo.open(directory.resolve("file")))
        {
            file.write(0, ByteBuffer.allocate(LENGTH));
            final FutureTask<Void> reads = new FutureTask<>(() ->
            {
                final ByteBuffer target = ByteBuffer.allocateDirect(LENGTH);
                for (int interrupts = 0; interrupts < 20; interrupts += Thread.interrupted() ? 1 : 0)
                {
                    assertEquals(LENGTH, file.read(0, target.clear()));
                }
                return null;
            });
            final Thread reader = new Thread(reads);
            reader.start();
            while (!reads.isDone())
            {
                reader.interrupt();
                Thread.yield();
            }
            reads.get();
            assertEquals(LENGTH, file.lengthBytes());
        }
    }
}
