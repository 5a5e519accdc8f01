package io.perigee.perf.turn;

import io.perigee.process.ChildProcess;
import io.perigee.process.Deadline;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Stops and continues processes through a shell. The shell continues all of them when its input ends, so none stays
 * stopped even if this process is killed. It ignores the signals of a terminal for the same reason.
 */
final class Signals implements AutoCloseable
{
    private static final String SCRIPT =
        "trap '' HUP INT QUIT PIPE TERM; while read -r words; do kill -s $words; echo; done; kill -s CONT $0";
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final List<ChildProcess> all;
    private final Process shell;

    Signals(final List<ChildProcess> all) throws IOException
    {
        this.all = all;
        shell = new ProcessBuilder("sh", "-c", SCRIPT, ids(all)).redirectError(ProcessBuilder.Redirect.DISCARD).start();
    }

    void stop(final List<ChildProcess> processes) throws IOException
    {
        send("STOP", processes);
    }

    void resume(final List<ChildProcess> processes) throws IOException
    {
        send("CONT", processes);
    }

    /** Continue all processes. Without the shell they can only be killed. */
    @Override
    public void close()
    {
        try
        {
            resume(all);
            shell.getOutputStream().close();
            Deadline.after(CLOSE_TIMEOUT).await(() -> !shell.isAlive());
        }
        catch (final IOException ignored)
        {
            all.forEach(ChildProcess::kill);
        }
    }

    private void send(final String signal, final List<ChildProcess> processes) throws IOException
    {
        shell.getOutputStream().write((signal + " " + ids(processes) + "\n").getBytes(StandardCharsets.US_ASCII));
        shell.getOutputStream().flush();
        if (shell.getInputStream().read() < 0)
        {
            throw new IOException("the shell that stops the waiting side has ended");
        }
    }

    private static String ids(final List<ChildProcess> processes)
    {
        return processes.stream().map((process) -> Long.toString(process.pid())).collect(Collectors.joining(" "));
    }
}
