package io.perigee.transport.aeron;

import io.perigee.platform.host.Linux;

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
    static BootId current()
    {
        // Inside a container, a sandbox with a /proc of its own hides the id that the other processes read.
        final String given = System.getenv("PERIGEE_BOOT_ID");
        if (null != given && given.matches("\\p{XDigit}{32}"))
        {
            return new BootId(
                HexFormat.fromHexDigitsToLong(given, 0, 16), HexFormat.fromHexDigitsToLong(given, 16, 32));
        }
        final UUID id = Linux.bootId();
        return new BootId(id.getMostSignificantBits(), id.getLeastSignificantBits());
    }
}
