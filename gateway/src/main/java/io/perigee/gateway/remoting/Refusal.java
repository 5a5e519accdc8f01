package io.perigee.gateway.remoting;

/**
 * Ends a request with a {@link ResultCode} and a remark for the user. It has no stack trace.
 */
public final class Refusal extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    private final int code;

    public Refusal(final int code, final String remark)
    {
        super(remark, null, false, false);
        this.code = code;
    }

    /**
     * Of a request that no client of RocketMQ would send.
     */
    public static Refusal invalid(final String reason)
    {
        return new Refusal(ResultCode.SYSTEM_ERROR, "The request is not valid: " + reason);
    }

    public int code()
    {
        return code;
    }
}
