package io.perigee.server.command.console;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.EnumSet;
import java.util.Set;

/**
 * Decides whether the standard output may get a link with the token. Only a terminal and a private file get it.
 */
final class LinkOutput
{
    private static final int TYPE_MASK = 0xF000;
    private static final int CHARACTER_DEVICE = 0x2000;
    private static final Set<PosixFilePermission> OF_OWNER = EnumSet.of(
        PosixFilePermission.OWNER_READ, PosixFilePermission.OWNER_WRITE, PosixFilePermission.OWNER_EXECUTE);

    private LinkOutput()
    {
    }

    /**
     * Restrict a regular file to its owner.
     *
     * @param output leads to the target of the output; null if there is none.
     * @return false if that fails, or the target is a pipe or socket, whose reader may store the token.
     */
    static boolean tryKeepPrivate(final Path output)
    {
        try
        {
            if (null != output && Files.isRegularFile(output))
            {
                final Set<PosixFilePermission> permissions = Files.getPosixFilePermissions(output);
                if (permissions.retainAll(OF_OWNER))
                {
                    Files.setPosixFilePermissions(output, permissions);
                }
                return OF_OWNER.containsAll(Files.getPosixFilePermissions(output));
            }
            return null == output || CHARACTER_DEVICE == ((int)Files.getAttribute(output, "unix:mode") & TYPE_MASK);
        }
        catch (final NoSuchFileException ignore)
        {
            // Without /proc, only a terminal is known to be private.
            return null != System.console();
        }
        catch (final IOException | UnsupportedOperationException ignore)
        {
            return false;
        }
    }
}
