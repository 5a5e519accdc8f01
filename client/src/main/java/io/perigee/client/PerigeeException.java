package io.perigee.client;

import io.perigee.client.internal.shared.AccessRefusals;
import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.ErrorKind;
import io.perigee.transport.TransportException;

/**
 * Reports a failed operation of the client. Its error code includes a hint on how to fix the cause.
 */
public class PerigeeException extends RuntimeException
{
    private static final long serialVersionUID = 1L;

    /** The error code of the failure. */
    private final ErrorCode code;
    private final String hint;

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
        hint = hint(code, detail);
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
        hint = hint(code, detail);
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
        return getMessage() + (getMessage().endsWith(".") ? " " : ". ") + hint + " (" + code.label() + ")";
    }

    /** The {@linkplain ErrorCode#hint() hint of the code}, with the name of a broker that is away. */
    public String hint()
    {
        return hint;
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

    /**
     * Whether a wait such as {@code awaitConnected} throws this error at once, as {@link ErrorKind#endsWait()}. A
     * running client outlasts many of these errors: see {@link ErrorKind#isTemporary()}.
     */
    public static boolean isFinal(final ErrorCode code)
    {
        return code.kind().endsWait();
    }

    /** The detail of a broker that is away is its name, or a sentence. */
    private static String hint(final ErrorCode code, final String detail)
    {
        return code.hint(ErrorCode.BROKER_AWAY == code && null != detail && !detail.contains(" ") ? detail : "");
    }

    private static String message(final ErrorCode code, final String detail)
    {
        return null == detail || detail.isEmpty() ? code.sentence() :
            detail.startsWith(code.sentence()) ? detail : code.sentence() + ": " + detail;
    }
}
