package io.perigee.remoting.exception;

/**
 * A server cannot be reached.
 */
public class RemotingConnectException extends RemotingException
{
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception without a cause.
     *
     * @param addr of the server that cannot be reached.
     */
    public RemotingConnectException(final String addr)
    {
        this(addr, null);
    }

    /**
     * Create an exception with a cause.
     *
     * @param addr  of the server that cannot be reached.
     */
    public RemotingConnectException(final String addr, final Throwable cause)
    {
        super("connect to " + addr + " failed", cause);
    }
}
