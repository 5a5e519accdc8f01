package io.perigee.perf.process;

import io.perigee.process.RunException;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Reads the text files in the jar. Writes others, and creates their directories.
 */
public final class TextFiles
{
    private TextFiles()
    {
    }

    public static String resource(final String name)
    {
        try (InputStream in = TextFiles.class.getResourceAsStream("/" + name))
        {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
        catch (final IOException exception)
        {
            throw new UncheckedIOException(exception);
        }
    }

    public static void append(final Path file, final String text)
    {
        write(file, text, StandardOpenOption.APPEND);
    }

    public static void replace(final Path file, final String text)
    {
        write(file, text, StandardOpenOption.TRUNCATE_EXISTING);
    }

    private static void write(final Path file, final String text, final StandardOpenOption option)
    {
        try
        {
            final Path parent = file.toAbsolutePath().getParent();
            if (null != parent && !Files.isDirectory(parent))
            {
                Files.createDirectories(parent);
            }
            Files.writeString(file, text, StandardOpenOption.CREATE, option);
        }
        catch (final IOException exception)
        {
            throw new RunException("the file " + file + " cannot be written: name another place", exception);
        }
    }
}
