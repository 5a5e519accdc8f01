package io.perigee.broker.session;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;

/**
 * Decides which sessions may make administrative changes: those of the same host, and those that have shown the
 * operator's token. Only they may copy the log, too.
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
            token.length > 0 && MessageDigest.isEqual(token, shown.getBytes(StandardCharsets.UTF_8));
        session.isAuthorized |= isRight;

        return isRight;
    }

    public boolean isGranted(final Session session)
    {
        session.isAuthorized = session.isAuthorized || session.link().isLocal();
        return session.isAuthorized;
    }
}
