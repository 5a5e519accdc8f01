package io.perigee.remoting.exception;

/**
 * A request to a server failed.
 */
public class RemotingException extends Exception
{
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception without a cause.
     */
    public RemotingException(final String message)
    {
        super(message);
    }

    /**
     * Create an exception with a cause.
     */
    public RemotingException(final String message, final Throwable cause)
    {
        super(message, cause);
    }
}
