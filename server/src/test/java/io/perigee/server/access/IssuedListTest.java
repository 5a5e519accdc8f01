package io.perigee.server.access;

import io.perigee.protocol.access.Identity;
import io.perigee.protocol.access.Principal;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

import static org.junit.jupiter.api.Assertions.assertEquals;

class IssuedListTest
{
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "x-UTF-16LE-BOM", "X-UTF-32LE-BOM"})
    void shouldAddToAListThatAnEditorHasSaved(final String charset, @TempDir final Path directory) throws IOException
    {
        final Identity first = new Identity(Principal.parse("perigee://prod/broker/b0"), "a", 1000);
        final Identity second = new Identity(Principal.parse("perigee://prod/broker/b1"), "b", 1000);
        final Path file = directory.resolve(Authority.ISSUED_FILE);
        final IssuedList list = new IssuedList(directory);
        list.add(first);
        Files.writeString(file, Files.readString(file) + "# a note without a line end", Charset.forName(charset));

        list.add(second);

        assertEquals(List.of(first, second), list.read("prod"));
    }
}
