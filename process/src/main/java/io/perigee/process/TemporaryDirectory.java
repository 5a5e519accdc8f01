package io.perigee.process;

import org.agrona.IoUtil;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A directory that is deleted in the end, unless it is kept for a person to look at.
 */
public final class TemporaryDirectory implements AutoCloseable
{
    private final Path path;
    private boolean isKept;
    /** Null without one. */
    private Guard guard;

    public TemporaryDirectory(final String name)
    {
        this(Path.of(System.getProperty("java.io.tmpdir")), name);
    }

    /**
     * Create a directory.
     *
     * @param parent created if it is missing.
     * @param name   that its own name contains.
     */
    public TemporaryDirectory(final Path parent, final String name)
    {
        try
        {
            path = Files.createTempDirectory(Files.createDirectories(parent), "perigee-" + name + "-");
        }
        catch (final IOException exception)
        {
            throw new RunException("no directory can be created: " + exception.getMessage(), exception);
        }
    }

    /** Delete it also if this process is killed: a second later, when the guarded processes have stopped writing. */
    public TemporaryDirectory guarded()
    {
        guard = new Guard(path.toString(), "sleep 1; rm -rf \"$0\"", path.toAbsolutePath().toString());
        return this;
    }

    public Path path()
    {
        return path;
    }

    public Path resolve(final String name)
    {
        return path.resolve(name);
    }

    public Path keep()
    {
        isKept = true;
        dismissGuard();
        return path;
    }

    @Override
    public void close()
    {
        if (!isKept)
        {
            IoUtil.delete(path.toFile(), true);
        }
        dismissGuard();
    }

    private void dismissGuard()
    {
        if (null != guard)
        {
            guard.dismiss();
        }
    }
}
