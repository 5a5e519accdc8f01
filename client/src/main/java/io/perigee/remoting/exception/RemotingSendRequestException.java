package io.perigee.remoting.exception;

/**
 * The client's transport has failed to accept a request for sending.
 */
public class RemotingSendRequestException extends RemotingException
{
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception without a cause.
     *
     * @param addr of the server that the request was for.
     */
    public RemotingSendRequestException(final String addr)
    {
        this(addr, null);
    }

    /**
     * Create an exception with a cause.
     *
     * @param addr  of the server that the request was for.
     */
    public RemotingSendRequestException(final String addr, final Throwable cause)
    {
        super("send request to <" + addr + "> failed", cause);
    }
}
