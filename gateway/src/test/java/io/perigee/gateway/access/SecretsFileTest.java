package io.perigee.gateway.access;

import io.perigee.client.PerigeeException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.function.UnaryOperator;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class SecretsFileTest
{
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {
        "ann\u00a0=\u00a0hidden+/==\u00a0", "ann = hidden+/== \t# until May",
        "ann=hidden+/==", "\uFEFFann = hidden+/== \r\n", "# caf\u00e9\r\r\tann\t=\thidden+/==\r" })
    void shouldReadFileAsEditorsSaveIt(final String text) throws IOException
    {
        assertEquals("hidden+/==", open(text.getBytes(UTF_8)).secret("ann"));
    }

    @ParameterizedTest
    @CsvSource({
        "ann hidden-key, UTF-8, no user in line 1",
        "ann = hidden, UTF-8, no valid secret in line 1",
        "ann = \"hidden-key\", UTF-8, quotes",
        "ann = \u201chidden-key\u201d, windows-1252, quotes",
        "ann = hidden-key|ann = hidden-too, UTF-8, repeats a user in line 2" })
    void shouldNameTheFaultButNotTheSecret(final String text, final String charset, final String fault)
    {
        final String message =
            assertThrows(PerigeeException.class, () -> open(text.replace('|', '\n').getBytes(charset))).getMessage();

        assertTrue(message.contains(fault), message);
        assertFalse(message.contains("hidden"), message);
    }

    @Test
    void shouldKeepSecretsAndWarnOnceWhileFileIsOpenToAll() throws IOException
    {
        final SecretsFile secrets = open("ann = first-key".getBytes(UTF_8));

        write("ann = second-key".getBytes(UTF_8), "rw-r--r--");
        secrets.refresh();
        secrets.refresh();
        assertEquals("first-key", secrets.secret("ann"));
        assertEquals(1, warnings.size());

        write(new byte[0], "rw-r-----");
        secrets.refresh();
        assertNull(secrets.secret("ann"));
    }

    @Test
    void shouldReadOrRefuseDamagedFile() throws IOException
    {
        final Random random = new Random(1);
        for (int i = 0; i < 300; i++)
        {
            final byte[] bytes = "ann = hidden-key\nbob = hidden-too\ncat = intact-key".getBytes(UTF_8);
            bytes[random.nextInt(32)] = (byte)random.nextInt();
            try
            {
                assertEquals("intact-key", open(bytes).secret("cat"));
            }
            catch (final PerigeeException ex)
            {
                assertFalse(ex.getMessage().contains("hidden"));
            }
        }
    }

    private SecretsFile open(final byte[] bytes) throws IOException
    {
        return new SecretsFile(write(bytes, "rw-------"), UnaryOperator.identity(), warnings::add);
    }

    private Path write(final byte[] bytes, final String mode) throws IOException
    {
        return Files.setPosixFilePermissions(
            Files.write(directory.resolve("secrets"), bytes), PosixFilePermissions.fromString(mode));
    }
}
