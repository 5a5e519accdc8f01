package io.perigee.server;

/**
 * The main class of version 0.1, for start scripts that name it.
 *
 * @deprecated use {@link io.perigee.server.command.PerigeeCommand}.
 */
@Deprecated(since = "0.2")
public final class PerigeeCommand
{
    private PerigeeCommand()
    {
    }

    public static void main(final String[] args)
    {
        io.perigee.server.command.PerigeeCommand.main(args);
    }
}
