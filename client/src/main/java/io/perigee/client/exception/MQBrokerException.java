package io.perigee.client.exception;

/**
 * A broker refused a request.
 */
public class MQBrokerException extends Exception
{
    private static final long serialVersionUID = 1L;

    private final int responseCode;
    private final String errorMessage;
    private final String brokerAddr;

    /**
     * Create an exception for a refusal, without naming the broker.
     *
     * @param responseCode one of {@code ResponseCode}.
     * @param errorMessage what happened, and the fix.
     */
    public MQBrokerException(final int responseCode, final String errorMessage)
    {
        this(responseCode, errorMessage, null);
    }

    /**
     * Create an exception for the refusal of a named broker.
     *
     * @param responseCode one of {@code ResponseCode}.
     * @param errorMessage what happened, and the fix.
     * @param brokerAddr   which broker it was, may be null.
     */
    public MQBrokerException(final int responseCode, final String errorMessage, final String brokerAddr)
    {
        super("CODE: " + responseCode + "  DESC: " + errorMessage +
            (null == brokerAddr ? "" : " BROKER: " + brokerAddr));
        this.responseCode = responseCode;
        this.errorMessage = errorMessage;
        this.brokerAddr = brokerAddr;
    }

    /**
     * Code of the refusal.
     *
     * @return one of {@code ResponseCode}.
     */
    public int getResponseCode()
    {
        return responseCode;
    }

    /**
     * The text of the error, without the response code.
     */
    public String getErrorMessage()
    {
        return errorMessage;
    }

    /**
     * The broker that has refused the request.
     *
     * @return its name or address, null if it is not known.
     */
    public String getBrokerAddr()
    {
        return brokerAddr;
    }
}
