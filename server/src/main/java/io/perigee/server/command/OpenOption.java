package io.perigee.server.command;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.SecurityMode;
import io.perigee.server.terminal.CommandException;
import picocli.CommandLine.Option;

/**
 * The option {@code --security} of a client that serves HTTP. Its credentials are those of the client, so the only mode
 * to choose is off.
 */
final class OpenOption
{
    @Option(
        names = "--security", paramLabel = "MODE",
        description = "off serves plain HTTP beyond loopback, which otherwise needs credentials.")
    private SecurityMode mode;

    boolean isChosen()
    {
        if (null != mode && SecurityMode.OFF != mode)
        {
            throw new CommandException(ErrorCode.COMMAND_INVALID, "--security of this command can only be off",
                "Leave it out: --credentials alone turns HTTPS on.");
        }
        return null != mode;
    }
}
