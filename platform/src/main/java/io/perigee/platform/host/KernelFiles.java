package io.perigee.platform.host;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

/**
 * Reads {@code /proc} and {@code /sys}. A file that is absent or unreadable counts as empty.
 */
public final class KernelFiles
{
    public static final Path ROOT = Path.of("/");

    private KernelFiles()
    {
    }

    public static String text(final Path file)
    {
        try
        {
            return String.join("\n", Files.readAllLines(file, StandardCharsets.ISO_8859_1)).strip();
        }
        catch (final IOException ignore)
        {
            return "";
        }
    }

    public static List<String> names(final Path directory)
    {
        final String[] names = directory.toFile().list();
        return null == names ? List.of() : Stream.of(names).sorted().toList();
    }
}
