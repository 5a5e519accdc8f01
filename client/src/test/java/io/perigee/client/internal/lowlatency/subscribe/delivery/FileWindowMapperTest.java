package io.perigee.client.internal.lowlatency.subscribe.delivery;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.lang.ref.Reference;
import java.nio.ByteBuffer;
import java.nio.MappedByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import static java.nio.file.StandardOpenOption.CREATE_NEW;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotSame;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertSame;

class FileWindowMapperTest
{
    @TempDir
    private Path directory;

    @Test
    void shouldShareMappingOfOneFileButNotOfItsSuccessor() throws IOException
    {
        final Path file = Files.write(directory.resolve("window"), new byte[] {1, 1});
        final FileWindowMapper closed = new FileWindowMapper();
        final UnsafeBuffer first = closed.map(file.toString(), 2);
        final UnsafeBuffer second = new FileWindowMapper().map(file.toString(), 2);
        closed.unmap(first);
        assertEquals(first.addressOffset(), second.addressOffset());

        Files.delete(file);
        assertNull(closed.map(file.toString(), 2));
        Files.write(file, new byte[] {2, 2});

        assertEquals(2, closed.map(file.toString(), 2).getByte(0));
        assertEquals(1, second.getByte(0));
    }

    @Test
    void shouldShareCopiesOnlyBetweenReadersOfOneFile() throws IOException
    {
        final Path file = Files.write(directory.resolve("window"), new byte[2]);
        final Path otherFile = Files.write(directory.resolve("other"), new byte[2]);
        final List<FileWindowMapper> mappers = Stream.generate(FileWindowMapper::new).limit(3).toList();
        mappers.get(0).map(file.toString(), 2);
        mappers.get(1).map(file.toString(), 2);
        mappers.get(2).map(otherFile.toString(), 2);

        assertSame(mappers.get(0).copies(), mappers.get(1).copies());
        assertNotSame(mappers.get(0).copies(), mappers.get(2).copies());
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void shouldFreeDeletedFileAfterItsLastUserWithoutGarbageCollection() throws IOException
    {
        final Path file = Files.write(directory.resolve("window"), new byte[] {1, 1}).toRealPath();
        final FileWindowMapper first = new FileWindowMapper();
        final FileWindowMapper second = new FileWindowMapper();
        final UnsafeBuffer firstMapping = first.map(file.toString(), 2);
        final UnsafeBuffer secondMapping = second.map(file.toString(), 2);
        Files.delete(file);

        first.unmap(firstMapping);
        first.freeUnused();
        assertEquals(1, secondMapping.getByte(0));

        second.unmap(secondMapping);
        second.freeUnused();
        assertFalse(Files.readString(Path.of("/proc/self/maps")).contains(file.toString()));
        Reference.reachabilityFence(secondMapping);
    }

    @Test
    void shouldTouchNoPage() throws IOException
    {
        final int length = 8 << 20;
        final Path file = directory.resolve("window");
        try (FileChannel sparse = FileChannel.open(file, CREATE_NEW, WRITE))
        {
            sparse.write(ByteBuffer.allocate(1), length);
        }

        assertFalse(((MappedByteBuffer)new FileWindowMapper().map(file.toString(), length).byteBuffer()).isLoaded());
    }
}
