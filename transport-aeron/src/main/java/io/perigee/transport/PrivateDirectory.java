package io.perigee.transport;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.List;
import java.util.Map;

/**
 * Directories in places where every user may create files, such as {@code /tmp} and {@code /dev/shm}. So a directory is
 * used or deleted only if no other user can have written to it.
 */
public final class PrivateDirectory
{
    private static final int TYPE_BITS = 0170000;
    private static final int DIRECTORY_TYPE = 0040000;
    private static final int WRITABLE_BY_OTHERS = 0022;
    private static final Path STATUS = Path.of("/proc/self/status");
    /** It follows the real, effective and saved id. */
    private static final int FILE_SYSTEM_ID = 3;

    private PrivateDirectory()
    {
    }

    /**
     * Whether only this user can change the contents of a directory.
     *
     * @param directory to check.
     * @return false also for a link, and if the directory does not exist.
     */
    public static boolean isPrivate(final Path directory)
    {
        try
        {
            final Map<String, Object> attributes =
                Files.readAttributes(directory, "unix:uid,mode", LinkOption.NOFOLLOW_LINKS);
            final int mode = (int)attributes.get("mode");
            return DIRECTORY_TYPE == (mode & TYPE_BITS) &&
                0 == (mode & WRITABLE_BY_OTHERS) &&
                userId() == (int)attributes.get("uid");
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    /**
     * Delete a directory with its contents. Links are deleted and never followed, even if another process adds them
     * during the deletion.
     *
     * @param directory that is private.
     * @throws IOException if a file cannot be deleted.
     */
    public static void delete(final Path directory) throws IOException
    {
        final Path path = directory.toAbsolutePath();
        try (DirectoryStream<Path> parent = Files.newDirectoryStream(path.getParent()))
        {
            delete((SecureDirectoryStream<Path>)parent, path.getFileName());
        }
    }

    /**
     * Id of the user who owns the files that this process creates.
     *
     * @return 0 for root.
     */
    public static int userId()
    {
        return Integer.parseUnsignedInt(status("Uid:").get(FILE_SYSTEM_ID));
    }

    /**
     * Whether this process has the rights of a group.
     *
     * @param groupId of its primary group or a supplementary one.
     * @return false also for root outside the group.
     */
    public static boolean isInGroup(final int groupId)
    {
        final String id = Integer.toUnsignedString(groupId);
        return id.equals(status("Gid:").get(FILE_SYSTEM_ID)) || status("Groups:").contains(id);
    }

    private static List<String> status(final String key)
    {
        try
        {
            for (final String line : Files.readAllLines(STATUS))
            {
                if (line.startsWith(key))
                {
                    return List.of(line.substring(key.length()).strip().split("\\s"));
                }
            }
        }
        catch (final IOException ex)
        {
            throw new UncheckedIOException(ex);
        }

        throw new IllegalStateException(STATUS + " has no line " + key);
    }

    private static void delete(final SecureDirectoryStream<Path> parent, final Path name) throws IOException
    {
        try (SecureDirectoryStream<Path> directory = parent.newDirectoryStream(name, LinkOption.NOFOLLOW_LINKS))
        {
            for (final Path path : directory)
            {
                final Path child = path.getFileName();
                final boolean isDirectory = directory
                    .getFileAttributeView(child, BasicFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
                    .readAttributes().isDirectory();
                if (isDirectory)
                {
                    delete(directory, child);
                }
                else
                {
                    directory.deleteFile(child);
                }
            }
        }

        parent.deleteDirectory(name);
    }
}
