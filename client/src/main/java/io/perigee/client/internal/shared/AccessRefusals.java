package io.perigee.client.internal.shared;

import io.perigee.protocol.ErrorCode;
import io.perigee.protocol.access.Right;

/**
 * Classifies the refusals of access control, and words those whose frames carry only a code.
 */
public final class AccessRefusals
{
    public static final String WAITING_QUOTA = "too many of its retries and delayed messages are waiting";
    public static final String NEEDS_ADMIN = "it needs the credentials of an admin";
    public static final String NEEDS_MONITOR = "it needs the right '" + Right.MONITOR + "'";

    private AccessRefusals()
    {
    }

    /** Whether the cause of an error is an identity, a right or a quota. */
    public static boolean contains(final ErrorCode code)
    {
        return switch (code)
        {
            case CREDENTIALS_INVALID, CREDENTIALS_REQUIRED, CREDENTIALS_FOREIGN, CREDENTIALS_EXPIRED,
                CREDENTIALS_REVOKED, ACCESS_DENIED, QUOTA_EXCEEDED, SERVER_NOT_SECURED -> true;
            default -> false;
        };
    }

    /**
     * The detail of {@link ErrorCode#ACCESS_DENIED}.
     *
     * @param name of the topic or group at the broker, with its namespace.
     */
    public static String needs(final Right right, final String name)
    {
        return "it needs the right '" + right + "' for " + name;
    }
}
