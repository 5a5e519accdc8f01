package io.perigee.remoting.exception;

/**
 * A server did not answer in time. The outcome of the request is unknown.
 */
public class RemotingTimeoutException extends RemotingException
{
    private static final long serialVersionUID = 1L;

    /**
     * Create an exception with a given message.
     */
    public RemotingTimeoutException(final String message)
    {
        super(message);
    }

    /**
     * Create an exception for a request that a server did not answer in time.
     *
     * @param addr          which server did not answer.
     * @param timeoutMillis how long the client has waited.
     */
    public RemotingTimeoutException(final String addr, final long timeoutMillis)
    {
        this(addr, timeoutMillis, null);
    }

    /**
     * Create an exception, with a cause, for a request that a server did not answer in time.
     *
     * @param addr          which server did not answer.
     * @param timeoutMillis how long the client has waited.
     */
    public RemotingTimeoutException(final String addr, final long timeoutMillis, final Throwable cause)
    {
        super("wait response from <" + addr + "> timeout, " + timeoutMillis + "(ms)", cause);
    }
}
