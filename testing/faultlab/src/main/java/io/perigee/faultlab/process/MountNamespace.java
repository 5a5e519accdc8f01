package io.perigee.faultlab.process;

import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;
import io.perigee.process.RunException;
import io.perigee.process.Shell;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * A private mount namespace, kept alive by a child process. Its mounts and loop devices disappear with this process.
 */
public final class MountNamespace implements AutoCloseable
{
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Path OWN = Path.of("/proc/self/ns/mnt");

    private final ChildProcess keeper;

    /** Create a namespace with the mounts of this process. */
    public MountNamespace()
    {
        // The command reads a pipe that stays empty and ends with this process.
        keeper = new ChildProcess("a mount namespace", Shell.inOwnSession(List.of(
            Shell.path("unshare"), "--mount", "--propagation", "private", Shell.path("cat"))), Path.of("/dev/null"));
        Deadline.after(TIMEOUT).await(() -> isSeparate() || !keeper.isAlive());
        if (!isSeparate())
        {
            close();
            throw new RunException("cannot create a mount namespace: unshare does not work here");
        }
    }

    /** Whether a file system can be mounted in a namespace; root in a container often may not. */
    public static boolean isPossible()
    {
        try (MountNamespace namespace = new MountNamespace())
        {
            namespace.run("mount", "-t", "tmpfs", "-o", "size=1m", "perigee-faultlab",
                System.getProperty("java.io.tmpdir"));
            return true;
        }
        catch (final RunException ignored)
        {
            return false;
        }
    }

    /** Words before a command that runs inside. */
    public List<String> prefix()
    {
        return List.of(Shell.path("nsenter"), "--mount=/proc/" + keeper.pid() + "/ns/mnt", "--");
    }

    /**
     * Run a command inside.
     *
     * @return its output.
     */
    public String run(final String... command)
    {
        return Shell.run(Stream.concat(prefix().stream(), Shell.found(List.of(command)).stream()).toList());
    }

    /** Path of an inside file for this process. */
    public Path outside(final Path inside)
    {
        return Path.of("/proc/" + keeper.pid() + "/root" + inside);
    }

    /**
     * Copy a directory out of the namespace, if possible.
     *
     * @param inside directory.
     * @param target outside directory.
     */
    public void rescue(final Path inside, final Path target)
    {
        try
        {
            run("cp", "-r", inside.toString(), target.toString());
        }
        catch (final RunException ignored)
        {
            // The failure is reported without a copy.
        }
    }

    /** Unmount as soon as no process uses the directory. */
    public void unmount(final Path directory)
    {
        final Deadline deadline = Deadline.after(TIMEOUT);
        while (true)
        {
            try
            {
                run("umount", directory.toString());
                return;
            }
            catch (final RunException ex)
            {
                // The files of a killed process are closed a moment later.
                if (deadline.isOver() || !ex.getMessage().contains("busy"))
                {
                    throw ex;
                }
            }
        }
    }

    @Override
    public void close()
    {
        keeper.kill();
    }

    private boolean isSeparate()
    {
        try
        {
            final Path theirs = Path.of("/proc/" + keeper.pid() + "/ns/mnt");
            return keeper.isAlive() && !Files.readSymbolicLink(theirs).equals(Files.readSymbolicLink(OWN));
        }
        catch (final IOException ignored)
        {
            return false;
        }
    }
}
