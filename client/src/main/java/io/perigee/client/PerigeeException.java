package io.perigee.client;

import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.ErrorCode;
import io.perigee.transport.TransportException;

/**
 * Reports a failed operation of the client. Its error code includes a hint on how to fix the cause.
 */
public class PerigeeException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** The error code of the failure. */
    private final ErrorCode code;

    /**
     * Create an exception whose message is the standard text of the error code, followed by a detail.
     *
     * @param code   of the failure.
     * @param detail may be empty.
     */
    public PerigeeException(final ErrorCode code, final String detail)
    {
        super(message(code, detail));
        this.code = code;
    }

    /**
     * Create an exception with a cause.
     *
     * @param code   of the failure.
     * @param detail may be empty.
     * @param cause  of the failure.
     */
    public PerigeeException(final ErrorCode code, final String detail, final Throwable cause)
    {
        // If the cause is the transport's error about credentials or access rights, its text is already a complete
        // message and is used unchanged. Otherwise the error code's standard text is put before the detail.
        super(cause instanceof TransportException && AccessRefusals.contains(code) ? detail : message(code, detail),
            cause);
        this.code = code;
    }

    /**
     * The code of the failure.
     *
     * @return the code.
     */
    public ErrorCode code()
    {
        return code;
    }

    /** The exception's message, followed by the hint on how to fix the cause, and by the label of the error code. */
    public String describe()
    {
        return code.withHint(getMessage()) + " (" + code.label() + ")";
    }

    /**
     * Returns the exception's class name and message, followed by the hint on how to fix the cause and by the error
     * code, so that stack traces show these too.
     */
    @Override
    public String toString()
    {
        return getClass().getName() + ": " + describe();
    }

    /** Whether an error is permanent, so that a retry cannot help. */
    public static boolean isFinal(final ErrorCode code)
    {
        return switch (code)
        {
            case NAMESERVER_UNREACHABLE, TOPIC_NOT_FOUND, TOPIC_NAME_INVALID, QUEUE_NOT_FOUND, GROUP_TAKEN,
                GROUP_USES_STEPS, GROUP_WITHOUT_STEPS,
                SUBSCRIPTION_DIFFERS, GROUP_NAME_INVALID, VERSION_UNSUPPORTED, TOO_MANY_SESSIONS, LIMIT_REACHED,
                REQUEST_INVALID, SHARED_MEMORY_TOO_SMALL, DRIVER_DIRECTORY_NOT_WRITABLE, LIBRARY_UNSUPPORTED,
                FILTER_INVALID, FILTER_TOO_COMPLEX, TOO_MANY_FILTERS, PATTERN_INVALID, TOO_MANY_PATTERNS,
                CLIENT_CLOSED -> true;
            default -> AccessRefusals.contains(code);
        };
    }

    private static String message(final ErrorCode code, final String detail)
    {
        return null == detail || detail.isEmpty() ? code.sentence() :
            detail.startsWith(code.sentence()) ? detail : code.sentence() + ": " + detail;
    }
}
