package io.perigee.process;

import java.io.IOException;

/**
 * A shell that runs a command when this process ends, even by SIGKILL. It ignores the signals of a terminal, and the
 * SIGHUP that an orphaned process group gets if one of its members is stopped.
 */
final class Guard
{
    private final Process shell;

    /**
     * Start the shell.
     *
     * @param name     of what it guards, for a message.
     * @param argument that the command has as {@code $0}.
     */
    Guard(final String name, final String command, final String argument)
    {
        try
        {
            shell = new ProcessBuilder("sh", "-c", "trap '' HUP INT QUIT TERM; read -r line; " + command, argument)
                .start();
        }
        catch (final IOException exception)
        {
            throw new RunException("the shell that guards " + name + " cannot be started", exception);
        }
    }

    /** End the shell without its command. */
    void dismiss()
    {
        shell.destroyForcibly();
    }
}
