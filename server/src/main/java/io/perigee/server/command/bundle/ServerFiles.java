package io.perigee.server.command.bundle;

import io.perigee.server.DataDirectory;
import io.perigee.transport.aeron.AeronCounters;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.UserPrincipal;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Collects files that need no running server. It reads only files that hold neither messages nor secrets: no segments,
 * crash reports, environment or command line.
 */
public final class ServerFiles
{
    private static final int MAX_LOG_LENGTH = 8 * 1024 * 1024;
    private static final Pattern START_LINE = Pattern.compile("(?m)^\\S+ (?:continued: )?perigee \\S+ pid (\\d+) ");
    private static final Path PROC = Path.of("/proc");
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final SupportBundle bundle;
    /** Of the last start in the logs. */
    private String pid;
    /** Of the log that names it. */
    private UserPrincipal owner;

    public ServerFiles(final SupportBundle bundle)
    {
        this.bundle = bundle;
    }

    /**
     * @param driverDirectory empty if the server chooses it.
     */
    public void collect(final Path dataDirectory, final String driverDirectory)
    {
        addLogs(DataDirectory.logs(dataDirectory));
        bundle.add("counters.txt", () -> counters(driverDirectory.isEmpty() ? findDriver() : driverDirectory));
        for (final String name : List.of("status", "limits"))
        {
            bundle.add("process/" + name, () -> Files.readString(process().resolve(name)));
        }
        for (final String name : List.of("version", "cpuinfo", "meminfo", "loadavg", "uptime", "diskstats", "net/snmp"))
        {
            bundle.add("machine/" + name, () -> Files.readString(PROC.resolve(name)));
        }
    }

    private void addLogs(final Path directory)
    {
        try
        {
            // In the order of their names, which is the newest first.
            for (final Path log : list(directory, "{server,audit}.log*"))
            {
                bundle.add("logs/" + log.getFileName(), () -> readLog(log));
            }
        }
        catch (final IOException ex)
        {
            bundle.omit("logs", directory + ": " + SupportBundle.reason(ex));
        }
    }

    private String readLog(final Path log) throws IOException
    {
        // The server's user must not make an administrator collect another file.
        if (!Files.isRegularFile(log, LinkOption.NOFOLLOW_LINKS))
        {
            throw new IOException("not a regular file");
        }

        try (InputStream in = Files.newInputStream(log, LinkOption.NOFOLLOW_LINKS))
        {
            in.skipNBytes(Math.max(0, Files.size(log) - MAX_LOG_LENGTH));
            final String text = new String(in.readNBytes(MAX_LOG_LENGTH), StandardCharsets.UTF_8);
            final boolean isPidKnown = null != pid || !log.getFileName().toString().startsWith("server");
            final Matcher start = START_LINE.matcher(text);
            while (!isPidKnown && start.find())
            {
                pid = start.group(1);
                owner = Files.getOwner(log, LinkOption.NOFOLLOW_LINKS);
            }
            return text;
        }
    }

    private Path process() throws IOException
    {
        final Path directory = PROC.resolve(pid());
        if (!Files.exists(directory))
        {
            throw new IOException("process " + pid + " has ended");
        }
        return directory;
    }

    private String findDriver() throws IOException
    {
        for (final Path parent : list(SHARED_MEMORY, "perigee-*"))
        {
            final boolean isOpen = Files.isDirectory(parent) && Files.isReadable(parent);
            for (final Path directory : isOpen ? list(parent, pid() + "-*") : List.<Path>of())
            {
                // Any user can create a directory of this name.
                if (Files.isDirectory(directory, LinkOption.NOFOLLOW_LINKS) &&
                    owner.equals(Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS)))
                {
                    return directory.toString();
                }
            }
        }
        throw new IOException("process " + pid() + " has no media driver in " + SHARED_MEMORY);
    }

    private String pid() throws IOException
    {
        if (null == pid)
        {
            throw new IOException("the logs name no process");
        }
        return pid;
    }

    private static String counters(final String directory)
    {
        final StringBuilder text = new StringBuilder("media driver in " + directory +
            (AeronCounters.isDriverLive(directory) ? " runs\n" : " has ended\n"));
        AeronCounters.forEach(
            directory, (typeId, label, value) -> text.append(label).append(" = ").append(value).append('\n'));
        return text.toString();
    }

    private static List<Path> list(final Path directory, final String glob) throws IOException
    {
        final List<Path> paths = new ArrayList<>();
        try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory, glob))
        {
            stream.forEach(paths::add);
        }
        paths.sort(null);
        return paths;
    }
}
