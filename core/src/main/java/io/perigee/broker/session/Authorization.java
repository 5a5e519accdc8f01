package io.perigee.broker.session;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Decides which sessions without an identity may make administrative changes, and copy the log: those of the same host,
 * and those that have shown the operator's token.
 */
public final class Authorization
{
    private final byte[] token;

    /**
     * @param token of the operator; empty if there is none.
     */
    public Authorization(final String token)
    {
        this.token = token.getBytes(StandardCharsets.UTF_8);
    }

    /** Whether the token of a client is right. The comparison takes as long for a wrong one. */
    public boolean onToken(final Session session, final String shown)
    {
        final boolean isRight =
            null == session.identity && token.length > 0 &&
            MessageDigest.isEqual(token, shown.getBytes(StandardCharsets.UTF_8));
        session.isAuthorized |= isRight;

        return isRight;
    }

    public boolean isGranted(final Session session)
    {
        session.isAuthorized = session.isAuthorized || session.isLocal();
        return session.isAuthorized;
    }
}
