package io.perigee.process;

/**
 * A run cannot go on, or a process has done what it must not. The message is for the person at the command line.
 */
public final class RunException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    public RunException(final String message)
    {
        super(message);
    }

    public RunException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
