package io.perigee.server.command;

import io.perigee.journal.storage.DirectoryLayout;
import io.perigee.platform.host.Linux;
import io.perigee.platform.host.PrivateDirectory;
import io.perigee.protocol.ErrorCode;
import io.perigee.server.DataDirectory;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Selects the directory for data that no option or setting places. New data lies outside the installation, which may be
 * read-only and is replaced by an upgrade.
 *
 * @param installation the checkout or distribution.
 * @param current      directory of the process.
 * @param environment  of the process.
 * @param accountHome  home directory according to the user database.
 * @param temporary    directory for users without a home; all users can write to it.
 */
record DefaultDirectories(
    Path installation, Path current, Map<String, String> environment, String accountHome, Path temporary)
{
    /** The usual place, for help texts. */
    static final String USUAL = "~/.local/share/perigee";
    static final String DEV = "dev";

    static DefaultDirectories ofThisProcess()
    {
        return new DefaultDirectories(
            Path.of(System.getProperty("perigee.home", "")), Path.of("").toAbsolutePath(), System.getenv(),
            System.getProperty("user.home"), Path.of("/var/tmp"));
    }

    /** The directory with this name, which need not exist. */
    Path find(final String name, final Consumer<String> warningHandler)
    {
        final Path former = findFormer(name);
        if (null != former)
        {
            return former;
        }

        final Path dataHome = Path.of(environment.getOrDefault("XDG_DATA_HOME", ""));
        if (dataHome.isAbsolute())
        {
            return dataHome.resolve("perigee").resolve(name);
        }
        for (final String home : new String[]{environment.getOrDefault("HOME", ""), accountHome})
        {
            final Path directory = Path.of(home, ".local", "share", "perigee", name);
            // Data is never passed over because its disk has become read-only.
            if (directory.isAbsolute() && (Files.exists(directory) || canCreate(directory)))
            {
                return directory;
            }
        }

        final Path directory = privateTemporary().resolve(name);
        warningHandler.accept("this user has no writable home directory, so the data lies in " + directory +
            ", where the system may delete it. Set HOME or XDG_DATA_HOME to keep it.");
        return directory;
    }

    /** The directory that version 0.2 or 0.1 has left under this name; null if there is none. */
    Path findFormer(final String name)
    {
        final Path inInstallation = installation.resolve("data").resolve(name);
        // A link to a disk that is not mounted counts, too.
        if (Files.exists(inInstallation, LinkOption.NOFOLLOW_LINKS))
        {
            return inInstallation;
        }

        // Other programs use this name as well. An interrupted upgrade can lack the log, and a copy the lock.
        final Path inCurrent = current.resolve("data").resolve(name);
        final boolean isOurs = Files.isDirectory(inCurrent.resolve(DirectoryLayout.COMMIT_LOG)) ||
            Files.exists(inCurrent.resolve(DirectoryLayout.LOCK_FILE));
        return DEV.equals(name) && isOurs ? inCurrent : null;
    }

    private static boolean canCreate(final Path directory)
    {
        final Path existing = DataDirectory.existing(directory);
        // Root could create a home such as /nonexistent.
        return null != existing.getParent() && Files.isDirectory(existing) && Files.isWritable(existing);
    }

    private Path privateTemporary()
    {
        final Path directory = temporary.resolve("perigee-" + Integer.toUnsignedString(Linux.userId()));
        try
        {
            Files.createDirectory(
                directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        }
        catch (final IOException ignore)
        {
            // It exists already, or the check below fails.
        }
        if (!PrivateDirectory.isPrivate(directory))
        {
            throw new CommandException(ErrorCode.DATA_DIRECTORY_NOT_WRITABLE,
                "this user has no writable home directory, and " + directory + " is not a private directory of theirs",
                "Name a directory with an option (see --help), or set HOME or XDG_DATA_HOME.");
        }
        return directory;
    }
}
