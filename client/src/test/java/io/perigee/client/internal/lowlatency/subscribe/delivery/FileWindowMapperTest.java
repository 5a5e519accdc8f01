package io.perigee.client.internal.lowlatency.subscribe.delivery;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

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
}
