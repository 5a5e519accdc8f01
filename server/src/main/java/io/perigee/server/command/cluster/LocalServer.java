package io.perigee.server.command.cluster;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Principal.Kind;
import io.perigee.server.terminal.CommandException;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server of a {@link LocalCluster}, with the process that runs it or has run it.
 *
 * @param name       n1, n2 and so on for NameServers, b1, b2 and so on for brokers, g1 for the gateway.
 * @param port       first port, on loopback.
 * @param pid        of the process; 0 if it was never started.
 * @param startTicks when the process started, which distinguishes it from a later one with the same pid.
 */
public record LocalServer(String name, int port, long pid, long startTicks)
{
    static final String HOST = "127.0.0.1";

    private static final Pattern LINE =
        Pattern.compile("([nbg]\\d{1,3}(?:-\\d)?) (\\d{1,5}) (\\d{1,18}) (-?\\d{1,18})");
    private static final long NONE = -1;
    /** Fields of a process in {@code /proc}, counted after its name. */
    private static final int STATE_FIELD = 0;
    private static final int START_FIELD = 19;

    LocalServer(final String name, final int port)
    {
        this(name, port, 0, NONE);
    }

    /** Reads a line that {@link #toString()} has written. */
    static LocalServer parse(final String line, final Path file)
    {
        final Matcher matcher = LINE.matcher(line);
        if (!matcher.matches())
        {
            throw new CommandException(ErrorCode.FILE_UNREADABLE, "the file " + file + " has an invalid line '" +
                line + "'", "Name the directory of another cluster with --dir.");
        }
        return new LocalServer(matcher.group(1), Integer.parseInt(matcher.group(2)), Long.parseLong(matcher.group(3)),
            Long.parseLong(matcher.group(4)));
    }

    LocalServer withProcess(final long newPid)
    {
        return new LocalServer(name, port, newPid, startTicks(newPid));
    }

    Kind kind()
    {
        return name.startsWith("n") ? Kind.NAMESERVER : name.startsWith("g") ? Kind.GATEWAY : Kind.BROKER;
    }

    /** The members of the Raft group b1 are named b1-1, b1-2 and so on. */
    String brokerName()
    {
        return name.split("-")[0];
    }

    /** Empty without a Raft group. */
    String memberId()
    {
        return name.contains("-") ? name.split("-")[1] : "";
    }

    public String address()
    {
        return HOST + ":" + port;
    }

    public boolean isRunning()
    {
        return NONE != startTicks && startTicks == startTicks(pid);
    }

    /** Ask the process to end, or kill it. Does nothing if it has ended. */
    void end(final boolean isKill)
    {
        // The handle never affects a later process with the same pid.
        ProcessHandle.of(pid).filter((handle) -> isRunning()).ifPresent(
            isKill ? ProcessHandle::destroyForcibly : ProcessHandle::destroy);
    }

    @Override
    public String toString()
    {
        return name + " " + port + " " + pid + " " + startTicks;
    }

    /** Clock ticks from the boot to the start of a process. The wall clock would change with each correction. */
    private static long startTicks(final long pid)
    {
        try
        {
            final String text = Files.readString(
                Path.of("/proc", Long.toString(pid), "stat"), StandardCharsets.ISO_8859_1);
            final String[] fields = text.substring(text.lastIndexOf(')') + 2).split(" ");
            // A container without an init process keeps the entries of ended processes.
            return "Z".equals(fields[STATE_FIELD]) ? NONE : Long.parseLong(fields[START_FIELD]);
        }
        catch (final IOException ignore)
        {
            return NONE;
        }
    }
}
