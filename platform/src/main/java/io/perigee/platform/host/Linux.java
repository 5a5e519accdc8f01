package io.perigee.platform.host;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.UUID;

/**
 * The facts that clients and servers read from Linux. Each has a substitute on a system without {@code /proc}.
 */
public final class Linux
{
    private static final Path PROC = Path.of("/proc");
    /** It follows the real, effective and saved id. */
    private static final int FILE_SYSTEM_ID = 3;

    /** Null until it is needed. */
    private static volatile Integer ownerOfNewFiles;

    private Linux()
    {
    }

    /** Id of the user who owns the files that this process creates; 0 for root. */
    public static int userId()
    {
        final List<String> ids = status("Uid:");
        if (ids.isEmpty() && null == ownerOfNewFiles)
        {
            ownerOfNewFiles = ownerOfNewFile();
        }
        return ids.isEmpty() ? ownerOfNewFiles : Integer.parseUnsignedInt(ids.get(FILE_SYSTEM_ID));
    }

    /** Whether this process has the rights of a group. False for root outside the group, and on other systems. */
    public static boolean isInGroup(final int groupId)
    {
        final String id = Integer.toUnsignedString(groupId);
        final List<String> ids = status("Gid:");
        return !ids.isEmpty() && id.equals(ids.get(FILE_SYSTEM_ID)) || status("Groups:").contains(id);
    }

    /** The id of this boot of the host. On other systems each call returns a new one. */
    public static UUID bootId()
    {
        try
        {
            return UUID.fromString(KernelFiles.text(PROC.resolve("sys/kernel/random/boot_id")));
        }
        catch (final IllegalArgumentException ignore)
        {
            return UUID.randomUUID();
        }
    }

    /**
     * Whether a process of this PID namespace has a lock on a file; false on other systems. The file is not opened: it
     * may belong to another user, and a close would release a lock of this process.
     */
    public static boolean isLocked(final String file)
    {
        try
        {
            final Map<String, Object> attributes =
                Files.readAttributes(Path.of(file), "unix:dev,ino", LinkOption.NOFOLLOW_LINKS);
            final long device = (long)attributes.get("dev");
            return KernelFiles.text(PROC.resolve("locks")).contains(String.format(Locale.ROOT, " %02x:%02x:%d ",
                device >> 8 & 0xfff, device & 0xff | device >> 12 & 0xfff00, (long)attributes.get("ino")));
        }
        catch (final IOException | InvalidPathException ignore)
        {
            return false;
        }
    }

    /** Whether {@link Files#getFileStore} works for a file. On Linux it needs the list of mounts in {@code /proc}. */
    public static boolean isInKnownMount(final Path file)
    {
        try
        {
            return null != Files.getFileStore(file);
        }
        catch (final IOException ignore)
        {
            return false;
        }
    }

    private static List<String> status(final String key)
    {
        return KernelFiles.text(PROC.resolve("self/status")).lines().filter((line) -> line.startsWith(key))
            .findFirst().map((line) -> List.of(line.substring(key.length()).strip().split("\\s"))).orElse(List.of());
    }

    /** The JDK's {@code UnixSystem} returns the id of root for a user without an account. */
    private static int ownerOfNewFile()
    {
        try
        {
            final Path file = Files.createTempFile("perigee-", null);
            try
            {
                return (int)Files.getAttribute(file, "unix:uid", LinkOption.NOFOLLOW_LINKS);
            }
            finally
            {
                Files.delete(file);
            }
        }
        catch (final IOException ex)
        {
            throw new IllegalArgumentException("no file can be created in " + System.getProperty("java.io.tmpdir") +
                ": name a writable directory with -Djava.io.tmpdir", ex);
        }
    }
}
