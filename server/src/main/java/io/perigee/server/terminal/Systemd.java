package io.perigee.server.terminal;

import java.io.IOException;
import java.io.PrintStream;

/**
 * Reports to the service manager that started this process. Java has no Unix datagram sockets, so the program
 * {@code systemd-notify} sends the report; the unit needs {@code NotifyAccess=all} for that.
 */
public final class Systemd
{
    private Systemd()
    {
    }

    /**
     * Report that the server is ready. Does nothing outside a unit with {@code Type=notify}.
     *
     * @param err gets a warning if the report cannot be sent.
     */
    public static void notifyReady(final PrintStream err)
    {
        if (null != System.getenv("NOTIFY_SOCKET"))
        {
            try
            {
                new ProcessBuilder("systemd-notify", "--ready").inheritIO().start();
            }
            catch (final IOException ex)
            {
                err.println("warning systemd gets no report that the server is ready: " + ex.getMessage());
            }
        }
    }
}
