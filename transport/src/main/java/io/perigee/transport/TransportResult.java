package io.perigee.transport;

/**
 * Negative results of a write to a {@link FrameSink}. The numbers are Aeron's, so that they pass through unchanged.
 */
public final class TransportResult
{
    /** The other end is not connected yet, or no longer. */
    public static final long NOT_CONNECTED = -1;
    /** The window of the reader is full: retry in a later duty cycle. */
    public static final long BACK_PRESSURED = -2;
    /** The stream rotated its log or did other housekeeping: retry at once. */
    public static final long ADMIN_ACTION = -3;
    /** The sink is closed. */
    public static final long CLOSED = -4;
    /** The stream has reached its last position: open a new one. */
    public static final long MAX_POSITION_EXCEEDED = -5;

    private TransportResult()
    {
    }

    /**
     * Whether a later attempt on the same sink may succeed.
     *
     * @param result of a write.
     * @return false if no later write can succeed.
     */
    public static boolean isRetryable(final long result)
    {
        return result > CLOSED;
    }

    /**
     * The name of a result, for messages.
     *
     * @param result of a write.
     * @return a constant text.
     */
    public static String describe(final long result)
    {
        if (result >= 0)
        {
            return "sent";
        }

        return switch ((int)result)
        {
            case (int)NOT_CONNECTED -> "not connected";
            case (int)BACK_PRESSURED -> "back-pressured";
            case (int)ADMIN_ACTION -> "admin action";
            case (int)CLOSED -> "closed";
            case (int)MAX_POSITION_EXCEEDED -> "max position exceeded";
            default -> "unknown result";
        };
    }
}
