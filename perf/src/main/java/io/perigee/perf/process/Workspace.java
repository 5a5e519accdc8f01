package io.perigee.perf.process;

import io.perigee.process.TemporaryDirectory;
import org.agrona.IoUtil;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The directories of a measurement, deleted when it is over or its command is killed.
 */
public final class Workspace implements AutoCloseable
{
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    private final TemporaryDirectory temporary = new TemporaryDirectory("perf").guarded();
    private final List<TemporaryDirectory> others = new ArrayList<>();

    /**
     * Create a directory.
     *
     * @param parent of it; null for a temporary one.
     * @param name   of it.
     */
    public Path newDirectory(final Path parent, final String name)
    {
        if (null != parent)
        {
            return add(parent, "perf-" + name);
        }
        final Path directory = temporary.resolve(name);
        IoUtil.ensureDirectoryExists(directory.toFile(), name);
        return directory;
    }

    /** Path of a directory for a media driver, which creates and deletes it. */
    public Path newDriverDirectory()
    {
        return add(Files.isDirectory(SHARED_MEMORY) ? SHARED_MEMORY : temporary.path(), "perf").resolve("driver");
    }

    @Override
    public void close()
    {
        others.forEach(TemporaryDirectory::close);
        temporary.close();
    }

    private Path add(final Path parent, final String name)
    {
        final TemporaryDirectory directory = new TemporaryDirectory(parent, name).guarded();
        others.add(directory);
        return directory.path();
    }
}
