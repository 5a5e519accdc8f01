package io.perigee.transport;

import io.perigee.protocol.ErrorCode;

/**
 * The transport could not be started, or has failed completely. Thrown by starts, never by writes or polls.
 */
public final class TransportException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final ErrorCode code;

    /**
     * Create an exception without a cause.
     *
     * @param code    of the failure.
     * @param message one sentence that names the failed operation.
     */
    public TransportException(final ErrorCode code, final String message)
    {
        this(code, message, null);
    }

    /**
     * Create an exception with a cause.
     *
     * @param code    of the failure.
     * @param message one sentence that names the failed operation.
     * @param cause   for the error log.
     */
    public TransportException(final ErrorCode code, final String message, final Throwable cause)
    {
        super(message, cause);
        this.code = code;
    }

    /**
     * Code of the failure.
     *
     * @return the code, which names a fix.
     */
    public ErrorCode code()
    {
        return code;
    }
}
