package io.perigee.process;

import org.agrona.CloseHelper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/** The processes of a run. They end with it, the newest first. Used by one thread. */
public final class ProcessCluster implements AutoCloseable
{
    public static final Duration READY_TIMEOUT = Duration.ofSeconds(60);

    private final List<ChildProcess> processes = new ArrayList<>();
    private final Path logDirectory;

    public ProcessCluster(final Path logDirectory)
    {
        this.logDirectory = logDirectory;
    }

    /** Returns the process once it has said that it is ready. */
    public static ChildProcess awaitReady(final ChildProcess process)
    {
        process.awaitLine("ready", READY_TIMEOUT);
        return process;
    }

    /** @param name for messages, and of the file with its output. */
    public ChildProcess start(final String name, final List<String> command)
    {
        return add(new ChildProcess("the " + name, command, logDirectory.resolve(name.replace(' ', '-') + ".log")));
    }

    public <T extends ChildProcess> T add(final T process)
    {
        processes.add(0, process);
        return process;
    }

    /**
     * Start processes that are of use only together. If one does not become ready, end them all and start them again.
     *
     * @param starter   starts the process with a number, from 0 on, without the data of an earlier start.
     * @param onRestart receives the reason for each further start.
     * @throws RunException if the last start fails too.
     */
    public List<ChildProcess> startTogether(
        final int count, final IntFunction<ChildProcess> starter, final int maxStarts, final Consumer<String> onRestart)
    {
        for (int start = 1; ; start++)
        {
            final List<ChildProcess> group = new ArrayList<>();
            try
            {
                for (int id = 0; id < count; id++)
                {
                    group.add(add(starter.apply(id)));
                }
                group.forEach(ProcessCluster::awaitReady);
                return group;
            }
            catch (final RunException exception)
            {
                group.forEach(this::end);
                if (start == maxStarts || Shutdown.isRequested())
                {
                    throw exception;
                }
                onRestart.accept(exception.getMessage());
            }
        }
    }

    /** End a process before the others; null is ignored. */
    public void end(final ChildProcess process)
    {
        processes.remove(process);
        CloseHelper.close(process);
    }

    /** End all processes at once, if nothing needs their data. */
    public void kill()
    {
        processes.forEach(ChildProcess::kill);
    }

    public void checkAlive()
    {
        processes.forEach(ChildProcess::checkAlive);
    }

    @Override
    public void close()
    {
        CloseHelper.quietCloseAll(processes);
    }
}
