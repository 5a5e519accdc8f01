package io.perigee.server.access;

import io.perigee.protocol.ErrorCode;
import io.perigee.server.terminal.CommandException;
import io.perigee.transport.TransportException;
import io.perigee.transport.tls.Credentials;
import io.perigee.transport.tls.CredentialsFile;
import org.agrona.concurrent.SystemEpochClock;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Set;

/**
 * Reads and writes files that contain a private key.
 */
public final class SecretFile
{
    private static final Set<PosixFilePermission> OWNER_ONLY = PosixFilePermissions.fromString("rw-------");

    private SecretFile()
    {
    }

    /** @throws TransportException if the file cannot be used. */
    public static Credentials read(final Path file)
    {
        return new CredentialsFile(file, SystemEpochClock.INSTANCE, (warning) -> {}).current();
    }

    /**
     * Create a file that only its owner can read, or replace one in a single step. A replaced file keeps its owner,
     * and its group keeps the right to read, so that a service can still use it.
     */
    public static void write(final Path file, final String text)
    {
        try
        {
            final boolean isReplaced = Files.exists(file);
            if (isReplaced && !Files.isRegularFile(file))
            {
                throw new IOException("it is not a regular file");
            }
            final Path target = isReplaced ? file.toRealPath() : file.toAbsolutePath();
            final Path temporary = Files.createTempFile(target.getParent(), ".perigee-", ".new");
            try
            {
                Files.writeString(temporary, text, StandardOpenOption.SYNC);
                if (isReplaced)
                {
                    copyAccess(target, temporary);
                }
                Files.move(temporary, target, StandardCopyOption.ATOMIC_MOVE);
            }
            finally
            {
                Files.deleteIfExists(temporary);
            }
        }
        catch (final IOException ex)
        {
            throw notWritten(file, ex);
        }
    }

    /** Restrict a regular file that all users can access, such as one that the shell has created, to its owner. */
    public static void protect(final Path file)
    {
        try
        {
            if (Files.isRegularFile(file) && isPublic(Files.getPosixFilePermissions(file)))
            {
                Files.setPosixFilePermissions(file, OWNER_ONLY);
            }
        }
        catch (final IOException ex)
        {
            throw new CommandException(ErrorCode.OUTPUT_FAILED,
                "all users can read the output, and this user cannot change that",
                "Name the file with --out, or run 'umask 077' first.", ex);
        }
    }

    /** Create a file that must not exist. */
    static void create(final Path file, final String text) throws IOException
    {
        Files.createFile(file, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
        Files.writeString(file, text, StandardOpenOption.SYNC);
    }

    /** Whether all users can read or change a file. */
    public static boolean isPublic(final Set<PosixFilePermission> permissions)
    {
        return permissions.contains(PosixFilePermission.OTHERS_READ) ||
            permissions.contains(PosixFilePermission.OTHERS_WRITE);
    }

    public static CommandException notWritten(final Path file, final IOException ex)
    {
        final String reason = ex instanceof NoSuchFileException ? "its directory does not exist" :
            ex instanceof AccessDeniedException ? "this user may not write there" :
            ex instanceof FileAlreadyExistsException ? "the file " + ex.getMessage() + " exists" : ex.getMessage();
        return new CommandException(
            ErrorCode.OUTPUT_FAILED, file + " cannot be written: " + reason, "Correct that, or name another.", ex);
    }

    private static void copyAccess(final Path from, final Path to) throws IOException
    {
        final PosixFileAttributes old = Files.readAttributes(from, PosixFileAttributes.class);
        final PosixFileAttributeView view =
            Files.getFileAttributeView(to, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS);
        view.setGroup(old.group());
        view.setPermissions(isPublic(old.permissions()) ? OWNER_ONLY : old.permissions());
        view.setOwner(old.owner());
    }
}
