package io.perigee.server.command.machine;

import io.perigee.platform.host.Linux;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Checks whether systemd-logind deletes this user's files in {@code /dev/shm} at the last logout.
 */
public final class LogoutCheck
{
    private static final int MAX_SYSTEM_USER_ID = 999;
    private static final String SETTING = "RemoveIPC";
    private static final Set<String> OFF = Set.of("no", "n", "false", "f", "off", "0");
    /** A file in a later one replaces that of the same name in an earlier one. */
    private static final String[] CONFIG_DIRECTORIES = {"usr/lib/systemd", "run/systemd", "etc/systemd"};

    private LogoutCheck()
    {
    }

    public static Finding run()
    {
        return run(Path.of("/"), Linux.userId(), System.getProperty("user.name"));
    }

    static Finding run(final Path root, final int userId, final String userName)
    {
        final boolean isAtRisk = userId > MAX_SYSTEM_USER_ID && Files.exists(root.resolve("run/systemd/seats")) &&
            !Files.exists(root.resolve("var/lib/systemd/linger").resolve(userName)) && isRemovalOn(root);
        return isAtRisk ?
            Finding.warning("logout", "the last logout of " + userName + " deletes a broker's shared memory",
                "run it as a system user, or: loginctl enable-linger " + userName) :
            Finding.ok("logout", "a logout does not delete shared memory");
    }

    private static boolean isRemovalOn(final Path root)
    {
        final Map<String, Path> files = new TreeMap<>();
        try
        {
            for (final String name : CONFIG_DIRECTORIES)
            {
                addFiles(root.resolve(name), files);
            }

            boolean isOn = true;
            for (final Path file : files.values())
            {
                for (final String line : Files.readAllLines(file, StandardCharsets.ISO_8859_1))
                {
                    final String[] parts = line.split("=", 2);
                    isOn = 2 == parts.length && SETTING.equals(parts[0].strip()) ?
                        !OFF.contains(parts[1].strip()) : isOn;
                }
            }
            return isOn;
        }
        catch (final IOException ignore)
        {
            return true;
        }
    }

    /** The main file gets the empty name, because it is read first. */
    private static void addFiles(final Path directory, final Map<String, Path> files) throws IOException
    {
        if (Files.exists(directory.resolve("logind.conf")))
        {
            files.put("", directory.resolve("logind.conf"));
        }
        if (Files.isDirectory(directory.resolve("logind.conf.d")))
        {
            try (Stream<Path> dropIns = Files.list(directory.resolve("logind.conf.d")))
            {
                dropIns.filter((file) -> file.toString().endsWith(".conf"))
                    .forEach((file) -> files.put(file.getFileName().toString(), file));
            }
        }
    }
}
