package io.perigee.transport.aeron;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.UUID;

/**
 * The id of one boot of a host: processes with the same boot id can share memory. On systems without one, each process
 * has a random id, and so uses UDP.
 *
 * @param high half of the id.
 * @param low  half of the id.
 */
record BootId(long high, long low)
{
    private static final Path SOURCE = Path.of("/proc/sys/kernel/random/boot_id");

    static BootId current()
    {
        // Inside a container, a sandbox with a /proc of its own hides the id that the other processes read.
        final String given = System.getenv("PERIGEE_BOOT_ID");
        if (null != given && given.matches("\\p{XDigit}{32}"))
        {
            return new BootId(
                HexFormat.fromHexDigitsToLong(given, 0, 16), HexFormat.fromHexDigitsToLong(given, 16, 32));
        }
        try
        {
            return of(UUID.fromString(Files.readString(SOURCE).trim()));
        }
        catch (final IOException | IllegalArgumentException ignore)
        {
            return of(UUID.randomUUID());
        }
    }

    private static BootId of(final UUID id)
    {
        return new BootId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
