package io.perigee.platform.host;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.attribute.BasicFileAttributeView;
import java.util.Comparator;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Directories in places where every user may create files, such as {@code /tmp} and {@code /dev/shm}. So a directory is
 * used or deleted only if no other user can have written to it.
 */
public final class PrivateDirectory
{
    private static final int TYPE_BITS = 0170000;
    private static final int DIRECTORY_TYPE = 0040000;
    private static final int WRITABLE_BY_OTHERS = 0022;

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
                Linux.userId() == (int)attributes.get("uid");
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    /**
     * Delete a directory with its contents. Links are deleted and never followed, on Linux even if another process
     * adds them during the deletion.
     *
     * @param directory that is private.
     * @throws IOException if a file cannot be deleted.
     */
    public static void delete(final Path directory) throws IOException
    {
        final Path path = directory.toAbsolutePath();
        try (DirectoryStream<Path> parent = Files.newDirectoryStream(path.getParent()))
        {
            if (parent instanceof SecureDirectoryStream<Path> secure)
            {
                delete(secure, path.getFileName());
            }
            else
            {
                deleteByName(path);
            }
        }
    }

    /** For systems on which Java has no operations relative to an open directory. */
    static void deleteByName(final Path directory) throws IOException
    {
        try (Stream<Path> paths = Files.walk(directory))
        {
            for (final Path path : paths.sorted(Comparator.reverseOrder()).toList())
            {
                Files.delete(path);
            }
        }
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
