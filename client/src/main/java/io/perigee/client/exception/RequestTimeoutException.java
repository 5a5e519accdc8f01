package io.perigee.client.exception;

/**
 * No reply has come in time. The request may still be consumed.
 */
public class RequestTimeoutException extends Exception
{
    private static final long serialVersionUID = 1L;

    /** A code of {@code ClientErrorCode}; -1 for none. */
    private int responseCode;
    /** The text of the error, without the response code. */
    private String errorMessage;

    /** Create an exception without a response code. */
    public RequestTimeoutException(final String errorMessage, final Throwable cause)
    {
        super(errorMessage, cause);
        this.responseCode = -1;
        this.errorMessage = errorMessage;
    }

    /** Create an exception with a response code. */
    public RequestTimeoutException(final int responseCode, final String errorMessage)
    {
        super("CODE: " + responseCode + "  DESC: " + errorMessage);
        this.responseCode = responseCode;
        this.errorMessage = errorMessage;
    }

    public int getResponseCode()
    {
        return responseCode;
    }

    public RequestTimeoutException setResponseCode(final int responseCode)
    {
        this.responseCode = responseCode;
        return this;
    }

    public String getErrorMessage()
    {
        return errorMessage;
    }

    public void setErrorMessage(final String errorMessage)
    {
        this.errorMessage = errorMessage;
    }
}
