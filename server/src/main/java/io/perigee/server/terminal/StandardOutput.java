package io.perigee.server.terminal;

import io.perigee.protocol.ErrorCode;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/**
 * Keeps the reason of a failed write, which a {@link java.io.PrintStream} drops.
 */
public final class StandardOutput extends FilterOutputStream
{
    private volatile String failure;

    public StandardOutput(final OutputStream out)
    {
        super(out);
    }

    @Override
    public void write(final byte[] bytes, final int offset, final int length) throws IOException
    {
        try
        {
            out.write(bytes, offset, length);
        }
        catch (final IOException ex)
        {
            failure = String.valueOf(ex.getMessage());
            throw ex;
        }
    }

    /** Report lost output, and return the exit code. A reader that has ended, as {@code head} does, is no failure. */
    public int exitCode(final Terminal terminal, final int ofCommand)
    {
        if (null == failure || failure.contains("pipe"))
        {
            return ofCommand;
        }
        terminal.report(
            new CommandException(ErrorCode.OUTPUT_FAILED, "the output cannot be written: " + failure), false);
        return ExitCode.OK == ofCommand ? ExitCode.FAILED : ofCommand;
    }
}
