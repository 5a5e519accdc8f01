package io.perigee.perf.gate;

import io.perigee.testkit.process.RunException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes the files of the gate, and creates their directories.
 */
public final class TextFiles
{
    private TextFiles()
    {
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
