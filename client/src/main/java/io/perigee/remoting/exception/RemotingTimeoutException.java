package io.perigee.remoting.exception;

/**
 * A server did not answer in time. The outcome of the request is unknown.
 */
public class RemotingTimeoutException extends RemotingException
{
    private static final long serialVersionUID = 1L;

    /**
     * A timeout described by a text.
     */
    public RemotingTimeoutException(final String message)
    {
        super(message);
    }

    /**
     * A timeout of a request.
     *
     * @param addr          which server did not answer.
     * @param timeoutMillis how long the client has waited.
     */
    public RemotingTimeoutException(final String addr, final long timeoutMillis)
    {
        this(addr, timeoutMillis, null);
    }

    /**
     * A timeout of a request.
     *
     * @param addr          which server did not answer.
     * @param timeoutMillis how long the client has waited.
     */
    public RemotingTimeoutException(final String addr, final long timeoutMillis, final Throwable cause)
    {
        super("wait response from <" + addr + "> timeout, " + timeoutMillis + "(ms)", cause);
    }
}
