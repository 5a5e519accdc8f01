package io.perigee.remoting.exception;

/**
 * Too many requests are in flight. This one was not sent.
 */
public class RemotingTooMuchRequestException extends RemotingException
{
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception for a request that was not sent.
     */
    public RemotingTooMuchRequestException(final String message)
    {
        super(message);
    }
}
