package io.perigee.client.exception;

import io.perigee.client.PerigeeException;
import io.perigee.protocol.ErrorKind;
import io.perigee.remoting.exception.RemotingException;

/**
 * A call of the client failed.
 */
public class MQClientException extends Exception
{
    private static final long serialVersionUID = 1L;

    private int responseCode;
    private String errorMessage;

    /**
     * Create an exception without a response code.
     *
     * @param errorMessage what happened, and the fix.
     */
    public MQClientException(final String errorMessage, final Throwable cause)
    {
        super(errorMessage, cause);
        this.responseCode = -1;
        this.errorMessage = errorMessage;
    }

    /**
     * Create an exception with a response code.
     *
     * @param responseCode one of {@code ResponseCode} or {@code ClientErrorCode}.
     * @param errorMessage what happened, and the fix.
     */
    public MQClientException(final int responseCode, final String errorMessage)
    {
        super("CODE: " + responseCode + "  DESC: " + errorMessage);
        this.responseCode = responseCode;
        this.errorMessage = errorMessage;
    }

    /**
     * Whether a call that has thrown this exception, of any class, can succeed if it is repeated later, as
     * {@link ErrorKind#isTemporary()}. After a timeout or PG-2008, a repeated send may store a duplicate.
     */
    public static boolean isTemporary(final Throwable failure)
    {
        for (Throwable cause = failure; null != cause; cause = cause.getCause())
        {
            if (cause instanceof final PerigeeException known)
            {
                return known.code().kind().isTemporary();
            }
            if (cause instanceof RemotingException || cause instanceof RequestTimeoutException)
            {
                return true;
            }
        }
        return false;
    }

    /**
     * Code of the failure.
     *
     * @return one of {@code ResponseCode} or {@code ClientErrorCode}, -1 if there is none.
     */
    public int getResponseCode()
    {
        return responseCode;
    }

    /**
     * Set the code.
     *
     * @param responseCode one of {@code ResponseCode} or {@code ClientErrorCode}.
     * @return this for a fluent API.
     */
    public MQClientException setResponseCode(final int responseCode)
    {
        this.responseCode = responseCode;
        return this;
    }

    /**
     * The text of the error, without the response code.
     */
    public String getErrorMessage()
    {
        return errorMessage;
    }

    public void setErrorMessage(final String errorMessage)
    {
        this.errorMessage = errorMessage;
    }
}
